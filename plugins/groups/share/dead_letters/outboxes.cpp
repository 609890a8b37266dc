#include "dead_letters/outboxes.hpp"

#include <common/note_codec.hpp>
#include <muster/sdk/failure.hpp>

#include <algorithm>
#include <optional>

namespace muster::share {
namespace {

using protocol::Bytes;

template <class Change>
struct LetterNote {
  OutboxPlace at;
  Change change;
  static auto fields(auto& self) { return std::tie(self.at.first, self.at.second, self.change); }
};
using LetterCodec = groups::NoteCodec<
    std::variant<LetterNote<LettersGivenUp>, LetterNote<LettersMoved>, LetterNote<LettersDone>>,
    96>;

bool is_in_range(const LetterChange& change) {
  if (const auto* moved = std::get_if<LettersMoved>(&change)) {
    return moved->sending.call >= LetterCall::none &&
           moved->sending.call <= LetterCall::plain_creation;
  }
  const auto* given_up = std::get_if<LettersGivenUp>(&change);
  return given_up == nullptr || std::ranges::all_of(given_up->letters, [](const DeadLetters& one) {
           return one.first_offset >= 0 && one.last_offset >= one.first_offset;
         });
}

}  // namespace

groups::NoteBytes letter_note(const OutboxPlace& at, const LetterChange& change) {
  return std::visit(
      [&]<class Change>(const Change& one) {
        return LetterCodec::encode({}, LetterNote<Change>{at, one});
      },
      change);
}

bool is_letter_note(Bytes key) { return LetterCodec::claims(key); }

const Outbox* Outboxes::find(const OutboxPlace& at) const {
  const auto found = boxes_.find(at);
  return found == boxes_.end() ? nullptr : &found->second;
}

const OutboxPlace* Outboxes::place_of_call(std::uint64_t token) const {
  const auto found = calls_.find(token);
  return found == calls_.end() ? nullptr : &found->second;
}

void Outboxes::replay(Bytes key, Bytes value) {
  const auto note = LetterCodec::decode(key, value);
  if (!note || !note->group.empty()) throw sdk::Failure(MUSTER_CORRUPT, "invalid dead-letter note");
  const auto [at, change] = std::visit(
      [&](const auto& one) { return std::pair(one.at, LetterChange(one.change)); }, note->change);
  if (!is_in_range(change)) throw sdk::Failure(MUSTER_CORRUPT, "invalid dead-letter note");
  Outbox& box = boxes_[at];
  if (const auto* given_up = std::get_if<LettersGivenUp>(&change)) {
    box.add(given_up->letters);
    box.client_id = given_up->client_id;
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
    digest.add(letter_note(
        at, LettersGivenUp{{box.letters().begin(), box.letters().end()}, box.client_id}));
    digest.add(letter_note(at, LettersMoved{box.sending}));
  }
}

}  // namespace muster::share
