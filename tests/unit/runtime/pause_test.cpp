// Sessions run out neither early nor late when the process is paused or a shard has a backlog.
#include "net/io_pool.hpp"
#include "support/eventually.hpp"
#include "unit/runtime/runtime_rig.hpp"

#include <atomic>

namespace muster::testing {
namespace {

// Its times have all passed on the real clock, so the pool's timer fires continually.
struct PastClock : host::Clock {
  std::int64_t wall_ms() override { return 0; }
  std::int64_t monotonic_ms() override {
    ++reads;
    return now_ms;
  }

  std::atomic<std::int64_t> now_ms{-60'000};
  std::atomic<std::int64_t> reads{0};
};

class Pauses : public ::testing::Test {
 protected:
  void SetUp() override {
    rig.open();
    pool.on_pause([this](std::int64_t ms) { paused_ms += ms; });
    pool.start();
    await_ticks();
  }
  void await_ticks() const {
    const std::int64_t enough = clock.reads + 100;
    ASSERT_TRUE(eventually([&] { return clock.reads > enough; }));
  }

  RuntimeRig rig;
  PastClock clock;
  std::atomic<std::int64_t> paused_ms{0};
  host::IoPool pool{1, 1, clock};
};

TEST_F(Pauses, AnOverdueWakeUpIsNone) {
  for (int i = 0; i < 20; ++i) {
    pool.wake_at(rig.shard(), clock.now_ms - 10'000);
    await_ticks();
  }
  EXPECT_EQ(paused_ms, 0);
}

TEST_F(Pauses, EachIsReportedOnceWhereverItInterruptsTheTimer) {
  for (int i = 0; i < 20; ++i) {
    clock.now_ms += 2000;
    await_ticks();
    const std::int64_t reported_ms = paused_ms.exchange(0);
    EXPECT_GE(reported_ms, 1500);  // The pool may sleep for 500 ms.
    EXPECT_LE(reported_ms, 2000);
  }
}

TEST(Backlog, ATimerDoesNotOvertakeTheRequestThatRenewedItInTime) {
  RuntimeRig rig;
  rig.open();
  rig.ask("note on_timer note %1 fired\ntimer dead 100\ntimer alive 1000\nrespond ok");
  rig.store.automatic = false;
  for (int i = 0; i < 5; ++i) rig.send("record k " + std::string(900'000, 'x') + "\nrespond ok");
  ASSERT_TRUE(rig.shard().stalled());

  rig.advance(500);
  rig.send("timer alive 1000\nrespond ok");
  rig.advance(600);
  while (!rig.store.waiting.empty()) rig.store.acknowledge();
  rig.advance(0);

  EXPECT_TRUE(rig.ask("state").contains("g/dead=fired"));
  EXPECT_FALSE(rig.ask("state").contains("g/alive=fired"));
  rig.advance(1000);
  EXPECT_TRUE(rig.ask("state").contains("g/alive=fired"));
}

}  // namespace
}  // namespace muster::testing
