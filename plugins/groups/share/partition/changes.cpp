#include "partition/changes.hpp"

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

#include <limits>

namespace muster::share {
namespace {

using protocol::Reader;
using protocol::Writer;

enum Flag : std::uint8_t { has_log_start = 1, checked_locks = 2, has_node = 4 };

// The least a run takes: kind and state, first offset, size, count.
constexpr std::size_t least_run_size = 4;
constexpr std::int64_t last_possible = std::numeric_limits<std::int64_t>::max() - 1;

std::uint8_t head_of(const RunChange& run) {
  return static_cast<std::uint8_t>((static_cast<unsigned>(run.kind) << 4) |
                                   static_cast<unsigned>(run.delivery_state));
}

void read(Reader& in, std::int64_t before, RunChange& run) {
  const auto head = static_cast<std::uint8_t>(in.read_int8());
  const unsigned kind = head >> 4;
  const unsigned state = head & 15U;
  if (kind > static_cast<unsigned>(RunChange::Kind::take) ||
      state > static_cast<unsigned>(DeliveryState::archived)) {
    return in.fail("unknown change kind or delivery state");
  }
  run.kind = static_cast<RunChange::Kind>(kind);
  run.delivery_state = static_cast<DeliveryState>(state);
  // Differences wrap, so that every pair of offsets can be written.
  run.first_offset = static_cast<std::int64_t>(static_cast<std::uint64_t>(before) +
                                               static_cast<std::uint64_t>(in.read_varlong()));
  const std::int64_t more = in.read_varlong();
  const std::int32_t count = in.read_varint();
  if (run.first_offset < 0 || more < 0 || run.first_offset > last_possible ||
      more > last_possible - run.first_offset) {
    return in.fail("invalid offset range");
  }
  if (count < 0 || count > std::numeric_limits<std::int16_t>::max()) {
    return in.fail("invalid delivery count");
  }
  run.last_offset = run.first_offset + more;
  run.delivery_count = static_cast<std::int16_t>(count);
  if (run.delivery_state == DeliveryState::acquired) run.locked_until_ms = in.read_varlong();
}

}  // namespace

void PartitionChanges::clear() {
  member.clear();
  node = -1;
  runs.clear();
  log_start.reset();
  locks_checked = false;
}

void write(const PartitionChanges& changes, protocol::Buffer& to) {
  Writer out(to);
  out.write_int8(static_cast<std::int8_t>((changes.log_start ? has_log_start : 0) |
                                          (changes.locks_checked ? checked_locks : 0) |
                                          (changes.node != -1 ? has_node : 0)));
  out.write_string(changes.member, true);
  if (changes.node != -1) out.write_varint(changes.node);
  if (changes.log_start) out.write_varlong(*changes.log_start);
  out.write_count(changes.runs.size(), true);
  std::int64_t before = 0;
  for (const RunChange& run : changes.runs) {
    out.write_int8(static_cast<std::int8_t>(head_of(run)));
    out.write_varlong(static_cast<std::int64_t>(static_cast<std::uint64_t>(run.first_offset) -
                                                static_cast<std::uint64_t>(before)));
    out.write_varlong(run.last_offset - run.first_offset);
    out.write_varint(run.delivery_count);
    if (run.delivery_state == DeliveryState::acquired) out.write_varlong(run.locked_until_ms);
    before = run.last_offset;
  }
}

protocol::Buffer to_bytes(const PartitionChanges& changes) {
  protocol::Buffer bytes;
  write(changes, bytes);
  return bytes;
}

std::optional<PartitionChanges> read_changes(protocol::Bytes bytes) {
  Reader in(bytes);
  PartitionChanges changes;
  const auto flags = static_cast<std::uint8_t>(in.read_int8());
  if (flags > (has_log_start | checked_locks | has_node)) return std::nullopt;
  changes.locks_checked = (flags & checked_locks) != 0;
  changes.member = in.read_string(true);
  if ((flags & has_node) != 0) changes.node = in.read_varint();
  if ((flags & has_log_start) != 0) {
    changes.log_start = in.read_varlong();
    if (*changes.log_start < 0) return std::nullopt;
  }
  const std::int32_t count = in.read_count(true, least_run_size);
  changes.runs.reserve(static_cast<std::size_t>(count));
  std::int64_t before = 0;
  for (std::int32_t i = 0; i < count && in.ok(); ++i) {
    RunChange& run = changes.runs.emplace_back();
    read(in, before, run);
    before = run.last_offset;
    if (run.delivery_state == DeliveryState::acquired && run.kind != RunChange::Kind::delay &&
        changes.member.empty()) {
      return std::nullopt;
    }
  }
  if (!in.ok() || in.remaining() != 0) return std::nullopt;
  return changes;
}

}  // namespace muster::share
