// What one decision makes of a group's stored share partitions. [shard]
#include "state/state_writes.hpp"

#include <muster/sdk/failure.hpp>

#include <algorithm>

#include "state/merge_batches.hpp"
#include "state/state_records.hpp"

namespace muster::share {
namespace {

using protocol::Error;

bool is_there(const TopicPartition& at, const sdk::Metadata& metadata) {
  const auto topic = metadata.by_id(sdk::Uuid{at.topic_id.bytes});
  return topic && static_cast<std::uint32_t>(at.partition) < topic->partition_count();
}

// Kafka's wire has no null topic id: one of zeros is a topic that is not there.
Error check_place(const TopicPartition& at, const sdk::Metadata& metadata) {
  if (at.partition < 0) return Error::invalid_request;
  return is_there(at, metadata) ? Error::none : Error::unknown_topic_or_partition;
}

}  // namespace

const StateHeader* StateWrites::header(const TopicPartition& at) const {
  if (const auto touched = touched_.find(at); touched != touched_.end()) {
    return touched->second.header ? &*touched->second.header : nullptr;
  }
  return states_.find(group_, at);
}

StateWrites::Touched& StateWrites::touch(const TopicPartition& at) {
  if (const auto place = touched_.find(at); place != touched_.end()) return place->second;
  Touched touched{at, std::nullopt, states_.find(group_, at), {}};
  if (touched.base != nullptr) touched.header = *touched.base;
  return touched_.emplace(at, std::move(touched)).first->second;
}

Error StateWrites::initialize(const TopicPartition& at, const Initialization& with,
                              const sdk::Metadata& metadata) {
  if (at.partition < 0 || with.state_epoch < 0) return Error::invalid_request;
  const StateHeader* now = header(at);
  if (now != nullptr && now->state_epoch > with.state_epoch) return Error::fenced_state_epoch;
  if (!is_there(at, metadata)) return Error::unknown_topic_or_partition;
  initialize(at, with);
  return Error::none;
}

std::expected<const StoredState*, Error> StateWrites::read(const TopicPartition& at,
                                                           std::int32_t leader_epoch,
                                                           const sdk::Metadata& metadata) {
  const StateHeader* now = header(at);
  const StoredState* stored = states_.find(group_, at);
  if (at.partition < 0 || leader_epoch < 0 || now == nullptr || stored == nullptr) {
    return std::unexpected(Error::invalid_request);
  }
  if (now->leader_epoch > leader_epoch) return std::unexpected(Error::fenced_leader_epoch);
  if (!is_there(at, metadata)) return std::unexpected(Error::unknown_topic_or_partition);
  if (now->leader_epoch != leader_epoch) {
    Touched& partition = touch(at);
    partition.header->leader_epoch = leader_epoch;
    update(partition,
           {partition.header->start_offset, partition.header->delivery_complete_count, {}});
  }
  return stored;
}

Error StateWrites::write(const TopicPartition& at, const Epochs& epochs, const StateUpdate& update,
                         const sdk::Metadata& metadata) {
  const StateHeader* now = header(at);
  if (at.partition < 0 || epochs.leader_epoch < 0 || epochs.state_epoch < 0 || now == nullptr) {
    return Error::invalid_request;
  }
  if (now->leader_epoch > epochs.leader_epoch) return Error::fenced_leader_epoch;
  if (now->state_epoch > epochs.state_epoch) return Error::fenced_state_epoch;
  if (!is_there(at, metadata)) return Error::unknown_topic_or_partition;
  // As in Kafka a newer leader epoch is not taken over here: reading does that.
  this->update(at, update);
  return Error::none;
}

std::expected<const StateHeader*, Error> StateWrites::summary(const TopicPartition& at,
                                                              const sdk::Metadata& metadata) const {
  const Error error = check_place(at, metadata);
  if (error != Error::none) return std::unexpected(error);
  return header(at);
}

Error StateWrites::remove(const TopicPartition& at, const sdk::Metadata& metadata) {
  const Error error = check_place(at, metadata);
  if (error == Error::none) remove(at);
  return error;
}

// The leader epoch starts anew with the state, and so does what it fences.
void StateWrites::initialize(const TopicPartition& at, const Initialization& with) {
  Touched& partition = touch(at);
  if (partition.header) delete_updates(partition);
  StateHeader fresh;
  fresh.snapshot_epoch = partition.header ? partition.header->snapshot_epoch + 1 : 0;
  fresh.state_epoch = with.state_epoch;
  fresh.start_offset = with.start_offset;
  if (with.start_offset != uninitialized_start_offset) fresh.delivery_complete_count = 0;
  partition.header = fresh;
  partition.base = nullptr;
  partition.batches.clear();
  write_snapshot(partition);
}

void StateWrites::update(const TopicPartition& at, const StateUpdate& update) {
  this->update(touch(at), update);
}

// Several large snapshots might not fit into one batch of the store. They are due early, so that
// each can wait for a decision that has written little.
bool StateWrites::is_snapshot_due(const Touched& partition) const {
  constexpr std::size_t many_bytes = 128 << 10;
  const std::int32_t updates = partition.header->updates;
  if (partition.base == nullptr || partition.base->batches.size() <= many_runs)
    return updates >= rules_.updates_per_snapshot;
  if (bytes_.size() > many_bytes) return updates >= most_updates;
  return updates >= std::min(rules_.updates_per_snapshot, most_updates - 100);
}

void StateWrites::update(Touched& partition, const StateUpdate& update) {
  StateHeader& header = partition.header.value();
  advance(header, {update.start_offset, update.delivery_complete_count});
  if (!is_snapshot_due(partition)) return write_update(partition, update);
  if (partition.base != nullptr) {
    std::vector<StateBatch> all = partition.base->batches;
    merge_batches(all, partition.batches, header.start_offset);
    partition.batches = std::move(all);
    partition.base = nullptr;
  }
  merge_batches(partition.batches, update.batches, header.start_offset);
  delete_updates(partition);
  header.updates = 0;
  ++header.snapshot_epoch;
  write_snapshot(partition);
}

void StateWrites::remove(const TopicPartition& at) { remove(touch(at)); }

void StateWrites::remove_all() {
  for (const auto& [at, state] : states_.of(group_)) touch(at);
  for (auto& [at, partition] : touched_) remove(partition);
}

void StateWrites::remove(Touched& partition) {
  if (!partition.header) return;
  const std::size_t start = bytes_.size();
  append_key(SnapshotKey{group_, partition.at}, bytes_);
  end_record(start, std::nullopt);
  delete_updates(partition);
  partition.header.reset();
  partition.base = nullptr;
  partition.batches.clear();
}

void StateWrites::write_snapshot(Touched& partition) {
  StateHeader& header = *partition.header;
  header.create_timestamp_ms = header.write_timestamp_ms = rules_.now_ms;
  const std::size_t start = bytes_.size();
  append_key(SnapshotKey{group_, partition.at}, bytes_);
  const std::size_t value_start = bytes_.size();
  append_snapshot(header, partition.batches, bytes_);
  end_record(start, value_start);
}

void StateWrites::write_update(Touched& partition, const StateUpdate& update) {
  StateHeader& header = *partition.header;
  ++header.updates;
  std::vector<StateBatch> merged;
  merge_batches(merged, update.batches, header.start_offset);
  // For a snapshot that this decision may yet write.
  merge_batches(partition.batches, merged, header.start_offset);
  const std::size_t start = bytes_.size();
  append_key(UpdateKey{group_, partition.at, header.updates}, bytes_);
  const std::size_t value_start = bytes_.size();
  append_update(header, {header.start_offset, header.delivery_complete_count}, merged, bytes_);
  end_record(start, value_start);
}

void StateWrites::delete_updates(const Touched& partition) {
  for (std::int32_t number = 1; number <= partition.header->updates; ++number) {
    const std::size_t start = bytes_.size();
    append_key(UpdateKey{group_, partition.at, number}, bytes_);
    end_record(start, std::nullopt);
  }
}

void StateWrites::end_record(std::size_t start, std::optional<std::size_t> value_start) {
  // Every key repeats the group id, so a small request could otherwise use up all memory before the
  // host sees the size of the batch.
  if (bytes_.size() > std::size_t{64} << 20) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                       "the change exceeds the limit of 64 MiB of share state");
  }
  if (value_start) {
    records_.push_back({start, *value_start, bytes_.size()});
  } else {
    records_.push_back({start, bytes_.size(), std::nullopt});
  }
}

void StateWrites::emit(sdk::Decision& decision) const {
  const sdk::Bytes all(bytes_);
  for (const Record& record : records_) {
    const sdk::Bytes key = all.subspan(record.key_start, record.key_end - record.key_start);
    if (record.value_end) {
      decision.record(key, all.subspan(record.key_end, *record.value_end - record.key_end));
    } else {
      decision.tombstone(key);
    }
  }
}

}  // namespace muster::share
