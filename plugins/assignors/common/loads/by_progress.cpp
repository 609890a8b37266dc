// The steps of balancing by progress.
#include <loads/balancer.hpp>

#include <muster/sdk/text.hpp>

#include "board.hpp"
#include "diagnosis.hpp"
#include "memo.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace muster::lag_aware {
namespace {

using Indexes = std::vector<std::uint32_t>;
using pools::Pool;
using Queue = std::set<std::pair<double, std::uint32_t>>;  // of members, the lowest key first

// The number of members in each zone with which a member tries to trade.
constexpr std::size_t partners_max = 8;
// A member that gives up partitions goes on until it needs this part of its capacity.
constexpr double comfortable = 0.9;
// A partition that needs less of its owner's capacity is not worth a move.
constexpr double negligible = 0.002;
// A reason calls a member slow below this part of the others' speed.
constexpr double slow = 0.75;
constexpr std::size_t name_size_max = MUSTER_REASON_SIZE_MAX / 2;

class Policy {
 public:
  Policy(const Input& input, const Settings& settings, const sdk::RunOutput& output)
      : input_(input),
        settings_(settings),
        output_(output),
        memo_(input),
        state_(input, settings, memo_),
        owners_(input.owners) {}

  pools::Owners run() && {
    const std::vector<Indexes> newcomers = find_newcomers();
    empty_stalled();
    const bool has_newcomers = !std::ranges::all_of(newcomers, &Indexes::empty);
    if (has_newcomers || std::ranges::count(owners_, MUSTER_NONE) != 0) {
      Board board(input_, owners_, state_.sizes, state_.capacities);
      for (const Pool& pool : input_.pools) board.place_unowned(pool, working_members(pool));
      for (std::size_t index = 0; index < newcomers.size(); ++index)
        welcome(board, input_.pools[index], newcomers[index]);
    }
    relieve();
    output_.remember(memo_.bytes());
    return std::move(owners_);
  }

 private:
  [[nodiscard]] bool works(std::uint32_t member) const {
    return state_.health[member] < Health::silent;
  }

  // Every partition needs an owner, so if no member of the pool works, they all count.
  [[nodiscard]] Indexes working_members(const Pool& pool) const {
    Indexes members = pool.members;
    std::erase_if(members, [&](std::uint32_t member) { return !works(member); });
    return members.empty() ? pool.members : members;
  }

  // By pool: the members that have nothing of it because they have just joined or subscribed.
  std::vector<Indexes> find_newcomers() {
    Indexes reach(input_.member_count);
    for (const Pool& pool : input_.pools) {
      for (const std::uint32_t member : pool.members)
        reach[member] += static_cast<std::uint32_t>(pool.partitions.size());
    }
    std::vector<Indexes> all;
    std::vector<const Pool*> last_pool(input_.member_count);
    for (const Pool& pool : input_.pools) {
      for (const std::uint32_t partition : pool.partitions) {
        if (owners_[partition] != MUSTER_NONE) last_pool[owners_[partition]] = &pool;
      }
      Indexes& found = all.emplace_back();
      for (const std::uint32_t member : pool.members) {
        const bool is_new =
            last_pool[member] != &pool && reach[member] != memo_.members[member].reach;
        if ((is_new || std::ranges::binary_search(input_.newcomers, member)) && works(member))
          found.push_back(member);
      }
    }
    for (std::uint32_t member = 0; member < input_.member_count; ++member)
      memo_.members[member].reach = reach[member];
    return all;
  }

  // A partition that has stalled a second member stays there, or it would stall them all in turn.
  // That also clears the first one, which then gets its share again.
  void empty_stalled() {
    if (std::ranges::count(state_.health, Health::stalled) == 0) return;
    bool has_culprit = false;
    for (const Pool& pool : input_.pools) {
      if (std::ranges::none_of(pool.members, [&](auto member) { return works(member); })) continue;
      for (const std::uint32_t partition : pool.partitions) {
        const std::uint32_t member = owners_[partition];
        if (member == MUSTER_NONE || state_.health[member] != Health::stalled) continue;
        PartitionRecord& record = memo_.partitions[partition];
        if (memo_.members[member].standing != Standing::stalled &&
            record.has(PartitionRecord::stalled_once)) {
          record.set(PartitionRecord::stalled_twice);
          has_culprit = true;
        }
        if (record.has(PartitionRecord::stalled_twice)) continue;
        record.set(PartitionRecord::stalled_once);
        owners_[partition] = MUSTER_NONE;
        output_.explain(partition, sdk::text(input_.member_names[member].substr(0, name_size_max),
                                             " had committed nothing for ",
                                             std::lround(memo_.members[member].silence), " s"));
      }
    }
    for (std::uint32_t member = 0; member < input_.member_count; ++member) {
      MemberRecord& record = memo_.members[member];
      if (state_.health[member] == Health::stalled) record.standing = Standing::stalled;
      if (has_culprit && record.standing == Standing::stalled && record.holding == 0)
        record = {.key = record.key};
    }
  }

