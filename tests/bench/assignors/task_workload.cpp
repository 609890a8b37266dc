// Makes streams groups of a shape. Benches only.
#include "task_workload.hpp"

#include <algorithm>
#include <random>

namespace muster::assignors {

std::string TaskShape::flags() const {
  const std::string name = assignor == "sticky" && subtopologies == 10
                               ? "--assignor streams-" + assignor
                               : assignor + " in " + std::to_string(zones) + " zones:";
  return name + " --via assign --standbys " + std::to_string(standbys) + " --scenario " + scenario +
         " --members " + std::to_string(members) + " --subtopologies " +
         std::to_string(subtopologies) + " --partitions " + std::to_string(partitions);
}

StreamsGroup make_streams(const TaskShape& shape, const TaskAssignor& assignor) {
  StreamsGroup group;
  group.subtopologies.assign(shape.subtopologies, {shape.partitions});
  group.standbys = shape.standbys;
  group.processes = std::max(1u, shape.members / 4);
  for (std::uint32_t m = 0; m < shape.members; ++m) {
    group.members.push_back({.process = m % group.processes});
  }
  // Member ids are random, so that those of a process are anywhere in member order.
  std::mt19937 random(42);
  std::ranges::shuffle(group.members, random);
  // A memo knows members by their ids, so a join must not change those.
  for (std::uint32_t m = 0; m < shape.members; ++m)
    group.members[m].id = std::to_string(1000000 + m);
  if (shape.zones > 0) group.rack_aware_tags = {"zone"};
  for (StreamsMember& member : group.members) {
    if (shape.zones > 0) member.tags["zone"] = std::to_string(member.process % shape.zones);
  }
  if (shape.scenario == "initial") return group;
  adopt(group, assignor.assign(group));
  if (shape.scenario == "add-member") {
    const StreamsMember& neighbour = group.members.front();
    const StreamsMember joining = {.process = neighbour.process,
                                   .tags = neighbour.tags,
                                   .id = group.members[shape.members / 2 - 1].id + "+"};
    group.members.insert(group.members.begin() + shape.members / 2, joining);
  }
  return group;
}

}  // namespace muster::assignors
