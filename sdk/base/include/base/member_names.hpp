// Names the members of a group so that an operator can tell them apart. [pure]
#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace muster::base {

// All but `id` may be empty. `host` may have the slash that Kafka writes, as in "/10.0.0.7".
struct MemberIdentity {
  std::string_view id, instance_id, client_id, host;
};

// Returns a name for each member, in their order: its instance id, or else its client id, or else
// its member id. Members with the same name also get their address, as in "rdkafka@10.0.0.7". If
// that is the same too, they get the end of their member id, as in "rdkafka@10.0.0.7#5c1e".
[[nodiscard]] inline std::vector<std::string> member_names(
    std::span<const MemberIdentity> members) {
  std::vector<std::string> names;
  names.reserve(members.size());
  for (const auto& [id, instance_id, client_id, host] : members) {
    names.emplace_back(!instance_id.empty() ? instance_id : !client_id.empty() ? client_id : id);
  }
  // Returns the indexes of the members that share their name with another.
  const auto namesakes = [&] {
    std::unordered_map<std::string_view, int> uses(names.size());
    for (const std::string& name : names) ++uses[name];
    std::vector<std::size_t> found;
    for (std::size_t index = 0; index < names.size(); ++index) {
      if (uses[names[index]] > 1) found.push_back(index);
    }
    return found;
  };
  std::vector<std::size_t> alike = namesakes();
  if (alike.empty()) return names;
  for (const std::size_t index : alike) {
    std::string_view address = members[index].host;
    if (address.starts_with('/')) address.remove_prefix(1);
    if (!address.empty()) names[index].append("@").append(address);
  }
  // A member id may start with the client id, so its end is the part that differs.
  const std::vector<std::string> stems = names;
  for (std::size_t length = 4;; length *= 2) {
    bool has_more = false;
    for (const std::size_t index : namesakes()) {
      const std::string_view id = members[index].id;
      names[index] = stems[index];
      names[index].append("#").append(id.substr(id.size() - std::min(length, id.size())));
      has_more = has_more || id.size() > length;
    }
    if (!has_more) return names;
  }
}

}  // namespace muster::base
