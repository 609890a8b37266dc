// Descriptions of offsets that wait for end offsets. [shard]
#include "state/waiting_descriptions.hpp"

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>
#include <muster/sdk/failure.hpp>

#include <utility>

namespace muster::share {
namespace {

using protocol::Bytes;
using protocol::Reader;
using protocol::Writer;

}  // namespace

WaitingDescription waiting(const sdk::Request& request) {
  WaitingDescription out;
  out.principal = request.principal();
  out.client_host = request.client_host();
  out.version = request.version();
  out.body.assign(request.body().begin(), request.body().end());
  return out;
}

groups::NoteBytes waiting_note(std::uint64_t request_id,
                               const std::optional<WaitingDescription>& waiting) {
  groups::NoteBytes note;
  {
    Writer key(note.key);
    key.write_int8(static_cast<std::int8_t>(waiting_description_note));
    key.write_int64(static_cast<std::int64_t>(request_id));
  }
  if (!waiting) return note;
  protocol::Buffer& out = note.value.emplace();
  {
    Writer value(out);
    value.write_bytes(protocol::as_bytes(waiting->principal), true);
    value.write_bytes(protocol::as_bytes(waiting->client_host), true);
    value.write_int16(waiting->version);
    value.write_bytes(waiting->body, true);
  }
  return note;
}

const WaitingDescription* WaitingDescriptions::find(std::uint64_t request_id) const {
  const auto found = waiting_.find(request_id);
  return found == waiting_.end() ? nullptr : &found->second;
}

void WaitingDescriptions::replay(Bytes bytes, std::optional<Bytes> value) {
  Reader key(bytes);
  const auto first = static_cast<std::uint8_t>(key.read_int8());
  const auto request_id = static_cast<std::uint64_t>(key.read_int64());
  WaitingDescription waiting;
  if (value) {
    Reader in(*value);
    waiting.principal = protocol::as_text(in.read_bytes(true));
    waiting.client_host = protocol::as_text(in.read_bytes(true));
    waiting.version = in.read_int16();
    const Bytes body = in.read_bytes(true);
    waiting.body.assign(body.begin(), body.end());
    if (!in.ok()) throw sdk::Failure(MUSTER_CORRUPT, "cannot decode the note of a parked request");
  }
  if (!key.ok() || first != waiting_description_note) {
    throw sdk::Failure(MUSTER_CORRUPT, "invalid note for a parked request");
  }
  if (value) {
    waiting_.insert_or_assign(request_id, std::move(waiting));
  } else {
    waiting_.erase(request_id);
  }
}

void WaitingDescriptions::add_to(groups::Digest& digest) const {
  for (const auto& [id, waiting] : waiting_) digest.add(waiting_note(id, waiting));
}

}  // namespace muster::share
