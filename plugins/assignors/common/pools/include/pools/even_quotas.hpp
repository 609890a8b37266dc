// How many partitions each member gets under Kafka's `uniform` if all subscribe to the same topics.
#pragma once

#include <cstdint>

namespace muster::pools {

// The first members that hold more than the minimum keep one extra partition each. The extras that
// are left go to the last members.
class EvenQuotas {
 public:
  // There must be a member.
  EvenQuotas(std::uint32_t partitions, std::uint32_t members)
      : minimum_(partitions / members), extras_(partitions % members), members_left_(members) {}

  // Call it once for each member, in their order, with the number of partitions that it holds.
  [[nodiscard]] std::uint32_t next(std::uint32_t held) {
    const std::uint32_t extra =
        extras_ > 0 && (held > minimum_ || members_left_ <= extras_) ? 1 : 0;
    extras_ -= extra;
    --members_left_;
    return minimum_ + extra;
  }

 private:
  std::uint32_t minimum_;
  std::uint32_t extras_;
  std::uint32_t members_left_;
};

}  // namespace muster::pools
