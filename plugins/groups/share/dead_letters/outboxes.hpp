// The dead letters of all groups of one shard that are not sent yet. All of it is notes: after a
// reload the stored state says what is ARCHIVING. Owner: the shard's state; changed by replay only.
// [shard]
#pragma once

#include <common/digest.hpp>
#include <common/note_bytes.hpp>
#include <muster/protocol/types.hpp>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "call_tokens.hpp"
#include "dead_letters/outbox.hpp"
#include "topic_partition.hpp"

namespace muster::share {

struct LettersGivenUp {
  std::vector<DeadLetters> letters;
  std::string client_id{};
  static auto fields(auto& self) { return std::tie(self.letters, self.client_id); }
};
struct LettersMoved {
  Sending sending;
  static auto fields(auto& self) { return std::tie(self.sending); }
};
// So many records are done with. What is left begins anew.
struct LettersDone {
  std::int64_t records = 0;
  static auto fields(auto& self) { return std::tie(self.records); }
};
using LetterChange = std::variant<LettersGivenUp, LettersMoved, LettersDone>;

using OutboxPlace = std::pair<std::string, TopicPartition>;  // the group, its share partition

groups::NoteBytes letter_note(const OutboxPlace& at, const LetterChange& change);
// The first byte of the key says so.
bool is_letter_note(protocol::Bytes key);

class Outboxes {
 public:
  // NULL: nothing is on its way.
  [[nodiscard]] const Outbox* find(const OutboxPlace& at) const;
  // NULL: nobody waits for it any more.
  [[nodiscard]] const OutboxPlace* place_of_call(std::uint64_t token) const;
  // That no call has yet.
  [[nodiscard]] std::uint64_t next_call() const { return next_call_; }

  // Throws Failure(MUSTER_CORRUPT) for what is not ours.
  void replay(protocol::Bytes key, protocol::Bytes value);
  void add_to(groups::Digest& digest) const;

 private:
  std::map<OutboxPlace, Outbox> boxes_;
  std::map<std::uint64_t, OutboxPlace> calls_;
  std::uint64_t next_call_ = first_letter_call;
};

}  // namespace muster::share
