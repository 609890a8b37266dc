// Hosts that follow a group's table and hold leases, while seeded faults cut them off from the log
// or the group, and harm the log from outside.
//
// Records or the topic are deleted at any moment, also during a claim, a release or a repair. An
// owner that keeps the shard must mend that. If it crashes or another host takes over first, the
// loss must be loud: the shard is damaged until a backup is restored, or a repair warns of the
// loss.
//
// A log loses its end only while its owner keeps the shard. For a later owner that is noticed
// outside the log, by StoredEnds, which the system test of a lost end covers.
#include <gtest/gtest.h>

#include <muster/sdk/text.hpp>

#include "fake_partition.hpp"
#include "log/lease.hpp"
#include "simulation/random.hpp"

namespace muster::kafka_store::fake::harm_test {

using Tally = std::map<std::string, int>;
using Sequences = std::map<std::string, std::uint64_t>;  // by key

class Siege {
 public:
  Siege(std::uint64_t seed, LogSettings settings, Tally& tally)
      : random_(seed), tally_(tally), settings_(std::move(settings)) {
    settings_.timeout = Milliseconds{400};
    settings_.retry_pause = Milliseconds{2};
    settings_.lease = Milliseconds{100};
    settings_.trim_slack_bytes = random_.below(4'000);
    settings_.trim_step_bytes = 1 + random_.below(150);
  }

  // Returns the first violation, or nothing.
  std::string run() {
    for (int step = 0; step < 4'000 && violation_.empty(); ++step) {
      if (step < 3'000) disturb();
      for (Host& host : hosts_) {
        if (step >= 3'000) host.reaches_log = host.reaches_group = true;
        act(host, step < 3'000);
      }
      check_leases();
      kafka_.run_for(Milliseconds{1 + random_.below(3)});
    }
    if (violation_.empty() && !is_whole()) violation_ = "acknowledged state is lost";
    return violation_;
  }

 private:
  struct Host {
    bool reaches_log = true;
    bool reaches_group = true;
    int generation = 0;
    bool is_wanted = false;
    bool finds_damage = false;
    bool has_backup = false;
    bool is_retired = false;
    Lease::Time table_at{};
    std::function<void()> unconfirmed{};
    std::optional<StateCopy> copy{};
    Sequences due{};     // what was acknowledged when its take began
    std::string harm{};  // why its take uses a copy
    Lease lease{};
    std::unique_ptr<ShardLog> log{};

    [[nodiscard]] std::uint64_t epoch() const { return log && !is_retired ? log->epoch() : 0; }
  };

  static bool has(const State& state, const Sequences::value_type& known) {
    return state.contains(known.first) && state.at(known.first).first >= known.second;
  }

  // Whether a new reader would find all that was acknowledged.
  [[nodiscard]] bool is_whole() const {
    for (std::int64_t from = kafka_.start;;) {
      Replay replay(from, true, kafka_.origin);
      for (const auto& [offset, batch] : kafka_.batches) {
        (void)visit_batches(batch, std::max(offset, from), offset + 1,
                            [&](const LogRecord& record) -> std::expected<void, Loss> {
                              replay.add(record);
                              return {};
                            });
      }
      if (replay.damage() && replay.floor() > from) {
        from = replay.floor();
        continue;
      }
      const auto read = std::move(replay).finish();
      if (!read) return false;
      const State state = to_state(StateSnapshot(read->map));
      return std::ranges::all_of(acknowledged_,
                                 [&](const auto& known) { return has(state, known); });
    }
  }

  void disturb() {
    Host& any = hosts_.at(random_.below(hosts_.size()));
    if (random_.chance(any.reaches_log ? 5 : 10)) any.reaches_log = !any.reaches_log;
    if (random_.chance(any.reaches_group ? 5 : 10)) any.reaches_group = !any.reaches_group;
    if (!random_.chance(20)) return;
    if (is_whole()) {
      lacks_end_ = false;
      can_mend_ =
          owner_->generation == generation_ && owner_ == last_taker_ && owner_->epoch() != 0;
    } else if (lacks_end_ || !random_.chance(100)) {
      return;
    }
    if (random_.chance(50)) {
      can_mend_ &= &any != owner_;
      any.log.reset();
      any.copy.reset();
    } else if (random_.chance(400)) {
      if (random_.chance(300)) owner_->reaches_log = owner_->reaches_group = false;
      can_mend_ &= &any == owner_;
      owner_ = &any;
      ++generation_;
    } else if (can_mend_ || random_.chance(300)) {
      harm();
    }
  }

  void harm() {
    const auto is_claiming = [](const Host& host) { return host.log && host.epoch() == 0; };
    if (std::ranges::any_of(hosts_, is_claiming)) ++tally_["harm during a take"];
    const auto some_offset =
        kafka_.start + static_cast<std::int64_t>(random_.below(
                           static_cast<std::uint64_t>(kafka_.end - kafka_.start) + 1));
    if (can_mend_ && is_alone(*owner_) && random_.chance(500)) {
      ++tally_["truncations"];
      interrupt_all();
      kafka_.truncate(random_.chance(300) ? 0 : some_offset);
      lacks_end_ = true;
    } else if (random_.chance(200)) {
      ++tally_["lost topics"];
      interrupt_all();
      kafka_.replace_topic();
      mark_if_unwritten(std::make_shared<Connection>(kafka_), {}, [](const auto&) {});
    } else {
      ++tally_["deletions"];
      kafka_.delete_records(random_.chance(500) ? kafka_.end : some_offset);
    }
  }

  void interrupt_all() {
    for (const Host& host : hosts_) {
      if (host.log) host.log->interrupt({LossCause::claimed, "the log is another one"});
    }
    kafka_.run_for(Milliseconds{40});
  }

  [[nodiscard]] bool is_alone(const Host& one) const {
    return std::ranges::all_of(
        hosts_, [&](const Host& host) { return &host == &one || (!host.log && !host.copy); });
  }

  void check_gained_state(Host& host, const State& state) {
    const auto is_lost = [&](const auto& known) { return !has(state, known); };
    const bool is_loud = host.has_backup || host.harm.contains("are lost");
    if (std::ranges::none_of(is_loud ? acknowledged_ : host.due, is_lost)) return;
    if (!is_loud) violation_ = "state is lost in silence";
    if (can_mend_) violation_ = "state is lost although its owner had it";
    ++tally_[host.has_backup ? "backups" : "announced losses"];
    std::erase_if(acknowledged_, is_lost);
    for (Host& each : hosts_) std::erase_if(each.due, is_lost);
  }

  void act(Host& host, bool commits) {
    if (host.reaches_group && random_.chance(200)) hear_group(host);
    if (host.epoch() == 0) return;
    if (host.reaches_log && random_.chance(100)) host.log->observe_start(kafka_.start);
    if (host.reaches_log && random_.chance(200)) host.log->observe_end(kafka_.end);
    if (!commits || host.epoch() == 0 || !random_.chance(100)) return;
    const std::string key = sdk::text("key", random_.below(1 + random_.below(30)));
    ++sequence_;
    host.log->commit(host.epoch(), encode(sequence_, {{key, "value"}}),
                     [this, key, sequence = sequence_](muster_code code) {
                       if (code == MUSTER_OK) acknowledged_[key] = sequence;
                     });
  }

  void hear_group(Host& host) {
    if (std::exchange(host.generation, generation_) != generation_) host.table_at = kafka_.now;
    host.is_wanted = &host == owner_;
    if (!host.is_wanted) {
      if (host.log) host.log->release();
      host.copy.reset();
    } else if (!host.log) {
      take(host);
    } else if (const auto task = std::exchange(host.unconfirmed, nullptr)) {
      task();
    } else {
      host.lease.group_confirms(kafka_.now, host.table_at);
    }
  }

  void take(Host& host) {
    auto connection = std::make_shared<Connection>(kafka_);
    connection->fate = [this, &host](Call) {
      if (!host.reaches_log) return Fate{.arrival = std::nullopt};
      return random_.chance(30) ? Fate{.error = PartitionError{}} : Fate{};
    };
    LogSettings settings = settings_;
    settings.claimant = sdk::text(++kafka_.claimants);
    host.lease = Lease(settings.lease);
    host.unconfirmed = nullptr;
    host.due = acknowledged_;
    host.harm.clear();
    if (host.finds_damage && is_alone(host)) host.copy = StateCopy{.is_backup = true};
    host.has_backup = host.copy && host.copy->is_backup;
    host.finds_damage = host.is_retired = false;
    host.log = std::make_unique<ShardLog>(
        connection, settings,
        LogEvents{
            .gained =
                [this, &host](std::uint64_t epoch, auto) {
                  host.lease.claimed(kafka_.now);
                  last_taker_ = &host;
                  can_mend_ &= &host == owner_;
                  host.log->load(epoch, [&](const auto& state) {
                    check_gained_state(host, to_state(state.value()));
                  });
                },
            .lost =
                [this, &host](const Loss& loss) {
                  if (!host.is_wanted && loss.code() == MUSTER_FENCED) give_lease_up(host);
                  if (host.is_wanted) host.copy = host.log->take_copy();
                  host.finds_damage =
                      host.is_wanted && loss.cause == LossCause::corrupt && !host.copy;
                  host.log.reset();
                },
            .unchallenged = [&host](Lease::Time at) { host.lease.log_confirms(at); },
            .repairing = [&host](std::string_view harm) { host.harm = harm; },
            .repaired = [this] { ++tally_["repairs"]; },
            .confirm = [&host](std::function<void()> task) { host.unconfirmed = std::move(task); },
            .retired = [&host] { host.is_retired = true; },
            .relieved =
                [this, &host](Lease::Time at) {
                  host.lease.relieved(at);
                  ++tally_["releases"];
                }},
        std::exchange(host.copy, std::nullopt));
  }

  void give_lease_up(Host& host) {
    const auto last = host.log->take_copy();
    const auto rest = host.lease.rest_of_earlier_leases(kafka_.now);
    if (!last || !rest || !host.reaches_log) return;
    kafka_.after(Milliseconds{random_.below(30)},
                 [this, release = Release{last->next, *rest}, topic = last->state.topic] {
                   if (topic == kafka_.origin.topic) kafka_.append(encode_release(release));
                 });
  }

  // Only the host with the last claim can store an expulsion.
  void check_leases() {
    const auto serves = [this](const Host& host) {
      return host.epoch() != 0 && (!settings_.leases || kafka_.now < host.lease.end());
    };
    if (last_taker_ == nullptr || !serves(*last_taker_)) return;
    const bool has_rival = std::ranges::any_of(hosts_, [&](const Host& host) {
      return serves(host) && host.epoch() < last_taker_->epoch();
    });
    if (!has_rival) return;
    ++tally_["overlaps"];
    if (kafka_.now >= last_taker_->lease.end_of_earlier_leases()) {
      violation_ = "a deposed owner serves while its successor may expel members";
    }
  }

  simulation::Random random_;
  Tally& tally_;
  LogSettings settings_;
  Kafka kafka_;
  std::uint64_t sequence_ = 0;
  Sequences acknowledged_;
  bool can_mend_ = false;  // the owner has had the state since the log was last whole
  bool lacks_end_ = false;
  std::string violation_;
  std::array<Host, 3> hosts_;
  int generation_ = 1;
  Host* owner_ = hosts_.data();
  Host* last_taker_ = nullptr;
};

void expect_safe(std::uint64_t seeds, std::uint64_t first = 1) {
  Tally tally;
  for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
    ASSERT_EQ(Siege(seed, {}, tally).run(), "") << "seed " << seed;
  }
  for (const char* event : {"deletions", "truncations", "lost topics", "harm during a take",
                            "repairs", "backups", "overlaps", "releases"}) {
    EXPECT_GT(static_cast<std::uint64_t>(tally[event]), seeds / 4) << event;
  }
}

int failures(const LogSettings& settings, std::string_view violation) {
  Tally tally;
  int count = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    count += Siege(seed, settings, tally).run().contains(violation) ? 1 : 0;
  }
  return count;
}

TEST(StateHarm, LossIsMendedOrLoudAndLeasesEndInTime) { expect_safe(200); }
TEST(StateHarm, Soak) { expect_safe(300, GTEST_FLAG_GET(random_seed)); }
TEST(StateHarm, ALaterTableConfirmsAClaimFromAStaleOne) {
  Tally tally;
  EXPECT_EQ(Siege(1996398616, {}, tally).run(), "");
}
TEST(StateHarm, AnOldCopyReplacesALogThatHasLostBothEnds) {
  Tally tally;
  EXPECT_EQ(Siege(533676, {}, tally).run(), "");
}
TEST(StateHarm, CheckerFailsWithoutRepairs) {
  EXPECT_GE(failures({.repairs = false}, "is lost"), 10);
}
TEST(StateHarm, CheckerFailsWithoutLeases) { EXPECT_GE(failures({.leases = false}, "deposed"), 5); }

}  // namespace muster::kafka_store::fake::harm_test
