// The bytes of notes. They never leave the process, but are read as carefully as records.
#include "notes.hpp"

#include <common/note_codec.hpp>

#include <type_traits>

namespace muster::classic {
namespace {

using Codec = groups::NoteCodec<Note, 1>;

bool is_known(const Note& note) {
  if (const auto* header = std::get_if<HeaderNote>(&note)) {
    return header->header.state >= GroupState::empty && header->header.state <= GroupState::stable;
  }
  if (const auto* change = std::get_if<ChangeNote>(&note)) {
    return change->change >= Change::joins_answered && change->change <= Change::syncs_forgotten;
  }
  return true;
}

}  // namespace

NoteBytes to_bytes(std::string_view group, const Note& note) {
  groups::NoteBytes bytes = Codec::encode(group, note);
  return {std::move(bytes.key), *std::move(bytes.value)};
}

std::optional<ReadNote> read_note(protocol::Bytes key, protocol::Bytes value) {
  auto note = Codec::decode(key, value);
  if (!note || !is_known(note->change)) return std::nullopt;
  return ReadNote{note->group, std::move(note->change)};
}

}  // namespace muster::classic
