// All groups of one shard as their records and notes say, and the only code that changes them.
// Owner: the shard; [shard]
#pragma once

#include <muster/sdk/group_protocol.hpp>

#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "membership/group.hpp"

namespace muster::streams {

class State {
 public:
  using Groups = std::map<std::string, std::unique_ptr<Group>, std::less<>>;
  using GroupIds = std::set<std::string, std::less<>>;

  [[nodiscard]] const Groups& groups() const { return groups_; }
  // NULL: not one of ours.
  [[nodiscard]] const Group* find(std::string_view group) const;
  // What a group is before its first record.
  [[nodiscard]] const Group& not_yet() const { return not_yet_; }
  // The group whose heartbeat is parked under this token; NULL: none is.
  [[nodiscard]] const std::string* waiting_at(std::uint64_t token) const;
  // Whose topology requires the topic; NULL: none does.
  [[nodiscard]] const GroupIds* groups_of(std::string_view topic) const;

  // Throws Failure(MUSTER_CORRUPT) for what is not ours or cannot be.
  void replay(const sdk::Replayed& record, sdk::Directory& directory);

 private:
  friend class Replay;

  Groups groups_;
  Group not_yet_;
  std::map<std::uint64_t, std::string> waiting_;
  std::map<std::string, GroupIds, std::less<>> by_topic_;
};

}  // namespace muster::streams
