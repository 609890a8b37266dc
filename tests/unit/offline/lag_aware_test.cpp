// How long records wait under `lag-aware` in the named workloads of `muster simulate`.
#include "command.hpp"
#include "support/paths.hpp"
#include "support/scratch_folder.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>

namespace muster::commands::lag_aware_test {

using nlohmann::json;

json scorecard(const std::string& seeds) {
  const Ran ran = muster({"simulate", "--assignor", "lag-aware", "--seeds", seeds, "--json"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  return ran.json().at("workloads");
}

double worst_wait(const json& score) { return score.at("worst_wait_s").get<double>(); }

void expect_no_harm(const json& workload) {
  // Some of its groups lose, and `./dev bench random` counts them.
  if (workload.at("name") == "random") return;
  const json& own = workload.at("assignors").at(0).at("seeds");
  const json& by_count = workload.at("assignors").at(1).at("seeds");
  for (std::size_t seed = 0; seed < own.size(); ++seed) {
    const double wait = worst_wait(by_count.at(seed));
    EXPECT_LE(worst_wait(own.at(seed)), wait + std::max(10.0, 0.15 * wait))
        << workload.at("name") << ", seed " << own.at(seed).at("seed");
  }
}

TEST(LagAware, IsNeverMuchWorseThanCountingAndHalvesTheWaitOfUnevenWork) {
  std::map<std::string, json> assignors;
  for (const json& workload : scorecard("3")) {
    expect_no_harm(workload);
    assignors[workload.at("name")] = workload.at("assignors");
  }
  for (const char* name : {"skew", "slow", "giant", "joined", "streams-slow"})
    EXPECT_LT(worst_wait(assignors.at(name).at(0)), worst_wait(assignors.at(name).at(1)) / 2)
        << name;
  for (const char* name :
       {"even", "costs", "poison", "poison-two", "hung", "commits", "streams-costs"})
    EXPECT_EQ(assignors.at(name).at(0).at("move_count"), 0) << name;
}

TEST(LagAware, MovesNothingForATroubleThatPasses) {
  const std::filesystem::path folder = testing::source_path("tests/bench/workloads/situations");
  // One move shows that the partitions of `workers` do not hold each other back.
  for (const auto& [name, most_moves] : std::map<std::string, int>{{"cold-cache", 0},
                                                                   {"eager", 0},
                                                                   {"file-sink", 0},
                                                                   {"outage", 0},
                                                                   {"paused", 0},
                                                                   {"workers", 1}}) {
    const Ran ran = muster({"simulate", "--assignor", "lag-aware", "--seeds", "3", "--json",
                            "--input", folder / (name + ".json")});
    const json workload = ran.json().at("workloads").at(0);
    expect_no_harm(workload);
    EXPECT_EQ(workload.at("assignors").at(0).at("move_count"), most_moves) << name;
  }
}

TEST(LagAware, TakesNeitherEndOfAPauseForSlownessWheneverItBegins) {
  const testing::ScratchFolder folder;
  for (const std::string name : {"paused", "cold-cache"}) {
    json group = json::parse(
        std::ifstream(testing::source_path("tests/bench/workloads/situations/" + name + ".json")));
    for (json& member : group.at("members")) member["poll_records"] = 500;
    for (int shift = 1; shift <= 10; ++shift) {
      for (json& event : group.at("events")) event["at_ms"] = event.at("at_ms").get<int>() + 1000;
      const Ran ran = muster({"simulate", "--assignor", "lag-aware", "--seconds", "120", "--seed",
                              std::to_string(shift), "--json", "--input",
                              folder.write("group.json", group.dump())});
      EXPECT_EQ(ran.json().at("workloads").at(0).at("assignors").at(0).at("move_count"), 0)
          << name << ", " << shift << " s later";
    }
  }
}

// Such a member commits and gives up partitions only between polls, which grow to 30 s.
TEST(LagAware, RelievesASlowJavaMemberBeforeItsPollsAreLong) {
  json group = muster({"simulate", "--workload", "slow", "--print"}).json();
  group["options"] = {{"consumer.heartbeat.interval.ms", "250"}};
  for (json& member : group.at("members")) {
    member["poll_records"] = 500;
    member.erase("phase_ms");
  }
  const testing::ScratchFolder folder;
  const Ran ran = muster({"simulate", "--assignor", "lag-aware", "--seeds", "40", "--json",
                          "--input", folder.write("group.json", group.dump())});
  const json seeds = ran.json().at("workloads").at(0).at("assignors").at(0).at("seeds");
  double sum = 0;
  for (const json& score : seeds) sum += worst_wait(score);
  EXPECT_LT(sum / 40, 30);
}

TEST(LagAware, RelievesASlowStreamsInstanceAtItsFirstLateCommit) {
  const Ran ran = muster({"simulate", "--assignor", "lag-aware", "--workload", "streams-slow",
                          "--seeds", "20", "--json"});
  EXPECT_LT(worst_wait(ran.json().at("workloads").at(0).at("assignors").at(0)), 56);
}

TEST(LagAware, ChoosesAHungInstanceForNoTaskAlthoughItHasTheState) {
  json group = muster({"simulate", "--workload", "streams-even", "--print"}).json();
  group["events"] =
      json::parse(R"([{"at_ms": 70000, "hang": "m0"}, {"at_ms": 220000, "leave": "m1"}])");
  const testing::ScratchFolder folder;
  const Ran ran = muster({"simulate", "--assignor", "lag-aware", "--json", "--input",
                          folder.write("group.json", group.dump())});
  const json score = ran.json().at("workloads").at(0).at("assignors").at(0).at("seeds").at(0);
  // The group lets two of them wait at their standby until m2 has restored them.
  EXPECT_EQ(score.at("counts").at("m2").get<int>() + score.at("pending_count").get<int>(), 8);
  for (const json& move : score.at("pending_moves")) EXPECT_EQ(move.at("to"), "m2");
}

TEST(LagAware, SlowIsNeverMuchWorseThanCountingOnAHundredSeeds) {
  for (const json& workload : scorecard("100")) expect_no_harm(workload);
}

}  // namespace muster::commands::lag_aware_test
