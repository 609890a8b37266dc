#include "runtime/assignors/run_memory.hpp"

#include <utility>

#include "runtime/life.hpp"

namespace muster::host {

RunMemory::RunMemory(Life& life, std::string_view group, const Assignor& assignor, Purpose purpose)
    : group_(group),
      role_(purpose == Purpose::shadow ? GroupMemories::Role::shadow : GroupMemories::Role::real),
      pool_(life.space.assignors->memory_pool()) {
  const std::int64_t now_ms = life.space.clock->monotonic_ms();
  // Nothing would ever drop the memory of an id that no protocol owns.
  if ((purpose == Purpose::real || purpose == Purpose::shadow) && life.directory.find(group) >= 0) {
    memory_ = life.memories.open(group, role_, pool_);
    run_ = memory_->start_run(now_ms);
    recalled_ = memory_->recall(assignor, now_ms);
    return;
  }
  real_ = life.memories.find(group, GroupMemories::Role::real);
  shadow_ = life.memories.find(group, GroupMemories::Role::shadow);
  if (real_) recalled_ = real_->recall(assignor, now_ms);
  if (shadow_ && shadow_->recall(assignor, now_ms).base_wants_progress) {
    recalled_.base_wants_progress = true;
  }
}

ViewLoads RunMemory::sample(const OffsetSample& offsets, ProduceRates& rates) {
  if (memory_) {
    pool_->sweep(offsets.monotonic_ms);
    auto kept = memory_->sample(offsets, rates);
    lacks_history_ = !kept;
    if (kept) return std::move(*kept);
  }
  GroupMeter copy;
  for (const auto& memory : {real_, shadow_}) {
    if (memory && copy.topics().empty()) copy = memory->copy_meter(offsets.monotonic_ms);
  }
  return view_loads(offsets, rates, &copy);
}

void RunMemory::finish(Life& life, const Assignor& assignor, const RunOutput& output,
                       bool is_accepted) {
  if (!memory_) return;
  if (lacks_history_) {
    log_full(life, "the host keeps the offset history of at most " +
                       std::to_string(MemoryPool::max_partitions) +
                       " partitions, so its assignor sees no progress");
  }
  if (output.base_wants_progress()) memory_->note_base_wants_progress(assignor);
  if (is_accepted || role_ == GroupMemories::Role::shadow) {
    if (output.memos().bytes() != 0) pool_->sweep(life.space.clock->monotonic_ms());
    if (!memory_->keep(run_, assignor, output.memos())) {
      log_full(life, "the host keeps at most " + std::to_string(MemoryPool::max_memo_bytes >> 20) +
                         " MiB of memos, so the memo of '" + assignor.name + "' is dropped");
    }
  }
  memory_.reset();
  life.memories.close(group_, role_);
}

void RunMemory::log_full(const Life& life, std::string_view what) const {
  if (!pool_->full_log.allows(life.space.clock->monotonic_ms())) return;
  life.space.observer->log(MUSTER_LOG_WARN, "group " + group_ + ": " + std::string(what));
}

}  // namespace muster::host
