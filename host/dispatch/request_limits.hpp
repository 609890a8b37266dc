// Checks a request against the limits before any plugin decodes it. See docs/limits.md.
// These functions have no state and may be called from any thread.
#pragma once

#include "config/request_limits.hpp"
#include "runtime/bytes.hpp"

#include <muster/abi/request.h>

#include <expected>
#include <optional>
#include <string>

namespace muster::host {

// Bodies up to this size, such as ordinary heartbeats, are too small to be worth a check.
inline constexpr std::size_t unchecked_body_bytes = 1024;

// The error names the limit that `copies` copies of the request exceed.
// A malformed body is measured up to the error. APIs without a schema are not checked.
[[nodiscard]] std::expected<void, std::string> check_request_limits(const muster_request& request,
                                                                    const RequestLimits& limits,
                                                                    std::uint32_t copies = 1);

// What the broker has to walk in a Produce request.
struct ProduceWork {
  bool is_large = false;  // apart from its records
  bool is_compressed = false;
};
[[nodiscard]] ProduceWork work_of_produce(const muster_request& request);

// Returns an INVALID_REQUEST response without reading the request's body, or nothing if the API's
// response has no top-level error code.
[[nodiscard]] std::optional<Buffer> invalid_request_response(const muster_request& request,
                                                             std::string_view message);

}  // namespace muster::host
