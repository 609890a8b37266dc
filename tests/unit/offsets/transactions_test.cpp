// TxnOffsetCommit, WriteTxnMarkers, and what pending offsets mean to the other APIs.
#include <muster/protocol/messages/add_partitions_to_txn_request.hpp>
#include <muster/protocol/messages/delete_groups_request.hpp>
#include <muster/protocol/messages/delete_groups_response.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/offset_delete_request.hpp>
#include <muster/protocol/messages/offset_delete_response.hpp>
#include <muster/protocol/messages/txn_offset_commit_response.hpp>
#include <muster/protocol/messages/write_txn_markers_response.hpp>

#include <map>
#include <random>

#include "transactions_fixture.hpp"

namespace muster::offsets::transactions_test {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using Errors = std::vector<Error>;

constexpr std::int64_t day = 86'400'000;
constexpr std::int64_t unstable = -88;

class TransactionalOffsets : public OffsetsTest {
 protected:
  static Errors errors_of(const Buffer& body, std::int16_t version) {
    const Decoded<protocol::TxnOffsetCommitResponse> response{body, version};
    Errors out;
    for (const auto& topic : response->topics) {
      for (const auto& one : topic.partitions) out.push_back(static_cast<Error>(one.error_code));
    }
    return out;
  }

  Outcome begin(const protocol::TxnOffsetCommitRequest& request, std::int16_t version = 5) {
    RequestSpec spec = spec_of(request, version);
    spec.id = ++token;
    return rig.decide(spec);
  }
  Errors finish(Error from_coordinator = Error::none, std::int16_t version = 5,
                std::int32_t shard = 0) {
    const Outcome outcome = reply_with(rig, token, coordinator_response(from_coordinator, shard));
    return errors_of(outcome.completions.at(0).body, version);
  }
  Errors send(const protocol::TxnOffsetCommitRequest& request, std::int16_t version = 5) {
    const Outcome outcome = begin(request, version);
    return outcome.response ? errors_of(*outcome.response, version) : finish(Error::none, version);
  }
  protocol::TxnOffsetCommitRequest one(Sender sender = {}, std::int64_t offset = 10,
                                       std::int32_t partition = 0) {
    return transactional_request(rig, sender, "g", {{"orders", partition, offset}});
  }
  void stage(Sender sender = {}, std::int64_t offset = 10, std::int32_t partition = 0) {
    ASSERT_THAT(send(one(sender, offset, partition)), ElementsAre(Error::none));
  }

  Error mark(const MarkerSpec& marker) {
    const auto response = rig.ask<protocol::WriteTxnMarkersResponse>(marker_request(marker), 2);
    return static_cast<Error>(response->markers.at(0).topics.at(0).partitions.at(0).error_code);
  }
  // Ends the sender's transaction as transaction version 2 does.
  void end(Sender sender, bool commit) {
    ++sender.epoch;
    ASSERT_EQ(mark({sender, commit}), Error::none);
  }

  // The offset that RequireStable gives, or the negated error.
  std::int64_t stable(std::int32_t partition = 0) {
    protocol::OffsetFetchRequest request;
    request.require_stable = true;
    request.groups.push_back({"g", std::nullopt, -1, {{{"orders", {}, {partition}}}}});
    const auto response = rig.ask<protocol::OffsetFetchResponse>(request, 9);
    const auto& found = response->groups.at(0).topics.at(0).partitions.at(0);
    return found.error_code == 0 ? found.committed_offset : -found.error_code;
  }
  Names listed() {
    const auto response = rig.ask<protocol::ListGroupsResponse>(protocol::ListGroupsRequest{}, 5);
    Names out;
    for (const auto& group : response->groups) out.emplace_back(group.group_id);
    return out;
  }

