// Steering of share groups. [shard]
#include <algorithm>

#include "draft.hpp"
#include "membership/leave.hpp"

namespace muster::share {

std::vector<std::string_view> Draft::topics_of(std::string_view member) const {
  std::vector<std::string_view> topics;
  for (const std::string& name : group.find_member(member)->metadata.names()) {
    if (context.metadata().by_name(name)) topics.emplace_back(name);
  }
  return topics;
}

// A member has a partition for as long as it holds records of it.
std::vector<groups::NamedPartition> Draft::held_by(std::string_view member) const {
  groups::Partitions partitions = group.find_member(member)->current.assigned;
  for (const auto& [at, leader] : context.state.delivery().of(group_id).leaders) {
    if (leader.partition && leader.partition->held_by(member) != 0) {
      partitions.push_back({groups::TopicId::of(at.topic_id), at.partition});
    }
  }
  groups::normalise(partitions);
  return groups::name_partitions(context.metadata(), partitions);
}

void Draft::remove_member(std::string_view member) { share::remove_member(*this, member); }

std::optional<std::int64_t> Draft::own_offset(const groups::NamedPartition& at) const {
  const auto topic = context.metadata().by_name(at.topic);
  const StoredState* stored =
      topic
          ? context.state.stored().find(group_id, {protocol::Uuid{topic->id().bytes}, at.partition})
          : nullptr;
  return stored == nullptr ? -1 : first_unsettled(*stored);
}

void Draft::write_own_offsets(std::span<const groups::Steering::ResetPartition> partitions,
                              sdk::Decision& decision) {
  StateWrites writes = context.stored().writes(group_id);
  StatePartitions::Topics topics;
  for (const auto& one : partitions) {
    const protocol::Uuid id{context.metadata().by_name(one.topic).value().id().bytes};
    writes.initialize({id, one.index}, {epoch(), one.new_offset});
    add(topics, groups::TopicId::of(id), {std::string(one.topic), {one.index}});
  }
  writes.emit(decision);
  StatePartitions state = group.state_partitions().value_or(StatePartitions{});
  state.start(topics);
  state.finish(topics);
  records.state_partitions(state);
}

}  // namespace muster::share
