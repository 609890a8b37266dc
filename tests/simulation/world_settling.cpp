// The rule about settling. Once it is quiet, and whatever steering still lasts, each partition that
// is not paused has a reader, a drained member has nothing that another can take, and the others
// have even shares.
#include "world.hpp"

#include <muster/protocol/steering.hpp>

#include <re2/re2.h>

#include <algorithm>

namespace muster::simulation {
namespace {

enum class DrainLevel : std::uint8_t { none, unless_needed, forced };

// This goes by the orders, and not by the coordinator's list of drained members.
DrainLevel drain_level(const protocol::GroupSteering& steering, const Member& member) {
  DrainLevel level = DrainLevel::none;
  for (const auto& drain : steering.drains) {
    const bool covers = drain.until_ms == 0
                            ? std::ranges::count(drain.member_ids, member.known_as()) != 0
                            : drain.pattern == "*" || drain.pattern == member.known_as() ||
                                  drain.pattern == member.spec().instance;
    if (covers)
      level = std::max(level, drain.force ? DrainLevel::forced : DrainLevel::unless_needed);
  }
  return level;
}

// Returns those of a topic's subscribers that may read it.
template <class Kind>
std::vector<const Kind*> readers_among(std::vector<const Kind*> subscribers,
                                       const protocol::GroupSteering& steering) {
  DrainLevel least = DrainLevel::unless_needed;
  for (const Kind* one : subscribers) least = std::min(least, drain_level(steering, *one));
  std::erase_if(subscribers, [&](const Kind* one) { return drain_level(steering, *one) > least; });
  return subscribers;
}

}  // namespace

void World::check_settled(const std::string& group, const std::vector<const Member*>& members) {
  const host::Buffer bytes = read_steering(group);
  const auto steering = protocol::decode<protocol::GroupSteering>(bytes, 0).value();
  const GroupView& view = groups_.at(group);
  std::map<const Member*, Partitions> surplus;
  for (const Member* member : members) surplus[member] = member->owned();
  std::vector<std::vector<const Member*>> readers;  // of each topic that has any
  std::size_t paused = 0;
  for (const auto& [name, topic] : topics_.all()) {
    std::vector<const Member*> subscribers = members;
    std::erase_if(subscribers, [&](const Member* member) {
      return !member->subscribes(name) &&
             !RE2::FullMatch(name, view.members.at(member->known_as()).regex);
    });
    subscribers = readers_among(std::move(subscribers), steering);
    if (subscribers.empty()) continue;
    readers.push_back(subscribers);
    for (std::int32_t i = 0; std::cmp_less(i, topic.partitions); ++i) {
      const TopicPartition one{topic.id, i};
      const auto takes = [&](const Member* member) { return surplus[member].erase(one) != 0; };
      if (is_paused(steering, name, i)) {
        ++paused;
      } else if (std::ranges::none_of(subscribers, takes)) {
        host_.trace.violated(group + " has not settled: " + topics_.text({one}) +
                             " is unread, or read by a drained member");
      }
    }
  }
  for (const Member* member : members) {
    if (surplus[member].empty()) continue;
    host_.trace.violated(member->spec().id + " still has " + topics_.text(surplus[member]));
  }
  // A member whose pattern matches no topic joins without a new epoch, so no assignor has run.
  if (readers.empty()) return;
  // After a live reset, a classic group keeps its assignment until its next rebalance.
  const bool is_replaying = steering.was_classic && steering.replay_epoch == view.epoch;
  const bool is_uniform = !view.is_classic && !is_replaying && check_assignor(group) == "uniform" &&
                          !host_.trace.has_leaders_assignment(group);
  if (std::ranges::count(readers, readers.front()) != std::ssize(readers)) return;
  // The other assignors spread each topic by itself, and all count paused partitions.
  const auto [least, most] =
      std::ranges::minmax(readers.front(), {}, [](auto* one) { return one->owned().size(); });
  if (most->owned().size() > least->owned().size() + paused + (is_uniform ? 1 : readers.size())) {
    host_.trace.violated(group + " is out of balance between " + least->spec().id + " and " +
                         most->spec().id);
  }
}

void World::check_settled(const std::string& group,
                          const std::vector<const StreamsMember*>& members) {
  const host::Buffer bytes = read_steering(group);
  const auto steering = protocol::decode<protocol::GroupSteering>(bytes, 0).value();
  const StreamsApp& app = apps_.at(group);
  const auto readers = readers_among(members, steering);
  const TaskSet all = app.tasks(topics_);
  const auto is_task_paused = [&](const Task& task) {
    return std::ranges::any_of(app.input_topics(task), [&](const std::string& topic) {
      return is_paused(steering, topic, task.second);
    });
  };
  OwnedTasks running;
  for (const StreamsMember* member : members) {
    const OwnedTasks& tasks = member->tasks();
    running.active.insert(tasks.active.begin(), tasks.active.end());
    const bool has_too_many =
        std::ranges::count(readers, member) == 0
            ? tasks != OwnedTasks{}
            : tasks.active.size() > (all.size() + readers.size() - 1) / readers.size();
    if (has_too_many)
      host_.trace.violated(member->spec().id + " has more than its share: " + tasks.text());
    OwnedTasks target = streams_.at(group).members[member->spec().id].target;
    std::erase_if(target.active, is_task_paused);
    if (!readers.empty() && target != tasks)
      host_.trace.violated(member->spec().id + " is to have " + target.text());
  }
  OwnedTasks wanted{readers.empty() ? TaskSet{} : all, {}, {}};
  std::erase_if(wanted.active, is_task_paused);
  if (running != wanted) {
    host_.trace.violated(group + " has not settled: " + running.text() + " runs, " + wanted.text() +
                         " is wanted");
  }
  check_replicas(group, readers);
}

}  // namespace muster::simulation
