// Fetch sessions (KIP-227), as Kafka keeps them.
#include <gtest/gtest.h>

#include <muster/protocol/messages/delete_records_request.hpp>
#include <muster/protocol/messages/delete_records_response.hpp>
#include <muster/protocol/messages/delete_topics_request.hpp>
#include <muster/protocol/messages/delete_topics_response.hpp>

#include "apis/fetch_sessions.hpp"
#include "kit.hpp"

namespace muster::embedded::test {
namespace fetch_session_test {

using protocol::FetchRequest;
using protocol::FetchResponse;

// Indexes of the partitions in an answer, in its order.
std::vector<std::int32_t> indexes(const FetchResponse& response) {
  std::vector<std::int32_t> all;
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) all.push_back(partition.partition_index);
  }
  return all;
}

class FetchSessions : public ::testing::Test {
 protected:
  static constexpr std::int16_t by_name = 12;
  static constexpr std::int16_t by_id = 18;

  FetchSessions() { id = create(rig, "t", 3); }

  FetchRequest request(std::int32_t session_id, std::int32_t session_epoch) const {
    FetchRequest request;
    request.session_id = session_id;
    request.session_epoch = session_epoch;
    return request;
  }
  // With these partitions, all from offset 0.
  FetchRequest full(std::vector<std::int32_t> partitions = {0, 1, 2}) const {
    FetchRequest request = fetch_request("t", 0);
    request.session_epoch = 0;
    request.topics[0].topic_id = id;
    const FetchRequest::FetchPartition pattern = request.topics[0].partitions.at(0);
    request.topics[0].partitions.clear();
    for (const std::int32_t index : partitions) {
      request.topics[0].partitions.push_back(pattern);
      request.topics[0].partitions.back().partition = index;
    }
    return request;
  }
  FetchRequest at_offset(FetchRequest request, std::int32_t partition, std::int64_t offset) const {
    request.topics = full({partition}).topics;
    request.topics[0].partitions[0].fetch_offset = offset;
    return request;
  }
  Decoded<FetchResponse> ask(const FetchRequest& request, std::int16_t version = by_id) {
    return rig.ask<FetchResponse>(request, version);
  }
  std::int32_t open(std::int16_t version = by_id) { return ask(full(), version)->session_id; }
  void produce_to(std::int32_t partition) {
    rig.send(produce_request("t", batch(2), partition), 12)->wait();
  }

  BrokerRig rig;
  protocol::Uuid id;
};

TEST_F(FetchSessions, AFullFetchOfEpochZeroTellsAllAndOpensOne) {
  const auto response = ask(full());

  EXPECT_GT(response->session_id, 0);
  EXPECT_EQ(indexes(*response), (std::vector<std::int32_t>{0, 1, 2}));
}

TEST_F(FetchSessions, AFetchWithoutOneTellsAllAndOpensNone) {
  FetchRequest sessionless = full();
  sessionless.session_epoch = -1;

  const auto response = ask(sessionless);

  EXPECT_EQ(response->session_id, 0);
  EXPECT_EQ(indexes(*response).size(), 3U);
}

TEST_F(FetchSessions, OnlyPartitionsWithNewsAreTold) {
  std::int64_t end = 0;
  for (const std::int16_t version : {by_name, by_id}) {
    FetchRequest at_end = full();
    at_end.topics[0].partitions[1].fetch_offset = end;
    const std::int32_t session = ask(at_end, version)->session_id;
    EXPECT_TRUE(ask(request(session, 1), version)->responses.empty());

    produce_to(1);
    end += 2;

    const auto response = ask(request(session, 2), version);
    EXPECT_EQ(response->session_id, session);
    EXPECT_EQ(response->error_code, 0);
    EXPECT_EQ(indexes(*response), std::vector<std::int32_t>{1});
    EXPECT_EQ(response->responses.at(0).topic, version == by_name ? "t" : "");
    EXPECT_FALSE(response->responses[0].partitions[0].records->empty());
  }
}

