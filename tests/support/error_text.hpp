// Lets a test match a result as text, so that a failure prints the error.
#pragma once

#include <expected>
#include <string>

namespace muster::testing {

inline std::string error_text(const std::expected<void, std::string>& result) {
  return result ? "" : result.error();
}

}  // namespace muster::testing
