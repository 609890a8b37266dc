// The meter and its verdicts, on modelled groups whose truth is known. Each case runs with many
// seeds, and with members that behave as librdkafka's and as Java's do.
#include "admin/operations/group_verdict.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <deque>
#include <functional>
#include <random>
#include <ranges>

namespace muster::host {
namespace verdict_test {

constexpr std::int64_t tick_ms = 250;
constexpr std::size_t partitions_each = 3;

// Java's consumer commits only between two polls of up to 500 records. With KIP-848, the commit
// may come just after the poll.
enum class Client : std::uint8_t { librdkafka, java, java_848 };
constexpr std::array client_names{"librdkafka", "java", "java_848"};

struct Model {
  struct Partition {
    double rate = 0;
    std::int64_t end = 0;
    std::int64_t fetched = 0;
    std::int64_t position = 0;
    std::int64_t committed = 0;
    bool is_blocked = false;
    std::int64_t closed = 0;  // where its last closed file ends
    std::int64_t closes_ms = 0;
    double budget = 0;  // of its own worker
  };
  struct Member {
    double speed = 0;
    std::int64_t interval_ms = 5000;
    std::int64_t commit_due_ms = 0;
    double budget = 0;
    std::int64_t left_in_poll = 0;
    std::deque<std::size_t> fetched = {};  // the partition of each record
  };

  // Four members, each of which is 50 to 70% busy.
  Model(std::uint32_t seed, Client its_client) : random(seed), client(its_client) {
    const double speed = between(20, 60);
    const double rate = speed * between(0.5, 0.7) / partitions_each;
    members.resize(4, {speed});
    partitions.resize(members.size() * partitions_each, {rate});
    for (std::size_t m = 0; m < members.size(); ++m) {
      members[m].commit_due_ms = static_cast<std::int64_t>(between(0, 5000));
      rows.emplace_back().id = "m" + std::to_string(m);
      if (client != Client::java) rows.back().epoch = 1;
    }
    sampled_from_ms = static_cast<std::int64_t>(between(30, 90)) * 1000;
  }

  double between(double least, double most) {
    return least + (most - least) * static_cast<double>(random() % 1000) / 1000;
  }
  [[nodiscard]] double load() const { return partitions.back().rate * partitions_each; }

  // A member fetches all that there is, and works through it one partition after the other.
  void work(std::size_t index) {
    Member& member = members[index];
    const auto own = std::views::iota(index * partitions_each, (index + 1) * partitions_each);
    if (worker_speed > 0) return work_apart(member, own);
    const bool is_java = client != Client::librdkafka;
    for (member.budget += member.speed * tick_ms / 1000; member.budget >= 1; --member.budget) {
      if (member.left_in_poll == 0) {
        for (const std::size_t p : own) {
          Partition& partition = partitions[p];
          if (partition.is_blocked || (is_java && member.fetched.size() >= 500)) continue;
          for (; partition.fetched < partition.end; ++partition.fetched)
            member.fetched.push_back(p);
        }
        member.left_in_poll = std::min<std::int64_t>(std::ssize(member.fetched), is_java ? 500 : 1);
        if (now_ms >= member.commit_due_ms) {
          member.commit_due_ms = now_ms + member.interval_ms;
          for (const std::size_t p : own)
            partitions[p].committed = file_ms > 0 ? partitions[p].closed : partitions[p].position;
          const bool is_ahead = client == Client::java_848 && file_ms == 0 && random() % 2 == 0;
          for (const std::size_t p :
               member.fetched | std::views::take(is_ahead ? member.left_in_poll : 0)) {
            ++partitions[p].committed;
          }
        }
      }
      if (member.left_in_poll == 0) continue;
      --member.left_in_poll;
      ++partitions[member.fetched.front()].position;
      member.fetched.pop_front();
    }
  }

  void work_apart(Member& member, const auto& own) {
    const bool commits = now_ms >= member.commit_due_ms;
    if (commits) member.commit_due_ms = now_ms + member.interval_ms;
    for (const std::size_t p : own) {
      Partition& partition = partitions[p];
      for (partition.budget += worker_speed * tick_ms / 1000; partition.budget >= 1;
           --partition.budget) {
        partition.position = std::min(partition.position + 1, partition.end);
      }
      if (commits) partition.committed = partition.position;
    }
  }

  // The first files close at different times.
  void write_files(std::int64_t length_ms, std::int64_t interval_ms) {
    file_ms = length_ms;
    for (Member& member : members) member.interval_ms = interval_ms;
    for (Partition& partition : partitions)
      partition.closes_ms = static_cast<std::int64_t>(between(0, static_cast<double>(file_ms)));
  }

  // Adds the records of 400 s, from a time within the first minute of the samples.
  void import_within(std::int64_t length_ms) {
    const auto after_ms = static_cast<std::int64_t>(between(10, 50)) * 1000;
    traffic = [=, this](std::int64_t ms) {
      const std::int64_t since_ms = ms - sampled_from_ms - after_ms;
      return since_ms >= 0 && since_ms < length_ms ? 1 + 400'000 / static_cast<double>(length_ms)
                                                   : 1;
    };
  }

  void run_for(std::int64_t length_ms) {
    for (const std::int64_t until = now_ms + length_ms; now_ms < until; now_ms += tick_ms) {
      for (Partition& partition : partitions) {
        const double mean = partition.rate * tick_ms / 1000 * traffic(now_ms);
        partition.end += static_cast<std::int64_t>(mean + between(0, 1));
        if (now_ms < partition.closes_ms) continue;
        partition.closed = partition.position;
        partition.closes_ms = now_ms + file_ms;
      }
      for (std::size_t m = 0; m < members.size(); ++m) work(m);
    }
  }

  // As the command does, without the right to read records.
  Assessment advise() {
    run_for(sampled_from_ms);
    GroupMeter meter;
    for (std::int64_t second = 0;; ++second, run_for(1000)) {
      GroupMeter::Sample sample;
      for (std::size_t p = 0; p < partitions.size(); ++p) {
        sample["t"].push_back({partitions[p].committed, partitions[p].end + markers, -1,
                               owner_number(rows[p / partitions_each].id)});
      }
      meter.add(sample, now_ms, now_ms);
      if (second < 60) continue;
      Assessment found = assess(meter, rows);
      if (found.is_settled || second == 180) return found;
    }
  }

  std::mt19937 random;
  Client client;
  std::vector<Partition> partitions;
  std::vector<Member> members;
  std::vector<MemberRow> rows;
  std::function<double(std::int64_t)> traffic = [](std::int64_t) { return 1; };
  std::int64_t markers = 0;  // at the end of each partition
  std::int64_t file_ms = 0;  // Members commit only closed files, which are this long.
  double worker_speed = 0;   // Each partition has its own worker.
  std::int64_t sampled_from_ms = 0;
  std::int64_t now_ms = 0;
};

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
