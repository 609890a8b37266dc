// The test suite that coordinator_test.cpp and requests_test.cpp share.
#pragma once

#include <gmock/gmock.h>

#include <muster/protocol/messages/add_offsets_to_txn_request.hpp>
#include <muster/protocol/messages/add_offsets_to_txn_response.hpp>
#include <muster/protocol/messages/list_transactions_request.hpp>
#include <muster/protocol/messages/list_transactions_response.hpp>

#include "fixture.hpp"

namespace muster::transactions_test::coordinator_test {

using protocol::EndTxnResponse;
using protocol::InitProducerIdResponse;
using protocol::ListTransactionsRequest;
using protocol::ListTransactionsResponse;
using protocol::TransactionLogValue;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr bool commit = true;
constexpr bool abort = false;
// Kafka's numbers of ACL operations and resource types.
constexpr int read_acl = 3, write_acl = 4, describe_acl = 8, cluster_action_acl = 9;
constexpr int topic_type = 2, group_type = 3, cluster_type = 4, id_type = 5;

class Coordinator : public ::testing::Test, public Fixture {
 protected:
  // Returns producer 100 with epoch 0, which has added orders-0.
  Grant begin(std::int16_t version = 5) {
    const Grant producer = init();
    EXPECT_EQ(add(producer, version), Error::none);
    return producer;
  }
  Grant restart_at_epoch(std::int16_t epoch) {
    TransactionLogValue value;
    value.producer_id = 7;
    value.producer_epoch = epoch;
    value.transaction_timeout_ms = 60'000;
    value.transaction_last_update_timestamp_ms = host.now_ms;
    restart_with(value);
    return {7, epoch};
  }
  void refuse_markers(Error error) {
    on_marker = [error](const Marker&) { return error; };
  }
  Error add_offsets(Grant as, std::string_view group, std::int16_t version = 4) {
    const protocol::AddOffsetsToTxnRequest request{"tx", as.id, as.epoch, group};
    const Buffer body = send(spec_of(request, version)).value();
    return static_cast<Error>(read<protocol::AddOffsetsToTxnResponse>(body, version).error_code);
  }
  TransactionLogValue value_at(std::size_t index) {
    return protocol::decode_value<TransactionLogValue>(values.at(index)).value();
  }
  std::vector<int> stored_states() {
    std::vector<int> states(values.size());
    for (std::size_t i = 0; i < values.size(); ++i) states[i] = value_at(i).transaction_status;
    return states;
  }

  ListTransactionsResponse list(const ListTransactionsRequest& request) {
    const Outcome outcome = decide(spec_of(request, 2));
    if (outcome.response) return read<ListTransactionsResponse>(*outcome.response, 2);
    const testing::Offload& task = outcome.offloads.at(0);
    testing::ByteCollector input;
    testing::ByteCollector output;
    testing::ErrorText error;
    muster_input_sink sink{};
    sink.struct_size = sizeof sink;
    sink.self = input.table()->self;
    sink.bytes = input.table()->bytes;
    EXPECT_EQ(task_input(task, &sink), MUSTER_OK);
    const muster_code code =
        table()->work(self(), testing::to_str(task.kind), testing::to_bytes(input.bytes),
                      output.table(), error.table());
    const Outcome done = on_task(task, code, testing::to_bytes(output.bytes));
    EXPECT_EQ(done.completions.at(0).token, outcome.parks.at(0).token);
    return read<ListTransactionsResponse>(done.completions.at(0).body, 2);
  }
  std::vector<std::string_view> listed(const ListTransactionsRequest& request) {
    std::vector<std::string_view> ids;
    for (const auto& entry : list(request).transaction_states) {
      ids.push_back(entry.transactional_id);
    }
    return ids;
  }
};

}  // namespace muster::transactions_test::coordinator_test
