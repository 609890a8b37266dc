#include "service/local_transactions.hpp"

#include <algorithm>

#include <muster/protocol/codec.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/add_partitions_to_txn_request.hpp>
#include <muster/protocol/messages/add_partitions_to_txn_response.hpp>

namespace muster::gateway {

std::optional<protocol::Buffer> LocalTransactions::refusal(const sdk::Request& request) {
  using Request = protocol::AddPartitionsToTxnRequest;
  if (request.api_key() != Request::api_key || request.connection() != 0) return std::nullopt;
  // Only the versions for brokers have `transactions`.
  const auto call = protocol::decode<Request>(request.body(), request.version());
  const auto adds_offsets = [](const auto& transaction) {
    return std::ranges::any_of(
        transaction.topics, [](const auto& topic) { return topic.name == "__consumer_offsets"; });
  };
  if (!call || std::ranges::none_of(call->transactions, adds_offsets)) return std::nullopt;

  constexpr std::int64_t log_pause_us = 30'000'000;
  if (const std::int64_t now_us = host_.monotonic_us(); now_us >= next_log_us_) {
    next_log_us_ = now_us + log_pause_us;
    host_.error(
        "refused an offset commit in a transaction, because the upstream cannot complete offsets "
        "that are stored in Muster; bind org.muster.upstream-offsets instead of "
        "org.muster.offsets");
  }
  // Every client reports this error at once, and none retries it.
  protocol::AddPartitionsToTxnResponse response;
  response.error_code = protocol::code(protocol::Error::transactional_id_authorization_failed);
  protocol::Buffer body;
  protocol::encode(response, request.version(), body);
  return body;
}

}  // namespace muster::gateway
