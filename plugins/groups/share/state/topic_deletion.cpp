// Stored share partitions of topics that are gone. [shard]
#include "state/topic_deletion.hpp"

#include <map>
#include <set>
#include <string_view>
#include <vector>

namespace muster::share {

void delete_topics(const StateContext& context, std::span<const groups::TopicId> topics,
                   sdk::Decision& decision) {
  std::map<std::string_view, std::set<TopicPartition>> gone;
  for (const groups::TopicId& topic : topics) {
    const auto id = topic.as<protocol::Uuid>();
    for (const std::string& group : context.states.groups_by_topic().of(id)) {
      for (const auto& [at, state] : entries_of_topic(context.states.of(group), id))
        gone[group].insert(at);
    }
  }
  for (const auto& [group, partitions] : gone) {
    StateWrites writes = context.writes(group);
    for (const TopicPartition& at : partitions) writes.remove(at);
    writes.emit(decision);
  }
}

}  // namespace muster::share
