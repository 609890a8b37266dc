// Balances the network topic -> subscription -> host -> sink, one layer of arcs at a time. Members
// with the same subscription are interchangeable, so one arc stands for all of them, and the
// network is no larger than the view. The prices of each optimum narrow the bounds for the next
// layer.
#include "bounds.hpp"

#include <muster/sdk/partition_assignor.hpp>

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <ranges>
#include <span>
#include <utility>
#include <vector>

#include "grouping.hpp"

namespace muster::spread {
namespace {

// An arc's parameter is the number of members that it stands for, and its bounds are those of each.
class Balancer : public Flow<Balancer> {
 public:
  Balancer(const sdk::PartitionView& view, const Grouping& subscriptions, const Grouping& hosts)
      : view_(view),
        subscriptions_(subscriptions),
        hosts_(hosts),
        first_subscription_(view.topic_count()),
        first_host_(first_subscription_ + subscriptions.count()),
        sink_(first_host_ + hosts.count()) {
    nodes.resize(sink_ + 1);
  }

  Bounds run() {
    add_topic_arcs();
    const std::size_t first_member_arc = arcs.size();
    add_member_arcs();
    const std::size_t first_host_arc = arcs.size();
    for (std::uint32_t host = first_host_; host < sink_; ++host) {
      set_flow(arcs[add_arc(host, sink_, {0, INT32_MAX}, 1)], nodes[host].excess);
    }
    nodes[sink_].excess = 0;

    if (subscriptions_.count() == 1) {
      // Dealing out the partitions in turn reaches both balances at once.
      for (std::size_t a = 0; a < first_host_arc; ++a) {
        const bool of_topic = a < first_member_arc;
        arcs[a].bounds = of_topic ? even(arcs[a].flow) : even(total_);
      }
    } else {
      balance({first_subscription_, first_host_});
      balance({0, first_subscription_});
    }
    if (hosts_.count() == 1) {
      arcs.back().bounds = {total_, total_};
    } else {
      balance({first_host_, sink_});
    }

    for (std::size_t a = 0; a < first_member_arc; ++a) {
      bounds_.shares.push_back({arcs[a].to - first_subscription_, arcs[a].bounds});
    }
    for (const std::uint32_t a : arc_of_member_) bounds_.members.push_back(arcs[a].bounds);
    for (std::size_t a = first_host_arc; a < arcs.size(); ++a) {
      bounds_.hosts.push_back(arcs[a].bounds);
      bounds_.example_loads.push_back(arcs[a].flow);
    }
    return std::move(bounds_);
  }

 private:
  friend Flow;

  // The arcs whose tails are the nodes first .. end.
  struct Layer {
    std::uint32_t first = 0;
    std::uint32_t end = 0;

    bool has(const Arc& arc) const { return arc.from >= first && arc.from < end; }
  };

  Range even(std::int32_t partitions) const {
    const auto members = static_cast<std::int32_t>(view_.member_count());
    return {partitions / members, (partitions + members - 1) / members};
  }

  void add_topic_arcs() {
    const auto first = view_.topic_first();
    const auto each_pair = [&](const auto& visit) {
      for (std::uint32_t s = 0; s < subscriptions_.count(); ++s) {
        if (subscriptions_.size(s) == 0) continue;
        for (const std::uint32_t topic : view_.subscription(s)) {
          if (first[topic + 1] > first[topic]) visit(topic, s);
        }
      }
    };
    auto& starts = bounds_.first_share;
    starts.resize(view_.topic_count() + 1);
    each_pair([&](std::uint32_t topic, std::uint32_t /*s*/) { ++starts[topic + 1]; });
    std::partial_sum(starts.begin(), starts.end(), starts.begin());
    std::vector<std::uint32_t> subscribed(starts.back());
    std::vector<std::uint32_t> next = starts;
    each_pair([&](std::uint32_t topic, std::uint32_t s) { subscribed[next[topic]++] = s; });

    std::vector<std::pair<std::uint32_t, std::uint32_t>> by_choice;  // subscribers, topic
    arcs.reserve(subscribed.size() + view_.member_count() + hosts_.count());
    for (std::uint32_t topic = 0; topic < view_.topic_count(); ++topic) {
      if (starts[topic] == starts[topic + 1]) continue;
      by_choice.emplace_back(0, topic);
      for (std::uint32_t i = starts[topic]; i < starts[topic + 1]; ++i) {
        const auto members = static_cast<std::int32_t>(subscriptions_.size(subscribed[i]));
        add_arc(topic, first_subscription_ + subscribed[i], {0, INT32_MAX}, members);
        by_choice.back().first += members;
      }
      nodes[topic].excess = static_cast<std::int32_t>(first[topic + 1] - first[topic]);
      total_ += nodes[topic].excess;
    }
    if (subscriptions_.count() > 1) std::ranges::sort(by_choice);
    for (const auto& [subscribers, topic] : by_choice) {
      fill_lowest(std::span(arcs).subspan(starts[topic], starts[topic + 1] - starts[topic]));
    }
  }

