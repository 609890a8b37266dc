#include "author/simulation/workloads.hpp"

#include "author/simulation/dice.hpp"
#include "config/muster_apis.hpp"

#include <algorithm>
#include <array>
#include <numeric>

namespace muster::host::simulation {

// A workload while it is being made. Demand is in members: a partition with a demand of 0.5 keeps a
// normal member busy half of the time. Times are in seconds.
class WorkloadDraft {
 public:
  using Kind = offline::TimedEvent::Kind;
  using Numbers = std::vector<std::int32_t>;
  static constexpr std::int64_t onset = 20;  // when the trouble begins

  WorkloadDraft(const Workload& workload, std::uint64_t seed, std::uint32_t duration)
      : dice(workload.name, seed), seconds(duration) {
    group.id = workload.name;
    group.type = workload.type();
    const bool has_tasks = group.type == offline::GroupType::streams;
    commit_seconds_ = has_tasks ? 30 : 5;
    group.members.resize(has_tasks ? 3 : 4);
    for (std::size_t m = 0; m < group.members.size(); ++m) {
      group.members[m] = new_member("m" + std::to_string(m));
    }
    victim = dice.below(group.members.size());
    if (!has_tasks) {
      topic("a", 24, 2.8);
      return;
    }
    group.settings.num_standby_replicas = 1;
    for (const std::string name : {"0", "1"}) {
      topic(name, 6, 6 * 3.6 * 0.04, 40);
      group.topics[name].stateful = true;
      group.topics[name].restore_ms = 10'000;
      group.topics[name].source_topics = {"input-" + name};
    }
  }

  // `sigma` spreads the partitions' shares of `demand` log-normally.
  void topic(const std::string& name, std::uint32_t size, double demand, double cost_ms = 20,
             double sigma = 0) {
    std::vector<double> shares(size);
    for (double& share : shares) share = std::min(portable_exp(sigma * dice.normal()), 5.0);
    const double sum = std::accumulate(shares.begin(), shares.end(), 0.0);
    for (double& share : shares) share *= demand / sum * 1000 / cost_ms;
    group.topics[name] = {.size = size, .produce_rates = shares, .cost_ms = cost_ms};
  }

  // Draws rates until the even start gives one member 115 to 140 % of what it can do.
  void skew(const offline::Names& names, std::uint32_t size, double demand) {
    while (true) {
      for (const std::string& name : names) {
        topic(name, size, demand / static_cast<double>(names.size()), 20, 0.9);
      }
      std::vector<double> busy(group.members.size());
      double largest = 0;
      deal([&](const std::string& name, std::uint32_t partition, std::size_t owner) {
        const double own = rates(name)[partition] * 20 / 1000;
        busy[owner] += own;
        largest = std::max(largest, own);
      });
      const double busiest = std::ranges::max(busy);
      if (busiest > 1.15 && busiest < 1.4 && largest < 0.5) return;
    }
  }

  std::vector<double>& rates(const std::string& name = "a") {
    return group.topics.at(name).produce_rates;
  }

  // Calls `visit` with each partition and its owner at the even start.
  template <class Visit>
  void deal(const Visit& visit) {
    std::size_t dealt = 0;
    for (const auto& [name, its] : group.topics) {
      for (std::uint32_t p = 0; p < its.size; ++p) visit(name, p, dealt++ % group.members.size());
    }
  }

  // Different partitions of topic "a", ascending.
  Numbers some_partitions(std::size_t count) {
    Numbers some;
    while (some.size() < count) {
      const auto one = static_cast<std::int32_t>(dice.below(rates().size()));
      if (std::ranges::count(some, one) == 0) some.push_back(one);
    }
    std::ranges::sort(some);
    return some;
  }

  void commit_every(std::int64_t interval) {
    commit_seconds_ = interval;
    for (offline::Member& member : group.members) member = new_member(member.id);
  }

  void join(std::int64_t at, const std::string& id) {
    add({at * 1000, Kind::join, new_member(id)});
  }
  void leave(std::int64_t at, const std::string& id) { add({at * 1000, Kind::leave, {id}}); }
  void hang() { add({onset * 1000, Kind::hang, {group.members[victim].id}}); }
  void set_speed(std::int64_t at, std::size_t member, double speed) {
    add({at * 1000, Kind::speed, {.id = group.members[member].id, .speed = speed}});
  }
  // Every `gap` one member stops, and its successor starts 10 s later.
  void restart_all(std::int64_t gap) {
    std::int64_t at = 30;
    for (std::size_t m = 0; m < group.members.size(); ++m, at += gap) {
      leave(at, group.members[m].id);
      join(at + 10, "n" + std::to_string(m));
    }
  }

