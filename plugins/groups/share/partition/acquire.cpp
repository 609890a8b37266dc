// Acquiring: what a member is given of the batches that the log gave.
#include <algorithm>
#include <limits>

#include "partition/share_partition.hpp"

namespace muster::share {
namespace {

std::int16_t one_more(std::int16_t count) {
  return count == std::numeric_limits<std::int16_t>::max() ? count
                                                           : static_cast<std::int16_t>(count + 1);
}

}  // namespace

class SharePartition::Acquiring {
 public:
  Acquiring(const SharePartition& of, const AcquireLimits& limits,
            std::span<const FetchedBatch> fetched, Acquisition& out)
      : of_(of),
        limits_(limits),
        fetched_(fetched),
        out_(out),
        first_(std::max(fetched.front().base_offset, of.start_offset_)),
        last_(fetched.back().last_offset),
        // Of those that may be tried once more: from here on they fail more often than not.
        suspicious_count_(std::max(2, (limits.delivery_count_limit + 1) / 2)) {}

  void run();

 private:
  bool find_limits();
  void archive_skipped();
  bool acquire_again(const InFlightBatch& batch);
  std::int64_t acquire_runs(const InFlightBatch& batch);
  std::int64_t acquire_new(std::int64_t first, std::int64_t last);
  void archive_aborted();

  [[nodiscard]] std::int64_t left() const { return most_ - acquired_; }
  [[nodiscard]] std::int64_t end_of_fetched_at(std::int64_t offset) const;
  void change(RunChange::Kind kind, DeliveryState to, std::int16_t count, const Run& run);
  void acquire_batch(std::int64_t first, std::int64_t last);

