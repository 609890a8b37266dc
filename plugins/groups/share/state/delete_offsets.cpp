// DeleteShareGroupOffsets. [shard]
#include "state/delete_offsets.hpp"

#include <muster/protocol/codec.hpp>

#include <algorithm>

#include "list_index.hpp"
#include "state/error_text.hpp"

namespace muster::share {
namespace {

using protocol::Error;

// Whether the group has, or had, state of the topic. It is forgotten in `writes`.
bool forget(const KnownGroup& group, const sdk::Topic& topic, StateWrites& writes) {
  const protocol::Uuid id{topic.id().bytes};
  const auto known = std::ranges::find(group.initialized, id, &KnownTopic::id);
  if (known != group.initialized.end()) {
    for (const std::int32_t partition : known->partitions) {
      writes.remove(TopicPartition{id, partition});
    }
    return true;
  }
  if (std::ranges::find(group.deleting, id) == group.deleting.end()) return false;
  const auto count = static_cast<std::int32_t>(topic.partition_count());
  for (std::int32_t partition = 0; partition < count; ++partition) {
    writes.remove(TopicPartition{id, partition});
  }
  return true;
}

}  // namespace

Deletion delete_offsets(const StateContext& context, const sdk::Request& request,
                        const DeleteOffsetsRequest& message, const KnownGroup& group) {
  const sdk::Principal who{request.principal(), request.client_host()};
  Deletion deletion{{}, context.writes(message.group_id), {}};
  DeleteOffsetsResponse response;
  ListIndex deleted(deletion.topics);
  for (const auto& asked : message.topics) {
    auto& out = response.responses.emplace_back();
    out.topic_name = asked.topic_name;
    const auto topic = context.metadata.by_name(asked.topic_name);
    if (!context.host.allowed(who, sdk::Operation::read, sdk::Resource::topic, asked.topic_name)) {
      set_error(out, Error::topic_authorization_failed);
    } else if (!topic) {
      set_error(out, Error::unknown_topic_or_partition);
    } else if (!deleted.contains(protocol::Uuid{topic->id().bytes}) &&
               !forget(group, *topic, deletion.writes)) {
      set_error(out, Error::unknown_topic_or_partition);
      out.error_message = "The group has no offsets for this topic.";
    } else {
      out.topic_id = protocol::Uuid{topic->id().bytes};
      deletion.topics.push_back(out.topic_id);
    }
  }
  protocol::encode(response, request.version(), deletion.answer);
  return deletion;
}

}  // namespace muster::share
