// What must hold of Streams applications: at every step, and once it is quiet.
#include "world.hpp"

#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>

#include <algorithm>

namespace muster::simulation {
namespace {

using StreamsDescribe = protocol::StreamsGroupDescribeRequest;
using StreamsDescribed = protocol::StreamsGroupDescribeResponse;

constexpr int missing_client_tags = 6;

TaskSet described_set(const std::vector<StreamsDescribed::TaskIds>& ids) {
  TaskSet out;
  for (const auto& of : ids) {
    for (const std::int32_t partition : of.partitions) {
      out.emplace(std::string(of.subtopology_id), partition);
    }
  }
  return out;
}

OwnedTasks to_tasks(const StreamsDescribed::Assignment& from) {
  return {described_set(from.active_tasks), described_set(from.standby_tasks),
          described_set(from.warmup_tasks)};
}

std::string text(const TaskSet& tasks) { return OwnedTasks{tasks, {}, {}}.text(); }

}  // namespace

std::vector<const StreamsMember*> World::streams_members(const std::string& group) const {
  std::vector<const StreamsMember*> out;
  for (const auto& member : members_) {
    if (member->is_gone() || member->spec().group != group) continue;
    out.push_back(dynamic_cast<const StreamsMember*>(member.get()));
  }
  return out;
}

void World::check_tasks() {
  for (const auto& [group, app] : apps_) {
    std::map<Task, std::string> running;
    for (const StreamsMember* member : streams_members(group)) {
      if (!member->is_sure()) continue;
      for (const Task& task : member->tasks().active) {
        const auto [found, is_first] = running.try_emplace(task, member->spec().id);
        if (is_first) continue;
        host_.trace.violated(text({task}) + " runs twice: at " + found->second + " and " +
                             member->spec().id);
      }
    }
  }
}

void World::describe_streams(const std::string& group) {
  StreamsDescribe message;
  message.group_ids = {group};
  message.include_topology_description = random_.chance(500);
  network_.ask(observer_, message, 1, [this](host::Bytes body) { on_streams_described(body); });
}

// The coordinator's own view is held to the same.
void World::on_streams_described(host::Bytes body) {
  const auto answer = protocol::decode<StreamsDescribed>(body, 1);
  if (!answer || answer->groups.size() != 1) return host_.trace.violated("describe is unreadable");
  const auto& group = answer->groups.front();
  if (group.error_code != 0) return;  // loading, away, or not there
  const std::string id(group.group_id);
  if (!is_newest_view(id)) return;
  StreamsView& view = streams_[id];
  if (group.group_epoch < view.epoch || group.assignment_epoch < view.assignment_epoch ||
      group.assignment_epoch > group.group_epoch) {
    host_.trace.violated(id + ": an epoch went back");
  }
  view.state = group.group_state;
  view.epoch = group.group_epoch;
  view.assignment_epoch = group.assignment_epoch;
  view.members.clear();
  TaskSet running;
  for (const auto& member : group.members) {
    StreamsMemberView& of = view.members[std::string(member.member_id)];
    of = {member.member_epoch, member.topology_epoch, to_tasks(member.assignment),
          to_tasks(member.target_assignment)};
    for (const Task& task : of.tasks.active) {
      if (running.insert(task).second) continue;
      host_.trace.violated(id + ": the coordinator gave " + text({task}) + " twice");
    }
  }
}

void World::check_streams_group(const std::string& group) {
  const std::vector<const StreamsMember*> members = streams_members(group);
  const StreamsView& view = streams_[group];
  const auto require = [&](bool holds, const std::string& what) {
    if (!holds) host_.trace.violated(group + " has not come to rest: " + what);
  };
  require(view.members.size() == members.size(), std::to_string(view.members.size()) +
                                                     " members are known, there are " +
                                                     std::to_string(members.size()));
  if (members.empty()) return require(view.state.empty() || view.state == "Empty", view.state);
  require(view.state == "Stable", "it is " + view.state);
  for (const StreamsMember* member : members) check_streams_member(*member, view);
  check_settled(group, members);
  if (!failed()) check_routes(group, members);
}

// Whoever answers queries knows every input partition, and where it is served.
void World::check_routes(const std::string& group,
                         const std::vector<const StreamsMember*>& members) {
  const StreamsApp& app = apps_.at(group);
  StreamsMember::Routes expected;
  const auto put = [&](const TaskSet& tasks, const std::string& host) {
    for (const Task& task : tasks) {
      for (const std::string& topic : app.input_topics(task)) {
        if (std::cmp_less(task.second, topics_.all().at(topic).partitions))
          expected[{topic, task.second}] = host;
      }
    }
  };
  put(app.tasks(topics_), "unavailable");
  for (const StreamsMember* member : members) {
    if (member->spec().streams.has_endpoint)
      put(member->tasks().active, member->spec().streams.process);
  }
  for (const StreamsMember* member : members) {
    if (member->spec().streams.has_endpoint && member->routes() != expected)
      host_.trace.violated(member->spec().id + " misroutes queries");
  }
}

void World::check_streams_member(const StreamsMember& member, const StreamsView& view) {
  const std::string& id = member.spec().id;
  const auto require = [&](bool holds, const std::string& what) {
    if (!holds) host_.trace.violated(id + " has not come to rest: " + what);
  };
  const auto found = view.members.find(id);
  if (found == view.members.end()) return require(false, "it is not known");
  const StreamsMemberView& known = found->second;
  require(known.tasks == member.tasks(),
          "it has " + member.tasks().text() + ", the coordinator says " + known.tasks.text());
  require(known.epoch == member.epoch(), "the coordinator has it at another epoch");
  require(member.epoch() == view.epoch, "it lags behind");
  require(known.topology_epoch ==
              apps_.at(member.spec().group).sent_epoch(member.spec().streams.topology_epoch),
          "the coordinator thinks it has another topology");
  for (const int status : member.statuses()) {
    require(status == missing_client_tags, "it is told status " + std::to_string(status));
  }
}

// Standbys are as many as the group wants, as far as there are processes for them, and no process
// has a task twice, since it has one place for its state; nothing warms up.
void World::check_replicas(const std::string& group,
                           const std::vector<const StreamsMember*>& members) {
  std::set<std::string> processes;
  std::map<Task, std::int64_t> standbys;
  std::set<std::pair<std::string, Task>> at_process;
  for (const StreamsMember* member : members) {
    processes.insert(member->spec().streams.process);
    for (const Task& task : member->tasks().standby) ++standbys[task];
    for (const TaskSet* role : {&member->tasks().active, &member->tasks().standby}) {
      for (const Task& task : *role) {
        if (at_process.emplace(member->spec().streams.process, task).second) continue;
        host_.trace.violated(text({task}) + " is twice at the process of " + member->spec().id);
      }
    }
    if (!member->tasks().warmup.empty()) {
      host_.trace.violated(member->spec().id + " warms up for ever");
    }
  }
  const host::Options& options = host_.owner_of(host_.shard_of(group)).options();
  const std::int64_t wanted = std::min(options.int64("streams.num.standby.replicas", group),
                                       static_cast<std::int64_t>(processes.size()) - 1);
  std::map<Task, std::int64_t> expected;
  for (const Task& task : apps_.at(group).stateful_tasks(topics_)) {
    if (wanted > 0) expected[task] = wanted;
  }
  if (standbys == expected) return;
  TaskSet wrong;
  for (const auto& [task, count] : expected) {
    if (standbys[task] != count) wrong.insert(task);
  }
  host_.trace.violated(group + " wants " + std::to_string(wanted) +
                       " standbys; not so: " + text(wrong));
}

}  // namespace muster::simulation
