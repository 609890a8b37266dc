// What members tell each other for interactive queries: which partitions the instance behind an
// endpoint has. The functions are pure.
#pragma once

#include <muster/protocol/codec.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "membership/member.hpp"
#include "topology/configured_topology.hpp"

namespace muster::streams {

struct PartitionsOfTopic {
  std::string topic;
  std::vector<std::int32_t> partitions;  // ascending, at least one

  friend bool operator==(const PartitionsOfTopic&, const PartitionsOfTopic&) = default;
};

struct EndpointPartitions {
  UserEndpoint endpoint;
  std::vector<PartitionsOfTopic> active;
  std::vector<PartitionsOfTopic> standby;  // and warm-up

  friend bool operator==(const EndpointPartitions&, const EndpointPartitions&) = default;
};

// A task reads partition p of each source topic that has one.
std::vector<PartitionsOfTopic> input_partitions(const Tasks& tasks,
                                                const ConfiguredTopology& topology,
                                                const PartitionCounts& existing);

// Nothing: the member has no endpoint.
std::optional<EndpointPartitions> partitions_at_endpoint(const Member& member,
                                                         const ConfiguredTopology& topology,
                                                         const PartitionCounts& existing);

class Group;

// The entries of one group's list of endpoints. Every member is sent the whole list after each
// change, so the entries are kept in encoded form, and a change of a member renews only its own.
//
// To read it, call follow(), then suppose() for what the decision changes, and then one of the
// lists, all with the same topology. The entries are valid until the next call. [shard]
class EndpointTable {
 public:
  struct Entry {
    EndpointPartitions partitions;
    protocol::Buffer encoded;  // as an element of a heartbeat response's list
  };
  using Entries = std::vector<const Entry*>;

  // Replay calls this for each member that it changes.
  void outdate(std::string_view member_id);
  // Brings the table up to the group as replayed.
  void follow(const Group& group, const ConfiguredTopology& topology);
  // Until the next follow(), the member counts as this, or as gone if `member` is null.
  void suppose(std::string_view member_id, const Member* member,
               const ConfiguredTopology& topology);

  // Lists every input partition as active exactly once, because clients count those to find a key's
  // partition. What no endpoint serves is listed under `unavailable:0`. Threads share one entry,
  // since Kafka Streams 4.2 reads only an endpoint's last. Empty if no member has an endpoint.
  Entries by_endpoint(const ConfiguredTopology& topology, const PartitionCounts& existing);
  // Kafka's list: an entry for each member with an endpoint, in Kafka's order, but `last` last.
  Entries by_member(std::string_view last, std::size_t group_size,
                    const ConfiguredTopology& topology, const PartitionCounts& existing);

 private:
  struct Thread {
    Member member;  // has only the endpoint, the epoch and the assigned tasks
    mutable std::optional<Entry> entry;
  };
  using Threads = std::map<std::string, Thread, std::less<>>;
  struct Instance {
    std::set<const Member*> threads;  // those that have not left
    std::optional<Entry> entry;
  };

  void put(std::string_view member_id, const Member* member, const ConfiguredTopology& topology);
  // Adds a thread to its instance and to `servers_`, or with -1 takes it out.
  void count(const Member& thread, std::int32_t by, const ConfiguredTopology& topology);
  [[nodiscard]] Tasks unserved(const ConfiguredTopology& topology) const;

  std::uint64_t topology_serial_ = 0;            // 0: nothing is kept
  std::set<std::string, std::less<>> outdated_;  // member ids
  Threads threads_;                              // the members that have an endpoint
  std::map<UserEndpoint, Instance> instances_;   // always has `unavailable:0`
  // By sub-topology and partition: how many threads of the instances run the task.
  std::vector<std::vector<std::int32_t>> servers_;
  std::vector<const Threads::value_type*> kafka_order_;  // empty if it is outdated
  std::size_t ordered_size_ = 0;                         // the group size that it is for
};

// Returns a heartbeat response's list with these entries.
protocol::Buffer encode_list(const EndpointTable::Entries& entries);

}  // namespace muster::streams
