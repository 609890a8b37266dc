// One Fetch that tells a group's meter whether records follow the offsets that stand still. [pure]
#pragma once

#include <vector>

#include "runtime/meter/group_meter.hpp"
#include "runtime/ports.hpp"

namespace muster::host {

class StandstillSearch {
 public:
  // Further partitions are left to the next search.
  static constexpr std::size_t max_partitions = 500;

  explicit StandstillSearch(const GroupMeter& meter);

  [[nodiscard]] bool is_empty() const { return asked_.empty(); }
  [[nodiscard]] InternalCall request() const;
  // A response that cannot be read changes nothing, and neither does a partition's error.
  void note(Bytes response, GroupMeter& meter) const;

 private:
  std::vector<GroupMeter::Standstill> asked_;
};

}  // namespace muster::host
