// The content of record 15. Any thread.
#include "membership/state_partitions.hpp"

#include <muster/protocol/types.hpp>

#include <algorithm>
#include <iterator>

namespace muster::share {
namespace {

using Value = protocol::ShareGroupStatePartitionMetadataValue;
using groups::TopicId;
using Numbers = std::vector<std::int32_t>;

void normalise(Numbers& numbers) {
  std::erase_if(numbers, [](std::int32_t partition) { return !groups::is_legal(partition); });
  std::ranges::sort(numbers);
  const auto repeated = std::ranges::unique(numbers);
  numbers.erase(repeated.begin(), repeated.end());
}

std::vector<Value::TopicPartitionsInfo> to_infos(const StatePartitions::Topics& topics) {
  std::vector<Value::TopicPartitionsInfo> out;
  out.reserve(topics.size());
  for (const auto& [id, topic] : topics) {
    out.push_back({id.as<protocol::Uuid>(), topic.name, topic.partitions});
  }
  return out;
}

StatePartitions::Topics to_topics(const std::vector<Value::TopicPartitionsInfo>& infos) {
  StatePartitions::Topics out;
  for (const auto& info : infos) {
    add(out, TopicId::of(info.topic_id), {std::string(info.topic_name), info.partitions});
  }
  return out;
}

}  // namespace

void add(StatePartitions::Topics& topics, const TopicId& id, const StatePartitions::Topic& more) {
  Numbers partitions = more.partitions;
  normalise(partitions);
  if (partitions.empty()) return;
  StatePartitions::Topic& topic = topics[id];
  topic.name = more.name;
  Numbers all;
  std::ranges::set_union(topic.partitions, partitions, std::back_inserter(all));
  topic.partitions = std::move(all);
}

void remove(StatePartitions::Topics& topics, const TopicId& id,
            const StatePartitions::Topic& fewer) {
  const auto found = topics.find(id);
  if (found == topics.end()) return;
  Numbers rest;
  std::ranges::set_difference(found->second.partitions, fewer.partitions, std::back_inserter(rest));
  found->second.partitions = std::move(rest);
  if (found->second.partitions.empty()) topics.erase(found);
}

void StatePartitions::start(const Topics& topics) {
  for (const auto& [id, topic] : topics) {
    add(initializing, id, topic);
    deleting.erase(id);
  }
}

void StatePartitions::finish(const Topics& topics) {
  for (const auto& [id, topic] : topics) {
    remove(initializing, id, topic);
    add(initialized, id, topic);
  }
}

void StatePartitions::give_up(const Topics& topics) {
  for (const auto& [id, topic] : topics) remove(initializing, id, topic);
}

bool StatePartitions::forget(const TopicId& topic) {
  const auto copied = entries_of_topic(copies.partitions, topic.as<protocol::Uuid>());
  copies.partitions.erase(copied.begin(), copied.end());
  return (initializing.erase(topic) + initialized.erase(topic) + deleting.erase(topic)) != 0;
}

Value to_value(const StatePartitions& from) {
  Value value;
  value.initializing_topics = to_infos(from.initializing);
  value.initialized_topics = to_infos(from.initialized);
  for (const auto& [id, name] : from.deleting) {
    value.deleting_topics.push_back({id.as<protocol::Uuid>(), name});
  }
  return value;
}

StatePartitions to_state_partitions(const Value& value) {
  StatePartitions out;
  out.initializing = to_topics(value.initializing_topics);
  out.initialized = to_topics(value.initialized_topics);
  for (const auto& info : value.deleting_topics) {
    out.deleting.insert_or_assign(TopicId::of(info.topic_id), std::string(info.topic_name));
  }
  return out;
}

}  // namespace muster::share
