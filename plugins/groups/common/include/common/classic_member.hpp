// What a consumer or streams group keeps of a member that uses the classic protocol. Values.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace muster::groups {

// The protocol type of consumers; others elect over classic groups too (Connect, registries).
inline constexpr std::string_view consumer_protocol_type = "consumer";

// What a classic member brought along. Kept and written back as it is.
struct ClassicMemberMetadata {
  struct Protocol {
    std::string name;
    std::vector<std::uint8_t> metadata;
    friend bool operator==(const Protocol&, const Protocol&) = default;
  };
  std::int32_t session_timeout_ms = 0;
  std::vector<Protocol> supported_protocols;

  // Copies a message's or a record's list of {name, metadata}.
  template <class Protocols>
  static ClassicMemberMetadata of(std::int32_t session_timeout_ms, const Protocols& protocols) {
    ClassicMemberMetadata out{session_timeout_ms, {}};
    for (const auto& one : protocols) {
      out.supported_protocols.push_back(
          {std::string(one.name), {one.metadata.begin(), one.metadata.end()}});
    }
    return out;
  }

  // The one the member is told that its group uses.
  [[nodiscard]] const Protocol& first_protocol() const {
    static const Protocol none;
    return supported_protocols.empty() ? none : supported_protocols.front();
  }

  friend bool operator==(const ClassicMemberMetadata&, const ClassicMemberMetadata&) = default;
};

// The ids of members that one decision removes.
using LeavingMembers = std::set<std::string_view>;

// Clients send timeouts as they like.
constexpr std::uint32_t to_timeout(std::int32_t ms) {
  return ms < 0 ? 0 : static_cast<std::uint32_t>(ms);
}

}  // namespace muster::groups
