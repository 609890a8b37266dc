// Records and notes into memory: the only writer. Live records come in any order on load. [shard]
#include <common/replayed.hpp>
#include <common/tagged_fields.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/records/share_group_current_member_assignment_value.hpp>
#include <muster/protocol/records/share_group_member_metadata_value.hpp>
#include <muster/protocol/records/share_group_metadata_value.hpp>
#include <muster/protocol/records/share_group_state_partition_metadata_key.hpp>
#include <muster/protocol/records/share_group_target_assignment_member_value.hpp>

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

template <class Grouped>
groups::Partitions to_partitions(const std::vector<Grouped>& topics) {
  groups::Partitions out = groups::to_partitions(topics);
  const bool are_legal = std::ranges::all_of(
      out, [](const groups::TopicPartition& one) { return groups::is_legal(one.partition); });
  if (!are_legal) corrupt("partition out of range");
  return out;
}

MemberMetadata to_metadata(const MemberValue& value, protocol::Bytes bytes) {
  MemberMetadata metadata;
  metadata.joined_ms = groups::read_join_time(value, bytes);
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

void State::replay_record(std::int16_t type, const sdk::Replayed& in, sdk::Directory& directory) {
  switch (type) {
    case RecordTypes::GroupKey::record_type: {
      const auto key = key_of<RecordTypes::GroupKey>(in);
      const auto value = value_of<protocol::ShareGroupMetadataValue>(in);
      Group& group = own(key.group_id, directory);
      group.epoch = value.epoch;
      group.metadata_hash = std::bit_cast<std::uint64_t>(value.metadata_hash);
      return;
    }
    case RecordTypes::MemberKey::record_type: {
      const auto key = key_of<RecordTypes::MemberKey>(in);
      const auto value = value_of<MemberValue>(in);
      return own(key.group_id, directory)
          .put_metadata(key.member_id, to_metadata(value, *in.value), value.subscribed_topic_names);
    }
    case RecordTypes::TargetKey::record_type: {
      const auto key = key_of<RecordTypes::TargetKey>(in);
      return own(key.group_id, directory)
          .put_target(key.member_id, to_partitions(value_of<TargetValue>(in).topic_partitions));
    }
    case RecordTypes::CurrentKey::record_type: {
      const auto key = key_of<RecordTypes::CurrentKey>(in);
      return own(key.group_id, directory)
          .put_current(key.member_id, to_current(value_of<CurrentValue>(in)));
    }
    case protocol::ShareGroupStatePartitionMetadataKey::record_type: {
      const auto key = key_of<protocol::ShareGroupStatePartitionMetadataKey>(in);
      if (in.value) {
        const auto value = value_of<protocol::ShareGroupStatePartitionMetadataValue>(in);
        StatePartitions state = to_state_partitions(value);
        auto copies = read_copies(*in.value, sizeof(std::int16_t) + value.size(0));
        if (!copies) corrupt("unreadable copies of start offsets");
        state.copies = *std::move(copies);
        put_state_partitions(key.group_id, own(key.group_id, directory), std::move(state));
      } else if (Group* group = known(key.group_id)) {
        put_state_partitions(key.group_id, *group, std::nullopt);
      }
      return;
    }
    case snapshot_type: {
      stored_.replay(in.key, in.value);
      // A state that is deleted or reset, and so has no batches, takes its delivery state along.
      const SnapshotKey key = read_snapshot_key(in.key);
      const StoredState* stored = stored_.find(key.group, key.at);
      if (stored == nullptr || stored->batches.empty()) delivery_.drop_leader(key.group, key.at);
      if (stored_.of(key.group).empty() && find(key.group) == nullptr)
        delivery_.counters().forget_failures(key.group);
      return;
    }
    case update_type: return stored_.replay(in.key, in.value);
    default: corrupt("unknown record type");
  }
}

void State::replay_note(const sdk::Replayed& in) {
  const protocol::Bytes value = in.value.value_or(sdk::Bytes{});
  if (is_delivery_note(in.key)) return delivery_.replay(in.key, value, stored_);
  if (is_letter_note(in.key)) return outboxes_.replay(in.key, value);
  if (MissingTopics::claims(in.key)) return missing_topics_.replay(in.key, value);
  if (!in.key.empty() && in.key.front() == waiting_description_note) {
    return descriptions_.replay(in.key, in.value);
  }
  auto [id, change] = note_of<Notes>(in);
  if (Group* group = known(id)) {
    group->put_withheld(std::move(std::get<WithheldNote>(change).partitions));
  }
}

void State::before_removal(std::string_view id, Group& group) {
  put_state_partitions(id, group, std::nullopt);
  delivery_.counters().forget_failures(id);
  copying_.groups.erase(std::string(id));
}

void State::put_state_partitions(std::string_view id, Group& group,
                                 std::optional<StatePartitions> next) {
  const auto index = [&](auto change) {
    if (!group.state_partitions()) return;
    const auto each = [&](const auto& topics) {
      for (const groups::TopicId& topic : std::views::keys(topics)) {
        (by_state_topic_.*change)(topic.as<protocol::Uuid>(), id);
      }
    };
    each(group.state_partitions()->initializing);
    each(group.state_partitions()->initialized);
    each(group.state_partitions()->deleting);
  };
  index(&GroupsByTopicId::remove);
  group.put_state_partitions(std::move(next));
  index(&GroupsByTopicId::add);
}

}  // namespace muster::share