TEST_F(FetchSessions, WhatIsAskedOtherwiseReplacesWhatIsRemembered) {
  produce_to(0);
  const std::int32_t session = open();

  // Records are news for as long as they are asked for.
  EXPECT_EQ(indexes(*ask(request(session, 1))), std::vector<std::int32_t>{0});
  EXPECT_TRUE(ask(at_offset(request(session, 2), 0, 2))->responses.empty());
  EXPECT_EQ(indexes(*ask(at_offset(request(session, 3), 0, 0))), std::vector<std::int32_t>{0});
}

TEST_F(FetchSessions, AddedPartitionsAreToldAndForgottenOnesNoLonger) {
  const std::int32_t session = ask(full({0}))->session_id;

  EXPECT_EQ(indexes(*ask(at_offset(request(session, 1), 2, 0))), std::vector<std::int32_t>{2});

  produce_to(0);
  produce_to(2);
  FetchRequest forgetful = request(session, 2);
  forgetful.forgotten_topics_data.push_back({"t", id, {2, 7}});
  EXPECT_EQ(indexes(*ask(forgetful)), std::vector<std::int32_t>{0});
}

TEST_F(FetchSessions, AForgottenPartitionThatIsAlsoAskedForIsForgotten) {
  const std::int32_t session = ask(full({0}))->session_id;
  FetchRequest both = at_offset(request(session, 1), 1, 0);
  both.forgotten_topics_data.push_back({"t", id, {1}});
  EXPECT_TRUE(ask(both)->responses.empty());
}

TEST_F(FetchSessions, WhoForgetsAllOfItsPartitionsHasNoSessionAnyMore) {
  const std::int32_t session = open();
  FetchRequest forgetful = request(session, 1);
  forgetful.forgotten_topics_data.push_back({"t", id, {0, 1, 2}});

  const auto last = ask(forgetful);

  EXPECT_EQ(last->error_code, 0);
  EXPECT_EQ(last->session_id, 0);
  EXPECT_EQ(ask(request(session, 2))->error_code, code(Error::fetch_session_id_not_found));
}

TEST_F(FetchSessions, APartitionThatGaveRecordsGoesBehindTheOthers) {
  produce_to(0);
  produce_to(1);
  produce_to(2);
  const std::int32_t session = open();
  FetchRequest narrow = request(session, 1);
  narrow.max_bytes = 1;  // the first batch there is, of one partition

  EXPECT_EQ(indexes(*ask(narrow)), std::vector<std::int32_t>{0});
  narrow.session_epoch = 2;
  EXPECT_EQ(indexes(*ask(narrow)), std::vector<std::int32_t>{1});
  narrow.session_epoch = 3;
  EXPECT_EQ(indexes(*ask(narrow)), std::vector<std::int32_t>{2});
  narrow.session_epoch = 4;
  EXPECT_EQ(indexes(*ask(narrow)), std::vector<std::int32_t>{0});
}

TEST_F(FetchSessions, ErrorsAreToldEachTimeAndTheirEndAsWell) {
  const std::int32_t session = ask(full({0}))->session_id;

  EXPECT_EQ(ask(at_offset(request(session, 1), 0, 9))->responses.at(0).partitions.at(0).error_code,
            code(Error::offset_out_of_range));
  EXPECT_EQ(ask(request(session, 2))->responses.at(0).partitions.at(0).error_code,
            code(Error::offset_out_of_range));
  const auto healed = ask(at_offset(request(session, 3), 0, 0));
  EXPECT_EQ(healed->responses.at(0).partitions.at(0).error_code, 0);
  EXPECT_EQ(healed->responses[0].partitions[0].high_watermark, 0);
  EXPECT_TRUE(ask(request(session, 4))->responses.empty());
}

