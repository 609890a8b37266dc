// An error code as a message shows it. Pure, any thread.
#pragma once

#include <muster/protocol/errors.hpp>

#include <cstdint>
#include <string>

namespace muster::protocol {

// "UNKNOWN_MEMBER_ID"; "error 999" for a code that Kafka does not have.
inline std::string error_name(std::int16_t code) {
  const std::string_view known = name(static_cast<Error>(code));
  return known.empty() ? "error " + std::to_string(code) : std::string(known);
}

}  // namespace muster::protocol
