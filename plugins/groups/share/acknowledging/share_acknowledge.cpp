#include "acknowledging/share_acknowledge.hpp"

#include <muster/protocol/codec.hpp>

#include <algorithm>
#include <vector>

#include "acknowledging/acknowledge.hpp"
#include "fetching/delivery_step.hpp"
#include "fetching/fetch_end.hpp"
#include "list_index.hpp"
#include "sessions/close_session.hpp"

namespace muster::share {
namespace {

using protocol::Error;

constexpr std::int16_t first_acknowledge_with_renew = 2;

protocol::Buffer body_of(const std::vector<PartitionResult>& results, std::int32_t lock_duration_ms,
                         std::int16_t version) {
  ShareAcknowledgeResponse response;
  response.acquisition_lock_timeout_ms = lock_duration_ms;
  ListIndex topics(response.responses,
                   &ShareAcknowledgeResponse::ShareAcknowledgeTopicResponse::topic_id);
  for (const PartitionResult& result : results) {
    auto topic = topics.find(result.id.topic_id);
    if (topic == response.responses.end()) {
      response.responses.push_back({result.id.topic_id, {}});
      topic = std::prev(response.responses.end());
    }
    auto& partition = topic->partitions.emplace_back();
    partition.partition_index = result.id.partition;
    partition.error_code = protocol::code(result.error);
    if (result.error != Error::none) partition.current_leader = {-1, -1};  // unknown
  }
  return encode_message(response, version);
}

}  // namespace

protocol::Buffer refuse_acknowledge(std::int16_t version, Error error) {
  ShareAcknowledgeResponse response;
  response.error_code = protocol::code(error);
  return encode_message(response, version);
}

void share_acknowledge(const DeliveryContext& context, const sdk::Request& request,
                       const ShareAcknowledgeRequest& message, sdk::Decision& decision) {
  const auto refuse = [&](Error error) {
    decision.respond(protocol::Bytes(refuse_acknowledge(request.version(), error)));
  };
  const Error error = check_request(message, request, context.host, context.settings);
  if (error == Error::unsupported_version) {
    drop_sessions(context, message.group_id.value_or(""), decision);
  }
  if (error != Error::none) return refuse(error);

  DeliveryStep step(context, *message.group_id, decision);
  step.client_id = request.client_id();
  const SessionId id{std::string(*message.member_id), request.node()};
  const std::int32_t epoch = message.share_session_epoch;
  const Session* session = step.group.find_session(id);
  if (const Error wrong = check_session(message, session); wrong != Error::none)
    return refuse(wrong);

  if (epoch == closing_epoch) {
    step.see_own_changes();
  } else {
    end_overtaken_fetches(step, id, request.connection());
    step.note(SessionMoved{id, next_session_epoch(epoch), {}, {}});
  }
  TopicChecks topics(request, context.host, context.metadata());
  const bool knows_renew = request.version() >= first_acknowledge_with_renew;
  const AcknowledgingMember who{id, {knows_renew, knows_renew && message.is_renew_ack}};
  const auto results = acknowledge(step, who, acknowledgements_of(message.topics), topics);
  if (epoch == closing_epoch) close_session(step, id, request.connection());
  step.finish();
  decision.respond(protocol::Bytes(
      body_of(results, context.settings.lock_duration_ms(step.group_id), request.version())));
}

}  // namespace muster::share