TEST_F(FetchSessions, ALogThatStartsLaterIsNews) {
  produce_to(0);
  FetchRequest at_end = full({0});
  at_end.topics[0].partitions[0].fetch_offset = 2;
  const std::int32_t session = ask(at_end)->session_id;
  protocol::DeleteRecordsRequest cut;
  cut.topics.push_back({"t", {{0, 1}}});
  rig.ask<protocol::DeleteRecordsResponse>(cut, 2);

  const auto response = ask(request(session, 1));

  EXPECT_EQ(response->responses.at(0).partitions.at(0).log_start_offset, 1);
  EXPECT_TRUE(ask(request(session, 2))->responses.empty());
}

TEST_F(FetchSessions, ATopicThatIsGoneIsAnErrorOfItsPartitions) {
  const std::int32_t session = open();
  protocol::DeleteTopicsRequest gone;
  gone.topics.push_back({"t", {}});
  rig.ask<protocol::DeleteTopicsResponse>(gone, 6);

  const auto response = ask(request(session, 1));

  EXPECT_EQ(indexes(*response).size(), 3U);
  EXPECT_EQ(response->responses[0].partitions[0].error_code, code(Error::unknown_topic_id));
}

TEST_F(FetchSessions, RequestsThatComeTwiceOrEarlyAreRefusedAndChangeNothing) {
  const std::int32_t session = open();
  produce_to(0);
  for (const std::int32_t epoch : {2, 3}) {
    const auto refused = ask(at_offset(request(session, epoch), 0, 2));
    EXPECT_EQ(refused->error_code, code(Error::invalid_fetch_session_epoch));
    EXPECT_EQ(refused->session_id, 0);
    EXPECT_TRUE(refused->responses.empty());
  }
  EXPECT_EQ(indexes(*ask(request(session, 1))), std::vector<std::int32_t>{0});
  EXPECT_EQ(ask(request(session, 1))->error_code, code(Error::invalid_fetch_session_epoch));
}

TEST_F(FetchSessions, AnUnknownOneIsRefused) {
  const auto refused = ask(request(7, 1));
  EXPECT_EQ(refused->error_code, code(Error::fetch_session_id_not_found));
  EXPECT_EQ(refused->session_id, 0);
  EXPECT_TRUE(refused->responses.empty());
}

TEST_F(FetchSessions, WhoOpenedByNameCannotGoOnByIdNorTheOtherWayRound) {
  EXPECT_EQ(ask(request(open(by_name), 1), by_id)->error_code,
            code(Error::fetch_session_topic_id_error));
  EXPECT_EQ(ask(request(open(by_id), 1), by_name)->error_code,
            code(Error::fetch_session_topic_id_error));
}

TEST_F(FetchSessions, AFullFetchThatNamesOneEndsIt) {
  for (const std::int32_t epoch : {0, -1}) {
    const std::int32_t session = open();
    FetchRequest again = full();
    again.session_id = session;
    again.session_epoch = epoch;

    const auto response = ask(again);

    EXPECT_EQ(response->error_code, 0);
    EXPECT_EQ(indexes(*response).size(), 3U);
    EXPECT_EQ(response->session_id == 0, epoch == -1);
    EXPECT_NE(response->session_id, session);
    EXPECT_EQ(ask(request(session, 1))->error_code, code(Error::fetch_session_id_not_found));
  }
}

TEST_F(FetchSessions, AFetchThatWaitsTellsWhatCame) {
  const std::int32_t session = open();
  FetchRequest waiting = request(session, 1);
  waiting.max_wait_ms = 3'600'000;
  waiting.min_bytes = 1;
  const auto answer = rig.send(waiting, by_id);
  EXPECT_EQ(answer->outcome(), Outcome::waiting);

  produce_to(2);

  const auto response = BrokerRig::decoded<FetchResponse>(answer, by_id);
  EXPECT_EQ(response->session_id, session);
  EXPECT_EQ(indexes(*response), std::vector<std::int32_t>{2});
}

TEST_F(FetchSessions, AFetchThatWaitsInVainTellsNothing) {
  FetchRequest waiting = request(open(), 1);
  waiting.max_wait_ms = 1;
  waiting.min_bytes = 1;
  const auto response = ask(waiting);
  EXPECT_EQ(response->error_code, 0);
  EXPECT_TRUE(response->responses.empty());
}

