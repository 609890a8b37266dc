// A minimum-cost flow solver for convex costs, by the primal-dual method.
//
// Every node has a price. The price difference along an arc, its tension, determines the range of
// flows that are optimal for that arc. A flow that is in range on all arcs and leaves no excess at
// any node has minimum cost. The solver routes excess within the ranges by Dinic's algorithm. When
// it is stuck, it lowers prices by Dijkstra's algorithm, which opens the cheapest paths.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <queue>
#include <span>
#include <stdexcept>
#include <tuple>
#include <vector>

namespace muster::pools {

inline constexpr std::uint32_t none = UINT32_MAX;

// The cost of a unit above an arc's bounds. One that is within its lower bound costs the negative.
inline constexpr std::int64_t forbidden = INT64_MAX / 2;

// Both ends are included.
struct Range {
  std::int32_t low = 0;
  std::int32_t high = 0;
};

struct Arc {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  Range bounds;
  std::int32_t parameter = 0;  // of the model's cost function
  std::int32_t flow = 0;
  std::uint32_t next_out = none;
};

// An arc as its head sees it. A search can pass over most without loading the arc.
struct Inlet {
  std::uint32_t from = 0;
  std::uint32_t arc = 0;
};

struct Node {
  std::int64_t price = 0;
  std::int32_t excess = 0;  // negative for a deficit
  // Twice the number of the search round that reached the node. It is 0 if none did, or if the node
  // leads to no deficit. Odd levels are for nodes that are added between two rounds.
  std::uint32_t level = 0;
  std::uint32_t first_out = none;
  std::uint32_t current_out = none;
  std::uint32_t first_in = 0;
  std::uint32_t in_count = 0;
  std::uint32_t ins_left = 0;
};

// `Model` derives from this class and defines the costs:
//   Range range(const Arc&) const;  // the optimal flows at the arc's tension
//   std::int64_t cost_of(const Arc&, std::int64_t unit) const;  // units count from 1
// A model with too many arcs to list can add them as they are needed, by hiding the hooks below.
template <class Model>
class Flow {
 protected:
  // Follows a search that found no deficit. Returns whether it added to the network.
  bool extend() { return false; }
  // Precedes each search.
  void on_search() {}
  void on_reached(std::uint32_t /*node*/) {}
  // The node is about to lose its level, because it leads to no deficit.
  void on_exhausted(std::uint32_t /*node*/) {}
  // Calls reach() for the heads of the node's unlisted arcs that have room.
  void reach_unlisted(std::uint32_t /*node*/) {}
  // May add an unlisted arc with room that leads to a higher level, directly behind `after`.
  void list_arc(std::uint32_t /*node*/, std::uint32_t /*after*/) {}

  // While prices are lowered, the node was reached at this distance. Calls offer() for its cheapest
  // unlisted arcs, or limit_distance().
  void offer_unlisted(std::uint32_t /*node*/, std::int64_t /*distance*/) {}
  // Calls reach() for the heads of the arcs that were offered with this distance and tag.
  void take_unlisted(std::uint32_t /*node*/, std::uint32_t /*tag*/) {}
  void on_new_prices() {}

  // Until lower_prices() ends, the price of a reached node includes its distance. So the distance
  // of an arc's other end is the arc's cost less its tension.
  void offer(std::int64_t distance, std::uint32_t node, std::uint32_t tag) {
    if (distance <= limit_) offers_.emplace(distance, node, tag);
  }
  void limit_distance(std::int64_t distance) { limit_ = std::min(limit_, distance); }

  // Inserts the arc into its tail's list behind `after`, or at the front if that is `none`.
  std::uint32_t add_arc(std::uint32_t from, std::uint32_t to, Range bounds, std::int32_t parameter,
                        std::uint32_t after = none) {
    const auto index = static_cast<std::uint32_t>(arcs.size());
    Arc& arc = arcs.emplace_back();
    arc.from = from;
    arc.to = to;
    arc.bounds = bounds;
    arc.parameter = parameter;
    link(index, after);
    return index;
  }

  void set_flow(Arc& arc, std::int32_t flow) {
    nodes[arc.from].excess -= flow - arc.flow;
    nodes[arc.to].excess += flow - arc.flow;
    arc.flow = flow;
  }

  // Takes the arcs whose bounds leave no choice out of the nodes' lists.
  void unlink_fixed_arcs() {
    inlets_.clear();
    for (Node& node : nodes) {
      node.first_out = none;
      node.first_in = node.in_count = 0;
    }
    for (std::uint32_t a = 0; a < arcs.size(); ++a) {
      if (arcs[a].bounds.low < arcs[a].bounds.high) link(a, none);
    }
  }

