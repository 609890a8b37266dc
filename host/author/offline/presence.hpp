// Checks that each event of a file is about a member that is in the group at its time.
#pragma once

#include "author/offline/group.hpp"
#include "author/offline/json_input.hpp"
#include "config/name_list.hpp"

#include <set>

namespace muster::host::offline {

// The members that are in the group at some time of a simulation.
class Presence {
 public:
  explicit Presence(const std::vector<Member>& members) {
    for (const Member& member : members) instance_ids_[member.id] = member.instance_id;
    for (const Member& member : members) {
      if (member.instance_id) taken_.insert(*member.instance_id);
    }
  }

  void follow(const TimedEvent& event, const JsonInput& place) {
    const Member& member = event.member;
    const auto found = instance_ids_.find(member.id);
    if (event.kind == TimedEvent::Kind::join) {
      if (found != instance_ids_.end()) place.fail("a member has this id already");
      if (member.instance_id && !taken_.insert(*member.instance_id).second) {
        place.fail("a member has this instance id already");
      }
      instance_ids_[member.id] = member.instance_id;
    } else if (found == instance_ids_.end()) {
      Names ids;
      for (const auto& entry : instance_ids_) ids.push_back(entry.first);
      place.fail("there is no member '" + member.id +
                 "' at that time; the members are: " + listed(ids));
    } else if (event.kind == TimedEvent::Kind::leave) {
      if (const auto& instance_id = found->second) taken_.erase(*instance_id);
      instance_ids_.erase(found);
    }
  }

 private:
  std::map<std::string, std::optional<std::string>> instance_ids_;  // by member
  std::set<std::string> taken_;
};

}  // namespace muster::host::offline
