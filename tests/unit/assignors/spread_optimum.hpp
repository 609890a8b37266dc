// What the spread assignor minimizes, and an exact solver that shares no code with it. The solver
// lists every possible arc and sends one partition at a time along a cheapest path.
#pragma once

#include <muster/abi/partition_assignor.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "group.hpp"

namespace muster::assignors {

// In the order of their priority.
enum Criterion : std::uint8_t { in_total, per_topic, over_hosts, misplaced, moves, criteria };
using Score = std::array<std::int64_t, criteria>;

// `misplaced` counts the partitions by which hosts miss their parts of topics, or with `racks`, the
// partitions whose owner is in none of their racks.
class SpreadModel {
 public:
  SpreadModel(const Group& group, bool racks) : group_(group), racks_(racks) {
    std::map<std::string, std::uint32_t> numbers;
    for (const Member& member : group.members) {
      host_.push_back(numbers.try_emplace(member.host, numbers.size()).first->second);
    }
    hosts_ = numbers.size();
    if (hosts_ == host_.size()) {
      hosts_ = 1;
      std::ranges::fill(host_, 0);
    }
    for (std::uint32_t t = 0; t < group.topics.size(); ++t) {
      topic_.insert(topic_.end(), group.topics[t], t);
    }
  }

  Score score(const Owners& owners) const {
    Score score{};
    std::vector<std::int64_t> by_member(host_.size());
    std::vector<std::int64_t> by_host(hosts_);
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::int64_t> cells, sites;
    for (std::size_t p = 0; p < owners.size(); ++p) {
      const std::uint32_t m = owners[p];
      if (m == MUSTER_NONE) continue;
      score[in_total] += square_step(by_member[m]++);
      score[per_topic] += square_step(cells[{topic_[p], m}]++);
      score[over_hosts] += square_step(by_host[host_[m]]++);
      score[misplaced] += racks_ ? remoteness(p, m)
                                 : part_step(topic_[p], host_[m], sites[{topic_[p], host_[m]}]++);
      score[moves] += group_.current[p] == m ? 0 : 1;
    }
    return score;
  }

  Score optimum() {
    const std::size_t sink = add_node();
    const std::size_t first_host = add_node(hosts_);
    const std::size_t first_member = add_node(host_.size());
    for (std::size_t h = 0; h < hosts_; ++h) add_arc(first_host + h, sink, squares(over_hosts));
    for (std::size_t m = 0; m < host_.size(); ++m) {
      add_arc(first_member + m, first_host + host_[m], squares(in_total));
    }
    std::vector<std::size_t> source(topic_.size());  // by partition; 0 if it has no subscriber
    for (std::uint32_t t = 0; t < group_.topics.size(); ++t) add_topic(t, first_member, source);
    Score total{};
    for (const std::size_t node : source) {
      if (node != 0) total = sum(total, send(node, sink));
    }
    return total;
  }

 private:
  using Cost = std::function<Score(std::int64_t)>;  // of one more unit, given the flow so far
  struct Arc {
    std::size_t from = 0;
    std::size_t to = 0;
    Cost cost;
    std::int64_t flow = 0;
  };

  static std::int64_t square_step(std::int64_t count) { return (2 * count) + 1; }
  static Score only(Criterion criterion, std::int64_t value) {
    Score score{};
    score[criterion] = value;
    return score;
  }
  static Cost squares(Criterion criterion) {
    return [criterion](std::int64_t flow) { return only(criterion, square_step(flow)); };
  }
  static Score sum(Score a, const Score& b, std::int64_t sign = 1) {
    for (std::size_t i = 0; i < a.size(); ++i) a[i] += sign * b[i];
    return a;
  }

  std::int64_t remoteness(std::size_t partition, std::uint32_t member) const {
    const auto is_near = [&](std::uint32_t rack) {
      return rack_name(rack) == group_.members[member].rack;
    };
    return std::ranges::any_of(group_.racks[partition], is_near) ? 0 : 1;
  }

