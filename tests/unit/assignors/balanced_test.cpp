// `balanced` against an exhaustive search, and what holds for it in any group.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <bit>
#include <set>

#include "random_streams.hpp"
#include "streams_outcome.hpp"
#include "task_assignor.hpp"

namespace muster::assignors::balanced_test {
namespace {

using Counts = std::vector<int>;  // by process

class Balanced : public ::testing::Test {
 protected:
  const TaskAssignor balanced{"balanced", Linked::as_library};
};

StreamsGroup small_group(RandomStreams& random) {
  StreamsGroup group;
  group.processes = 2 + random.below(3);
  group.standbys = random.below(3);
  for (std::uint32_t process = 0; process < group.processes; ++process)
    group.members.resize(group.members.size() + 1 + random.below(4), {.process = process});
  for (std::uint32_t left = 9 - group.processes; left > 0; left -= group.subtopologies.back().tasks)
    group.subtopologies.push_back({1 + random.below(left), random.below(3) > 0});
  for (std::uint32_t task = 0; task < group.task_count(); ++task) {
    if (random.below(4) > 0)
      group.members[random.below(group.members.size())].active.push_back(task);
  }
  return group;
}

// Judges placements of a small group.
struct Judge {
  explicit Judge(const StreamsGroup& of)
      : group(of), threads(of.processes), owners(of.task_count(), MUSTER_NONE) {
    for (const StreamsMember& member : group.members) {
      ++threads[member.process];
      for (const std::uint32_t task : member.active) owners[task] = member.process;
    }
  }

  [[nodiscard]] int squares(const Counts& counts) const {
    int sum = 0;
    for (std::size_t at = 0; at < counts.size(); ++at)
      sum += counts[at] * counts[at] * 12 / threads[at];
    return sum;
  }

  // The counts that are not their share rounded; the squares of all tasks, of the stateful ones and
  // by sub-topology; and the cost of the moves.
  [[nodiscard]] std::array<int, 5> score(const Indexes& processes) const {
    std::array<int, 5> out{};
    std::vector rows(2 + group.subtopologies.size(), Counts(group.processes));
    for (std::uint32_t task = 0; task < processes.size(); ++task) {
      ++rows[0][processes[task]];
      if (group.is_stateful(task)) ++rows[1][processes[task]];
      ++rows[2 + group.subtopology_of(task)][processes[task]];
      if (owners[task] != processes[task]) out[4] += group.is_stateful(task) ? 4 : 1;
    }
    const int members = static_cast<int>(group.members.size());
    for (std::size_t row = 0; row < rows.size(); ++row) {
      out[1 + std::min<std::size_t>(row, 2)] += squares(rows[row]);
      int all = 0;
      for (const int count : rows[row]) all += count;
      for (std::size_t at = 0; at < threads.size(); ++at)
        out[0] += std::abs(rows[row][at] * members - all * threads[at]) >= members ? 1 : 0;
    }
    return out;
  }

  [[nodiscard]] std::array<int, 5> best_score() const {
    Indexes processes(owners.size());
    for (auto best = score(processes);; best = std::min(best, score(processes))) {
      std::size_t task = 0;
      while (task < processes.size() && ++processes[task] == group.processes) processes[task++] = 0;
      if (task == processes.size()) return best;
    }
  }

  [[nodiscard]] int best_standbys(const Indexes& processes) const {
    const auto replicas = static_cast<int>(std::min(group.standbys, group.processes - 1));
    std::set<Counts> possible{Counts(group.processes)};
    for (std::uint32_t task = 0; task < processes.size(); ++task) {
      if (!group.is_stateful(task)) continue;
      for (const Counts& before : std::exchange(possible, {})) {
        for (unsigned chosen = 0; chosen < 1U << group.processes; ++chosen) {
          if (std::popcount(chosen) != replicas || (chosen >> processes[task] & 1) != 0) continue;
          Counts after = before;
          for (std::size_t at = 0; at < after.size(); ++at)
            after[at] += static_cast<int>(chosen >> at & 1);
          possible.insert(after);
        }
      }
    }
    return squares(std::ranges::min(possible, {}, [&](const Counts& one) { return squares(one); }));
  }

