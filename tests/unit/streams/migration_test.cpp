// Online migration between a classic Kafka Streams group and a streams group, with both plugins.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>

#include <algorithm>
#include <random>
#include <string>

#include "migration_world.hpp"
#include "notation.hpp"
#include "shapes.hpp"

namespace muster::streams {
namespace migration_test {

using ::testing::HasSubstr;

class StreamsMigration : public ::testing::Test {
 protected:
  void SetUp() override {
    world.settle();
    ASSERT_EQ(world.type(), "classic");
    world.expect_converged();
  }
  AppThread& upgrade() {
    AppThread& joined = world.start_streams("s");
    world.settle();
    EXPECT_EQ(world.type(), "streams");
    return joined;
  }
  // Returns the reason, and expects that the classic group has not noticed.
  std::string refusal_of(const Topology& topology) {
    const std::int32_t generation = a.epoch;
    const Answer answer = world.heartbeat(joins("s", topology));
    EXPECT_EQ(answer.error, protocol::code(protocol::Error::group_id_not_found));
    EXPECT_EQ(world.streams.stored(), "");
    world.settle();
    EXPECT_EQ(world.type(), "classic");
    EXPECT_EQ(a.epoch, generation);
    EXPECT_EQ(a.losses + b.losses, 0);
    EXPECT_TRUE(world.has_logged("cannot be upgraded"));
    return answer.message.value_or("");
  }
  void rejoin(AppThread& thread) {
    thread.phase = AppThread::Phase::must_join;
    world.settle();
  }

