#include "author/simulation/workloads.hpp"

#include "author/simulation/workload_draft.hpp"
#include "config/muster_apis.hpp"

#include <algorithm>
#include <array>

namespace muster::host::simulation {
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
    Workload{"surge", "Every 30 s a successor starts, and one member stops 10 s later.",
             [](Draft& w) {
               w.topic("a", 24, 2.6, 20, 0.5);
               w.restart_all(30, -10);
             }},
    Workload{"cold-start", "The same, but each successor is three times slower for 30 s.",
             [](Draft& w) {
               w.topic("a", 24, 2.4);
               w.model.cold = {3, 30'000};
               w.restart_all(30, -10);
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
    Workload{"random", "The seed draws a group, how its members work, and up to three troubles.",
             shape_random},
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
