// Processes by the values that their rack-aware tags have: those with all values alike are one
// place. One run of an assignor owns it; any thread.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <muster/sdk/task_assignor.hpp>

namespace muster::rack_aware {

class Places {
 public:
  // A process has the tags of its first member. What lacks a tag has one more value of it, the
  // same for all. A tag that is the same everywhere tells nothing and is left out.
  explicit Places(const sdk::TaskView& view);

  std::uint32_t count() const { return static_cast<std::uint32_t>(processes_.size()); }
  std::uint32_t of(std::uint32_t process) const { return place_of_[process]; }
  std::span<const std::uint32_t> processes(std::uint32_t place) const { return processes_[place]; }

  // The tags that are left, in the order of the option; the value of each place.
  std::uint32_t tag_count() const { return static_cast<std::uint32_t>(values_.size()); }
  std::span<const std::uint32_t> values(std::uint32_t tag) const { return values_[tag]; }

 private:
  std::vector<std::uint32_t> place_of_;
  std::vector<std::vector<std::uint32_t>> processes_;
  std::vector<std::vector<std::uint32_t>> values_;
};

}  // namespace muster::rack_aware
