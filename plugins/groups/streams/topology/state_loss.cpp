#include "topology/state_loss.hpp"

#include <muster/sdk/text.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "topology/changes.hpp"
#include "topology/description_record.hpp"

namespace muster::streams {
namespace {

// A changelog, which may be a table's source topic, or a repartition topic.
struct StateTopic {
  const TopicInfo* info = nullptr;
  std::string_view writer;  // the id of a sub-topology
};
using StateTopics = std::map<std::string_view, StateTopic>;

StateTopics state_topics(const Topology& topology) {
  StateTopics topics;
  for (const Subtopology& of : topology.subtopologies) {
    for (const auto* list : {&of.repartition_source_topics, &of.state_changelog_topics}) {
      for (const TopicInfo& topic : *list) topics[topic.name] = {&topic, of.id};
    }
  }
  for (const Subtopology& of : topology.subtopologies) {
    for (const std::string& name : of.repartition_sink_topics) {
      if (const auto topic = topics.find(name); topic != topics.end()) topic->second.writer = of.id;
    }
  }
  return topics;
}

// Kafka Streams names an operation by its kind and its position in the code, in ten digits.
// Returns such a name without the position, and an empty string for any other.
std::string kind_of_generated(std::string_view name) {
  constexpr std::size_t digits = 10;
  const std::size_t dash = name.rfind("-00000");
  if (dash == std::string_view::npos ||
      name.find_first_not_of("0123456789", dash + 1) != dash + 1 + digits)
    return {};
  return std::string(name).erase(dash, 1 + digits);
}

// The topics that only one of two topologies has.
class Unmatched {
 public:
  Unmatched(const StateTopics& own, const StateTopics& other, const PartitionCounts& counts) {
    for (const auto& [name, topic] : own) {
      if (other.contains(name) || !counts(name)) continue;
      add_to_list(list_, name);
      if (std::string kind = kind_of_generated(name); !kind.empty())
        generated_.emplace(std::pair(std::move(kind), topic.writer), name);
    }
  }

  [[nodiscard]] const std::string& list() const { return list_; }
  // One that only its position tells from this topic, or an empty string.
  [[nodiscard]] std::string_view twin_of(std::string_view name, const StateTopic& topic) const {
    const auto found = generated_.find({kind_of_generated(name), topic.writer});
    return found == generated_.end() ? std::string_view() : found->second;
  }

 private:
  std::string list_;
  std::map<std::pair<std::string, std::string_view>, std::string_view> generated_;
};

std::optional<std::string> foreign_sources(const Topology& from, const SubtopologyIndex& readers,
                                           const PartitionCounts& existing) {
  std::string sources;
  for (const Subtopology& of : from.subtopologies) {
    for (const std::string& topic : of.source_topics) {
      if (!existing(topic)) continue;
      if (readers.contains(topic)) return std::nullopt;
      add_to_list(sources, topic);
    }
  }
  if (sources.empty()) return std::nullopt;
  return sdk::text("reads none of the group's source topics (", sources,
                   "), so it may be another application with the same application.id");
}

// The changelog of a window or session store expires, and that of a key-value store does not.
bool has_expiry(const TopicInfo& topic) {
  return std::ranges::any_of(topic.configs, [](const auto& config) {
    return config.first == "cleanup.policy" && config.second.contains("delete");
  });
}

}  // namespace

std::optional<std::string> probable_loss(const Topology& from, const Topology& to,
                                         const PartitionCounts& existing) {
  const SubtopologyIndex readers = index_by_source(to);
  if (auto foreign = foreign_sources(from, readers, existing)) return foreign;
  const StateTopics before = state_topics(from);
  const StateTopics after = state_topics(to);
  const Unmatched dropped(before, after, existing);
  const Unmatched added(after, before, [](std::string_view) { return 1; });
  if (!dropped.list().empty() && !added.list().empty()) {
    return sdk::text(
        "drops the internal topics ", dropped.list(), " and adds ", added.list(),
        ". If a generated name has shifted or topology.optimization has changed, that loses "
        "state or unread records, and the operation needs its old name or setting");
  }

  // The ids of old and new sub-topologies that have an input in common.
  std::set<std::pair<std::string_view, std::string_view>> successors;
  for (const auto& [topic, reader] : index_by_source(from)) {
    if (const auto next = readers.find(topic); next != readers.end())
      successors.emplace(reader->id, next->second->id);
  }
  for (const auto& [name, old] : before) {
    const auto kept = after.find(name);
    if (kept == after.end() || !existing(name)) continue;
    if (!successors.contains({old.writer, kept->second.writer})) {
      return sdk::text("fills ", name,
                       " from other topics than before, so an operation would continue with "
                       "the records of another. If a generated name has shifted, the operation "
                       "needs its old name");
    }
    for (const auto twin : {dropped.twin_of(name, old), added.twin_of(name, kept->second)}) {
      if (twin.empty()) continue;
      return sdk::text(
          after.contains(twin) ? "adds " : "drops ", twin, " beside ", name,
          ". Both names are generated, so the second goes to another operation, unless that change "
          "comes later in the code");
    }
    if (has_expiry(*old.info) != has_expiry(*kept->second.info)) {
      return sdk::text("changes the cleanup.policy of ", name,
                       ". If a store has gained or lost its windows, "
                       "it cannot read the old records, and needs a new name");
    }
  }
  return std::nullopt;
}

std::vector<std::string_view> added_changelogs(const Topology& from, const Topology& to) {
  const StateTopics before = state_topics(from);
  const SubtopologyIndex readers = index_by_source(to);
  std::vector<std::string_view> added;
  for (const auto& [name, topic] : state_topics(to)) {
    if (!before.contains(name) && !readers.contains(name)) added.push_back(name);
  }
  return added;
}

std::optional<std::string> late_changelog(std::string_view group, protocol::Bytes description,
                                          std::span<const std::string_view> added) {
  const auto described = read_description(description);
  if (!described) return std::nullopt;
  for (const auto& subtopology : described->topology_description.subtopologies) {
    for (const auto& node : subtopology.nodes) {
      for (const std::string_view store : node.stores) {
        const std::string changelog = sdk::text(group, '-', store, "-changelog");
        if (!std::ranges::binary_search(added, std::string_view(changelog))) continue;
        return sdk::text("gives the store ", store, " the changelog ", changelog,
                         ", which lacks what it holds so far");
      }
    }
  }
  return std::nullopt;
}

}  // namespace muster::streams
