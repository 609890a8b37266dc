// Descriptions of offsets that wait for end offsets. [shard]
#include "state/waiting_descriptions.hpp"

#include <common/note_codec.hpp>
#include <muster/sdk/failure.hpp>

#include <utility>

namespace muster::share {
namespace {

using protocol::Bytes;

struct DescriptionNote {
  std::uint64_t request_id = 0;
  std::optional<WaitingDescription> request;  // nothing once it is completed
  static auto fields(auto& self) { return std::tie(self.request_id, self.request); }
};
using DescriptionCodec = groups::NoteCodec<std::variant<DescriptionNote>, waiting_description_note>;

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
  return DescriptionCodec::encode({}, DescriptionNote{request_id, waiting});
}

const WaitingDescription* WaitingDescriptions::find(std::uint64_t request_id) const {
  const auto found = waiting_.find(request_id);
  return found == waiting_.end() ? nullptr : &found->second;
}

void WaitingDescriptions::replay(Bytes bytes, std::optional<Bytes> value) {
  auto note = DescriptionCodec::decode(bytes, value);
  if (!note) throw sdk::Failure(MUSTER_CORRUPT, "invalid note for a parked request");
  auto& [request_id, request] = std::get<DescriptionNote>(note->change);
  if (request) {
    waiting_.insert_or_assign(request_id, std::move(*request));
  } else {
    waiting_.erase(request_id);
  }
}

void WaitingDescriptions::add_to(groups::Digest& digest) const {
  for (const auto& [id, waiting] : waiting_) digest.add(waiting_note(id, waiting));
}

}  // namespace muster::share
