#include "differential/model_client.hpp"

#include <gtest/gtest.h>

namespace muster::differential {
namespace model_client_test {

using Answer = protocol::StreamsGroupHeartbeatResponse;

Answer at_epoch(std::int32_t epoch) {
  Answer answer;
  answer.member_epoch = epoch;
  return answer;
}

Answer with_tasks(std::int32_t epoch, std::vector<std::int32_t> partitions) {
  Answer answer = at_epoch(epoch);
  answer.active_tasks = {{"0", std::move(partitions)}};
  answer.standby_tasks.emplace();
  answer.warmup_tasks.emplace();
  return answer;
}

TEST(ModelClient, TellsItsTasksOnceAfterTheyWereAnswered) {
  ModelClient client({"m", "p"});
  client.follow(with_tasks(2, {0, 1}));
  EXPECT_TRUE(client.tells_held());
  client.told_held();
  client.follow(at_epoch(2));
  EXPECT_FALSE(client.tells_held());
  EXPECT_EQ(client.held().active, (Tasks{{"0", {0, 1}}}));
}

TEST(ModelClient, RemembersWhatItHadBeforeAndItsPreviousEpoch) {
  ModelClient client({"m", "p"});
  client.follow(with_tasks(2, {0, 1}));
  client.follow(with_tasks(3, {0}));
  client.follow(at_epoch(3));
  EXPECT_EQ(client.held_before().active, (Tasks{{"0", {0, 1}}}));
  EXPECT_EQ(client.epoch(Epoch::previous), 2);
  EXPECT_EQ(client.epoch(Epoch::next), 4);
}

TEST(ModelClient, IsOutWhenItIsFencedAndBeginsAnew) {
  ModelClient client({"m", "p"});
  client.follow(with_tasks(2, {0}));
  Answer fenced;
  fenced.error_code = 110;
  client.follow(fenced);
  EXPECT_FALSE(client.is_in());
  EXPECT_EQ(client.epoch(), 0);
  EXPECT_EQ(client.held(), Held{});
}

TEST(ModelClient, AnotherErrorLeavesItAsItIs) {
  ModelClient client({"m", "p"});
  client.follow(with_tasks(2, {0}));
  Answer refused;
  refused.error_code = 42;
  client.follow(refused);
  EXPECT_TRUE(client.is_in());
  EXPECT_EQ(client.epoch(), 2);
}

}  // namespace model_client_test
}  // namespace muster::differential
