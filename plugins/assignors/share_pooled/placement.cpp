// Chooses the members' partitions within one pool.
#include <algorithm>
#include <cstddef>
#include <functional>
#include <numeric>
#include <queue>
#include <utility>

#include "steps.hpp"

namespace muster::share_pooled {
namespace {

class Placement {
 public:
  Placement(std::span<Holding> holdings, std::uint32_t pool_size)
      : holdings_(holdings), readers_(pool_size), marks_(pool_size) {
    for (const Holding& holding : holdings) {
      for (const std::uint32_t partition : holding.partitions) ++readers_[partition];
    }
  }

  // A member above its quota gives up the partitions that have the most members.
  void trim() {
    for (Holding& holding : holdings_) {
      if (holding.partitions.size() <= holding.quota) continue;
      std::ranges::sort(holding.partitions, {}, [&](std::uint32_t p) { return ranked(p); });
      for (; holding.partitions.size() > holding.quota; holding.partitions.pop_back()) {
        --readers_[holding.partitions.back()];
      }
    }
  }

  // A member below its quota takes those that have the fewest.
  void fill() {
    std::priority_queue<Ranked, std::vector<Ranked>, std::greater<>> emptiest;
    for (std::uint32_t p = 0; p < readers_.size(); ++p) emptiest.push(ranked(p));
    std::vector<std::uint32_t> taken_out;
    for (Holding& holding : holdings_) {
      mark(holding);
      taken_out.clear();
      for (; holding.partitions.size() < holding.quota; emptiest.pop()) {
        const std::uint32_t partition = taken_out.emplace_back(emptiest.top().second);
        if (marks_[partition] == &holding) continue;
        holding.partitions.push_back(partition);
        ++readers_[partition];
      }
      for (const std::uint32_t partition : taken_out) emptiest.push(ranked(partition));
    }
  }

  // Members exchange partitions that have too many members for those that have too few. The former
  // always has a member that the latter lacks, so one pass is enough.
  void level() {
    const std::vector<std::uint32_t> wanted = wanted_readers();
    std::vector<std::uint32_t> lacking;
    for (std::uint32_t p = 0; p < readers_.size(); ++p) {
      if (readers_[p] < wanted[p]) lacking.push_back(p);
    }
    for (Holding& holding : holdings_) {
      mark(holding);
      std::size_t next = lacking.size();
      for (std::uint32_t& partition : holding.partitions) {
        if (readers_[partition] <= wanted[partition]) continue;
        while (next > 0 && marks_[lacking[next - 1]] == &holding) --next;
        if (next == 0) break;
        --readers_[partition];
        partition = lacking[--next];
        if (++readers_[partition] < wanted[partition]) continue;
        lacking[next] = lacking.back();
        lacking.pop_back();
      }
    }
  }

 private:
  using Ranked = std::pair<std::uint32_t, std::uint32_t>;

  Ranked ranked(std::uint32_t partition) const { return {readers_[partition], partition}; }

  void mark(const Holding& holding) {
    for (const std::uint32_t partition : holding.partitions) marks_[partition] = &holding;
  }

  // The remainder of the division stays with the partitions that have the most members.
  std::vector<std::uint32_t> wanted_readers() const {
    const std::size_t size = readers_.size();
    const std::size_t total = std::accumulate(readers_.begin(), readers_.end(), std::size_t{0});
    std::vector<Ranked> fullest(size);
    for (std::uint32_t p = 0; p < size; ++p) fullest[p] = ranked(p);
    std::ranges::sort(fullest, std::greater<>());
    std::vector<std::uint32_t> wanted(size, static_cast<std::uint32_t>(total / size));
    for (const Ranked& one : std::span(fullest).first(total % size)) ++wanted[one.second];
    return wanted;
  }

  std::span<Holding> holdings_;
  std::vector<std::uint32_t> readers_;  // by partition: its number of members
  std::vector<const Holding*> marks_;   // by partition: the last marked holding that has it
};

}  // namespace

void place_partitions(std::span<Holding> holdings, std::uint32_t pool_size) {
  Placement placement(holdings, pool_size);
  placement.trim();
  placement.fill();
  placement.level();
}

}  // namespace muster::share_pooled
