// This machine's address as a broker sees it, unless addresses are translated on the way.
#pragma once

#include <client/socket.hpp>

namespace muster::client {

// Does not block. Returns an empty string if there is no route.
[[nodiscard]] std::string source_ip(const Endpoint& broker);

}  // namespace muster::client
