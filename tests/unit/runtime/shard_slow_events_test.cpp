// Which events of a shard wait for a worker. The test's thread stands for an I/O thread.
#include "unit/runtime/runtime_rig.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/steer_group_request.hpp>

namespace muster::testing::shard_slow_events_test {

using ::testing::ElementsAre;

class SlowEvents : public ::testing::Test {
 protected:
  SlowEvents() {
    rig.executor.has_workers = true;
    rig.open();
  }

  // Whether a small request is decided without a worker.
  bool serves_at_once() {
    const bool at_once = rig.ask("respond small", "other") == "small";
    rig.executor.settle();
    return at_once;
  }

  RuntimeRig rig;
};

std::string large(const std::string& command, std::size_t bytes) {
  return command + " k " + std::string(bytes, 'v') + "\nrespond large";
}

TEST_F(SlowEvents, ALargeRequestWaitsForAWorkerAndKeepsItsPlace) {
  EXPECT_TRUE(serves_at_once());
  const auto first = rig.send(large("record", host::large_request_bytes));
  const auto second = rig.send("respond small");
  EXPECT_EQ(rig.answers->of(first), "-");
  EXPECT_EQ(rig.answers->of(second), "-");

  rig.executor.run_posted();
  EXPECT_THAT(rig.answers->order, ElementsAre(1, first, second));
  EXPECT_EQ(rig.answers->of(first), "large");
  EXPECT_TRUE(serves_at_once());
}

TEST_F(SlowEvents, TheThreadThatEndsAStallDoesNotPickUpALargeRequest) {
  rig.store.automatic = false;
  rig.send("record k v\nrespond ok");
  rig.advance(rig.space->context().limits.uncommitted_ms + 1);
  rig.send("record k w\nrespond ok");
  ASSERT_TRUE(rig.shard().stalled());
  const auto queued = rig.send(large("note", host::large_request_bytes));

  rig.store.acknowledge();
  rig.store.acknowledge();
  EXPECT_EQ(rig.answers->of(queued), "-");
  rig.executor.run_posted();
  EXPECT_EQ(rig.answers->of(queued), "large");
}

TEST_F(SlowEvents, EveryEventIsSlowUntilALargeSenderDisconnects) {
  rig.send(large("note", host::large_state_bytes), "g", 7);
  rig.executor.settle();
  EXPECT_FALSE(serves_at_once());

  rig.shard().disconnected(7);
  rig.executor.settle();
  EXPECT_TRUE(serves_at_once());
}

TEST_F(SlowEvents, EveryEventIsSlowWhileARecordIsLargeAlsoAfterALoad) {
  rig.send(large("record", host::large_state_bytes), "g", 7);
  rig.shard().disconnected(7);
  rig.executor.settle();
  EXPECT_FALSE(serves_at_once());

  rig.shard().gained(rig.shard().epoch());
  rig.executor.settle();
  ASSERT_TRUE(rig.shard().active());
  EXPECT_FALSE(serves_at_once());

  rig.send("tombstone k\nrespond ok");
  rig.executor.settle();
  EXPECT_TRUE(serves_at_once());
}

TEST_F(SlowEvents, ASmallRequestThatWalksAWholeGroupWaitsForAWorker) {
  const std::string body = "g\nrespond walked";
  for (const std::int16_t key :
       {protocol::api::consumer_group_describe, protocol::SteerGroupRequest::api_key}) {
    muster_request request{};
    request.struct_size = sizeof request;
    request.api_key = key;
    request.body = host::to_abi(protocol::as_bytes(body));
    request.key = {body.data(), 1};
    const auto slot = ++rig.slots;
    rig.shard().submit(request, rig.protocols.apis().at(900), {rig.answers, slot});
    EXPECT_EQ(rig.answers->of(slot), "-");
    rig.executor.run_posted();
    EXPECT_EQ(rig.answers->of(slot), "walked");
    EXPECT_TRUE(serves_at_once());
  }
}

TEST_F(SlowEvents, FetchedRecordsAndResultsOfOffloadsWaitForAWorker) {
  static_assert(protocol::api::fetch == 1);
  rig.ask("call 5 1 12 body\noffload k 1 work/echo\nrespond ok");
  rig.executor.run_posted();
  rig.caller.calls.at(0).second.body({});
  EXPECT_FALSE(serves_at_once());  // which also runs the offload
  EXPECT_TRUE(serves_at_once());

  rig.ask("offload k 2 work/echo\nrespond ok");
  rig.executor.run_job();
  EXPECT_FALSE(serves_at_once());
  EXPECT_TRUE(serves_at_once());
}

TEST_F(SlowEvents, AShardClosesWhileItsTurnWaitsForAWorker) {
  const auto slot = rig.send(large("record", host::large_request_bytes));
  rig.executor.posted.clear();
  rig.shard().close();
  EXPECT_EQ(rig.answers->of(slot), "-");
}

}  // namespace muster::testing::shard_slow_events_test
