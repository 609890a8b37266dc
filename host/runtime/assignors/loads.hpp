// Gets the loads of a view by Kafka requests. See docs/decisions/running-assignors.md.
#pragma once

#include <muster/abi/assignor.h>

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/assignors/progress.hpp"
#include "runtime/meter/group_meter.hpp"
#include "runtime/ports.hpp"

namespace muster::host {

class AssignorRun;
class RunMemory;
struct SpaceContext;

// Estimates produce rates from the end offsets that the runs of all groups see. Any thread.
class ProduceRates {
 public:
  // Samples that are closer together are too noisy, and are ignored.
  static constexpr std::int64_t min_gap_ms = 500;
  // The estimate so far weighs as much as a new interval of at most this length.
  static constexpr std::int64_t smoothing_ms = 10'000;
  // A topic is forgotten when it has not been sampled for this long.
  static constexpr std::int64_t retention_ms = 3'600'000;
  // A preview wants samples that span at least `window_ms`, with no gap over `stale_ms`.
  static constexpr std::int64_t window_ms = 1'000;
  static constexpr std::int64_t stale_ms = 15'000;
  // Further partitions have no rate.
  static constexpr std::size_t max_partitions = 1'000'000;

  // Records the end offsets of a topic's first partitions, and sets the rates that are known.
  void sample(std::string_view topic, std::span<muster_load> partitions, std::int64_t monotonic_ms);
  // Whether a sample at this time would give rates that are good for a preview.
  bool is_recent(std::string_view topic, std::size_t partitions, std::int64_t monotonic_ms);
  // If the last sample followed a long gap, the next one replaces the average over that gap.
  void start_window(std::string_view topic);

 private:
  struct Partition {
    std::int64_t end_offset = -1;
    std::int64_t sampled_ms = 0;
    std::int64_t weight_ms = 0;
    double rate = -1;

    void sample(std::int64_t offset, std::int64_t now_ms);
  };
  struct Topic {
    std::int64_t sampled_ms = 0;
    std::int64_t since_ms = 0;  // of the first sample after a gap or with more partitions
    std::vector<Partition> partitions;
  };

  void forget_idle_topics(std::int64_t now_ms);

  std::mutex mutex_;  // Guards the members below.
  std::map<std::string, Topic, std::less<>> topics_;
  std::size_t partition_count_ = 0;
  std::int64_t next_sweep_ms_ = 0;
};

// A run of consecutive loads of a view. The load at index p sums partition p of all `topics`.
struct LoadSource {
  std::span<const muster_str> topics;
  std::uint32_t partitions = 0;
};

// The committed and end offsets of the partitions that a view's loads come from, at one time.
struct OffsetSample {
  // The end offset of a partition that does not exist. The source topics of a subtopology may have
  // fewer partitions than it has tasks.
  static constexpr std::int64_t no_such_partition = -2;

  // Every offset of these sources is unknown. Their strings must outlive the sample.
  explicit OffsetSample(std::vector<LoadSource> its_sources);

  std::vector<LoadSource> sources;
  std::map<std::string_view, std::vector<muster_load>> topics;  // by partition, without rates
  std::vector<std::uint64_t> owners;  // as in PartitionSample, by unit of the view; or empty
  std::int64_t monotonic_ms = 0;
  std::int64_t now_ms = 0;      // the view's
  bool has_end_offsets = true;  // otherwise it is no sample of the produce rates
};

// By partition or task of a view.
struct ViewLoads {
  std::vector<muster_load> loads;
  std::vector<muster_progress> progress;  // never with MUSTER_PROGRESS_PAUSED
};

// Adds the sample to `rates` and to the group's `meter`. If that is null, the progress is empty.
ViewLoads view_loads(OffsetSample sample, ProduceRates& rates, GroupMeter* meter);

// Samples the committed and end offsets of one run's view. A produce rate needs two samples, and
// usually earlier runs have left the first. In the shard's turn, unless a method says otherwise.
class LoadSampler {
 public:
  enum class Goal : std::uint8_t {
    loads,         // One sample, quickly, because members may be waiting.
    recent_rates,  // One sample, or two with a window between them if the rates are stale.
    window_start,  // Only the first of those two, so that a later run need not wait.
  };

  // `owner` holds this object and `view`. `ready` is called once, on any thread.
  LoadSampler(const SpaceContext& space, const AssignorRun& view, std::weak_ptr<void> owner,
              std::function<void()> ready);

  void start(Goal goal);
  [[nodiscard]] bool is_waiting() const { return step_ != Step::ready; }
  [[nodiscard]] std::int64_t due_ms() const { return due_ms_; }
  // Gives up on late responses, or ends the window.
  void on_due();
  // [worker] Follows `ready`. What is missing is -1. With `memory`, there is progress too.
  [[nodiscard]] ViewLoads loads(RunMemory* memory) const;

 private:
  enum class Step : std::uint8_t { first_sample, window, last_sample, ready };
  enum Part : std::uint8_t { committed_offsets, end_offsets };

  [[nodiscard]] bool has_recent_rates() const;
  void ask(Step step);
  [[nodiscard]] InternalCall request(Part part) const;     // [any]
  void receive(Step step, Part part, OwnedAnswer answer);  // [any]
  void end_sample();                                       // [any] Requires the mutex.
  [[nodiscard]] OffsetSample sample() const;

  const SpaceContext& space_;
  const AssignorRun& view_;
  const std::vector<LoadSource> sources_;
  const muster_progress* const paused_;  // as the group protocol has reported it, or null
  const std::weak_ptr<void> owner_;
  const std::function<void()> ready_;
  Goal goal_ = Goal::loads;
  std::mutex mutex_;  // Guards writes to the members below, which are fixed from `ready` on.
  std::atomic<Step> step_{Step::ready};
  std::atomic<std::int64_t> due_ms_{0};
  std::array<Buffer, 2> responses_;
  std::size_t received_ = 0;
  std::int64_t sampled_ms_ = 0;
};

}  // namespace muster::host
