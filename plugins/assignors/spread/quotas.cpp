// The bounds leave one choice for each topic and subscriber: whether it gets an extra partition
// above its lower bound. The extras flow through the network
//   topic -> site -> member -> host -> sink,
// where a site is a topic in one zone. An extra costs a move unless the member has it already.
//
// Listing an arc for each topic and subscriber would take quadratic time and memory. So the network
// starts with the extras that members have, and the solver finds the other arcs in bit sets. An
// unlisted site has its topic's price and room for one extra.
//
// Most changes to a group touch few topics. A topic whose owners are within the bounds and give
// each zone its part is dormant: it only adds to the members' loads, until a search could enter it.
#include "quotas.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "bit_rows.hpp"
#include "bounds.hpp"
#include "grouping.hpp"
#include "topics.hpp"

namespace muster::spread {
namespace {

// An arc's parameter is its cost for each unit. The exception is the arc to a site: it is free
// within its bounds, and each unit above or below them costs more than all moves together.
constexpr std::int32_t move_cost = 1;
constexpr std::int32_t site_cost = INT32_MAX;

// The members are the first nodes. They are ordered by zone, and a member's node is also its column
// in the bit sets. The arcs that leave a topic or a site are listed in the order of these columns.
class Extras : public Flow<Extras> {
 public:
  explicit Extras(const Problem& problem)
      : problem_(problem),
        view_(problem.view),
        zones_(problem.zones),
        members_(view_.member_count()),
        sink_(members_ + problem.hosts.count()),
        first_topic_(sink_ + 1),
        eligible_of_(view_.topic_count()),
        owned_(members_),
        in_zone_(zones_.count()) {
    nodes.resize(first_topic_ + view_.topic_count());
    for (std::uint32_t t = 0; t < view_.topic_count(); ++t) scopes_.push_back({t, 0, members_});
    marked_.add();
  }

  void run(const QuotaSink& sink) {
    for (std::uint32_t topic = 0; topic < view_.topic_count(); ++topic) {
      if (problem_.bounds.of_topic(topic).empty()) continue;
      if (problem_.racks == nullptr && topics_.is_settled(topic)) {
        dormant_.push_back(topic);
        add_loads(topic, 1);
      } else {
        add_topic(topic);
      }
    }
    // Neighboring topics tend to have similar owners, and a batch should offer a variety.
    std::ranges::sort(dormant_, {}, [](std::uint32_t topic) { return topic * 2654435761U; });
    add_totals();
    solve();
    for (const std::uint32_t topic : dormant_) sink(topic, {}, {});
    for (const std::uint32_t topic : added_) report(topic, sink);
  }

 private:
  friend Flow;

  // The columns that a topic or a site can send extras to.
  struct Scope {
    std::uint32_t topic = 0;
    std::uint32_t first = 0;
    std::uint32_t end = 0;
  };

  const Scope& scope_of(std::uint32_t node) const { return scopes_[node - first_topic_]; }

  void add_loads(std::uint32_t topic, std::int32_t sign) {
    for (const std::uint32_t owner : topics_.owners_of(topic)) {
      nodes[topics_.column(owner)].excess += sign;
      holds_dormant_[topics_.column(owner)] += sign;
    }
    nodes[sink_].excess -= sign * static_cast<std::int32_t>(topics_.partitions_of(topic));
  }

  // A search enters a topic from a member that gives up an extra, which one with a positive price
  // does not. Adds ever more of these topics, so that neither small nor large changes are slow.
  bool extend() {
    const auto may_give = [&](std::uint32_t member) {
      return nodes[topics_.column(member)].level != 0 && nodes[topics_.column(member)].price <= 0;
    };
    const auto is_needed = [&](std::uint32_t topic) {
      return std::ranges::any_of(topics_.owners_of(topic), may_give);
    };
    if (std::ranges::none_of(dormant_, is_needed)) return false;
    const bool takes_all = batch_ >= dormant_.size();
    const std::size_t end = added_.size() + batch_;
    batch_ *= 2;
    std::erase_if(dormant_, [&](std::uint32_t topic) {
      if (!takes_all && (added_.size() == end || !is_needed(topic))) return false;
      add_loads(topic, -1);
      add_topic(topic);
      return true;
    });
    return true;
  }