  std::uint64_t token = 100;
};
BOTH_DOORS(TransactionalOffsets);

TEST_P(TransactionalOffsets, AreInvisibleAndUnstableUntilTheCommitMarkerInEveryVersion) {
  rig.committed("g", {{"orders", 0, 9}});
  for (std::int16_t version = 0; version <= 6; ++version) {
    EXPECT_THAT(send(one({7, version}, 10 + version), version), ElementsAre(Error::none));
    rig.reload();
    EXPECT_EQ(rig.fetch("g", "orders", 0), 9 + version);
    EXPECT_EQ(stable(), unstable);
    EXPECT_EQ(stable(1), -1);
    end({7, version}, true);
    EXPECT_EQ(stable(), 10 + version);
  }
}

TEST_P(TransactionalOffsets, AnAbortLeavesTheOldOffset) {
  rig.committed("g", {{"orders", 0, 9}});
  stage();
  end({}, false);
  EXPECT_EQ(stable(), 9);
  rig.reload();
  EXPECT_EQ(stable(), 9);
}

TEST_P(TransactionalOffsets, AFetchOfAllTopicsReportsTheUnstablePartitions) {
  rig.committed("g", {{"orders", 0, 1}, {"orders", 1, 2}});
  stage();
  protocol::OffsetFetchRequest request;
  request.group_id = "g";
  request.topics.reset();
  request.require_stable = true;
  const auto response = rig.ask<protocol::OffsetFetchResponse>(request, 7);
  const auto& partitions = response->topics.at(0).partitions;
  EXPECT_EQ(partitions.at(0).error_code, code(Error::unstable_offset_commit));
  EXPECT_EQ(partitions.at(0).committed_offset, -1);
  EXPECT_EQ(partitions.at(1).committed_offset, 2);
}

TEST_P(TransactionalOffsets, TheCoordinatorIsAskedOncePerTransaction) {
  rig.shard.set_place(13, 50);
  for (const std::int16_t version : {std::int16_t{4}, std::int16_t{5}}) {
    const Outcome first = begin(one({7, version}), version);
    EXPECT_THAT(first.records(), IsEmpty());
    ASSERT_THAT(first.calls, SizeIs(1));
    EXPECT_TRUE(first.calls[0].as_host);
    const Decoded<protocol::AddPartitionsToTxnRequest> call{first.calls[0].body, 5};
    const auto& asked = call->transactions.at(0);
    EXPECT_EQ(std::tuple(asked.transactional_id, asked.producer_id, asked.producer_epoch),
              std::tuple("tx", 7, version));
    EXPECT_EQ(asked.verify_only, version == 4);
    EXPECT_EQ(asked.topics.at(0).name, internal_topic);
    EXPECT_THAT(asked.topics.at(0).partitions, ElementsAre(13));
    EXPECT_THAT(finish(Error::none, version, 13), ElementsAre(Error::none));
    EXPECT_THAT(begin(one({7, version}, 11), version).calls, IsEmpty());
    end({7, version}, true);
    EXPECT_EQ(stable(), 11);
  }
  EXPECT_THAT(rig.digest(MUSTER_DIGEST_NOTED), IsEmpty());
}

TEST_P(TransactionalOffsets, TheCoordinatorsErrorsAreTranslated) {
  const std::tuple<std::int16_t, Error, Error> cases[] = {
      {5, Error::producer_fenced, Error::invalid_producer_epoch},
      {5, Error::invalid_producer_id_mapping, Error::invalid_producer_id_mapping},
      {5, Error::concurrent_transactions, Error::concurrent_transactions},
      {4, Error::transaction_abortable, Error::transaction_abortable},
      {3, Error::transaction_abortable, Error::invalid_txn_state},
      {2, Error::network_exception, Error::coordinator_load_in_progress},
      {1, Error::network_exception, Error::coordinator_not_available}};
  for (const auto& [version, given, expected] : cases) {
    begin(one(), version);
    EXPECT_THAT(finish(given, version), ElementsAre(expected)) << version;
  }
  begin(one());
  const Outcome lost = reply_with(rig, token, {}, Error::request_timed_out);
  EXPECT_THAT(errors_of(lost.completions.at(0).body, 5),
              ElementsAre(Error::coordinator_not_available));
  EXPECT_THAT(rig.shard.stored, IsEmpty());
}

TEST_P(TransactionalOffsets, AMarkerDuringVerificationFailsTheCommitAndARetryStartsOver) {
  begin(one(), 4);
  ASSERT_EQ(mark({{}, false, 1}), Error::none);
  EXPECT_THAT(finish(Error::none, 4), ElementsAre(Error::invalid_txn_state));
  EXPECT_EQ(stable(), -1);
  EXPECT_THAT(begin(one(), 4).calls, SizeIs(1));
  EXPECT_THAT(finish(Error::none, 4), ElementsAre(Error::none));
}

TEST_P(TransactionalOffsets, AMarkerWithANewEpochFencesWaitingAndLateCommits) {
  begin(one());
  end({}, false);
  EXPECT_THAT(finish(), ElementsAre(Error::invalid_producer_epoch));
  rig.reload();
  EXPECT_THAT(errors_of(begin(one()).response.value(), 5),
              ElementsAre(Error::invalid_producer_epoch));
  EXPECT_EQ(stable(), -1);
}

TEST_P(TransactionalOffsets, ThePreviousTransactionsMarkerDoesNotFailTheNextCommit) {
  stage({7, 0}, 10);
  begin(one({7, 1}, 20));
  end({7, 0}, true);
  EXPECT_THAT(finish(), ElementsAre(Error::none));
  EXPECT_EQ(rig.fetch("g", "orders", 0), 10);
  EXPECT_EQ(stable(), unstable);
}

TEST_P(TransactionalOffsets, AMemberThatIsFencedDuringVerificationWritesNothing) {
  FakeOwner owner{"consumer"};
  rig.own("g", owner);
  auto request = one();
  request.member_id = "m";
  request.generation_id_or_member_epoch = 3;
  for (const auto& [version, expected] : {std::pair{std::int16_t{5}, Error::illegal_generation},
                                          std::pair{std::int16_t{6}, Error::stale_member_epoch}}) {
    owner.commit_error = 0;
    begin(request, version);
    owner.commit_error = code(Error::stale_member_epoch);
    EXPECT_THAT(finish(Error::none, version), ElementsAre(expected));
  }
  ASSERT_THAT(owner.commits, SizeIs(2));
  EXPECT_EQ(std::tuple(owner.commits[1].api_key, owner.commits[1].member, owner.commits[1].epoch),
            std::tuple(28, "m", 3));
  EXPECT_THAT(rig.shard.stored, IsEmpty());
}

TEST_P(TransactionalOffsets, GroupsTopicsAndMetadataAreChecked) {
  auto request = one();
  request.generation_id_or_member_epoch = 3;
  EXPECT_THAT(send(request, 6), ElementsAre(Error::group_id_not_found));
  EXPECT_THAT(send(request, 5), ElementsAre(Error::illegal_generation));
  request.group_id = "";
  EXPECT_THAT(send(request), ElementsAre(Error::invalid_group_id));
  const std::string large(4097, 'x');
  request = transactional_request(rig, {}, "g",
                                  {{"absent", 0, 1}, {"orders", 0, 1}, {"orders", 1, 1, large}});
  EXPECT_THAT(send(request, 6),
              ElementsAre(Error::unknown_topic_id, Error::none, Error::offset_metadata_too_large));
  EXPECT_EQ(stable(0), unstable);
  EXPECT_EQ(stable(1), -1);
}

TEST_P(TransactionalOffsets, RightsAreCheckedBeforeTheCoordinatorIsAsked) {
  const std::pair<testing::RigHost::Denial, Error> cases[] = {
      {{3, 2, "orders"}, Error::topic_authorization_failed},
      {{3, 3, "g"}, Error::group_authorization_failed},
      {{4, 5, "tx"}, Error::transactional_id_authorization_failed}};
  for (const auto& [denial, expected] : cases) {
    rig.host.denied.push_back(denial);
    EXPECT_THAT(errors_of(begin(one()).response.value(), 5), ElementsAre(expected));
  }
  rig.host.denied = {{7, 4, "*"}};
  EXPECT_EQ(mark({}), Error::none);
  rig.host.denied.push_back({9, 4, "*"});
  EXPECT_EQ(mark({}), Error::cluster_authorization_failed);
}

TEST_P(TransactionalOffsets, AnExpiredCommitIsForgotten) {
  begin(one());
  rig.on_expired(token);
  EXPECT_THAT(rig.digest(MUSTER_DIGEST_NOTED), IsEmpty());
  EXPECT_THAT(reply_with(rig, token, coordinator_response(Error::none)).writes, IsEmpty());
}

TEST_P(TransactionalOffsets, MarkersAreCheckedByProducerEpochAndCoordinatorEpoch) {
  ASSERT_EQ(mark({{7, 3}, true, 2, 5}), Error::none);
  EXPECT_EQ(mark({{7, 3}, true, 2, 5}), Error::none);
  stage({7, 3});
  rig.reload();
  EXPECT_EQ(mark({{7, 3}, true, 2, 5}), Error::invalid_producer_epoch);
  EXPECT_EQ(mark({{7, 2}, true, 1, 5}), Error::invalid_producer_epoch);
  EXPECT_EQ(mark({{7, 4}, true, 2, 4}), Error::transaction_coordinator_fenced);
  EXPECT_EQ(stable(), unstable);
  EXPECT_EQ(mark({{7, 3}, true, 1, 5}), Error::none);
  EXPECT_EQ(stable(), 10);
}

TEST_P(TransactionalOffsets, APlainCommitAfterTheTransactionalOneWins) {
  stage();
  rig.committed("g", {{"orders", 0, 5}});
  rig.reload();
  EXPECT_EQ(stable(), unstable);
  end({}, true);
  EXPECT_EQ(stable(), 5);
}

// The model is Kafka's: every commit has a position in the log, and the highest position wins.
TEST_P(TransactionalOffsets, RacingCommitsTakeEffectInTheOrderOfTheirWrites) {
  std::mt19937_64 random{1};
  std::int64_t committed[2] = {-1, -1};
  std::map<std::int64_t, std::int64_t> pending[2];  // by producer
  Sender senders[] = {{1}, {2}, {3}};
  for (std::int64_t position = 0; position < 1500; ++position) {
    Sender& sender = senders[random() % 3];
    const auto partition = static_cast<std::int32_t>(random() % 2);
    const std::uint64_t action = random() % 10;
    if (action < 4) {
      stage(sender, position, partition);
      pending[partition][sender.id] = position;
    } else if (action < 8) {
      end(sender, action != 4);
      ++sender.epoch;
      for (const int at : {0, 1}) {
        const auto ended = pending[at].extract(sender.id);
        if (ended && action != 4) committed[at] = std::max(committed[at], ended.mapped());
      }
    } else if (action == 8) {
      rig.committed("g", {{"orders", partition, position}});
      committed[partition] = position;
    } else {
      rig.reload();
    }
    for (const int at : {0, 1}) {
      ASSERT_EQ(rig.fetch("g", "orders", at), committed[at]) << position;
      ASSERT_EQ(stable(at), pending[at].empty() ? committed[at] : unstable) << position;
    }
  }
}

TEST_P(TransactionalOffsets, DeleteGroupsDropsPendingOffsets) {
  stage();
  EXPECT_THAT(listed(), ElementsAre("g"));
  const auto response =
      rig.ask<protocol::DeleteGroupsResponse>(protocol::DeleteGroupsRequest{{"g"}}, 2);
  EXPECT_EQ(response->results.at(0).error_code, 0);
  end({}, true);
  EXPECT_EQ(stable(), -1);
  EXPECT_THAT(listed(), IsEmpty());
}

TEST_P(TransactionalOffsets, OffsetDeleteDropsThePendingOffsetsOfEveryProducer) {
  stage({7}, 10);
  stage({8}, 11);
  stage({8}, 12, 1);
  const auto response = rig.ask<protocol::OffsetDeleteResponse>(
      protocol::OffsetDeleteRequest{"g", {{"orders", {{0}}}}}, 0);
  EXPECT_EQ(response->error_code, 0);
  EXPECT_EQ(stable(), -1);
  EXPECT_THAT(listed(), ElementsAre("g"));
  end({8}, true);
  EXPECT_EQ(stable(0), -1);
  EXPECT_EQ(stable(1), 12);
}

TEST_P(TransactionalOffsets, DeletingATopicDropsItsPendingOffsets) {
  send(transactional_request(rig, {}, "g", {{"orders", 0, 1}, {"payments", 0, 2}}));
  rig.metadata.remove("orders");
  rig.metadata.put("orders", {.partitions = 3, .id = 3});
  rig.on_metadata();
  end({}, true);
  EXPECT_EQ(stable(), -1);
  EXPECT_EQ(rig.fetch("g", "payments", 0), 2);
}

TEST_P(TransactionalOffsets, APartitionWithAPendingOffsetDoesNotExpireAndKeepsItsGroup) {
  FakeOwner owner{"consumer"};
  rig.own("g", owner);
  rig.committed("g", {{"orders", 0, 1}, {"orders", 1, 1}});
  stage();
  rig.advance(8 * day);
  EXPECT_EQ(rig.fetch("g", "orders", 0), 1);
  EXPECT_EQ(rig.fetch("g", "orders", 1), -1);
  end({}, false);
  stage({8}, 10, 2);
  rig.advance(day / 24);
  EXPECT_EQ(rig.fetch("g", "orders", 0), -1);
  EXPECT_THAT(owner.removed, IsEmpty());
  end({8}, false);
  rig.advance(day / 2);
  EXPECT_FALSE(owner.removed.empty());
  EXPECT_THAT(rig.shard.stored, SizeIs(2));  // the producers
  rig.advance(day);
  EXPECT_THAT(rig.shard.stored, IsEmpty());
}

TEST_P(TransactionalOffsets, AHugeCommitIsRefusedAndAHugeMarkerIsAppliedInSteps) {
  rig.metadata.put("wide", {.partitions = 1200, .id = 5});
  const std::string metadata(4096, 'x');
  std::vector<Line> lines;
  lines.reserve(1200);
  for (std::int32_t at = 0; at < 1200; ++at) lines.push_back({"wide", at, 1, metadata});
  const auto send_lines = [&](std::ptrdiff_t from, std::ptrdiff_t to) {
    return send(transactional_request(rig, {}, "g", {lines.begin() + from, lines.begin() + to}));
  };
  EXPECT_EQ(send_lines(0, 1200), Errors(1200, Error::invalid_commit_offset_size));
  EXPECT_EQ(send_lines(0, 600), Errors(600, Error::none));
  EXPECT_EQ(send_lines(600, 1200), Errors(600, Error::none));
  EXPECT_EQ(mark({{7, 1}}), Error::not_leader_or_follower);
  rig.reload();
  EXPECT_EQ(mark({{7, 1}}), Error::none);
  EXPECT_EQ(rig.fetch("g", "wide", 0), 1);
  EXPECT_EQ(rig.fetch("g", "wide", 1199), 1);
}

TEST_P(TransactionalOffsets, TheMirrorGetsOnlyCommittedOffsetsInKafkasFormat) {
  std::vector<Buffer> keys;
  const muster_mirror_sink sink{
      sizeof sink, &keys,
      [](void* self, muster_str topic, muster_str group, muster_bytes key, muster_bytes) {
        EXPECT_EQ(testing::copy_of(topic), internal_topic);
        EXPECT_EQ(testing::copy_of(group), "g");
        static_cast<std::vector<Buffer>*>(self)->push_back(testing::copy_of(key));
      }};
  const auto mirror = [&](const Outcome& outcome) {
    ASSERT_FALSE(outcome.records().empty());
    for (const Write& write : outcome.records()) {
      const muster_bytes value = write.value ? testing::to_bytes(*write.value) : muster_bytes{};
      ASSERT_EQ(rig.table()->mirror(rig.self(), testing::to_bytes(write.key), value, &sink),
                MUSTER_OK);
    }
  };
  for (const bool commit : {false, true}) {
    const std::int64_t producer = commit ? 8 : 7;
    begin(one({producer}));
    mirror(reply_with(rig, token, coordinator_response(Error::none)));
    EXPECT_THAT(keys, IsEmpty());
    mirror(rig.decide(spec_of(marker_request({{producer, 1}, commit}), 2)));
  }
  EXPECT_THAT(keys, ElementsAre(offset_key("g", "orders", 0)));
}

TEST_P(TransactionalOffsets, MarkersAreSplitBetweenShardsAndTheBrokerAndJoinedAgain) {
  rig.metadata.put(std::string{internal_topic}, {.partitions = 50, .id = 9});
  const protocol::WriteTxnMarkersRequest request{
      {{7, 1, true, {{"orders", {0, 1}}, {internal_topic, {3, 50, 3}}}},
       {8, 1, false, {{"payments", {1}}}}}};
  const RequestSpec spec = spec_of(request, 1);
  const testing::Routed routed = rig.route(spec);
  ASSERT_THAT(routed.parts, SizeIs(3));
  EXPECT_EQ(routed.parts[2].scope, MUSTER_SCOPE_TOPIC);
  const Error refusals[] = {Error::coordinator_load_in_progress, Error::not_coordinator,
                            Error::request_timed_out};
  std::vector<Buffer> parts;
  for (const auto& part : routed.parts) {
    RequestSpec own = spec;
    own.body = part.body;
    parts.push_back(rig.refuse(own, code(refusals[parts.size()])));
  }
  const Decoded<protocol::WriteTxnMarkersResponse> joined{rig.join(spec, parts), 1};
  ASSERT_THAT(joined->markers, SizeIs(2));
  Verdicts first;
  for (const auto& topic : joined->markers[0].topics) {
    for (const auto& partition : topic.partitions) {
      first.emplace_back(topic.name, partition.partition_index, partition.error_code);
    }
  }
  EXPECT_THAT(first,
              ElementsAre(verdict("__consumer_offsets", 3, Error::not_leader_or_follower),
                          verdict("__consumer_offsets", 50, Error::unknown_topic_or_partition),
                          verdict("orders", 0, Error::request_timed_out),
                          verdict("orders", 1, Error::request_timed_out)));
  EXPECT_EQ(joined->markers[1].producer_id, 8);
  EXPECT_EQ(joined->markers[1].topics.at(0).name, "payments");
}

// Stored data must open in every later release, so these bytes must not change.
TEST_P(TransactionalOffsets, StoredRecordsOfTheFirstFormatAreRead) {
  rig.close();
  Buffer pending{0, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0};
  protocol::encode_value(protocol::OffsetCommitValue{42, -1, "", 1, -1, topic_id(1)}, 4, pending);
  rig.store({0x30, 0x60, 0, 1, 'g', 0, 6, 'o', 'r', 'd', 'e', 'r', 's',
             0,    0,    0, 0, 0,   0, 0, 0,   0,   0,   0,   7},
            pending);
  rig.store({0x30, 0x61, 0, 0, 0, 0, 0, 0, 0, 0, 0, 7},
            Buffer{0, 0, 0, 3, 0, 0, 0, 5, 1, 0, 0, 0, 0, 0, 0, 0, 1});
  rig.open();
  EXPECT_EQ(mark({{7, 3}, true, 2, 5}), Error::invalid_producer_epoch);
  EXPECT_EQ(mark({{7, 4}, true, 2, 4}), Error::transaction_coordinator_fenced);
  EXPECT_EQ(mark({{7, 4}, true, 2, 5}), Error::none);
  EXPECT_EQ(stable(), 42);
}

}  // namespace muster::offsets::transactions_test
