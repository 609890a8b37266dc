// The view of a group that keeps co-partitioned topics together. Of the topics with the same
// subscribers, it has only the largest, whose partitions stand for all with their number. [worker]
#pragma once

#include "runtime/assignors/view_part.hpp"

namespace muster::host {

class JoinedTopics final : public ViewPart {
 public:
  using ViewPart::of;
  [[nodiscard]] muster_partition_assignor_view of(
      const muster_partition_assignor_view& whole) override;

  // Turns the owners of this view's partitions into those of the whole view's.
  [[nodiscard]] std::vector<std::uint32_t> expand(const std::vector<std::uint32_t>& owners) const;
  [[nodiscard]] const std::vector<std::uint32_t>& unit_of() const { return unit_of_; }

 private:
  std::vector<std::uint32_t> unit_of_;  // by partition of the whole view, or MUSTER_NONE
};

}  // namespace muster::host
