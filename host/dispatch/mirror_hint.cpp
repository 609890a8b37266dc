#include "dispatch/mirror_hint.hpp"

#include <muster/abi/host.h>
#include <muster/protocol/apis.hpp>

#include <bit>

namespace muster::host {

void MirrorHint::metadata_changed(const MetadataSnapshot& snapshot) {
  const muster_topic* const topic = snapshot.by_name(topic_);
  if (topic == nullptr) return;
  const auto halves = std::bit_cast<std::array<std::uint64_t, 2>>(topic->id);
  topic_id_[0] = halves[0];
  topic_id_[1] = halves[1];
}

// Searches the bytes, because decoding every Fetch a second time would cost too much for a hint.
bool MirrorHint::names_topic(const muster_request& fetch) const {
  constexpr std::int16_t compact_names_version = 12;  // Later versions use topic ids.
  const std::string_view body(reinterpret_cast<const char*>(fetch.body.data), fetch.body.size);
  if (fetch.version > compact_names_version) {
    const std::array<std::uint64_t, 2> id{topic_id_[0], topic_id_[1]};
    return id[0] != 0 && id[1] != 0 &&
           body.contains(std::string_view(reinterpret_cast<const char*>(id.data()), sizeof id));
  }
  const std::size_t length = topic_.size() + (fetch.version == compact_names_version ? 1 : 0);
  return body.contains(topic_) && body.contains(static_cast<char>(length) + topic_);
}

void MirrorHint::inspect(const muster_request& request) {
  if (request.api_key != protocol::api::fetch || logged_ || !names_topic(request)) return;
  if (logged_.exchange(true)) return;
  observer_.log(MUSTER_LOG_WARN, "client '" + std::string(from_abi(request.client_id)) +
                                     "' is reading " + topic_ +
                                     ", which receives no records while the mirror is off; to turn "
                                     "it on, restart with --set internal.topics.mirror=true");
}

}  // namespace muster::host
