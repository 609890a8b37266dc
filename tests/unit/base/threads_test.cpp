#include <base/survival.hpp>
#include <base/threads.hpp>

#include <gtest/gtest.h>

#include <future>

namespace muster::base::threads_test {

TEST(PeriodicThread, RepeatsItsWorkUntilItIsStopped) {
  std::promise<void> third_round;
  int rounds = 0;
  bool slept_through = true;
  std::jthread thread = start_periodic_thread(0, [&](const std::stop_token& stop) {
    if (++rounds < 3) return;
    third_round.set_value();
    slept_through = sleep_unless_stopped(stop, INT64_MAX);
  });
  third_round.get_future().wait();
  thread = {};
  EXPECT_EQ(rounds, 3);
  EXPECT_FALSE(slept_through);
}

TEST(PeriodicThread, PausesBeforeItsFirstRound) {
  bool worked = false;
  (void)start_periodic_thread(INT64_MAX, [&](const std::stop_token&) { worked = true; });
  EXPECT_FALSE(worked);
}

TEST(BackgroundThreads, ReportAnExceptionAndGoOn) {
  std::vector<std::string> reports;
  const auto observer = std::make_shared<const ExceptionObserver>(
      [&](const char*, const char* what) { reports.emplace_back(what); });
  observe_exceptions(observer);
  std::promise<void> went_on;
  TaskQueue queue(1, 2);
  const std::jthread thread =
      start_periodic_thread(0, [&, rounds = 0](const std::stop_token& stop) mutable {
        if (++rounds == 1) throw std::runtime_error("round");
        EXPECT_TRUE(queue.post([] { throw 1; }));
        EXPECT_TRUE(queue.post([&] { went_on.set_value(); }));
        sleep_unless_stopped(stop, INT64_MAX);
      });
  went_on.get_future().wait();
  EXPECT_EQ(reports, (std::vector<std::string>{"round", "an exception of an unknown type"}));
}

TEST(TaskQueue, RunsTasksInOrderAfterItsStartFunction) {
  static thread_local bool is_started = false;
  std::vector<int> ran;
  std::promise<bool> last;
  TaskQueue queue(1, 3, [] { is_started = true; });
  for (const int task : {1, 2}) ASSERT_TRUE(queue.post([&, task] { ran.push_back(task); }));
  ASSERT_TRUE(queue.post([&] { last.set_value(is_started); }));
  EXPECT_TRUE(last.get_future().get());
  EXPECT_EQ(ran, (std::vector{1, 2}));
}

TEST(TaskQueue, CountsRunningTasksAndAtItsStopFinishesOnlyThose) {
  std::promise<void> started;
  std::promise<void> waits;  // Dropping the second task breaks it, which ends the first.
  std::vector<int> ran;
  TaskQueue queue(1, 2);
  ASSERT_TRUE(queue.post([&, dropped = waits.get_future()] {
    started.set_value();
    dropped.wait();
    ran.push_back(1);
  }));
  started.get_future().wait();
  EXPECT_TRUE(queue.post([&, held = std::move(waits)] { ran.push_back(2); }));
  EXPECT_FALSE(queue.post([] {}));
  queue.stop();
  EXPECT_EQ(ran, std::vector{1});
  EXPECT_FALSE(queue.post([] {}));
}

}  // namespace muster::base::threads_test
