// The stored share partitions of all groups of one shard, as their records say, and the only code
// that changes them. A group id has state here whether or not a share group of that name lives:
// they are made and deleted by requests of their own. Owner: the shard; [shard]
#pragma once

#include <muster/sdk/types.hpp>

#include <common/digest.hpp>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "groups_by_topic_id.hpp"
#include "state/stored_state.hpp"
#include "topic_partition.hpp"

namespace muster::share {

class StoredStates {
 public:
  using Partitions = std::map<TopicPartition, StoredState>;

  // NULL: not initialized. Stays where it is until it is deleted.
  [[nodiscard]] const StoredState* find(std::string_view group, const TopicPartition& at) const;
  // Of one group, initialized only.
  [[nodiscard]] const Partitions& of(std::string_view group) const;
  [[nodiscard]] const GroupsByTopicId& groups_by_topic() const { return by_topic_; }
  // visit(std::string_view group, const TopicPartition&, const StoredState&), ascending.
  template <class Visit>
  void each(Visit&& visit) const {
    for (const auto& [group, partitions] : groups_) {
      for (const auto& [at, state] : partitions) visit(std::string_view(group), at, state);
    }
  }

  // Of a type of ours (see state_records.hpp); no value: a tombstone. A group's live records may
  // come in any order. Throws Failure(MUSTER_CORRUPT) for what cannot be read.
  void replay(sdk::Bytes key, std::optional<sdk::Bytes> value);

  // What a reload must bring back.
  void add_to(groups::Digest& digest) const;

 private:
  using Groups = std::map<std::string, Partitions, std::less<>>;

  static StoredState* find(Groups& groups, std::string_view group, const TopicPartition& at);
  static StoredState& make(Groups& groups, std::string_view group, const TopicPartition& at);
  static void erase(Groups& groups, std::string_view group, const TopicPartition& at);
  void erase(protocol::Bytes key);
  void replay_snapshot(protocol::Bytes key, protocol::Bytes value);
  void replay_update(protocol::Bytes key, protocol::Bytes value);

  Groups groups_;
  GroupsByTopicId by_topic_;
  // Updates that came before their snapshot; only while a shard is loaded.
  Groups early_;
};

}  // namespace muster::share
