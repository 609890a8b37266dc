#include "board.hpp"

#include <algorithm>
#include <iterator>
#include <ranges>

namespace muster::lag_aware {
namespace {

// The weight of a member's total load beside that of its load in one topic.
constexpr double total_weight = 0.1;
// The number of members in each zone that are tried for a partition without an owner.
constexpr std::size_t placement_choices = 3;
// One search looks at so many topics, and at as many partitions as keep a whole run within the
// second number.
constexpr std::size_t topics_max = 32;
constexpr std::size_t visits_max = 4'000'000;

}  // namespace

void keep_least(std::vector<std::pair<double, std::uint32_t>>& members, std::size_t count) {
  if (members.size() <= count) return;
  std::ranges::nth_element(members, members.begin() + static_cast<std::ptrdiff_t>(count));
  members.resize(count);
}

Ladder::Ladder(const Input& input)
    : zones_(input.zones),
      rungs_(zones_.empty() ? 1 : std::size_t{std::ranges::max(zones_)} + 1),
      places_(input.member_count) {}

void Ladder::put(std::uint32_t member, double key) {
  MemberQueue& rungs = rungs_[zones_.empty() ? 0 : zones_[member]];
  auto& place = places_[member];
  if (!place) {
    place = rungs.emplace(key, member).first;
    return;
  }
  auto node = rungs.extract(*place);
  node.value().first = key;
  place = rungs.insert(std::move(node)).position;
}

void Ladder::update(std::uint32_t member, double key) {
  if (places_[member]) put(member, key);
}

void Ladder::erase(std::uint32_t member) {
  if (const auto place = std::exchange(places_[member], std::nullopt))
    rungs_[zones_.empty() ? 0 : zones_[member]].erase(*place);
}

void Ladder::clear() {
  for (MemberQueue& rungs : rungs_) {
    for (const auto& [key, member] : rungs) places_[member].reset();
    rungs.clear();
  }
}

std::span<const std::uint32_t> Ladder::first(std::size_t count) {
  found_.clear();
  for (const MemberQueue& rungs : rungs_) {
    for (const auto& [key, member] : rungs | std::views::take(count)) found_.push_back(member);
  }
  return found_;
}

Board::Board(const Input& input, pools::Owners& owners, std::span<const double> sizes,
             std::span<const double> capacities, std::vector<std::int64_t> room)
    : input_(input),
      owners_(owners),
      sizes_(sizes),
      capacities_(capacities),
      room_(std::move(room)),
      loads_(input.member_count),
      pool_of_(input.topics.size()),
      receivers_(input),
      topic_loads_(input.member_count),
      hands_(input.member_count) {
  for (std::uint32_t topic = 0; topic < input.topics.size(); ++topic)
    topic_of_.resize(input.topic_first[topic + 1], topic);
  for (const pools::Pool& pool : input.pools) {
    for (const std::uint32_t partition : pool.partitions) {
      pool_of_[topic_of_[partition]] = &pool;
      if (owners[partition] != MUSTER_NONE) loads_[owners[partition]] += sizes[partition];
    }
  }
}

void Board::place_unowned(const pools::Pool& pool, std::span<const std::uint32_t> receivers) {
  const auto is_unowned = [&](std::uint32_t partition) {
    return owners_[partition] == MUSTER_NONE;
  };
  std::vector<std::pair<double, std::uint32_t>> keys;
  keys.reserve(receivers.size());
  double capacity = 0;
  double total = 0;
  for (const std::uint32_t member : receivers) {
    if (may_gain(member)) keys.emplace_back(level(member, 1), member);
    capacity += capacities_[member];
    total += loads_[member];
  }
  if (input_.zones.empty()) keep_least(keys, pool.partitions.size() + placement_choices);
  for (const auto& [key, member] : keys) receivers_.put(member, key);
  for (const std::uint32_t partition : pool.partitions) {
    if (is_unowned(partition)) total += sizes_[partition];
  }
  for (std::span rest(pool.partitions); !rest.empty();) {
    const std::uint32_t topic = topic_of_[rest.front()];
    const auto partitions = rest.first(input_.topic_first[topic + 1] - input_.topic_first[topic]);
    double load = total_weight * total;
    for (const std::uint32_t partition : partitions) load += sizes_[partition];
    if (std::ranges::any_of(partitions, is_unowned)) place_topic(partitions, load / capacity);
    rest = rest.subspan(partitions.size());
  }
  receivers_.clear();
}

// Half of what a partition of this size adds to the squares, for each of its units.
double Board::level(std::uint32_t member, double size) const {
  return (topic_loads_[member] + size / 2 + total_weight * (loads_[member] + size / 2)) /
         capacities_[member];
}

void Board::place_topic(std::span<const std::uint32_t> partitions, double even_level) {
  std::vector<std::uint32_t> unowned;
  std::vector<std::uint32_t> holders;
  const auto hold = [&](std::uint32_t member, std::uint32_t partition) {
    if (topic_loads_[member] == 0) holders.push_back(member);
    topic_loads_[member] += sizes_[partition];
  };
  for (const std::uint32_t partition : partitions) {
    owners_[partition] == MUSTER_NONE ? unowned.push_back(partition)
                                      : hold(owners_[partition], partition);
  }
  for (const std::uint32_t member : holders) receivers_.update(member, level(member, 1));
  std::ranges::stable_sort(unowned, std::greater<>(), [&](std::uint32_t p) { return sizes_[p]; });
  for (const std::uint32_t partition : unowned) {
    const double size = sizes_[partition];
    // A member in the partition's rack comes first, up to one partition beyond its share.
    const auto cost = [&](std::uint32_t member) {
      const double own = level(member, size);
      const bool is_near = !input_.zones.empty() &&
                           own < even_level + 0.6 * size / capacities_[member] &&
                           input_.effort(partition, member) == Effort::welcome;
      return std::pair(!is_near, own);
    };
    const std::uint32_t member = std::ranges::min(receivers_.first(placement_choices), {}, cost);
    owners_[partition] = member;
    loads_[member] += size;
    hold(member, partition);
    receivers_.put(member, level(member, 1));
    if (has_quotas() && --room_[member] == 0) receivers_.erase(member);
  }
  for (const std::uint32_t member : holders) {
    topic_loads_[member] = 0;
    receivers_.update(member, level(member, 1));
  }
}

Board::Hand& Board::hand_of(std::uint32_t member) {
  if (auto& made = hands_[member]) return *made;
  if (first_owned_.empty()) {
    first_owned_.assign(input_.member_count, MUSTER_NONE);
    next_owned_.resize(owners_.size());
    for (auto partition = static_cast<std::uint32_t>(owners_.size()); partition-- > 0;) {
      if (owners_[partition] != MUSTER_NONE)
        next_owned_[partition] = std::exchange(first_owned_[owners_[partition]], partition);
    }
  }
  Hand& hand = hands_[member].emplace();
  for (auto partition = first_owned_[member]; partition != MUSTER_NONE;
       partition = next_owned_[partition]) {
    if (hand.empty() || hand.back().topic != topic_of_[partition])
      hand.push_back({topic_of_[partition]});
    hand.back().load += sizes_[partition];
    hand.back().partitions.push_back(partition);
  }
  for (Holding& holding : hand)
    std::ranges::sort(holding.partitions, {}, [&](auto p) { return std::pair(sizes_[p], p); });
  return hand;
}

Board::Holding& Board::holding_of(std::uint32_t member, std::uint32_t topic) {
  Hand& hand = hand_of(member);
  const auto at = std::ranges::lower_bound(hand, topic, {}, &Holding::topic);
  return at != hand.end() && at->topic == topic ? *at : *hand.insert(at, {topic});
}

double Board::load_in(std::uint32_t member, std::uint32_t topic) {
  const Hand& hand = hand_of(member);
  const auto at = std::ranges::lower_bound(hand, topic, {}, &Holding::topic);
  return at != hand.end() && at->topic == topic ? at->load : 0;
}

void Board::find_move(const pools::Pool& pool, std::uint32_t from, std::uint32_t to,
                      const Accept& accept, std::optional<Move>& best) {
  const Hand& own = hand_of(from);
  if (own.empty()) return;
  const double slope = (1 + total_weight) * (1 / capacities_[from] + 1 / capacities_[to]);
  const std::size_t reach =
      std::max<std::size_t>(visits_max / owners_.size() / std::min(own.size(), topics_max), 2);
  const std::size_t start = turn_ % own.size();
  for (std::size_t i = 0, tried = 0; i < own.size() && tried < topics_max; ++i) {
    const Holding& holding = own[(start + i) % own.size()];
    if (pool_of_[holding.topic] != &pool || holding.partitions.empty()) continue;
    ++tried;
    const double held = load_in(to, holding.topic);
    const double gap = holding.load / capacities_[from] - held / capacities_[to] +
                       total_weight * (busy(from) - busy(to));
    // The cost grows with the distance from the ideal size, so only less effort can beat a find.
    const auto search = [&](auto&& partitions) {
      for (const std::uint32_t partition : partitions | std::views::take(reach)) {
        const double size = sizes_[partition];
        const Move move{input_.effort ? input_.effort(partition, to) : Effort::cheap,
                        size * (size * slope - 2 * gap), partition, from, to};
        if (best && *best < move && !input_.effort) return;
        if (move.effort == Effort::excluded || (best && *best < move) || !accept(move)) continue;
        best = move;
        if (!input_.effort || move.effort == Effort::welcome) return;
      }
    };
    const auto middle = std::ranges::lower_bound(holding.partitions, gap / slope, {},
                                                 [&](std::uint32_t p) { return sizes_[p]; });
    search(std::ranges::subrange(middle, holding.partitions.end()));
    search(std::ranges::subrange(holding.partitions.begin(), middle) | std::views::reverse);
  }
}

double Board::likeness(std::uint32_t one, std::uint32_t other) {
  if (loads_[one] <= 0 || loads_[other] <= 0) return 0;
  double common = 0;
  for (const Holding& holding : hand_of(one))
    common += std::min(holding.load / loads_[one], load_in(other, holding.topic) / loads_[other]);
  return common;
}

void Board::make(const Move& move) {
  const double size = sizes_[move.partition];
  holding_of(move.to, topic_of_[move.partition]).load += size;
  Holding& holding = holding_of(move.from, topic_of_[move.partition]);
  holding.load -= size;
  holding.partitions.erase(
      std::ranges::lower_bound(holding.partitions, std::pair(size, move.partition), {},
                               [&](auto p) { return std::pair(sizes_[p], p); }));
  loads_[move.from] -= size;
  loads_[move.to] += size;
  owners_[move.partition] = move.to;
  if (has_quotas()) {
    ++room_[move.from];
    --room_[move.to];
  }
  turn_ += topics_max;
}

}  // namespace muster::lag_aware