  const SharePartition& of_;
  const AcquireLimits& limits_;
  std::span<const FetchedBatch> fetched_;
  Acquisition& out_;
  std::int64_t first_;  // that may be acquired
  std::int64_t last_;
  std::int32_t suspicious_count_;
  std::int64_t most_ = 0;
  std::int64_t acquired_ = 0;
};

void SharePartition::acquire(std::string_view member, const AcquireLimits& limits,
                             std::span<const FetchedBatch> fetched, Acquisition& out) const {
  out.clear();
  if (fetched.empty() || limits.max_records <= 0) return;
  if (fetched.back().last_offset < start_offset_) return;
  Acquiring(*this, limits, fetched, out).run();
  if (out.changes.runs.empty()) return;
  out.changes.member = member;
  out.changes.node = limits.node;
}

void SharePartition::Acquiring::run() {
  if (!find_limits()) return;
  archive_skipped();
  if (first_ > last_) return;
  std::int64_t next = first_;  // behind what is in flight
  for (auto batch = of_.find(first_); batch != of_.batches_.end(); ++batch) {
    if (batch->first_offset() > last_) break;
    next = batch->last_offset() + 1;
    if (left() <= 0) break;
    if (batch->is_gap()) {
      acquired_ += acquire_new(std::max(batch->first_offset(), first_),
                               std::min(batch->last_offset(), last_));
    } else if (!acquire_again(*batch)) {
      most_ = 0;
      break;
    }
  }
  if (left() > 0 && next <= last_) acquired_ += acquire_new(next, last_);
  if (std::ranges::any_of(fetched_, &FetchedBatch::is_aborted)) archive_aborted();
  for (const AcquiredRecords& one : out_.records) {
    out_.record_count += one.last_offset - one.first_offset + 1;
  }
}

// A full window may still be filled up inside.
bool SharePartition::Acquiring::find_limits() {
  most_ = std::min<std::int64_t>(limits_.max_records,
                                 limits_.max_record_locks - of_.in_flight_records());
  if (most_ > 0) return true;
  if (limits_.fetch_offset > of_.end_offset_) return false;
  most_ = std::min<std::int64_t>(limits_.max_records, of_.end_offset_ - limits_.fetch_offset + 1);
  last_ = std::min(last_, of_.end_offset_);
  return true;
}

// What was asked for and did not come is not in the log any more: compaction took it.
void SharePartition::Acquiring::archive_skipped() {
  const std::int64_t first = std::max(limits_.fetch_offset, of_.start_offset_);
  const std::int64_t last = fetched_.front().base_offset - 1;
  for (auto batch = of_.find(first); batch != of_.batches_.end(); ++batch) {
    if (batch->first_offset() > last) return;
    for_each_run(*batch, first, last, [&](const Run& run) {
      if (run.delivery.state != DeliveryState::available) return;
      change(batch->is_gap() ? RunChange::Kind::add : RunChange::Kind::set, DeliveryState::archived,
             run.delivery.count, run);
    });
  }
}

// False: no more can be given in this answer, so that records which fail others are kept apart.
bool SharePartition::Acquiring::acquire_again(const InFlightBatch& batch) {
  std::int16_t most_often = -1;
  for_each_run(batch, first_, last_, [&](const Run& run) {
    if (run.delivery.state != DeliveryState::available) return;
    most_often = std::max(most_often, run.delivery.count);
  });
  if (most_often < 0) return true;
  const bool is_suspicious = most_often >= suspicious_count_;
  if (is_suspicious && acquired_ > 0) return false;

  const bool is_whole =
      batch.run_count() == 1 && batch.last_offset() <= last_ && batch.first_offset() >= first_;
  if (is_whole && !is_suspicious && !(limits_.exact && batch.size() > left())) {
    const Run run = batch.run(0);
    change(RunChange::Kind::set, DeliveryState::acquired, one_more(run.delivery.count), run);
    out_.records.push_back({run.first_offset, run.last_offset, one_more(run.delivery.count)});
    acquired_ += batch.size();
    return true;
  }
  const std::int64_t acquired = acquire_runs(batch);
  acquired_ += acquired;
  return !(is_suspicious && acquired > 0);
}

std::int64_t SharePartition::Acquiring::acquire_runs(const InFlightBatch& batch) {
  const std::int32_t limit = limits_.delivery_count_limit;
  const std::size_t records_before = out_.records.size();
  std::int64_t acquired = 0;
  std::int64_t most_suspicious = -1;
  for (std::size_t at = batch.run_at(first_); at < batch.run_count(); ++at) {
    Run run = batch.run(at).cut(first_, last_);
    if (run.first_offset > last_) break;
    if (run.delivery.state != DeliveryState::available || run.empty()) continue;
    const std::int16_t count = run.delivery.count;
    const bool is_last_try = limit > 2 && count == limit - 1;
    if (is_last_try && acquired > 0) break;
    if (count >= suspicious_count_ && most_suspicious < 0) {
      const int halvings = std::min(count - suspicious_count_ + 1, 62);
      most_suspicious = std::max<std::int64_t>(1, batch.size() >> halvings);
    }
    std::int64_t take = run.size();
    if (is_last_try) take = 1;
    if (limits_.exact) take = std::min(take, left() - acquired);
    if (acquired < most_suspicious) take = std::min(take, most_suspicious - acquired);
    run.last_offset = run.first_offset + take - 1;

    change(RunChange::Kind::set, DeliveryState::acquired, one_more(count), run);
    const bool joins = out_.records.size() > records_before &&
                       out_.records.back().last_offset + 1 == run.first_offset &&
                       out_.records.back().delivery_count == one_more(count);
    if (joins) {
      out_.records.back().last_offset = run.last_offset;
    } else {
      out_.records.push_back({run.first_offset, run.last_offset, one_more(count)});
    }
    acquired += take;
    const bool is_full = limits_.exact && acquired == left();
    if (is_last_try || is_full || acquired == most_suspicious) break;
  }
  return acquired;
}

// More than max_records up to the end of a batch of the log, so that clients need not cut it; an
// exact answer leaves the rest of that batch available.
std::int64_t SharePartition::Acquiring::acquire_new(std::int64_t first, std::int64_t last) {
  if (left() < last - first + 1) last = std::min(last, end_of_fetched_at(first + left() - 1));
  const std::int64_t size = last - first + 1;
  if (limits_.exact && size > left()) {
    change(RunChange::Kind::add, DeliveryState::available, 0, {first, last, {}});
    const std::int64_t last_given = first + left() - 1;
    change(RunChange::Kind::set, DeliveryState::acquired, 1, {first, last_given, {}});
    out_.records.push_back({first, last_given, 1});
    return left();
  }
  if (!limits_.exact && size > limits_.batch_size) {
    for (const FetchedBatch& batch : fetched_) {
      if (batch.base_offset > last) break;
      if (batch.base_offset - first < std::max(1, limits_.batch_size)) continue;
      acquire_batch(first, batch.base_offset - 1);
      first = batch.base_offset;
    }
  }
  acquire_batch(first, last);
  return size;
}

void SharePartition::Acquiring::archive_aborted() {
  std::vector<AcquiredRecords> kept;
  for (AcquiredRecords rest : out_.records) {
    for (const FetchedBatch& batch : fetched_) {
      if (!batch.is_aborted || batch.last_offset < rest.first_offset) continue;
      if (batch.base_offset > rest.last_offset) break;
      const Run run =
          Run{batch.base_offset, batch.last_offset, {}}.cut(rest.first_offset, rest.last_offset);
      change(RunChange::Kind::set, DeliveryState::archived, rest.delivery_count, run);
      if (run.first_offset > rest.first_offset) {
        kept.push_back({rest.first_offset, run.first_offset - 1, rest.delivery_count});
      }
      rest.first_offset = run.last_offset + 1;
    }
    if (rest.first_offset <= rest.last_offset) kept.push_back(rest);
  }
  out_.records = std::move(kept);
}

// Where the batch of the log ends that has the offset; the offset itself if none has.
std::int64_t SharePartition::Acquiring::end_of_fetched_at(std::int64_t offset) const {
  const auto batch = std::ranges::partition_point(
      fetched_, [offset](const FetchedBatch& one) { return one.last_offset < offset; });
  return batch != fetched_.end() && batch->base_offset <= offset ? batch->last_offset : offset;
}

void SharePartition::Acquiring::change(RunChange::Kind kind, DeliveryState to, std::int16_t count,
                                       const Run& run) {
  const std::int64_t until = to == DeliveryState::acquired ? limits_.locked_until_ms : 0;
  out_.changes.runs.push_back({kind, to, count, run.first_offset, run.last_offset, until});
}

void SharePartition::Acquiring::acquire_batch(std::int64_t first, std::int64_t last) {
  change(RunChange::Kind::add, DeliveryState::acquired, 1, {first, last, {}});
  out_.records.push_back({first, last, 1});
}

}  // namespace muster::share
