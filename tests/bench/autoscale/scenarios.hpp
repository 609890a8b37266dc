// Unless a scenario says otherwise, 400 records arrive each second, and a pod does about 100.
#pragma once

#include "closed_loop.hpp"

#include <cmath>
#include <numbers>

namespace muster::bench::autoscale {

inline Curve wave(double mean, double swing, double period_s) {
  return [=](double at) { return mean - swing * std::cos(2 * std::numbers::pi * at / period_s); };
}
// `inside` for the last `length_s` of each period, and `outside` otherwise.
inline Curve every(double period_s, double length_s, double inside, double outside) {
  return
      [=](double at) { return std::fmod(at, period_s) >= period_s - length_s ? inside : outside; };
}

inline std::vector<Scenario> scenarios() {
  const Curve hot_hour = between(2 * hour, 3 * hour, 100, 0);
  const Curve slow_hours = between(2 * hour, 4 * hour, 1 / 3.0, 1);
  const std::vector<Topic> three_topics{
      {always(600), 12, 2}, {between(2 * hour, 4 * hour, 300, 150), 12, 10}, {always(25), 6, 40}};
  const host::offline::Member java{.id = {}, .commit_interval_ms = 5000, .poll_records = 500};
  return {
      {.name = "steady", .most_wait_s = 45},
      {.name = "wave",
       .topics = {{wave(500, 380, 24 * hour)}},
       .hours = 24,
       .pods = 3,
       .most_wait_s = 45},
      {.name = "step", .topics = {{between(2 * hour, 4 * hour, 900, 300)}}, .most_wait_s = 45},
      {.name = "hot", .topics = {{.hot = hot_hour}}},
      {.name = "hot, lag-aware",
       .topics = {{.hot = hot_hour}},
       .assignor = "lag-aware",
       .most_wait_s = 60,
       .ignores_hot = true},
      {.name = "shared limit",
       .topics = {{between(2 * hour, 3 * hour, 700, 400)}},
       .limit = always(6)},
      {.name = "outage", .limit = between(2 * hour, 2 * hour + 300, 0, 1e9)},
      {.name = "twice as dear",
       .speed = between(2 * hour, 6 * hour, 0.5, 1),
       .releases = {2 * hour}},
      {.name = "half as dear",
       .topics = {{always(800)}},
       .speed = between(2 * hour, 6 * hour, 2, 1),
       .releases = {2 * hour},
       .pods = 12},
      {.name = "to zero",
       .topics = {{every(2 * hour, 1.5 * hour, 0, 400)}},
       .pods = 0,
       .least_pods = 0},
      {.name = "slow member", .first_pod_speed = slow_hours},
      {.name = "slow member, lag-aware", .first_pod_speed = slow_hours, .assignor = "lag-aware"},
      // The oracle saves its pods by letting records wait almost four minutes.
      {.name = "three topics", .topics = three_topics, .most_cost = 1.4, .most_wait_s = 120},
      {.name = "cheap topic floods",
       .topics = {{between(2 * hour, 4 * hour, 3000, 300), 12, 0.3}, {always(150), 24, 25}}},
      {.name = "starts with 20", .pods = 20, .has_targets = false},
      {.name = "slower for 15 min",
       .speed = between(2 * hour, 2.25 * hour, 0.25, 1),
       .has_targets = false},
      {.name = "cold pods",
       .topics = {{between(2.5 * hour, 4 * hour, 700, 350)}},
       .releases = {1.5 * hour, 5 * hour},
       .pod = {.id = {}, .commit_interval_ms = 5000, .cold = {3.3, 120'000}},
       .has_targets = false},
      {.name = "commits each minute",
       .topics = {{wave(450, 250, 6 * hour)}},
       .pod = {.id = {}, .commit_interval_ms = 60'000},
       .pods = 4,
       .has_targets = false},
      {.name = "bursts", .topics = {{every(900, 60, 1250, 250)}}, .has_targets = false},
      {.name = "slow Java pods",
       .topics = {{between(2 * hour, 4 * hour, 80, 40), 24, 100}},
       .pod = java,
       .has_targets = false},
      {.name = "skewed keys", .topics = {{.skew = 0.6}}, .has_targets = false},
      {.name = "import",
       .topics = {{between(2 * hour, 2 * hour + 5, 24'000, 400)}},
       .has_targets = false},
      {.name = "hourly surge deploys",
       .releases = {0.1 * hour, hour, 2 * hour, 3 * hour, 4 * hour},
       .surges = true,
       .has_targets = false},
      {.name = "few records", .topics = {{always(2), 12, 1500}}, .has_targets = false},
      {.name = "slow from the start, lag-aware",
       .first_pod_speed = always(1 / 3.0),
       .assignor = "lag-aware",
       .pods = 16,
       .has_targets = false},
      {.name = "three topics, lag-aware", .topics = three_topics, .assignor = "lag-aware"},
      {.name = "flash sale",
       .topics = {{[](double at) { return 250 + std::max(1250 - std::abs(at - 3 * hour), 0.0); }}},
       .has_targets = false},
      {.name = "eager pods",
       .topics = {{wave(400, 200, 3 * hour)}},
       .pod = {.id = {}, .commit_interval_ms = 5000, .revoke_ms = 4000, .is_eager = true},
       .has_targets = false},
      {.name = "brownout of 40 pods",
       .topics = {{always(3000), 120}},
       .limit = between(3 * hour, 3.3 * hour, 15, 1e9),
       .pods = 40,
       .has_targets = false},
      {.name = "batches from zero",
       .topics = {{every(1.5 * hour, 60, 6000, 0)}},
       .pod = java,
       .pods = 0,
       .least_pods = 0,
       .has_targets = false},
      {.name = "outage in a release",
       .topics = {{between(2 * hour, 6 * hour, 600, 400)}},
       .limit = between(2 * hour + 60, 2.25 * hour, 0, 1e9),
       .releases = {2 * hour},
       .surges = true,
       .has_targets = false},
      // The rule was not tuned to these.
      {.name = "opposite waves",
       .topics = {{wave(250, 200, 12 * hour), 16}, {wave(125, -100, 12 * hour), 16, 20}},
       .hours = 12,
       .has_targets = false},
      {.name = "producers pause",
       .topics = {{every(hour, 240, 0, 500)}},
       .least_pods = 0,
       .has_targets = false},
      {.name = "pods slow down",
       .speed = [](double at) { return 1 - std::fmod(at, 4 * hour) / (8 * hour); },
       .releases = {4 * hour},
       .has_targets = false},
      {.name = "five partitions",
       .topics = {{between(2 * hour, 4 * hour, 330, 90), 5}},
       .pods = 2,
       .has_targets = false},
      {.name = "hourly limit, Java",
       .limit = every(hour, 600, 3, 1e9),
       .pod = java,
       .has_targets = false},
  };
}

}  // namespace muster::bench::autoscale
