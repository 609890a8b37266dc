// Records that a group gives up: what arrives in its dead-letter topic, and what becomes of them
// where it cannot.
#include <gmock/gmock.h>
#include <muster/sdk/text.hpp>

#include "keyed_batch.hpp"
#include "share_rig.hpp"
#include "support/retriable_errors.hpp"

namespace muster::share {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using Texts = std::vector<std::string>;

constexpr std::int16_t not_leader_or_follower = 6;
constexpr std::int16_t message_too_large = 10;
constexpr std::int16_t request_timed_out = 7;
constexpr std::int64_t longest_pause_ms = 30'000;

const std::string rejected = " Offset rejected by client.";
const std::string exhausted = " Offset delivery count exceeded the threshold.";

class ShareDeadLetters : public ::testing::TestWithParam<Door> {
 protected:
  ShareDeadLetters() {
    rig.topic("a", 3);
    rig.set("errors.deadletterqueue.topic.name", "dlq.g", "g");
    rig.set("share.delivery.count.limit", "2", "g");
  }

  void add_letter_topic(const LetterTopics::Configs& configs = {}) {
    letters.add("dlq.g", 2, configs);
  }
  void deliver(int records) {
    rig.produce("a:0", 1, records);
    const std::string all = "a:0 0-" + std::to_string(records - 1) + "x1";
    EXPECT_EQ(rig.fetch({.add = {"a:0"}}), all);
  }
  void reject(const std::string& offsets, std::int32_t epoch = 1) {
    EXPECT_EQ(rig.acknowledge({.epoch = epoch, .acks = {"a:0 " + offsets + " 3"}}), "a:0 0");
  }
  // What a new leader of the partition would deliver.
  std::string left_over() {
    rig.reload();
    rig.broker.pending.clear();
    return rig.fetch({.add = {"a:0"}, .max_wait_ms = 0});
  }
  double metric(const std::string& name) {
    return rig.host.metrics["kafka_server_sharegroupmetrics_deadletterqueue" + name + "{group=g}"];
  }
  double waiting() { return rig.host.metrics["muster_share_dead_letters_waiting{group=g}"]; }
  // Rejects a record, whose letter must still wait ten minutes later.
  void expect_wait(const std::string& problem) {
    deliver(1);
    reject("0-0");
    rig.pass(600'000);
    EXPECT_THAT(letters.take(), IsEmpty());
    EXPECT_EQ(waiting(), 1);
    EXPECT_THAT(rig.host.log_lines,
                ::testing::Contains(::testing::Pair(::testing::_, HasSubstr(problem))).Times(1));
  }
  void expect_letter(const std::string& copy = "") {
    EXPECT_THAT(letters.take(), ElementsAre("dlq.g:0 a:0@0 of g x1" + rejected + copy));
    EXPECT_EQ(waiting(), 0);
    EXPECT_EQ(left_over(), "a:0");
    EXPECT_THAT(letters.take(), IsEmpty());
  }

  ShareRig rig{GetParam()};
  LetterTopics& letters = rig.broker.letters;
};
BOTH_DOORS(ShareDeadLetters);

TEST_P(ShareDeadLetters, OfRejectedRecordsSayWhereTheyWereAndWhy) {
  add_letter_topic();
  deliver(4);
  reject("1-2");
  EXPECT_THAT(letters.take(),
              ElementsAre("dlq.g:0 a:0@1 of g x1" + rejected, "dlq.g:0 a:0@2 of g x1" + rejected));
  EXPECT_EQ(metric("recordcount_count"), 2);
  EXPECT_EQ(metric("totalproducerequests_total"), 1);
  EXPECT_EQ(left_over(), "a:0 0-0x1 3-3x1");
  EXPECT_THAT(letters.take(), IsEmpty());
}

TEST_P(ShareDeadLetters, AreWrittenForRecordsThatWereReleasedTooOften) {
  add_letter_topic();
  deliver(2);
  rig.acknowledge({.epoch = 1, .acks = {"a:0 0-1 2"}});
  EXPECT_THAT(letters.take(), IsEmpty());
  EXPECT_EQ(rig.fetch({.epoch = 2}), "a:0 0-1x2");
  rig.acknowledge({.epoch = 3, .acks = {"a:0 0-1 2"}});
  EXPECT_THAT(letters.take(), ElementsAre("dlq.g:0 a:0@0 of g x2" + exhausted,
                                          "dlq.g:0 a:0@1 of g x2" + exhausted));
}

TEST_P(ShareDeadLetters, AreWrittenForRecordsWhoseLocksRanOutTooOften) {
  add_letter_topic();
  deliver(1);
  rig.pass(30'000);
  EXPECT_EQ(rig.fetch({.epoch = 1}), "a:0 0-0x2");
  rig.pass(30'000);
  EXPECT_THAT(letters.take(), ElementsAre("dlq.g:0 a:0@0 of g x2" + exhausted));
}

TEST_P(ShareDeadLetters, AreWrittenThoughTheLastSessionEndsWithThem) {
  add_letter_topic();
  deliver(1);
  rig.disconnect(1);
  EXPECT_EQ(rig.fetch({.add = {"a:0"}, .connection = 2}), "a:0 0-0x2");
  rig.disconnect(2);
  EXPECT_THAT(letters.take(), ElementsAre("dlq.g:0 a:0@0 of g x2" + exhausted));
  EXPECT_EQ(left_over(), "a:0");
}

TEST_P(ShareDeadLetters, AreNotWrittenForGaps) {
  add_letter_topic();
  deliver(2);
  EXPECT_EQ(rig.acknowledge({.epoch = 1, .acks = {"a:0 0-1 0"}}), "a:0 0");
  EXPECT_THAT(letters.take(), IsEmpty());
  EXPECT_EQ(left_over(), "a:0");
}

TEST_P(ShareDeadLetters, NeedTheSecondLevelOfTheFeature) {
  add_letter_topic();
  rig.set("share.version", "1");
  deliver(2);
  reject("0-0");
  EXPECT_THAT(letters.take(), IsEmpty());
  rig.set("share.version", "2");
  reject("1-1", 2);
  EXPECT_THAT(letters.take(), ElementsAre("dlq.g:0 a:0@1 of g x1" + rejected));
}

TEST_P(ShareDeadLetters, NeedATopicThatTheGroupNames) {
  add_letter_topic();
  rig.set("errors.deadletterqueue.topic.name", "", "g");
  deliver(1);
  reject("0-0");
  EXPECT_THAT(letters.take(), IsEmpty());
  EXPECT_EQ(left_over(), "a:0");
}

TEST_P(ShareDeadLetters, WaitForAMissingTopic) {
  expect_wait("1 dead letters of a-0 wait: dead-letter topic dlq.g: it does not exist");
  EXPECT_THAT(letters.created, IsEmpty());
  add_letter_topic();
  rig.pass(longest_pause_ms);
  expect_letter();
}

TEST_P(ShareDeadLetters, WaitUntilTheTopicWantsThem) {
  add_letter_topic({.enabled = "false"});
  expect_wait("does not set errors.deadletterqueue.group.enable=true");
  add_letter_topic();
  rig.pass(longest_pause_ms);
  expect_letter();
}

TEST_P(ShareDeadLetters, GoToNoTopicWithAnotherPrefixButAtOnceToTheNextOne) {
  rig.set("errors.deadletterqueue.topic.name", "letters", "g");
  letters.add("letters", 1, {});
  expect_wait("does not begin with dlq.");
  add_letter_topic();
  rig.set("errors.deadletterqueue.topic.name", "dlq.g", "g");
  rig.take(rig.on_reconfigured("g"));
  rig.serve();
  expect_letter();
}

TEST_P(ShareDeadLetters, WaitForTheRightToWriteAlsoAcrossALoad) {
  add_letter_topic();
  letters.errors.assign(100, code(protocol::Error::topic_authorization_failed));
  expect_wait("the service principal lacks WRITE on it");
  EXPECT_EQ(left_over(), "a:0");
  EXPECT_EQ(waiting(), 1);
  letters.errors.clear();
  rig.pass(longest_pause_ms);
  expect_letter();
}

TEST_P(ShareDeadLetters, WaitForTheRecordsThatTheyCopy) {
  add_letter_topic();
  rig.set("errors.deadletterqueue.copy.record.enable", "true", "g");
  deliver(1);
  rig.broker.log("a", 0).error = code(protocol::Error::kafka_storage_error);
  reject("0-0");
  rig.pass(600'000);
  EXPECT_THAT(letters.take(), IsEmpty());
  rig.broker.log("a", 0).error = 0;
  rig.pass(longest_pause_ms);
  expect_letter(" null=xxxxxxxxxx");
}

TEST_P(ShareDeadLetters, OfADamagedBatchGoWithoutTheirCopies) {
  add_letter_topic();
  rig.set("errors.deadletterqueue.copy.record.enable", "true", "g");
  deliver(1);
  rig.broker.log("a", 0).error = code(protocol::Error::corrupt_message);
  reject("0-0");
  rig.pass(longest_pause_ms);
  EXPECT_THAT(letters.take(), ElementsAre(HasSubstr("cannot be read: CORRUPT_MESSAGE")));
}

TEST_P(ShareDeadLetters, ThatWaitAreGivenUpWhenTheGroupNamesNoTopic) {
  expect_wait("does not exist");
  rig.set("errors.deadletterqueue.topic.name", "", "g");
  rig.pass(longest_pause_ms);
  EXPECT_EQ(waiting(), 0);
  EXPECT_EQ(
      rig.host.metrics["muster_share_records_given_up_total{group=g,cause=dead_letter_failed}"], 1);
  EXPECT_EQ(left_over(), "a:0");
}

TEST_P(ShareDeadLetters, ThatWaitEndWithTheTopicOfTheirRecords) {
  expect_wait("does not exist");
  rig.remove_topic("a");
  rig.pass(longest_pause_ms);
  EXPECT_EQ(waiting(), 0);
  add_letter_topic();
  rig.pass(longest_pause_ms);
  EXPECT_THAT(letters.take(), IsEmpty());
}

TEST_P(ShareDeadLetters, GoToThePartitionOfTheSameNumberAsFarAsThereAreSo) {
  add_letter_topic();
  rig.produce("a:1", 1);
  rig.produce("a:2", 1);
  EXPECT_EQ(rig.fetch({.add = {"a:1", "a:2"}}), "a:1 0-0x1; a:2 0-0x1");
  rig.acknowledge({.epoch = 1, .acks = {"a:1 0-0 3", "a:2 0-0 3"}});
  EXPECT_THAT(letters.take(), ::testing::UnorderedElementsAre("dlq.g:1 a:1@0 of g x1" + rejected,
                                                              "dlq.g:0 a:2@0 of g x1" + rejected));
}

TEST_P(ShareDeadLetters, AreCopiesWhereTheGroupWantsThat) {
  add_letter_topic();
  rig.set("errors.deadletterqueue.copy.record.enable", "true", "g");
  rig.produce("a:0", 3, 2);
  rig.broker.compact("a", 0, 2);
  EXPECT_EQ(rig.fetch({.add = {"a:0"}}), "a:0 0-5x1");
  rig.acknowledge({.epoch = 1, .acks = {"a:0 1-1 3", "a:0 4-4 3"}});
  const std::string copied = " null=xxxxxxxxxx";
  EXPECT_THAT(letters.take(), ElementsAre("dlq.g:0 a:0@1 of g x1" + rejected + copied,
                                          "dlq.g:0 a:0@4 of g x1" + rejected + copied));
}

TEST_P(ShareDeadLetters, OfRecordsThatTheLogHasLostAreNoCopies) {
  add_letter_topic();
  rig.set("errors.deadletterqueue.copy.record.enable", "true", "g");
  deliver(2);
  rig.broker.log("a", 0).start = 1;
  rig.acknowledge({.epoch = 1, .acks = {"a:0 0-1 3"}});
  EXPECT_THAT(letters.take(), ElementsAre("dlq.g:0 a:0@0 of g x1" + rejected +
                                              " (the record is no longer in the log)",
                                          "dlq.g:0 a:0@1 of g x1" + rejected + " null=xxxxxxxxxx"));
}

TEST_P(ShareDeadLetters, SayWhenOnlyTheirHeadersFitIntoTheTopic) {
  add_letter_topic({.max_message_bytes = 500});
  rig.set("errors.deadletterqueue.copy.record.enable", "true", "g");
  rig.produce("a:0", 1);
  rig.broker.log("a", 0).batches.front().bytes = KeyedBatch{.keys = "a", .padding = 400}.bytes(0);
  rig.fetch({.add = {"a:0"}});
  reject("0-0");
  EXPECT_THAT(letters.take(),
              ElementsAre(::testing::ContainsRegex("the copy needs max.message.bytes=6[0-9]{2}")));
}

TEST_P(ShareDeadLetters, GivenUpMeanwhileGoTogetherWithTheNextBatch) {
  add_letter_topic();
  deliver(4);
  letters.is_silent = true;
  reject("0-0");
  reject("2-2", 2);
  reject("1-1", 3);
  letters.is_silent = false;
  rig.serve();
  EXPECT_THAT(letters.take(),
              ElementsAre("dlq.g:0 a:0@0 of g x1" + rejected, "dlq.g:0 a:0@2 of g x1" + rejected,
                          "dlq.g:0 a:0@1 of g x1" + rejected));
  EXPECT_THAT(letters.batch_sizes, ElementsAre(1, 2));
  EXPECT_EQ(left_over(), "a:0 3-3x1");
}

TEST_P(ShareDeadLetters, GoInBatchesThatTheTopicTakes) {
  add_letter_topic({.max_message_bytes = 500});
  deliver(5);
  reject("0-4");
  EXPECT_EQ(letters.take().size(), 5U);
  EXPECT_THAT(letters.batch_sizes, ElementsAre(2, 2, 1));
  EXPECT_EQ(metric("totalproducerequests_total"), 3);
  EXPECT_EQ(left_over(), "a:0");
}

TEST_P(ShareDeadLetters, AreTriedAgainAfterGrowingPauses) {
  add_letter_topic();
  deliver(1);
  letters.errors = {not_leader_or_follower, request_timed_out, not_leader_or_follower,
                    not_leader_or_follower};
  reject("0-0");
  rig.pass(2'000 + 4'000 + 8'000 + 16'000 - 1);
  EXPECT_THAT(letters.take(), IsEmpty());
  rig.pass(1);
  EXPECT_THAT(letters.take(), ElementsAre("dlq.g:0 a:0@0 of g x1" + rejected));
  EXPECT_EQ(metric("totalproducerequests_total"), 5);
  EXPECT_EQ(metric("failedproducerequests_total"), 4);
}

TEST_P(ShareDeadLetters, AreTriedAgainAfterEveryRetriableErrorOfTheReadOrTheWrite) {
  add_letter_topic();
  rig.set("errors.deadletterqueue.copy.record.enable", "true", "g");
  std::int32_t offset = 0;
  for (const protocol::Error error : testing::retriable_errors()) {
    SCOPED_TRACE(name(error));
    const std::string range = sdk::text(offset, '-', offset);
    rig.produce("a:0", 1, 1);
    ASSERT_EQ(rig.fetch({.epoch = 2 * offset, .add = {"a:0"}}), "a:0 " + range + "x1");
    rig.broker.log("a", 0).error = code(error);
    letters.errors = {code(error)};
    reject(range, (2 * offset) + 1);
    rig.broker.log("a", 0).error = 0;
    rig.pass(2'000 + 4'000);
    EXPECT_THAT(letters.take(), ElementsAre(sdk::text("dlq.g:0 a:0@", offset, " of g x1", rejected,
                                                      " null=xxxxxxxxxx")));
    ++offset;
  }
}

TEST_P(ShareDeadLetters, WaitAsLongAsTheirPartitionHasNoLeader) {
  add_letter_topic();
  letters.errors.assign(100, not_leader_or_follower);
  expect_wait("NOT_LEADER_OR_FOLLOWER");
  letters.errors.clear();
  rig.pass(longest_pause_ms);
  expect_letter();
}

TEST_P(ShareDeadLetters, ThatAreRefusedAsTooLargeGoInBatchesOfTheTopicsNewLimit) {
  add_letter_topic();
  deliver(5);
  letters.errors = {message_too_large};
  reject("0-3");
  reject("4-4", 2);
  add_letter_topic({.max_message_bytes = 500});
  rig.pass(2'000);
  EXPECT_THAT(letters.batch_sizes, ElementsAre(2, 2, 1));
  EXPECT_EQ(metric("failedproducerequests_total"), 1);
  EXPECT_EQ(left_over(), "a:0");
}

TEST_P(ShareDeadLetters, OnTheirWayWhenTheShardIsLostAreSentWhenItIsBack) {
  add_letter_topic();
  deliver(3);
  letters.is_silent = true;
  reject("0-1");
  rig.reload();
  rig.broker.pending.clear();
  letters.is_silent = false;
  // Before anybody fetches.
  rig.serve();
  EXPECT_THAT(letters.take(),
              ElementsAre("dlq.g:0 a:0@0 of g x1" + rejected, "dlq.g:0 a:0@1 of g x1" + rejected));
  EXPECT_EQ(left_over(), "a:0 2-2x1");
  EXPECT_THAT(letters.take(), IsEmpty());
}

TEST_P(ShareDeadLetters, OnTheirWayAreNotDelivered) {
  add_letter_topic();
  deliver(2);
  letters.is_silent = true;
  reject("0-0");
  rig.reload();
  rig.broker.pending.clear();
  EXPECT_EQ(rig.fetch({.add = {"a:0"}}), "a:0 1-1x1");
}

class ShareLetterTopic : public ::testing::TestWithParam<Door> {
 protected:
  ShareLetterTopic() {
    rig.set("errors.deadletterqueue.auto.create.topics.enable", "true");
    rig.open();
    rig.topic("a", 1);
    rig.set("errors.deadletterqueue.topic.name", "dlq.g", "g");
    rig.produce("a:0", 1);
    EXPECT_EQ(rig.fetch({.add = {"a:0"}}), "a:0 0-0x1");
  }
  void reject() { rig.acknowledge({.epoch = 1, .acks = {"a:0 0-0 3"}}); }

  ShareRig rig{GetParam(), false};
  LetterTopics& letters = rig.broker.letters;
  const std::string letter = "dlq.g:0 a:0@0 of g x1" + rejected;
};
BOTH_DOORS(ShareLetterTopic);

TEST_P(ShareLetterTopic, IsCreatedWhereThatIsAllowed) {
  reject();
  EXPECT_THAT(letters.created, ElementsAre("dlq.g -1 -1 errors.deadletterqueue.group.enable=true "
                                           "message.timestamp.type=CreateTime"));
  EXPECT_THAT(letters.take(), ElementsAre(letter));
}

TEST_P(ShareLetterTopic, ThatIsNotKnownYetIsWaitedFor) {
  letters.hides_new_topics = true;
  reject();
  EXPECT_THAT(letters.take(), IsEmpty());
  letters.add("dlq.g", 1, {});
  rig.pass(2'000);
  EXPECT_THAT(letters.take(), ElementsAre(letter));
  EXPECT_EQ(letters.created.size(), 1U);
}

TEST_P(ShareLetterTopic, IsCreatedOnceTheRightIsGranted) {
  letters.errors.assign(100, code(protocol::Error::topic_authorization_failed));
  reject();
  rig.pass(600'000);
  EXPECT_THAT(letters.created, IsEmpty());
  EXPECT_THAT(rig.host.log_lines.back().second, HasSubstr("lacks CREATE"));
  letters.errors.clear();
  rig.pass(longest_pause_ms);
  EXPECT_THAT(letters.take(), ElementsAre(letter));
}

}  // namespace
}  // namespace muster::share
