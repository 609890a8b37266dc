// Records and notes into memory: the only writer. Live records come in any order on load. [shard]
#include <common/replayed.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/records/share_group_current_member_assignment_key.hpp>
#include <muster/protocol/records/share_group_current_member_assignment_value.hpp>
#include <muster/protocol/records/share_group_member_metadata_key.hpp>
#include <muster/protocol/records/share_group_member_metadata_value.hpp>
#include <muster/protocol/records/share_group_metadata_key.hpp>
#include <muster/protocol/records/share_group_metadata_value.hpp>
#include <muster/protocol/records/share_group_state_partition_metadata_key.hpp>
#include <muster/protocol/records/share_group_target_assignment_member_key.hpp>
#include <muster/protocol/records/share_group_target_assignment_member_value.hpp>
#include <muster/protocol/records/share_group_target_assignment_metadata_key.hpp>
#include <muster/protocol/records/share_group_target_assignment_metadata_value.hpp>

#include <algorithm>
#include <bit>
#include <utility>
#include <variant>

#include "state.hpp"
#include "state/state_records.hpp"

namespace muster::share {
namespace {

using CurrentValue = protocol::ShareGroupCurrentMemberAssignmentValue;
using MemberValue = protocol::ShareGroupMemberMetadataValue;
using TargetValue = protocol::ShareGroupTargetAssignmentMemberValue;

[[noreturn]] void corrupt(std::string_view what) { groups::corrupt("share", what); }

template <class Key>
Key key_of(const sdk::Replayed& replayed) {
  return groups::key_of<Key>("share", replayed);
}
template <class Value>
Value value_of(const sdk::Replayed& replayed) {
  return groups::value_of<Value>("share", replayed);
}

template <class Grouped>
groups::Partitions to_partitions(const std::vector<Grouped>& topics) {
  groups::Partitions out = groups::to_partitions(topics);
  const bool are_legal = std::ranges::all_of(
      out, [](const groups::TopicPartition& one) { return groups::is_legal(one.partition); });
  if (!are_legal) corrupt("partition out of range");
  return out;
}

MemberMetadata to_metadata(const MemberValue& value) {
  MemberMetadata metadata;
  metadata.rack_id = groups::owned(value.rack_id);
  metadata.client_id = value.client_id;
  metadata.client_host = value.client_host;
  return metadata;
}

CurrentAssignment to_current(const CurrentValue& value) {
  CurrentAssignment current;
  current.epoch = value.member_epoch;
  current.previous_epoch = value.previous_member_epoch;
  current.state = value.state == 0 ? MemberState::stable : MemberState::unknown;
  current.assigned = to_partitions(value.assigned_partitions);
  return current;
}

}  // namespace

// One record on its way into the state.
class Replay {
 public:
  Replay(State& state, const sdk::Replayed& replayed, sdk::Directory& directory)
      : state_(state), in_(replayed), directory_(directory) {}

  void member_metadata() {
    const auto key = key_of<protocol::ShareGroupMemberMetadataKey>(in_);
    if (in_.value) {
      const auto value = value_of<MemberValue>(in_);
      return own(key.group_id)
          .put_metadata(key.member_id, to_metadata(value), value.subscribed_topic_names);
    }
    Group* group = known(key.group_id);
    const Member* member = group == nullptr ? nullptr : group->find_member(key.member_id);
    if (member == nullptr) return;
    if (member->current.epoch != leave_epoch || group->targets().contains(key.member_id)) {
      corrupt("tombstone for a member that still has an assignment");
    }
    group->drop_member(key.member_id);
  }

  void group_epoch() {
    const auto key = key_of<protocol::ShareGroupMetadataKey>(in_);
    if (in_.value) {
      const auto value = value_of<protocol::ShareGroupMetadataValue>(in_);
      Group& group = own(key.group_id);
      group.epoch = value.epoch;
      group.metadata_hash = std::bit_cast<std::uint64_t>(value.metadata_hash);
      return;
    }
    const Group* group = known(key.group_id);
    if (group == nullptr) return;
    if (!group->members().empty() || !group->targets().empty() || group->assignment_epoch != -1) {
      corrupt("tombstone for a group that still has members or an assignment");
    }
    for (const auto& [token, waiting] : group->waiting) state_.waiting_.erase(token);
    index_state_topics(key.group_id, *group, &GroupsByTopicId::remove);
    state_.groups_.erase(state_.groups_.find(key.group_id));
    directory_.disown(key.group_id);
  }

  void target_metadata() {
    const auto key = key_of<protocol::ShareGroupTargetAssignmentMetadataKey>(in_);
    if (in_.value) {
      const auto value = value_of<protocol::ShareGroupTargetAssignmentMetadataValue>(in_);
      Group& group = own(key.group_id);
      group.assignment_epoch = value.assignment_epoch;
      group.assignment_timestamp_ms = value.assignment_timestamp;
    } else if (Group* group = known(key.group_id)) {
      if (!group->targets().empty())
        corrupt("tombstone for a target assignment that still has members");
      group->assignment_epoch = -1;
      group->assignment_timestamp_ms = 0;
    }
  }

  void target() {
    const auto key = key_of<protocol::ShareGroupTargetAssignmentMemberKey>(in_);
    if (in_.value) {
      own(key.group_id)
          .put_target(key.member_id, to_partitions(value_of<TargetValue>(in_).topic_partitions));
    } else if (Group* group = known(key.group_id)) {
      group->drop_target(key.member_id);
    }
  }

