// OffsetFetch: per group what it committed, or why not. [shard]
#include <algorithm>
#include <optional>

#include <muster/protocol/response_budget.hpp>

#include "answers.hpp"
#include "shard_view.hpp"

namespace muster::offsets {

namespace {

using protocol::Error;

FetchedPartition found(const CommittedOffset& offset) {
  FetchedPartition out;
  out.partition_index = offset.partition;
  out.committed_offset = offset.offset;
  out.committed_leader_epoch = offset.leader_epoch;
  out.metadata = offset.metadata_text();
  return out;
}

FetchedPartition unstable(std::int32_t partition) {
  return no_offset(partition, code(Error::unstable_offset_commit));
}

// Both known and different: the offset is of an earlier topic of that name.
bool of_another_topic(const CommittedOffset& offset, const protocol::Uuid& asked) {
  return !offset.topic_id.is_zero() && !asked.is_zero() && offset.topic_id != asked;
}

class GroupFetch {
 public:
  GroupFetch(const ShardView& view, const sdk::Request& request, FetchGroup& group,
             bool require_stable)
      : view_(view),
        version_(request.version()),
        caller_(view.caller(request)),
        group_(group),
        require_stable_(require_stable),
        is_from_tool_(SteeringNotices::is_tool(request)) {}

  FetchedGroup run();

 private:
  std::vector<FetchedTopic> all(const TopicOffsets& offsets) const;
  FetchedTopic read(const FetchTopic& topic, const TopicOffsets* offsets);
  bool is_unstable(std::string_view topic, std::int32_t partition) const {
    return require_stable_ &&
           !view_.offsets.transactions.pending.at({group_.group_id, topic, partition}).empty();
  }

  const ShardView& view_;
  std::int16_t version_;
  Caller caller_;
  FetchGroup& group_;
  bool require_stable_;
  bool is_from_tool_;
  protocol::ResponseBudget budget_;
};

FetchedGroup GroupFetch::run() {
  const std::int16_t error = check_fetch(caller_, group_);
  if (error != 0 && error != code(Error::group_id_not_found)) {
    return fetch_error(group_, error, version_);
  }
  const TopicOffsets* offsets = error == 0 ? view_.offsets.find_group(group_.group_id) : nullptr;
  FetchedGroup out;
  out.group_id = group_.group_id;
  if (group_.topics) {
    out.topics = fetch_named(caller_, *group_.topics,
                             [&](const FetchTopic& topic) { return read(topic, offsets); });
    if (budget_.exhausted()) {
      view_.protocol.host.warn("refused OffsetFetch: ", protocol::ResponseBudget::message);
      return fetch_error(group_, code(Error::invalid_request), version_);
    }
  } else if (offsets != nullptr) {
    out.topics = all(*offsets);
  }
  return out;
}

std::vector<FetchedTopic> GroupFetch::all(const TopicOffsets& offsets) const {
  std::vector<FetchedTopic> out;
  for (const auto& [name, partitions] : offsets) {
    std::optional<FetchedTopic> topic = visible_topic(caller_, name);
    if (!topic) continue;
    for (const CommittedOffset& offset : partitions) {
      topic->partitions.push_back(is_unstable(name, offset.partition) ? unstable(offset.partition)
                                                                      : found(offset));
    }
    out.push_back(*std::move(topic));
  }
  return out;
}

FetchedTopic GroupFetch::read(const FetchTopic& topic, const TopicOffsets* offsets) {
  if (!is_from_tool_) view_.notices.resets.fetched(group_.group_id, topic);
  FetchedTopic out;
  out.name = topic.name;
  out.topic_id = topic.topic_id;
  out.partitions.reserve(topic.partition_indexes.size());
  const PartitionOffsets* partitions = nullptr;
  if (offsets != nullptr) {
    const auto known = offsets->find(topic.name);
    if (known != offsets->end()) partitions = &known->second;
  }
  for (const std::int32_t partition : topic.partition_indexes) {
    if (is_unstable(topic.name, partition)) {
      out.partitions.push_back(unstable(partition));
      continue;
    }
    const CommittedOffset* offset =
        partitions == nullptr ? nullptr : find_partition(*partitions, partition);
    const bool usable = offset != nullptr && !of_another_topic(*offset, topic.topic_id);
    out.partitions.push_back(usable ? found(*offset) : no_offset(partition));
    if (usable) budget_.spend(offset->metadata_text().size());
  }
  return out;
}

}  // namespace

void fetch_offsets(const ShardView& view, const sdk::Request& request,
                   protocol::OffsetFetchRequest& message, sdk::Decision& out) {
  std::vector<FetchGroup> groups = groups_of(message, request.version());
  std::vector<FetchedGroup> answers;
  for (FetchGroup& group : groups) {
    answers.push_back(GroupFetch{view, request, group, message.require_stable}.run());
  }
  respond(fetched(std::move(answers), request.version()), request, out);
}

}  // namespace muster::offsets
