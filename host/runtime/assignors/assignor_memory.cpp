#include "runtime/assignors/assignor_memory.hpp"

#include <algorithm>

#include "runtime/assignors/standstill_search.hpp"
#include "runtime/call_reply.hpp"

namespace muster::host {

bool Quota::resize(std::size_t& share, std::size_t wanted) {
  std::size_t used = used_;
  std::size_t granted = 0;
  do {
    granted = wanted <= limit_ - (used - share) ? wanted : 0;
  } while (!used_.compare_exchange_weak(used, used - share + granted));
  share = granted;
  return granted == wanted;
}

void MemoryPool::add(std::weak_ptr<AssignorMemory> memory) {
  const std::lock_guard lock(mutex_);
  memories_.push_back(std::move(memory));
}

void MemoryPool::sweep(std::int64_t monotonic_ms) {
  std::vector<std::weak_ptr<AssignorMemory>> all;
  {
    const std::lock_guard lock(mutex_);
    if (monotonic_ms < next_sweep_ms_) return;
    next_sweep_ms_ = monotonic_ms + retention_ms / 60;
    std::erase_if(memories_, [](const auto& memory) { return memory.expired(); });
    all = memories_;
  }
  for (const auto& one : all) {
    if (const auto memory = one.lock()) memory->expire(monotonic_ms);
  }
}

AssignorMemory::~AssignorMemory() {
  pool_->memo_bytes.resize(memo_share_, 0);
  pool_->partitions.resize(history_share_, 0);
}

void AssignorMemory::join_pool() {
  if (!is_in_pool_.exchange(true)) pool_->add(weak_from_this());
}

std::uint64_t AssignorMemory::start_run(std::int64_t monotonic_ms) {
  const std::lock_guard lock(memo_mutex_);
  expire_memos(monotonic_ms);
  started_ms_ = monotonic_ms;
  return ++last_run_;
}

AssignorMemory::Recalled AssignorMemory::recall(const Assignor& assignor,
                                                std::int64_t monotonic_ms) {
  const std::lock_guard lock(memo_mutex_);
  expire_memos(monotonic_ms);
  return {author_.is(assignor) ? memos_ : Memos(), base_wants_progress_.is(assignor)};
}

bool AssignorMemory::keep(std::uint64_t run, const Assignor& assignor, Memos memos) {
  const std::size_t bytes = memos.bytes();
  if (bytes != 0) join_pool();
  const std::lock_guard lock(memo_mutex_);
  if (run < kept_run_) return true;
  kept_run_ = run;
  const bool fits = pool_->memo_bytes.resize(memo_share_, bytes);
  memos_ = fits ? std::move(memos) : Memos();
  author_ = {assignor.name, assignor.build};
  return fits;
}

void AssignorMemory::note_base_wants_progress(const Assignor& assignor) {
  join_pool();
  const std::lock_guard lock(memo_mutex_);
  base_wants_progress_ = {assignor.name, assignor.build};
}

std::optional<ViewLoads> AssignorMemory::sample(const OffsetSample& offsets, ProduceRates& rates) {
  std::size_t partitions = 0;
  for (const auto& [topic, loads] : offsets.topics) partitions += loads.size();
  join_pool();
  const std::lock_guard lock(history_mutex_);
  expire_histories(offsets.monotonic_ms);
  sampled_ms_ = std::max(sampled_ms_, offsets.monotonic_ms);
  if (pool_->partitions.resize(history_share_, partitions)) {
    return view_loads(offsets, rates, &meter_);
  }
  meter_ = {};
  return std::nullopt;
}

GroupMeter AssignorMemory::copy_meter(std::int64_t monotonic_ms) {
  const std::lock_guard lock(history_mutex_);
  expire_histories(monotonic_ms);
  return meter_;
}

void AssignorMemory::search_standstills(Caller& caller) {
  std::unique_lock lock(history_mutex_);
  StandstillSearch search(meter_);
  lock.unlock();
  if (search.is_empty()) return;
  InternalCall call = search.request();
  auto done = [weak = weak_from_this(), search = std::move(search)](OwnedAnswer answer) {
    const auto memory = weak.lock();
    if (!memory) return;
    answer.join();
    const std::lock_guard again(memory->history_mutex_);
    search.note(answer.body, memory->meter_);
  };
  caller.call(std::move(call), {std::make_shared<CallReply>(std::move(done)), 0});
}

AssignorMemory::Snapshot AssignorMemory::snapshot(std::int64_t monotonic_ms) {
  expire(monotonic_ms);
  const std::scoped_lock lock(memo_mutex_, history_mutex_);
  Snapshot all{author_.name, memos_, {}};
  // After a swap to an assignor that reads no offsets, the progress would belong to another time.
  constexpr std::int64_t fresh_ms = 60'000;
  if (monotonic_ms - sampled_ms_ > fresh_ms) return all;
  for (const auto& [topic, partitions] : meter_.topics()) {
    std::vector<muster_progress>& progress = all.progress[topic];
    for (const PartitionMeter& partition : partitions) progress.push_back(progress_of(partition));
  }
  return all;
}

void AssignorMemory::expire(std::int64_t monotonic_ms) {
  {
    const std::lock_guard lock(memo_mutex_);
    expire_memos(monotonic_ms);
  }
  // A shard sweeps, and must not wait for a worker. Histories that one is reading are not idle.
  const std::unique_lock lock(history_mutex_, std::try_to_lock);
  if (lock) expire_histories(monotonic_ms);
}

void AssignorMemory::expire_memos(std::int64_t monotonic_ms) {
  if (monotonic_ms - started_ms_ <= MemoryPool::retention_ms) return;
  memos_ = {};
  pool_->memo_bytes.resize(memo_share_, 0);
}

void AssignorMemory::expire_histories(std::int64_t monotonic_ms) {
  if (monotonic_ms - sampled_ms_ <= MemoryPool::retention_ms) return;
  meter_ = {};
  pool_->partitions.resize(history_share_, 0);
}

std::shared_ptr<AssignorMemory> GroupMemories::find(std::string_view group, Role role) const {
  const auto found = memories_.find({std::string(group), role});
  return found == memories_.end() ? nullptr : found->second;
}

std::shared_ptr<AssignorMemory> GroupMemories::open(std::string_view group, Role role,
                                                    std::shared_ptr<MemoryPool> pool) {
  std::shared_ptr<AssignorMemory>& memory = memories_[{std::string(group), role}];
  if (!memory) memory = std::make_shared<AssignorMemory>(std::move(pool));
  return memory;
}

void GroupMemories::close(std::string_view group, Role role) {
  const auto found = memories_.find({std::string(group), role});
  if (found != memories_.end() && found->second->is_unused() && found->second.use_count() == 1) {
    memories_.erase(found);
  }
}

void GroupMemories::forget(std::string_view group) {
  if (memories_.empty()) return;
  for (const Role role : {Role::real, Role::shadow}) memories_.erase({std::string(group), role});
}

}  // namespace muster::host
