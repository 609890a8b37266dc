// The steps of balancing by progress.
#include <loads/balancer.hpp>

#include <muster/sdk/text.hpp>
#include <pools/even_quotas.hpp>

#include "board.hpp"
#include "diagnosis.hpp"
#include "memo.hpp"
#include "relief.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <optional>
#include <ranges>
#include <utility>
#include <vector>

namespace muster::lag_aware {
namespace {

using Indexes = std::vector<std::uint32_t>;
using pools::Pool;

constexpr std::uint8_t settling_seconds = 120;
// A partition with older records has a backlog.
constexpr std::int64_t backlog_age_ms = 10'000;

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
    // A task without an owner comes with the member that has its state, which may hang.
    for (std::size_t task = 0; !all_work_ && task < owners_.size(); ++task) {
      if (input_.workers[task] == MUSTER_NONE && owners_[task] != MUSTER_NONE &&
          !state_.works(owners_[task]))
        owners_[task] = MUSTER_NONE;
    }
    empty_stalled();
    const bool has_newcomers = !std::ranges::all_of(newcomers, &Indexes::empty);
    if (has_newcomers || std::ranges::count(owners_, MUSTER_NONE) != 0) {
      sizes_ = sizes_of(input_, memo_, Demands(input_, settings_, memo_, state_).needs);
      Board board(input_, owners_, sizes_, state_.capacities, room_by_count());
      for (const Pool& pool : input_.pools) place_unowned(board, pool);
      for (std::size_t index = 0; index < newcomers.size(); ++index)
        welcome(board, input_.pools[index],
                board.has_quotas() ? input_.pools[index].members : newcomers[index]);
    }
    relieve(input_, settings_, memo_, state_, output_, owners_);
    for (auto&& [record, owner, worker] :
         std::views::zip(memo_.partitions, owners_, input_.workers)) {
      if (owner != worker) record.settles_for = settling_seconds;
    }
    output_.remember(memo_.bytes());
    return std::move(owners_);
  }

 private:
  // While the counts are even and no member is late or has been behind, joins and leaves keep them
  // so. The same members get one partition more as under `uniform`, so the group has no more moves.
  [[nodiscard]] std::vector<std::int64_t> room_by_count() const {
    if (input_.effort || input_.pools.size() != 1 ||
        input_.pools[0].members.size() != input_.member_count ||
        std::ranges::any_of(memo_.members, [](const auto& one) {
          return one.capacity > 0 || one.late_sightings > 1;
        })) {
      return {};
    }
    std::vector<std::int64_t> counts(input_.member_count);
    for (const std::uint32_t owner : owners_) {
      if (owner != MUSTER_NONE) ++counts[owner];
    }
    const std::int64_t most = std::ranges::max(counts);
    const auto is_short = [&](std::int64_t count) { return count != 0 && count + 1 < most; };
    if (most == 0 || std::ranges::any_of(counts, is_short)) return {};
    pools::EvenQuotas quotas(static_cast<std::uint32_t>(input_.pools[0].partitions.size()),
                             input_.member_count);
    for (std::int64_t& count : counts)
      count = quotas.next(static_cast<std::uint32_t>(count)) - count;
    for (std::uint32_t member = 0; member < input_.member_count; ++member) {
      if (counts[member] != 0 && !state_.works(member)) return {};
    }
    return counts;
  }

  // Otherwise each new member of a deploy would get the backlog that the last one has built up.
  // Members that join within seconds of each other have built up none.
  [[nodiscard]] bool has_moved_with_backlog(std::uint32_t partition) const {
    constexpr int together_seconds = 12;
    const int left = memo_.partitions[partition].settles_for;
    return left > 0 && left <= settling_seconds - together_seconds && !input_.progress.empty() &&
           input_.progress[partition].age_ms > backlog_age_ms;
  }

  // Every partition needs an owner, so if no member of the pool works, they all count.
  void place_unowned(Board& board, const Pool& pool) const {
    const auto works = [&](std::uint32_t member) { return state_.works(member); };
    if (std::ranges::none_of(pool.partitions, [&](auto p) { return owners_[p] == MUSTER_NONE; }))
      return;
    Indexes working;
    if (!all_work_) std::ranges::copy_if(pool.members, std::back_inserter(working), works);
    board.place_unowned(pool, working.empty() ? pool.members : working);
  }

