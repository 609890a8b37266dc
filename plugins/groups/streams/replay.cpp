// Records into memory: the only writer. Live records come in any order on load. [shard]
#include <common/replayed.hpp>
#include <common/tagged_fields.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/records/streams_group_current_member_assignment_value.hpp>
#include <muster/protocol/records/streams_group_member_metadata_value.hpp>
#include <muster/protocol/records/streams_group_metadata_value.hpp>
#include <muster/protocol/records/streams_group_target_assignment_member_value.hpp>
#include <muster/protocol/records/streams_group_topology_key.hpp>

#include <bit>
#include <utility>

#include "state.hpp"
#include "topology/changes.hpp"
#include "topology/description_record.hpp"

namespace muster::streams {
namespace {

using CurrentValue = protocol::StreamsGroupCurrentMemberAssignmentValue;
using MemberValue = protocol::StreamsGroupMemberMetadataValue;
using TargetValue = protocol::StreamsGroupTargetAssignmentMemberValue;

// Kafka wrote the partitions of topics to it, before the hash replaced them.
constexpr std::int16_t partition_metadata_type = 18;

[[noreturn]] void corrupt(std::string_view what) { groups::corrupt("streams", what); }

// `value` is what `bytes` decode to.
std::optional<groups::ClassicMemberMetadata> read_classic(const MemberValue& value,
                                                          protocol::Bytes bytes) {
  std::optional<groups::ClassicMemberMetadata> out;
  const std::size_t tags_at = groups::member_tag_count_offset(value);
  if (bytes.size() <= tags_at + 1) return out;
  protocol::Reader in(bytes.subspan(tags_at));
  in.read_tagged_fields([&](std::uint32_t tag) {
    if (tag != classic_member_tag) return false;
    out.emplace().session_timeout_ms = in.read_int32();
    for (std::int32_t left = in.read_count(true, 2); left > 0 && in.ok(); --left) {
      const std::string_view name = in.read_string(true);
      const protocol::Bytes metadata = in.read_bytes(true);
      out->supported_protocols.push_back({std::string(name), {metadata.begin(), metadata.end()}});
    }
    return true;
  });
  if (out && !in.ok()) corrupt("invalid classic member metadata");
  return out;
}

MemberMetadata to_metadata(const MemberValue& value, protocol::Bytes bytes) {
  MemberMetadata metadata;
  metadata.classic = read_classic(value, bytes);
  metadata.joined_ms = groups::read_join_time(value, bytes);
  metadata.instance_id = groups::owned(value.instance_id);
  metadata.rack_id = groups::owned(value.rack_id);
  metadata.client_id = value.client_id;
  metadata.client_host = value.client_host;
  metadata.rebalance_timeout_ms = value.rebalance_timeout_ms;
  metadata.topology_epoch = value.topology_epoch;
  metadata.process_id = value.process_id;
  if (const auto& endpoint = value.user_endpoint) {
    metadata.user_endpoint = UserEndpoint{std::string(endpoint->host), endpoint->port};
  }
  for (const auto& tag : value.client_tags) {
    metadata.client_tags.insert_or_assign(std::string(tag.key), std::string(tag.value));
  }
  return metadata;
}

// Without an epoch for each the tasks count from the member's, as in records of Kafka 4.1.
ActiveTasks to_active(const std::vector<CurrentValue::TaskIds>& groups, std::int32_t member_epoch) {
  ActiveTasks out;
  for (const auto& group : groups) {
    const auto& epochs = group.assignment_epochs;
    const bool has_epochs = epochs && epochs->size() == group.partitions.size();
    for (std::size_t i = 0; i < group.partitions.size(); ++i) {
      const std::int32_t epoch = has_epochs ? (*epochs)[i] : member_epoch;
      out.push_back({{std::string(group.subtopology_id), group.partitions[i]}, epoch});
    }
  }
  normalise(out);
  return out;
}

MemberState to_state(std::int8_t value) {
  return value >= 1 && value <= 3 ? static_cast<MemberState>(value) : MemberState::unknown;
}

CurrentAssignment to_current(const CurrentValue& value) {
  CurrentAssignment current;
  current.epoch = value.member_epoch;
  current.previous_epoch = value.previous_member_epoch;
  current.state = to_state(value.state);
  current.assigned = {to_active(value.active_tasks, value.member_epoch),
                      to_tasks(value.standby_tasks), to_tasks(value.warmup_tasks)};
  current.pending_revocation = {
      to_active(value.active_tasks_pending_revocation, value.member_epoch),
      to_tasks(value.standby_tasks_pending_revocation),
      to_tasks(value.warmup_tasks_pending_revocation)};
  return current;
}

GroupMetadata to_metadata(const protocol::StreamsGroupMetadataValue& value) {
  GroupMetadata metadata;
  metadata.epoch = value.epoch;
  metadata.metadata_hash = std::bit_cast<std::uint64_t>(value.metadata_hash);
  metadata.validated_topology_epoch = value.validated_topology_epoch;
  if (value.last_assignment_configs) {
    for (const auto& config : *value.last_assignment_configs) {
      metadata.last_assignment_configs.insert_or_assign(std::string(config.key),
                                                        std::string(config.value));
    }
  }
  metadata.stored_description_topology_epoch = value.stored_description_topology_epoch;
  metadata.failed_description_topology_epoch = value.failed_description_topology_epoch;
  return metadata;
}

}  // namespace

void State::replay_record(std::int16_t type, const sdk::Replayed& in, sdk::Directory& directory) {
  switch (type) {
    case RecordTypes::GroupKey::record_type: {
      const auto key = key_of<RecordTypes::GroupKey>(in);
      own(key.group_id, directory).metadata =
          to_metadata(value_of<protocol::StreamsGroupMetadataValue>(in));
      return;
    }
    case RecordTypes::MemberKey::record_type: {
      const auto key = key_of<RecordTypes::MemberKey>(in);
      return own(key.group_id, directory)
          .put_metadata(key.member_id, to_metadata(value_of<MemberValue>(in), *in.value));
    }
    case RecordTypes::TargetKey::record_type: {
      const auto key = key_of<RecordTypes::TargetKey>(in);
      const auto value = value_of<TargetValue>(in);
      return own(key.group_id, directory)
          .put_target(key.member_id, {to_tasks(value.active_tasks), to_tasks(value.standby_tasks),
                                      to_tasks(value.warmup_tasks)});
    }
    case RecordTypes::CurrentKey::record_type: {
      const auto key = key_of<RecordTypes::CurrentKey>(in);
      return own(key.group_id, directory)
          .put_current(key.member_id, to_current(value_of<CurrentValue>(in)));
    }
    case protocol::StreamsGroupTopologyKey::record_type: {
      const auto key = key_of<protocol::StreamsGroupTopologyKey>(in);
      std::shared_ptr<const Topology> next;
      if (in.value) next = std::make_shared<Topology>(to_topology(value_of<TopologyValue>(in)));
      Group* group = next ? &own(key.group_id, directory) : known(key.group_id);
      if (group != nullptr) put_topology(key.group_id, *group, std::move(next));
      return;
    }
    case description_type: {
      const auto id = group_of_description(in.key);
      if (!id) corrupt("invalid topology description key");
      if (in.value) {
        if (!read_description(*in.value)) corrupt("invalid topology description");
        own(*id, directory).description =
            std::make_shared<const protocol::Buffer>(in.value->begin(), in.value->end());
      } else if (Group* group = known(*id)) {
        group->description.reset();
      }
      return;
    }
    case partition_metadata_type: return;
    default: corrupt("unknown record type");
  }
}

void State::replay_note(const sdk::Replayed& in) {
  auto [id, change] = note_of<Notes>(in);
  Group* group = known(id);
  if (group == nullptr) return;  // the same decision removed it
  if (auto* offsets = std::get_if<OffsetsNote>(&change)) {
    group->put_offsets(offsets->member, std::move(offsets->offsets));
  } else if (const auto* progress = std::get_if<ProgressNote>(&change)) {
    group->put_progress(progress->member, progress->progress);
  } else if (const auto* silence = std::get_if<SilenceNote>(&change)) {
    group->put_silence(silence->member, silence->since_ms);
  } else if (const auto* noted = std::get_if<RevocationNote>(&change)) {
    group->put_revocation(noted->member, noted->revocation);
  } else if (auto* held = std::get_if<HeldBackNote>(&change)) {
    group->held_back = std::move(held->tasks);
  } else if (auto* one = std::get_if<InstanceNote>(&change)) {
    group->waiting_instances.erase(std::string(one->member));
    if (one->instance) group->waiting_instances.emplace(one->member, std::move(*one->instance));
  } else if (auto* configured = std::get_if<ConfiguredNote>(&change)) {
    group->configured_with = std::move(configured->counts);
  } else if (auto& note = std::get<CreationNote>(change); note.creation) {
    group->creations.insert_or_assign(std::string(note.topic), std::move(*note.creation));
  } else {
    group->creations.erase(std::string(note.topic));
  }
}

void State::put_topology(std::string_view id, Group& group, std::shared_ptr<const Topology> next) {
  if (group.topology) {
    for (const auto& topic : sorted_required_topics(*group.topology))
      topic_index().remove(topic, id);
  }
  if (next) {
    for (const auto& topic : sorted_required_topics(*next)) topic_index().add(topic, id);
  }
  group.version = next ? version_of(*next) : TopologyVersion{};
  group.topology = std::move(next);
  group.index_topology();
}

}  // namespace muster::streams
