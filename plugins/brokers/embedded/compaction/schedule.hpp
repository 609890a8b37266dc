// Decides when one log is compacted, and how far, from its topic's configs. One thread at a time.
#pragma once

#include <cstdint>
#include <optional>

#include "compaction/pass.hpp"
#include "partition/partition.hpp"
#include "topics/topic_config.hpp"

namespace muster::embedded {

struct DuePass {
  LogOffsets dirty;
  double dirty_ratio = 0;
};

// Losing this state in a restart only postpones work until the log's next pass.
class CompactionSchedule {
 public:
  // Closes the active segment if it is too old, and returns the pass that is due, if any.
  Stored<std::optional<DuePass>> check(Partition& partition, const TopicConfig& config,
                                       const BrokerTime& now);
  void completed(const DuePass& pass, const PassResult& result);

 private:
  // Returns the first offset in `range` that min.compaction.lag.ms protects, or at least its end.
  Stored<std::int64_t> old_enough_to(const PartitionLog& log, LogOffsets range, std::int64_t lag_ms,
                                     const BrokerTime& now);

  std::int64_t goal_ = 0;  // of the last pass, which ends earlier if its key map fills up
  std::optional<std::int64_t> horizon_ms_;
  // The dirty batches before this offset were found to be older than this lag.
  std::int64_t aged_to_ = 0;
  std::int64_t aged_lag_ms_ = 0;
};

}  // namespace muster::embedded
