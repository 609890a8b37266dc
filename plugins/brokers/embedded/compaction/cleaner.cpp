// See cleaner.hpp.
#include "compaction/cleaner.hpp"

#include <base/threads.hpp>

#include <algorithm>
#include <exception>
#include <vector>

namespace muster::embedded {
namespace {

constexpr std::int64_t first_cleaner_retry_ms = 1000;
constexpr std::int64_t longest_cleaner_retry_ms = 600'000;

}  // namespace

Cleaner::Cleaner(const sdk::Host& host, TopicRegistry& topics, const CleanerSettings& settings)
    : host_(host),
      topics_(topics),
      settings_(settings),
      passes_(host.counter("muster_log_cleaner_passes_total", "Completed compaction passes")),
      seconds_(host.counter("muster_log_cleaner_seconds_total", "Time spent in compaction passes")),
      io_bytes_(host.counter("muster_log_cleaner_io_bytes_total",
                             "Bytes that compaction read and wrote")),
      removed_records_(host.counter("muster_log_cleaner_removed_records_total",
                                    "Records and transaction markers that compaction removed")),
      failures_(host.counter("muster_log_cleaner_failures_total",
                             "Failed attempts to compact a partition")),
      uncleanable_(host.gauge("muster_log_cleaner_uncleanable_partitions",
                              "Partitions whose last compaction failed")) {
  if (!settings.enabled) return;
  thread_ = base::start_periodic_thread(std::max<std::int64_t>(settings.backoff_ms, 1),
                                        [this](const std::stop_token& stop) { work(stop); });
}

void Cleaner::work(const std::stop_token& stop) {
  try {
    for (bool busy = true; busy && !stop.stop_requested();) busy = round(stop);
  } catch (const std::exception& error) {
    failures_.add(1);
    host_.error("cannot choose logs to compact: ", error.what());
  }
}

bool Cleaner::round(const std::stop_token& stop) {
  const Topics topics = topics_.current();
  std::erase_if(logs_, [&](const auto& entry) {
    const Topic* const topic = topics->by_id(entry.first);
    return topic == nullptr || !topic->config->compacted;
  });
  std::vector<Target> targets;
  std::vector<std::pair<DuePass, std::size_t>> due;  // with an index into `targets`
  for (const TopicPtr& topic : topics->all()) {
    if (!topic->config->compacted) continue;
    std::vector<LogState>& states = logs_[topic->id];
    states.resize(topic->partitions.size());
    for (std::size_t i = 0; i < states.size() && !stop.stop_requested(); ++i) {
      const Target target{*topic, static_cast<std::int32_t>(i), *topic->partitions[i], states[i]};
      if (const auto pass = check(target)) {
        due.emplace_back(*pass, targets.size());
        targets.push_back(target);
      }
    }
  }
  std::ranges::sort(due, {},
                    [](const auto& one) { return std::pair(-one.first.dirty_ratio, one.second); });
  bool completed = false;
  for (const auto& [pass, index] : due) {
    if (stop.stop_requested()) break;
    if (is_current(targets[index])) completed |= clean(targets[index], pass, stop);
  }
  count_uncleanable();
  return completed;
}

std::optional<DuePass> Cleaner::check(const Target& target) {
  if (host_.monotonic_us() / 1000 < target.state.retry_at_ms) return std::nullopt;
  const auto due =
      target.state.schedule.check(target.partition, *target.topic.config, BrokerTime(host_));
  if (!due) {
    fail(target, due.error().what);
    return std::nullopt;
  }
  // Retention or DeleteRecords may have removed what could not be compacted.
  if (!*due) target.state.failure.clear();
  return *due;
}

bool Cleaner::clean(const Target& target, const DuePass& pass, const std::stop_token& stop) {
  const std::int64_t started_us = host_.monotonic_us();
  const BrokerTime now(host_);
  Stored<PassResult> result;
  try {
    PassInput input{.dirty = pass.dirty,
                    .producers = target.partition.producer_entries(now),
                    .now_ms = now.wall_ms(),
                    .delete_retention_ms = target.topic.config->delete_retention_ms,
                    .segment_bytes = target.topic.config->roll_bytes,
                    .map_bytes = settings_.map_bytes,
                    .map_load_factor = settings_.map_load_factor,
                    .proceed = [&](std::int64_t bytes) {
                      throttle(bytes, stop);
                      return !stop.stop_requested() && is_current(target);
                    }};
    host_.fill_random(input.secret);
    result = run_pass(target.partition.log_to_compact(), input);
  } catch (const std::exception& error) {
    result = std::unexpected(StorageError{error.what()});
  }
  const std::int64_t took_ms = (host_.monotonic_us() - started_us) / 1000;
  seconds_.add(static_cast<double>(took_ms) / 1000);
  if (!result) {
    fail(target, result.error().what);
    return false;
  }
  removed_records_.add(static_cast<double>(result->removed_records));
  if (!result->completed) return false;
  target.state.schedule.completed(pass, *result);
  host_.log(target.state.failure.empty() ? MUSTER_LOG_DEBUG : MUSTER_LOG_INFO,
            "compacted topic=", target.topic.name, " partition=", target.index,
            " to_offset=", result->cleaned_to, " removed_records=", result->removed_records,
            " ms=", took_ms);
  target.state.failure.clear();
  passes_.add(1);
  return true;
}

bool Cleaner::is_current(const Target& target) const {
  const Topics topics = topics_.current();
  const Topic* const topic = topics->by_id(target.topic.id);
  return topic != nullptr && topic->config == target.topic.config && !target.partition.closed();
}

void Cleaner::throttle(std::int64_t bytes, const std::stop_token& stop) {
  io_bytes_.add(static_cast<double>(bytes));
  if (settings_.bytes_per_second == 0) return;
  constexpr double burst_ms = 100;
  const double now_ms = static_cast<double>(host_.monotonic_us()) / 1000;
  io_paid_until_ms_ = std::max(io_paid_until_ms_, now_ms - burst_ms) +
                      1000 * static_cast<double>(bytes) / settings_.bytes_per_second;
  if (io_paid_until_ms_ > now_ms)
    base::sleep_unless_stopped(stop, static_cast<std::int64_t>(io_paid_until_ms_ - now_ms));
}

void Cleaner::fail(const Target& target, const std::string& cause) {
  if (target.partition.closed()) return;  // The topic was deleted during the pass.
  LogState& state = target.state;
  state.retry_delay_ms = state.failure.empty()
                             ? first_cleaner_retry_ms
                             : std::min(2 * state.retry_delay_ms, longest_cleaner_retry_ms);
  state.retry_at_ms = host_.monotonic_us() / 1000 + state.retry_delay_ms;
  failures_.add(1);
  // The storage leaves out a cause that it has already logged.
  if (!state.failure.empty() && (cause.empty() || cause == state.failure)) return;
  state.failure = cause.empty() ? "the storage is failing" : cause;
  host_.error("cannot compact topic=", target.topic.name, " partition=", target.index,
              ", will retry: ", state.failure);
}

void Cleaner::count_uncleanable() {
  std::int64_t count = 0;
  for (const auto& [id, states] : logs_) {
    count +=
        std::ranges::count_if(states, [](const LogState& state) { return !state.failure.empty(); });
  }
  uncleanable_.add(static_cast<double>(count - std::exchange(uncleanable_count_, count)));
}

}  // namespace muster::embedded
