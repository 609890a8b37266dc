// The part of `muster check` that finds out whether a host could link with the running ones. It
// joins nothing and listens nowhere, so it cannot tell whether a firewall lets them in. [control]
#pragma once

#include "config/host_config.hpp"

#include <client/tls.hpp>

#include <expected>
#include <optional>
#include <span>

namespace muster::host {

struct RunningHost {
  std::string id;
  std::string address;
};

struct LinkCheck {
  const ListenerConfig& listener;
  std::string_view deployment;
  std::string_view id;
  Address advertised;
  std::optional<client::TlsContext> tls;
};

inline constexpr std::string_view other_deployment_advice =
    "if this host belongs to another deployment, give that one its own cluster.name";

// The error has one line for each finding.
[[nodiscard]] std::expected<void, std::string> check_links(const LinkCheck& own,
                                                           std::span<const RunningHost> running,
                                                           std::vector<std::string>& warnings);

}  // namespace muster::host
