// Finds the members that a drain covers.
#include <common/steering/steerable.hpp>

#include <common/subscriptions.hpp>

#include <algorithm>
#include <iterator>

namespace muster::groups {
namespace {

// Collects the topics of several members, and reads each distinct subscription once.
class TopicUnion {
 public:
  explicit TopicUnion(const Steerable& group) : group_(group) {}

  void add(std::string_view member) {
    if (!seen_.insert(group_.subscription_of(member)).second) return;
    std::ranges::copy(group_.topics_of(member), std::inserter(topics, topics.end()));
  }

  std::set<std::string_view> topics;

 private:
  const Steerable& group_;
  std::set<SubscriptionKey> seen_;
};

}  // namespace

std::set<std::string_view> topics_of_all(const Steerable& group) {
  TopicUnion all(group);
  for (const SteeredMember& member : group.steered_members()) all.add(member.id);
  return std::move(all.topics);
}

Drained find_drained(const Steering& steering, const Steerable& group) {
  Drained out;
  if (steering.drains.empty()) return out;
  const std::vector<SteeredMember> members = group.steered_members();
  std::vector<std::string_view> unforced;
  TopicUnion read(group);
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
    if (!is_drained) read.add(member.id);
    if (is_drained && !is_forced) unforced.push_back(member.id);
  }
  std::map<TopicNames, SharedTopicNames> lists;
  std::map<SubscriptionKey, SharedTopicNames> unread_of;  // null if others read all its topics
  for (const std::string_view member : unforced) {
    const auto [known, is_new] = unread_of.try_emplace(group.subscription_of(member));
    if (is_new) {
      std::vector<std::string_view> unread = group.topics_of(member);
      std::erase_if(unread, [&](std::string_view topic) { return read.topics.contains(topic); });
      if (!unread.empty()) {
        auto names = std::make_shared<const TopicNames>(to_topic_names(unread));
        known->second = lists.try_emplace(*names, names).first->second;
      }
    }
    if (!known->second) continue;
    out.spared.emplace(member, known->second);
    out.omitted.erase(member);
  }
  if (out.omitted.size() == members.size()) return {{}, {}, {}, !members.empty()};
  TopicUnion of_omitted(group);
  for (const SteeredMember& member : members) {
    (out.omitted.contains(member.id) ? of_omitted : read).add(member.id);
  }
  std::ranges::set_difference(of_omitted.topics, read.topics,
                              std::inserter(out.unread_topics, out.unread_topics.end()));
  return out;
}

}  // namespace muster::groups
