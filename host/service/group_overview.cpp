#include "service/group_overview.hpp"

#include <muster/abi/host.h>

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <vector>

#include "runtime/shard.hpp"

namespace muster::host {
namespace {

constexpr std::chrono::seconds patience{1};

}  // namespace

struct GroupOverview::Counts {
  std::mutex mutex;
  std::condition_variable answered;
  std::vector<GroupCounts> by_shard;
  std::uint64_t round = 0;
  std::uint32_t answers = 0;  // of this round

  // What comes too late for its round is kept all the same.
  void keep(std::uint64_t of_round, std::uint32_t shard, GroupCounts counts) {
    const std::lock_guard lock(mutex);
    by_shard[shard] = std::move(counts);
    if (of_round == round && ++answers == by_shard.size()) answered.notify_one();
  }
  GroupCounts sum() {
    std::unique_lock lock(mutex);
    answered.wait_for(lock, patience, [this] { return answers == by_shard.size(); });
    GroupCounts out;
    for (const GroupCounts& counts : by_shard) {
      for (const auto& [of, count] : counts) out[of] += count;
    }
    return out;
  }
};

GroupOverview::GroupOverview(Metrics& metrics, Space& space)
    : metrics_(metrics), space_(space), counts_(std::make_shared<Counts>()) {
  counts_->by_shard.resize(space.size());
}

void GroupOverview::count() {
  if (!pace_.is_due()) return;
  const auto started = Pace::Clock::now();
  std::uint64_t round = 0;
  {
    const std::lock_guard lock(counts_->mutex);
    round = ++counts_->round;
    counts_->answers = 0;
  }
  for (std::uint32_t i = 0; i < space_.size(); ++i) {
    space_.shard(i).visit([counts = counts_, round, i](Life* life) {
      counts->keep(round, i, life != nullptr ? count_groups_of(*life) : GroupCounts());
    });
  }
  const GroupCounts now = counts_->sum();
  std::map<std::string, std::uint64_t> by_type;
  std::size_t total = 0;
  for (const auto& [of, count] : now) {
    shown_.insert(of);
    total += count;
  }
  // Counting a group takes far less than reading it.
  constexpr std::size_t groups_per_item = 20;
  pace_.charge(Pace::capped(Pace::Clock::now() - started, total / groups_per_item));
  for (const auto& of : shown_) {
    const auto found = now.find(of);
    const std::uint64_t count = found == now.end() ? 0 : found->second;
    by_type[of.first] += count;
    metrics_
        .gauge({MUSTER_COORDINATOR_METRICS + of.first + "_group_count", "Groups by state",
                metric_label("state", of.second)})
        .set(static_cast<double>(count));
  }
  for (const auto& [type, count] : by_type) {
    metrics_
        .gauge({MUSTER_COORDINATOR_METRICS "group_count", "Groups by rebalance protocol",
                metric_label("protocol", type)})
        .set(static_cast<double>(count));
  }
}

}  // namespace muster::host
