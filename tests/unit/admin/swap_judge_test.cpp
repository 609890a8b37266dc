// The verdicts on swaps of a seeded queueing model: three members with two partitions each, which
// work off 20 records a second, oldest first, and commit at a fixed interval.
#include "admin/operations/swap_judge.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace muster::host::swap_judge_test {

using Kind = SwapVerdict::Kind;
using ::testing::HasSubstr;

class Model {
 public:
  static constexpr int nobody = -1;

  explicit Model(unsigned seed) : random_(seed) {
    for (int& phase : phases_) phase = draw(0, 59);
  }

  // Records a second, by partition and time.
  std::function<int(std::size_t, int)> rate = [](std::size_t, int) { return 6; };
  std::array<int, 6> owners{0, 0, 1, 1, 2, 2};
  std::array<int, 3> speeds{20, 20, 20};
  std::array<std::string, 3> ids{"a", "b", "c"};  // empty while the member is away
  int commit_interval_s = 5;
  bool is_reachable = true;
  int now_s = 0;
  int since_swap_s = 0;
  std::size_t moves = 0;

  int draw(int least, int most) { return std::uniform_int_distribution(least, most)(random_); }

  void move_to(const std::array<int, 6>& next) {
    for (std::size_t at = 0; at < next.size(); ++at) {
      if (std::exchange(owners[at], next[at]) == next[at]) continue;
      queues_[at].commit();
      ++moves;
    }
  }
  void run(int seconds) {
    for (int i = 0; i < seconds; ++i) step();
  }
  // As the command does for `--watch 5m`. `script` is called every second after the swap.
  SwapVerdict watch(
      std::array<int, 6> swapped, const std::function<void()>& script = [] {},
      std::int64_t duration_ms = 300'000) {
    SwapJudge judge(30'000);
    while (!judge.knows_group()) {
      step();
      judge.observe(sample());
    }
    if (!judge.can_judge()) return {Kind::doubtful, "refused"};
    judge.on_swap();
    for (Queue& queue : queues_) queue.commit();
    owners.fill(nobody);
    run(draw(1, 5));
    owners = swapped;
    for (;; ++since_swap_s) {
      script();
      step();
      if (!is_reachable) continue;
      judge.observe(sample());
      SwapVerdict verdict = judge.verdict();
      const std::int64_t overtime_ms = judge.elapsed_ms() - duration_ms;
      if (verdict.kind == Kind::worse || (overtime_ms >= 0 && verdict.kind == Kind::fine) ||
          overtime_ms >= judge.longest_doubt_ms()) {
        return verdict;
      }
    }
  }

 private:
  struct Queue {
    std::deque<int> times;  // of the uncommitted records
    std::size_t done = 0;
    std::int64_t committed = 0;

    void commit() {
      committed += static_cast<std::int64_t>(done);
      for (; done > 0; --done) times.pop_front();
    }
    [[nodiscard]] int next_time() const { return done < times.size() ? times[done] : INT32_MAX; }
  };

  void step() {
    ++now_s;
    for (std::size_t at = 0; at < queues_.size(); ++at) {
      const int mean = rate(at, now_s);
      for (int count = draw(mean - mean / 3, mean + mean / 3); count > 0; --count)
        queues_[at].times.push_back(now_s);
    }
    for (std::size_t member = 0; member < ids.size() && is_reachable; ++member) {
      if (!ids[member].empty()) work(member);
    }
  }
  void work(std::size_t member) {
    std::vector<Queue*> own;
    for (std::size_t at = 0; at < queues_.size(); ++at) {
      if (owners[at] == static_cast<int>(member)) own.push_back(&queues_[at]);
    }
    for (int left = speeds[member]; left > 0 && !own.empty(); --left) {
      Queue* oldest = std::ranges::min(own, {}, &Queue::next_time);
      if (oldest->done < oldest->times.size()) ++oldest->done;
    }
    if ((now_s + phases_[member]) % commit_interval_s != 0) return;
    for (Queue* queue : own) queue->commit();
  }
  [[nodiscard]] SwapSample sample() const {
    SwapSample out{
        now_s * std::int64_t{1000}, {ids.begin(), ids.end()}, {}, std::set<PartitionName>{}};
    out.members.erase("");
    out.moves = moves;
    for (std::size_t at = 0; at < queues_.size(); ++at) {
      const Queue& queue = queues_[at];
      const PartitionName name{"t", static_cast<std::int32_t>(at)};
      const bool is_owned = owners[at] != nobody;
      if (!is_owned && out.unread) out.unread->insert(name);
      const std::int64_t records = std::ssize(queue.times);
      out.partitions.push_back({name, is_owned ? ids[static_cast<std::size_t>(owners[at])] : "",
                                queue.committed, queue.committed + records, records,
                                records == 0 ? 0 : (now_s - queue.times.front()) * 1000});
    }
    return out;
  }

  std::mt19937 random_;
  std::array<int, 3> phases_{};
  std::array<Queue, 6> queues_;
};

constexpr std::array rotated{1, 1, 2, 2, 0, 0};
constexpr std::array piled{0, 1, 0, 1, 2, 2};  // the first member gets two even partitions

// Runs the scenario for members that commit every 1, 5 and 60 s, on several seeds.
void expect_verdict(Kind kind, const std::string& why,
                    const std::function<SwapVerdict(Model&)>& scenario) {
  for (const int interval_s : {1, 5, 60}) {
    for (unsigned seed = 0; seed < 3; ++seed) {
      Model model(seed);
      model.commit_interval_s = interval_s;
      const SwapVerdict verdict = scenario(model);
      SCOPED_TRACE("seed " + std::to_string(seed) + ", interval " + std::to_string(interval_s) +
                   ", after " + std::to_string(model.since_swap_s) + " s: " + verdict.why);
      EXPECT_EQ(verdict.kind == Kind::worse, kind == Kind::worse);
      EXPECT_THAT(verdict.why, HasSubstr(why));
    }
  }
}

void add_bursts(Model& model, int calm_rate) {
  model.rate = [phase = model.draw(0, 59), calm_rate](std::size_t, int at_s) {
    return (at_s + phase) % 60 < 5 ? 45 : calm_rate;
  };
}

// Each member is away for 20 s, and its partitions wait for it.
std::function<void()> rolling_restart(Model& model) {
  return [&model, start_s = model.draw(0, 60)] {
    const int at_s = model.since_swap_s - start_s;
    const auto member = static_cast<std::size_t>(at_s / 25);
    if (at_s < 0 || member >= model.ids.size()) return;
    model.ids[member] = at_s % 25 < 20 ? "" : "new-" + std::to_string(member);
  };
}

TEST(SwapJudge, KeepsAGoodSwapOfAGroupThatKeepsUp) {
  expect_verdict(Kind::fine, "", [](Model& model) { return model.watch(rotated); });
}

TEST(SwapJudge, KeepsAGoodSwapWithBursts) {
  expect_verdict(Kind::fine, "", [](Model& model) {
    add_bursts(model, 2);
    return model.watch(rotated);
  });
}

TEST(SwapJudge, KeepsAGoodSwapWhenAnIdleGroupGetsWork) {
  expect_verdict(Kind::fine, "", [](Model& model) {
    model.rate = [](std::size_t, int at_s) { return at_s < 40 ? 0 : 6; };
    return model.watch(rotated);
  });
}

TEST(SwapJudge, KeepsAGoodSwapWhenAnIdleGroupGetsOneLongBurst) {
  expect_verdict(Kind::fine, "", [](Model& model) {
    model.rate = [](std::size_t, int at_s) { return at_s == 40 ? 450 : 0; };
    return model.watch(rotated);
  });
}

TEST(SwapJudge, KeepsAGoodSwapInARollingRestart) {
  expect_verdict(Kind::fine, "",
                 [](Model& model) { return model.watch(rotated, rolling_restart(model)); });
}

TEST(SwapJudge, KeepsAGoodSwapOfAGroupThatWasFallingBehind) {
  expect_verdict(Kind::fine, "", [](Model& model) {
    model.rate = [rate = model.draw(11, 20)](std::size_t, int) { return rate; };
    model.run(model.draw(20, 200));
    return model.watch(rotated);
  });
}

TEST(SwapJudge, KeepsAGoodSwapOfAGroupThatWasFallingBehindInBursts) {
  expect_verdict(Kind::fine, "", [](Model& model) {
    add_bursts(model, 9);
    model.run(model.draw(100, 200));
    return model.watch(rotated);
  });
}

TEST(SwapJudge, KeepsAGoodSwapOfAGroupThatWasFallingBehindInARollingRestart) {
  expect_verdict(Kind::fine, "", [](Model& model) {
    model.rate = [rate = model.draw(11, 20)](std::size_t, int) { return rate; };
    model.run(model.draw(20, 200));
    return model.watch(rotated, rolling_restart(model));
  });
}

TEST(SwapJudge, KeepsASwapBesideAMemberThatHungBefore) {
  expect_verdict(Kind::fine, "", [](Model& model) {
    model.speeds[2] = 0;
    return model.watch({1, 1, 0, 0, 2, 2});
  });
}

TEST(SwapJudge, KeepsAGoodSwapThroughAnOutage) {
  expect_verdict(Kind::fine, "", [](Model& model) {
    model.rate = [rate = model.draw(6, 14)](std::size_t, int) { return rate; };
    model.run(60);
    return model.watch(rotated, [&] { model.is_reachable = model.since_swap_s / 50 != 1; });
  });
}

TEST(SwapJudge, KeepsAGoodSwapWhenAnImportOrMoreTrafficArrives) {
  for (const bool lasts : {false, true}) {
    expect_verdict(Kind::fine, "", [lasts](Model& model) {
      model.rate = [&model, lasts](std::size_t partition, int) {
        if (lasts) return model.since_swap_s >= 30 ? 16 : 6;
        return model.since_swap_s == 30 && partition < 3 ? 3000 : 6;
      };
      return model.watch(rotated);
    });
  }
}

TEST(SwapJudge, KeepsASwapWhoseLaterMovesRelieveASlowMember) {
  expect_verdict(Kind::fine, "", [](Model& model) {
    model.rate = [](std::size_t, int) { return 4; };
    return model.watch(model.owners, [&] {
      if (model.since_swap_s == 20) model.speeds[0] = 2;
      if (model.since_swap_s == 40) model.move_to({1, 0, 1, 1, 2, 2});
      if (model.since_swap_s == 50) model.move_to({1, 2, 1, 1, 2, 2});
    });
  });
}

TEST(SwapJudge, TakesBackMovesThatBuyNothing) {
  expect_verdict(Kind::worse, "moved without lowering the lag", [](Model& model) {
    return model.watch(rotated, [&] {
      if (model.since_swap_s % 40 == 20) model.move_to(model.owners == piled ? rotated : piled);
    });
  });
}

TEST(SwapJudge, TakesBackAnOverloadEvenIfTheWatchIsShort) {
  expect_verdict(Kind::worse, "grows faster", [](Model& model) {
    model.rate = [](std::size_t partition, int) { return partition % 2 == 0 ? 16 : 1; };
    return model.watch(piled, [] {}, 30'000);
  });
}

TEST(SwapJudge, TakesBackAnOverloadAmongBursts) {
  expect_verdict(Kind::worse, "grows faster", [](Model& model) {
    model.rate = [phase = model.draw(0, 59)](std::size_t partition, int at_s) {
      return partition % 2 != 0 ? 1 : (at_s + phase) % 60 < 5 ? 45 : 12;
    };
    return model.watch(piled);
  });
}

TEST(SwapJudge, TakesBackWhatMakesAGroupFallBehindFaster) {
  expect_verdict(Kind::worse, "grows faster", [](Model& model) {
    model.rate = [](std::size_t partition, int) { return partition % 2 == 0 ? 22 : 1; };
    model.run(100);
    return model.watch(piled);
  });
}

TEST(SwapJudge, TakesBackASwapAfterWhichAMemberHangs) {
  expect_verdict(Kind::worse, "has not committed", [](Model& model) {
    return model.watch(rotated, [&] { model.speeds[1] = 0; }, 30'000);
  });
}

TEST(SwapJudge, TakesBackACrashLoopInAGroupThatWasWorkingOffABacklog) {
  expect_verdict(Kind::worse, "has not committed", [](Model& model) {
    model.rate = [](std::size_t, int at_s) { return at_s == 1 ? 6000 : 0; };
    model.run(10);
    return model.watch(
        rotated,
        [&] {
          model.speeds.fill(0);
          model.ids[0] = "restarted-" + std::to_string(model.since_swap_s / 10);
        },
        30'000);
  });
}

TEST(SwapJudge, TakesBackASwapAfterWhichAMemberIsNotReplaced) {
  expect_verdict(Kind::worse, "lost 1 of 3 members", [](Model& model) {
    return model.watch({0, 0, 0, 1, 1, 1}, [&] { model.ids[2].clear(); }, 5'000);
  });
}

TEST(SwapJudge, TakesBackASwapThatLeavesAPartitionUnread) {
  expect_verdict(Kind::worse, "1 partition has been unread for 15 s", [](Model& model) {
    return model.watch({0, 0, 1, 1, 2, Model::nobody}, [] {}, 5'000);
  });
}

TEST(SwapJudge, CannotJudgeAGroupThatNeverCommits) {
  Model model(1);
  model.speeds.fill(0);
  EXPECT_EQ(model.watch(rotated).why, "refused");
}

TEST(SwapJudgeLag, IsUnknownUntilEachPartitionHasBeenMeasured) {
  SwapJudge judge(30'000);
  const auto lag_after = [&](std::int64_t at_ms, std::int64_t committed) {
    judge.observe({at_ms,
                   {"a", "b"},
                   {{{"t", 0}, "a", 9, 9, 0, {}}, {{"t", 1}, "b", committed, 99, 50, 60'000}},
                   {}});
    return judge.lag_ms();
  };
  EXPECT_EQ(lag_after(0, 1), std::nullopt);
  EXPECT_EQ(lag_after(1000, 1), std::nullopt);
  EXPECT_EQ(lag_after(2000, 2), 60'000);
}

}  // namespace muster::host::swap_judge_test
