// What the runs of partition and share assignors have in common.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <muster/abi/partition_assignor.h>
#include "runtime/assignors/loads.hpp"
#include "runtime/bytes.hpp"

namespace muster::host {

// Who subscribes what: a bit for each (subscription, topic), so that a check costs one look-up.
class Subscribers {
 public:
  explicit Subscribers(const muster_partition_assignor_view& view);

  bool subscribes(std::uint32_t member, std::uint32_t topic) const {
    return bits_[std::size_t{view_.member_subscription[member]} * view_.topic_count + topic];
  }
  // Whether some member does.
  bool has_some(std::uint32_t topic) const { return wanted_[topic]; }
  // What is wrong with giving a partition of a topic to a member: one sentence, or nothing.
  std::string wrong_with(std::uint32_t topic, std::uint32_t partition, std::uint32_t member) const;

 private:
  const muster_partition_assignor_view& view_;
  std::vector<bool> bits_;
  std::vector<bool> wanted_;
};

// One source for each topic.
std::vector<LoadSource> topic_load_sources(const muster_partition_assignor_view& view);

// "orders-3"
std::string partition_name(const muster_partition_assignor_view& view, std::uint32_t topic,
                           std::uint32_t partition);

}  // namespace muster::host
