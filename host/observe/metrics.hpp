// Counters, gauges and histograms. Owner: host/observe.
//
// Threads: [any]. Handles are good for the life of the Metrics. An increment is one relaxed atomic
// add on a cache line that few threads share.
#pragma once

#include <muster/abi/host.h>

#include <array>
#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

// Which stripe the calling thread adds to.
[[nodiscard]] std::size_t metric_stripe() noexcept;
inline constexpr std::size_t metric_stripes = 8;

class Counter {
 public:
  void add(std::uint64_t by = 1) noexcept {
    stripes_[metric_stripe()].value.fetch_add(by, std::memory_order_relaxed);
  }
  [[nodiscard]] std::uint64_t value() const noexcept;

 private:
  struct alignas(64) Stripe {
    std::atomic<std::uint64_t> value{0};
  };
  std::array<Stripe, metric_stripes> stripes_;
};

class Gauge {
 public:
  void set(double value) noexcept { value_.store(value, std::memory_order_relaxed); }
  void add(double by) noexcept { value_.fetch_add(by, std::memory_order_relaxed); }
  [[nodiscard]] double value() const noexcept { return value_.load(std::memory_order_relaxed); }

 private:
  std::atomic<double> value_{0};
};

// Bounds are fixed at birth and few: an observation searches them in order.
class Histogram {
 public:
  static constexpr std::size_t max_bounds = 22;

  explicit Histogram(std::span<const double> upper_bounds);
  void observe(double value) noexcept;

  struct Reading {
    std::vector<double> upper_bounds;
    std::vector<std::uint64_t> counts;  // one more than bounds; not cumulative
    double sum = 0;
  };
  [[nodiscard]] Reading read() const;
  // For a histogram that is counted elsewhere, instead of `observe`. `counts` is as in Reading.
  void set(std::span<const std::uint64_t> counts, double sum) noexcept;

 private:
  struct alignas(64) Stripe {
    std::atomic<double> sum{0};
    std::array<std::atomic<std::uint64_t>, max_bounds + 1> counts{};
  };
  std::vector<double> upper_bounds_;
  std::array<Stripe, metric_stripes> stripes_;
};

// Name, help, and labels as "state=Empty,type=consumer".
struct MetricName {
  std::string_view name;
  std::string_view help;
  std::string_view labels = {};
};

// Returns "name=value" for MetricName::labels, with the value escaped.
[[nodiscard]] std::string metric_label(std::string_view name, std::string_view value);

class Metrics {
 public:
  Metrics();
  ~Metrics();
  Metrics(const Metrics&) = delete;
  Metrics& operator=(const Metrics&) = delete;

  // Asking twice gives the same object. A name keeps the kind it had first; asking for another kind
  // gives an object that is not exported.
  Counter& counter(const MetricName& name);
  // A counter of fractions, such as seconds. Only add to it.
  Gauge& fractional_counter(const MetricName& name);
  Gauge& gauge(const MetricName& name);
  Histogram& histogram(const MetricName& name, std::span<const double> upper_bounds);

  // Muster's counters about an assignor or its plugin are named muster_* and have the label
  // `assignor` or `plugin`. Such a series needs no handle to last while its subject is loaded, and
  // ends afterwards. A group protocol adds to it through a handle that it drops at once.
  struct Loaded {
    std::set<std::string, std::less<>> assignors;  // each with its full and its bare name
    std::set<std::string, std::less<>> plugins;
  };
  void set_loaded(Loaded loaded);
  void add_while_loaded(const MetricName& name, double by);

  // muster.metrics/1.
  [[nodiscard]] const muster_metrics_v1* service();
  // The same for an assignor's plugin. The series that only it has asked for are exported while it
  // is loaded. They cannot be freed, because its handles are good for the life of the process.
  [[nodiscard]] const muster_metrics_v1* service_for(const std::string& plugin);

  // The Prometheus text format, names ascending.
  [[nodiscard]] std::string text() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace muster::host
