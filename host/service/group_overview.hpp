// The groups of this process for the admin listener: how many there are, under Kafka's names.
// A shard that does not answer in time is shown as it was before.
//
// Threads: one caller at a time (the admin listener's); shards answer on theirs.
#pragma once

#include "observe/metrics.hpp"
#include "runtime/group_reading.hpp"
#include "service/pace.hpp"

#include <memory>
#include <set>
#include <string>
#include <utility>

namespace muster::host {

class Space;

class GroupOverview {
 public:
  // Both outlive it.
  GroupOverview(Metrics& metrics, Space& space);

  // Sets the gauges: group_count{protocol} and TYPE_group_count{state}. While counting is costly,
  // they keep their values for up to ten seconds.
  void count();

 private:
  struct Counts;

  Metrics& metrics_;
  Space& space_;
  std::shared_ptr<Counts> counts_;
  Pace pace_{{.one_in = 200, .longest_wait = std::chrono::seconds(10)}};
  // Once shown, a type or state is shown at zero when its last group leaves it.
  std::set<std::pair<std::string, std::string>> shown_;
};

}  // namespace muster::host
