// Each API's checks, rights and versions, and what the client learns of the upstream's reply.
#include <muster/protocol/messages/delete_groups_response.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/offset_delete_response.hpp>
#include <muster/sdk/host.hpp>

#include "upstream_fixture.hpp"

namespace muster::upstream_offsets::requests_test {

using sdk::Operation;
using sdk::Resource;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;

class UpstreamRequests : public ::testing::Test, public UpstreamFixture {
 protected:
  void deny(Operation operation, Resource type, std::string name) {
    host.denied.push_back(
        {static_cast<std::int32_t>(operation), static_cast<std::int32_t>(type), std::move(name)});
  }
  Errors settled(std::uint64_t commit_id) {
    settle();
    return commit_errors(commit_id);
  }
  Error delete_group(std::string_view group) {
    const auto response =
        ask<protocol::DeleteGroupsResponse>(protocol::DeleteGroupsRequest{{group}}, 2);
    return static_cast<Error>(response->results.at(0).error_code);
  }
  // The error of the whole request, or those of orders-0 and payments-0 in the response's order.
  Errors delete_offsets(std::string_view group) {
    const protocol::OffsetDeleteRequest request{group, {{"orders", {{0}}}, {"payments", {{0}}}}};
    const auto response = ask<protocol::OffsetDeleteResponse>(request, 0);
    if (response->error_code != 0) return {static_cast<Error>(response->error_code)};
    Errors errors;
    for (const auto& topic : response->topics) {
      errors.push_back(static_cast<Error>(topic.partitions.at(0).error_code));
    }
    return errors;
  }
  // "id type state" for each group.
  std::vector<std::string> list(const protocol::ListGroupsRequest& request, std::int32_t node) {
    RequestSpec spec = spec_of(request, 5);
    spec.node = node;
    const auto id = send(spec);
    EXPECT_EQ(flights.back().call.node, node);
    settle();
    Buffer body = responses.at(id);
    if (shard.table()->shard_count > 1) {
      Buffer empty_part;
      protocol::encode(protocol::ListGroupsResponse{}, 5, empty_part);
      body = join(spec, {body, empty_part});
    }
    const Decoded<protocol::ListGroupsResponse> response{body, 5};
    std::vector<std::string> out;
    for (const auto& one : response->groups) {
      out.push_back(sdk::text(one.group_id, ' ', one.group_type, ' ', one.group_state));
    }
    return out;
  }
};

TEST_F(UpstreamRequests, EveryVersionOfCommitAndFetchReachesTheUpstream) {
  for (std::int16_t version = 2; version <= 10; ++version) {
    const auto id = send(spec_of(commit_request("g", {orders0, payments0}, version), version));
    EXPECT_EQ(settled(id), Errors(2, Error::none));
    EXPECT_EQ(upstream.groups["g"].offsets[payments0], version);
  }
  for (std::int16_t version = 1; version <= 10; ++version) {
    const auto got = ask<protocol::OffsetFetchResponse>(fetch_request("g", {payments0}), version);
    EXPECT_EQ(version < 8 ? got->topics.at(0).partitions.at(0).committed_offset
                          : got->groups.at(0).topics.at(0).partitions.at(0).committed_offset,
              10);
  }
  const auto all = ask<protocol::OffsetFetchResponse>(fetch_request("g", {}), 10);
  EXPECT_EQ(all->groups.at(0).topics.at(1).topic_id, topic_id(2));
}

TEST_F(UpstreamRequests, FetchDuringAFailoverGetsTheErrorThatEveryClientRetries) {
  for (const Error error : {Error::not_coordinator, Error::coordinator_not_available}) {
    const Decoded<protocol::OffsetFetchResponse> response{
        refuse(spec_of(fetch_request("g", {orders0}), 9), code(error)), 9};
    EXPECT_EQ(response->groups.at(0).error_code, code(Error::coordinator_load_in_progress));
  }
}

TEST_F(UpstreamRequests, TransactionalCommitKeepsItsVersionAndProducer) {
  make_ready();
  for (std::int16_t version = 0; version <= 6; ++version) {
    const auto id = transact(orders1, version, version);
    const testing::Call& call = flights.back().call;
    EXPECT_EQ(call.version, std::max<std::int16_t>(version, 3));
    const Decoded<protocol::TxnOffsetCommitRequest> sent{call.body, call.version};
    EXPECT_EQ(sdk::text(sent->transactional_id, sent->producer_id, sent->producer_epoch), "tx72");
    EXPECT_EQ(sent->member_id, "muster-1");
    EXPECT_EQ(settled(id), Errors{Error::none});
    EXPECT_EQ(upstream.groups["g"].offsets[orders1], version);
  }
  EXPECT_EQ(owner.commits.back().member, "member");
  EXPECT_EQ(owner.commits.back().api_key, protocol::TxnOffsetCommitRequest::api_key);
}

TEST_F(UpstreamRequests, WhatTheGroupRefusesIsNotSent) {
  owner.commit_error = code(Error::stale_member_epoch);
  EXPECT_EQ(commit_errors(commit(orders0, 1)), Errors{Error::stale_member_epoch});
  EXPECT_EQ(commit_errors(transact(orders0, 1, 6)), Errors{Error::stale_member_epoch});
  EXPECT_EQ(commit_errors(transact(orders0, 1, 5)), Errors{Error::illegal_generation});
  owner.fetch_error = code(Error::unknown_member_id);
  EXPECT_THAT(fetched(fetch(orders0)), Pair(-1, Error::unknown_member_id));
  shard.owners.clear();
  EXPECT_EQ(commit_errors(transact(orders0, 1, 6)), Errors{Error::group_id_not_found});
  EXPECT_EQ(commit_errors(transact(orders0, 1, 5)), Errors{Error::illegal_generation});
  EXPECT_THAT(flights, IsEmpty());
}

TEST_F(UpstreamRequests, ErrorsAboutTheProducerOrPartitionPassWithoutAJoin) {
  make_ready();
  for (const Error error : {Error::invalid_producer_epoch, Error::concurrent_transactions,
                            Error::offset_metadata_too_large, Error::unknown_topic_or_partition}) {
    upstream.commit_error = error;
    EXPECT_EQ(settled(transact(orders0, 2)), Errors{error});
  }
  EXPECT_EQ(metric("placeholder_joins_total"), 1);
  for (const Error error : {Error::not_coordinator, Error::illegal_generation}) {
    upstream.commit_error = error;
    EXPECT_EQ(settled(transact(orders0, 2)), Errors{Error::coordinator_not_available});
  }
  EXPECT_EQ(metric("placeholder_joins_total"), 3);
}

TEST_F(UpstreamRequests, CommitNeedsTheRightsOnTransactionGroupAndTopic) {
  deny(Operation::read, Resource::topic, "payments");
  EXPECT_EQ(settled(send(spec_of(commit_request("g", {orders0, payments0}, 1), 10))),
            (Errors{Error::topic_authorization_failed, Error::none}));
  EXPECT_EQ(settled(transact(payments0, 2, 6)), Errors{Error::topic_authorization_failed});
  deny(Operation::read, Resource::group, "g");
  EXPECT_EQ(settled(commit(orders0, 3)), Errors{Error::group_authorization_failed});
  EXPECT_EQ(settled(transact(orders0, 4)), Errors{Error::group_authorization_failed});
  deny(Operation::write, Resource::transactional_id, "tx");
  EXPECT_EQ(settled(transact(orders0, 5)), Errors{Error::transactional_id_authorization_failed});
  EXPECT_THAT(upstream.groups["g"].offsets, ElementsAre(Pair(orders0, 1)));
}

TEST_F(UpstreamRequests, FetchNeedsTheRightsOnGroupAndTopic) {
  upstream.groups["g"].offsets = {{orders0, 1}, {payments0, 2}};
  deny(Operation::describe, Resource::topic, "orders");
  EXPECT_THAT(fetched(fetch(orders0)), Pair(-1, Error::topic_authorization_failed));
  const auto all = ask<protocol::OffsetFetchResponse>(fetch_request("g", {}), 9);
  ASSERT_EQ(all->groups.at(0).topics.size(), 1U);
  EXPECT_EQ(all->groups[0].topics[0].name, "payments");
  deny(Operation::describe, Resource::group, "g");
  EXPECT_THAT(fetched(fetch(payments0)), Pair(-1, Error::group_authorization_failed));
}

TEST_F(UpstreamRequests, FetchOfVersion1ReportsAFailureInItsPartitions) {
  upstream.groups["g"].has_direct_members = true;
  const auto got = ask<protocol::OffsetFetchResponse>(fetch_request("g", {orders0}), 1);
  EXPECT_EQ(got->topics.at(0).partitions.at(0).error_code,
            code(Error::coordinator_load_in_progress));
}

TEST_F(UpstreamRequests, FetchForLagSkipsTheQueueAndOpenTransactions) {
  upstream.groups["g"].offsets[orders0] = 3;
  upstream.groups["g"].unstable.insert(orders0);
  const auto client = fetch(orders0);
  RequestSpec spec = spec_of(fetch_request("g", {orders0}), 9);
  spec.principal = MUSTER_HOST_PRINCIPAL;
  const auto local_socket = send(spec);
  spec.connection = 0;
  const auto lag = send(spec);
  EXPECT_EQ(awaited(), (Apis{"join", "fetch"}));
  settle();
  EXPECT_THAT(fetched(lag), Pair(3, Error::none));
  EXPECT_THAT(fetched(client), Pair(-1, Error::unstable_offset_commit));
  EXPECT_THAT(fetched(local_socket), Pair(-1, Error::unstable_offset_commit));
}

TEST_F(UpstreamRequests, NewTopicIsNotCalledUnknownBecauseTheMetadataLags) {
  const std::vector<Partition> both{orders0, {"new", 0}};
  EXPECT_EQ(settled(commit(both[1], 6)), Errors{Error::none});
  const auto absent = ask<protocol::OffsetFetchResponse>(fetch_request("g", both), 10);
  EXPECT_EQ(absent->groups.at(0).topics.at(0).partitions.at(0).error_code, 0);
  EXPECT_EQ(absent->groups[0].topics.at(1).partitions.at(0).error_code,
            code(Error::unknown_topic_id));
  upstream.topics[topic_id(3)] = "new";
  const RequestSpec by_id = spec_of(fetch_request("g", {both[1]}), 10);
  const auto early = send(by_id);
  settle();
  EXPECT_THAT(fetched(early), Pair(-1, Error::coordinator_load_in_progress));
  metadata.put("new", {.id = 3});
  const auto later = send(by_id);
  settle();
  EXPECT_THAT(fetched(later), Pair(6, Error::none));
}

TEST_F(UpstreamRequests, DeleteGroupsLeavesThenDeletesUpstreamThenHere) {
  make_ready();
  EXPECT_EQ(delete_group("g"), Error::non_empty_group);
  owner.state = "Empty";
  send(spec_of(protocol::DeleteGroupsRequest{{"g"}}, 2));
  EXPECT_EQ(awaited(), Apis{"leave"});
  reply(first_awaited());
  EXPECT_EQ(awaited(), Apis{"delete"});
  time_out(first_awaited());
  EXPECT_EQ(owner_of("g"), "consumer");
  EXPECT_EQ(delete_group("g"), Error::none);
  EXPECT_THAT(upstream.groups, IsEmpty());
  EXPECT_EQ(owner_of("g"), "");
  EXPECT_EQ(delete_group("g"), Error::group_id_not_found);
}

TEST_F(UpstreamRequests, DeletionIsRefusedIfAMemberJoinsWhileItWaits) {
  make_ready();
  owner.state = "Empty";
  const auto id = send(spec_of(protocol::DeleteGroupsRequest{{"g"}}, 2));
  owner.state = "Stable";
  settle();
  const Decoded<protocol::DeleteGroupsResponse> response{responses.at(id), 2};
  EXPECT_EQ(response->results.at(0).error_code, code(Error::non_empty_group));
  EXPECT_EQ(upstream.groups["g"].offsets[orders0], 1);
}

TEST_F(UpstreamRequests, GroupThatExistsOnlyHereOrOnlyUpstreamIsDeleted) {
  owner.state = "Empty";
  upstream.groups["old"].offsets[orders0] = 1;
  EXPECT_EQ(delete_offsets("g"), Errors(2, Error::none));
  EXPECT_EQ(delete_group("g"), Error::none);
  deny(Operation::remove, Resource::group, "old");
  EXPECT_EQ(delete_group("old"), Error::group_authorization_failed);
  EXPECT_EQ(delete_offsets("old"), Errors{Error::group_authorization_failed});
  host.denied.clear();
  EXPECT_EQ(delete_group("old"), Error::none);
  EXPECT_EQ(delete_offsets("old"), Errors{Error::group_id_not_found});
}

TEST_F(UpstreamRequests, ShareGroupNeverTouchesTheUpstreamGroupOfItsName) {
  upstream.groups["g"].offsets[orders0] = 1;
  owner.fetch_error = code(Error::group_id_not_found);
  EXPECT_THAT(fetched(fetch(orders0)), Pair(-1, Error::none));
  EXPECT_EQ(delete_group("g"), Error::none);
  EXPECT_EQ(owner_of("g"), "");
  EXPECT_EQ(upstream.groups["g"].offsets[orders0], 1);
}

TEST_F(UpstreamRequests, OffsetDeleteNeedsAnUnreadTopicAndTheRightOnIt) {
  owner.subscribed = {"orders", "payments"};
  make_ready();
  settled(commit(payments0, 2));
  EXPECT_EQ(delete_offsets("g"), Errors(2, Error::group_subscribed_to_topic));
  owner.state = "Empty";
  deny(Operation::read, Resource::topic, "payments");
  EXPECT_EQ(delete_offsets("g"), (Errors{Error::topic_authorization_failed, Error::none}));
  EXPECT_THAT(upstream.groups["g"].offsets, ElementsAre(Pair(payments0, 2)));
}

TEST_F(UpstreamRequests, OffsetsOfADroppedTopicAreDeletedWhileTheGroupRuns) {
  owner.subscribed = {"orders", "payments"};
  make_ready();
  settled(commit(payments0, 2));
  owner.subscribed = {"orders"};
  EXPECT_EQ(delete_offsets("g"), (Errors{Error::group_subscribed_to_topic, Error::none}));
  EXPECT_THAT(upstream.groups["g"].offsets, ElementsAre(Pair(orders0, 1)));
  EXPECT_EQ(upstream.groups["g"].member, "muster-1");
  EXPECT_EQ(shard.stored.size(), 1U);
}

TEST_F(UpstreamRequests, DescribeGroupsAsksTheUpstreamOnlyAboutUnknownIds) {
  make_ready();
  upstream.groups["old"];
  deny(Operation::remove, Resource::group, "old");
  const auto describe = [&](std::string_view id) {
    const auto response =
        ask<protocol::DescribeGroupsResponse>(protocol::DescribeGroupsRequest{{id}, true}, 6);
    const auto& one = response->groups.at(0);
    if (one.error_code == 0) return sdk::text(one.group_state, ' ', one.authorized_operations);
    return sdk::text(one.error_code, ' ', one.error_message.value_or(""));
  };
  EXPECT_EQ(describe("old"), "Empty 3336");  // READ, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS
  EXPECT_EQ(describe("g"), "69 Group g is not a classic group.");
  EXPECT_EQ(describe("none"), "69 Group none not found.");
  deny(Operation::describe, Resource::group, "old");
  EXPECT_EQ(describe("old"), "30 ");
}

TEST_F(UpstreamRequests, ListGroupsPrefersOursAndThenFilters) {
  make_ready();
  upstream.groups["old"];
  own("elsewhere", owner);
  host.coordinators = {{"g", 1}, {"elsewhere", 2}};
  for (const std::uint32_t shards : {1U, 2U}) {
    shard.set_place(0, shards);
    EXPECT_THAT(list({}, 1), ElementsAre("g consumer Stable", "old classic Empty"));
    EXPECT_THAT(list({{}, {"Classic"}}, 1), ElementsAre("old classic Empty"));
    EXPECT_THAT(list({{" stable"}, {}}, -1),
                ElementsAre("elsewhere consumer Stable", "g consumer Stable"));
  }
  deny(Operation::describe, Resource::group, "old");
  deny(Operation::describe, Resource::group, "g");
  EXPECT_EQ(list({}, -1).size(), 3U);
  deny(Operation::describe, Resource::cluster, "kafka-cluster");
  EXPECT_THAT(list({}, -1), ElementsAre("elsewhere consumer Stable"));
}

TEST_F(UpstreamRequests, EmptyGroupIsSweptOnlyWhenTheUpstreamHasNoOffsets) {
  make_ready();
  owner.state = "Empty";
  own("a", owner);
  upstream.groups["a"].offsets[orders0] = 1;
  run_for(601);
  EXPECT_THAT(owner.removed, IsEmpty());
  upstream.groups.erase("g");
  pass(600'000);
  while (first_awaited() != flights.end()) time_out(first_awaited());
  EXPECT_THAT(owner.removed, IsEmpty());
  run_for(601);
  EXPECT_THAT(owner.removed, ElementsAre("g"));
}

// COORDINATOR_NOT_AVAILABLE is what the host reports while it has no current ACLs.
TEST_F(UpstreamRequests, MissingRightComesBeforeALoadingShardButNotBeforeMissingAcls) {
  protocol::TxnOffsetCommitRequest transactional{"tx", "g"};
  transactional.topics.push_back({"orders", {}, {{0, 1}}});
  const auto refusal = [&](const RequestSpec& spec, Error error) {
    return refuse(spec, code(error));
  };
  for (const auto& [spec, operation] : std::vector<std::pair<RequestSpec, Operation>>{
           {spec_of(commit_request("g", {orders0}, 1), 9), Operation::read},
           {spec_of(transactional, 5), Operation::read},
           {spec_of(fetch_request("g", {orders0}), 9), Operation::describe},
           {spec_of(protocol::DescribeGroupsRequest{{"g"}}, 5), Operation::describe},
           {spec_of(protocol::DeleteGroupsRequest{{"g"}}, 2), Operation::remove},
           {spec_of(protocol::OffsetDeleteRequest{"g", {}}, 0), Operation::remove}}) {
    SCOPED_TRACE(spec.api_key);
    host.denied.clear();
    const Buffer denied = refusal(spec, Error::group_authorization_failed);
    EXPECT_NE(refusal(spec, Error::coordinator_load_in_progress), denied);
    deny(operation, Resource::group, "g");
    EXPECT_EQ(refusal(spec, Error::coordinator_load_in_progress), denied);
    EXPECT_NE(refusal(spec, Error::coordinator_not_available), denied);
  }
  deny(Operation::write, Resource::transactional_id, "tx");
  EXPECT_EQ(refusal(spec_of(transactional, 5), Error::not_coordinator),
            refusal(spec_of(transactional, 5), Error::transactional_id_authorization_failed));
}

TEST_F(UpstreamRequests, TruncatedRequestClosesTheConnection) {
  RequestSpec spec = spec_of(protocol::TxnOffsetCommitRequest{"tx", "g"}, 3);
  EXPECT_EQ(route(spec).parts.at(0).key, "g");
  spec.body.resize(8);
  EXPECT_THAT(decide(spec).closed, ElementsAre(spec.connection));
  spec.body.resize(4);
  EXPECT_EQ(route(spec).code, MUSTER_INVALID_ARGUMENT);
}

}  // namespace muster::upstream_offsets::requests_test
