// Hosts that compete for one shard under seeded faults, and a checker of what they saw.
//
// Each commit stores its own number under the key "last", and the test remembers the state that it
// produces and the commit that it follows. The commits thus form a tree. Every state that is read
// must be that of one commit, and all that were acknowledged or read must lie on one path.
#include <gtest/gtest.h>

#include <set>

#include <muster/sdk/text.hpp>

#include "fake_partition.hpp"
#include "simulation/random.hpp"

namespace muster::kafka_store::fake::takeover_test {

// How often things happened, over all seeds.
using Tally = std::map<std::string, int>;

class Contest {
 public:
  Contest(std::uint64_t seed, bool expected_offset_rule, Tally& tally)
      : random_(seed), tally_(tally), fault_rate_(random_.below(80)) {
    settings_ = {.timeout = Milliseconds{400},
                 .retry_pause = Milliseconds{2},
                 .write_bytes = 200,
                 .trim_slack_bytes = random_.below(2'000),
                 .trim_step_bytes = 1 + random_.below(150),
                 .compress_from_bytes = 0,
                 .expected_offset_rule = expected_offset_rule};
    kafka_.fetch_bytes = 100 + random_.below(4'000);
  }

  // Returns the first violation, or nothing.
  std::string run() {
    for (int step = 0; step < 1'500; ++step) {
      act(hosts_.at(random_.below(hosts_.size())));
      kafka_.run_for(Milliseconds{random_.below(4)});
    }
    for (Host& host : hosts_) host.log.reset();
    fault_rate_ = 0;
    kafka_.run_for(Milliseconds{5'000});
    take(hosts_[0]);
    kafka_.run_for(Milliseconds{5'000});
    if (!hosts_[0].head) violate("the last take failed");
    if (violation_.empty()) check_history(*hosts_[0].head);
    return violation_;
  }

 private:
  struct Commit {
    std::size_t parent = 0;
    std::uint64_t epoch = 0;
    State state{};
    int results = 0;
    bool acknowledged = false;
  };
  struct Host {
    std::optional<std::size_t> head{};  // the last commit that it loaded or began
    std::uint64_t sequence = 0;
    std::unique_ptr<ShardLog> log{};
  };

  void violate(const std::string& text) {
    if (violation_.empty()) violation_ = text;
  }

  void note_loss(const Loss& loss) {
    ++tally_[std::string(name(loss.cause))];
    if (loss.code() != MUSTER_FENCED && loss.cause != LossCause::timeout) violate(loss.message);
  }

  std::shared_ptr<Connection> connect() {
    auto connection = std::make_shared<Connection>(kafka_);
    connection->fate = [this](Call call) {
      const Milliseconds arrival{random_.below(3)};
      const Milliseconds late{random_.between(5, 600)};
      if (!random_.chance(call == Call::delete_records ? 5 * fault_rate_ : fault_rate_)) {
        return Fate{arrival, arrival + Milliseconds{random_.below(3)}};
      }
      switch (random_.below(5)) {
        case 0: return Fate{.arrival = std::nullopt};
        case 1: return Fate{.arrival = arrival, .error = PartitionError{}};
        case 2: return Fate{arrival, late};
        case 3: return Fate{late, late};
        default: return Fate{.arrival = late};  // the caller times out first
      }
    };
    return connection;
  }

  void act(Host& host) {
    if (random_.chance(10)) kafka_.append(foreign_batch(random_.below(foreign_shapes)));
    if (random_.chance(10)) read();
    if (!host.log) {
      if (random_.chance(20)) take(host);
    } else if (random_.chance(8)) {
      ++tally_[host.log->epoch() == 0 ? "crashes during a take" : "crashes of an owner"];
      host.log.reset();
    } else if (random_.chance(3)) {
      host.log->release();
    } else if (random_.chance(100)) {
      host.log->observe_end(kafka_.end);
    } else if (host.head) {
      random_.chance(20) ? load(host) : commit(host);
    }
  }

  void take(Host& host) {
    host.head.reset();
    const auto gained = [this, &host](std::uint64_t epoch, auto) {
      ++tally_["takes"];
      if (!epochs_.insert(epoch).second) violate("two owners have one epoch");
      load(host);
    };
    const auto lost = [this, &host](const Loss& loss) {
      note_loss(loss);
      host.log.reset();
    };
    settings_.compresses = random_.chance(700);
    host.log = std::make_unique<ShardLog>(
        connect(), settings_,
        LogEvents{.gained = gained, .lost = lost, .trimmed = [this] { ++tally_["trims"]; }});
  }

  void load(Host& host) {
    const std::uint64_t epoch = host.log->epoch();
    const auto before = std::exchange(host.head, std::nullopt);
    host.log->load(epoch, [this, &host, epoch, before](const auto& snapshot) {
      if (!snapshot) return;
      const State state = to_state(*snapshot);
      host.head = identify(state);
      if (before && host.head != before) violate("a second load missed an earlier commit");
      loads_.emplace_back(epoch, *host.head);
      host.sequence = 0;
      for (const auto& [key, entry] : state) {
        host.sequence = std::max(host.sequence, entry.first + 1);
      }
    });
  }

  void read() {
    read_state(connect(), settings_, [this, known = last_acknowledged_](const auto& snapshot) {
      if (!snapshot) return note_loss(snapshot.error());
      ++tally_["reads"];
      if (identify(to_state(*snapshot)) < known) violate("a read missed an acknowledged commit");
    });
  }

  void commit(Host& host) {
    const std::size_t number = commits_.size();
    Changes changes{{"last", std::to_string(number)}};
    for (std::size_t left = random_.below(4); left > 0; --left) {
      // The high keys are rarely written, so only trims keep them.
      changes.emplace_back(sdk::text("key", random_.below(1 + random_.below(30))), std::nullopt);
      if (random_.chance(700))
        changes.back().second = sdk::text(number, std::string(random_.below(30), '.'));
    }
    commits_.push_back({*host.head, host.log->epoch(), commits_[*host.head].state});
    apply_changes(commits_.back().state, host.sequence, changes);
    host.head = number;
    const std::uint64_t sequence = std::exchange(host.sequence, host.sequence + changes.size());
    host.log->commit(host.log->epoch(), encode(sequence, changes),
                     [this, number](muster_code code) {
                       ++commits_[number].results;
                       if (code != MUSTER_OK) return;
                       ++tally_["commits"];
                       commits_[number].acknowledged = true;
                       last_acknowledged_ = std::max(last_acknowledged_, number);
                     });
  }

  std::size_t identify(const State& state) {
    const std::size_t number = state.contains("last") ? std::stoul(state.at("last").second) : 0;
    if (state != commits_.at(number).state) {
      violate(sdk::text("the state after commit ", number, " is torn"));
    }
    seen_.insert(number);
    return number;
  }

  // Numbers rise along a path, so they can be compared.
  void check_history(std::size_t last) {
    std::set<std::size_t> path{0};
    for (; last != 0; last = commits_[last].parent) path.insert(last);
    for (std::size_t number = 1; number < commits_.size(); ++number) {
      const Commit& commit = commits_[number];
      if (commit.results != 1) violate(sdk::text("a commit has ", commit.results, " results"));
      if (!path.contains(number) && (commit.acknowledged || seen_.contains(number))) {
        violate(sdk::text("commit ", number, " is lost"));
      }
      for (const auto& [epoch, loaded] : loads_) {
        if (path.contains(number) && commit.epoch < epoch && loaded < number) {
          violate(sdk::text("commit ", number, " landed after the load at epoch ", epoch));
        }
      }
    }
  }

  simulation::Random random_;
  Tally& tally_;
  std::size_t fault_rate_;  // in a thousand calls
  LogSettings settings_;
  Kafka kafka_;
  std::vector<Commit> commits_{Commit{}};
  std::size_t last_acknowledged_ = 0;
  std::set<std::size_t> seen_;
  std::set<std::uint64_t> epochs_;
  std::vector<std::pair<std::uint64_t, std::size_t>> loads_;
  std::string violation_;
  std::array<Host, 3> hosts_;  // last, since their destructors run callbacks
};

void expect_safe(std::uint64_t seeds, std::uint64_t first = 1) {
  Tally tally;
  for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
    ASSERT_EQ(Contest(seed, true, tally).run(), "") << "seed " << seed;
  }
  for (const char* event : {"commits", "takes", "trims", "reads", "claimed", "released", "timeout",
                            "crashes during a take", "crashes of an owner"}) {
    EXPECT_GT(static_cast<std::uint64_t>(tally[event]), seeds / 4) << event;
    std::cout << event << ": " << tally[event] << '\n';
  }
}

TEST(StateTakeover, NothingAcknowledgedIsLostDoubledOrTorn) { expect_safe(200); }
TEST(StateTakeover, Soak) { expect_safe(3'000, GTEST_FLAG_GET(random_seed)); }

TEST(StateTakeover, CheckerFailsWithoutTheExpectedOffsetRule) {
  Tally tally;
  int damaged = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const std::string violation = Contest(seed, false, tally).run();
    if (violation.ends_with("is lost") || violation.ends_with("is torn")) ++damaged;
  }
  EXPECT_GE(damaged, 10);
}

}  // namespace muster::kafka_store::fake::takeover_test
