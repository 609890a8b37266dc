// Counts what became of the records of each share partition, for the admin API. No decision depends
// on the counts, and a load forgets them. [shard]
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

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

 private:
  std::map<std::string, std::map<TopicPartition, RecordCounts>, std::less<>> groups_;
};

}  // namespace muster::share
