// The meter of one group. It takes samples of each partition's owner, committed offset and end
// offset, and knows nothing else, so it works in a host and in a command against any Kafka.
//
// Between two commits, the lag rises even if a member keeps up. So the meter judges a member only
// in the samples in which one of its offsets has changed. [pure]
#pragma once

#include "runtime/meter/member_meter.hpp"
#include "runtime/meter/partition_meter.hpp"

#include <base/stable_hash.hpp>

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

// For PartitionSample::owner.
constexpr std::uint64_t owner_number(std::string_view member_id) {
  return base::stable_hash(member_id) | 1U;
}

class GroupMeter {
 public:
  // A member that keeps up can seem this late, beyond the time between two samples.
  static constexpr std::int64_t late_ms = 2'000;

  // Both are by topic and partition.
  using Sample = std::map<std::string_view, std::vector<PartitionSample>>;
  using Topics = std::map<std::string, std::vector<PartitionMeter>, std::less<>>;

  struct Standstill {
    std::string topic;
    std::int32_t index;
    std::int64_t offset;  // at which to fetch
  };

  // It forgets the topics that the sample lacks. An earlier sample than the last changes no figure.
  void add(const Sample& sample, std::int64_t monotonic_ms, std::int64_t wall_ms);

  [[nodiscard]] const Topics& topics() const { return topics_; }
  // These return null for what the last sample did not have.
  [[nodiscard]] PartitionMeter* partition(std::string_view topic, std::int32_t index);
  [[nodiscard]] const MemberMeter* member(std::uint64_t owner) const;
  // The partitions that need a fetch, in their order.
  [[nodiscard]] std::vector<Standstill> standstills() const;
  [[nodiscard]] std::int64_t sampled_ms() const { return sampled_ms_; }
  [[nodiscard]] std::int64_t sampled_wall_ms() const { return sampled_wall_ms_; }

 private:
  struct Member {
    std::uint64_t partitions;  // their fingerprint
    MemberMeter meter;
  };

  Topics topics_;
  std::map<std::uint64_t, Member> members_;
  std::int64_t sampled_ms_ = 0;
  std::int64_t sampled_wall_ms_ = 0;
};

}  // namespace muster::host
