// The client id that a call carries when a client has caused it. The upstream charges the call to
// the quota of that id. Any thread.
#pragma once

#include <string_view>

namespace muster::upstream {

// The id of a call for which a plugin has named no client.
inline constexpr std::string_view host_client_id = "muster";
// The id of the gateway's own calls, and so of its placeholders.
inline constexpr std::string_view gateway_client_id = "muster-gateway";

// Clients without an id, and those that use one of Muster's or Kafka's own, share a substitute, so
// that they cannot use up the quota of the calls that all groups depend on.
constexpr std::string_view charged_client_id(std::string_view client_id) {
  const bool is_reserved = client_id.empty() || client_id == host_client_id ||
                           client_id == gateway_client_id || client_id == "muster-store" ||
                           client_id == "__admin_client";
  return is_reserved ? "muster-unnamed" : client_id;
}

}  // namespace muster::upstream
