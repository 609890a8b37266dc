// The heartbeat that nearly all are: it takes no memory beyond the message's.
#include <gmock/gmock.h>

#include "shapes.hpp"
#include "streams_rig.hpp"
#include "support/allocations.hpp"
#include "support/devour.hpp"

namespace muster::streams {
namespace {

using testing::allocations_so_far;

// What a plugin's own memory is used by one heartbeat, once there is room for the answer.
class SteadyMemory {
 public:
  explicit SteadyMemory(StreamsRig& rig) : rig_(rig) {}

  std::size_t used_by(const Beat& beat) {
    const testing::RequestSpec spec = rig_.spec_of(beat);
    const testing::RequestTable request(spec);
    std::size_t used = 0;
    for (int i = 0; i < 3; ++i) {
      const std::size_t before = allocations_so_far();
      const muster_code code =
          rig_.table()->decide(rig_.shard_object(), request.table(), decision.table(), nullptr);
      used = allocations_so_far() - before;
      if (code != MUSTER_OK) throw std::logic_error("decide failed");
    }
    return used;
  }
  // What the rig's own options take for a value that is asked for is not the plugin's.
  std::size_t taken_by_options() {
    std::size_t taken = 0;
    for (const std::string_view name :
         {"streams.session.timeout.ms", "streams.heartbeat.interval.ms",
          "streams.disconnect.timeout.ms", "streams.task.offset.interval.ms",
          "streams.acceptable.recovery.lag", "streams.num.standby.replicas",
          "streams.acceptable.recovery.lag", "streams.num.warmup.replicas",
          "streams.heartbeat.interval.ms"}) {
      const muster_options& options = *rig_.options.table();
      const std::int32_t option = options.find(options.self, testing::to_str(name));
      const std::size_t before = allocations_so_far();
      options.int64(options.self, option, testing::to_str("g"));
      taken += allocations_so_far() - before;
    }
    return taken;
  }
  std::size_t taken_by_tags() {
    const muster_options& options = *rig_.options.table();
    const std::int32_t option =
        options.find(options.self, testing::to_str("streams.rack.aware.assignment.tags"));
    const std::size_t before = allocations_so_far();
    const muster_str* tags = nullptr;
    options.list(options.self, option, testing::to_str("g"), &tags);
    return allocations_so_far() - before;
  }

  testing::Devour decision;

 private:
  StreamsRig& rig_;
};

// Linked only: the library has an operator new of its own.
TEST(StreamsGroupSteadyMemory, ASteadyHeartbeatAllocatesNothing) {
  StreamsRig rig{Door::linked};
  rig.topic("a", 2);
  rig.beat(joins("m1", {0, {Shape("0").reads({"a"}).keeps("c")}}));
  while (!rig.calls.empty()) rig.create_topics();
  const std::int32_t epoch = rig.beat(beats("m1", 2)).epoch;
  rig.beat(beats("m1", epoch));
  SteadyMemory memory(rig);
  const std::size_t used = memory.used_by(beats("m1", epoch));
  EXPECT_EQ(memory.decision.timers, 3);
  EXPECT_GT(memory.decision.answered, 0U);
  EXPECT_EQ(used, memory.taken_by_options() + 2 * memory.taken_by_tags());
}

}  // namespace
}  // namespace muster::streams
