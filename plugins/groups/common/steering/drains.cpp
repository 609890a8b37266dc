// Finds the members that a drain covers.
#include <common/steering/steerable.hpp>

#include <algorithm>
#include <iterator>

namespace muster::groups {

Drained find_drained(const Steering& steering, const Steerable& group) {
  Drained out;
  if (steering.drains.empty()) return out;
  const std::vector<SteeredMember> members = group.steered_members();
  std::vector<std::string_view> unforced;
  std::set<std::string_view> read;
  const auto add_topics = [&](std::string_view member, std::set<std::string_view>& to) {
    std::ranges::copy(group.topics_of(member), std::inserter(to, to.end()));
  };
  std::vector<DrainPattern> patterns;
  patterns.reserve(steering.drains.size());
  for (const Steering::Drain& drain : steering.drains) patterns.emplace_back(drain.pattern);
  for (const SteeredMember& member : members) {
    bool is_drained = false;
    bool is_forced = false;
    for (std::size_t i = 0; i < patterns.size(); ++i) {
      const Steering::Drain& drain = steering.drains[i];
      const bool applies = drain.until_ms == 0
                               ? std::ranges::binary_search(drain.member_ids, member.id)
                               : patterns[i].matches(member);
      if (!applies) continue;
      is_drained = true;
      is_forced = is_forced || drain.force;
    }
    if (is_drained) out.omitted.insert(member.id);
    if (member.has_left) continue;
    if (!is_drained) add_topics(member.id, read);
    if (is_drained && !is_forced) unforced.push_back(member.id);
  }
  for (const std::string_view member : unforced) {
    for (const std::string_view topic : group.topics_of(member)) {
      if (!read.contains(topic)) out.spared.emplace(member, topic);
    }
  }
  for (const auto& [member, topic] : out.spared) out.omitted.erase(member);
  if (out.omitted.size() == members.size()) return {{}, {}, {}, !members.empty()};
  for (const std::string_view member : out.omitted) add_topics(member, out.unread_topics);
  for (const SteeredMember& member : members) {
    if (out.omitted.contains(member.id)) continue;
    for (const std::string_view topic : group.topics_of(member.id)) out.unread_topics.erase(topic);
  }
  return out;
}

}  // namespace muster::groups
