#include "upstream/copies.hpp"

#include <common/tagged_fields.hpp>

#include <utility>

namespace muster::share {
namespace {

constexpr std::uint32_t copies_tag = 32710;

}  // namespace

bool OffsetCopy::reconcile(std::int64_t own, std::int64_t read, bool may_rewind) {
  const bool is_foreign = read >= 0 && read != known && read != sent && read != own;
  bool adopts = false;
  if (is_foreign && state != State::reset) {
    // Without a known copy, the upstream's group may have started at the end of its topics.
    const bool is_ahead = known >= 0 && read > known && read > own;
    const bool has_run_there = state == State::inherited && known >= 0;
    const bool is_rewound = may_rewind && (read < known || has_run_there) && read < own;
    adopts = state == State::first || own < 0 || is_ahead || is_rewound;
  }
  if (adopts || read == own || (read != no_copy && read == sent)) {
    confirm(adopts ? read : own, read);
  } else {
    known = read;
  }
  return adopts;
}

void OffsetCopy::confirm(std::int64_t own, std::int64_t written) {
  known = written;
  sent = no_copy;
  // The offset may have been reset or deleted since the write began.
  if (state == State::deleted || written > own) return;
  if (written >= 0) {
    state = State::kept;
  } else if (own < 0) {
    state = State::first;
  }
}

bool OffsetCopy::is_unsafe(std::int64_t own) const {
  if (own < 0 || state == State::kept || state == State::inherited) return false;
  return state == State::first || known < 0 || known > own || sent > own;
}

bool OffsetCopy::is_urgent(std::int64_t own) const {
  if (own < 0) return state == State::reset;
  return known < 0 || (state != State::kept && state != State::inherited);
}

bool OffsetCopy::is_outdated(std::int64_t own, bool runs_here) const {
  if (is_urgent(own)) return true;
  return own >= 0 && (runs_here ? own != known : own > known && state != State::inherited);
}

void OffsetCopies::move_to(bool substitute) {
  if (std::exchange(is_in_substitute, substitute) == substitute) return;
  for (auto& [at, copy] : partitions) copy = {copy.state};
}

void append_copies(const OffsetCopies& copies, protocol::Buffer& value) {
  if (copies == OffsetCopies{}) return;
  protocol::Buffer field;
  {
    protocol::Writer out(field);
    out.write_bool(copies.is_in_substitute);
    out.write_int32(static_cast<std::int32_t>(copies.partitions.size()));
    for (const auto& [at, copy] : copies.partitions) {
      out.write_uuid(at.topic_id);
      out.write_int32(at.partition);
      out.write_int8(std::to_underlying(copy.state));
      out.write_int64(copy.known);
      out.write_int64(copy.sent);
    }
  }
  groups::append_tagged_field(value, value.size() - 1, copies_tag, field);
}

std::optional<OffsetCopies> read_copies(protocol::Bytes value, std::size_t untagged_size) {
  OffsetCopies copies;
  bool is_valid = true;
  protocol::Reader in(value);
  in.read_raw(untagged_size - 1);
  in.read_tagged_fields([&](std::uint32_t tag) {
    if (tag != copies_tag) return false;
    copies.is_in_substitute = in.read_bool();
    for (std::int32_t left = in.read_int32(); left > 0 && in.ok(); --left) {
      OffsetCopy& copy = copies.partitions[{in.read_uuid(), in.read_int32()}];
      copy = {static_cast<OffsetCopy::State>(in.read_int8()), in.read_int64(), in.read_int64()};
      is_valid = is_valid && copy.state >= OffsetCopy::State::kept &&
                 copy.state <= OffsetCopy::State::inherited;
    }
    return true;
  });
  return is_valid && in.ok() ? std::optional(std::move(copies)) : std::nullopt;
}

}  // namespace muster::share
