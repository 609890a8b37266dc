// Which partitions of which topics have share-partition state, are to get it, or are to lose it:
// the content of record 15, always written whole. A value, any thread.
#pragma once

#include <common/topic_partitions.hpp>
#include <muster/protocol/records/share_group_state_partition_metadata_value.hpp>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "upstream/copies.hpp"

namespace muster::share {

struct StatePartitions {
  struct Topic {
    std::string name;
    std::vector<std::int32_t> partitions;  // ascending, distinct, never empty

    friend bool operator==(const Topic&, const Topic&) = default;
  };
  using Topics = std::map<groups::TopicId, Topic>;

  Topics initializing;
  Topics initialized;
  std::map<groups::TopicId, std::string> deleting;  // names
  OffsetCopies copies;

  // They get state, and are not to lose it any more.
  void start(const Topics& topics);
  // They have got it; those of `topics` that are not waiting for it stay as they are.
  void finish(const Topics& topics);
  // They have not got it.
  void give_up(const Topics& topics);
  // The topic is gone, with all that was stored of it. False: nothing was known of it.
  bool forget(const groups::TopicId& topic);

  friend bool operator==(const StatePartitions&, const StatePartitions&) = default;
};

void add(StatePartitions::Topics& topics, const groups::TopicId& id,
         const StatePartitions::Topic& more);
void remove(StatePartitions::Topics& topics, const groups::TopicId& id,
            const StatePartitions::Topic& fewer);

// Views into `from`.
protocol::ShareGroupStatePartitionMetadataValue to_value(const StatePartitions& from);
// Numbers that are no partitions are left out.
StatePartitions to_state_partitions(const protocol::ShareGroupStatePartitionMetadataValue& value);

}  // namespace muster::share
