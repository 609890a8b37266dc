// How many share sessions each node has in all shards, for the limit that Kafka sets per broker.
// Owner: the plugin. Any thread.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>

namespace muster::share {

class SessionCount {
 public:
  void opened(std::int32_t node) {
    const std::scoped_lock lock(mutex_);
    ++by_node_[node];
  }
  void closed(std::int32_t node) {
    const std::scoped_lock lock(mutex_);
    if (--by_node_[node] == 0) by_node_.erase(node);
  }
  [[nodiscard]] std::int64_t at(std::int32_t node) const {
    const std::scoped_lock lock(mutex_);
    const auto found = by_node_.find(node);
    return found == by_node_.end() ? 0 : found->second;
  }

 private:
  mutable std::mutex mutex_;  // guards by_node_
  std::map<std::int32_t, std::int64_t> by_node_;
};

}  // namespace muster::share