  // The least busy newcomer takes a partition from one of the busiest members, while that helps.
  void welcome(Board& board, const Pool& pool, const Indexes& newcomers) {
    if (newcomers.empty()) return;
    Ladder& donors = partners_;
    donors.clear();
    for (const std::uint32_t partition : pool.partitions)
      donors.put(owners_[partition], -board.busy(owners_[partition]));
    Queue receivers;
    for (const std::uint32_t member : newcomers) receivers.emplace(board.busy(member), member);
    const Board::Accept evens_out = [&](const Move& move) {
      // Leaving a rack costs for good, and restoring state only once.
      const double gap = move.effort == Effort::dear && !input_.zones.empty() ? 2.25 : 1.25;
      return move.cost < 0 &&
             board.busy(move.to, gap * state_.sizes[move.partition]) < board.busy(move.from);
    };
    while (!receivers.empty()) {
      const std::uint32_t receiver = receivers.extract(receivers.begin()).value().second;
      std::optional<Move> best;
      for (const std::uint32_t donor : donors.first(partners_max)) {
        if (board.busy(donor) > board.busy(receiver))
          board.find_move(pool, donor, receiver, evens_out, best);
      }
      if (!best) continue;
      board.make(*best);
      donors.put(best->from, -board.busy(best->from));
      donors.update(receiver, -board.busy(receiver));
      receivers.emplace(board.busy(receiver), receiver);
    }
  }

  [[nodiscard]] bool is_overloaded(const Board& board, std::uint32_t member) const {
    return state_.health[member] == Health::behind && board.busy(member) > 1;
  }

  // Takes the pools in the order of their busiest member that is behind.
  void relieve() {
    if (std::ranges::count(state_.health, Health::behind) == 0) return;
    Board board(input_, owners_, state_.needs, state_.capacities);
    member_rates_.resize(input_.member_count);
    std::vector<std::pair<double, const Pool*>> order;
    for (const Pool& pool : input_.pools) {
      double most = 0;
      for (const std::uint32_t partition : pool.partitions) {
        const std::uint32_t member = owners_[partition];
        member_rates_[member] += state_.rates[partition];
        if (is_overloaded(board, member)) most = std::max(most, board.busy(member));
      }
      if (most > 0) order.emplace_back(-most, &pool);
    }
    std::ranges::sort(order);
    for (const auto& [most, pool] : order) {
      if (budget_ > 0) relieve(board, *pool);
    }
  }

  void relieve(Board& board, const Pool& pool) {
    Queue donors;
    for (const std::uint32_t partition : pool.partitions) {
      const std::uint32_t member = owners_[partition];
      if (is_overloaded(board, member)) donors.emplace(-board.busy(member), member);
    }
    partners_.clear();
    for (const std::uint32_t member : pool.members) {
      if (works(member)) partners_.put(member, board.busy(member));
    }
    const Board::Accept accept = [&](const Move& move) { return helps(board, move); };
    while (budget_ > 0 && !donors.empty()) {
      const std::uint32_t donor = donors.extract(donors.begin()).value().second;
      const MemberRecord& record = memo_.members[donor];
      std::optional<Move> best;
      for (const std::uint32_t receiver : partners_.first(partners_max)) {
        // Speeds are estimates, and delays are facts.
        if (memo_.members[receiver].delay < record.delay / 2)
          board.find_move(pool, donor, receiver, accept, best);
      }
      if (!best) continue;
      --budget_;
      output_.explain(best->partition, reason_of(donor));
      board.make(*best);
      member_rates_[donor] -= state_.rates[best->partition];
      member_rates_[best->to] += state_.rates[best->partition];
      partners_.put(best->to, board.busy(best->to));
      // If its other partitions keep up, the member may not be what holds the late ones back. Its
      // speed after one move shows that.
      if (record.is_wholly_late == 0) {
        state_.health[donor] = Health::working;
      } else if (board.busy(donor) > comfortable) {
        donors.emplace(-board.busy(donor), donor);
      }
    }
  }

  // The receiver must stay clearly less busy than the donor was. A backlog passes, so it justifies
  // no rate that the receiver cannot sustain, unless the donor's is as bad.
  [[nodiscard]] bool helps(const Board& board, const Move& move) const {
    const double need = state_.needs[move.partition];
    const double margin = static_cast<double>(settings_.lagging_tolerance_percent) / 100 *
                          (move.effort == Effort::dear ? 1.5 : 1);
    const auto usage = [&](std::uint32_t member, double more) {
      return (member_rates_[member] + more) / state_.capacities[member];
    };
    if (move.effort == Effort::dear && board.busy(move.from) <= 1) return false;
    return need > negligible * state_.capacities[move.from] &&
           !memo_.partitions[move.partition].has(PartitionRecord::is_stuck) &&
           board.busy(move.to, need) < (1 - margin) * board.busy(move.from) &&
           usage(move.to, state_.rates[move.partition]) < std::max(usage(move.from, 0), 1.0);
  }

  [[nodiscard]] std::string reason_of(std::uint32_t donor) const {
    const double speed = state_.capacities[donor] / state_.usual_capacity;
    return sdk::text(input_.member_names[donor].substr(0, name_size_max), " was ",
                     std::lround(memo_.members[donor].delay), " s behind, ",
                     speed < slow
                         ? sdk::text("at about ", std::max(10 * std::lround(10 * speed), 1L),
                                     "% of the others' speed")
                         : "with more work than it can do");
  }

  const Input& input_;
  const Settings& settings_;
  const sdk::RunOutput& output_;
  Memo memo_;
  Diagnosis state_;
  pools::Owners owners_;
  Ladder partners_{input_};
  std::vector<double> member_rates_;  // the sums of their partitions' rates
  std::int64_t budget_ = settings_.max_moves;
};

}  // namespace

pools::Owners balance_by_progress(const Input& input, const Settings& settings,
                                  const sdk::RunOutput& output) {
  return Policy(input, settings, output).run();
}

}  // namespace muster::lag_aware
