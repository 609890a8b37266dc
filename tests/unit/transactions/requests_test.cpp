// Listing and describing transactions, and the rights and checks of every request.
#include "coordinator_fixture.hpp"

namespace muster::transactions_test::coordinator_test {

TEST_F(Coordinator, ListAppliesEachFilter) {
  add(init({}, "tx-1"), 5, "tx-1");
  pass(1000);
  add(init({}, "tx-2"), 5, "tx-2");
  init({}, "other");
  EXPECT_THAT(listed({}), ElementsAre("other", "tx-1", "tx-2"));
  EXPECT_THAT(listed({{"Ongoing", "Dead"}}), ElementsAre("tx-1", "tx-2"));
  EXPECT_THAT(listed({{"Bogus"}}), IsEmpty());
  EXPECT_THAT(list({{"Bogus", "Dead", "Bogus"}}).unknown_state_filters, ElementsAre("Bogus"));
  EXPECT_THAT(listed({{}, {102, 100}}), ElementsAre("other", "tx-1"));
  EXPECT_THAT(listed({{"Ongoing"}, {}, 999}), ElementsAre("tx-1"));
  EXPECT_THAT(listed({{"Ongoing"}, {}, 1000}), IsEmpty());
  EXPECT_THAT(listed({{}, {}, -1, "tx-.*"}), ElementsAre("tx-1", "tx-2"));
  EXPECT_THAT(listed({{}, {}, -1, "tx"}), IsEmpty());
  EXPECT_EQ(listed({{}, {}, -1, ""}).size(), 3U);
  EXPECT_EQ(list({{}, {}, -1, "(tx"}).error_code, code(Error::invalid_regular_expression));
}

TEST_F(Coordinator, ListSkipsAbsentShardsButNotLoadingOnes) {
  init();
  const auto spec = spec_of(ListTransactionsRequest{{"Empty", "Bogus"}}, 2);
  const auto with = [&](Error other) {
    return read<ListTransactionsResponse>(join(spec, {answer(spec), refuse(spec, code(other))}), 2);
  };
  EXPECT_EQ(with(Error::not_coordinator),
            (ListTransactionsResponse{0, 0, {"Bogus"}, {{"tx", 100, "Empty"}}}));
  EXPECT_EQ(with(Error::coordinator_load_in_progress).error_code,
            code(Error::coordinator_load_in_progress));
}

TEST_F(Coordinator, DescribeReportsEachId) {
  init();
  const Buffer body = answer(spec_of(protocol::DescribeTransactionsRequest{{"", "tx", "no"}}, 0));
  const auto states = read<protocol::DescribeTransactionsResponse>(body, 0).transaction_states;
  ASSERT_EQ(states.size(), 3U);
  EXPECT_EQ(states[0].error_code, code(Error::invalid_request));
  EXPECT_EQ(states[1], (decltype(describe()){0, "tx", "Empty", 60'000, -1, 100, 0, {}}));
  EXPECT_EQ(states[2].error_code, code(Error::transactional_id_not_found));
}

TEST_F(Coordinator, EachApiChecksItsRights) {
  const Grant producer = begin();
  constexpr Error denied = Error::transactional_id_authorization_failed;
  host.denied = {{write_acl, id_type, "tx"}};
  EXPECT_EQ(init(), refused(denied));
  EXPECT_EQ(add(producer, 3), denied);
  EXPECT_EQ(add(producer, 5), Error::none);
  EXPECT_EQ(add_offsets(producer, "g"), denied);
  EXPECT_EQ(end(producer, commit), refused(denied));
  host.denied = {{describe_acl, id_type, "tx"}};
  EXPECT_EQ(describe().error_code, code(denied));
  EXPECT_THAT(listed({}), IsEmpty());
  host.denied = {{write_acl, topic_type, "secret"},
                 {describe_acl, topic_type, "orders"},
                 {read_acl, group_type, "g"},
                 {cluster_action_acl, cluster_type, "kafka-cluster"}};
  EXPECT_THAT(add_all(producer, {{"orders", {1}}, {"secret", {0}}}, 3),
              ElementsAre(Error::operation_not_attempted, Error::topic_authorization_failed));
  EXPECT_THAT(describe().topics, IsEmpty());
  EXPECT_EQ(add_offsets(producer, "g"), Error::group_authorization_failed);
  EXPECT_EQ(add(producer, 4), Error::cluster_authorization_failed);
  EXPECT_EQ(values.size(), 2U);
}

TEST_F(Coordinator, RefusalComesAfterTheChecksOfTheRequest) {
  constexpr Error loading = Error::coordinator_load_in_progress;
  const auto init_error = [&](const testing::RequestSpec& spec) {
    return grant<InitProducerIdResponse>(refuse(spec, code(loading))).error;
  };
  const auto add_error = [&] {
    return add_errors(refuse(add_spec({}, {{"orders", {0}}}), code(loading))).at(0);
  };
  const auto end_error = [&] {
    return grant<EndTxnResponse>(refuse(end_spec({}, commit), code(loading))).error;
  };
  EXPECT_EQ(init_error(init_spec()), loading);
  EXPECT_EQ(init_error(init_spec({}, "tx", 0)), Error::invalid_transaction_timeout);
  EXPECT_EQ(add_error(), loading);
  EXPECT_EQ(end_error(), loading);
  host.denied = {{write_acl, id_type, "*"}, {cluster_action_acl, cluster_type, "*"}};
  EXPECT_EQ(init_error(init_spec()), Error::transactional_id_authorization_failed);
  EXPECT_EQ(add_error(), Error::cluster_authorization_failed);
  EXPECT_EQ(end_error(), Error::transactional_id_authorization_failed);
}

TEST_F(Coordinator, TruncatedRequestIsNotRouted) {
  for (auto spec : {init_spec(), add_spec({}, {{"orders", {0}}}), end_spec({}, commit),
                    spec_of(protocol::AddOffsetsToTxnRequest{"tx", 1, 1, "g"}, 4),
                    spec_of(protocol::DescribeTransactionsRequest{{"tx"}}, 0),
                    spec_of(ListTransactionsRequest{{"Empty"}}, 2)}) {
    while (!spec.body.empty()) {
      spec.body.pop_back();
      EXPECT_EQ(route(spec).code, MUSTER_INVALID_ARGUMENT) << spec.api_key;
    }
  }
}

}  // namespace muster::transactions_test::coordinator_test
