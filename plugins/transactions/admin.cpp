// DescribeTransactions, and one shard's part of ListTransactions.
#include <algorithm>

#include <muster/protocol/messages/describe_transactions_response.hpp>
#include <muster/sdk/text.hpp>
#include <patterns/pattern.hpp>

#include "apis.hpp"
#include "turn.hpp"

namespace muster::transactions {
namespace {

using protocol::ListTransactionsResponse;

// The input of the offload: the version, the pattern, and the response without the pattern.
protocol::Buffer pattern_input(std::string_view pattern, const ListTransactionsResponse& response,
                               std::int16_t version) {
  protocol::Buffer input;
  {
    protocol::Writer out{input};
    out.write_int16(version);
    out.write_string(pattern, true);
  }
  protocol::encode(response, version, input);
  return input;
}

void list_matching(Turn& turn, const Checks& checks, protocol::ListTransactionsRequest& filters,
                   ListTransactionsResponse& response) {
  std::ranges::sort(filters.state_filters);
  std::ranges::sort(filters.producer_id_filters);
  const auto passes = [](const auto& filter, const auto& value) {
    return filter.empty() || std::ranges::binary_search(filter, value);
  };
  for (const auto& [id, transaction] : turn.table.all()) {
    const std::string_view state = name_of(transaction.state);
    if (passes(filters.state_filters, state) &&
        passes(filters.producer_id_filters, transaction.producer.id) &&
        (filters.duration_filter < 0 ||
         turn.age_ms(transaction.started_ms) > filters.duration_filter) &&
        checks.may(sdk::Operation::describe, sdk::Resource::transactional_id, id)) {
      response.transaction_states.push_back({id, transaction.producer.id, state});
    }
  }
}

}  // namespace

void describe_transactions(Turn& turn, const sdk::Request& request) {
  const auto message = parsed<protocol::DescribeTransactionsRequest>(request);
  const Checks checks{turn.plugin, request};
  protocol::DescribeTransactionsResponse response;
  for (const std::string_view id : message.transactional_ids) {
    auto& described = response.transaction_states.emplace_back();
    described.transactional_id = id;
    described.error_code = code(checks.of_id(sdk::Operation::describe, id));
    if (described.error_code != 0) continue;
    const Transaction* transaction = turn.table.find(id);
    if (transaction == nullptr) {
      described.error_code = code(Error::transactional_id_not_found);
      continue;
    }
    described.transaction_state = name_of(transaction->state);
    described.transaction_timeout_ms = transaction->timeout_ms;
    described.transaction_start_time_ms = transaction->started_ms;
    described.producer_id = transaction->producer.id;
    described.producer_epoch = transaction->producer.epoch;
    for (const auto& [topic, numbers] : transaction->partitions) {
      if (checks.may(sdk::Operation::describe, sdk::Resource::topic, topic)) {
        described.topics.push_back({topic, numbers});
      }
    }
  }
  turn.out.respond(encode_message(response, request.version()));
}

void list_transactions(Turn& turn, const sdk::Request& request) {
  auto message = parsed<protocol::ListTransactionsRequest>(request);
  const std::int16_t version = request.version();
  const std::string_view pattern = message.transactional_id_pattern.value_or("");
  ListTransactionsResponse response = list_response(message);
  if (pattern.empty() || patterns::translate(pattern)) {
    list_matching(turn, Checks{turn.plugin, request}, message, response);
  } else {
    response.error_code = code(Error::invalid_regular_expression);
  }
  if (pattern.empty() || response.transaction_states.empty()) {
    return turn.out.respond(encode_message(response, version));
  }
  const std::uint64_t token = turn.next_token++;
  note_job(token, {Job::Kind::list, version, {}, pattern_input(pattern, response, version)},
           turn.out);
  turn.out.park(token);
  turn.out.offload(sdk::text("pattern ", token), token, "work/pattern");
}

void Transactions::work(const sdk::Work& work, sdk::BytesSink& out) const {
  protocol::Reader in{work.input};
  const std::int16_t version = in.read_int16();
  const patterns::Pattern pattern{in.read_string(true)};
  auto response = parsed<ListTransactionsResponse>(in.rest(), version);
  if (!pattern.compiled()) response.error_code = code(Error::invalid_regular_expression);
  std::erase_if(response.transaction_states,
                [&](const auto& listed) { return !pattern.matches(listed.transactional_id); });
  out.write(encode_message(response, version));
}

void on_pattern_matched(Turn& turn, std::uint64_t token, const sdk::TaskResult& result) {
  erase_job(token, turn.out);
  if (result.ok()) return turn.out.complete(token, result.bytes());
  ListTransactionsResponse failed;
  failed.error_code = code(Error::coordinator_not_available);
  turn.out.complete(token, encode_message(failed, turn.table.job(token).version));
}

}  // namespace muster::transactions
