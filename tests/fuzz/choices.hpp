// A fuzzer's input as the choices of a story. Tests only; one thread.
#pragma once

#include <muster/protocol/types.hpp>
#include <muster/testing/fake_decision.hpp>

#include <algorithm>

namespace muster::testing {

// Bytes that choose; zero once they have run out.
class Choices {
 public:
  explicit Choices(protocol::Bytes bytes) : rest_(bytes) {}

  [[nodiscard]] bool empty() const { return rest_.empty(); }
  std::uint8_t byte() {
    if (rest_.empty()) return 0;
    const std::uint8_t first = rest_.front();
    rest_ = rest_.subspan(1);
    return first;
  }
  std::uint8_t below(std::uint8_t end) { return static_cast<std::uint8_t>(byte() % end); }
  // So many bytes as the next one says, or as there are.
  Buffer buffer() {
    const std::size_t wanted = byte();
    const std::size_t size = std::min(wanted, rest_.size());
    Buffer out(rest_.begin(), rest_.begin() + static_cast<std::ptrdiff_t>(size));
    rest_ = rest_.subspan(size);
    return out;
  }

 private:
  protocol::Bytes rest_;
};

}  // namespace muster::testing
