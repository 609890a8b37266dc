// All topics at one moment. Immutable; shared between threads.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <muster/protocol/types.hpp>
#include <muster/sdk/snapshot.hpp>
#include <muster/sdk/topic_index.hpp>

#include "partition/partition.hpp"
#include "topics/topic_config.hpp"

namespace muster::embedded {

struct Topic {
  std::string name;
  protocol::Uuid id;
  bool internal = false;
  std::shared_ptr<const TopicConfig> config;
  std::vector<std::shared_ptr<Partition>> partitions;

  // Null where there is no such partition.
  const std::shared_ptr<Partition>* partition(std::int32_t index) const {
    if (index < 0 || static_cast<std::size_t>(index) >= partitions.size()) return nullptr;
    return &partitions[static_cast<std::size_t>(index)];
  }
};

using TopicPtr = std::shared_ptr<const Topic>;

using TopicSet = sdk::TopicIndex<Topic, &Topic::name, &Topic::id>;
using Topics = sdk::Snapshot<TopicSet>;

}  // namespace muster::embedded
