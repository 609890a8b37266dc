// The meter and its verdicts, on modelled groups whose truth is known. Each case runs with many
// seeds, and with members that behave as librdkafka's and as Java's do.
#include "group_model.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <ranges>

namespace muster::host {
namespace verdict_test {

using group_model::Client;
using group_model::client_names;
using group_model::Model;
using group_model::partitions_each;

class Verdicts : public testing::TestWithParam<Client> {
 protected:
  static void expect(
      Verdict verdict, const std::function<void(Model&)>& shape,
      const std::function<void(const Model&, const Assessment&)>& check = [](auto&, auto&) {},
      int most_open = 1) {
    // Commits that are ahead at random can leave a verdict open, but must not make it wrong.
    int may_stay_open =
        GetParam() == Client::java_848 && verdict != Verdict::not_known ? most_open : 0;
    for (std::uint32_t seed = 1; seed <= 12; ++seed) {
      Model model(seed, GetParam());
      shape(model);
      const Assessment found = model.advise();
      SCOPED_TRACE("seed " + std::to_string(seed) + ": " + found.evidence);
      if (found.verdict == Verdict::not_known && may_stay_open-- > 0) continue;
      EXPECT_EQ(name_of(found.verdict), name_of(verdict));
      if (found.verdict == verdict) check(model, found);
    }
  }
};

INSTANTIATE_TEST_SUITE_P(Clients, Verdicts,
                         testing::Values(Client::librdkafka, Client::java, Client::java_848),
                         [](const auto& one) { return client_names.at(one.index); });

TEST_P(Verdicts, AGroupWithRoomKeepsUpAndShowsNoSpeed) {
  expect(
      Verdict::keeps_up, [](Model&) {},
      [](const Model& model, const Assessment& found) {
        EXPECT_LE(found.wait_ms.value_or(INT64_MAX), 2000);
        EXPECT_FALSE(found.members[0].speed);
        EXPECT_NEAR(found.members[0].rate_done.value_or(0), model.load(), model.load() / 10);
      });
}

TEST_P(Verdicts, RareCommitsAreNoWait) {
  const auto shape = [](Model& model) {
    for (Model::Member& member : model.members) member.interval_ms = 60'000;
  };
  expect(Verdict::keeps_up, shape, [](const Model&, const Assessment& found) {
    EXPECT_LE(found.wait_ms.value_or(INT64_MAX), 2000);
  });
}

TEST_P(Verdicts, BurstsThatAreWorkedOffAreNoFault) {
  expect(Verdict::keeps_up, [](Model& model) {
    model.traffic = [](std::int64_t ms) { return ms % 30'000 < 3000 ? 10 : 0; };
  });
}

TEST_P(Verdicts, ASlowMemberIsNamedWithItsSpeed) {
  const auto shape = [](Model& model) {
    model.members[2].speed = model.load() * model.between(0.45, 0.75);
  };
  expect(Verdict::slow_member, shape, [](const Model& model, const Assessment& found) {
    EXPECT_EQ(found.culprit, "m2");
    EXPECT_NEAR(found.members[2].speed.value_or(0), model.members[2].speed,
                std::max(model.load() / 10, found.members[2].speed_error));
  });
}

TEST_P(Verdicts, AHotPartitionIsNamed) {
  const auto shape = [](Model& model) {
    model.partitions[4].rate = model.members[0].speed * model.between(0.9, 2);
  };
  expect(Verdict::hot_partition, shape, [](const Model&, const Assessment& found) {
    EXPECT_EQ(found.culprit, "t-4");
    EXPECT_FALSE(found.may_have_workers);
  });
}

TEST_P(Verdicts, AHotPartitionThatDelaysNoOtherMayHaveItsOwnWorker) {
  const auto shape = [](Model& model) {
    model.worker_speed = model.members[0].speed / partitions_each;
    model.partitions[4].rate = model.worker_speed * model.between(1.3, 3);
  };
  expect(Verdict::hot_partition, shape, [](const Model& model, const Assessment& found) {
    EXPECT_EQ(found.culprit, "t-4");
    EXPECT_TRUE(found.may_have_workers);
    EXPECT_NEAR(found.members[1].straggler_speed.value_or(0), model.worker_speed, 1);
  });
}

TEST_P(Verdicts, ASinkThatClosesItsFilesInTurnKeepsUpFromItsStart) {
  expect(Verdict::keeps_up, [](Model& model) {
    model.sampled_from_ms = static_cast<std::int64_t>(model.between(0, 200)) * 1000;
    model.write_files(90'000, model.random() % 2 == 0 ? 30'000 : 5000);
    for (auto&& [index, partition] : std::views::enumerate(model.partitions))
      partition.closes_ms = index * 33'000 % model.file_ms;
  });
}

TEST_P(Verdicts, AHealthySinkIsNeverSaidToFallBehind) {
  for (std::uint32_t seed = 1; seed <= 40; ++seed) {
    Model model(seed, GetParam());
    model.write_files(static_cast<std::int64_t>(model.between(5, 130)) * 1000,
                      static_cast<std::int64_t>(model.between(5, 60)) * 1000);
    const Assessment found = model.advise();
    EXPECT_GE(found.verdict, Verdict::not_known) << "seed " << seed << ": " << found.evidence;
  }
}

TEST_P(Verdicts, ASinkThatFallsBehindIsNeverCalledHealthy) {
  for (std::uint32_t seed = 1; seed <= 40; ++seed) {
    Model model(seed, GetParam());
    model.write_files(static_cast<std::int64_t>(model.between(5, 130)) * 1000,
                      static_cast<std::int64_t>(model.between(5, 60)) * 1000);
    model.members[2].speed = model.load() * model.between(0.45, 0.75);
    const Assessment found = model.advise();
    EXPECT_LE(found.verdict, Verdict::not_known) << "seed " << seed << ": " << found.evidence;
  }
}

TEST_P(Verdicts, AnImportIsABacklogAndNotTraffic) {
  for (const std::int64_t length_ms : {1000, 30'000}) {
    expect(
        Verdict::catching_up, [=](Model& model) { model.import_within(length_ms); },
        [](const Model& model, const Assessment& found) {
          EXPECT_NEAR(found.members[0].rate_in.value_or(0), model.load(), model.load() / 7);
        },
        2);  // The window starts with the import, so it is shorter than in other cases.
    expect(Verdict::slow_member, [=](Model& model) {
      model.members[2].speed = model.load() * model.between(0.45, 0.75);
      model.import_within(length_ms);
    });
  }
}

TEST_P(Verdicts, BatchesThatComeAgainAreTraffic) {
  expect(Verdict::too_few_members, [](Model& model) {
    for (Model::Member& member : model.members) member.speed = model.load() / 1.6;
    model.traffic = [](std::int64_t ms) { return ms % 70'000 < 2000 ? 35 : 0; };
  });
}

TEST_P(Verdicts, TrafficThatHasRisenCountsAtItsNewRate) {
  const auto shape = [](Model& model) {
    model.traffic = [&](std::int64_t ms) { return ms < model.sampled_from_ms + 45'000 ? 1 : 3; };
  };
  expect(Verdict::too_few_members, shape, [](const Model& model, const Assessment& found) {
    EXPECT_NEAR(found.members[0].rate_in.value_or(0), 3 * model.load(), model.load() / 2);
  });
}

TEST_P(Verdicts, RareCommitsHideNoOverload) {
  expect(Verdict::too_few_members, [](Model& model) {
    model.sampled_from_ms += 60'000;
    for (Model::Member& member : model.members) {
      member.speed = model.load() / 1.3;
      member.interval_ms = 60'000;
    }
  });
}

TEST_P(Verdicts, AnOverloadedGroupIsToldHowManyMembersItNeeds) {
  const auto shape = [](Model& model) {
    for (Model::Member& member : model.members) member.speed = model.load() / 1.4;
  };
  expect(Verdict::too_few_members, shape, [](const Model&, const Assessment& found) {
    EXPECT_NEAR(static_cast<double>(found.members_needed.value_or(0)), 8,
                GetParam() == Client::java_848 ? 2 : 0);
  });
}

TEST_P(Verdicts, ABacklogThatShrinksHasATimeToCatchUp) {
  constexpr double backlog_s = 400;
  const auto shape = [](Model& model) {
    for (Model::Partition& partition : model.partitions) {
      partition.end = static_cast<std::int64_t>(partition.rate * backlog_s);
    }
  };
  expect(Verdict::catching_up, shape, [](const Model& model, const Assessment& found) {
    const double whole_ms =
        1000 * backlog_s * model.load() / (model.members[0].speed - model.load());
    EXPECT_NEAR(static_cast<double>(found.catch_up_ms.value_or(0) + model.now_ms), whole_ms,
                whole_ms / (GetParam() == Client::java_848 ? 3 : 5));
  });
}

TEST_P(Verdicts, AMemberThatHasStoppedIsStuck) {
  expect(
      Verdict::stuck, [](Model& model) { model.members[1].speed = 0; },
      [](const Model&, const Assessment& found) { EXPECT_EQ(found.culprit, "m1"); });
}

TEST_P(Verdicts, ABlockedPartitionIsStuck) {
  expect(
      Verdict::stuck, [](Model& model) { model.partitions[7].is_blocked = true; },
      [](const Model&, const Assessment& found) { EXPECT_TRUE(found.evidence.contains("t-7")); });
}

TEST_P(Verdicts, MarkersAreNeverStuck) {
  for (const auto& [markers, verdict] :
       {std::pair{1, Verdict::keeps_up}, {3, Verdict::not_known}}) {
    expect(verdict, [markers](Model& model) {
      model.traffic = [](std::int64_t ms) { return ms < 10'000 ? 1 : 0; };
      model.markers = markers;
    });
  }
}

TEST(Verdict, APausedPartitionIsNotStuckAndHidesNoMemberThatIs) {
  for (const bool hangs : {false, true}) {
    GroupMeter meter;
    for (std::int64_t second = 0; second <= 180; ++second) {
      const std::int64_t committed = hangs ? 0 : second;
      meter.add({{"t", {{committed, second, -1, owner_number("a")}, {0, second, -1, 0}}}},
                second * 1000, second * 1000);
    }
    std::vector<MemberRow> rows(1);
    rows[0].id = "a";
    const Assessment found = assess(meter, rows, {{"t", 1}});
    EXPECT_EQ(found.verdict, hangs ? Verdict::stuck : Verdict::not_known);
    EXPECT_TRUE(found.evidence.contains(hangs ? "a has committed nothing" : "paused"));
  }
}

TEST(Verdict, OneSampleShowsNoRateAndGivesNoVerdict) {
  GroupMeter meter;
  meter.add({{"t", {{5, 50, -1, owner_number("a")}}}}, 1000, 1000);
  std::vector<MemberRow> rows(1);
  rows[0].id = "a";
  const Assessment found = assess(meter, rows);
  EXPECT_EQ(found.verdict, Verdict::not_known);
  EXPECT_FALSE(found.wait_ms || found.members[0].rate_in || found.members[0].rate_done);
}

}  // namespace verdict_test
}  // namespace muster::host
