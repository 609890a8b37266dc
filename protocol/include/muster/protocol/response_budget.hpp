// Bounds the stored data that is copied into one response. A request can name the same partition
// many times, so neither the request's size nor the amount of stored data is a bound.
#pragma once

#include <cstddef>
#include <string_view>

namespace muster::protocol {

class ResponseBudget {
 public:
  static constexpr std::string_view message = "The response exceeds the limit of 32 MiB.";

  void spend(std::size_t bytes) { spent_ += bytes; }
  [[nodiscard]] bool exhausted() const { return spent_ > std::size_t{32} << 20; }

 private:
  std::size_t spent_ = 0;
};

}  // namespace muster::protocol