  // By pool: the members that have nothing of it because they have just joined or subscribed.
  // A pool of which nobody has anything is spread evenly in any case.
  std::vector<Indexes> find_newcomers() {
    Indexes changed;
    for (std::uint32_t member = 0; member < input_.member_count; ++member) {
      const std::uint32_t own =
          input_.subscriptions.empty() ? 1 : input_.subscriptions[member] | 1U;
      MemberRecord& record = memo_.members[member];
      const std::uint32_t former = std::exchange(record.subscription, own);
      if (former != own && (former != 0 || record.holding == 0)) changed.push_back(member);
    }
    std::vector<Indexes> all(input_.pools.size());
    if (changed.empty() && input_.newcomers.empty()) return all;
    std::vector<const Pool*> last_pool(input_.member_count);
    for (std::size_t index = 0; index < all.size(); ++index) {
      const Pool& pool = input_.pools[index];
      bool has_owners = false;
      for (const std::uint32_t partition : pool.partitions) {
        if (owners_[partition] == MUSTER_NONE) continue;
        last_pool[owners_[partition]] = &pool;
        has_owners = true;
      }
      if (!has_owners) continue;
      all[index] = input_.newcomers;
      for (const std::uint32_t member : changed) {
        if (last_pool[member] != &pool && std::ranges::binary_search(pool.members, member))
          all[index].push_back(member);
      }
      std::erase_if(all[index], [&](std::uint32_t member) { return !state_.works(member); });
    }
    return all;
  }

  // A partition that has stalled a second member stays there, or it would stall them all in turn.
  // That also clears the first one, which then gets its share again.
  void empty_stalled() {
    if (std::ranges::count(state_.health, Health::stalled) == 0) return;
    bool has_culprit = false;
    for (const Pool& pool : input_.pools) {
      if (std::ranges::none_of(pool.members, [&](auto member) { return state_.works(member); }))
        continue;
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
        output_.explain(partition, sdk::text(input_.name_of(member), " had committed nothing for ",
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
    Ladder& donors = donors_;
    donors.clear();
    // A hung member would not let go, and no periodic run starts while a move is open.
    for (const std::uint32_t partition : pool.partitions) {
      const std::uint32_t owner = owners_[partition];
      if (state_.works(owner) && board.may_lose(owner)) donors.put(owner, -board.busy(owner));
    }
    std::vector<std::pair<double, std::uint32_t>> idlest;
    for (const std::uint32_t member : newcomers) {
      if (board.may_gain(member)) idlest.emplace_back(board.busy(member), member);
    }
    keep_least(idlest, pool.partitions.size());
    MemberQueue receivers(idlest.begin(), idlest.end());
    const Board::Accept evens_out = [&](const Move& move) {
      if (has_moved_with_backlog(move.partition)) return false;
      if (board.has_quotas()) return true;
      // Leaving a rack costs for good, and restoring state only once.
      const double gap = move.effort == Effort::dear && !input_.zones.empty() ? 2.25 : 1.25;
      return move.cost < 0 &&
             board.busy(move.to, gap * sizes_[move.partition]) < board.busy(move.from);
    };
    while (!receivers.empty()) {
      const std::uint32_t receiver = receivers.extract(receivers.begin()).value().second;
      std::optional<Move> best;
      const auto search = [&](const Board::Accept& accept) {
        for (const std::uint32_t donor : donors.first(partners_max)) {
          if (board.has_quotas() || board.busy(donor) > board.busy(receiver))
            board.find_move(pool, donor, receiver, accept, best);
        }
      };
      search(evens_out);
      if (!best && board.has_quotas()) search([](const Move&) { return true; });
      if (!best) continue;
      board.make(*best);
      donors.put(best->from, -board.busy(best->from));
      donors.update(receiver, -board.busy(receiver));
      if (!board.may_lose(best->from)) donors.erase(best->from);
      if (board.may_gain(receiver)) receivers.emplace(board.busy(receiver), receiver);
    }
  }

  const Input& input_;
  const Settings& settings_;
  const sdk::RunOutput& output_;
  Memo memo_;
  Diagnosis state_;
  pools::Owners owners_;
  std::vector<double> sizes_;  // by partition
  Ladder donors_{input_};
  bool all_work_ =
      std::ranges::none_of(state_.health, [](Health one) { return one >= Health::silent; });
};

}  // namespace

pools::Owners balance_by_progress(const Input& input, const Settings& settings,
                                  const sdk::RunOutput& output) {
  return Policy(input, settings, output).run();
}

}  // namespace muster::lag_aware
