// The steps from which the named workloads are made.
#pragma once

#include "author/simulation/dice.hpp"
#include "author/simulation/workloads.hpp"

#include <algorithm>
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

  // They are like `model`, as are those that join later, but only those start cold.
  void set_members(std::size_t count) {
    group.members.clear();
    while (group.members.size() < count) {
      group.members.push_back(new_member("m" + std::to_string(group.members.size())));
      group.members.back().cold = {};
    }
  }

  void join(std::int64_t at, const std::string& id) {
    add({at * 1000, Kind::join, new_member(id)});
  }
  void leave(std::int64_t at, const std::string& id) { add({at * 1000, Kind::leave, {id}}); }
  void hang() { add({onset * 1000, Kind::hang, {group.members[victim].id}}); }
  void set_speed(std::int64_t at, std::size_t member, double speed) {
    add({at * 1000, Kind::speed, {.id = group.members[member].id, .speed = speed}});
  }
  // Every `gap` a quarter of the members stop, and their successors start `delay` later. With a
  // negative delay, the successors start first.
  void restart_all(std::int64_t gap, std::int64_t delay = 10, std::int64_t start = 30) {
    const std::size_t batch = std::max<std::size_t>(group.members.size() / 4, 1);
    for (std::size_t m = 0; m < group.members.size(); ++m) {
      const std::int64_t at = start + gap * static_cast<std::int64_t>(m / batch);
      leave(at + std::max<std::int64_t>(-delay, 0), group.members[m].id);
      join(at + std::max<std::int64_t>(delay, 0), "n" + std::to_string(m));
    }
  }
  // Without a value, the limit ends.
  void limit(std::int64_t at, std::vector<double> value = {}) {
    add({at * 1000, Kind::limit, {}, {}, {}, std::move(value)});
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

  void add(offline::TimedEvent event) {
    if (event.at_ms < seconds * 1000) group.events.push_back(std::move(event));
  }
  static double rounded(double value) { return std::round(value * 1000) / 1000; }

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
  offline::Member model{.id = {}, .speed = 1};
  Dice dice;
  std::int64_t seconds;
  std::size_t victim = 0;  // a member
  bool starts_even = true;

 private:
  offline::Member new_member(const std::string& id) {
    const std::int64_t phase = dice.below(static_cast<std::size_t>(2 * commit_seconds_));
    offline::Member member = model;
    member.id = id;
    member.commit_interval_ms = commit_seconds_ * 1000;
    member.phase_ms = phase * 500;
    return member;
  }

  std::int64_t commit_seconds_ = 0;
};

// Draws a group, the way in which its members work, and up to three troubles.
void shape_random(WorkloadDraft& draft);

}  // namespace muster::host::simulation
