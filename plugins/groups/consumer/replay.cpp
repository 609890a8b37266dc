// Records and notes into memory: the only writer. Live records come in any order on load. [shard]
#include <common/replayed.hpp>
#include <common/tagged_fields.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/records/consumer_group_current_member_assignment_value.hpp>
#include <muster/protocol/records/consumer_group_member_metadata_value.hpp>
#include <muster/protocol/records/consumer_group_metadata_value.hpp>
#include <muster/protocol/records/consumer_group_partition_metadata_key.hpp>
#include <muster/protocol/records/consumer_group_partition_metadata_value.hpp>
#include <muster/protocol/records/consumer_group_regular_expression_key.hpp>
#include <muster/protocol/records/consumer_group_regular_expression_value.hpp>
#include <muster/protocol/records/consumer_group_target_assignment_member_value.hpp>

#include <algorithm>
#include <bit>

#include "state.hpp"

namespace muster::consumer {
namespace {

using CurrentValue = protocol::ConsumerGroupCurrentMemberAssignmentValue;
using MemberValue = protocol::ConsumerGroupMemberMetadataValue;
using TargetValue = protocol::ConsumerGroupTargetAssignmentMemberValue;

[[noreturn]] void corrupt(std::string_view what) { groups::corrupt("consumer", what); }

template <class Entries>
void check_partitions(const Entries& partitions) {
  for (const auto& one : partitions) {
    if (!is_legal(one.partition)) corrupt("partition out of range");
  }
}

MemberMetadata to_metadata(const MemberValue& value, protocol::Bytes bytes) {
  MemberMetadata metadata;
  metadata.joined_ms = groups::read_join_time(value, bytes);
  metadata.instance_id = groups::owned(value.instance_id);
  metadata.rack_id = groups::owned(value.rack_id);
  metadata.client_id = value.client_id;
  metadata.client_host = value.client_host;
  metadata.topic_regex = value.subscribed_topic_regex;
  metadata.rebalance_timeout_ms = value.rebalance_timeout_ms;
  metadata.server_assignor = groups::owned(value.server_assignor);
  if (const auto& classic = value.classic_member_metadata) {
    metadata.classic =
        ClassicMemberMetadata::of(classic->session_timeout_ms, classic->supported_protocols);
  }
  return metadata;
}

// Records from before assignment epochs count from the member's epoch.
AssignedPartitions to_assigned(const std::vector<CurrentValue::TopicPartitions>& topics,
                               std::int32_t member_epoch) {
  AssignedPartitions out;
  for (const auto& topic : topics) {
    const TopicId id = TopicId::of(topic.topic_id);
    const auto& epochs = topic.assignment_epochs;
    const bool has_epochs = epochs && epochs->size() == topic.partitions.size();
    for (std::size_t i = 0; i < topic.partitions.size(); ++i) {
      const std::int32_t epoch = has_epochs ? (*epochs)[i] : std::max(member_epoch, 0);
      out.push_back({id, topic.partitions[i], epoch});
    }
  }
  normalise(out);
  check_partitions(out);
  return out;
}

MemberState to_state(std::int8_t value) {
  return value >= 0 && value <= 2 ? static_cast<MemberState>(value) : MemberState::unknown;
}

CurrentAssignment to_current(const CurrentValue& value) {
  CurrentAssignment current;
  current.epoch = value.member_epoch;
  current.previous_epoch = value.previous_member_epoch;
  current.state = to_state(value.state);
  current.assigned = to_assigned(value.assigned_partitions, value.member_epoch);
  current.pending_revocation = to_assigned(value.partitions_pending_revocation, value.member_epoch);
  return current;
}

}  // namespace

void State::replay_record(std::int16_t type, const sdk::Replayed& in, sdk::Directory& directory) {
  switch (type) {
    case RecordTypes::GroupKey::record_type: {
      const auto key = key_of<RecordTypes::GroupKey>(in);
      const auto value = value_of<protocol::ConsumerGroupMetadataValue>(in);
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
      Partitions target = to_partitions(value_of<TargetValue>(in).topic_partitions);
      check_partitions(target);
      return own(key.group_id, directory).put_target(key.member_id, std::move(target));
    }
    case RecordTypes::CurrentKey::record_type: {
      const auto key = key_of<RecordTypes::CurrentKey>(in);
      CurrentAssignment current = to_current(value_of<CurrentValue>(in));
      if (own(key.group_id, directory).put_current(key.member_id, std::move(current))) return;
      corrupt("a partition is assigned to two members");
    }
    case protocol::ConsumerGroupPartitionMetadataKey::record_type: {
      const auto key = key_of<protocol::ConsumerGroupPartitionMetadataKey>(in);
      if (in.value) {
        static_cast<void>(value_of<protocol::ConsumerGroupPartitionMetadataValue>(in));
        own(key.group_id, directory).has_partition_metadata = true;
      } else if (Group* group = known(key.group_id)) {
        group->has_partition_metadata = false;
      }
      return;
    }
    case protocol::ConsumerGroupRegularExpressionKey::record_type: {
      const auto key = key_of<protocol::ConsumerGroupRegularExpressionKey>(in);
      if (in.value) {
        const auto value = value_of<protocol::ConsumerGroupRegularExpressionValue>(in);
        own(key.group_id, directory)
            .put_regex(key.regular_expression,
                       {to_topic_names(value.topics), value.version, value.timestamp});
      } else if (Group* group = known(key.group_id)) {
        group->drop_regex(key.regular_expression);
      }
      return;
    }
    default: corrupt("unknown record type");
  }
}

void State::replay_note(const sdk::Replayed& in) {
  const auto [id, change] = note_of<Notes>(in);
  if (const auto* topics = std::get_if<NewTopicsNote>(&change)) {
    new_topics_version_ = topics->version;
  } else if (Group* group = known(id)) {
    if (const auto* rejoin = std::get_if<RejoinNote>(&change)) {
      group->put_rejoin(rejoin->member, rejoin->asked);
    } else if (const auto* spared = std::get_if<SparedNote>(&change)) {
      group->put_spared(*spared);
    } else {
      group->put_revocation(std::get<RevocationNote>(change));
    }
  }
}

}  // namespace muster::consumer
