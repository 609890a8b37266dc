// Who may read a group's report. It shows members, topics, offsets and the values of configs, and
// so may whatever an assignor writes. The host and the group protocols both respond with such text.
#pragma once

#include <cstdint>
#include <string_view>

namespace muster::base {

// The rights beside DESCRIBE on the group. `may(operation, resource_type, name)` asks for one right
// by Kafka's codes, and `sees_topics()` for DESCRIBE on the group's topics.
[[nodiscard]] bool may_read_report(std::string_view group, const auto& may,
                                   const auto& sees_topics) {
  constexpr std::int32_t describe = 8;
  constexpr std::int32_t describe_configs = 10;
  constexpr std::int32_t group_type = 3;
  constexpr std::int32_t cluster_type = 4;
  return may(describe, cluster_type, "kafka-cluster") && may(describe_configs, group_type, group) &&
         sees_topics();
}

}  // namespace muster::base
