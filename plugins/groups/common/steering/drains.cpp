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
  for (const Steering::Drain& drain : steering.drains) patterns.emplace_back(drain);
  for (const SteeredMember& member : members) {
    bool is_drained = false;
    bool is_forced = false;
    for (std::size_t i = 0; i < patterns.size(); ++i) {
      if (!patterns[i].covers(member)) continue;
      is_drained = true;
      is_forced = is_forced || steering.drains[i].force;
    }
    if (is_drained) out.omitted.insert(member.id);
    if (member.has_left) continue;
    if (!is_drained) add_topics(member.id, read);
    if (is_drained && !is_forced) unforced.push_back(member.id);
  }
  std::map<TopicNames, SharedTopicNames> lists;
  for (const std::string_view member : unforced) {
    std::set<std::string_view> unread;
    add_topics(member, unread);
    std::erase_if(unread, [&](std::string_view topic) { return read.contains(topic); });
    if (unread.empty()) continue;
    auto names = std::make_shared<const TopicNames>(unread.begin(), unread.end());
    out.spared.emplace(member, lists.try_emplace(*names, names).first->second);
    out.omitted.erase(member);
  }
  if (out.omitted.size() == members.size()) return {{}, {}, {}, !members.empty()};
  for (const std::string_view member : out.omitted) add_topics(member, out.unread_topics);
  for (const SteeredMember& member : members) {
    if (out.omitted.contains(member.id)) continue;
    for (const std::string_view topic : group.topics_of(member.id)) out.unread_topics.erase(topic);
  }
  return out;
}

}  // namespace muster::groups
