// What the sizer asks for. `./dev bench autoscale` has its cost and waits in a closed loop.
#include "admin/operations/group_sizer.hpp"
#include "group_model.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <ranges>
#include <string>
#include <vector>

namespace muster::host::sizer_test {

using ::testing::HasSubstr;

// Twelve partitions, dealt in turns to members that commit every 2 s.
class Sizer : public ::testing::Test {
 public:
  void set_members(int count, int first = 0) {
    members.clear();
    for (int i = first; i < first + count; ++i) members.emplace_back().id = std::to_string(i);
  }
  // Returns the least and the most that it has asked for.
  std::pair<std::int64_t, std::int64_t> run(int seconds) {
    std::pair<std::int64_t, std::int64_t> asked{INT64_MAX, 0};
    for (int i = 0; i < seconds; i += 2) {
      step();
      asked = {std::min(asked.first, sizer.needed()), std::max(asked.second, sizer.needed())};
    }
    return asked;
  }
  // Leaves four members that are 75% busy, and have been measured.
  void learn() {
    set_members(2);
    run(90);
    set_members(4);
    run(1200);
    ASSERT_EQ(sizer.needed(), 4) << sizer.why();
  }
  static std::pair<std::int64_t, std::int64_t> always(std::int64_t count) { return {count, count}; }

  std::vector<MemberRow> members;
  std::array<double, 12> ends{};
  std::array<double, 12> positions{};
  double rate = 290;
  double hot_rate = 0;
  double speed = 100;
  double first_speed = 1;  // a factor
  double limit = 1e9;
  bool lacks_commit = false;
  bool commits = true;
  std::string hindrance;
  GroupSizer sizer;

 private:
  void step() {
    now_ms_ += 2000;
    for (double& end : ends) end += 2 * rate / 12;
    ends[0] += 2 * hot_rate;
    for (std::size_t member = 0; member < members.size(); ++member) {
      const auto own = std::views::iota(member, ends.size()) | std::views::stride(members.size());
      double backlog = 1e-9;
      for (const std::size_t at : own) backlog += ends.at(at) - positions.at(at);
      const double most = std::min(speed * (member == 0 ? first_speed : 1),
                                   limit / static_cast<double>(members.size()));
      for (const std::size_t at : own) {
        const double left = ends.at(at) - positions.at(at);
        positions.at(at) =
            2 * most >= backlog ? ends.at(at) : positions.at(at) + left * 2 * most / backlog;
      }
    }
    if (commits) committed_ = positions;
    GroupMeter::Sample sample;
    for (std::size_t at = 0; at < ends.size(); ++at) {
      sample["t"].push_back(
          {lacks_commit && at == 0 ? -1 : static_cast<std::int64_t>(committed_.at(at)),
           static_cast<std::int64_t>(ends.at(at)), -1,
           members.empty() ? 0 : owner_number(members[at % members.size()].id)});
    }
    meter_.add(sample, now_ms_, now_ms_);
    sizer.update({meter_, assess(meter_, members).members, true, false, hindrance});
  }

