#include "log/format.hpp"

#include <muster/protocol/record_batch.hpp>
#include <muster/sdk/text.hpp>

#include "log/compression.hpp"

namespace muster::kafka_store {
namespace {

// The first byte cannot begin UTF-8 text, so a message typed into the topic never looks like ours.
constexpr std::uint32_t state_magic = 0x894D5354;
constexpr std::int16_t state_version = 1;
constexpr std::int16_t compressed_version = 2;
constexpr std::int8_t claim_kind = 0;
constexpr std::int8_t write_kind = 1;
constexpr std::int8_t loss_mark_kind = 2;
constexpr std::int8_t release_kind = 3;

// An empty value has a type of its own, so that a full commit of two-byte keys takes 24 MiB. With
// a size byte it would take 32 MiB, and exceed max_record_batch_bytes.
constexpr std::uint32_t tombstone_type = 0;
constexpr std::uint32_t empty_value_type = 1;
constexpr std::uint32_t value_type = 2;

protocol::Buffer encode_state_record(std::int8_t kind, const std::optional<WriteHeader>& header,
                                     protocol::Bytes body, std::int16_t version = state_version) {
  protocol::Buffer value;
  {
    protocol::Writer out(value);
    out.write_uint32(state_magic);
    out.write_int16(version);
    out.write_int8(kind);
    if (header) {
      out.write_int64(header->expected_offset);
      out.write_int64(header->previous);
      out.write_int64(header->floor);
    }
    out.write_raw(body);
  }
  protocol::BatchBuilder builder({});
  builder.add({.value = value});
  protocol::Buffer batch;
  builder.finish(batch);
  return batch;
}

// Returns no bytes unless the batch has the shape of those that the log writes.
protocol::Bytes sole_value(const protocol::RecordBatchView& batch) {
  if (batch.compression() != protocol::Compression::none || batch.is_control() ||
      batch.has_producer_id() || batch.record_count() != 1 || batch.last_offset_delta() != 0) {
    return {};
  }
  protocol::Record record;
  if (!protocol::RecordReader(batch.records(), 1).next(record) || record.key) return {};
  return record.value.value_or(protocol::Bytes{});
}

std::expected<LogRecord, Loss> parse_state_record(const protocol::RecordBatchView& batch) {
  LogRecord record{.offset = batch.base_offset(), .batch_bytes = batch.size(), .crc = batch.crc()};
  protocol::Reader in(sole_value(batch));
  if (in.read_uint32() != state_magic) return record;
  const std::int16_t version = in.read_int16();
  if (version > compressed_version) {
    return std::unexpected(Loss{
        LossCause::newer_format,
        sdk::text("the record at offset ", record.offset, " has format version ", version,
                  ", but this host reads up to version ", compressed_version, "; upgrade Muster")});
  }
  const std::int8_t kind = in.read_int8();
  if (kind == write_kind) record.header = {in.read_int64(), in.read_int64(), in.read_int64()};
  if (kind == release_kind)
    record.release = {in.read_int64(), std::chrono::milliseconds(in.read_uint32())};
  record.is_compressed = in.ok() && version == compressed_version && kind == write_kind;
  if (!in.ok() || (version != state_version && !record.is_compressed)) return record;
  if (kind == claim_kind) record.kind = LogRecord::Kind::claim;
  if (kind == write_kind) record.kind = LogRecord::Kind::write;
  if (kind == loss_mark_kind) record.kind = LogRecord::Kind::loss_mark;
  if (kind == release_kind) record.kind = LogRecord::Kind::release;
  record.body = in.rest();
  if (record.is_compressed)
    record.batch_bytes = batch.size() - record.body.size() + plain_size(record.body);
  return record;
}

std::unexpected<Loss> unreadable_batch(std::int64_t offset, protocol::BatchFault fault) {
  return std::unexpected(Loss{
      LossCause::corrupt, sdk::text("cannot read offset ", offset, ": ", protocol::name(fault))});
}

}  // namespace

protocol::Buffer encode_claim(std::string_view claimant) {
  return encode_state_record(claim_kind, std::nullopt, protocol::as_bytes(claimant));
}

protocol::Buffer encode_loss_mark() {
  return encode_state_record(loss_mark_kind, std::nullopt, {});
}

protocol::Buffer encode_release(const Release& release) {
  protocol::Buffer body;
  protocol::Writer out(body);
  out.write_int64(release.next);
  out.write_uint32(static_cast<std::uint32_t>(release.earlier_leases.count()));
  out.flush();
  return encode_state_record(release_kind, std::nullopt, body);
}

protocol::Buffer encode_write(const WriteHeader& header, protocol::Bytes runs) {
  return encode_state_record(write_kind, header, runs);
}

protocol::Buffer encode_compressed_write(const WriteHeader& header, protocol::Bytes compressed) {
  return encode_state_record(write_kind, header, compressed, compressed_version);
}

void write_run_start(protocol::Writer& out, std::uint64_t sequence, std::uint32_t count) {
  out.write_varlong(static_cast<std::int64_t>(sequence));
  out.write_uvarint(count);
}

void write_run_entry(protocol::Writer& out, sdk::Bytes key, std::optional<sdk::Bytes> value) {
  std::uint32_t type = tombstone_type;
  if (value) type = value->empty() ? empty_value_type : value_type;
  out.write_uvarint(4 * static_cast<std::uint32_t>(key.size()) + type);
  out.write_raw(key);
  if (type != value_type) return;
  out.write_uvarint(static_cast<std::uint32_t>(value->size()));
  out.write_raw(*value);
}

bool apply_runs(protocol::Bytes runs, StateMap& map) {
  protocol::Reader in(runs);
  while (in.remaining() > 0) {
    auto sequence = static_cast<std::uint64_t>(in.read_varlong());
    for (std::uint32_t left = in.read_uvarint(); left > 0; --left) {
      const std::uint32_t tag = in.read_uvarint();
      StateEntry entry{.sequence = sequence++, .key = in.read_raw(tag / 4)};
      switch (tag % 4) {
        case tombstone_type: break;
        case empty_value_type: entry.value.emplace(); break;
        case value_type: entry.value = in.read_raw(in.read_uvarint()); break;
        default: return false;
      }
      if (!in.ok()) return false;
      map.apply(entry);
    }
  }
  return in.ok();
}

bool apply_write(const LogRecord& write, StateMap& map) {
  if (!write.is_compressed) return apply_runs(write.body, map);
  const std::size_t size = plain_size(write.body);
  if (size > max_record_batch_bytes) return false;
  const auto runs = std::make_unique_for_overwrite<std::uint8_t[]>(size);
  return decompress(write.body, {runs.get(), size}) && apply_runs({runs.get(), size}, map);
}

std::expected<std::int64_t, Loss> visit_batches(protocol::Bytes fetched, std::int64_t from,
                                                std::int64_t until, const LogVisitor& visit,
                                                const DamageVisitor& skipped) {
  while (from < until) {
    const auto batch = protocol::RecordBatchView::first(fetched);
    if (!batch && batch.error() == protocol::BatchFault::truncated) break;
    if (!batch) return unreadable_batch(from, batch.error());
    fetched = fetched.subspan(batch->size());
    if (const auto valid = batch->validate(); !valid) {
      auto damage = unreadable_batch(from, valid.error());
      if (!skipped) return damage;
      skipped(damage.error());
      ++from;  // the header's count of offsets cannot be trusted
      continue;
    }
    if (batch->next_offset() <= from) continue;
    if (batch->base_offset() > from) {
      const Loss gap{LossCause::corrupt,
                     sdk::text("offsets ", from, " to ", batch->base_offset() - 1,
                               " are missing; the topic must never be compacted")};
      if (!skipped) return std::unexpected(gap);
      skipped(gap);
      if (batch->base_offset() >= until) return until;
    }
    const auto record = parse_state_record(*batch);
    if (!record) return std::unexpected(record.error());
    if (const auto visited = visit(*record); !visited) return std::unexpected(visited.error());
    from = batch->next_offset();
  }
  return from;
}

}  // namespace muster::kafka_store
