// All that one shard remembers, and the only code that changes it. Owner: the shard; [shard]
#pragma once

#include <common/subscriptions.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "dead_letters/outboxes.hpp"
#include "fetching/delivery.hpp"
#include "membership/group.hpp"
#include "state/stored_states.hpp"
#include "state/waiting_descriptions.hpp"

namespace muster::share {

class State {
 public:
  using Groups = std::map<std::string, std::unique_ptr<Group>, std::less<>>;

  State(const sdk::Host& host, SessionCount& sessions) : delivery_(host, sessions) {}

  [[nodiscard]] const Groups& groups() const { return groups_; }
  // NULL: not one of ours.
  [[nodiscard]] const Group* find(std::string_view group) const;
  // What a group is before its first record.
  [[nodiscard]] const Group& not_yet() const { return not_yet_; }
  [[nodiscard]] const groups::GroupsByTopic& groups_by_topic() const { return by_topic_; }
  // The groups whose state_partitions() name each topic.
  [[nodiscard]] const GroupsByTopicId& groups_by_state_topic() const { return by_state_topic_; }
  // The group whose heartbeat is parked under this token; NULL: none is.
  [[nodiscard]] const std::string* waiting_at(std::uint64_t token) const;

  [[nodiscard]] const StoredStates& stored() const { return stored_; }
  [[nodiscard]] const Deliveries& delivery() const { return delivery_; }
  [[nodiscard]] const Outboxes& outboxes() const { return outboxes_; }
  [[nodiscard]] const WaitingDescriptions& descriptions() const { return descriptions_; }

  // Throws Failure(MUSTER_CORRUPT) for what is not ours or cannot be.
  void replay(const sdk::Replayed& replayed, sdk::Directory& directory);

 private:
  friend class Replay;

  groups::GroupsByTopic by_topic_;  // before the groups, which leave it when they go
  Groups groups_;
  Group not_yet_{{}, &by_topic_};
  std::map<std::uint64_t, std::string> waiting_;
  GroupsByTopicId by_state_topic_;
  StoredStates stored_;
  Deliveries delivery_;
  Outboxes outboxes_;
  WaitingDescriptions descriptions_;
};

}  // namespace muster::share
