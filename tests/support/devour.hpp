// A decision that takes everything and keeps nothing, so that only the plugin's own memory counts.
// Tests only; one thread.
#pragma once

#include <muster/abi/decision.h>

#include <cstddef>
#include <cstdint>

namespace muster::testing {

class Devour {
 public:
  Devour() {
    table_.struct_size = sizeof table_;
    table_.self = this;
    table_.timer = [](void* self, muster_str, std::uint32_t) { ++of(self).timers; };
    table_.respond = [](void* self, muster_bytes body) { of(self).answered += body.size; };
  }
  const muster_decision* table() const { return &table_; }
  int timers = 0;
  std::size_t answered = 0;

 private:
  static Devour& of(void* self) { return *static_cast<Devour*>(self); }
  muster_decision table_{};
};

}  // namespace muster::testing
