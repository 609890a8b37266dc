// The host's part of `muster check --command-config`: it finds the listener that the client would
// use, and tells the gateway, which tries the upstream, what to try.
#pragma once

#include "admin/operations/failure.hpp"
#include "cli/commands.hpp"
#include "service/rehearsal.hpp"

namespace muster::host {

// A broker that can make such trials declares this option.
inline constexpr std::string_view trial_group_option = "upstream.check.group";

struct PreparedTrial {
  OptionValues options;
  std::string success;  // the line to print if the check passes, or an empty string
};

// Runs the client's TLS handshake with the listener's certificates in memory, and fetches the
// client's OAuth token.
[[nodiscard]] Outcome<PreparedTrial> prepare_trial(const HostConfig& config,
                                                   const TrialRequest& request);

}  // namespace muster::host
