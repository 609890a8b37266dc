#include "topology/changes.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <map>
#include <tuple>

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace muster::streams {
namespace {

struct TopicUse {
  std::string_view subtopology;
  const TopicInfo* internal;  // null for a source topic
};

std::map<std::string_view, TopicUse> topic_uses(const Topology& topology) {
  std::map<std::string_view, TopicUse> uses;
  for (const Subtopology& of : topology.subtopologies) {
    for (const std::string& topic : of.source_topics) uses[topic] = {of.id, nullptr};
    for (const auto* topics : {&of.repartition_source_topics, &of.state_changelog_topics}) {
      for (const TopicInfo& topic : *topics) uses.try_emplace(topic.name, of.id, &topic);
    }
  }
  return uses;
}

bool reads_alike_in(const Topology& one, const Topology& other) {
  const SubtopologyIndex common = index_by_id(other);
  const SubtopologyIndex readers = index_by_source(other);
  return std::ranges::all_of(index_by_source(one), [&](const auto& input) {
    return !common.contains(input.second->id) || readers.contains(input.first);
  });
}

void add_topic(TopicList& list, std::string_view topic, std::string_view detail) {
  add_to_list(list.text, sdk::text(topic, detail));
  if (list.topics.empty() || list.topics.back() != topic) list.topics.push_back(topic);
}

}  // namespace

void add_to_list(std::string& list, std::string_view item) {
  constexpr std::size_t longest = 2000;
  constexpr std::string_view more = " and more";
  if (list.size() < longest) {
    list += sdk::text(list.empty() ? "" : ", ", item.substr(0, longest));
  } else if (!list.ends_with(more)) {
    list += more;
  }
}

TopologyVersion version_of(const Topology& topology) {
  TopologyValue plain = to_value(topology);
  plain.epoch = 0;
  std::ranges::sort(plain.subtopologies, {}, [](const auto& of) { return of.subtopology_id; });
  for (auto& of : plain.subtopologies) {
    for (auto* topics : {&of.repartition_source_topics, &of.state_changelog_topics}) {
      for (auto& topic : *topics) {
        topic.replication_factor = 0;
        topic.topic_configs.clear();
      }
    }
    // The Java client sorts its lists of topics, but takes these from hash sets.
    for (auto& group : of.copartition_groups) {
      std::ranges::sort(group.source_topics);
      std::ranges::sort(group.repartition_source_topics);
    }
    std::ranges::sort(of.copartition_groups, {}, [](const auto& group) {
      return std::tie(group.source_topics, group.repartition_source_topics);
    });
  }
  const protocol::Buffer bytes = protocol::encode_value(plain);
  const std::uint64_t hash = XXH3_64bits(bytes.data(), bytes.size());
  TopologyVersion version{topology.epoch, {}};
  for (int shift = 60; shift >= 0; shift -= 4)
    version.fingerprint += "0123456789abcdef"[hash >> shift & 15];
  return version;
}

bool keeps_task_ids(const Topology& from, const Topology& to) {
  const auto before = topic_uses(from);
  const auto has_moved = [&](const auto& use) {
    const auto known = before.find(use.first);
    return known != before.end() && known->second.subtopology != use.second.subtopology;
  };
  return std::ranges::none_of(topic_uses(to), has_moved) && reads_alike_in(from, to) &&
         reads_alike_in(to, from);
}

TopicList orphaned_topics(const Topology& from, const Topology& to,
                          const PartitionCounts& existing) {
  const auto after = topic_uses(to);
  TopicList list;
  for (const auto& [topic, use] : topic_uses(from)) {
    if (use.internal != nullptr && !after.contains(topic) && existing(topic))
      add_topic(list, topic, {});
  }
  return list;
}

TopicList changed_topic_configs(const Topology& from, const Topology& to) {
  const auto before = topic_uses(from);
  TopicList list;
  for (const auto& [topic, use] : topic_uses(to)) {
    const auto known = before.find(topic);
    if (use.internal == nullptr || known == before.end() || known->second.internal == nullptr)
      continue;
    const TopicInfo& old = *known->second.internal;
    std::map<std::string_view, std::string_view> had(old.configs.begin(), old.configs.end());
    for (const auto& [name, value] : use.internal->configs) {
      const auto was = had.extract(name);
      if (!was || was.mapped() != value) add_topic(list, topic, sdk::text(": ", name, '=', value));
    }
    for (const auto& [name, value] : had) add_topic(list, topic, sdk::text(": delete ", name));
    if (const auto factor = use.internal->replication_factor;
        factor > 0 && factor != old.replication_factor) {
      add_topic(list, topic, sdk::text(": replication factor ", factor));
    }
  }
  return list;
}

}  // namespace muster::streams
