// Counters and gauges of the host. A host without metrics loses them quietly.
#pragma once

#include <muster/abi/host.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include <muster/sdk/text.hpp>
#include <muster/sdk/types.hpp>

namespace muster::sdk {

// A counter or gauge, for the life of the process. Any thread.
class Metric {
 public:
  Metric() = default;
  Metric(const muster_metrics_v1* service, std::int32_t handle)
      : service_(service), handle_(handle) {}
  // A gauge may go down.
  void add(double by) const {
    if (service_ != nullptr)
      offered(service_, &muster_metrics_v1::add)(service_->self, handle_, by);
  }

 private:
  friend class OwnedMetric;

  const muster_metrics_v1* service_ = nullptr;
  std::int32_t handle_ = -1;
};

// A metric of something that does not live as long as the process: the metric goes with it. Made
// and destroyed on any thread.
class OwnedMetric {
 public:
  OwnedMetric() = default;
  explicit OwnedMetric(const Metric& metric) : metric_(metric) {}
  OwnedMetric(OwnedMetric&& other) noexcept : metric_(std::exchange(other.metric_, {})) {}
  OwnedMetric& operator=(OwnedMetric&& other) noexcept {
    std::swap(metric_, other.metric_);
    return *this;
  }
  ~OwnedMetric() {
    const muster_metrics_v1* service = metric_.service_;
    const bool can_drop = service != nullptr && service->drop != nullptr;
    if (can_drop) service->drop(service->self, metric_.handle_);
  }

  void add(double by) const { metric_.add(by); }

 private:
  Metric metric_;
};

// "name=value" as a metric's labels have it, whatever is in the value.
inline std::string label(std::string_view name, std::string_view value) {
  std::string out = text(name, '=');
  for (const char c : value) {
    if (c == ',' || c == '\\') out += '\\';
    out += c;
  }
  return out;
}

}  // namespace muster::sdk
