// Counts what became of the records of each share partition, for the admin API. No decision depends
// on the counts, and a load forgets them. [shard]
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "metrics/failures.hpp"
#include "topic_partition.hpp"

namespace muster::share {

struct RecordCounts {
  std::int64_t accepted = 0;
  std::int64_t released = 0;  // by an acknowledgement, or because a session was closed
  std::int64_t rejected = 0;
  std::int64_t renewals = 0;
  std::int64_t lock_timeouts = 0;
  std::int64_t redeliveries = 0;
  std::int64_t dead_letters = 0;  // that were written to the dead-letter topic
  std::int64_t given_up = 0;      // without a dead letter
  std::int64_t last_given_up_offset = -1;
  std::int64_t deleted_below = 0;  // the log start offset up to which losses are counted
};

// Unlike a partition's Leader, its counts outlast the group's sessions.
class RecordCounters {
 public:
  RecordCounts& of(std::string_view group, const TopicPartition& id) {
    auto found = groups_.find(group);
    if (found == groups_.end()) found = groups_.try_emplace(std::string(group)).first;
    return found->second[id];
  }
  [[nodiscard]] RecordCounts read(std::string_view group, const TopicPartition& id) const {
    const auto found = groups_.find(group);
    if (found == groups_.end()) return {};
    const auto counts = found->second.find(id);
    return counts == found->second.end() ? RecordCounts{} : counts->second;
  }
  void forget(std::string_view group, const TopicPartition& id) {
    const auto found = groups_.find(group);
    if (found == groups_.end()) return;
    found->second.erase(id);
    if (found->second.empty()) groups_.erase(found);
  }

  // They outlast a reset and a deleted topic, and go with the group.
  GroupFailures& failures_of(const sdk::Host& host, const std::string& group) {
    return failures_.try_emplace(group, host, group).first->second;
  }
  [[nodiscard]] const GroupFailures* find_failures(std::string_view group) const {
    const auto found = failures_.find(group);
    return found == failures_.end() ? nullptr : &found->second;
  }
  void forget_failures(std::string_view group) { failures_.erase(std::string(group)); }

 private:
  std::map<std::string, GroupFailures, std::less<>> failures_;
  std::map<std::string, std::map<TopicPartition, RecordCounts>, std::less<>> groups_;
};

}  // namespace muster::share
