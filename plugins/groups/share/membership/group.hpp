// One share group: what its records say, what its notes say, and what follows from them. Owner: the
// shard's state; changed by replay only. [shard]
#pragma once

#include <common/subscriptions.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "membership/member.hpp"
#include "membership/state_partitions.hpp"
#include "notes.hpp"

namespace muster::share {

class Group : public groups::GroupCore<Member, groups::Partitions, GroupNotes, WaitingHeartbeat> {
 public:
  Group(std::string_view id, groups::GroupsByTopic* index)
      : GroupCore(id), subscribed_(index, id) {}

  std::int32_t epoch = 1;
  std::uint64_t metadata_hash = 0;

  [[nodiscard]] const groups::SubscribedTopics& subscribed_topics() const { return subscribed_; }
  // See WithheldNote. They do not make an assignment pending.
  [[nodiscard]] const groups::Partitions& withheld() const { return withheld_; }
  // Nothing: record 15 was never written.
  [[nodiscard]] const std::optional<StatePartitions>& state_partitions() const { return state_; }

  // Whether members are to get other partitions than the target gives them: those of subscribed
  // topics that have their state. Remembered, since each heartbeat asks.
  [[nodiscard]] bool is_assignment_pending() const;
  // Whether every partition of what is subscribed has its state, as of this metadata; asked first
  // whether that is known.
  [[nodiscard]] bool is_settled_at(std::uint64_t metadata_version) const {
    return settled_version_ == metadata_version;
  }
  void settle_at(std::uint64_t metadata_version) const { settled_version_ = metadata_version; }

  // What only replay calls.
  void put_metadata(std::string_view member_id, MemberMetadata metadata,
                    std::span<const std::string_view> names);
  void put_current(std::string_view member_id, CurrentAssignment current);
  // The member stays, at epoch -1 and with nothing, until its metadata goes too.
  void drop_current(std::string_view member_id);
  void drop_member(std::string_view member_id);
  void put_target(std::string_view member_id, groups::Partitions target);
  void drop_target(std::string_view member_id);
  void put_withheld(groups::Partitions partitions);
  void put_state_partitions(std::optional<StatePartitions> state);

 private:
  void count(const MemberMetadata& metadata, std::int32_t delta);
  void forget_conclusions();

  groups::TopicNamesPool names_;
  groups::SubscribedTopics subscribed_;
  std::optional<StatePartitions> state_;
  groups::Partitions withheld_;
  // Conclusions from the above; no state.
  mutable std::optional<bool> is_pending_;
  mutable std::optional<std::uint64_t> settled_version_;
};

// The partitions of subscribed topics that have their state.
groups::Partitions initialized_partitions(const Group& group);

enum class GroupState : std::uint8_t { empty, stable };

GroupState state_of(const Group& group);
std::string_view to_text(GroupState state);

}  // namespace muster::share
