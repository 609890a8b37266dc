// The broker's side of transactions: verification, markers, and what readers see.
#include <gmock/gmock.h>

#include <muster/protocol/messages/delete_records_request.hpp>
#include <muster/protocol/messages/delete_records_response.hpp>
#include <muster/protocol/messages/describe_producers_request.hpp>
#include <muster/protocol/messages/describe_producers_response.hpp>
#include <muster/sdk/host.hpp>

#include <random>
#include <set>
#include <thread>

#include "transaction_fixture.hpp"

namespace muster::embedded::test::transactions_test {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;
using Offsets = std::vector<std::int64_t>;
using PartitionData = protocol::FetchResponse::PartitionData;

Offsets batches_in(const PartitionData& data) {
  Offsets offsets;
  for (const auto& one : protocol::Batches(*data.records)) offsets.push_back(one.base_offset());
  return offsets;
}

std::vector<std::pair<std::int64_t, std::int64_t>> aborted_in(const PartitionData& data) {
  std::vector<std::pair<std::int64_t, std::int64_t>> all;
  for (const auto& one : data.aborted_transactions.value()) {
    all.emplace_back(one.producer_id, one.first_offset);
  }
  return all;
}

// Adds the batches that a consumer gives to its application. It relies on the order of the aborted
// transactions. Returns its next position.
std::int64_t consume(const PartitionData& data, std::int64_t position, Offsets& seen) {
  const auto aborted = aborted_in(data);
  auto next = aborted.begin();
  std::set<std::int64_t> aborting;
  for (const auto& one : protocol::Batches(*data.records)) {
    for (; next != aborted.end() && next->second <= one.last_offset(); ++next) {
      aborting.insert(next->first);
    }
    if (one.is_control()) {
      aborting.erase(one.producer_id());
    } else if (!aborting.contains(one.producer_id())) {
      seen.push_back(one.base_offset());
    }
    position = one.next_offset();
  }
  return position;
}

class Transactions : public TransactionFixture {
 protected:
  std::vector<protocol::DescribeProducersResponse::ProducerState> producers() {
    protocol::DescribeProducersRequest request;
    request.topics.push_back({"t", {0}});
    const auto response = rig->ask<protocol::DescribeProducersResponse>(request, 0);
    return response->topics.at(0).partitions.at(0).active_producers;
  }
  std::shared_ptr<Pending> poll(std::int64_t offset, std::int32_t min_bytes = 1) {
    auto request = committed_from(offset);
    request.max_wait_ms = 600'000;
    request.min_bytes = min_bytes;
    return rig->send(request, 12, {.connection = 9});
  }
  Offsets consume_all(std::int32_t max_bytes) {
    Offsets seen;
    for (std::int64_t position = 0; position < stable_offset();) {
      auto request = committed_from(position);
      request.topics[0].partitions[0].partition_max_bytes = max_bytes;
      const std::int64_t next = consume(fetch(request), position, seen);
      if (next == position) throw std::runtime_error("the consumer is stuck");
      position = next;
    }
    return seen;
  }
};
INSTANTIATE_TEST_SUITE_P(On, Transactions, ::testing::Values("memory", "disk"),
                         [](const auto& test) { return test.param; });

// For what does not depend on the storage.
class CoordinatorCalls : public Transactions {};
INSTANTIATE_TEST_SUITE_P(On, CoordinatorCalls, ::testing::Values("memory"),
                         [](const auto& test) { return test.param; });
class StoredTransactions : public Transactions {};
INSTANTIATE_TEST_SUITE_P(On, StoredTransactions, ::testing::Values("disk"),
                         [](const auto& test) { return test.param; });

TEST_P(CoordinatorCalls, OneCallAddsThePartitionsOfARequestAndLaterBatchesNeedNone) {
  coordinator.holds = true;
  const Buffer records = transactional({7, 3, 0});
  auto request = request_of(records);
  request.topic_data[0].partition_data.push_back({1, Bytes(records)});
  const auto first = rig->send(request, 12);
  const auto call = coordinator.next();
  const auto asked = call.transaction();
  EXPECT_EQ(asked.transactional_id, "tx");
  EXPECT_EQ(asked.producer_id, 7);
  EXPECT_EQ(asked.producer_epoch, 3);
  EXPECT_FALSE(asked.verify_only);
  EXPECT_THAT(asked.topics.at(0).partitions, ElementsAre(0, 1));
  EXPECT_EQ(end_offset(), 0);
  call.respond(Error::none);
  EXPECT_EQ(BrokerRig::decoded<protocol::ProduceResponse>(first, 12)->responses.at(0).name, "t");
  EXPECT_EQ(error_of(first), Error::none);

  const auto second = send({7, 3, 1});
  EXPECT_EQ(second->outcome(), Outcome::body);
  EXPECT_EQ(result_of(second).base_offset, 1);
  EXPECT_EQ(coordinator.calls, 1);
}

TEST_P(CoordinatorCalls, BeforeVersion12ThePartitionIsOnlyVerified) {
  produce(*rig, "t", batch());  // From here on, a producer may begin with any sequence.
  coordinator.holds = true;
  const auto pending = send({7, 0, 5}, 11);
  const auto call = coordinator.next();
  EXPECT_TRUE(call.transaction().verify_only);
  call.respond(Error::none);
  EXPECT_EQ(error_of(pending, 11), Error::none);
}

TEST_P(CoordinatorCalls, ErrorsBecomeOnesThatProducersExpect) {
  const std::tuple<Error, std::int16_t, Error> cases[] = {
      {Error::transaction_abortable, 11, Error::transaction_abortable},
      {Error::transaction_abortable, 10, Error::invalid_txn_state},
      {Error::producer_fenced, 12, Error::invalid_producer_epoch},
      {Error::invalid_producer_id_mapping, 12, Error::invalid_producer_id_mapping},
      {Error::coordinator_load_in_progress, 12, Error::not_enough_replicas},
      {Error::coordinator_not_available, 12, Error::not_enough_replicas},
      {Error::not_coordinator, 12, Error::not_enough_replicas},
      {Error::concurrent_transactions, 12, Error::concurrent_transactions},
      {Error::concurrent_transactions, 11, Error::not_enough_replicas}};
  for (const auto& [given, version, expected] : cases) {
    coordinator.result = given;
    EXPECT_EQ(write({7, 0, 0}, version), expected) << code(given) << " in version " << version;
  }
  EXPECT_EQ(end_offset(), 0);
  coordinator.result = Error::none;
  EXPECT_EQ(write({7, 0, 0}), Error::none);
}

TEST_P(CoordinatorCalls, ConcurrentTransactionsIsRetriedByTheBroker) {
  coordinator.result = Error::concurrent_transactions;
  EXPECT_EQ(write({7, 0, 0}), Error::concurrent_transactions);
  EXPECT_EQ(coordinator.calls, 6);

  coordinator.holds = true;
  const auto pending = send({7, 0, 0});
  coordinator.next().respond(Error::concurrent_transactions);
  coordinator.next().respond(Error::none);
  EXPECT_EQ(error_of(pending), Error::none);
}

TEST_P(CoordinatorCalls, RequestsOfAConnectionKeepTheirOrderAndOthersPass) {
  coordinator.holds = true;
  const auto first = send({7, 0, 0});
  const auto second = send({7, 0, 1});
  const auto plain = rig->send(produce_request("t", batch()), 12);
  const auto other = rig->send(produce_request("t", batch()), 12, {.connection = 1 + 1024});
  EXPECT_EQ(result_of(other).base_offset, 0);
  EXPECT_EQ(plain->outcome(), Outcome::waiting);
  coordinator.next().respond(Error::none);
  EXPECT_EQ(result_of(first).base_offset, 1);
  EXPECT_EQ(result_of(second).base_offset, 2);
  EXPECT_EQ(result_of(plain).base_offset, 3);
  EXPECT_EQ(coordinator.calls, 1);
}

TEST_P(CoordinatorCalls, ALaterBatchCannotOvertakeOneThatWillBeRetried) {
  produce(*rig, "t", batch());  // From here on, a producer may begin with any sequence.
  coordinator.holds = true;
  const auto first = send({7, 0, 4}, 11);
  const auto second = send({7, 0, 5}, 11);
  coordinator.next().fail();
  coordinator.next().respond(Error::none);
  EXPECT_EQ(error_of(first, 11), Error::not_enough_replicas);
  EXPECT_EQ(error_of(second, 11), Error::out_of_order_sequence_number);
  coordinator.holds = false;
  EXPECT_EQ(write({7, 0, 4}, 11), Error::none);
  EXPECT_EQ(write({7, 0, 5}, 11), Error::none);
}

TEST_P(CoordinatorCalls, AMarkerDuringTheCallRefusesTheBatchAndARetryStartsOver) {
  coordinator.holds = true;
  const auto late = send({7, 0, 0}, 11);
  EXPECT_EQ(mark({.epoch = 0, .commit = false, .transaction_version = 1}), Error::none);
  coordinator.next().respond(Error::none);
  EXPECT_EQ(error_of(late, 11), Error::invalid_txn_state);
  EXPECT_EQ(stable_offset(), end_offset());

  const auto fenced = send({7, 0, 0});
  EXPECT_EQ(mark({.epoch = 1, .commit = false}), Error::none);
  coordinator.next().respond(Error::none);
  EXPECT_EQ(error_of(fenced), Error::invalid_producer_epoch);

  coordinator.holds = false;
  EXPECT_EQ(write({7, 1, 0}), Error::none);
  EXPECT_EQ(coordinator.calls, 3);
}

TEST_P(CoordinatorCalls, TheMarkerOfThePreviousTransactionDoesNotRefuseTheNextOne) {
  EXPECT_EQ(write({7, 0, 0}), Error::none);
  coordinator.holds = true;
  const auto next = send({7, 1, 0});
  EXPECT_EQ(mark({.epoch = 1}), Error::none);
  coordinator.next().respond(Error::none);
  EXPECT_EQ(result_of(next).base_offset, 2);
  EXPECT_EQ(stable_offset(), 2);
}

TEST_P(CoordinatorCalls, ARequestWaitsNoLongerThanItsTimeout) {
  coordinator.holds = true;
  const Buffer records = transactional({7, 0, 0});
  auto request = request_of(records);
  request.timeout_ms = 0;
  EXPECT_EQ(error_of(rig->send(request, 12)), Error::not_enough_replicas);
  coordinator.next().respond(Error::none);
  EXPECT_EQ(produce(*rig, "t", batch()).base_offset, 0);
}

TEST_P(CoordinatorCalls, WaitingRequestsAreDroppedWithTheirConnection) {
  coordinator.holds = true;
  const auto first = send({7, 0, 0});
  const auto second = send({7, 0, 1});
  rig->gone(1);
  EXPECT_EQ(first->outcome(), Outcome::closed);
  EXPECT_EQ(second->outcome(), Outcome::closed);
  coordinator.next().respond(Error::none);
  EXPECT_EQ(end_offset(), 0);
}

TEST_P(CoordinatorCalls, AnInvalidBatchAddsNoPartition) {
  Buffer damaged = transactional({7, 0, 0});
  damaged.back() ^= 1U;
  EXPECT_EQ(error_of(rig->send(request_of(damaged), 12)), Error::corrupt_message);
  EXPECT_EQ(write({}), Error::invalid_producer_id_mapping);
  EXPECT_EQ(coordinator.calls, 0);
}

TEST_P(Transactions, InVersion2EachTransactionHasItsOwnEpochAndStartsAtSequence0) {
  EXPECT_EQ(write({7, 0, 3}), Error::out_of_order_sequence_number);
  EXPECT_EQ(write({7, 0, 0}), Error::none);
  EXPECT_EQ(mark({.epoch = 1}), Error::none);
  const int calls = coordinator.calls;
  EXPECT_EQ(write({7, 0, 1}), Error::invalid_producer_epoch);
  EXPECT_EQ(coordinator.calls, calls);
  EXPECT_EQ(write({7, 1, 1}), Error::out_of_order_sequence_number);
  EXPECT_EQ(write({7, 1, 0}), Error::none);
}

TEST_P(Transactions, InVersion1SequencesContinueAndARepeatOpensNothing) {
  EXPECT_EQ(write({7, 0, 0}, 11), Error::none);
  EXPECT_EQ(mark({.epoch = 0}, 1), Error::none);
  EXPECT_EQ(result_of(send({7, 0, 0}, 11), 11).base_offset, 0);
  EXPECT_EQ(stable_offset(), 2);
  EXPECT_EQ(result_of(send({7, 0, 1}, 11), 11).base_offset, 2);
  EXPECT_EQ(coordinator.calls, 2);
}

TEST_P(Transactions, APlainBatchInsideATransactionIsRefused) {
  EXPECT_EQ(write({7, 0, 0}), Error::none);
  EXPECT_EQ(produce(*rig, "t", batch(1, {7, 0, 1})).error_code, code(Error::invalid_txn_state));
}

TEST_P(Transactions, AMarkerIsKafkasControlBatch) {
  produce(*rig, "t", batch(100));
  EXPECT_EQ(mark({.epoch = 3, .coordinator_epoch = 9}), Error::none);
  const Bytes stored = *fetch(committed_from(100)).records;
  EXPECT_EQ(Buffer(stored.begin(), stored.end()),
            from_hex("0000000000000064000000420000000002159354790030000000000000018bcfe56800000001"
                     "8bcfe5680000000000000000070003ffffffff000000012000000008000000010c0000000000"
                     "0900"));
}

TEST_P(Transactions, MarkersAreFencedByBothEpochs) {
  EXPECT_EQ(mark({.epoch = 4, .commit = false, .coordinator_epoch = 2}), Error::none);
  EXPECT_THAT(aborted_in(fetch(committed_from(0))), IsEmpty());
  EXPECT_EQ(write({7, 3, 0}), Error::invalid_producer_epoch);
  EXPECT_EQ(mark({.epoch = 4, .commit = false, .coordinator_epoch = 2}), Error::none);
  EXPECT_EQ(mark({.epoch = 3, .coordinator_epoch = 2}), Error::invalid_producer_epoch);
  EXPECT_EQ(mark({.epoch = 5, .coordinator_epoch = 1}), Error::transaction_coordinator_fenced);
  // A late repeat must not end the next transaction.
  EXPECT_EQ(write({7, 4, 0}), Error::none);
  EXPECT_EQ(mark({.epoch = 4, .coordinator_epoch = 2}), Error::invalid_producer_epoch);
  EXPECT_EQ(stable_offset(), 2);
  // An admin client aborts with the producer's own epoch.
  EXPECT_EQ(mark({.epoch = 4, .commit = false, .coordinator_epoch = 2}, 1), Error::none);
  EXPECT_EQ(stable_offset(), 4);
}

TEST_P(Transactions, MarkersNeedAPartitionAProducerAndARight) {
  auto request = markers_of({});
  request.markers[0].topics = {{"t", {2}}, {"other", {0}}};
  const auto response = rig->ask<protocol::WriteTxnMarkersResponse>(request, 2);
  ASSERT_EQ(response->markers.at(0).topics.size(), 2U);
  for (const auto& topic : response->markers[0].topics) {
    EXPECT_EQ(topic.partitions.at(0).error_code, code(Error::unknown_topic_or_partition));
  }
  EXPECT_EQ(mark({.producer_id = -1}), Error::invalid_request);

  const auto denial = [](sdk::Operation operation) {
    return Denial{std::to_underlying(operation), std::to_underlying(sdk::Resource::cluster), "*"};
  };
  for (const auto operation : {sdk::Operation::alter, sdk::Operation::cluster_action}) {
    rig->host.denials = {denial(operation)};
    EXPECT_EQ(mark({}), Error::none);
  }
  rig->host.denials.push_back(denial(sdk::Operation::alter));
  EXPECT_EQ(mark({}), Error::cluster_authorization_failed);
  EXPECT_EQ(end_offset(), 2);
}

TEST_P(Transactions, ReadCommittedStopsAtTheOldestOpenTransaction) {
  produce(*rig, "t", batch());
  write({7, 0, 0});
  write({8, 0, 0});
  produce(*rig, "t", batch_at({start_ms + 5}));
  const Fetched committed = fetch(committed_from(0));
  EXPECT_THAT(batches_in(committed), ElementsAre(0));
  EXPECT_EQ(committed.last_stable_offset, 1);
  EXPECT_EQ(committed.high_watermark, 4);
  EXPECT_EQ(fetch(committed_from(3)).error_code, 0);
  EXPECT_THAT(batches_in(fetch(committed_from(3))), IsEmpty());
  const Fetched all = fetch(fetch_request("t", 0));
  EXPECT_THAT(batches_in(all), ElementsAre(0, 1, 2, 3));
  EXPECT_EQ(all.last_stable_offset, 1);
  EXPECT_EQ(stable_offset(), 1);
  EXPECT_EQ(committed_offset_at(start_ms), 0);
  EXPECT_EQ(committed_offset_at(start_ms + 5), -1);
  EXPECT_EQ(committed_offset_at(-3), -1);

  mark({.producer_id = 7});
  EXPECT_EQ(stable_offset(), 2);
  mark({.producer_id = 8});
  EXPECT_EQ(stable_offset(), 6);
  EXPECT_EQ(committed_offset_at(start_ms + 5), 3);
}

TEST_P(Transactions, AbortedTransactionsAreListedByFirstOffset) {
  write({7, 0, 0});
  write({8, 0, 0});
  mark({.producer_id = 8, .commit = false});
  write({8, 1, 0});
  mark({.producer_id = 8, .epoch = 2, .commit = false});
  mark({.producer_id = 7, .commit = false});
  EXPECT_THAT(aborted_in(fetch(committed_from(0))),
              ElementsAre(Pair(7, 0), Pair(8, 1), Pair(8, 3)));
  EXPECT_THAT(aborted_in(fetch(committed_from(3))), ElementsAre(Pair(7, 0), Pair(8, 3)));
  EXPECT_FALSE(fetch(fetch_request("t", 0)).aborted_transactions.has_value());
}

TEST_P(Transactions, AReaderThatIsFarBehindGetsOnlyTheAbortedTransactionsThatItReads) {
  for (std::int16_t epoch = 0; epoch < 20; ++epoch) {
    ASSERT_EQ(error_of(rig->send(request_of(transactional({7, epoch, 0}, 100)), 12)), Error::none);
    mark({.epoch = static_cast<std::int16_t>(epoch + 1), .commit = false});
  }
  auto request = committed_from(0);
  request.max_bytes = 1;
  EXPECT_THAT(aborted_in(fetch(request)), ElementsAre(Pair(7, 0)));
  EXPECT_THAT(consume_all(3000), IsEmpty());
}

TEST_P(Transactions, ALongPollEndsWhenTheStableOffsetMoves) {
  rig->send(request_of(transactional({7, 0, 0}, 100)), 12)->wait();
  // The marker alone is smaller than min_bytes.
  const auto waiting = poll(0, 1000);
  write({8, 0, 0});
  mark({.producer_id = 8});
  produce(*rig, "t", batch(100));
  EXPECT_EQ(waiting->outcome(), Outcome::waiting);
  mark({.producer_id = 7});
  ASSERT_EQ(waiting->outcome(), Outcome::body);
  EXPECT_THAT(batches_in(fetched(waiting)), ElementsAre(0, 100, 101, 102, 202));

  const auto next = poll(203);
  produce(*rig, "t", batch());
  EXPECT_EQ(next->outcome(), Outcome::body);
}

TEST_P(Transactions, ALongPollGetsAllPartitionsThatOneRequestCommits) {
  const Buffer records = transactional({7, 0, 0});
  auto both = request_of(records);
  both.topic_data.push_back(produce_request("t", records, 1).topic_data[0]);
  rig->send(both, 12)->wait();
  auto request = committed_from(0);
  request.max_wait_ms = 3'600'000;
  request.topics[0].partitions.push_back(request.topics[0].partitions[0]);
  request.topics[0].partitions[1].partition = 1;
  const auto waiting = rig->send(request, 12);
  auto markers = markers_of({});
  markers.markers[0].topics = {{"t", {0, 1}}};

  rig->ask<protocol::WriteTxnMarkersResponse>(markers, 2);

  ASSERT_EQ(waiting->outcome(), Outcome::body);
  const auto response = BrokerRig::decoded<protocol::FetchResponse>(waiting, 12);
  EXPECT_EQ(response->responses.at(0).partitions.at(0).last_stable_offset, 2);
  EXPECT_EQ(response->responses.at(0).partitions.at(1).last_stable_offset, 2);
}

TEST_P(Transactions, ASessionGetsTheRecordsOnceTheyAreStable) {
  write({7, 0, 0});
  auto request = committed_from(0);
  request.session_epoch = 0;
  request.session_id = rig->ask<protocol::FetchResponse>(request, 12)->session_id;
  request.topics.clear();
  request.session_epoch = 1;
  const auto unchanged = rig->ask<protocol::FetchResponse>(request, 12);
  EXPECT_EQ(unchanged->error_code, 0);
  EXPECT_TRUE(unchanged->responses.empty());
  mark({.commit = false});
  request.session_epoch = 2;
  const Fetched data = fetch(request);
  EXPECT_EQ(data.last_stable_offset, 2);
  EXPECT_THAT(aborted_in(data), ElementsAre(Pair(7, 0)));
}

TEST_P(Transactions, DescribeProducersShowsTheOpenTransactionAndTheLastMarker) {
  produce(*rig, "t", batch(3));
  write({7, 0, 0});
  EXPECT_THAT(producers(), ElementsAre(::testing::FieldsAre(7, 0, 0, start_ms, -1, 3)));
  rig->host.now_ms += 50;
  mark({.coordinator_epoch = 4});
  EXPECT_THAT(producers(), ElementsAre(::testing::FieldsAre(7, 1, -1, start_ms + 50, 4, -1)));
}

TEST_P(Transactions, AProducerWithAnOpenTransactionDoesNotExpire) {
  write({7, 0, 0});
  write({8, 0, 0});
  mark({.producer_id = 8});
  rig->host.now_ms += 2 * 86'400'000;
  ASSERT_EQ(producers().size(), 1U);
  EXPECT_EQ(producers()[0].producer_id, 7);
  EXPECT_EQ(stable_offset(), 0);
}

TEST_P(Transactions, DeletedRecordsLeaveTheRestOfTheirTransactionOpenOrAborted) {
  for (int sequence = 0; sequence < 3; ++sequence) write({7, 0, sequence});
  protocol::DeleteRecordsRequest request;
  request.topics.push_back({"t", {{0, 2}}});
  rig->ask<protocol::DeleteRecordsResponse>(request, 2);
  EXPECT_EQ(stable_offset(), 2);
  EXPECT_THAT(batches_in(fetch(committed_from(2))), IsEmpty());
  mark({.commit = false});
  Offsets seen;
  EXPECT_EQ(consume(fetch(committed_from(2)), 2, seen), 4);
  EXPECT_THAT(seen, IsEmpty());
}

TEST_P(StoredTransactions, ATransactionStaysOpenWhenRetentionTakesAllItsRecords) {
  write({7, 0, 0});
  start("1");
  rig->host.now_ms += 8 * 86'400'000;
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  while (list_offset(*rig, "t", -2).offset == 0) {
    ASSERT_LT(std::chrono::steady_clock::now(), deadline);
    std::this_thread::yield();
  }
  EXPECT_EQ(produce(*rig, "t", batch_at({rig->host.now_ms})).base_offset, 1);
  EXPECT_EQ(stable_offset(), 1);
  mark({.commit = false});
  EXPECT_THAT(aborted_in(fetch(committed_from(1))), ElementsAre(Pair(7, 0)));
}

TEST_P(StoredTransactions, AnEmptiedPartitionKeepsItsProducersAcrossRestarts) {
  write({7, 0, 0});
  write({8, 0, 0});
  mark({.producer_id = 8});
  produce(*rig, "t", batch(1, {9, 0, 0}));
  protocol::DeleteRecordsRequest request;
  request.topics.push_back({"t", {{0, 4}}});
  rig->ask<protocol::DeleteRecordsResponse>(request, 2);
  const auto before = producers();
  ASSERT_EQ(before.size(), 3U);
  start();
  start();
  EXPECT_EQ(producers(), before);
  EXPECT_EQ(produce(*rig, "t", batch(1, {9, 0, 0})).base_offset, 3) << "a retry is recognized";
  EXPECT_EQ(write({8, 0, 1}), Error::invalid_producer_epoch);
  EXPECT_EQ(write({7, 0, 1}), Error::none);
  start();
  EXPECT_EQ(stable_offset(), 4);
  mark({.commit = false});
  EXPECT_THAT(aborted_in(fetch(committed_from(4))), ElementsAre(Pair(7, 0)));
}

// On disk, the broker is also restarted now and then.
TEST_P(Transactions, AConsumerSeesExactlyTheCommittedRecordsOfARandomHistory) {
  struct Writer {
    Producer producer;
    Offsets open;
  };
  std::vector<Writer> writers(4);
  for (std::int64_t id = 0; Writer& writer : writers) writer.producer = {id++, 0, 0};
  std::set<std::int64_t> committed;
  std::mt19937 random(21);
  for (int step = 1; step <= 1500; ++step) {
    auto& [producer, open] = writers[random() % writers.size()];
    const bool bumps = producer.id % 2 == 0;
    const std::int16_t version = bumps ? 12 : 11;
    const auto action = random() % 8;
    if (action == 0) {
      committed.insert(produce(*rig, "t", batch(2)).base_offset);
    } else if (action < 6) {
      const Produced result = result_of(send(producer, version), version);
      ASSERT_EQ(result.error_code, 0) << step;
      open.push_back(result.base_offset);
      ++producer.sequence;
    } else {
      if (bumps) producer = {producer.id, static_cast<std::int16_t>(producer.epoch + 1), 0};
      ASSERT_EQ(mark({producer.id, producer.epoch, action == 6}, bumps ? 2 : 1), Error::none);
      if (action == 6) committed.insert(open.begin(), open.end());
      open.clear();
    }
    if (step % 300 != 0) continue;
    const auto before = producers();
    if (std::string_view(GetParam()) == "disk") start();
    ASSERT_EQ(producers(), before) << step;
    std::int64_t stable = end_offset();
    for (const Writer& writer : writers) {
      if (!writer.open.empty()) stable = std::min(stable, writer.open.front());
    }
    ASSERT_EQ(stable_offset(), stable) << step;
    ASSERT_EQ(consume_all(static_cast<std::int32_t>(1 + random() % 5000)),
              Offsets(committed.begin(), committed.lower_bound(stable)))
        << step;
  }
}

TEST_P(Transactions, AConsumerBesideRunningProducersNeverSeesAnAbortedRecord) {
  constexpr std::int16_t rounds = 100;
  const auto run = [&](std::int64_t id, Offsets& committed) {
    const Caller caller{.connection = static_cast<std::uint64_t>(id)};
    for (std::int16_t epoch = 0; epoch < rounds; ++epoch) {
      const auto first = rig->send(request_of(transactional({id, epoch, 0})), 12, caller);
      const auto second = rig->send(request_of(transactional({id, epoch, 1})), 12, caller);
      const Offsets written{result_of(first).base_offset, result_of(second).base_offset};
      const bool commit = epoch % 3 != 0;
      if (commit) committed.insert(committed.end(), written.begin(), written.end());
      EXPECT_EQ(mark({id, static_cast<std::int16_t>(epoch + 1), commit}), Error::none);
    }
  };
  Offsets expected;
  Offsets others;
  Offsets seen;
  {
    const std::jthread one(run, 1, std::ref(expected));
    const std::jthread two(run, 2, std::ref(others));
    for (std::int64_t position = 0; position < std::int64_t{2} * 3 * rounds;) {
      position = consume(fetched(poll(position)), position, seen);
    }
  }
  expected.insert(expected.end(), others.begin(), others.end());
  std::ranges::sort(expected);
  EXPECT_EQ(seen, expected);
}

}  // namespace muster::embedded::test::transactions_test
