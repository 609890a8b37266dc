// What operators have ordered for a shard's groups: pauses, drains and resets of offsets. It is
// kept beside the groups, because the last reset outlives a group's return to the classic protocol.
// Only replay changes it. See docs/decisions/steering.md. [shard]
#pragma once

#include <common/topic_partitions.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/steering.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>

namespace muster::groups {

using Steering = protocol::GroupSteering;

// The key is the type, an empty shard key and the group id. So a release that does not know the
// type does not take the record for a group's.
protocol::Buffer steering_key(std::int16_t type, std::string_view group);

class SteeringTable {
 public:
  struct Entry {
    protocol::Buffer bytes;
    Steering state;  // views `bytes`
  };
  using Entries = std::map<std::string, Entry, std::less<>>;

  [[nodiscard]] const Entries& entries() const { return entries_; }
  [[nodiscard]] const Steering& of(std::string_view group) const;
  // Throws Failure(MUSTER_CORRUPT) for a malformed record.
  void replay(const sdk::Replayed& in);

 private:
  Entries entries_;
};

// The topics that the pause, the resets and the list of unowned partitions name.
std::set<std::string_view> named_topics(const Steering& steering);

// Returns the part of `target` that its member may have, which is `target` itself or in `room`.
const Partitions& steered_target(const Steering& steering, const sdk::Metadata& topics,
                                 const Partitions& target, Partitions& room);

// The member id with which a live reset commits its offsets.
std::string member_of_reset(const Steering& steering);

// Whether a group that was taken over from the classic protocol still has the assignment with which
// it came out of a live reset. Handing it back takes a rebalance, which would interrupt the replay.
inline bool is_replaying(const Steering& steering, std::int32_t group_epoch) {
  return steering.was_classic && steering.replay_epoch == group_epoch && group_epoch != 0;
}

struct Committer {
  bool is_member = false;   // and its epoch is one that it has had
  bool has_epochs = false;  // it has member epochs, and not generations
  std::function<bool(const sdk::TopicPartition&)> holds;  // since the commit's epoch
};
// Amends the group's verdict in `errors`: it admits a live reset's own commit and the start of an
// unread partition, and stops the commits that could undo a reset.
void fence_commit(const Steering& steering, std::int64_t now_ms, const sdk::Commit& commit,
                  const Committer& committer, std::span<std::int16_t> errors);

}  // namespace muster::groups