  // -1 if one more partition brings the host closer to its part of the topic, 1 if further away.
  std::int64_t part_step(std::uint32_t topic, std::uint32_t host, std::int64_t count) const {
    std::int64_t here = 0;
    std::int64_t all = 0;
    for (std::uint32_t m = 0; m < host_.size(); ++m) {
      if (!group_.is_subscribed(m, topic)) continue;
      ++all;
      here += host_[m] == host ? 1 : 0;
    }
    if ((count + 1) * all <= here * group_.topics[topic]) return -1;
    return count * all < here * group_.topics[topic] ? 0 : 1;
  }

  std::size_t add_node(std::size_t count = 1) { return std::exchange(nodes_, nodes_ + count); }
  void add_arc(std::size_t from, std::size_t to, Cost cost) {
    arcs_.push_back({from, to, std::move(cost)});
  }

  void add_topic(std::uint32_t t, std::size_t first_member, std::vector<std::size_t>& source) {
    const std::size_t first = std::ranges::find(topic_, t) - topic_.begin();
    const std::size_t start = add_node(racks_ ? group_.topics[t] : 1);
    std::map<std::uint32_t, std::size_t> sites;
    for (std::uint32_t m = 0; m < host_.size(); ++m) {
      if (!group_.is_subscribed(m, t)) continue;
      const std::size_t cell = add_node();
      add_arc(cell, first_member + m, squares(per_topic));
      std::int64_t owned = 0;
      for (std::size_t p = first; p < first + group_.topics[t]; ++p) {
        source[p] = racks_ ? start + p - first : start;
        const std::int64_t stays = group_.current[p] == m ? 1 : 0;
        owned += stays;
        if (!racks_) continue;
        const Score cost = sum(only(misplaced, remoteness(p, m)), only(moves, 1 - stays));
        add_arc(source[p], cell, [cost](std::int64_t /*flow*/) { return cost; });
      }
      if (racks_) continue;
      const std::uint32_t host = host_[m];
      if (!sites.contains(host)) {
        sites[host] = add_node();
        add_arc(start, sites[host], [this, t, host](std::int64_t flow) {
          return only(misplaced, part_step(t, host, flow));
        });
      }
      add_arc(sites[host], cell,
              [owned](std::int64_t flow) { return only(moves, flow < owned ? 0 : 1); });
    }
  }

  // Bellman-Ford. Returns the cost of the path.
  Score send(std::size_t source, std::size_t sink) {
    struct Move {
      std::size_t from, to;
      Score cost;
      std::int64_t* flow;
      std::int64_t change;
    };
    std::vector<Move> possible;
    for (Arc& arc : arcs_) {
      possible.push_back({arc.from, arc.to, arc.cost(arc.flow), &arc.flow, 1});
      if (arc.flow == 0) continue;
      possible.push_back({arc.to, arc.from, sum({}, arc.cost(arc.flow - 1), -1), &arc.flow, -1});
    }
    std::ranges::reverse(possible);
    std::vector<Score> distance(nodes_);
    std::vector<const Move*> last(nodes_);
    for (bool changed = true; std::exchange(changed, false);) {
      for (const Move& move : possible) {
        if (move.to == source || (move.from != source && last[move.from] == nullptr)) continue;
        const Score through = sum(distance[move.from], move.cost);
        if (last[move.to] != nullptr && through >= distance[move.to]) continue;
        distance[move.to] = through;
        last[move.to] = &move;
        changed = true;
      }
    }
    for (std::size_t node = sink; node != source; node = last[node]->from) {
      *last[node]->flow += last[node]->change;
    }
    return distance[sink];
  }

  const Group& group_;
  bool racks_;
  std::vector<std::uint32_t> host_;   // by member
  std::vector<std::uint32_t> topic_;  // by partition
  std::size_t hosts_ = 0;
  std::size_t nodes_ = 0;
  std::vector<Arc> arcs_;
};

}  // namespace muster::assignors
