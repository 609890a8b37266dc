// A group of `muster simulate`, a rule that reads its offsets, and Kubernetes' autoscaler.
#pragma once

#include "author/offline/runner.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace muster::bench::autoscale {

inline constexpr double hour = 3600;

// Times are in seconds.
using Curve = std::function<double(double)>;
inline Curve always(double value) {
  return [value](double) { return value; };
}
// `inside` from `from` until `to`, and `outside` otherwise.
inline Curve between(double from, double to, double inside, double outside) {
  return [=](double at) { return at > from && at <= to ? inside : outside; };
}

struct Topic {
  Curve rate = always(400);  // in records a second
  std::uint32_t partitions = 24;
  double cost_ms = 10;
  double skew = 0;        // A partition's rate falls with this power of its rank.
  Curve hot = always(0);  // further records a second in the first partition
};

struct Scenario {
  std::string name;
  std::vector<Topic> topics = {{}};
  Curve speed = always(1);
  Curve first_pod_speed = always(1);  // a further factor
  Curve limit = always(1e9);          // of all pods together, in pods
  std::vector<double> releases = {};  // Each replaces all pods, a quarter at a time.
  bool surges = false;                // A release starts pods before it stops others.
  host::offline::Member pod = {.id = {}, .commit_interval_ms = 5000};
  std::string assignor = "uniform";
  int hours = 6;
  std::int64_t pods = 6;
  std::int64_t least_pods = 1;
  // Its targets. The worst wait leaves out a hot partition if `ignores_hot` is set.
  bool has_targets = true;
  double most_cost = 1.25;  // its pod-hours, as a multiple of the oracle's
  std::optional<double> most_wait_s = {};
  bool ignores_hot = false;
};

enum class Rule : std::uint8_t { muster, keda, oracle };

struct Result {
  double pod_hours = 0;
  double changes = 0;
  double worst_wait_s = 0;
  double mean_wait_s = 0;
  double growth_in_outage = 0;  // in pods
};

// With `traces`, it prints each change of the number of pods.
[[nodiscard]] Result run_loop(const Scenario& scenario, Rule rule,
                              const host::offline::Subject& assignor, std::uint64_t seed,
                              bool traces);

}  // namespace muster::bench::autoscale
