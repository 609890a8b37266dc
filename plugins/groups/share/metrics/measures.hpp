// The shapes of Kafka's metrics that are no plain counters. Each goes with its owner.
#pragma once

#include <muster/sdk/host.hpp>

#include <cstdint>
#include <set>
#include <string_view>
#include <utility>

namespace muster::share {

// What Kafka has as a histogram: NAME_sum and NAME_count. Any thread.
class Samples {
 public:
  Samples(const sdk::Host& host, std::string_view name, std::string_view help,
          std::string_view labels = {})
      : sum_(host.counter(sdk::text(name, "_sum"), help, labels)),
        count_(host.counter(sdk::text(name, "_count"), help, labels)) {}

  void add(std::int64_t value) const {
    sum_.add(static_cast<double>(value));
    count_.add(1);
  }

 private:
  sdk::OwnedMetric sum_;
  sdk::OwnedMetric count_;
};

// Its owner's part of a gauge. One thread at a time.
class Level {
 public:
  explicit Level(const sdk::Metric& gauge) : gauge_(gauge) {}
  Level(const Level&) = delete;
  Level& operator=(const Level&) = delete;
  ~Level() { set(0); }

  void set(std::int64_t to) {
    if (to != now_) gauge_.add(static_cast<double>(to - std::exchange(now_, to)));
  }
  void add(std::int64_t more) { set(now_ + more); }

 private:
  sdk::OwnedMetric gauge_;
  std::int64_t now_ = 0;
};

// A gauge that shows the highest of several values. One thread at a time.
class Highest {
 public:
  explicit Highest(const sdk::Metric& gauge) : level_(gauge) {}

  // Each value starts and ends as 0.
  void replace(std::int64_t from, std::int64_t to) {
    if (from == to) return;
    if (from != 0) values_.erase(values_.find(from));
    if (to != 0) values_.insert(to);
    level_.set(values_.empty() ? 0 : *values_.rbegin());
  }

 private:
  Level level_;
  std::multiset<std::int64_t> values_;
};

}  // namespace muster::share
