// Changes a well-formed input as a fuzzer chooses. Tests only; one thread.
#pragma once

#include "choices.hpp"

namespace muster::testing {

inline void damage(Buffer& bytes, Choices& choices) {
  if (bytes.empty()) return;
  const std::size_t at = choices.byte() % bytes.size();
  switch (choices.below(8)) {
    case 0:
    case 1: bytes[at] = choices.byte(); break;
    case 2: bytes.resize(at); break;
    case 3: bytes = choices.buffer(); break;
    default: break;
  }
}

}  // namespace muster::testing