TEST_F(FetchSessions, AFetchThatWaitedWhileAnotherCameIsToldSo) {
  const std::int32_t session = open();
  FetchRequest waiting = request(session, 1);
  waiting.max_wait_ms = 3'600'000;
  waiting.min_bytes = 1;
  const auto answer = rig.send(waiting, by_id);
  ask(request(session, 2));

  produce_to(0);

  const auto response = BrokerRig::decoded<FetchResponse>(answer, by_id);
  EXPECT_EQ(response->error_code, code(Error::invalid_fetch_session_epoch));
  EXPECT_EQ(response->session_id, session);
  EXPECT_TRUE(response->responses.empty());
}

TEST(FetchSessionSlots, WithoutRoomTheAnswerIsSessionless) {
  BrokerRig rig{{"max.incremental.fetch.session.cache.slots", "1"}};
  create(rig, "t");
  FetchRequest request = fetch_request("t", 0);
  request.session_epoch = 0;
  EXPECT_GT(rig.ask<FetchResponse>(request, 12)->session_id, 0);

  const auto second = rig.ask<FetchResponse>(request, 12);

  EXPECT_EQ(second->session_id, 0);
  EXPECT_EQ(indexes(*second).size(), 1U);
}

// The sessions by themselves, with a clock of the test's.
class Slots : public ::testing::Test {
 protected:
  std::int32_t open(std::size_t partitions, std::chrono::seconds at) {
    FetchPlan plan;
    plan.version = 18;
    plan.topics.emplace_back();
    FetchReads reads;
    for (std::size_t i = 0; i < partitions; ++i) {
      plan.topics[0].partitions.emplace_back().index = static_cast<std::int32_t>(i);
      reads.partitions.emplace_back();
    }
    return sessions.open(plan, reads, Time(at));
  }
  void use(std::int32_t id, std::size_t partitions, std::chrono::seconds at) {
    sessions.used(id, partitions, Time(at));
  }
  bool is_there(std::int32_t id) const { return sessions.find(id, "") != nullptr; }

  using Time = embedded::FetchSessions::Time;
  BrokerRig rig;
  embedded::FetchSessions sessions{sdk::Host(rig.host.table()), 2};
};

using std::chrono_literals::operator""s;

TEST_F(Slots, OneThatNobodyUsedForTwoMinutesGivesItsPlace) {
  const std::int32_t unused = open(9, 0s);
  const std::int32_t used = open(1, 0s);
  use(used, 1, 100s);
  EXPECT_EQ(open(1, 120s), 0);

  EXPECT_GT(open(1, 121s), 0);

  EXPECT_FALSE(is_there(unused));
  EXPECT_TRUE(is_there(used));
}

TEST_F(Slots, OneWithMorePartitionsTakesThePlaceOfTheSmallestThatIsOldEnough) {
  const std::int32_t larger = open(3, 0s);
  const std::int32_t smaller = open(2, 0s);
  use(larger, 3, 100s);
  use(smaller, 2, 100s);
  EXPECT_EQ(open(9, 110s), 0) << "both are young";
  EXPECT_EQ(open(2, 121s), 0) << "worth as much as the smallest";

  EXPECT_GT(open(3, 121s), 0);

  EXPECT_TRUE(is_there(larger));
  EXPECT_FALSE(is_there(smaller));
}

TEST_F(Slots, WhatItHasNowIsItsSize) {
  const std::int32_t grown = open(1, 0s);
  const std::int32_t same = open(2, 0s);
  use(grown, 5, 100s);
  use(same, 2, 100s);

  EXPECT_GT(open(3, 121s), 0);

  EXPECT_TRUE(is_there(grown));
  EXPECT_FALSE(is_there(same));
}

}  // namespace fetch_session_test
}  // namespace muster::embedded::test