  // Gives a topic's partitions to its least loaded subscribers, as a first guess.
  void fill_lowest(std::span<Arc> choices) {
    const Node& topic = nodes[choices.front().from];
    if (choices.size() == 1) return set_flow(choices.front(), topic.excess);
    const auto room = [&](const Arc& arc, std::int64_t level) {
      return std::max<std::int64_t>((level * arc.parameter) - nodes[arc.to].excess, 0);
    };
    const auto fits = [&](std::int64_t level) {
      std::int64_t sum = 0;
      for (const Arc& arc : choices) sum += room(arc, level);
      return sum <= topic.excess;
    };
    std::int64_t end = 1;
    while (fits(end)) end *= 2;
    const std::int64_t level =
        *std::ranges::partition_point(std::views::iota(end / 2, end + 1), fits) - 1;
    for (const std::int64_t up_to : {level, level + 1}) {
      for (Arc& arc : choices) {
        const auto more = std::min<std::int64_t>(room(arc, up_to), topic.excess);
        set_flow(arc, arc.flow + static_cast<std::int32_t>(more));
      }
    }
  }

  void add_member_arcs() {
    arc_of_member_.resize(view_.member_count());
    std::vector<std::uint32_t> arc_to_host(hosts_.count(), none);
    for (std::uint32_t s = 0; s < subscriptions_.count(); ++s) {
      const std::uint32_t node = first_subscription_ + s;
      for (const std::uint32_t member : subscriptions_.members(s)) {
        std::uint32_t& arc = arc_to_host[hosts_.of(member)];
        if (arc == none || arcs[arc].from != node) {
          arc = add_arc(node, first_host_ + hosts_.of(member), {0, INT32_MAX}, 0);
        }
        ++arcs[arc].parameter;
        arc_of_member_[member] = arc;
      }
      deal(node);
    }
  }

  // Passes a subscription's load on to its hosts in proportion to members. Each node rounds
  // differently, so that the remainders do not pile up at the same arcs.
  void deal(std::uint32_t node) {
    std::int64_t members = 0;
    for (std::uint32_t a = nodes[node].first_out; a != none; a = arcs[a].next_out) {
      members += arcs[a].parameter;
    }
    if (members == 0) return;
    std::int64_t carry = (std::int64_t{node} * 2654435761) % members;
    for (std::uint32_t a = nodes[node].first_out; a != none; a = arcs[a].next_out) {
      carry += std::int64_t{nodes[node].excess} * arcs[a].parameter;
      arcs[a].flow = static_cast<std::int32_t>(carry / members);
      nodes[arcs[a].to].excess += arcs[a].flow;
      carry %= members;
    }
    nodes[node].excess = 0;
  }

  // In the layer, a member's partition number n costs n / step_, and all other arcs are free. The
  // flow is optimal for a step above all counts, and each halving needs only a small correction.
  void balance(Layer layer) {
    layer_ = layer;
    unlink_fixed_arcs();
    std::uint32_t most = 1;
    for (const Arc& arc : arcs) {
      if (!layer.has(arc)) continue;
      most = std::max<std::uint32_t>(most, (arc.flow + arc.parameter - 1) / arc.parameter);
    }
    for (step_ = std::bit_ceil(most); step_ > 1;) {
      step_ /= 2;
      for (Node& node : nodes) node.price *= 2;
      solve();
    }
    for (Arc& arc : arcs) arc.bounds = range_of_each(arc);
    for (Node& node : nodes) node.price = 0;
  }

  Range range_of_each(const Arc& arc) const {
    const std::int64_t gain = tension(arc);
    const auto [low, high] = arc.bounds;
    if (!layer_.has(arc)) return {gain > 0 ? high : low, gain < 0 ? low : high};
    return {static_cast<std::int32_t>(std::clamp<std::int64_t>(gain * step_, low, high)),
            static_cast<std::int32_t>(std::clamp<std::int64_t>((gain + 1) * step_, low, high))};
  }

  Range range(const Arc& arc) const {
    const auto of_all = [&](std::int64_t each) {
      return static_cast<std::int32_t>(std::min<std::int64_t>(each * arc.parameter, INT32_MAX));
    };
    const Range each = range_of_each(arc);
    return {of_all(each.low), of_all(each.high)};
  }

  std::int64_t cost_of(const Arc& arc, std::int64_t unit) const {
    if (unit <= std::int64_t{arc.bounds.low} * arc.parameter) return -forbidden;
    if (unit > std::int64_t{arc.bounds.high} * arc.parameter) return forbidden;
    return layer_.has(arc) ? (unit - 1) / (arc.parameter * step_) : 0;
  }

  const sdk::PartitionView& view_;
  const Grouping& subscriptions_;
  const Grouping& hosts_;
  std::uint32_t first_subscription_;  // the topics are the nodes before it
  std::uint32_t first_host_;
  std::uint32_t sink_;
  std::int32_t total_ = 0;
  std::vector<std::uint32_t> arc_of_member_;
  Layer layer_;
  std::int64_t step_ = 1;
  Bounds bounds_;
};

}  // namespace

Bounds find_bounds(const sdk::PartitionView& view, const Grouping& subscriptions,
                   const Grouping& hosts) {
  return Balancer(view, subscriptions, hosts).run();
}

}  // namespace muster::spread