  std::int64_t now_ms_ = 0;
  std::array<double, 12> committed_{};
  GroupMeter meter_;
};

TEST(MembersFor, GivesAPartitionAtMostOneMemberAndSplitsNone) {
  EXPECT_EQ(members_for(std::vector(24, 0.125), 0.75), 4);
  EXPECT_EQ(members_for(std::vector{5.0, 0.1, 0.1, 0.0}, 0.75), 2);
  EXPECT_EQ(members_for(std::vector(3, 0.5), 0.75), 3);
  EXPECT_EQ(members_for(std::vector(3, 0.0), 0.75), 0);
}

TEST_F(Sizer, AsksForThePresentNumberUntilItProbes) {
  set_members(10);
  EXPECT_EQ(run(880), always(10));
  EXPECT_THAT(sizer.why(), HasSubstr("not known"));
  run(40);
  EXPECT_EQ(sizer.needed(), 8);
}

TEST_F(Sizer, FollowsAStepUpAndDown) {
  learn();
  rate = 580;
  run(40);
  EXPECT_GE(sizer.needed(), 8);
  EXPECT_THAT(sizer.why(), HasSubstr("a member did 100"));
  set_members(12);
  run(300);
  rate = 130;
  run(400);
  EXPECT_EQ(sizer.needed(), 2);
}

TEST_F(Sizer, HoldsInAnOutageAndKeepsItsSpeed) {
  learn();
  speed = 0;
  EXPECT_EQ(run(600), always(4));
  EXPECT_THAT(sizer.why(), HasSubstr("outage"));
  speed = 100;
  EXPECT_LE(run(120).second, 9);
  EXPECT_THAT(sizer.why(), HasSubstr("a member did 100"));
}

TEST_F(Sizer, TakesNoFloodForAnOutage) {
  set_members(1);
  rate = 5000;
  run(90);
  EXPECT_EQ(sizer.needed(), 12) << sizer.why();
}

TEST_F(Sizer, TakesNoMissedCommitForAnOutage) {
  const auto commit_after = [&](int seconds) {
    commits = false;
    run(seconds - 2);
    const std::string why = sizer.why();
    commits = true;
    run(2);
    return why;
  };
  set_members(1);
  for (const int seconds : {26, 26, 26}) commit_after(seconds);
  for (const int seconds : {52, 26, 52, 26, 52})
    EXPECT_THAT(commit_after(seconds), ::testing::Not(HasSubstr("outage")));
  EXPECT_GE(sizer.needed(), 4) << sizer.why();
}

TEST_F(Sizer, HoldsWhileItIsPaused) {
  learn();
  hindrance = "it is paused";
  rate = 900;
  EXPECT_EQ(run(3000), always(4));
  EXPECT_EQ(sizer.why(), hindrance);
}

TEST_F(Sizer, HoldsInASurgeDeployAndInOneThatStopsAllMembers) {
  set_members(6);
  run(60);
  for (int first = 0; first < 6; ++first) {
    set_members(7, first);
    EXPECT_EQ(run(20), always(6));
    set_members(6, first + 1);
    EXPECT_EQ(run(20), always(6));
  }
  EXPECT_EQ(run(200), always(6));
  set_members(0);
  EXPECT_EQ(run(60), always(6));
}

TEST_F(Sizer, AsksForZeroOnlyIfNothingWaitsAndEachPartitionHasACommit) {
  learn();
  rate = 0;
  EXPECT_GE(run(290).first, 1);
  run(20);
  EXPECT_EQ(sizer.needed(), 0);
  set_members(0);
  EXPECT_EQ(run(600), always(0));
  ends[3] += 2;
  EXPECT_EQ(run(3000), always(1));
}

TEST_F(Sizer, KeepsAMemberForAPartitionWithoutACommit) {
  rate = 0;
  lacks_commit = true;
  EXPECT_EQ(run(1000), always(1));
}

TEST_F(Sizer, RecognisesASharedLimit) {
  learn();
  limit = 240;
  run(150);
  EXPECT_GE(sizer.needed(), 6);
  EXPECT_LE(sizer.needed(), 8);
  set_members(static_cast<int>(sizer.needed()));
  run(500);
  EXPECT_EQ(sizer.needed(), 3);
  EXPECT_THAT(sizer.why(), HasSubstr("a shared limit"));
}

TEST_F(Sizer, NamesASlowMemberAndDoesNotSizeForIt) {
  learn();
  first_speed = 0.3;
  EXPECT_LE(run(200).second, 6);
  EXPECT_THAT(sizer.why(), HasSubstr("is slow; lag-aware would help"));
}

TEST_F(Sizer, NamesAHotPartitionAndGivesItOneMember) {
  learn();
  hot_rate = 400;
  run(600);
  EXPECT_EQ(sizer.needed(), 5);
  EXPECT_THAT(sizer.why(), HasSubstr("no member can keep up with t-0; lag-aware would help"));
}

// A commit that is a poll ahead of the work makes the first speed seem up to twice as high.
TEST(SizerOfJava848, CorrectsARoughSpeedAndTakesItForNoSharedLimit) {
  constexpr double speed = 20;
  for (std::uint32_t seed = 1; seed <= 16; ++seed) {
    group_model::Model model(seed, group_model::Client::java_848, 1);
    model.members[0].speed = speed;
    for (group_model::Model::Partition& partition : model.partitions) partition.rate = 1;
    model.traffic = [&](std::int64_t ms) { return ms < model.sampled_from_ms ? 1 : 4.5; };
    GroupMeter meter;
    GroupSizer sizer;
    for (; model.members.size() < 4 && model.now_ms < 480'000; model.run_for(2000)) {
      meter.add(model.sample(), model.now_ms, model.now_ms);
      sizer.update({meter, assess(meter, model.rows).members});
      ASSERT_FALSE(sizer.why().contains("shared limit")) << "seed " << seed;
      const auto needed = static_cast<std::size_t>(sizer.needed());
      if (model.now_ms % 16'000 == 0 && needed > model.members.size()) model.grow_to(needed, speed);
    }
    // 54 records a second keep 3.6 members 75% busy, and the backlog needs some more.
    EXPECT_GE(model.members.size(), 4) << "seed " << seed << ": " << sizer.why();
    EXPECT_LE(model.members.size(), 8) << "seed " << seed << ": " << sizer.why();
  }
}

}  // namespace muster::host::sizer_test
