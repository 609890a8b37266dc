// The heartbeat that nearly all are: one timer, one answer, and no memory beyond the message's.
#include <gmock/gmock.h>

#include "consumer_rig.hpp"
#include "support/allocations.hpp"
#include "support/devour.hpp"

namespace muster::consumer {
namespace {

using testing::allocations_so_far;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

class ConsumerGroupSteady : public ::testing::TestWithParam<Door> {
 protected:
  void SetUp() override {
    rig.topic("foo", 2);
    rig.beat(joins("m1", {"foo"}).with_instance("i1").with_rack("r1"));
  }
  ConsumerRig rig{GetParam()};
};
BOTH_DOORS(ConsumerGroupSteady);

TEST_P(ConsumerGroupSteady, ItEmitsOneTimerAndNothingElse) {
  EXPECT_EQ(rig.send(beats("m1", 2)), ok("m1", 2, std::nullopt));
  EXPECT_THAT(rig.last.writes, IsEmpty());
  EXPECT_THAT(rig.last.offloads, IsEmpty());
  EXPECT_THAT(rig.last.timers, ElementsAre(testing::Timer{"session 1 g m1", 45'000}));
}

TEST_P(ConsumerGroupSteady, ToSayWhatIsKnownAlreadyIsSteadyToo) {
  rig.beat(beats("m1", 2).owns("foo:0,1"));
  EXPECT_EQ(rig.send(beats("m1", 2).with_instance("i1").with_rack("r1").with_timeout(5000).owns(
                "foo:0,1")),
            ok("m1", 2, std::nullopt));
  EXPECT_THAT(rig.last.writes, IsEmpty());
  EXPECT_EQ(rig.send(beats("m1", 2).with_regex("")), ok("m1", 2, std::nullopt));
  EXPECT_THAT(rig.last.writes, IsEmpty());
}

// Linked only: the library has an operator new of its own.
TEST(ConsumerGroupSteadyMemory, ASteadyHeartbeatAllocatesNothing) {
  ConsumerRig rig{Door::linked};
  rig.topic("foo", 2);
  rig.beat(joins("m1", {"foo"}));
  const testing::RequestSpec spec = rig.spec_of(beats("m1", 2));
  const testing::RequestTable request(spec);
  testing::Devour decision;
  const muster_group_protocol_v1& table = *rig.table();
  std::size_t used = 0;
  for (int i = 0; i < 3; ++i) {  // the first makes room for the answer
    const std::size_t before = allocations_so_far();
    ASSERT_EQ(table.decide(rig.shard_object(), request.table(), decision.table(), nullptr),
              MUSTER_OK);
    used = allocations_so_far() - before;
  }
  EXPECT_EQ(decision.timers, 3);
  EXPECT_GT(decision.answered, 0U);
  // What the rig's own options take for the values that were asked for is not the plugin's.
  const muster_options& options = *rig.options.table();
  const auto taken_by = [&](std::string_view name) {
    const std::int32_t option = options.find(options.self, testing::to_str(name));
    const std::size_t before = allocations_so_far();
    options.int64(options.self, option, testing::to_str("g"));
    return allocations_so_far() - before;
  };
  EXPECT_EQ(used, taken_by("consumer.session.timeout.ms") +
                      taken_by("consumer.heartbeat.interval.ms") +
                      taken_by("consumer.disconnect.timeout.ms"));
}

}  // namespace
}  // namespace muster::consumer