  void add_topic(std::uint32_t topic) {
    added_.push_back(topic);
    eligible_of_[topic] = topics_.audience(topic, true);
    topics_.select(topic);
    std::int32_t& extras = nodes[first_topic_ + topic].excess;
    extras = static_cast<std::int32_t>(topics_.partitions_of(topic));
    nodes[sink_].excess -= extras;
    for (const Share& share : problem_.bounds.of_topic(topic)) {
      if (share.each.low == 0) continue;
      for (const std::uint32_t member : problem_.subscriptions.members(share.subscription)) {
        extras -= share.each.low;
        nodes[topics_.column(member)].excess += share.each.low;
        in_zone_[zones_.of(member)] += share.each.low;
        marked_.set(0, topics_.column(member));
      }
    }
    for (const std::uint32_t owner : topics_.owners_of(topic)) {
      if (owner >= members_) continue;
      const Range each = topics_.bounds_of(owner);
      if (each.low == each.high) continue;
      ++owned_[owner];
      marked_.set(0, topics_.column(owner));
    }
    topics_.each_special_zone([&](std::uint32_t column) { marked_.set(0, column); });
    add_marked(topic);
  }

  // Lists a site for each zone with a marked member, and the extras that members own.
  void add_marked(std::uint32_t topic) {
    std::uint32_t to_site = none;
    for (std::uint32_t column = BitRows::find(0, members_, marked_[0]); column < members_;) {
      const std::uint32_t zone = topics_.zone_at(column);
      const Range part = topics_.part_of(zone);
      const std::int32_t fixed = std::exchange(in_zone_[zone], 0);
      to_site = add_site(topic, zone,
                         {std::max(part.low - fixed, 0), std::max(part.high - fixed, 0)}, to_site);
      const std::uint32_t site = arcs[to_site].to;
      for (std::uint32_t to_member = none; column < zones_.first(zone + 1);
           column = BitRows::find(column + 1, members_, marked_[0])) {
        marked_.clear(0, column);
        const std::uint32_t member = zones_.members()[column];
        if (std::exchange(owned_[member], 0) > topics_.bounds_of(member).low) {
          to_member = add_arc(site, column, {0, 1}, 0, to_member);
          set_flow(arcs[to_member], 1);
        }
      }
      pass_on(to_site, -nodes[site].excess);
    }
  }

  // Returns the arc from the topic to the new site.
  std::uint32_t add_site(std::uint32_t topic, std::uint32_t zone, Range part, std::uint32_t after) {
    const auto site = static_cast<std::uint32_t>(nodes.size());
    nodes.emplace_back();
    nodes[site].price = nodes[first_topic_ + topic].price;
    scopes_.push_back({topic, zones_.first(zone), zones_.first(zone + 1)});
    return add_arc(first_topic_ + topic, site, part, site_cost, after);
  }

  // Gives an empty arc the flow within its bounds that is closest to `wanted`.
  void pass_on(std::uint32_t index, std::int32_t wanted) {
    Arc& arc = arcs[index];
    set_flow(arc, std::clamp(wanted, arc.bounds.low, arc.bounds.high));
  }

  // Adds the arcs to the hosts and the sink. The prices are a guess that saves searches: members
  // that must gain partitions start out ready to pay for a move, and so do all if none must lose.
  void add_totals() {
    for (std::uint32_t column = 0; column < members_; ++column) {
      const std::uint32_t member = zones_.members()[column];
      const std::uint32_t host = members_ + problem_.hosts.of(member);
      pass_on(add_arc(column, host, problem_.bounds.members[member], 0), nodes[column].excess);
    }
    for (std::uint32_t host = members_; host < sink_; ++host) {
      pass_on(add_arc(host, sink_, problem_.bounds.hosts[host - members_], 0), nodes[host].excess);
    }
    const bool none_must_lose = std::all_of(nodes.begin(), nodes.begin() + first_topic_,
                                            [](const Node& node) { return node.excess <= 0; });
    for (std::uint32_t node = 0; node < first_topic_; ++node) {
      if (none_must_lose || (node < members_ && nodes[node].excess < 0)) {
        nodes[node].price = move_cost;
      }
    }
  }

