// The rights that the service principal turns out to lack while Muster runs. Each is an obstacle
// until a probe finds it granted, or nothing has needed it for an hour.
#pragma once

#include <map>
#include <mutex>

#include "obstacles/obstacles.hpp"
#include "probes/plan.hpp"
#include "upstream.hpp"

namespace muster::gateway {

// For example "READ on the topic 'orders'".
[[nodiscard]] std::string text_of(const probes::Question& question);

// Any thread may call any function.
class RightsWatch {
 public:
  RightsWatch(const sdk::Host& host, Upstream& upstream, Obstacles& obstacles)
      : host_(host), upstream_(upstream), obstacles_(obstacles) {}

  // Reports that the upstream has refused a call for want of this right.
  void denied(const probes::Question& right);
  // Reports that a right is needed, where no refusal would show its lack.
  void needed(const probes::Question& right);
  // Probes the rights that are due. Call it regularly.
  void tick();

 private:
  struct Entry {
    std::int64_t needed_ms = 0;
    std::int64_t probe_ms = 0;  // when the next probe is due; 0 before the first
    bool is_lacking = false;
  };

  [[nodiscard]] std::int64_t now_ms() const { return host_.monotonic_us() / 1000; }
  void probe(const probes::Question& right);
  // Requires the lock.
  void publish();

  const sdk::Host host_;
  Upstream& upstream_;
  Obstacles& obstacles_;
  std::mutex mutex_;  // guards `rights_`
  std::map<probes::Question, Entry> rights_;
};

}  // namespace muster::gateway