  void current() {
    const auto key = key_of<protocol::ShareGroupCurrentMemberAssignmentKey>(in_);
    if (in_.value) {
      own(key.group_id).put_current(key.member_id, to_current(value_of<CurrentValue>(in_)));
    } else if (Group* group = known(key.group_id)) {
      group->drop_current(key.member_id);
    }
  }

  void state_partitions() {
    const auto key = key_of<protocol::ShareGroupStatePartitionMetadataKey>(in_);
    if (in_.value) {
      const auto value = value_of<protocol::ShareGroupStatePartitionMetadataValue>(in_);
      put_state_partitions(key.group_id, own(key.group_id), to_state_partitions(value));
    } else if (Group* group = known(key.group_id)) {
      put_state_partitions(key.group_id, *group, std::nullopt);
    }
  }

  void stored_state() { state_.stored_.replay(in_.key, in_.value); }
  // A state that is made anew, which has no batches, or is gone takes along what its leader made of
  // it.
  void stored_snapshot() {
    stored_state();
    const SnapshotKey key = read_snapshot_key(in_.key);
    const StoredState* stored = state_.stored_.find(key.group, key.at);
    if (stored == nullptr || stored->batches.empty()) {
      state_.delivery_.drop_leader(key.group, key.at);
    }
  }

  void note() {
    std::optional<protocol::Bytes> value;
    if (in_.value) value = *in_.value;
    if (is_delivery_note(in_.key)) {
      return state_.delivery_.replay(in_.key, value.value_or(protocol::Bytes{}), state_.stored_);
    }
    if (is_letter_note(in_.key)) {
      return state_.outboxes_.replay(in_.key, value.value_or(protocol::Bytes{}));
    }
    if (!in_.key.empty() && in_.key.front() == waiting_description_note) {
      return state_.descriptions_.replay(in_.key, value);
    }
    std::optional<Note> note = read_note(in_.key, value);
    if (!note) corrupt("unknown or malformed note");
    std::visit([this](auto& of) { apply(of); }, *note);
  }

 private:
  using IndexChange = void (GroupsByTopicId::*)(const protocol::Uuid&, std::string_view);

  void index_state_topics(std::string_view id, const Group& group, IndexChange change) {
    if (!group.state_partitions()) return;
    const auto index = [&](const auto& topics) {
      for (const groups::TopicId& topic : std::views::keys(topics)) {
        (state_.by_state_topic_.*change)(topic.as<protocol::Uuid>(), id);
      }
    };
    index(group.state_partitions()->initializing);
    index(group.state_partitions()->initialized);
    index(group.state_partitions()->deleting);
  }

  void put_state_partitions(std::string_view id, Group& group,
                            std::optional<StatePartitions> next) {
    index_state_topics(id, group, &GroupsByTopicId::remove);
    group.put_state_partitions(std::move(next));
    index_state_topics(id, group, &GroupsByTopicId::add);
  }

  Group* known(std::string_view id) {
    const auto found = state_.groups_.find(id);
    return found == state_.groups_.end() ? nullptr : found->second.get();
  }
  Group& own(std::string_view id) {
    if (Group* group = known(id)) return *group;
    directory_.own(id);
    auto group = std::make_unique<Group>(id, &state_.by_topic_);
    return *state_.groups_.try_emplace(std::string(id), std::move(group)).first->second;
  }

  // Notes come with the records of their decision, or after them: the group may be gone.
  void apply(GroupNote& note) {
    if (Group* group = known(note.group)) group->notes = note.notes;
  }
  void apply(WaitingNote& note) {
    Group* group = known(note.group);
    if (group == nullptr) return;
    group->waiting.erase(note.token);
    state_.waiting_.erase(note.token);
    if (!note.waiting) return;
    group->waiting.emplace(note.token, std::move(*note.waiting));
    state_.waiting_.emplace(note.token, note.group);
  }

  State& state_;
  const sdk::Replayed& in_;
  sdk::Directory& directory_;
};

const Group* State::find(std::string_view group) const {
  const auto found = groups_.find(group);
  return found == groups_.end() ? nullptr : found->second.get();
}

const std::string* State::waiting_at(std::uint64_t token) const {
  const auto found = waiting_.find(token);
  return found == waiting_.end() ? nullptr : &found->second;
}

void State::replay(const sdk::Replayed& replayed, sdk::Directory& directory) {
  Replay replay(*this, replayed, directory);
  if (replayed.kind == sdk::Kind::note) return replay.note();
  switch (protocol::record_type(replayed.key).value_or(-1)) {
    case protocol::ShareGroupMemberMetadataKey::record_type: return replay.member_metadata();
    case protocol::ShareGroupMetadataKey::record_type: return replay.group_epoch();
    case protocol::ShareGroupTargetAssignmentMetadataKey::record_type:
      return replay.target_metadata();
    case protocol::ShareGroupTargetAssignmentMemberKey::record_type: return replay.target();
    case protocol::ShareGroupCurrentMemberAssignmentKey::record_type: return replay.current();
    case protocol::ShareGroupStatePartitionMetadataKey::record_type:
      return replay.state_partitions();
    case snapshot_type: return replay.stored_snapshot();
    case update_type: return replay.stored_state();
    default: corrupt("unknown record type");
  }
}

}  // namespace muster::share
