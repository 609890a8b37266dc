// The settings that bound the cost of one request. See docs/limits.md.
#pragma once

#include <cstdint>

namespace muster::host {

struct RequestLimits {
  std::uint64_t request_bytes = 32ULL << 20;
  std::uint64_t request_elements = 500'000;
  std::uint64_t request_parts = 100'000;
  std::uint64_t response_bytes = 32ULL << 20;
};

}  // namespace muster::host
