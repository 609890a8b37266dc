// Records into memory: the only writer. Live records come in any order on load. [shard]
#include <common/replayed.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/records/streams_group_current_member_assignment_key.hpp>
#include <muster/protocol/records/streams_group_current_member_assignment_value.hpp>
#include <muster/protocol/records/streams_group_member_metadata_key.hpp>
#include <muster/protocol/records/streams_group_member_metadata_value.hpp>
#include <muster/protocol/records/streams_group_metadata_key.hpp>
#include <muster/protocol/records/streams_group_metadata_value.hpp>
#include <muster/protocol/records/streams_group_target_assignment_member_key.hpp>
#include <muster/protocol/records/streams_group_target_assignment_member_value.hpp>
#include <muster/protocol/records/streams_group_target_assignment_metadata_key.hpp>
#include <muster/protocol/records/streams_group_target_assignment_metadata_value.hpp>
#include <muster/protocol/records/streams_group_topology_key.hpp>

#include <bit>
#include <utility>

#include "state.hpp"
#include "topology/description_record.hpp"

namespace muster::streams {
namespace {

using CurrentValue = protocol::StreamsGroupCurrentMemberAssignmentValue;
using MemberValue = protocol::StreamsGroupMemberMetadataValue;
using TargetValue = protocol::StreamsGroupTargetAssignmentMemberValue;

// Kafka wrote the partitions of topics to it, before the hash replaced them.
constexpr std::int16_t partition_metadata_type = 18;

[[noreturn]] void corrupt(std::string_view what) { groups::corrupt("streams", what); }

template <class Key>
Key key_of(const sdk::Replayed& replayed) {
  return groups::key_of<Key>("streams", replayed);
}
template <class Value>
Value value_of(const sdk::Replayed& replayed) {
  return groups::value_of<Value>("streams", replayed);
}

MemberMetadata to_metadata(const MemberValue& value) {
  MemberMetadata metadata;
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

// One record on its way into the state.
class Replay {
 public:
  Replay(State& state, const sdk::Replayed& replayed, sdk::Directory& directory)
      : state_(state), in_(replayed), directory_(directory) {}

  void group_metadata() {
    const auto key = key_of<protocol::StreamsGroupMetadataKey>(in_);
    if (in_.value) {
      own(key.group_id).metadata = to_metadata(value_of<protocol::StreamsGroupMetadataValue>(in_));
      return;
    }
    Group* group = known(key.group_id);
    if (group == nullptr) return;
    if (!group->members().empty() || group->assignment_epoch != -1) {
      corrupt("tombstone for a group that still has members or an assignment");
    }
    index_topics(key.group_id, *group, nullptr);
    for (const auto& [token, waiting] : group->waiting) state_.waiting_.erase(token);
    state_.groups_.erase(state_.groups_.find(key.group_id));
    directory_.disown(key.group_id);
  }

  void member_metadata() {
    const auto key = key_of<protocol::StreamsGroupMemberMetadataKey>(in_);
    if (in_.value) {
      return own(key.group_id).put_metadata(key.member_id, to_metadata(value_of<MemberValue>(in_)));
    }
    Group* group = known(key.group_id);
    const Member* member = group == nullptr ? nullptr : group->find_member(key.member_id);
    if (member == nullptr) return;
    if (member->current.epoch != leave_epoch || group->targets().contains(key.member_id)) {
      corrupt("tombstone for a member that still has an assignment");
    }
    group->drop_member(key.member_id);
  }

  void target_metadata() {
    const auto key = key_of<protocol::StreamsGroupTargetAssignmentMetadataKey>(in_);
    if (in_.value) {
      const auto value = value_of<protocol::StreamsGroupTargetAssignmentMetadataValue>(in_);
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
    const auto key = key_of<protocol::StreamsGroupTargetAssignmentMemberKey>(in_);
    if (in_.value) {
      const auto value = value_of<TargetValue>(in_);
      own(key.group_id)
          .put_target(key.member_id, {to_tasks(value.active_tasks), to_tasks(value.standby_tasks),
                                      to_tasks(value.warmup_tasks)});
    } else if (Group* group = known(key.group_id)) {
      group->drop_target(key.member_id);
    }
  }

  void current() {
    const auto key = key_of<protocol::StreamsGroupCurrentMemberAssignmentKey>(in_);
    if (in_.value) {
      own(key.group_id).put_current(key.member_id, to_current(value_of<CurrentValue>(in_)));
    } else if (Group* group = known(key.group_id)) {
      group->drop_current(key.member_id);
    }
  }

  void topology() {
    const auto key = key_of<protocol::StreamsGroupTopologyKey>(in_);
    std::shared_ptr<const Topology> next;
    if (in_.value) next = std::make_shared<Topology>(to_topology(value_of<TopologyValue>(in_)));
    Group* group = next ? &own(key.group_id) : known(key.group_id);
    if (group == nullptr) return;
    index_topics(key.group_id, *group, next.get());
    group->topology = std::move(next);
  }

  void description() {
    const auto id = group_of_description(in_.key);
    if (!id) corrupt("invalid topology description key");
    if (!in_.value) {
      if (Group* group = known(*id)) group->description.reset();
      return;
    }
    if (!read_description(*in_.value)) corrupt("invalid topology description");
    own(*id).description =
        std::make_shared<const protocol::Buffer>(in_.value->begin(), in_.value->end());
  }

  void note() {
    std::optional<protocol::Bytes> value;
    if (in_.value) value = *in_.value;
    std::optional<Note> note = read_note(in_.key, value);
    if (!note) corrupt("unknown or malformed note");
    std::visit([this](auto& of) { apply(of); }, *note);
  }

 private:
  Group* known(std::string_view id) {
    const auto found = state_.groups_.find(id);
    return found == state_.groups_.end() ? nullptr : found->second.get();
  }
  Group& own(std::string_view id) {
    if (Group* group = known(id)) return *group;
    directory_.own(id);
    return *state_.groups_.try_emplace(std::string(id), std::make_unique<Group>(id)).first->second;
  }

  // Notes come with the records of their decision, or after them: the group may be gone.
  void apply(GroupNote& note) {
    if (Group* group = known(note.group)) group->notes = std::move(note.notes);
  }
  void apply(OffsetsNote& note) {
    if (Group* group = known(note.group)) group->put_offsets(note.member, std::move(note.offsets));
  }
  void apply(CreationNote& note) {
    Group* group = known(note.group);
    if (group == nullptr) return;
    if (note.creation) {
      group->creations.insert_or_assign(std::string(note.topic), std::move(*note.creation));
    } else if (const auto at = group->creations.find(note.topic); at != group->creations.end()) {
      group->creations.erase(at);
    }
  }
  void apply(ConfiguredNote& note) {
    if (Group* group = known(note.group)) group->configured_with = std::move(note.counts);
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

  void index_topics(std::string_view id, Group& group, const Topology* next) {
    group.readers = next == nullptr ? SubtopologyIndex{} : index_by_source(*next);
    auto& index = state_.by_topic_;
    if (group.topology) {
      for (const std::string_view topic : required_topics(*group.topology)) {
        const auto found = index.find(topic);
        found->second.erase(found->second.find(id));
        if (found->second.empty()) index.erase(found);
      }
    }
    if (next == nullptr) return;
    for (const std::string_view topic : required_topics(*next)) {
      index[std::string(topic)].emplace(id);
    }
  }

  State& state_;
  const sdk::Replayed& in_;
  sdk::Directory& directory_;
};

const Group* State::find(std::string_view group) const {
  const auto found = groups_.find(group);
  return found == groups_.end() ? nullptr : found->second.get();
}

const State::GroupIds* State::groups_of(std::string_view topic) const {
  const auto found = by_topic_.find(topic);
  return found == by_topic_.end() ? nullptr : &found->second;
}

const std::string* State::waiting_at(std::uint64_t token) const {
  const auto found = waiting_.find(token);
  return found == waiting_.end() ? nullptr : &found->second;
}

void State::replay(const sdk::Replayed& record, sdk::Directory& directory) {
  Replay replay(*this, record, directory);
  if (record.kind == sdk::Kind::note) return replay.note();
  switch (protocol::record_type(record.key).value_or(-1)) {
    case protocol::StreamsGroupMetadataKey::record_type: return replay.group_metadata();
    case partition_metadata_type: return;
    case protocol::StreamsGroupMemberMetadataKey::record_type: return replay.member_metadata();
    case protocol::StreamsGroupTargetAssignmentMetadataKey::record_type:
      return replay.target_metadata();
    case protocol::StreamsGroupTargetAssignmentMemberKey::record_type: return replay.target();
    case protocol::StreamsGroupCurrentMemberAssignmentKey::record_type: return replay.current();
    case protocol::StreamsGroupTopologyKey::record_type: return replay.topology();
    case description_type: return replay.description();
    default: corrupt("unknown record type");
  }
}

}  // namespace muster::streams