  std::span<const Inlet> inlets(std::uint32_t node) const {
    return {inlets_.data() + nodes[node].first_in, nodes[node].in_count};
  }
  std::uint32_t out_after(std::uint32_t node, std::uint32_t after) const {
    return after == none ? nodes[node].first_out : arcs[after].next_out;
  }
  std::int64_t tension(const Arc& arc) const { return nodes[arc.to].price - nodes[arc.from].price; }

  void reach(std::uint32_t index, std::uint32_t level) {
    Node& node = nodes[index];
    node.level = level;
    node.current_out = not_started;
    node.ins_left = node.in_count;
    deficit_reached_ -= std::min(node.excess, 0);
    reached_.push_back(index);
    model().on_reached(index);
  }

  // Finds a flow of minimum cost, starting from any flows and prices. There must be a feasible one.
  void solve() {
    if (!solve_if_feasible()) throw std::logic_error("the flow problem has no feasible solution");
  }

  bool solve_if_feasible() {
    for (Arc& arc : arcs) {
      const Range range = model().range(arc);
      set_flow(arc, std::clamp(arc.flow, range.low, range.high));
    }
    std::vector<std::uint32_t> sources;
    for (std::uint32_t node = 0; node < nodes.size(); ++node) {
      if (nodes[node].excess > 0) sources.push_back(node);
    }
    while (!sources.empty()) {
      if (search(sources)) {
        for (const std::uint32_t source : sources) drain(source);
        std::erase_if(sources, [&](std::uint32_t node) { return nodes[node].excess == 0; });
      } else if (!model().extend() && !lower_prices()) {
        return false;
      }
    }
    return true;
  }

  std::vector<Node> nodes;
  std::vector<Arc> arcs;

 private:
  static constexpr std::uint32_t not_started = none - 1;

  struct Step {
    std::uint32_t arc = none;
    std::uint32_t head = none;
    std::int32_t room = 0;
  };

  Model& model() { return static_cast<Model&>(*this); }
  std::int32_t room_forward(const Arc& arc) { return model().range(arc).high - arc.flow; }
  std::int32_t room_backward(const Arc& arc) { return arc.flow - model().range(arc).low; }

  void link(std::uint32_t index, std::uint32_t after) {
    Arc& arc = arcs[index];
    std::uint32_t& before = after == none ? nodes[arc.from].first_out : arcs[after].next_out;
    arc.next_out = before;
    before = index;
    Node& head = nodes[arc.to];
    if (head.in_count == 0) {
      head.first_in = static_cast<std::uint32_t>(inlets_.size());
      inlets_.emplace_back();
    } else if (std::has_single_bit(head.in_count)) {
      const auto first = static_cast<std::uint32_t>(inlets_.size());
      inlets_.resize(first + (std::size_t{2} * head.in_count));
      std::copy_n(inlets_.begin() + head.first_in, head.in_count, inlets_.begin() + first);
      head.first_in = first;
    }
    inlets_[head.first_in + head.in_count++] = {arc.from, index};
  }

  // Assigns levels breadth first, and returns whether it reached a deficit.
  bool search(std::span<const std::uint32_t> sources) {
    for (const std::uint32_t node : reached_) nodes[node].level = 0;
    reached_.clear();
    deficit_reached_ = 0;
    model().on_search();
    excess_ = 0;
    for (const std::uint32_t source : sources) {
      excess_ += nodes[source].excess;
      reach(source, 2);
    }
    for (std::size_t i = 0; i < reached_.size() && deficit_reached_ < excess_; ++i) {
      const std::uint32_t node = reached_[i];
      const std::uint32_t level = nodes[node].level + 2;
      for (std::uint32_t a = nodes[node].first_out; a != none; a = arcs[a].next_out) {
        if (nodes[arcs[a].to].level == 0 && room_forward(arcs[a]) > 0) reach(arcs[a].to, level);
      }
      for (const auto [from, a] : inlets(node)) {
        if (nodes[from].level == 0 && room_backward(arcs[a]) > 0) reach(from, level);
      }
      model().reach_unlisted(node);
    }
    return deficit_reached_ > 0;
  }

