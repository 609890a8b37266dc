// A minimum-cost flow solver for convex costs, by the primal-dual method.
//
// Every node has a price. The price difference along an arc, its tension, determines the range of
// flows that are optimal for that arc. A flow that is in range on all arcs and leaves no excess at
// any node has minimum cost. The solver routes excess within the ranges by Dinic's algorithm. When
// it is stuck, it lowers the prices of the nodes that it can reach, which opens further arcs.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

namespace muster::spread {

inline constexpr std::uint32_t none = UINT32_MAX;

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
  std::uint32_t next_in = none;
};

struct Node {
  std::int64_t price = 0;
  std::int32_t excess = 0;  // negative for a deficit
  // Twice the number of the search round that reached the node. It is 0 if none did, or if the node
  // leads to no deficit. Odd levels are for nodes that are added between two rounds.
  std::uint32_t level = 0;
  std::uint32_t first_out = none;
  std::uint32_t first_in = none;
  std::uint32_t current_out = none;
  std::uint32_t current_in = none;
};

// `Model` derives from this class and defines the costs:
//   Range range(const Arc&) const;  // the optimal flows at the arc's tension
//   std::int64_t lower_prices();    // how far reached() can drop with all flows still in range
// A model with too many arcs to list can leave out those without flow, by hiding the hooks below.
template <class Model>
class Flow {
 protected:
  // Precedes each search.
  void on_search() {}
  void on_reached(std::uint32_t /*node*/) {}
  // The node is about to lose its level, because it leads to no deficit.
  void on_exhausted(std::uint32_t /*node*/) {}
  // Calls reach() for the heads of the node's unlisted arcs that have room.
  void reach_unlisted(std::uint32_t /*node*/) {}
  // May add an unlisted arc with room that leads to a higher level, directly behind `after`.
  void list_arc(std::uint32_t /*node*/, std::uint32_t /*after*/) {}

  // Inserts the arc into its tail's list behind `after`, or at the front if that is `none`.
  std::uint32_t add_arc(Arc arc, std::uint32_t after = none) {
    const auto index = static_cast<std::uint32_t>(arcs.size());
    std::uint32_t& link = after == none ? nodes[arc.from].first_out : arcs[after].next_out;
    arc.next_out = link;
    link = index;
    arc.next_in = nodes[arc.to].first_in;
    nodes[arc.to].first_in = index;
    nodes[arc.from].excess -= arc.flow;
    nodes[arc.to].excess += arc.flow;
    arcs.push_back(arc);
    return index;
  }

  std::uint32_t out_after(std::uint32_t node, std::uint32_t after) const {
    return after == none ? nodes[node].first_out : arcs[after].next_out;
  }
  std::int64_t tension(const Arc& arc) const { return nodes[arc.to].price - nodes[arc.from].price; }
  std::span<const std::uint32_t> reached() const { return reached_; }

  void reach(std::uint32_t index, std::uint32_t level) {
    Node& node = nodes[index];
    node.level = level;
    node.current_out = not_started;
    node.current_in = node.first_in;
    deficit_reached_ -= std::min(node.excess, 0);
    reached_.push_back(index);
    model().on_reached(index);
  }

  // Finds a flow of minimum cost, starting from any flows and prices. There must be a feasible one.
  void solve() {
    for (Arc& arc : arcs) {
      const Range range = model().range(arc);
      const std::int32_t change = std::clamp(arc.flow, range.low, range.high) - arc.flow;
      arc.flow += change;
      nodes[arc.from].excess -= change;
      nodes[arc.to].excess += change;
    }
    std::vector<std::uint32_t> sources;
    for (std::uint32_t node = 0; node < nodes.size(); ++node) {
      if (nodes[node].excess > 0) sources.push_back(node);
    }
    while (!sources.empty()) {
      if (search(sources)) {
        for (const std::uint32_t source : sources) drain(source);
        std::erase_if(sources, [&](std::uint32_t node) { return nodes[node].excess == 0; });
      } else {
        const std::int64_t drop = model().lower_prices();
        for (const std::uint32_t node : reached_) nodes[node].price -= drop;
      }
    }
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

  // Assigns levels breadth first, and returns whether it reached a deficit.
  bool search(std::span<const std::uint32_t> sources) {
    for (const std::uint32_t node : reached_) nodes[node].level = 0;
    reached_.clear();
    deficit_reached_ = 0;
    model().on_search();
    std::int64_t excess = 0;
    for (const std::uint32_t source : sources) {
      excess += nodes[source].excess;
      reach(source, 2);
    }
    for (std::size_t i = 0; i < reached_.size() && deficit_reached_ < excess; ++i) {
      const std::uint32_t node = reached_[i];
      const std::uint32_t level = nodes[node].level + 2;
      for (std::uint32_t a = nodes[node].first_out; a != none; a = arcs[a].next_out) {
        if (nodes[arcs[a].to].level == 0 && room_forward(arcs[a]) > 0) reach(arcs[a].to, level);
      }
      for (std::uint32_t a = nodes[node].first_in; a != none; a = arcs[a].next_in) {
        const Arc& arc = arcs[a];
        if (nodes[arc.from].level == 0 && room_backward(arc) > 0) reach(arc.from, level);
      }
      model().reach_unlisted(node);
    }
    return deficit_reached_ > 0;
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
    for (std::uint32_t& a = nodes[node].current_in; a != none; a = arcs[a].next_in) {
      if (nodes[arcs[a].from].level <= level) continue;
      if (const std::int32_t room = room_backward(arcs[a]); room > 0)
        return {a, arcs[a].from, room};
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
      if (step.arc != none)
        arcs[step.arc].flow += arcs[step.arc].to == step.head ? amount : -amount;
    }
    path_.erase(std::ranges::find(path_, 0, &Step::room), path_.end());
  }

  std::vector<std::uint32_t> reached_;
  std::int64_t deficit_reached_ = 0;
  std::vector<Step> path_;  // starts with a step that stands for the source's excess
};

}  // namespace muster::spread
