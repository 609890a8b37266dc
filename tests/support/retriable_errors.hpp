// For tests of a promise to retry, which holds for every error that Kafka marks as retriable.
#pragma once

#include <cstdint>
#include <vector>

#include <muster/protocol/errors.hpp>

namespace muster::testing {

inline std::vector<protocol::Error> retriable_errors() {
  std::vector<protocol::Error> errors;
  for (std::int16_t code = 1; code < INT16_MAX; ++code) {
    if (retriable(protocol::Error{code})) errors.push_back(protocol::Error{code});
  }
  return errors;
}

}  // namespace muster::testing
