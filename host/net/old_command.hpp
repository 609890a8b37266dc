// Refuses a `muster` command whose release is too old. See docs/decisions/versions.md. [pure]
#pragma once

#include "runtime/bytes.hpp"

#include <muster/abi/request.h>

#include <optional>
#include <string_view>

namespace muster::host {

// Returns INVALID_REQUEST with a message that names the release, or nothing for a request of
// Kafka's protocol.
[[nodiscard]] std::optional<Buffer> refuse_old_command(const muster_request& request,
                                                       std::string_view release);

}  // namespace muster::host