  // These are about topic "a", where no partitions mean all. A value is a partition's first rate
  // times `factor`, plus `more`.
  void change(std::int64_t at, Kind kind, const Numbers& partitions, double factor,
              double more = 0) {
    offline::TimedEvent event{at * 1000, kind, {}, "a", partitions};
    std::vector<double> values;
    event.each_partition(group.topics.at("a").size, [&](std::uint32_t partition, double) {
      const double value = rates()[partition] * factor + more;
      values.push_back(kind == Kind::backlog ? std::floor(value + 1e-6) : rounded(value));
    });
    if (std::ranges::min(values) == std::ranges::max(values)) values.resize(1);
    event.values = std::move(values);
    add(std::move(event));
  }
  void block(std::size_t count, offline::Block what) {
    const Numbers& blocked = group.topics.at("a").ignored = some_partitions(count);
    add({onset * 1000, Kind::block, {}, "a", blocked, {}, what});
    if (what == offline::Block::partition) change(onset, Kind::backlog, blocked, 600);
  }

  offline::Group finish() {
    for (auto& [name, its] : group.topics) {
      std::ranges::transform(its.produce_rates, its.produce_rates.begin(), rounded);
    }
    std::ranges::stable_sort(group.events, {}, &offline::TimedEvent::at_ms);
    if (!starts_even) return std::move(group);
    const std::size_t count = group.members.size();
    deal([&](const std::string& name, std::uint32_t partition, std::size_t owner) {
      const auto number = static_cast<std::int32_t>(partition);
      group.members[owner].holds.assigned[name].push_back(number);
      if (!group.topics.at(name).stateful) return;
      const std::size_t other = (owner + 1 + partition / count % (count - 1)) % count;
      group.members[other].holds.standby[name].push_back(number);
    });
    return std::move(group);
  }

  offline::Group group;
  Dice dice;
  std::int64_t seconds;
  std::size_t victim = 0;  // a member
  bool starts_even = true;

 private:
  static double rounded(double value) { return std::round(value * 1000) / 1000; }

  offline::Member new_member(const std::string& id) {
    const std::int64_t phase = dice.below(static_cast<std::size_t>(2 * commit_seconds_));
    return {.id = id,
            .speed = 1,
            .commit_interval_ms = commit_seconds_ * 1000,
            .phase_ms = phase * 500};
  }
  void add(offline::TimedEvent event) {
    if (event.at_ms < seconds * 1000) group.events.push_back(std::move(event));
  }

