#include "dead_letters/outboxes.hpp"

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>
#include <muster/sdk/failure.hpp>

#include <algorithm>
#include <optional>

namespace muster::share {
namespace {

using protocol::Bytes;
using protocol::Reader;
using protocol::Writer;

// A note's kind is the place of its change in the variant, behind this.
constexpr std::uint8_t first_letter_kind = 96;
constexpr std::size_t letters_size = 8 + 8 + 2 + 1;

void write(Writer& out, const LettersGivenUp& change) {
  out.write_count(change.letters.size(), true);
  for (const DeadLetters& one : change.letters) {
    out.write_int64(one.first_offset);
    out.write_int64(one.last_offset);
    out.write_int16(one.delivery_count);
    out.write_bool(one.rejected);
  }
}

void write(Writer& out, const LettersMoved& change) {
  const Sending& sending = change.sending;
  out.write_int8(static_cast<std::int8_t>(sending.call));
  out.write_int64(static_cast<std::int64_t>(sending.token));
  out.write_int64(sending.records);
  out.write_int32(sending.failures);
  out.write_int32(sending.max_batch_bytes);
}

void write(Writer& out, const LettersDone& change) { out.write_int64(change.records); }

LettersGivenUp read_given_up(Reader& in) {
  LettersGivenUp change;
  const std::int32_t count = in.read_count(true, letters_size);
  for (std::int32_t i = 0; i < count && in.ok(); ++i) {
    DeadLetters& one = change.letters.emplace_back();
    one.first_offset = in.read_int64();
    one.last_offset = in.read_int64();
    one.delivery_count = in.read_int16();
    one.rejected = in.read_bool();
    if (one.first_offset < 0 || one.last_offset < one.first_offset) in.fail("invalid offset range");
  }
  return change;
}

LettersMoved read_moved(Reader& in) {
  Sending sending;
  sending.call = static_cast<LetterCall>(in.read_int8());
  sending.token = static_cast<std::uint64_t>(in.read_int64());
  sending.records = in.read_int64();
  sending.failures = in.read_int32();
  sending.max_batch_bytes = in.read_int32();
  if (sending.call < LetterCall::none || sending.call > LetterCall::letters) {
    in.fail("unknown call kind");
  }
  return {sending};
}

LetterChange read_letter_change(std::uint8_t kind, Reader& in) {
  switch (kind - first_letter_kind) {
    case 0: return read_given_up(in);
    case 1: return read_moved(in);
    default: return LettersDone{in.read_int64()};
  }
}

}  // namespace

groups::NoteBytes letter_note(const OutboxPlace& at, const LetterChange& change) {
  groups::NoteBytes bytes;
  {
    Writer key(bytes.key);
    key.write_int8(static_cast<std::int8_t>(first_letter_kind + change.index()));
    key.write_uuid(at.second.topic_id);
    key.write_int32(at.second.partition);
    key.write_string(at.first, true);
  }
  {
    Writer value(bytes.value.emplace());
    std::visit([&](const auto& one) { write(value, one); }, change);
  }
  return bytes;
}

bool is_letter_note(Bytes key) {
  return !key.empty() && key[0] >= first_letter_kind &&
         key[0] < first_letter_kind + std::variant_size_v<LetterChange>;
}

const Outbox* Outboxes::find(const OutboxPlace& at) const {
  const auto found = boxes_.find(at);
  return found == boxes_.end() ? nullptr : &found->second;
}

const OutboxPlace* Outboxes::place_of_call(std::uint64_t token) const {
  const auto found = calls_.find(token);
  return found == calls_.end() ? nullptr : &found->second;
}

void Outboxes::replay(Bytes key, Bytes value) {
  Reader of_key(key);
  const auto kind = static_cast<std::uint8_t>(of_key.read_int8());
  OutboxPlace at;
  at.second.topic_id = of_key.read_uuid();
  at.second.partition = of_key.read_int32();
  at.first = of_key.read_string(true);
  Reader in(value);
  const LetterChange change = read_letter_change(kind, in);
  if (!is_letter_note(key) || !of_key.ok() || of_key.remaining() != 0 || !in.ok() ||
      in.remaining() != 0) {
    throw sdk::Failure(MUSTER_CORRUPT, "invalid dead-letter note");
  }
  Outbox& box = boxes_[at];
  if (const auto* given_up = std::get_if<LettersGivenUp>(&change)) {
    box.add(given_up->letters);
  } else {
    calls_.erase(box.sending.token);
    const auto* moved = std::get_if<LettersMoved>(&change);
    box.sending = moved == nullptr ? Sending{} : moved->sending;
    if (const auto* done = std::get_if<LettersDone>(&change)) box.drop(done->records);
    if (const std::uint64_t token = box.sending.token; token != 0) {
      calls_.insert_or_assign(token, at);
      next_call_ = std::max(next_call_, token + 1);
    }
  }
  if (box.letters().empty()) {
    calls_.erase(box.sending.token);
    boxes_.erase(at);
  }
}

void Outboxes::add_to(groups::Digest& digest) const {
  for (const auto& [at, box] : boxes_) {
    digest.add(letter_note(at, LettersGivenUp{{box.letters().begin(), box.letters().end()}}));
    digest.add(letter_note(at, LettersMoved{box.sending}));
  }
}

}  // namespace muster::share
