// Which partitions a group's members read or are about to. Pure.
#pragma once

#include "admin/operations/descriptions.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace muster::host {

class Readership {
 public:
  // It takes a description after read_members().
  explicit Readership(const GroupDescription& description);

  // False without members, and while a group that does not show its target is rebalancing.
  [[nodiscard]] bool is_known() const { return is_known_; }
  // A regular expression whose matches are unknown is taken to cover every topic.
  [[nodiscard]] bool subscribes_to(std::string_view topic) const {
    return may_read_any_ || read_.contains(topic);
  }
  // Whether members subscribe to the topic, and none has the partition or is to get it.
  [[nodiscard]] bool leaves_out(std::string_view topic, std::int32_t partition) const;

 private:
  bool is_known_ = false;
  bool may_read_any_ = false;
  std::map<std::string, std::set<std::int32_t>, std::less<>> read_;  // for each subscribed topic
};

}  // namespace muster::host
