// The records of stored share-partition state. Pure, any thread.
#include "state/state_records.hpp"

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>
#include <muster/sdk/failure.hpp>
#include <muster/sdk/text.hpp>

#include "state/merge_batches.hpp"

namespace muster::share {
namespace {

using protocol::Buffer;
using protocol::Bytes;
using protocol::Reader;
using protocol::Writer;

constexpr std::int16_t value_version = 0;
constexpr std::uint32_t complete_count_tag = 0;
constexpr std::size_t batch_size = 8 + 8 + 1 + 2 + 1;  // its tagged fields are none

[[noreturn]] void refuse(std::string_view what) {
  throw sdk::Failure(MUSTER_CORRUPT, sdk::text("share state record: ", what));
}

void require_whole(const Reader& in) {
  if (!in.ok()) refuse(in.error());
}

void write_place(Writer& out, std::int16_t type, std::string_view group, const TopicPartition& at) {
  out.reserve(2 + 2 + group.size() + 16 + 4 + 4);
  out.write_int16(type);
  out.write_string(group, false);
  out.write_uuid(at.topic_id);
  out.write_int32(at.partition);
}

SnapshotKey read_place(Reader& in, std::int16_t type) {
  if (in.read_int16() != type) refuse("unexpected record type");
  SnapshotKey key;
  key.group = in.read_string(false);
  key.at.topic_id = in.read_uuid();
  key.at.partition = in.read_int32();
  return key;
}

void write_batches(Writer& out, std::span<const StateBatch> batches) {
  out.write_count(batches.size(), true);
  for (const StateBatch& batch : batches) {
    out.write_int64(batch.first_offset);
    out.write_int64(batch.last_offset);
    out.write_int8(static_cast<std::int8_t>(batch.delivery_state));
    out.write_int16(batch.delivery_count);
    out.write_uvarint(0);
  }
}

std::vector<StateBatch> read_batches(Reader& in) {
  const std::int32_t count = in.read_count(true, batch_size);
  std::vector<StateBatch> batches;
  batches.reserve(static_cast<std::size_t>(count));
  for (std::int32_t i = 0; i < count && in.ok(); ++i) {
    StateBatch& batch = batches.emplace_back();
    batch.first_offset = in.read_int64();
    batch.last_offset = in.read_int64();
    batch.delivery_state = static_cast<DeliveryState>(in.read_int8());
    batch.delivery_count = in.read_int16();
    in.skip_tagged_fields();
  }
  return batches;
}

void write_complete_count(Writer& out, std::int32_t count) {
  if (count == uninitialized_complete_count) return out.write_uvarint(0);
  out.write_uvarint(1);
  out.write_tag(complete_count_tag, sizeof count);
  out.write_int32(count);
}

std::int32_t read_complete_count(Reader& in) {
  std::int32_t count = uninitialized_complete_count;
  in.read_tagged_fields([&](std::uint32_t tag) {
    if (tag != complete_count_tag) return false;
    count = in.read_int32();
    return true;
  });
  return count;
}

Reader value_reader(Bytes value) {
  Reader in(value);
  if (in.read_int16() != value_version) refuse("unsupported version");
  return in;
}

}  // namespace

void append_key(const SnapshotKey& key, Buffer& out) {
  Writer writer(out);
  write_place(writer, snapshot_type, key.group, key.at);
}

void append_key(const UpdateKey& key, Buffer& out) {
  Writer writer(out);
  write_place(writer, update_type, key.group, key.at);
  writer.write_int32(key.number);
}

void append_snapshot(const StateHeader& state, std::span<const StateBatch> batches, Buffer& out) {
  Writer writer(out);
  writer.reserve(2 + 4 * 3 + 8 * 3 + 5 + batches.size() * batch_size + 8);
  writer.write_int16(value_version);
  writer.write_int32(state.snapshot_epoch);
  writer.write_int32(state.state_epoch);
  writer.write_int32(state.leader_epoch);
  writer.write_int64(state.start_offset);
  writer.write_int64(state.create_timestamp_ms);
  writer.write_int64(state.write_timestamp_ms);
  write_batches(writer, batches);
  write_complete_count(writer, state.delivery_complete_count);
}

void append_update(const StateHeader& state, const Progress& progress,
                   std::span<const StateBatch> batches, Buffer& out) {
  Writer writer(out);
  writer.reserve(2 + 4 * 2 + 8 + 5 + batches.size() * batch_size + 8);
  writer.write_int16(value_version);
  writer.write_int32(state.snapshot_epoch);
  writer.write_int32(state.leader_epoch);
  writer.write_int64(progress.start_offset);
  write_batches(writer, batches);
  write_complete_count(writer, progress.delivery_complete_count);
}

SnapshotKey read_snapshot_key(Bytes bytes) {
  Reader in(bytes);
  const SnapshotKey key = read_place(in, snapshot_type);
  require_whole(in);
  return key;
}

UpdateKey read_update_key(Bytes bytes) {
  Reader in(bytes);
  const SnapshotKey place = read_place(in, update_type);
  const UpdateKey key{place.group, place.at, in.read_int32()};
  require_whole(in);
  if (key.number < 1 || key.number > most_updates) refuse("update number out of range");
  return key;
}

StoredState read_snapshot(Bytes bytes) {
  Reader in = value_reader(bytes);
  StoredState state;
  state.snapshot_epoch = in.read_int32();
  state.state_epoch = in.read_int32();
  state.leader_epoch = in.read_int32();
  state.start_offset = in.read_int64();
  state.create_timestamp_ms = in.read_int64();
  state.write_timestamp_ms = in.read_int64();
  const std::vector<StateBatch> batches = read_batches(in);
  state.delivery_complete_count = read_complete_count(in);
  require_whole(in);
  merge_batches(state.batches, batches, state.start_offset);
  return state;
}

UpdateValue read_update(Bytes bytes) {
  Reader in = value_reader(bytes);
  UpdateValue update;
  update.snapshot_epoch = in.read_int32();
  update.leader_epoch = in.read_int32();
  update.progress.start_offset = in.read_int64();
  update.batches = read_batches(in);
  update.progress.delivery_complete_count = read_complete_count(in);
  require_whole(in);
  return update;
}

}  // namespace muster::share
