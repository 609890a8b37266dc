// Descriptions of offsets that wait for end offsets: the requests, as notes. Owner: the shard's
// state; written by replay only. [shard]
#pragma once

#include <common/digest.hpp>
#include <common/note_bytes.hpp>
#include <muster/sdk/host.hpp>
#include <muster/sdk/request.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>

namespace muster::share {

// The first byte of our notes' keys.
inline constexpr std::uint8_t waiting_description_note = 64;

struct WaitingDescription {
  std::string principal;
  std::string client_host;
  std::int16_t version = 0;
  protocol::Buffer body;

  static auto fields(auto& self) {
    return std::tie(self.principal, self.client_host, self.version, self.body);
  }
  friend bool operator==(const WaitingDescription&, const WaitingDescription&) = default;
};

WaitingDescription waiting(const sdk::Request& request);
groups::NoteBytes waiting_note(std::uint64_t request_id,
                               const std::optional<WaitingDescription>& waiting);

class WaitingDescriptions {
 public:
  [[nodiscard]] const WaitingDescription* find(std::uint64_t request_id) const;
  // Throws Failure(MUSTER_CORRUPT) for what cannot be read.
  void replay(protocol::Bytes key, std::optional<protocol::Bytes> value);
  void add_to(groups::Digest& digest) const;

 private:
  std::map<std::uint64_t, WaitingDescription> waiting_;
};

}  // namespace muster::share
