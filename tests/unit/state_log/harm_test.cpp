// Hosts that follow a group's table and hold leases, while seeded faults cut them off from the log
// or the group, and harm the log from outside.
//
// State that is only in memory is lost with its host, so the shard neither moves nor is harmed
// again until the log is whole. Hosts with stale tables and stale copies go on meanwhile.
// No harm is done while a claim is under way: that can lose state (docs/state-topic.md#limits).
#include <gtest/gtest.h>

#include <muster/sdk/text.hpp>

#include "fake_partition.hpp"
#include "log/lease.hpp"
#include "simulation/random.hpp"

namespace muster::kafka_store::fake::harm_test {

using Tally = std::map<std::string, int>;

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
    Lease::Time table_at{};
    std::function<void()> unconfirmed{};
    std::optional<StateCopy> copy{};
    Lease lease{};
    std::unique_ptr<ShardLog> log{};

    [[nodiscard]] std::uint64_t epoch() const { return log ? log->epoch() : 0; }
  };

  // Whether a new reader would find all that was acknowledged.
  [[nodiscard]] bool is_whole() const {
    for (std::int64_t from = kafka_.start;;) {
      Replay replay(from, true);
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
      return std::ranges::all_of(acknowledged_, [&](const auto& known) {
        return state.contains(known.first) && state.at(known.first).first >= known.second;
      });
    }
  }

  void disturb() {
    Host& any = hosts_.at(random_.below(hosts_.size()));
    if (random_.chance(any.reaches_log ? 5 : 10)) any.reaches_log = !any.reaches_log;
    if (random_.chance(any.reaches_group ? 5 : 10)) any.reaches_group = !any.reaches_group;
    if (!random_.chance(20) || !is_whole()) return;
    if (random_.chance(400)) {
      if (random_.chance(300)) owner_->reaches_log = owner_->reaches_group = false;
      owner_ = &any;
      ++generation_;
    } else if (owner_->generation == generation_ && owner_ == last_taker_ && owner_->epoch() != 0) {
      harm();
    }
  }

  void harm() {
    const auto is_claiming = [](const Host& host) { return host.log && host.epoch() == 0; };
    if (std::ranges::any_of(hosts_, is_claiming)) return;
    const auto some_offset =
        kafka_.start + static_cast<std::int64_t>(random_.below(
                           static_cast<std::uint64_t>(kafka_.end - kafka_.start) + 1));
    // A log that forgets claims fences nobody, so no other host may believe in its ownership then.
    const bool is_alone = std::ranges::count(hosts_, true, &Host::is_wanted) == 1;
    if (is_alone && owner_->reaches_log && random_.chance(500)) {
      ++tally_["truncations"];
      owner_->log->interrupt({LossCause::corrupt, "truncated"});
      kafka_.run_for(Milliseconds{10});
      kafka_.truncate(random_.chance(300) ? 0 : some_offset);
    } else {
      ++tally_["deletions"];
      kafka_.delete_records(random_.chance(500) ? kafka_.end : some_offset);
    }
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
      host.log.reset();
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
    host.log = std::make_unique<ShardLog>(
        connection, settings,
        LogEvents{
            .gained =
                [this, &host](std::uint64_t, auto) {
                  host.lease.claimed(kafka_.now);
                  last_taker_ = &host;
                },
            .lost =
                [&host](const Loss&) {
                  host.copy = host.log->take_copy();
                  host.log.reset();
                },
            .unchallenged = [&host](Lease::Time at) { host.lease.log_confirms(at); },
            .repaired = [this] { ++tally_["repairs"]; },
            .confirm = [&host](std::function<void()> task) { host.unconfirmed = std::move(task); }},
        std::exchange(host.copy, std::nullopt));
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
  std::map<std::string, std::uint64_t> acknowledged_;  // each key's sequence
  std::string violation_;
  std::array<Host, 3> hosts_;
  int generation_ = 1;
  Host* owner_ = hosts_.data();
  Host* last_taker_ = nullptr;
};

void expect_safe(std::uint64_t seeds) {
  Tally tally;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    ASSERT_EQ(Siege(seed, {}, tally).run(), "") << "seed " << seed;
  }
  for (const char* event : {"deletions", "truncations", "repairs", "overlaps"}) {
    EXPECT_GT(static_cast<std::uint64_t>(tally[event]), seeds) << event;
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

TEST(StateHarm, NothingAcknowledgedIsLostAndLeasesEndInTime) { expect_safe(200); }
TEST(StateHarm, Soak) { expect_safe(10'000); }
TEST(StateHarm, CheckerFailsWithoutRepairs) {
  EXPECT_GE(failures({.repairs = false}, "is lost"), 10);
}
TEST(StateHarm, CheckerFailsWithoutLeases) { EXPECT_GE(failures({.leases = false}, "deposed"), 5); }

}  // namespace muster::kafka_store::fake::harm_test
