// How each topic or sub-topology is spread over the members, and whether an assignment piles one
// onto few of them. It never adds up records of different topics, whose costs may differ. [pure]
#pragma once

#include <base/busiest.hpp>

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace muster::base {

// The fewest and the most partitions of a topic that one of its subscribers has.
struct PerMember {
  std::int32_t least = 0;
  std::int32_t most = 0;
};

struct TopicBalance {
  std::string name;
  std::int32_t partitions = 0;
  std::int32_t subscribers = 0;
  PerMember before{};
  PerMember after{};
  Peak rate_percent{};  // the busiest member's share of the topic's produce rate
  bool is_piled = false;
};

struct TopicBalances {
  static constexpr std::size_t max_listed = 100;

  std::vector<TopicBalance> worst;  // first
  std::int32_t count = -1;          // of all topics; -1 if it is unknown
  std::int32_t piled = 0;
};

// One topic's part of an assignment.
struct TopicSpread {
  PerMember counts{};
  std::int32_t fair = 0;  // the most that a member has if the counts are even
  double rate = -1;       // of the busiest member; negative unless all rates are known
  double rate_share = -1;
};

inline std::int32_t fair_count(std::int32_t partitions, std::int32_t subscribers) {
  return 1 + (partitions - 1) / std::max(subscribers, 1);
}

// `held` has a member and a rate for each partition that a member has.
inline TopicSpread spread_of(std::vector<std::pair<std::uint32_t, double>> held,
                             std::int32_t subscribers) {
  if (held.empty()) return {};
  std::ranges::sort(held);
  const auto size = static_cast<std::int32_t>(held.size());
  TopicSpread spread{{size, 0}, fair_count(size, subscribers)};
  std::int32_t holders = 0;
  double total = 0;
  for (auto at = held.begin(); at != held.end(); ++holders) {
    std::int32_t count = 0;
    double rate = 0;
    for (const std::uint32_t member = at->first; at != held.end() && at->first == member; ++at) {
      ++count;
      rate += at->second;
    }
    spread.counts = {std::min(spread.counts.least, count), std::max(spread.counts.most, count)};
    spread.rate = std::max(spread.rate, rate);
    total += rate;
  }
  if (holders < subscribers) spread.counts.least = 0;
  const bool is_known = total > 0 && std::isfinite(total) &&
                        std::ranges::all_of(held, [](const auto& one) { return one.second >= 0; });
  if (is_known) spread.rate_share = spread.rate / total;
  if (!is_known) spread.rate = -1;
  return spread;
}

// A topic is piled if it is worse than before, and a member gets half as much again as it should.
inline bool is_piled(const TopicSpread& before, const TopicSpread& after,
                     std::int32_t subscribers) {
  constexpr double too_much = 1.5;
  constexpr double about_even = 1.25;
  const double times_even = after.rate_share * subscribers;
  if (after.rate_share >= 0) {
    // Uneven counts are right if they even out the topic's rate.
    if (times_even < about_even || after.rate_share < before.rate_share) return false;
    // A rate may rest on one second's records, so the rise must exceed three standard deviations.
    if (before.rate >= 0 && times_even >= too_much &&
        after.rate_share >= too_much * before.rate_share &&
        after.rate - before.rate >= 3 * std::sqrt(after.rate)) {
      return true;
    }
  }
  const std::int32_t most = after.counts.most;
  return most > before.counts.most && most >= after.fair + 2 && most >= too_much * after.fair;
}

// By topic, for a muster_partition_assignor_view or a muster_task_assignor_view.
std::vector<std::int32_t> subscriber_counts(const auto& view) {
  std::vector<std::int32_t> counts;
  if constexpr (requires { view.subtopology_count; }) {
    std::vector<std::int32_t> members(view.topology_count);
    for (const std::uint32_t row : std::span(view.member_topology, view.member_count))
      ++members[row];
    counts.resize(view.subtopology_count);
    for (std::size_t cell = 0; cell < members.size() * counts.size(); ++cell) {
      if (view.topology_runs[cell] != 0)
        counts[cell % counts.size()] += members[cell / counts.size()];
    }
  } else {
    std::vector<std::int32_t> members(view.subscription_count);
    for (const std::uint32_t row : std::span(view.member_subscription, view.member_count))
      ++members[row];
    counts.resize(view.topic_count);
    for (std::size_t row = 0; row < members.size(); ++row) {
      for (auto at = view.subscription_first[row]; at < view.subscription_first[row + 1]; ++at)
        counts[view.subscription_topics[at]] += members[row];
    }
  }
  return counts;
}

// `topics` have their names, partitions and subscribers, in the order in which the partitions are
// numbered. The other arguments are those of busiest_of().
TopicBalances balances_of(std::vector<TopicBalance> topics, const auto& loads,
                          std::span<const Holding> before, std::span<const Holding> after) {
  std::vector<std::uint32_t> topic_of;  // by partition
  for (std::uint32_t topic = 0; topic < topics.size(); ++topic)
    topic_of.insert(topic_of.end(), static_cast<std::size_t>(topics[topic].partitions), topic);
  const auto by_topic = [&](std::span<const Holding> holdings) {
    std::vector<std::uint32_t> sharers(topic_of.size());
    for (const auto& [unit, member] : holdings) ++sharers[unit];
    std::vector<std::vector<std::pair<std::uint32_t, double>>> held(topics.size());
    for (const auto& [unit, member] : holdings) {
      const double rate = loads.empty() ? -1 : loads[unit].produce_rate / sharers[unit];
      held[topic_of[unit]].emplace_back(member, rate);
    }
    return held;
  };
  auto held_before = by_topic(before);
  auto held_after = by_topic(after);
  TopicBalances out{{}, static_cast<std::int32_t>(topics.size())};
  std::vector<std::tuple<bool, double, std::size_t>> order;
  for (std::size_t index = 0; index < topics.size(); ++index) {
    TopicBalance& topic = topics[index];
    const TopicSpread was = spread_of(std::move(held_before[index]), topic.subscribers);
    const TopicSpread is = spread_of(std::move(held_after[index]), topic.subscribers);
    const auto percent = [](double share) { return share < 0 ? -1 : std::round(100 * share); };
    topic.before = was.counts;
    topic.after = is.counts;
    topic.rate_percent = {percent(was.rate_share), percent(is.rate_share)};
    topic.is_piled = is_piled(was, is, topic.subscribers);
    out.piled += topic.is_piled ? 1 : 0;
    const double times_even =
        std::max(is.counts.most / std::max<double>(is.fair, 1),
                 is.rate_share * std::min(topic.subscribers, topic.partitions));
    order.emplace_back(!topic.is_piled, -times_even, index);
  }
  std::ranges::sort(order);
  order.resize(std::min(order.size(), TopicBalances::max_listed));
  for (const auto& entry : order) out.worst.push_back(std::move(topics[std::get<2>(entry)]));
  return out;
}

// The figures of Busiest add up a member's topics. This is what they then assume, or empty.
inline std::string assumption_of(const Busiest& busiest, std::int64_t topic_count) {
  return busiest.is_known() && topic_count != 1 ? "all topics' records cost the same" : "";
}

inline std::string busiest_text(const Busiest& busiest, std::int64_t topic_count) {
  const std::string assumption = assumption_of(busiest, topic_count);
  return busiest_text(busiest) + (assumption.empty() ? "" : ", if " + assumption);
}

// "0 to 9 (before: 3)"
inline std::string per_member_text(const TopicBalance& topic) {
  const auto text = [](const PerMember& of) {
    return std::to_string(of.least) + (of.least == of.most ? "" : " to " + std::to_string(of.most));
  };
  return text(topic.after) + " (before: " + text(topic.before) + ")";
}

// Empty unless a topic is piled.
inline std::string piling_warning(const TopicBalances& balances, bool of_tasks) {
  if (balances.piled == 0) return {};
  const TopicBalance& topic = balances.worst.front();
  const std::string kind = of_tasks ? "sub-topology" : "topic";
  std::string text = "the assignment piles " + kind + " '" + topic.name +
                     "' onto few members: one of " + std::to_string(topic.subscribers) + " gets ";
  if (topic.after.most > topic.before.most) {
    text += std::to_string(topic.after.most) + " of its " + std::to_string(topic.partitions) +
            (of_tasks ? " tasks" : " partitions") +
            " (before: " + std::to_string(topic.before.most) + ")";
  } else {
    text += peak_text(topic.rate_percent, "%") + " of its rate";
  }
  if (balances.piled > 1) text += ", and it piles " + std::to_string(balances.piled - 1) + " more";
  return text;
}

}  // namespace muster::base
