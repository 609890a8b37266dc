#include "fetching/delivery_notes.hpp"

#include <optional>
#include <string_view>

namespace muster::share {

groups::NoteBytes to_bytes(std::string_view group, const DeliveryChange& change) {
  return DeliveryCodec::encode(group, change);
}

bool is_delivery_note(protocol::Bytes key) { return DeliveryCodec::claims(key); }

std::optional<DeliveryNote> read_delivery_note(protocol::Bytes key, protocol::Bytes value) {
  auto note = DeliveryCodec::decode(key, value);
  if (const auto* made = note ? std::get_if<CallMade>(&note->change) : nullptr) {
    if (made->call.kind < CallKind::records || made->call.kind > CallKind::ahead) note.reset();
  }
  return note;
}

}  // namespace muster::share