  // Continues a search that is stuck, in the order of distance, until it has reached all deficits.
  // Then lowers each node's price by how much closer it is than the last one. Returns false if
  // there is nothing more to reach.
  bool lower_prices() {
    offers_ = {};
    limit_ = forbidden / 2;
    best_offer_.assign(nodes.size(), limit_);
    std::int64_t distance = 0;
    for (std::size_t done = 0;;) {
      for (; done < reached_.size(); ++done) {
        nodes[reached_[done]].price += distance;
        if (deficit_reached_ < excess_) offer_neighbors(reached_[done], distance);
      }
      if (deficit_reached_ == excess_) break;
      if (offers_.empty() || std::get<0>(offers_.top()) > limit_) {
        if (limit_ < forbidden / 2) distance = limit_;
        break;
      }
      const auto [next, node, tag] = offers_.top();
      offers_.pop();
      distance = next;
      if (tag != none) {
        model().take_unlisted(node, tag);
      } else if (nodes[node].level == 0) {
        reach(node, 2);
      }
    }
    if (distance == 0) return false;
    for (const std::uint32_t node : reached_) nodes[node].price -= distance;
    model().on_new_prices();
    return true;
  }

  void offer_neighbors(std::uint32_t node, std::int64_t distance) {
    const auto offer_if_better = [&](std::uint32_t other, std::int64_t through) {
      if (through >= best_offer_[other]) return;
      best_offer_[other] = through;
      if (through == distance) return reach(other, 2);
      offer(through, other, none);
    };
    for (std::uint32_t a = nodes[node].first_out; a != none; a = arcs[a].next_out) {
      const Arc& arc = arcs[a];
      if (nodes[arc.to].level != 0) continue;
      offer_if_better(arc.to, model().cost_of(arc, arc.flow + 1) - tension(arc));
    }
    for (const auto [from, a] : inlets(node)) {
      if (nodes[from].level != 0) continue;
      offer_if_better(from, tension(arcs[a]) - model().cost_of(arcs[a], arcs[a].flow));
    }
    model().offer_unlisted(node, distance);
  }

  // Returns a step to a higher level, or one without room if none is left.
  Step next_step(std::uint32_t node) {
    const std::uint32_t level = nodes[node].level;
    for (std::uint32_t a = nodes[node].current_out; a != none;) {
      if (a == not_started) {
        a = none;
      } else if (nodes[arcs[a].to].level > level) {
        if (const std::int32_t room = room_forward(arcs[a]); room > 0) return {a, arcs[a].to, room};
      }
      model().list_arc(node, a);
      a = nodes[node].current_out = out_after(node, a);
    }
    for (std::uint32_t& left = nodes[node].ins_left; left > 0; --left) {
      const auto [from, a] = inlets(node)[left - 1];
      if (nodes[from].level <= level) continue;
      if (const std::int32_t room = room_backward(arcs[a]); room > 0) return {a, from, room};
    }
    return {};
  }

  // Sends as much of the source's excess to deficits as rising levels allow.
  void drain(std::uint32_t source) {
    path_.assign(1, {none, source, nodes[source].excess});
    while (!path_.empty()) {
      const std::uint32_t node = path_.back().head;
      if (nodes[node].excess < 0) {
        augment();
      } else if (const Step step = next_step(node); step.room > 0) {
        path_.push_back(step);
      } else {
        model().on_exhausted(node);
        nodes[node].level = 0;
        path_.pop_back();
      }
    }
  }

  // Sends flow along the path, and cuts it before the first step that is then full.
  void augment() {
    std::int32_t amount = -nodes[path_.back().head].excess;
    for (const Step& step : path_) amount = std::min(amount, step.room);
    nodes[path_.front().head].excess -= amount;
    nodes[path_.back().head].excess += amount;
    for (Step& step : path_) {
      step.room -= amount;
      if (step.arc == none) continue;
      arcs[step.arc].flow += arcs[step.arc].to == step.head ? amount : -amount;
    }
    path_.erase(std::ranges::find(path_, 0, &Step::room), path_.end());
  }

  // A node's inlets are adjacent. They move to the end when their number reaches a power of two.
  std::vector<Inlet> inlets_;
  std::vector<std::uint32_t> reached_;
  std::int64_t excess_ = 0;
  std::int64_t deficit_reached_ = 0;
  using Offer = std::tuple<std::int64_t, std::uint32_t, std::uint32_t>;  // distance, node, tag
  std::priority_queue<Offer, std::vector<Offer>, std::greater<>> offers_;
  std::vector<std::int64_t> best_offer_;  // by node
  std::int64_t limit_ = 0;
  std::vector<Step> path_;  // starts with a step that stands for the source's excess
};

}  // namespace muster::pools
