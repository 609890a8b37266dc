// Owns a file descriptor, and closes it.
#pragma once

#include <utility>

namespace muster::base {

class Descriptor {
 public:
  Descriptor() = default;
  // Takes the result of a call such as open(2), and leaves errno as it is.
  explicit Descriptor(int number) : number_(number) {}
  Descriptor(Descriptor&& other) noexcept : number_(other.release()) {}
  Descriptor& operator=(Descriptor&& other) noexcept;
  ~Descriptor();

  [[nodiscard]] int get() const { return number_; }  // -1 if there is none
  int release() { return std::exchange(number_, -1); }

 private:
  int number_ = -1;
};

}  // namespace muster::base
