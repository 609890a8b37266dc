#include "service/offsets_guard.hpp"

#include <algorithm>

#include <muster/protocol/codec.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/add_partitions_to_txn_request.hpp>
#include <muster/protocol/messages/add_partitions_to_txn_response.hpp>
#include <muster/protocol/messages/create_partitions_request.hpp>
#include <muster/protocol/messages/create_partitions_response.hpp>

namespace muster::gateway {
namespace {

constexpr std::string_view guarded_offsets_topic = "__consumer_offsets";

// After their next restart, the brokers would look for most keys in another partition.
std::optional<protocol::Buffer> refuse_internal_partitions(const sdk::Request& request) {
  const auto asked =
      protocol::decode<protocol::CreatePartitionsRequest>(request.body(), request.version());
  const auto is_internal = [](const auto& topic) {
    return topic.name == guarded_offsets_topic || topic.name == "__transaction_state" ||
           topic.name == "__share_group_state";
  };
  if (!asked || std::ranges::none_of(asked->topics, is_internal)) return std::nullopt;
  protocol::CreatePartitionsResponse response;
  for (const auto& topic : asked->topics) {
    const protocol::Error error = is_internal(topic) ? protocol::Error::invalid_topic_exception
                                                     : protocol::Error::operation_not_attempted;
    response.results.push_back(
        {topic.name, protocol::code(error),
         "The request adds partitions to an internal topic, whose number of partitions decides "
         "where each key is kept."});
  }
  return encode_message(response, request.version());
}

}  // namespace

std::optional<protocol::Buffer> OffsetsGuard::refusal(const sdk::Request& request) {
  switch (request.api_key()) {
    case protocol::AddPartitionsToTxnRequest::api_key: return refuse_local_offsets(request);
    case protocol::CreatePartitionsRequest::api_key: return refuse_internal_partitions(request);
    default: return std::nullopt;
  }
}

// A plugin that stores offsets in Muster makes this call. The upstream would write the marker to
// its own topic, so the offsets would stay pending forever, although the producer's commit
// succeeds.
std::optional<protocol::Buffer> OffsetsGuard::refuse_local_offsets(const sdk::Request& request) {
  if (request.connection() != 0) return std::nullopt;
  // Only the versions for brokers have `transactions`.
  const auto call =
      protocol::decode<protocol::AddPartitionsToTxnRequest>(request.body(), request.version());
  const auto adds_offsets = [](const auto& transaction) {
    return std::ranges::any_of(
        transaction.topics, [](const auto& topic) { return topic.name == guarded_offsets_topic; });
  };
  if (!call || std::ranges::none_of(call->transactions, adds_offsets)) return std::nullopt;

  if (refusal_log_.allows(host_.monotonic_us() / 1000)) {
    host_.error(
        "refused an offset commit in a transaction, because the upstream cannot complete offsets "
        "that are stored in Muster; bind org.muster.upstream-offsets instead of "
        "org.muster.offsets");
  }
  // Every client reports this error at once, and none retries it.
  protocol::AddPartitionsToTxnResponse response;
  response.error_code = protocol::code(protocol::Error::transactional_id_authorization_failed);
  return encode_message(response, request.version());
}

}  // namespace muster::gateway
