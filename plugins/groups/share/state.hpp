// All that one shard remembers, and the only code that changes it. Owner: the shard; [shard]
#pragma once

#include <common/group_table.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "dead_letters/outboxes.hpp"
#include "fetching/delivery.hpp"
#include "membership/group.hpp"
#include "record_batch.hpp"
#include "state/missing_topics.hpp"
#include "state/stored_states.hpp"
#include "state/waiting_descriptions.hpp"
#include "upstream/rounds.hpp"

namespace muster::share {

class State : public groups::GroupTable<Group, RecordTypes> {
 public:
  State(const sdk::Host& host, SessionCount& sessions, CacheBudget& cache)
      : delivery_(host, sessions, cache), copying_{sdk::Upstream(host)} {}

  // The groups whose state_partitions() name each topic.
  [[nodiscard]] const GroupsByTopicId& groups_by_state_topic() const { return by_state_topic_; }

  [[nodiscard]] const StoredStates& stored() const { return stored_; }
  [[nodiscard]] const Deliveries& delivery() const { return delivery_; }
  [[nodiscard]] const Outboxes& outboxes() const { return outboxes_; }
  [[nodiscard]] const WaitingDescriptions& descriptions() const { return descriptions_; }
  [[nodiscard]] const MissingTopics& missing_topics() const { return missing_topics_; }
  [[nodiscard]] CopyMemory& copying() const { return copying_; }

 private:
  void replay_record(std::int16_t type, const sdk::Replayed& in,
                     sdk::Directory& directory) override;
  void replay_note(const sdk::Replayed& in) override;
  void before_removal(std::string_view id, Group& group) override;
  void put_state_partitions(std::string_view id, Group& group, std::optional<StatePartitions> next);

  GroupsByTopicId by_state_topic_;
  StoredStates stored_;
  Deliveries delivery_;
  Outboxes outboxes_;
  WaitingDescriptions descriptions_;
  MissingTopics missing_topics_;
  mutable CopyMemory copying_;
};

}  // namespace muster::share
