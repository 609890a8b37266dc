// Feeds the meters of many groups from any Kafka, with a few requests for each sample. It only
// reads. One thread.
#pragma once

#include "admin/operations/group_verdict.hpp"
#include "admin/operations/lag_times.hpp"
#include "admin/operations/log_offsets.hpp"

#include <chrono>
#include <functional>

namespace muster::host {

struct MeteredGroup {
  [[nodiscard]] Assessment assessment() const { return assess(meter, description.members, paused); }

  GroupDescription description;  // with its members, and without offsets
  GroupMeter meter = {};
  std::set<PartitionName> paused = {};  // or withheld from the members by another order
  // Why the last sample lacks members, committed offsets or the end offsets of a topic.
  std::string problem = {};
  std::int64_t since_ms = 0;       // when it was added, on the meter's clock
  bool is_followed_empty = false;  // It is measured even without members.
  bool lacks_records = false;      // A fetch has failed, so its waits rest on offsets alone.
};

struct ClusterGroups {
  std::vector<GroupRow> groups;       // sorted by id
  std::vector<std::string> problems;  // of the brokers whose groups are missing
};

// A Kafka broker lists only the groups that it coordinates, so this asks each broker.
[[nodiscard]] Outcome<ClusterGroups> read_cluster_groups(Client& client);

class GroupSampler {
 public:
  using Duration = std::chrono::milliseconds;

  // Both outlive it.
  GroupSampler(Client& client, RecordTimes& times) : client_(client), times_(times) {}

  // Those that it has already keep their meters. Either all are share groups, or none is.
  // Those in `followed_empty` are measured even without members, on the topics that they last read.
  void set_groups(const std::vector<GroupRow>& groups,
                  const std::set<std::string>& followed_empty = {});
  // Reads the offsets, and every 10 s also the members and some records. Returns whether it has.
  bool sample();
  // Samples about once a second, until `goes_on` returns false or `longest` has passed.
  void run(Duration longest, const std::function<bool(Duration elapsed)>& goes_on);

  [[nodiscard]] const std::vector<MeteredGroup>& groups() const { return groups_; }
  // Between the first sample and the last.
  [[nodiscard]] Duration elapsed() const { return elapsed_; }
  [[nodiscard]] const Outcome<PartitionOffsets>& last_ends() const { return ends_; }
  // Why some records could not be read for their timestamps, or empty.
  [[nodiscard]] const std::string& records_problem() const { return records_problem_; }

 private:
  using Batch = std::span<const std::size_t>;                        // indexes of groups
  using Owners = std::map<std::string, std::vector<std::uint64_t>>;  // by topic and partition

  void each_batch(const std::function<void(Client& coordinator, Batch)>& read);
  void find_coordinators(const std::vector<std::size_t>& lost);
  void read_owners();
  void read_offsets();
  void read_records();

  Client& client_;
  RecordTimes& times_;
  std::vector<MeteredGroup> groups_;
  // These three are by group.
  std::vector<Client*> coordinators_;
  std::vector<Owners> owners_;
  std::vector<std::string> owners_problems_;

  TopicPartitions partitions_;  // of all groups
  Outcome<PartitionOffsets> ends_;
  std::optional<std::chrono::steady_clock::time_point> refreshed_;  // empty if members are due
  std::string records_problem_;
  Duration elapsed_{0};
};

}  // namespace muster::host
