// Kafka error codes as the host's refusals use them. [pure]
#pragma once

#include <cstdint>
#include <string>

#include <muster/protocol/errors.hpp>

namespace muster::host {

using protocol::Error;

constexpr std::int16_t code_of(Error error) { return static_cast<std::int16_t>(error); }

// "UNKNOWN_MEMBER_ID"; "error 999" for a code that Kafka does not have.
inline std::string error_name(std::int16_t code) {
  const std::string_view known = protocol::name(static_cast<Error>(code));
  return known.empty() ? "error " + std::to_string(code) : std::string(known);
}

}  // namespace muster::host
