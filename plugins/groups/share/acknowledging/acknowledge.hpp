// What a request acknowledges, applied to the share partitions: each partition as a whole or not at
// all. [shard]
#pragma once

#include <muster/protocol/errors.hpp>

#include <span>
#include <vector>

#include "acknowledging/check_batches.hpp"
#include "fetching/delivery_step.hpp"
#include "fetching/waiting_fetch.hpp"
#include "sessions/topic_checks.hpp"

namespace muster::share {

// One partition's batches, as the request brought them. Views into it.
struct Acknowledgements {
  TopicPartition id;
  std::vector<AcknowledgeBatch> batches;
};

struct AcknowledgingMember {
  const SessionId& session;
  AcknowledgeRules rules;
};

// Topics: of either request. A partition that is named twice counts as it was named last.
template <class Topics>
std::vector<Acknowledgements> acknowledgements_of(const Topics& topics) {
  std::vector<Acknowledgements> all;
  for (const auto& topic : topics) {
    for (const auto& partition : topic.partitions) {
      Acknowledgements& one = all.emplace_back();
      one.id = {topic.topic_id, partition.partition_index};
      one.batches.reserve(partition.acknowledgement_batches.size());
      for (const auto& batch : partition.acknowledgement_batches) {
        one.batches.push_back({batch.first_offset, batch.last_offset, batch.acknowledge_types});
      }
    }
  }
  return all;
}

// One result a partition.
std::vector<PartitionResult> acknowledge(DeliveryStep& step, const AcknowledgingMember& who,
                                         std::vector<Acknowledgements> all, TopicChecks& topics);

}  // namespace muster::share
