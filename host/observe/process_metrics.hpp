// The process_* metrics, under the names that Prometheus's client libraries use.
#pragma once

#include "observe/metrics.hpp"

#include <chrono>

namespace muster::host {

// Not thread-safe.
class ProcessMetrics {
 public:
  explicit ProcessMetrics(Metrics& metrics);

  // A value that cannot be read, for example without /proc, stays as it was.
  void update();

 private:
  void count_descriptors();

  Metrics& metrics_;
  std::chrono::steady_clock::time_point next_listing_;
};

}  // namespace muster::host
