// The bounds leave one choice for each topic and subscriber: whether it gets an extra partition
// above its lower bound. The extras flow through the network
//   topic -> site -> member -> host -> sink,
// where a site is a topic in one zone. An extra costs a move unless the member has it already.
//
// Listing an arc for each topic and subscriber would take quadratic time and memory. So the network
// starts with the extras that members have, and the solver finds the other arcs in bit sets. An
// unlisted site has its topic's price and room for one extra.
#include "quotas.hpp"

#include <racks/weight_sets.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <stdexcept>
#include <vector>

#include "bit_rows.hpp"
#include "bounds.hpp"
#include "flow.hpp"
#include "grouping.hpp"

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
        column_(members_),
        eligible_of_(view_.topic_count()),
        share_of_(problem.subscriptions.count()),
        owned_(members_),
        fixed_in_(zones_.count()),
        replicas_in_(zones_.count()) {
    for (std::uint32_t column = 0; column < members_; ++column) {
      column_[zones_.members()[column]] = column;
      zone_at_.push_back(zones_.of(zones_.members()[column]));
    }
    const std::size_t sites = std::min<std::size_t>(
        view_.partition_count(), std::size_t{view_.topic_count()} * zones_.count());
    nodes.reserve(first_topic_ + view_.topic_count() + (2 * sites));
    arcs.reserve(sink_ + (2 * (sites + view_.partition_count())));
    nodes.resize(first_topic_ + view_.topic_count());
    scopes_.reserve(view_.topic_count() + (2 * sites));
    for (std::uint32_t t = 0; t < view_.topic_count(); ++t) scopes_.push_back({t, 0, members_});
    marked_.add();
  }

  void run(const QuotaSink& sink) {
    for (std::uint32_t topic = 0; topic < view_.topic_count(); ++topic) add_topic(topic);
    add_totals();
    solve();
    for (std::uint32_t topic = 0; topic < view_.topic_count(); ++topic) report(topic, sink);
  }

 private:
  friend Flow;

  // The columns that a topic or a site can send extras to.
  struct Scope {
    std::uint32_t topic = 0;
    std::uint32_t first = 0;
    std::uint32_t end = 0;
  };

  std::uint32_t partitions_of(std::uint32_t topic) const {
    return view_.topic_first()[topic + 1] - view_.topic_first()[topic];
  }
  const Scope& scope_of(std::uint32_t node) const { return scopes_[node - first_topic_]; }

  // Returns the row in audiences_ of the topic's subscribers, or of those that may get an extra.
  std::uint32_t audience(std::uint32_t topic, bool only_eligible) {
    key_.clear();
    for (const Share& share : problem_.bounds.of_topic(topic)) {
      if (!only_eligible || share.each.low < share.each.high) key_.push_back(share.subscription);
    }
    const auto [entry, is_new] = audience_rows_.try_emplace(key_, audiences_.count());
    if (is_new) {
      const std::uint32_t row = audiences_.add();
      for (const std::uint32_t s : key_) {
        for (const std::uint32_t member : problem_.subscriptions.members(s)) {
          audiences_.set(row, column_[member]);
        }
      }
    }
    return entry->second;
  }

  void add_topic(std::uint32_t topic) {
    const auto shares = problem_.bounds.of_topic(topic);
    if (shares.empty()) return;
    eligible_of_[topic] = audience(topic, true);
    std::int32_t& extras = nodes[first_topic_ + topic].excess;
    extras = static_cast<std::int32_t>(partitions_of(topic));
    nodes[sink_].excess -= extras;
    std::uint32_t subscribers = 0;
    for (const Share& share : shares) {
      share_of_[share.subscription] = share.each;
      subscribers += problem_.subscriptions.size(share.subscription);
      if (share.each.low == 0) continue;
      for (const std::uint32_t member : problem_.subscriptions.members(share.subscription)) {
        extras -= share.each.low;
        nodes[column_[member]].excess += share.each.low;
        fixed_in_[zones_.of(member)] += share.each.low;
        marked_.set(0, column_[member]);
      }
    }
    for (const std::uint32_t owner :
         view_.current_owner().subspan(view_.topic_first()[topic], partitions_of(topic))) {
      if (owner >= members_) continue;
      const Range each = share_of_[problem_.subscriptions.of(owner)];
      if (each.low == each.high) continue;
      ++owned_[column_[owner]];
      marked_.set(0, column_[owner]);
    }
    const std::uint32_t row = audience(topic, false);
    mark_special_zones(topic, audiences_[row], subscribers);
    add_marked(topic, audiences_[row], subscribers);
    for (const Share& share : shares) share_of_[share.subscription] = {};
  }

  // Marks a member in each zone whose part may differ from that of an unlisted site.
  void mark_special_zones(std::uint32_t topic, const std::uint64_t* subscribed,
                          std::uint32_t subscribers) {
    if (problem_.racks != nullptr) {
      std::ranges::fill(replicas_in_, 0);
      for (const std::uint32_t set : problem_.racks->set_of_partition().subspan(
               view_.topic_first()[topic], partitions_of(topic))) {
        for (const racks::Weight& in : problem_.racks->sets()[set]) ++replicas_in_[in.rack];
      }
    }
    for (std::uint32_t column = BitRows::find(0, members_, subscribed); column < members_;) {
      const std::uint32_t zone = zone_at_[column];
      const bool small = std::uint64_t{zones_.size(zone)} * partitions_of(topic) < subscribers;
      if (small && problem_.racks == nullptr) break;
      marked_.set(0, column);
      column = BitRows::find(zones_.first(zone + 1), members_, subscribed);
    }
  }

  // Returns the number of the topic's extras that the zone should get.
  Range part_of(std::uint32_t zone, std::uint32_t topic, const std::uint64_t* subscribed,
                std::uint32_t subscribers) const {
    Range part{0, replicas_in_[zone]};
    if (problem_.racks == nullptr) {
      const std::uint64_t scaled =
          std::uint64_t{partitions_of(topic)} *
          (subscribers == members_
               ? zones_.size(zone)
               : BitRows::count_set(zones_.first(zone), zones_.first(zone + 1), subscribed));
      part = {0, 1};
      if (scaled >= subscribers) {
        part.low = static_cast<std::int32_t>(scaled / subscribers);
        part.high = part.low + (scaled % subscribers == 0 ? 0 : 1);
      }
    }
    return {std::max(part.low - fixed_in_[zone], 0), std::max(part.high - fixed_in_[zone], 0)};
  }

  // Lists a site for each zone with a marked member, and the extras that members own.
  void add_marked(std::uint32_t topic, const std::uint64_t* subscribed, std::uint32_t subscribers) {
    std::uint32_t to_site = none;
    for (std::uint32_t column = BitRows::find(0, members_, marked_[0]); column < members_;) {
      const std::uint32_t zone = zone_at_[column];
      to_site = add_site(topic, zone, part_of(zone, topic, subscribed, subscribers), to_site);
      fixed_in_[zone] = 0;
      const std::uint32_t site = arcs[to_site].to;
      for (std::uint32_t to_member = none; column < zones_.first(zone + 1);
           column = BitRows::find(column + 1, members_, marked_[0])) {
        marked_.clear(0, column);
        if (owned_[column] == 0) continue;
        if (owned_[column] > share_of_[problem_.subscriptions.of(zones_.members()[column])].low) {
          to_member = add_arc({site, column, {0, 1}, 0, 1}, to_member);
        }
        owned_[column] = 0;
      }
      pass_on(to_site, -nodes[site].excess);
    }
  }

  // Returns the arc from the topic to the new site.
  std::uint32_t add_site(std::uint32_t topic, std::uint32_t zone, Range part, std::uint32_t after) {
    const auto site = static_cast<std::uint32_t>(nodes.size());
    nodes.push_back({.price = nodes[first_topic_ + topic].price});
    scopes_.push_back({topic, zones_.first(zone), zones_.first(zone + 1)});
    return add_arc({first_topic_ + topic, site, part, site_cost}, after);
  }

  // Gives an empty arc the flow within its bounds that is closest to `wanted`.
  void pass_on(std::uint32_t index, std::int32_t wanted) {
    Arc& arc = arcs[index];
    arc.flow = std::clamp(wanted, arc.bounds.low, arc.bounds.high);
    nodes[arc.from].excess -= arc.flow;
    nodes[arc.to].excess += arc.flow;
  }

  // Adds the arcs to the hosts and the sink. The prices are a guess that saves searches: members
  // that must gain partitions start out ready to pay for a move, and so do all if none must lose.
  void add_totals() {
    for (std::uint32_t column = 0; column < members_; ++column) {
      const std::uint32_t member = zones_.members()[column];
      const std::uint32_t host = members_ + problem_.hosts.of(member);
      pass_on(add_arc({column, host, problem_.bounds.members[member]}), nodes[column].excess);
    }
    for (std::uint32_t host = members_; host < sink_; ++host) {
      pass_on(add_arc({host, sink_, problem_.bounds.hosts[host - members_]}), nodes[host].excess);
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
    if (!receivers_.empty()) sink(topic, receivers_, quotas_);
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

  // Returns the cost of the arc's unit number `unit`, which counts from 1.
  static std::int64_t cost_of(const Arc& arc, std::int32_t unit) {
    constexpr std::int64_t forbidden = INT64_MAX / 2;
    const bool to_site = arc.parameter == site_cost;
    if (unit <= arc.bounds.low) return to_site && unit > 0 ? -site_cost : -forbidden;
    if (unit > arc.bounds.high) return to_site ? site_cost : forbidden;
    return to_site ? 0 : arc.parameter;
  }

  std::int64_t lower_prices() {
    std::vector<char> has_unreached(prices_.size());
    for (std::uint32_t m = 0; m < members_; ++m) {
      if (nodes[m].level == 0) has_unreached[price_row(nodes[m].price)] = 1;
    }
    std::vector<std::int64_t> unreached;
    for (std::size_t i = 0; i < prices_.size(); ++i) {
      if (has_unreached[i] != 0) unreached.push_back(prices_[i]);
    }
    prices_.clear();

    constexpr std::int64_t limit = INT64_MAX / 4;
    std::int64_t drop = limit;
    for (const std::uint32_t node : reached()) {
      for (std::uint32_t a = nodes[node].first_out; a != none; a = arcs[a].next_out) {
        if (nodes[arcs[a].to].level != 0) continue;
        drop = std::min(drop, cost_of(arcs[a], arcs[a].flow + 1) - tension(arcs[a]));
      }
      for (std::uint32_t a = nodes[node].first_in; a != none; a = arcs[a].next_in) {
        if (nodes[arcs[a].from].level != 0) continue;
        drop = std::min(drop, tension(arcs[a]) - cost_of(arcs[a], arcs[a].flow));
      }
      // Assumes an unlisted arc to every member. Too small a drop only costs another search.
      if (node >= first_topic_) {
        const auto above = std::ranges::upper_bound(unreached, nodes[node].price);
        if (above != unreached.begin()) {
          drop = std::min(drop, nodes[node].price + move_cost - above[-1]);
        }
      }
      if (drop == 1) break;
    }
    if (drop == limit) throw std::logic_error("no assignment is within the balanced bounds");
    return drop;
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
    return BitRows::find(gap.first, gap.end, audiences_[eligible_of_[gap.topic]], by_price_[price],
                         by_round_[round]);
  }

  void reach_unlisted(std::uint32_t node) {
    if (node < first_topic_) return;
    const std::uint32_t price = price_row(nodes[node].price + move_cost);
    if (price == none || find_in(scope_of(node), price, 0) == scope_of(node).end) return;
    std::uint32_t after = none;
    do {
      for (Scope gap = gap_after(node, after); (gap.first = find_in(gap, price, 0)) < gap.end;) {
        reach(gap.first, nodes[node].level + 2);
      }
      after = out_after(node, after);
    } while (after != none);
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
      const std::uint32_t arc = add_site(gap.topic, zone_at_[column], {0, 1}, after);
      reach(arcs[arc].to, nodes[node].level + 1);
    } else {
      add_arc({node, column, {0, 1}, move_cost}, after);
    }
  }

  const Problem& problem_;
  const sdk::PartitionView& view_;
  const Grouping& zones_;
  std::uint32_t members_;  // the hosts are the nodes between the members and the sink
  std::uint32_t sink_;
  std::uint32_t first_topic_;           // the sites follow the topics
  std::vector<std::uint32_t> column_;   // by member
  std::vector<std::uint32_t> zone_at_;  // by column
  std::vector<Scope> scopes_;           // by node, from the first topic on

  BitRows audiences_{members_};
  std::map<std::vector<std::uint32_t>, std::uint32_t> audience_rows_;  // by subscriptions
  std::vector<std::uint32_t> eligible_of_;                             // by topic: its row

  std::vector<std::int64_t> prices_;  // of members, ascending; empty while by_price_ is outdated
  BitRows by_price_{members_};
  BitRows by_round_{members_};  // row 0 has the members that the search has not reached

  // Scratch space for one topic.
  std::vector<Range> share_of_;  // by subscription
  std::vector<std::int32_t> owned_;
  std::vector<std::int32_t> fixed_in_;  // by zone: the sum of the lower bounds
  std::vector<std::int32_t> replicas_in_;
  BitRows marked_{members_};
  std::vector<std::uint32_t> key_, receivers_, quotas_;
};

}  // namespace

void find_quotas(const Problem& problem, const QuotaSink& sink) { Extras(problem).run(sink); }

}  // namespace muster::spread
