// The stored share partitions of one shard. [shard]
#include "state/stored_states.hpp"

#include <muster/protocol/codec.hpp>

#include <algorithm>
#include <utility>

#include "state/merge_batches.hpp"
#include "state/state_records.hpp"

namespace muster::share {
namespace {

void apply(const UpdateKey& key, const UpdateValue& update, StoredState& state) {
  state.leader_epoch = std::max(state.leader_epoch, update.leader_epoch);
  state.updates = std::max(state.updates, key.number);
  advance(state, update.progress);
  merge_batches(state.batches, update.batches, state.start_offset);
}

void apply(const StoredState& early, StoredState& state) {
  state.leader_epoch = std::max(state.leader_epoch, early.leader_epoch);
  state.updates = std::max(state.updates, early.updates);
  advance(state, {early.start_offset, early.delivery_complete_count});
  merge_batches(state.batches, early.batches, state.start_offset);
}

}  // namespace

const StoredStates::Partitions& StoredStates::of(std::string_view group) const {
  static const Partitions none;
  const auto found = groups_.find(group);
  return found == groups_.end() ? none : found->second;
}

const StoredState* StoredStates::find(std::string_view group, const TopicPartition& at) const {
  const Partitions& partitions = of(group);
  const auto found = partitions.find(at);
  return found == partitions.end() ? nullptr : &found->second;
}

void StoredStates::replay(sdk::Bytes key, std::optional<sdk::Bytes> value) {
  const auto text = protocol::Bytes(key);
  if (protocol::record_type(text) == update_type) {
    // Its tombstone comes with the snapshot that holds it.
    if (value) replay_update(text, *value);
    return;
  }
  value ? replay_snapshot(text, *value) : erase(text);
}

StoredState* StoredStates::find(Groups& groups, std::string_view group, const TopicPartition& at) {
  const auto partitions = groups.find(group);
  if (partitions == groups.end()) return nullptr;
  const auto found = partitions->second.find(at);
  return found == partitions->second.end() ? nullptr : &found->second;
}

StoredState& StoredStates::make(Groups& groups, std::string_view group, const TopicPartition& at) {
  auto partitions = groups.find(group);
  if (partitions == groups.end())
    partitions = groups.emplace(std::string(group), Partitions{}).first;
  return partitions->second[at];
}

void StoredStates::erase(Groups& groups, std::string_view group, const TopicPartition& at) {
  const auto partitions = groups.find(group);
  if (partitions == groups.end()) return;
  partitions->second.erase(at);
  if (partitions->second.empty()) groups.erase(partitions);
}

void StoredStates::erase(protocol::Bytes bytes) {
  const SnapshotKey key = read_snapshot_key(bytes);
  erase(groups_, key.group, key.at);
  if (entries_of_topic(of(key.group), key.at.topic_id).empty()) {
    by_topic_.remove(key.at.topic_id, key.group);
  }
}

void StoredStates::replay_snapshot(protocol::Bytes bytes, protocol::Bytes value) {
  const SnapshotKey key = read_snapshot_key(bytes);
  StoredState read = read_snapshot(value);
  if (find(key.group, key.at) == nullptr) by_topic_.add(key.at.topic_id, key.group);
  StoredState& state = make(groups_, key.group, key.at);
  state = std::move(read);
  const StoredState* early = find(early_, key.group, key.at);
  if (early == nullptr) return;
  if (early->snapshot_epoch == state.snapshot_epoch) apply(*early, state);
  erase(early_, key.group, key.at);
}

void StoredStates::replay_update(protocol::Bytes bytes, protocol::Bytes value) {
  const UpdateKey key = read_update_key(bytes);
  const UpdateValue update = read_update(value);
  StoredState* state = find(groups_, key.group, key.at);
  if (state == nullptr) {
    state = &make(early_, key.group, key.at);
    if (update.snapshot_epoch > state->snapshot_epoch) {
      *state = {};
      state->snapshot_epoch = update.snapshot_epoch;
    }
  }
  if (update.snapshot_epoch == state->snapshot_epoch) apply(key, update, *state);
}

void StoredStates::add_to(groups::Digest& digest) const {
  protocol::Buffer bytes;
  each([&](std::string_view group, const TopicPartition& at, const StoredState& state) {
    bytes.clear();
    append_key(UpdateKey{group, at, state.updates}, bytes);
    append_snapshot(state, state.batches, bytes);
    digest.add(sdk::Bytes(bytes));
  });
}

}  // namespace muster::share
