// The groups that hold state for each topic id, so that deleting a topic visits only those. [shard]
#pragma once

#include <muster/protocol/types.hpp>

#include <common/subscriptions.hpp>
#include <string_view>

namespace muster::share {

class GroupsByTopicId {
 public:
  void add(const protocol::Uuid& topic, std::string_view group) { index_.add(key(topic), group); }
  void remove(const protocol::Uuid& topic, std::string_view group) {
    index_.remove(key(topic), group);
  }
  [[nodiscard]] const groups::GroupsByTopic::Groups& of(const protocol::Uuid& topic) const {
    static const groups::GroupsByTopic::Groups none;
    const auto* found = index_.find(key(topic));
    return found == nullptr ? none : *found;
  }

 private:
  static std::string_view key(const protocol::Uuid& topic) {
    return {reinterpret_cast<const char*>(topic.bytes.data()), topic.bytes.size()};
  }

  groups::GroupsByTopic index_;
};

}  // namespace muster::share
