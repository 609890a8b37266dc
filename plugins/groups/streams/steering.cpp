// Steering of streams groups, where a task stands for its input partitions. [shard]
#include <common/scheduler.hpp>

#include <algorithm>
#include <set>
#include <utility>

#include "draft.hpp"
#include "membership/leave.hpp"

namespace muster::streams {
namespace {

// Returns a sub-topology with state that the records of `first` reach, or null.
const Subtopology* find_stateful(const Group& group, const Subtopology& first) {
  std::set<const Subtopology*> seen{&first};
  for (std::vector<const Subtopology*> open{&first}; !open.empty();) {
    const Subtopology* one = open.back();
    open.pop_back();
    if (!one->state_changelog_topics.empty()) return one;
    for (const std::string& sink : one->repartition_sink_topics) {
      const auto next = group.readers.find(sink);
      if (next != group.readers.end() && seen.insert(next->second).second) {
        open.push_back(next->second);
      }
    }
  }
  return nullptr;
}

}  // namespace

const TasksByRole& steered_tasks(const groups::Steering& steering, const Group& group,
                                 const TasksByRole& target, TasksByRole& room) {
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): the group or its draft owns it
  if (!may_withhold(steering)) return target;
  room = steering.drains_all ? TasksByRole{} : target;
  std::erase_if(room.active, [&](const TaskId& task) {
    const auto [first, last] = group.inputs.equal_range(task.subtopology);
    return std::any_of(first, last, [&](const auto& input) {
      return is_withheld(steering, input.second, task.partition);
    });
  });
  return room;
}

std::vector<std::string_view> Draft::topics_of(std::string_view /*member*/) const {
  std::vector<std::string_view> topics;
  topics.reserve(group.readers.size());
  for (const auto& [topic, reader] : group.readers) topics.push_back(topic);
  return topics;
}

std::vector<groups::NamedPartition> Draft::held_by(std::string_view member) const {
  const CurrentAssignment& current = group.find_member(member)->current;
  std::vector<groups::NamedPartition> held;
  for (const HeldTasks* tasks : {&current.assigned, &current.pending_revocation}) {
    for (const ActiveTask& task : tasks->active) {
      for (auto [at, end] = group.inputs.equal_range(task.subtopology); at != end; ++at) {
        held.push_back({at->second, task.partition});
      }
    }
  }
  return held;
}

// An assignor must place every task that a member can run, so only its failure leaves gaps. The
// members read an internal topic from its start.
std::vector<groups::NamedPartition> Draft::unassigned() const {
  const bool is_behind = assignment_epoch() < epoch();
  if (group.members().empty() || (!is_behind && !groups::is_frozen(made_by()))) return {};
  std::set<std::pair<std::string_view, std::int32_t>> assigned;
  for (const auto& [member, target] : group.targets()) {
    for (const TaskId& task : target.active) assigned.emplace(task.subtopology, task.partition);
  }
  std::vector<groups::NamedPartition> out;
  for (const auto& [name, reader] : group.readers) {
    const auto topic = context.metadata().by_name(name);
    if (!topic || std::ranges::count(reader->source_topics, name) == 0) continue;
    for (std::int32_t i = 0; std::cmp_less(i, topic->partition_count()); ++i) {
      if (!assigned.contains({reader->id, i})) out.push_back({name, i});
    }
  }
  return out;
}

void Draft::remove_member(std::string_view member) { remove_members(*this, {member}); }

std::string Draft::reset_obstacle(std::string_view topic, bool rewinds) const {
  const auto reader = group.readers.find(topic);
  if (reader == group.readers.end() ||
      std::ranges::count(reader->second->source_topics, topic) == 0) {
    return sdk::text("Topic ", topic, " is not a source topic of the application. Moving the ",
                     "offsets of an internal topic would lose or repeat intermediate results.");
  }
  const Subtopology& first = *reader->second;
  if (std::ranges::count(first.state_changelog_topics, topic, &TopicInfo::name) != 0) {
    return sdk::text("Topic ", topic, " is also the changelog of a table, which would then differ ",
                     "from its restored copies.");
  }
  const Subtopology* stateful = rewinds ? find_stateful(group, first) : nullptr;
  if (stateful == nullptr) return {};
  return sdk::text("Rewinding topic ", topic, " would apply its records twice to the state stores ",
                   "of sub-topology ", stateful->id, ". Stop the application and reset it with ",
                   "kafka-streams-application-reset.sh; skipping forward is allowed.");
}

// A bad record can also stop a task that reads a repartition topic.
std::string Draft::skip_obstacle(std::string_view topic) const {
  const auto reader = group.readers.find(topic);
  const bool is_repartition = reader != group.readers.end() &&
                              std::ranges::count(reader->second->source_topics, topic) == 0;
  return is_repartition ? "" : reset_obstacle(topic, false);
}

}  // namespace muster::streams
