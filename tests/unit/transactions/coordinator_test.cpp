// The transaction coordinator's rules, request by request.
#include "coordinator_fixture.hpp"
#include "support/retriable_errors.hpp"

namespace muster::transactions_test::coordinator_test {

TEST_F(Coordinator, InitWithoutTransactionalIdGoesToTheBroker) {
  const auto spec = spec_of(protocol::InitProducerIdRequest{std::nullopt}, 5);
  const testing::Routed routed = route(spec);
  ASSERT_EQ(routed.parts.size(), 1U);
  EXPECT_EQ(routed.parts[0].scope, MUSTER_SCOPE_BROKER);
  EXPECT_EQ(routed.parts[0].body, spec.body);
}

TEST_F(Coordinator, InitChecksItsFields) {
  EXPECT_EQ(init({}, ""), refused(Error::invalid_request));
  EXPECT_EQ(init({5, -1}), refused(Error::invalid_request));
  EXPECT_EQ(init({-1, 5}), refused(Error::invalid_request));
  EXPECT_EQ(init({}, "tx", 0), refused(Error::invalid_transaction_timeout));
  EXPECT_EQ(init({}, "tx", 900'001), refused(Error::invalid_transaction_timeout));
  EXPECT_THAT(values, IsEmpty());
  EXPECT_EQ(init({}, "tx", 900'000), (Grant{100, 0}));
}

TEST_F(Coordinator, InitBumpsTheEpochAndRecognizesItsRetry) {
  EXPECT_EQ(init(), (Grant{100, 0}));
  EXPECT_EQ(init(), (Grant{100, 1}));
  EXPECT_EQ(init({100, 0}), refused(Error::producer_fenced));
  EXPECT_EQ(init({100, 1}), (Grant{100, 2}));
  EXPECT_EQ(init({100, 1}), (Grant{100, 2}));
  EXPECT_EQ(init({100, 0}), refused(Error::producer_fenced));
  EXPECT_EQ(init({100, 0}, "tx", 1, 3), refused(Error::invalid_producer_epoch));
  EXPECT_EQ(init({101, 2}), refused(Error::producer_fenced));
  EXPECT_EQ(init({}, "other"), (Grant{101, 0}));
}

TEST_F(Coordinator, TwoFirstInitsAtOnceShareOneProducerId) {
  holds_calls = true;
  EXPECT_FALSE(send(init_spec()));
  const std::uint64_t first = parked;
  EXPECT_FALSE(send(init_spec()));
  serve();
  serve();
  EXPECT_EQ(grant<InitProducerIdResponse>(completions.at(first)), (Grant{100, 0}));
  EXPECT_EQ(grant<InitProducerIdResponse>(completions.at(parked)), (Grant{100, 1}));
}

TEST_F(Coordinator, InitRecognizesItsRetryAfterAReload) {
  for (const char* level : {"2", "0"}) {
    options.set("transaction.version", level);
    for (const std::int16_t epoch : {std::int16_t{3}, std::int16_t{32'766}}) {
      const Grant old = restart_at_epoch(epoch);
      const Grant bumped = init(old);
      ASSERT_EQ(bumped.error, Error::none);
      // The last tagged field: tag 4, of two bytes.
      EXPECT_THAT(Buffer(values.back().end() - 4, values.back().end()),
                  ElementsAre(4, 2, epoch >> 8, epoch & 0xff));
      restart();
      EXPECT_EQ(init(old), bumped);
      init();
      restart();
      EXPECT_EQ(init(bumped), refused(Error::producer_fenced));
    }
  }
}

TEST_F(Coordinator, InitIsRetriableWhenTheBrokerGivesNoId) {
  holds_calls = true;
  EXPECT_FALSE(send(init_spec()));
  serve(Error::request_timed_out);
  EXPECT_EQ(grant<InitProducerIdResponse>(completions.at(parked)),
            refused(Error::coordinator_load_in_progress));
  EXPECT_THAT(values, IsEmpty());
}

TEST_F(Coordinator, InitRotatesAnExhaustedProducerId) {
  const Grant old = restart_at_epoch(32'766);
  EXPECT_EQ(init(old), (Grant{100, 0}));
  EXPECT_EQ(init(old), (Grant{100, 0}));
  EXPECT_EQ(init(old), (Grant{100, 0}));
  EXPECT_EQ(init({7, 32'765}), refused(Error::producer_fenced));
  restart_at_epoch(32'765);
  EXPECT_EQ(init(), (Grant{7, 32'766}));
  EXPECT_EQ(init(), (Grant{101, 0}));
}

TEST_F(Coordinator, InitAbortsAnOngoingTransactionAndFencesItsProducer) {
  const Grant old = begin();
  holds_calls = true;
  EXPECT_EQ(init(), refused(Error::concurrent_transactions));
  EXPECT_EQ(init(), refused(Error::concurrent_transactions));
  serve();
  EXPECT_THAT(markers, ElementsAre(Marker{"orders-0", 100, 1, abort, 2}));
  EXPECT_EQ(init(), (Grant{100, 2}));
  EXPECT_EQ(end(old, commit), refused(Error::producer_fenced));
  EXPECT_EQ(end(old, commit, 1), refused(Error::invalid_producer_epoch));
  EXPECT_EQ(add(old, 3), Error::producer_fenced);
  EXPECT_EQ(add(old, 1), Error::invalid_producer_epoch);
  EXPECT_EQ(add_offsets(old, "g"), Error::producer_fenced);
  EXPECT_EQ(add_offsets(old, "g", 1), Error::invalid_producer_epoch);
  EXPECT_EQ(host.metrics["muster_transactions_total{outcome=fenced}"], 1);
}

TEST_F(Coordinator, FenceThatWasNotStoredBumpsTheEpochOnce) {
  begin();
  const auto before = shard.stored;
  holds_calls = true;
  init();
  close();
  shard.stored = before;
  calls.clear();
  holds_calls = false;
  open();
  EXPECT_EQ(init(), refused(Error::concurrent_transactions));
  EXPECT_EQ(init(), (Grant{100, 2}));
}

TEST_F(Coordinator, AddChecksTheProducer) {
  EXPECT_EQ(add({100, 0}), Error::invalid_producer_id_mapping);
  init();
  init();
  EXPECT_EQ(add({100, 1}, 5, ""), Error::invalid_request);
  EXPECT_EQ(add({101, 1}), Error::invalid_producer_id_mapping);
  EXPECT_EQ(add({100, 0}), Error::producer_fenced);
  EXPECT_EQ(add({100, 2}), Error::producer_fenced);
  EXPECT_EQ(state(), "Empty");
}

TEST_F(Coordinator, UnknownPartitionKeepsTheOthersOut) {
  EXPECT_THAT(add_all(init(), {{"orders", {0, 3, -1}}, {"gone", {0}}}, 3),
              ElementsAre(Error::operation_not_attempted, Error::unknown_topic_or_partition,
                          Error::unknown_topic_or_partition, Error::unknown_topic_or_partition));
  EXPECT_EQ(state(), "Empty");
}

TEST_F(Coordinator, RepeatedAddWritesNothingAndLaterAddsKeepTheStartTime) {
  const Grant producer = begin();
  const std::int64_t started_ms = host.now_ms;
  pass(5);
  EXPECT_EQ(add(producer), Error::none);
  EXPECT_EQ(values.size(), 2U);
  add_all(producer, {{"payments", {1}}, {"orders", {2, 2}}, {"orders", {1}}});
  const auto described = describe();
  EXPECT_EQ(described.transaction_start_time_ms, started_ms);
  ASSERT_EQ(described.topics.size(), 2U);
  EXPECT_THAT(described.topics[0].partitions, ElementsAre(0, 1, 2));
  EXPECT_EQ(described.topics[1].topic, "payments");
}

TEST_F(Coordinator, VerificationReportsEachPartitionAndAddsNone) {
  const Grant producer = begin(3);
  const auto verify = [&] { return add_all(producer, {{"orders", {0, 1}}}, 5, "tx", true); };
  EXPECT_THAT(verify(), ElementsAre(Error::none, Error::transaction_abortable));
  EXPECT_EQ(values.size(), 2U);
  holds_calls = true;
  send(end_spec(producer, commit, 4));
  EXPECT_EQ(verify(), Errors(2, Error::concurrent_transactions));
  serve();
  EXPECT_EQ(verify(), Errors(2, Error::transaction_abortable));
}

TEST_F(Coordinator, BrokerRequestIsSplitByTransactionalId) {
  const Grant a = init({}, "a");
  protocol::AddPartitionsToTxnRequest request;
  EXPECT_THAT(add_errors(answer(spec_of(request, 5))), IsEmpty());
  request.transactions = {{"a", a.id, a.epoch, false, {{"orders", {0}}}},
                          {"b", 5, 0, false, {{"orders", {0}}}}};
  EXPECT_EQ(route(spec_of(request, 5)).parts.at(1).key, "b");
  EXPECT_THAT(add_errors(answer(spec_of(request, 5))),
              ElementsAre(Error::none, Error::invalid_producer_id_mapping));
}

TEST_F(Coordinator, PartitionListIsLimitedAndTheTransactionStillEnds) {
  metadata.put("wide", {.partitions = 270'000});
  Topics wide{{"wide", std::vector<std::int32_t>(270'000)}};
  for (std::size_t i = 0; i < 270'000; ++i) wide[0].partitions[i] = static_cast<std::int32_t>(i);
  const Grant producer = begin();
  EXPECT_EQ(add_all(producer, wide).at(0), Error::unknown_server_error);
  EXPECT_THAT(host.log_lines.back().second, HasSubstr("limited to 1048576 bytes"));
  EXPECT_EQ(end(producer, abort), (Grant{100, 1}));
}

TEST_F(Coordinator, OffsetsJoinAsTheGroupsPartition) {
  const Grant producer = init();
  EXPECT_EQ(add_offsets(producer, "test"), Error::none);                // hash 3556498
  EXPECT_EQ(add_offsets(producer, "polygenelubricants"), Error::none);  // hash INT32_MIN
  EXPECT_THAT(add_all(producer, {{"__consumer_offsets", {49}}}), ElementsAre(Error::none));
  EXPECT_EQ(end(producer, commit, 4).error, Error::none);
  EXPECT_THAT(markers, ElementsAre(Marker{"__consumer_offsets-0", 100, 0, commit, 0},
                                   Marker{"__consumer_offsets-48", 100, 0, commit, 0},
                                   Marker{"__consumer_offsets-49", 100, 0, commit, 0}));
}

TEST_F(Coordinator, EndRespondsAfterTheMarkersWithoutAnotherCommit) {
  const Grant producer = begin();
  holds_calls = true;
  EXPECT_FALSE(send(end_spec(producer, commit)));
  EXPECT_EQ(end(producer, commit), refused(Error::concurrent_transactions));
  EXPECT_EQ(end(producer, abort), refused(Error::invalid_txn_state));
  serve();
  EXPECT_THAT(markers, ElementsAre(Marker{"orders-0", 100, 1, commit, 2}));
  EXPECT_EQ(grant<EndTxnResponse>(completions.at(parked)), (Grant{100, 1}));
  EXPECT_EQ(state(), "CompleteCommit");
  EXPECT_THAT(stored_states(), ElementsAre(0, 1, 2));
  EXPECT_EQ(end(producer, commit), (Grant{100, 1}));
  EXPECT_EQ(end(producer, abort), refused(Error::invalid_txn_state));

  EXPECT_EQ(add({100, 1}), Error::none);
  pass(1000);
  EXPECT_THAT(stored_states(), ElementsAre(0, 1, 2, 4, 1));
}

TEST_F(Coordinator, EndRespondsEarlyWhenMarkersAreSlow) {
  const Grant producer = begin();
  holds_calls = true;
  EXPECT_FALSE(send(end_spec(producer, commit)));
  take(on_expired(parked));
  const Grant next = grant<EndTxnResponse>(completions.at(parked));
  EXPECT_EQ(next, (Grant{100, 1}));
  EXPECT_EQ(add(next), Error::concurrent_transactions);
  EXPECT_EQ(end(next, abort), refused(Error::concurrent_transactions));
  serve();
  EXPECT_EQ(add(next), Error::none);
}

TEST_F(Coordinator, EndChecksTheProducer) {
  EXPECT_EQ(end({100, 0}, commit), refused(Error::invalid_producer_id_mapping));
  init();
  begin();
  for (const std::int16_t version : {std::int16_t{4}, std::int16_t{5}}) {
    EXPECT_EQ(end({100, 1}, commit, version, ""), refused(Error::invalid_request));
    EXPECT_EQ(end({101, 1}, commit, version), refused(Error::invalid_producer_id_mapping));
    EXPECT_EQ(end({100, 0}, commit, version), refused(Error::producer_fenced));
    EXPECT_EQ(end({100, 2}, commit, version), refused(Error::producer_fenced));
  }
  EXPECT_EQ(state(), "Ongoing");
}

TEST_F(Coordinator, WithoutPartitionsOnlyAnAbortSucceeds) {
  init();
  for (const std::int16_t epoch : {std::int16_t{0}, std::int16_t{1}}) {
    EXPECT_EQ(end({100, epoch}, commit), refused(Error::invalid_txn_state));
    EXPECT_EQ(end({100, epoch}, abort).epoch, epoch + 1);
    EXPECT_EQ(state(), "CompleteAbort");
    EXPECT_EQ(describe().transaction_start_time_ms, host.now_ms);
  }
  EXPECT_THAT(markers, IsEmpty());
  add({100, 2});
  EXPECT_EQ(end({100, 2}, commit), (Grant{100, 3}));
  EXPECT_EQ(end({100, 3}, commit), refused(Error::invalid_txn_state));
  EXPECT_EQ(end({100, 3}, abort), (Grant{100, 4}));
}

TEST_F(Coordinator, OldEndKeepsTheEpochAndMayBeRepeated) {
  EXPECT_EQ(end(init(), abort, 4).error, Error::invalid_txn_state);
  add({100, 0}, 3);
  EXPECT_EQ(end({100, 0}, commit, 4).error, Error::none);
  EXPECT_EQ(end({100, 0}, commit, 4).error, Error::none);
  EXPECT_EQ(end({100, 0}, abort, 4).error, Error::invalid_txn_state);
  EXPECT_THAT(markers, ElementsAre(Marker{"orders-0", 100, 0, commit, 0}));
  EXPECT_EQ(add({100, 0}, 3), Error::none);
}

TEST_F(Coordinator, EndRotatesAnExhaustedProducerId) {
  add(restart_at_epoch(32'765));
  const Grant last = end({7, 32'765}, commit);
  EXPECT_EQ(last, (Grant{7, 32'766}));
  add(last);
  refuse_markers(Error::not_leader_or_follower);
  EXPECT_EQ(end(last, commit), (Grant{100, 0}));
  restart();
  EXPECT_EQ(add(last), Error::concurrent_transactions);
  EXPECT_EQ(add({100, 0}), Error::concurrent_transactions);
  EXPECT_EQ(end({100, 0}, abort), refused(Error::concurrent_transactions));
  refuse_markers(Error::none);
  pass(100);
  EXPECT_EQ(markers.back(), (Marker{"orders-0", 7, 32'767, commit, 2}));
  EXPECT_EQ(end(last, commit), (Grant{100, 0}));
  pass(100);
  restart();
  EXPECT_EQ(end(last, commit), (Grant{100, 0}));
  EXPECT_EQ(add({100, 0}), Error::none);
}

TEST_F(Coordinator, NoClientGetsTheEpochOfAnAbortAtTheLimit) {
  for (const bool by_init : {false, true}) {
    const Grant last = restart_at_epoch(32'766);
    add(last);
    pass(70'000);
    EXPECT_EQ(markers.back(), (Marker{"orders-0", 7, 32'767, abort, 2}));
    EXPECT_EQ(add({7, 32'767}), Error::producer_fenced);
    EXPECT_EQ(end({7, 32'767}, abort), refused(Error::producer_fenced));
    const Grant expected{next_producer_id, 0};
    EXPECT_EQ(by_init ? init(last) : end(last, abort), expected);
    EXPECT_EQ(by_init ? init(last) : end(last, abort), expected);
  }
}

TEST_F(Coordinator, OnlyFailedMarkersAreRetriedAndLongFailuresAreLogged) {
  const Grant producer = init();
  add_all(producer, {{"orders", {0, 1}}});
  on_marker = [](const Marker& marker) {
    return marker.partition == "orders-1" ? Error::kafka_storage_error : Error::none;
  };
  EXPECT_EQ(end(producer, commit), (Grant{100, 1}));
  for (int i = 0; i < 7; ++i) pass(1000);
  EXPECT_EQ(state(), "PrepareCommit");
  EXPECT_EQ(host.metrics["muster_transaction_marker_retries_total"], 8);
  ASSERT_EQ(host.log_lines.size(), 1U);
  EXPECT_THAT(host.log_lines[0].second, HasSubstr("error=KAFKA_STORAGE_ERROR"));
  refuse_markers(Error::none);
  pass(1000);
  EXPECT_THAT(markers, ElementsAre(Marker{"orders-0", 100, 1, commit, 2},
                                   Marker{"orders-1", 100, 1, commit, 2}));
  EXPECT_EQ(state(), "CompleteCommit");
}

TEST_F(Coordinator, MarkersAreRetriedAfterEveryRetriableError) {
  for (const Error error : testing::retriable_errors()) {
    SCOPED_TRACE(name(error));
    refuse_markers(error);
    end(begin(), commit);
    EXPECT_EQ(state(), "PrepareCommit");
    refuse_markers(Error::none);
    pass(1000);
    EXPECT_EQ(state(), "CompleteCommit");
  }
}

TEST_F(Coordinator, UnknownPartitionIsRetriedUntilItsTopicIsDeleted) {
  refuse_markers(Error::unknown_topic_or_partition);
  end(begin(), commit);
  pass(1000);
  EXPECT_EQ(state(), "PrepareCommit");
  metadata.remove("orders");
  pass(1000);
  EXPECT_EQ(state(), "CompleteCommit");
}

TEST_F(Coordinator, FencedMarkerIsLoggedAndDoesNotBlockTheId) {
  refuse_markers(Error::invalid_producer_epoch);
  end(begin(), abort);
  EXPECT_EQ(state(), "CompleteAbort");
  EXPECT_THAT(host.log_lines.at(0).second, HasSubstr("id=tx topic=orders partition=0"));
}

TEST_F(Coordinator, ReloadSendsMarkersAgainUntilTheCompletionIsStored) {
  const Grant producer = begin();
  holds_calls = true;
  send(end_spec(producer, commit));
  holds_calls = false;
  restart();
  restart();
  pass(50);
  restart();
  EXPECT_EQ(markers, std::vector(2, Marker{"orders-0", 100, 1, commit, 2}));
  EXPECT_EQ(end(producer, commit), (Grant{100, 1}));
}

TEST_F(Coordinator, TimeoutCountsFromTheStartAlsoAcrossAReload) {
  const Grant producer = begin();
  pass(50'000);
  add_all(producer, {{"orders", {1}}});
  restart();
  pass(10'000);
  EXPECT_EQ(state(), "Ongoing");
  pass(10'000);
  EXPECT_THAT(markers, ElementsAre(Marker{"orders-0", 100, 1, abort, 2},
                                   Marker{"orders-1", 100, 1, abort, 2}));
  EXPECT_EQ(add(producer), Error::producer_fenced);
  EXPECT_EQ(end(producer, commit, 4), refused(Error::producer_fenced));
  EXPECT_EQ(end(producer, commit), refused(Error::producer_fenced));
  EXPECT_EQ(end(producer, abort), (Grant{100, 1}));
  EXPECT_EQ(host.metrics["muster_transactions_total{outcome=timed_out}"], 1);
}

TEST_F(Coordinator, CommitThatRacesWithATimeoutIsFenced) {
  for (const std::int16_t epoch : {std::int16_t{3}, std::int16_t{32'766}}) {
    const Grant producer = restart_at_epoch(epoch);
    add(producer);
    refuse_markers(Error::not_leader_or_follower);
    pass(70'000);
    EXPECT_EQ(state(), "PrepareAbort");
    EXPECT_EQ(end(producer, commit), refused(Error::producer_fenced));
    refuse_markers(Error::none);
    pass(1000);
    EXPECT_EQ(state(), "CompleteAbort");
    EXPECT_EQ(end(producer, commit), refused(Error::producer_fenced));
    EXPECT_EQ(end(producer, abort).error, Error::none);
    EXPECT_EQ(end(producer, commit), refused(Error::producer_fenced));
  }
}

TEST_F(Coordinator, PreparedTransactionNeitherTimesOutNorExpires) {
  options.set("transactional.id.expiration.ms", "1");
  options.set("transaction.remove.expired.transaction.cleanup.interval.ms", "10000");
  const Grant producer = begin();
  holds_calls = true;
  send(end_spec(producer, commit));
  pass(100'000);
  EXPECT_EQ(state(), "PrepareCommit");
  EXPECT_EQ(calls.size(), 1U);
}

TEST_F(Coordinator, StartTimeInTheFutureCountsFromTheLoad) {
  begin();
  host.now_ms -= 86'400'000;
  restart();
  pass(70'000);
  EXPECT_EQ(state(), "CompleteAbort");
}

TEST_F(Coordinator, IdleIdExpiresAndStartsAfresh) {
  options.set("transactional.id.expiration.ms", "5000");
  options.set("transaction.remove.expired.transaction.cleanup.interval.ms", "1000");
  const Grant producer = begin();
  pass(9000);
  const Grant next = end(producer, commit);
  pass(4000);
  EXPECT_EQ(state(), "CompleteCommit");
  pass(1000);
  EXPECT_EQ(describe().error_code, code(Error::transactional_id_not_found));
  EXPECT_THAT(shard.stored, IsEmpty());
  EXPECT_EQ(end(next, abort), refused(Error::invalid_producer_id_mapping));
  pass(10'000);
  EXPECT_THAT(timers, IsEmpty());
  EXPECT_EQ(init(next), (Grant{101, 0}));
  pass(5000);
  EXPECT_THAT(shard.stored, IsEmpty());
}

TEST_F(Coordinator, ManyTimeoutsAreSpreadOverSeveralBatches) {
  for (char c = 'a'; c < 'm'; ++c) {
    const std::string id(30'000, c);
    add(init({}, id, 1), 5, id);
  }
  pass(10'000);
  EXPECT_EQ(markers.size(), 9U);
  pass(1);
  EXPECT_EQ(markers.size(), 12U);
}

TEST_F(Coordinator, RecordsAreKafkas) {
  const std::int64_t now = host.now_ms;
  end(begin(), abort);
  pass(50);
  EXPECT_EQ(shard.stored.begin()->first, (Buffer{0, 0, 0, 2, 't', 'x'}));
  const std::vector<TransactionLogValue::PartitionsSchema> none, orders{{"orders", {0}}};
  EXPECT_EQ(value_at(0), (TransactionLogValue{100, -1, -1, 0, -1, 60'000, 0, {}, now, -1, 0}));
  EXPECT_EQ(value_at(1),
            (TransactionLogValue{100, 100, -1, 0, -1, 60'000, 1, orders, now, now, 2}));
  EXPECT_EQ(value_at(2),
            (TransactionLogValue{100, 100, -1, 1, -1, 60'000, 3, orders, now, now, 2}));
  EXPECT_EQ(value_at(3), (TransactionLogValue{100, 100, -1, 1, -1, 60'000, 5, none, now, now, 2}));
}

TEST_F(Coordinator, FeatureLevelSetsTheRecordVersionAndTheVersionOfAFence) {
  options.set("transaction.version", "0");
  begin(3);
  init();
  EXPECT_THAT(markers, ElementsAre(Marker{"orders-0", 100, 1, abort, 0}));
  EXPECT_EQ(init({100, 0}), refused(Error::producer_fenced));
  for (const Buffer& value : values) EXPECT_EQ(value.at(1), 0);
  options.set("transaction.version", "1");
  init();
  EXPECT_EQ(values.back().at(1), 1);
}

TEST_F(Coordinator, UnreadableRecordFailsTheLoad) {
  const Buffer key = protocol::encode_key(protocol::TransactionLogKey{"tx"});
  TransactionLogValue dead;
  dead.transaction_status = 6;
  EXPECT_EQ(replay(false, key, protocol::encode_value(dead)), MUSTER_CORRUPT);
  EXPECT_EQ(replay(false, key, Buffer{0, 2}), MUSTER_CORRUPT);
  EXPECT_EQ(replay(false, {0, 0, 0, 9}, std::nullopt), MUSTER_CORRUPT);
}

TEST_F(Coordinator, GaugesFollowTheStatesAndLeaveWithTheShard) {
  end(begin(), commit);
  add(init({}, "open"), 5, "open");
  restart();
  EXPECT_EQ(host.metrics["muster_transactions_total{outcome=committed}"], 1);
  EXPECT_EQ(host.metrics["muster_transactional_ids{state=CompleteCommit}"], 1);
  EXPECT_EQ(host.metrics["muster_transactional_ids{state=PrepareCommit}"], 0);
  EXPECT_EQ(host.metrics["muster_transactional_ids{state=Ongoing}"], 1);
  close();
  EXPECT_EQ(host.metrics["muster_transactional_ids{state=Ongoing}"], 0);
}

}  // namespace muster::transactions_test::coordinator_test
