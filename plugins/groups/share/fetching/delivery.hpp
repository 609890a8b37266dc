// The delivery of records to the members of one shard's groups: their sessions, the fetches that
// wait, the calls under way, and the share partitions as their leader holds them. All of it is
// notes. Owner: the shard's state; changed by replay only. [shard]
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "call_tokens.hpp"
#include "fetching/delivery_notes.hpp"
#include "fetching/waiting_fetch.hpp"
#include "metrics/delivery_metrics.hpp"
#include "metrics/record_counts.hpp"
#include "ordering/key_order.hpp"
#include "partition/share_partition.hpp"
#include "sessions/session.hpp"
#include "sessions/session_count.hpp"
#include "state/stored_states.hpp"

namespace muster::share {

// A share partition, held here since the first fetch of it.
struct Leader {
  std::optional<SharePartition> partition;  // none: where it begins is being asked
  std::uint64_t read_by = 0;                // the call that reads it; 0: none does
  std::int32_t record_bytes = 0;            // about what a record took in the last read; 0: unknown
  std::optional<PartitionMetrics> metrics;  // with the partition
  std::unique_ptr<KeyOrder> order;          // null unless the group is ordered
  std::unique_ptr<QueueMetrics> queue_metrics;  // from its first delay or order on
};

// The leader must have its partition.
QueueCounts queue_counts(const Leader& leader);

// What the stored state makes of it; start_offset: where it begins if that does not say. Nothing:
// the state is none.
std::optional<SharePartition> load_partition(const StoredState& stored, std::int64_t start_offset);

struct GroupDelivery {
  std::map<SessionId, Session> sessions;
  std::int64_t cache_holders = 0;  // must outlive the leaders, whose orders count in it
  PartitionSeries series;          // must outlive them too
  std::map<TopicPartition, Leader> leaders;
  std::map<std::uint64_t, WaitingFetch> waiting;  // by token, which is as old as the request
  std::map<std::uint64_t, DeliveryCall> calls;
  std::string client_id;                // of the latest fetch
  std::optional<GroupMetrics> metrics;  // with the first of any of these
  std::vector<std::string> awaited;     // see MembersAwaited
  std::int64_t awaited_until_ms = 0;

  [[nodiscard]] const Leader* find_leader(const TopicPartition& id) const;
  [[nodiscard]] const KeyOrder* find_order(const TopicPartition& id) const;
  [[nodiscard]] const Session* find_session(const SessionId& id) const;
  // Whether a call for that fetch is under way.
  [[nodiscard]] bool reads_for(std::uint64_t fetch) const;
  [[nodiscard]] bool empty() const {
    return sessions.empty() && leaders.empty() && waiting.empty() && calls.empty() &&
           awaited.empty();
  }
};

class Deliveries {
 public:
  using Groups = std::map<std::string, GroupDelivery, std::less<>>;
  // By group: the sessions that a connection opened, and groups that had such before.
  using Members = std::map<std::string, std::set<SessionId>, std::less<>>;

  Deliveries(const sdk::Host& host, SessionCount& sessions, CacheBudget& cache)
      : host_(host), metrics_(host), session_count_(sessions), cache_(cache) {}
  Deliveries(const Deliveries&) = delete;
  Deliveries& operator=(const Deliveries&) = delete;
  ~Deliveries();

  [[nodiscard]] const Groups& groups() const { return groups_; }
  [[nodiscard]] const DeliveryMetrics& metrics() const { return metrics_; }
  // Decisions add to them, as they do to the metrics.
  [[nodiscard]] RecordCounters& counters() const { return counters_; }
  // What there is; nothing of a group without any.
  [[nodiscard]] const GroupDelivery& of(std::string_view group) const;
  // Of the fetch, or the call; NULL: gone.
  [[nodiscard]] const std::string* group_of_fetch(std::uint64_t token) const;
  [[nodiscard]] const std::string* group_of_call(std::uint64_t token) const;
  // Whose sessions came over this connection; NULL: none did.
  [[nodiscard]] const Members* sessions_of(std::uint64_t connection) const;
  // That no call has yet.
  [[nodiscard]] std::uint64_t next_call() const { return next_call_; }

  // stored: what new share partitions begin with. Throws Failure(MUSTER_CORRUPT) for what is not
  // ours.
  void replay(protocol::Bytes key, protocol::Bytes value, const StoredStates& stored);
  // Its stored state has been made anew or is gone: so is what was built from it.
  void drop_leader(std::string_view group, const TopicPartition& id);

  void add_to(groups::Digest& digest) const;

 private:
  class Replay;

  void close_session(std::string_view group, GroupDelivery& of, const SessionId& id);
  void forget_empty(std::string_view group);

  const sdk::Host& host_;
  DeliveryMetrics metrics_;
  mutable RecordCounters counters_;
  SessionCount& session_count_;
  CacheBudget& cache_;
  Groups groups_;
  std::map<std::uint64_t, std::string> fetches_;  // token -> group
  std::map<std::uint64_t, std::string> calls_;
  std::map<std::uint64_t, Members> by_connection_;
  std::uint64_t next_call_ = first_call;
};

}  // namespace muster::share