  void report(std::uint32_t topic, const QuotaSink& sink) {
    receivers_.clear();
    quotas_.clear();
    const auto give = [&](std::uint32_t member, std::int32_t count) {
      if (owned_[member] == 0) receivers_.push_back(member);
      owned_[member] += count;
    };
    for (const Share& share : problem_.bounds.of_topic(topic)) {
      if (share.each.low == 0) continue;
      for (const std::uint32_t member : problem_.subscriptions.members(share.subscription)) {
        give(member, share.each.low);
      }
    }
    for (std::uint32_t s = nodes[first_topic_ + topic].first_out; s != none; s = arcs[s].next_out) {
      for (std::uint32_t a = nodes[arcs[s].to].first_out; a != none; a = arcs[a].next_out) {
        if (arcs[a].flow > 0) give(zones_.members()[arcs[a].to], 1);
      }
    }
    for (const std::uint32_t member : receivers_) {
      quotas_.push_back(owned_[member]);
      owned_[member] = 0;
    }
    sink(topic, receivers_, quotas_);
  }

  Range range(const Arc& arc) const {
    const std::int64_t gain = tension(arc);
    const auto [low, high] = arc.bounds;
    if (arc.parameter != site_cost) {
      return {gain > arc.parameter ? high : low, gain < arc.parameter ? low : high};
    }
    if (gain <= -site_cost) return {0, gain == -site_cost ? low : 0};
    if (gain == site_cost) return {high, INT32_MAX};
    return {gain > 0 ? high : low, gain < 0 ? low : high};
  }

  static std::int64_t cost_of(const Arc& arc, std::int32_t unit) {
    const bool to_site = arc.parameter == site_cost;
    if (unit <= arc.bounds.low) return to_site && unit > 0 ? -site_cost : -forbidden;
    if (unit > arc.bounds.high) return to_site ? site_cost : forbidden;
    return to_site ? 0 : arc.parameter;
  }

  // Returns the row in by_price_, or `none` if no member has this price.
  std::uint32_t price_row(std::int64_t price) const {
    const auto found = std::ranges::lower_bound(prices_, price);
    if (found == prices_.end() || *found != price) return none;
    return static_cast<std::uint32_t>(found - prices_.begin());
  }

  void on_search() {
    by_round_.assign(1, true);
    if (!prices_.empty()) return;
    for (std::uint32_t m = 0; m < members_; ++m) {
      const auto place = std::ranges::lower_bound(prices_, nodes[m].price);
      if (place == prices_.end() || *place != nodes[m].price) prices_.insert(place, nodes[m].price);
    }
    by_price_.assign(static_cast<std::uint32_t>(prices_.size()), false);
    for (std::uint32_t m = 0; m < members_; ++m) by_price_.set(price_row(nodes[m].price), m);
  }

  void on_new_prices() { prices_.clear(); }

  void on_reached(std::uint32_t node) {
    if (node >= members_) return;
    const std::uint32_t round = nodes[node].level / 2;
    while (by_round_.count() <= round) by_round_.add();
    by_round_.clear(0, node);
    by_round_.set(round, node);
  }

  void on_exhausted(std::uint32_t node) {
    if (node < members_) by_round_.clear(nodes[node].level / 2, node);
  }

  // Returns the columns between a listed arc of a topic or site and the next one.
  Scope gap_after(std::uint32_t node, std::uint32_t after) const {
    Scope gap = scope_of(node);
    if (after != none) {
      const std::uint32_t head = arcs[after].to;
      gap.first = head < members_ ? head + 1 : scope_of(head).end;
    }
    if (const std::uint32_t next = out_after(node, after); next != none) {
      const std::uint32_t head = arcs[next].to;
      gap.end = head < members_ ? head : scope_of(head).first;
    }
    return gap;
  }

  // Returns the first member in the gap that is eligible for an extra and is in both rows.
  std::uint32_t find_in(const Scope& gap, std::uint32_t price, std::uint32_t round) const {
    return BitRows::find(gap.first, gap.end, topics_.row(eligible_of_[gap.topic]), by_price_[price],
                         by_round_[round]);
  }