  MigrationWorld world;
  AppThread& a = world.start_classic("a");
  AppThread& b = world.start_classic("b");
};

TEST_F(StreamsMigration, TheFirstStreamsMemberConvertsTheGroupAndTheLastConvertsItBack) {
  const TasksByRole before = a.tasks;
  AppThread& s = world.start_streams("s");
  world.step(s);
  EXPECT_EQ(world.type(), "streams");
  EXPECT_EQ(s.tasks.active, Tasks{}) << "classic members still run everything";
  EXPECT_EQ(s.hosts.size(), 8U);
  world.settle();
  world.expect_converged();
  EXPECT_EQ(world.streams.state(), "Stable");
  EXPECT_EQ(s.tasks.active.size(), 2U);
  EXPECT_TRUE(std::ranges::includes(before.active, a.tasks.active));
  EXPECT_EQ(a.tasks.standby.size() + b.tasks.standby.size() + s.tasks.standby.size(), 3U);

  const std::int32_t epoch = a.epoch;
  world.stop(s, true);
  EXPECT_EQ(world.type(), "classic");
  EXPECT_TRUE(world.streams.shard.stored.size() == 1) << "only the classic record is left";
  world.settle();
  world.expect_converged();
  EXPECT_GT(a.epoch, epoch);
}

TEST_F(StreamsMigration, ATaskThatAClassicRebalanceIsMovingStaysWithItsOwnerUntilItIsRevoked) {
  AppThread& c = world.start_classic("c");
  // The leader has withheld the moving tasks, and b has not yet heard that it must revoke some.
  const std::int32_t generation = a.commit_epoch;
  while (a.commit_epoch == generation) {
    for (AppThread* thread : {&c, &b, &a}) {
      if (thread != &b || b.phase != AppThread::Phase::syncing) world.step(*thread);
    }
  }
  ASSERT_EQ(b.tasks.active.size(), 3U);
  AppThread& s = world.start_streams("s");
  for (int round = 0; round < 20; ++round) {
    for (AppThread* thread : {&s, &a, &c}) world.step(*thread);
    world.run_assignors();
  }
  for (const TaskId& task : b.tasks.active) {
    if (task.subtopology != "0") continue;
    EXPECT_EQ(world.commit(b, task.partition, true), 0) << "with the previous generation";
  }
  world.settle();
  world.expect_converged();
}

TEST_F(StreamsMigration, ARejoinWithoutNewsStartsNoEpoch) {
  upgrade();
  const std::int32_t epoch = a.epoch;
  a.info.task_offset_sums[{1, 0}] = 7;
  rejoin(a);
  EXPECT_EQ(a.epoch, epoch);
}

TEST_F(StreamsMigration, ClassicMembersAreDescribedWithTheirMetadataAlsoAfterAReload) {
  a.info.client_tags["zone"] = "z1";
  a.info.task_offset_sums = {{{1, 0}, 7}, {{1, 1}, SubscriptionInfo::running_offset_sum}};
  rejoin(a);
  upgrade();
  world.reload();
  world.settle();
  world.expect_converged();
  protocol::StreamsGroupDescribeRequest request;
  request.group_ids = {"g"};
  const auto response = world.streams.answer_to<protocol::StreamsGroupDescribeResponse>(
      world.streams.spec_of_request(request, 0, "g"));
  ASSERT_EQ(response.groups.at(0).members.size(), 3U);
  for (const auto& member : response.groups[0].members) {
    EXPECT_EQ(member.is_classic, member.member_id != "s1");
    if (member.member_id != a.member_id) continue;
    EXPECT_EQ(member.process_id, "61000000-0000-0000-0000-000000000000");
    EXPECT_EQ(member.user_endpoint.value().host, "a");
    EXPECT_EQ(member.client_tags.at(0).value, "z1");
    ASSERT_EQ(member.task_offsets.size(), 1U);
    EXPECT_EQ(member.task_offsets[0].offset, 7);
  }
}

TEST_F(StreamsMigration, AClassicMemberCommitsInAnyVersionAndIsFencedByItsGeneration) {
  upgrade();
  AppThread& owner = a.tasks.active.front().subtopology == "0" ? a : b;
  const std::int32_t own = owner.tasks.active.front().partition;
  std::int32_t foreign = 0;
  while (contains(owner.tasks.active, {"0", foreign})) ++foreign;
  for (const bool in_transaction : {false, true}) {
    owner.commit_epoch = owner.epoch;
    EXPECT_EQ(world.commit(owner, own, in_transaction), 0);
    owner.commit_epoch = owner.epoch - 1;
    EXPECT_EQ(world.commit(owner, own, in_transaction), 0);
    EXPECT_EQ(world.commit(owner, foreign, in_transaction), 22);
    owner.commit_epoch = owner.epoch + 1;
    EXPECT_EQ(world.commit(owner, own, in_transaction), 22);
  }
}

TEST_F(StreamsMigration, AnotherMetadataVersionIsRefused) {
  b.alter_user_data = [](protocol::Buffer& bytes) { bytes[3] = 10; };
  rejoin(b);
  EXPECT_THAT(refusal_of(migrating_topology()), HasSubstr("version 10"));
}

TEST_F(StreamsMigration, ANamedTopologyIsRefused) {
  b.info.task_offset_sums = {{{0x01020304, 0}, 7}};
  b.alter_user_data = [](protocol::Buffer& bytes) {
    const protocol::Buffer null_name{0xff, 0xff};
    auto* const at = &*std::ranges::search(bytes, null_name).begin();
    at[0] = 0;
    at[1] = 1;
    bytes.insert(bytes.begin() + (at + 2 - bytes.data()), 'n');
  };
  rejoin(b);
  EXPECT_THAT(refusal_of(migrating_topology()), HasSubstr("named topolog"));
}

TEST_F(StreamsMigration, ATopologyThatDoesNotFitTheRunningTasksIsRefused) {
  Topology other = migrating_topology();
  std::swap(other.subtopologies[0].id, other.subtopologies[1].id);
  EXPECT_THAT(refusal_of(other), HasSubstr("but not in the topology"));
  other = migrating_topology();
  other.subtopologies[1].id = "01";
  EXPECT_THAT(refusal_of(other), HasSubstr("subtopology id '01'"));
  other = migrating_topology();
  other.subtopologies[0].source_topics = {"words"};
  EXPECT_THAT(refusal_of(other), HasSubstr("topic 'extra', which the topology does not read"));
  other = migrating_topology();
  other.subtopologies[1].state_changelog_topics[0].name = "new-log";
  EXPECT_THAT(refusal_of(other), HasSubstr("Internal topics are missing: new-log"));
  for (const char* topic : {"words", "repartition", "log"}) world.streams.topic(topic, 2);
  EXPECT_THAT(refusal_of(migrating_topology()), HasSubstr("_2, which the topology lacks"));
}

TEST_F(StreamsMigration, AClassicClientOfAnotherTopologyCannotJoin) {
  upgrade();
  AppThread& c = world.start_classic("c");
  c.topics = {"words"};
  world.step(c);
  world.step(c);
  EXPECT_EQ(c.error, protocol::code(protocol::Error::inconsistent_group_protocol));
  EXPECT_TRUE(world.has_logged("it does not subscribe to topic 'extra'"));
}

TEST_F(StreamsMigration, TheTopologyCannotChangeWhileClassicMembersRunIt) {
  upgrade();
  Topology next = migrating_topology();
  next.epoch = 1;
  EXPECT_THAT(world.heartbeat(joins("t", next)).message.value_or(""),
              HasSubstr("Finish the migration"));
}

TEST_F(StreamsMigration, ARemovedMemberThatRejoinsMustDropItsTasks) {
  upgrade();
  AppThread zombie = b;
  world.stop(b, false);
  world.pass_seconds(12);
  world.expect_converged();
  world.threads.clear();
  zombie.phase = AppThread::Phase::must_join;
  world.step(zombie);
  world.step(zombie);
  EXPECT_EQ(zombie.error, protocol::code(protocol::Error::unknown_member_id));
}

TEST_F(StreamsMigration, AStreamsMemberWhoseExpiryHasMadeTheGroupClassicJoinsAgain) {
  AppThread zombie = upgrade();
  world.stop(world.threads.back(), false);
  world.pass_seconds(50);
  ASSERT_EQ(world.type(), "classic");
  world.step(zombie);
  EXPECT_EQ(zombie.error, protocol::code(protocol::Error::unknown_member_id));
  world.threads.push_back(zombie);
  world.settle();
  EXPECT_EQ(world.type(), "streams");
  world.expect_converged();
}

TEST_F(StreamsMigration, AMemberThatHeartbeatsButDoesNotRejoinIsRemoved) {
  world.step(world.start_streams("s"));
  AppThread stuck = b;
  world.stop(b, false);
  stuck.tasks = {};
  for (int round = 0; round < 9; ++round) {
    stuck.phase = AppThread::Phase::stable;
    world.step(stuck);
    world.pass_seconds(4);
  }
  EXPECT_TRUE(world.has_logged("it did not rejoin in time"));
  world.expect_converged();
}

TEST_F(StreamsMigration, TheDowngradeWaitsUntilClassicMembersShareAGeneration) {
  const AppThread& s = upgrade();
  const AppThread& t = world.start_streams("t");
  world.settle();
  world.stop(s, true);
  while (a.epoch == b.epoch) {
    world.step(a);
    world.run_assignors();
  }
  world.stop(t, true);
  EXPECT_EQ(world.type(), "streams");
  world.settle();
  EXPECT_EQ(world.type(), "classic");
  world.expect_converged();
}

TEST_F(StreamsMigration, AWarmUpOfAClassicMemberIsAStandbyUntilItsOffsetsCatchUp) {
  upgrade();
  for (AppThread* thread : {&a, &b}) {
    thread->info.task_offset_sums = {{{1, 0}, 50'000}, {{1, 1}, 50'000}, {{1, 2}, 50'000}};
    rejoin(*thread);
  }
  AppThread& c = world.start_classic("c");
  while (world.streams.runs.empty()) world.step(c);
  std::map<std::string, std::string> deal{
      {a.member_id, "A0:0 A0:1 A1:1"}, {b.member_id, "A0:2 A1:2"}, {c.member_id, "A1:0"}};
  const auto settle_with_deal = [&] {
    for (int round = 0; round < 30; ++round) {
      world.measure_changelog(50'000);
      while (!world.streams.runs.empty()) world.streams.finish(dealt(deal));
      for (AppThread* thread : {&a, &b, &c}) world.step(*thread);
      if (world.streams.runs.empty()) world.step(*std::next(world.threads.begin(), 2));
    }
  };
  settle_with_deal();
  EXPECT_EQ(to_text(c.tasks), "S1:0");
  c.info.task_offset_sums[{1, 0}] = 45'000;
  settle_with_deal();
  EXPECT_EQ(to_text(c.tasks), "S1:0") << "it has not reported yet";
  world.streams.host.now_ms += 60'000;
  settle_with_deal();
  EXPECT_EQ(to_text(c.tasks), "A1:0");
}

TEST_F(StreamsMigration, AShutdownRequestOfAStreamsMemberReachesClassicMembers) {
  const AppThread& s = upgrade();
  world.heartbeat(beats(s.member_id, -1).shutting_down());
  world.stop(s, false);
  world.settle();
  EXPECT_TRUE(a.was_shut_down && b.was_shut_down);
}

TEST_F(StreamsMigration, AShutdownRequestOfAClassicMemberReachesStreamsMembers) {
  const AppThread& s = upgrade();
  a.info.error = AssignorError::shutdown_requested;
  a.phase = AppThread::Phase::must_join;
  world.step(a);
  EXPECT_THAT(world.heartbeat(beats(s.member_id, s.epoch)).statuses,
              ::testing::Contains(HasSubstr("requested a shutdown")));
}

TEST(StreamsMigrationOfStaticMembers, AnInstanceKeepsItsTasksWhenItChangesItsProtocol) {
  MigrationWorld world;
  world.start_classic("a", true);
  const AppThread* b = &world.start_classic("b", true);
  world.settle();
  const Tasks tasks = b->tasks.active;
  for (const bool to_streams : {true, false}) {
    world.stop(*b, !to_streams);
    AppThread& next = to_streams ? world.start_streams("b", true) : world.start_classic("b", true);
    for (int step = 0; step < 4; ++step) world.step(next);
    EXPECT_EQ(next.tasks.active, tasks);
    world.settle();
    EXPECT_EQ(world.type(), to_streams ? "streams" : "classic");
    world.expect_converged();
    b = &next;
  }
}

TEST(StreamsMigrationPolicy, RestrictsEachDirection) {
  for (const std::string policy : {"bidirectional", "upgrade", "downgrade", "disabled"}) {
    SCOPED_TRACE(policy);
    MigrationWorld up(policy);
    up.start_classic("a");
    up.settle();
    AppThread& s = up.start_streams("s");
    up.step(s);
    const bool may_upgrade = policy == "bidirectional" || policy == "upgrade";
    EXPECT_EQ(up.type(), may_upgrade ? "streams" : "classic");
    EXPECT_EQ(s.message.contains("group.streams.migration.policy"), !may_upgrade);

    MigrationWorld down(policy);
    const AppThread& t = down.start_streams("t");
    down.settle();
    const AppThread& b = down.start_classic("b");
    down.settle();
    EXPECT_EQ(b.tasks.active.empty(), policy == "disabled");
    if (policy == "disabled") continue;
    down.stop(t, true);
    down.settle();
    EXPECT_EQ(down.type(), policy == "upgrade" ? "streams" : "classic");
    down.expect_converged();
  }
}

// Threads start, stop, crash and change their protocol, responses get lost, assignors finish late
// and the shard reloads. MigrationWorld::step() checks that no task is active twice.
void walk(std::uint32_t seed) {
  std::mt19937 random(seed);
  const auto below = [&](std::size_t bound) { return random() % bound; };
  MigrationWorld world;
  const auto toggle = [&](const std::string& name) {
    const auto running = std::ranges::find(world.threads, name, &AppThread::name);
    // A static streams member that crashed blocks its instance id for a session.
    const bool is_static = name == "d";
    if (running != world.threads.end()) {
      EXPECT_EQ(running->losses, 0) << name;
      return world.stop(*running, is_static ? !running->is_classic : below(4) != 0);
    }
    below(3) == 0 ? world.start_streams(name, is_static) : world.start_classic(name, is_static);
  };
  for (const char* name : {"a", "b"}) world.start_classic(name);
  world.settle();
  for (int event = 0; event < 400 && !::testing::Test::HasFailure(); ++event) {
    const std::size_t choice = below(100);
    if (choice < 5 || world.threads.empty()) {
      toggle(std::string(1, static_cast<char>('a' + below(4))));
    } else if (choice < 15) {
      world.run_assignors();
    } else if (choice < 17) {
      world.reload();
    } else if (choice < 18) {
      world.pass_seconds(12);
    } else {
      AppThread& thread = *std::next(world.threads.begin(),
                                     static_cast<std::ptrdiff_t>(below(world.threads.size())));
      world.step(thread, below(15) == 0);
      const bool processes = thread.is_classic && thread.phase == AppThread::Phase::stable;
      if (processes && !thread.tasks.active.empty() && thread.tasks.active[0].subtopology == "0") {
        EXPECT_EQ(world.commit(thread, thread.tasks.active[0].partition, true), 0);
      }
    }
  }
  if (world.threads.empty()) toggle("a");
  world.pass_seconds(52);
  world.expect_converged();
  EXPECT_EQ(world.type(),
            std::ranges::all_of(world.threads, &AppThread::is_classic) ? "classic" : "streams");
}

TEST(StreamsMigrationWalk, NoTaskIsActiveTwiceAndTheGroupConverges) {
  // --gtest_random_seed=N walks other seeds.
  const auto first = static_cast<std::uint32_t>(GTEST_FLAG_GET(random_seed)) * 20;
  for (std::uint32_t seed = first; seed < first + 20 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    walk(seed);
  }
}

}  // namespace migration_test
}  // namespace muster::streams
