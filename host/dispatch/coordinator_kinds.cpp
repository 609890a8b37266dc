#include "dispatch/coordinator_kinds.hpp"

#include "runtime/call_reply.hpp"
#include "runtime/kafka_error.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>

namespace muster::host {
namespace {

constexpr std::int16_t create_topics_version = 7;
constexpr std::int32_t create_timeout_ms = 10000;

// Whether the one topic of a CreateTopics exists now.
bool topic_exists(Bytes body) {
  const auto response =
      protocol::decode<protocol::CreateTopicsResponse>(body, create_topics_version);
  return response && response->topics.size() == 1 &&
         (response->topics[0].error_code == code_of(Error::none) ||
          response->topics[0].error_code == code_of(Error::topic_already_exists));
}

}  // namespace

CoordinatorKind group_coordinator(std::uint32_t shards) {
  return {group_key_type, "groups", shards, "__consumer_offsets", shards};
}

CoordinatorKind transaction_coordinator(std::uint32_t shards) {
  return {transaction_key_type, "transactions", shards, "__transaction_state", shards};
}

std::optional<CoordinatorKind> share_coordinator(std::uint32_t shards, const Options& options) {
  constexpr std::string_view partitions = "share.coordinator.state.topic.num.partitions";
  if (options.find(partitions) == nullptr) return std::nullopt;
  return CoordinatorKind{share_key_type, "groups", shards, "__share_group_state",
                         static_cast<std::uint32_t>(options.int64(partitions))};
}

void create_topic_of(const CoordinatorKind& kind, Caller& caller, std::function<void(bool)> done) {
  protocol::CreateTopicsRequest create;
  create.timeout_ms = create_timeout_ms;
  auto& topic = create.topics.emplace_back();
  topic.name = kind.topic;
  topic.num_partitions = static_cast<std::int32_t>(kind.partitions);
  topic.replication_factor = -1;
  // Updates of share state add up under one key: compaction would lose all but the last.
  const bool is_compacted = kind.key_type != share_key_type;
  topic.configs.push_back({"cleanup.policy", is_compacted ? "compact" : "delete"});
  if (!is_compacted) topic.configs.push_back({"retention.ms", "-1"});
  topic.configs.push_back({"compression.type", "producer"});
  InternalCall call{protocol::api::create_topics, create_topics_version, {}, {}, {}, {}};
  protocol::encode(create, create_topics_version, call.body);
  auto created = std::make_shared<CallReply>([then = std::move(done)](OwnedAnswer answer) {
    answer.join();
    then(topic_exists(answer.body));
  });
  caller.call(std::move(call), ReplyTo{std::move(created), 0});
}

}  // namespace muster::host