  // Reaches the members with this price that the node has no listed arc to.
  void reach_in_gaps(std::uint32_t node, std::uint32_t price, std::uint32_t level) {
    if (find_in(scope_of(node), price, 0) == scope_of(node).end) return;
    std::uint32_t after = none;
    do {
      for (Scope gap = gap_after(node, after); (gap.first = find_in(gap, price, 0)) < gap.end;) {
        reach(gap.first, level);
      }
      after = out_after(node, after);
    } while (after != none);
  }

  void reach_unlisted(std::uint32_t node) {
    if (node < first_topic_) return;
    const std::uint32_t price = price_row(nodes[node].price + move_cost);
    if (price != none) reach_in_gaps(node, price, nodes[node].level + 2);
  }

  // Offers the members that the node has left with the highest price among the first `rows`.
  void offer_below(std::uint32_t node, std::uint32_t rows) {
    const Scope& scope = scope_of(node);
    const std::uint64_t* eligible = topics_.row(eligible_of_[scope.topic]);
    if (BitRows::find(scope.first, scope.end, eligible, by_round_[0]) == scope.end) return;
    while (rows-- > 0) {
      if (find_in(scope, rows, 0) == scope.end) continue;
      return offer(nodes[node].price + move_cost - prices_[rows], node, rows);
    }
  }

  void offer_unlisted(std::uint32_t node, std::int64_t distance) {
    // At the price 0, a member can give up an extra of a dormant topic.
    if (node < members_ && holds_dormant_[node] > 0) limit_distance(nodes[node].price);
    if (node < first_topic_) return;
    const auto above = std::ranges::upper_bound(prices_, nodes[node].price - distance + move_cost);
    offer_below(node, static_cast<std::uint32_t>(above - prices_.begin()));
  }

  void take_unlisted(std::uint32_t node, std::uint32_t price) {
    reach_in_gaps(node, price, 2);
    offer_below(node, price);
  }

  void list_arc(std::uint32_t node, std::uint32_t after) {
    const std::uint32_t round = (nodes[node].level / 2) + 1;
    if (node < first_topic_ || round >= by_round_.count()) return;
    const std::uint32_t price = price_row(nodes[node].price + move_cost);
    if (price == none) return;
    const Scope gap = gap_after(node, after);
    const std::uint32_t column = find_in(gap, price, round);
    if (column == gap.end) return;
    if (node == first_topic_ + gap.topic) {
      const std::uint32_t arc = add_site(gap.topic, topics_.zone_at(column), {0, 1}, after);
      reach(arcs[arc].to, nodes[node].level + 1);
    } else {
      add_arc(node, column, {0, 1}, move_cost, after);
    }
  }

  const Problem& problem_;
  const sdk::PartitionView& view_;
  const Grouping& zones_;
  Topics topics_{problem_};
  std::uint32_t members_;  // the hosts are the nodes between the members and the sink
  std::uint32_t sink_;
  std::uint32_t first_topic_;  // the sites follow the topics
  std::vector<Scope> scopes_;  // by node, from the first topic on

  std::vector<std::uint32_t> eligible_of_;  // by topic: who may get an extra

  std::vector<std::int64_t> prices_;  // of members, ascending; empty while by_price_ is outdated
  BitRows by_price_{members_};
  BitRows by_round_{members_};  // row 0 has the members that the search has not reached

  std::vector<std::uint32_t> added_, dormant_;                                     // topics
  std::vector<std::int32_t> holds_dormant_ = std::vector<std::int32_t>(members_);  // by column
  std::size_t batch_ = 16;  // the most topics that extend() adds next

  // Scratch space for one topic.
  std::vector<std::int32_t> owned_;  // by member
  std::vector<std::int32_t> in_zone_;
  BitRows marked_{members_};
  std::vector<std::uint32_t> receivers_, quotas_;
};

}  // namespace

void find_quotas(const Problem& problem, const QuotaSink& sink) { Extras(problem).run(sink); }

}  // namespace muster::spread