  std::int64_t commit_seconds_ = 0;
};

namespace {

using Draft = WorkloadDraft;
constexpr double third = 0.3333;

void shape_moving(Draft& w) {
  w.topic("a", 24, 1.6);
  for (std::int64_t at = 0; at < w.seconds; at += 75) {
    const Draft::Numbers hot = w.some_partitions(3);
    w.change(at, Draft::Kind::rates, hot, 1, 0.45 * 50);
    w.change(at + 75, Draft::Kind::rates, hot, 1);
  }
}

void shape_bursts(Draft& w) {
  w.topic("a", 24, 2.4 / 4);
  for (std::int32_t partition = 0; partition < 24; ++partition) {
    for (std::int64_t at = -std::int64_t{w.dice.below(60)}; at < w.seconds; at += 60) {
      if (at + 5 <= 0) continue;
      w.change(std::max<std::int64_t>(at, 0), Draft::Kind::rates, {partition}, 37);
      w.change(at + 5, Draft::Kind::rates, {partition}, 1);
    }
  }
}

void shape_backlog_one(Draft& w) {
  w.topic("a", 24, 2.4);
  Draft::Numbers own;
  w.deal([&](const std::string&, std::uint32_t partition, std::size_t owner) {
    if (owner == w.victim) own.push_back(static_cast<std::int32_t>(partition));
  });
  w.change(Draft::onset, Draft::Kind::backlog, own, 240);
}

void shape_scale(Draft& w) {
  w.topic("a", 24, 2.6, 20, 0.5);
  w.change(Draft::onset, Draft::Kind::rates, {}, 2);
  w.change(170, Draft::Kind::rates, {}, 1);
  for (std::int64_t n = 0; n < 4; ++n) {
    w.join(50 + 2 * n, "n" + std::to_string(n));
    w.leave(210 + 2 * n, "n" + std::to_string(n));
  }
}

void shape_wandering(Draft& w) {
  w.topic("a", 24, 2.4);
  w.set_speed(Draft::onset, w.victim, third);
  w.set_speed(140, w.victim, 1);
  w.set_speed(140, w.victim == 0 ? 1 : 0, third);
}

void shape_streams_costs(Draft& w) {
  w.rates("0") = {60, 12, 12, 12, 12, 12};
  w.group.topics["0"].cost_ms = 0.1;
  std::ranges::fill(w.rates("1"), 1.75);
  w.group.topics["1"].cost_ms = 200;
}

constexpr std::array all_workloads{
    Workload{"even", "Four equal members read 24 equal partitions, and are 70 % busy.",
             [](Draft&) {}},
    Workload{"skew", "Uneven keys overload one member.", [](Draft& w) { w.skew({"a"}, 24, 2.8); }},
    Workload{"slow", "One member becomes three times slower.",
             [](Draft& w) {
               w.topic("a", 24, 2.4);
               w.set_speed(Draft::onset, w.victim, third);
             }},
    Workload{"costs", "One topic has many cheap records, and one has few that cost 50 times more.",
             [](Draft& w) {
               w.topic("a", std::array{2U, 3U, 6U}.at(w.dice.below(3)), 0.3, 2, 0.3);
               w.topic("b", 12, 2.5, 100);
             }},
    Workload{"costs-fresh", "Two such topics start without an assignment.",
             [](Draft& w) {
               w.topic("a", 12, 0.3, 2, 0.7);
               w.topic("b", 12, 2.5, 100);
               w.starts_even = false;
             }},
    Workload{"moving", "Three other partitions are hot every 75 s.", shape_moving},
    Workload{"bursts", "Each partition gets most of its records in 5 s of every minute.",
             shape_bursts},
    Workload{"poison", "A bad record blocks one partition, whose owner works on the others.",
             [](Draft& w) {
               w.topic("a", 24, 3.2);
               w.block(1, offline::Block::partition);
             }},
    Workload{"poison-two", "Bad records block two partitions.",
             [](Draft& w) { w.block(2, offline::Block::partition); }},
    Workload{"poison-retry",
             "Whoever owns a bad record retries it for ever, and does nothing else.",
             [](Draft& w) {
               w.topic("a", 24, 2.4);
               w.block(1, offline::Block::owner);
             }},
    Workload{"stopped", "One member still polls, but its worker has died.",
             [](Draft& w) {
               w.topic("a", 24, 2.4);
               w.set_speed(Draft::onset, w.victim, 0);
             }},
    Workload{"hung", "One member no longer polls, so it cannot give anything up.",
             [](Draft& w) {
               w.topic("a", 24, 2.4);
               w.hang();
             }},
    Workload{"backlog", "Every partition gets two minutes' records at once.",
             [](Draft& w) {
               w.topic("a", 24, 2.4, 20, 0.2);
               w.change(Draft::onset, Draft::Kind::backlog, {}, 120);
             }},
    Workload{"backlog-one", "The partitions of one member get four minutes' records at once.",
             shape_backlog_one},
    Workload{"overload", "The group gets 125 % of what it can do.",
             [](Draft& w) { w.topic("a", 24, 5, 20, 0.2); }},
    Workload{"scale", "Traffic doubles, four members join, and they leave after it has fallen.",
             shape_scale},
    Workload{"rolling", "Every 30 s one member stops, and its successor starts 10 s later.",
             [](Draft& w) {
               w.topic("a", 24, 2.6, 20, 0.5);
               w.restart_all(30);
             }},
    Workload{"commits", "The members of a healthy group commit once a minute.",
             [](Draft& w) { w.commit_every(60); }},
    Workload{"transactions", "One of two topics is written in transactions of 30 s.",
             [](Draft& w) {
               w.topic("a", 18, 1.8);
               w.topic("tx", 6, 0.8);
               w.group.topics["tx"].transaction_ms = 30'000;
             }},
    Workload{"wandering", "One member is slow for two minutes and recovers. Then another is.",
             shape_wandering},
    Workload{"giant", "One partition alone needs more than a member.",
             [](Draft& w) {
               w.topic("a", 24, 1.8);
               const Draft::Numbers& giant = w.group.topics["a"].ignored = w.some_partitions(1);
               w.rates()[static_cast<std::size_t>(giant[0])] = 1.2 * 50;
             }},
    Workload{"joined", "Two co-partitioned topics have uneven keys.",
             [](Draft& w) {
               w.skew({"a", "b"}, 12, 2.8);
               w.group.options[co_partitioned_option] = "true";
             }},
    Workload{"streams-even", "Three instances run 12 equal stateful tasks, with one standby each.",
             [](Draft&) {}},
    Workload{"streams-costs",
             "One sub-topology has many cheap records, and one has few that cost much.",
             shape_streams_costs},
    Workload{"streams-skew", "The tasks of one instance need 125 % of its time.",
             [](Draft& w) {
               w.deal([&](const std::string& name, std::uint32_t task, std::size_t owner) {
                 w.rates(name)[task] = owner == w.victim ? 7.8 : 2.6;
               });
             }},
    Workload{"streams-slow", "One instance is three times slower.",
             [](Draft& w) { w.group.members[w.victim].speed = third; }},
    Workload{"streams-rolling",
             "Every 60 s one instance stops, and its successor starts 10 s later without state.",
             [](Draft& w) { w.restart_all(60); }},
};

}  // namespace

offline::Group Workload::generate(std::uint64_t seed, std::uint32_t seconds) const {
  WorkloadDraft draft(*this, seed, seconds);
  shape(draft);
  return draft.finish();
}

offline::GroupType Workload::type() const {
  return std::string_view(name).starts_with("streams-") ? offline::GroupType::streams
                                                        : offline::GroupType::consumer;
}

std::span<const Workload> named_workloads() { return all_workloads; }

}  // namespace muster::host::simulation
