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

void create_topic_of(const CoordinatorKind& kind, Caller& caller, std::function<void(bool)> done) {
  protocol::CreateTopicsRequest create;
  create.timeout_ms = create_timeout_ms;
  auto& topic = create.topics.emplace_back();
  topic.name = kind.topic;
  topic.num_partitions = static_cast<std::int32_t>(kind.partitions);
  topic.replication_factor = -1;
  topic.configs.push_back({"cleanup.policy", kind.is_compacted ? "compact" : "delete"});
  if (!kind.is_compacted) topic.configs.push_back({"retention.ms", "-1"});
  topic.configs.push_back({"compression.type", "producer"});
  auto created = std::make_shared<CallReply>([then = std::move(done)](OwnedAnswer answer) {
    answer.join();
    then(topic_exists(answer.body));
  });
  caller.call(internal_call(create, create_topics_version), ReplyTo{std::move(created), 0});
}

}  // namespace muster::host
