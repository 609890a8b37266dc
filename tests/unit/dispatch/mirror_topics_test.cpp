// What shards committed, sent to the internal topics: in order, and what happens when it fails.
#include "dispatch/mirror_topics.hpp"

#include "support/manual_world.hpp"
#include "support/retriable_errors.hpp"

#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace muster::host {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

struct MirrorRig {
  MirrorRig() {
    muster_topic topic{};
    topic.struct_size = sizeof topic;
    topic.name = to_abi(std::string_view("__consumer_offsets"));
    topic.partition_count = 50;
    const muster_topic* const topics = &topic;
    muster_topic_change change{topic.name, topic.id, MUSTER_TOPIC_CREATED};
    metadata.events()->changed(metadata.events()->self, &topics, &change, 1);
  }
  std::int32_t records_in(std::size_t call) {
    const auto sent =
        protocol::decode<protocol::ProduceRequest>(caller.calls.at(call).first.body, 12);
    return protocol::RecordBatchView::first(*sent->topic_data.at(0).partition_data.at(0).records)
        ->record_count();
  }
  void append(std::uint32_t partition, std::size_t bytes = 1) {
    MirrorRecord record;
    record.topic = "__consumer_offsets";
    record.partition = partition;
    record.key = {1};
    record.value = Buffer(bytes);
    mirror.append(partition, {record}, [this](bool written) { outcomes.push_back(written); });
    executor.run_posted();
  }
  void answer(std::size_t call, std::int16_t error) {
    protocol::ProduceResponse response;
    response.responses.emplace_back().partition_responses.emplace_back().error_code = error;
    Buffer body;
    protocol::encode(response, 12, body);
    const ReplyTo to = caller.calls.at(call).second;
    const muster_bytes part = to_abi(Bytes(body));
    to.deliver({AnswerKind::shared, {}, SharedParts(&part, 1, nullptr, nullptr)});
    executor.run_posted();
  }

  std::vector<bool> outcomes;
  testing::RecordingCaller caller;
  testing::ManualExecutor executor;
  testing::ManualClock clock;
  Metadata metadata;
  testing::RecordingObserver observer;
  MirrorTopics mirror{{&caller,
                       &executor,
                       &clock,
                       &metadata,
                       &observer,
                       {{group_key_type, "groups", 50, "__consumer_offsets", 50},
                        {transaction_key_type, "transactions", 50, "__transaction_state", 50}}}};
};

TEST(MirrorTopics, OneRequestIsInFlightForAPartition) {
  MirrorRig rig;
  rig.append(3);
  rig.append(3);
  rig.append(4);
  ASSERT_THAT(rig.caller.calls, SizeIs(2));
  const auto sent = protocol::decode<protocol::ProduceRequest>(rig.caller.calls[0].first.body, 12);
  ASSERT_TRUE(sent);
  EXPECT_EQ(sent->topic_data.at(0).name, "__consumer_offsets");
  EXPECT_EQ(sent->topic_data.at(0).partition_data.at(0).index, 3);

  rig.answer(0, 0);

  EXPECT_THAT(rig.caller.calls, SizeIs(3));
  EXPECT_THAT(rig.observer.lines, IsEmpty());
}

TEST(MirrorTopics, ABatchThatIsRefusedIsToldAndTheNextOneIsSent) {
  MirrorRig rig;
  rig.append(3);
  rig.append(3);

  rig.answer(0, code_of(Error::invalid_record));

  EXPECT_THAT(rig.observer.lines, ElementsAre(HasSubstr("__consumer_offsets-3")));
  EXPECT_THAT(rig.caller.calls, SizeIs(2));
}

TEST(MirrorTopics, ACoordinatorsTopicThatIsMissingIsMadeFirst) {
  MirrorRig rig;
  rig.mirror.append(0, {{"__transaction_state", "group-7", {}, {1}, {}}}, [](bool) {});
  rig.executor.run_posted();
  ASSERT_THAT(rig.caller.calls, SizeIs(1));
  EXPECT_EQ(rig.caller.calls[0].first.api_key, 19);

  rig.answer(0, 0);

  ASSERT_THAT(rig.caller.calls, SizeIs(2));
  const auto sent = protocol::decode<protocol::ProduceRequest>(rig.caller.calls[1].first.body, 12);
  EXPECT_EQ(sent->topic_data.at(0).partition_data.at(0).index, 5);
}

TEST(MirrorTopics, RecordsOutliveARetriableErrorAndPrecedeTheNextAppend) {
  for (const Error error : testing::retriable_errors()) {
    SCOPED_TRACE(name(error));
    MirrorRig rig;
    for (std::size_t call = 0; call < 2; ++call) {
      rig.append(3);
      rig.answer(call, code_of(error));
    }
    rig.append(3);
    rig.answer(2, 0);

    EXPECT_EQ(rig.records_in(2), 3);
    EXPECT_THAT(rig.outcomes, ElementsAre(false, false, true));
    EXPECT_THAT(rig.observer.lines, SizeIs(1));
  }
}

TEST(MirrorTopics, TheBacklogIsBoundedAndIsSentOnRetry) {
  MirrorRig rig;
  for (int i = 0; i < 5; ++i) rig.append(3, 400'000);
  rig.answer(0, code_of(Error::kafka_storage_error));
  EXPECT_THAT(rig.observer.lines, ElementsAre(HasSubstr("dropped so far: 3")));

  rig.mirror.retry();
  rig.executor.run_posted();
  EXPECT_TRUE(rig.mirror.busy());
  rig.answer(1, 0);

  EXPECT_EQ(rig.records_in(1), 2);
  EXPECT_FALSE(rig.mirror.busy());
}

TEST(MirrorTopics, AHugeRecordIsSkippedWithoutFailingItsGroup) {
  MirrorRig rig;
  rig.append(3, 2'000'000);
  rig.answer(0, code_of(Error::message_too_large));

  EXPECT_THAT(rig.outcomes, ElementsAre(true));
  EXPECT_THAT(rig.observer.lines, ElementsAre(HasSubstr("max.message.bytes")));
}

}  // namespace
}  // namespace muster::host