  const StreamsGroup& group;
  Counts threads;
  Indexes owners;
};

TEST_F(Balanced, MatchesAnExhaustiveSearchInBalanceAndMoves) {
  for (int seed = 0; seed < 400; ++seed) {
    RandomStreams random(seed);
    const StreamsGroup group = small_group(random);
    const Judge judge(group);
    const TaskOutcome outcome = balanced.assign(group);
    Indexes processes;
    Counts standbys(group.processes);
    for (const std::uint32_t member : outcome.active)
      processes.push_back(group.members[member].process);
    for (const Indexes& members : outcome.standbys) {
      for (const std::uint32_t member : members) ++standbys[group.members[member].process];
    }
    ASSERT_EQ(judge.score(processes), judge.best_score()) << "seed " << seed;
    ASSERT_EQ(judge.squares(standbys), judge.best_standbys(processes)) << "seed " << seed;
  }
}

TEST_F(Balanced, SeparatesCopiesAsRackAwareDoesAndThenChangesNothing) {
  const TaskAssignor rack_aware{"rack-aware", Linked::as_library};
  for (int seed = 0; seed < 300; ++seed) {
    RandomStreams random(seed);
    StreamsGroup group = random.fresh_group();
    if (seed % 2 == 0) random.scatter(group);
    random.tag_zones(group, 1 + random.below(4));
    const auto zones = [&](const TaskOutcome& of) {
      std::set<std::pair<std::uint32_t, std::string>> all;
      for (std::uint32_t task = 0; task < group.task_count(); ++task) {
        all.emplace(task, group.members[of.active[task]].tags.at("zone"));
        for (const auto member : of.standbys[task])
          all.emplace(task, group.members[member].tags.at("zone"));
      }
      return std::pair(all.size(), standby_counts(of));
    };
    const TaskOutcome outcome = balanced.assign(group);
    ASSERT_EQ(zones(outcome), zones(rack_aware.assign(group))) << "seed " << seed;
    adopt(group, outcome);
    Indexes counts;
    for (StreamsMember& member : group.members) {
      member.warmup.clear();
      counts.push_back(member.active.size());
    }
    ASSERT_LE(std::ranges::max(counts) - std::ranges::min(counts), 1) << "seed " << seed;
    ASSERT_EQ(balanced.assign(group), outcome) << "seed " << seed;
  }
}

TEST_F(Balanced, ContinuesAWarmUpAndPromotesAStandby) {
  for (std::uint32_t task = 0; task < 3; ++task) {
    StreamsGroup group = streams_group(2, 3);
    group.members[0].active = {0, 1, 2};
    group.members[1].warmup = {task};
    Indexes expected(3);
    expected[task] = 1;
    EXPECT_EQ(balanced.assign(group).active, expected);

    group = streams_group(3, 1, 1);
    group.members[task].standby = {0};
    EXPECT_EQ(balanced.assign(group).active, Indexes{task});
  }
}

TEST_F(Balanced, MovesLittleInAGroupWithManySmallSubtopologies) {
  StreamsGroup group = streams_group(500, 0);
  group.subtopologies.assign(300, {10});
  adopt(group, balanced.assign(group));
  group.members.push_back({.process = group.processes++});
  const TaskOutcome outcome = balanced.assign(group);
  EXPECT_EQ(active_moves(group, outcome), 5);
  EXPECT_EQ(spread(group, outcome), 1);
}

TEST_F(Balanced, ALargeGroupIsAsBalancedAfterAChangeAsANewOne) {
  RandomStreams random(1);
  StreamsGroup group = streams_group(400, 0);
  group.subtopologies.clear();
  for (int count = 0; count < 300; ++count)
    group.subtopologies.push_back({1 + random.below(20), random.below(3) > 0});
  const auto balance = [&](const TaskOutcome& of) {
    Indexes processes;
    for (const std::uint32_t member : of.active) processes.push_back(group.members[member].process);
    auto score = Judge(group).score(processes);
    score.back() = 0;
    return score;
  };
  for (std::uint32_t step = 0; step < 45; ++step) {
    StreamsGroup fresh = group;
    for (StreamsMember& member : fresh.members) member.active.clear();
    const TaskOutcome outcome = balanced.assign(group);
    ASSERT_EQ(balance(outcome), balance(balanced.assign(fresh))) << "step " << step;
    adopt(group, outcome);
    if (step % 3 == 0) group.members.push_back({.process = group.processes++});
    if (step % 3 == 1) group.members.resize(group.members.size() + 2, {.process = step});
    if (step % 3 == 2) group.members.pop_back();
  }
}

}  // namespace
}  // namespace muster::assignors::balanced_test
