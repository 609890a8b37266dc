// An assignment in progress, and the search for its best next move.
//
// The costs of the topics are unknown, so the only assignment that is even for all of them gives
// each member its share of each topic. The board therefore minimizes the squares of the members'
// loads in each topic, and with a small weight those of their totals.
#pragma once

#include <loads/balancer.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

namespace muster::lag_aware {

// The number of members in each zone with which a member tries to trade.
inline constexpr std::size_t partners_max = 8;

// Members with their keys, the lowest first.
using MemberQueue = std::set<std::pair<double, std::uint32_t>>;

// Drops all but the `count` members with the lowest keys. With many pools, most members of a large
// one get nothing of it, and sorting them would be wasted.
void keep_least(std::vector<std::pair<double, std::uint32_t>>& members, std::size_t count);

// Members in the order of a key, apart for each zone.
class Ladder {
 public:
  explicit Ladder(const Input& input);

  // Adds the member, or gives it a new key.
  void put(std::uint32_t member, double key);
  // The same, but only for a member that is there.
  void update(std::uint32_t member, double key);
  void erase(std::uint32_t member);
  void clear();
  // The first `count` members of each zone. The result lasts until the next call.
  std::span<const std::uint32_t> first(std::size_t count);

 private:
  std::span<const std::uint32_t> zones_;
  std::vector<MemberQueue> rungs_;                            // by zone
  std::vector<std::optional<MemberQueue::iterator>> places_;  // by member
  std::vector<std::uint32_t> found_;
};

struct Move {
  Effort effort = Effort::cheap;
  double cost = 0;  // negative if it makes the loads more even
  std::uint32_t partition = 0;
  std::uint32_t from = 0;
  std::uint32_t to = 0;

  // The better move is the lesser.
  friend auto operator<=>(const Move&, const Move&) = default;
};

class Board {
 public:
  // `sizes` are by partition, and `capacities` by member. The board changes `owners`. Unless `room`
  // is empty, it says how many partitions each member must gain, or lose if it is negative.
  Board(const Input& input, pools::Owners& owners, std::span<const double> sizes,
        std::span<const double> capacities, std::vector<std::int64_t> room = {});

  [[nodiscard]] bool has_quotas() const { return !room_.empty(); }
  [[nodiscard]] bool may_gain(std::uint32_t member) const {
    return room_.empty() || room_[member] > 0;
  }
  [[nodiscard]] bool may_lose(std::uint32_t member) const {
    return room_.empty() || room_[member] < 0;
  }

  // The part of its capacity that the member needs, with `more` added.
  [[nodiscard]] double busy(std::uint32_t member, double more = 0) const {
    return (loads_[member] + more) / capacities_[member];
  }

  // Gives the pool's partitions that have no owner to `receivers`, of which there must be one.
  // Call it for all pools before the next two functions.
  void place_unowned(const pools::Pool& pool, std::span<const std::uint32_t> receivers);

  // Improves `best` with a move of the pool from `from` to `to` that `accept` takes.
  using Accept = std::function<bool(const Move&)>;
  void find_move(const pools::Pool& pool, std::uint32_t from, std::uint32_t to,
                 const Accept& accept, std::optional<Move>& best);
  // How alike two members' mixes of topics are, from 0 to 1.
  double likeness(std::uint32_t one, std::uint32_t other);
  // A partition moves only once.
  void make(const Move& move);

 private:
  // A member's part of one topic.
  struct Holding {
    std::uint32_t topic = 0;
    double load = 0;
    std::vector<std::uint32_t> partitions = {};  // those that can still move, by ascending size
  };
  using Hand = std::vector<Holding>;  // by ascending topic

  [[nodiscard]] double level(std::uint32_t member, double size) const;
  // `even_level` is where all members would end if partitions could be divided.
  void place_topic(std::span<const std::uint32_t> partitions, double even_level);
  Hand& hand_of(std::uint32_t member);
  double load_in(std::uint32_t member, std::uint32_t topic);
  Holding& holding_of(std::uint32_t member, std::uint32_t topic);

  const Input& input_;
  pools::Owners& owners_;
  std::span<const double> sizes_;
  std::span<const double> capacities_;
  std::vector<std::int64_t> room_;
  std::vector<double> loads_;                // by member
  std::vector<std::uint32_t> topic_of_;      // by partition
  std::vector<const pools::Pool*> pool_of_;  // by topic
  Ladder receivers_;                         // during place_unowned, as is the next
  std::vector<double> topic_loads_;          // by member
  // These are made when they are first needed. The first two link each member's partitions.
  std::vector<std::uint32_t> first_owned_;
  std::vector<std::uint32_t> next_owned_;
  std::vector<std::optional<Hand>> hands_;
  std::size_t turn_ = 0;  // where a search starts in a hand that is too large to search whole
};

}  // namespace muster::lag_aware
