// One compaction pass over one log. It first maps each key of the dirty range to its latest offset,
// and then replaces the segments from the start of the log with what is not superseded.
//
// Segments are replaced oldest first, and each replacement is atomic. A pass can therefore end at
// any point: a tombstone or marker never gets its delete horizon before the records that it
// cancels are gone. It runs beside appends, fetches and trims.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "compaction/key_map.hpp"
#include "log/log.hpp"

namespace muster::embedded {

struct PassInput {
  // Ends in a closed segment, and not beyond the last stable offset. If it is empty, the pass only
  // removes what has reached its delete horizon.
  LogOffsets dirty;
  std::vector<ProducerEntry> producers;  // the active ones, by ascending id
  std::int64_t now_ms = 0;
  std::int64_t delete_retention_ms = 0;
  std::int64_t segment_bytes = largest_segment_bytes;  // up to which segments are merged
  std::size_t map_bytes = 0;
  double map_load_factor = 0;
  HashSecret secret{};
  // Is told how many bytes were read or written, and returns false to interrupt the pass.
  std::function<bool(std::int64_t)> proceed;
};

struct PassResult {
  bool completed = false;       // false if `proceed` or a trim interrupted it
  std::int64_t cleaned_to = 0;  // less than the end of the dirty range if the key map filled up
  std::int64_t removed_records = 0;
  // The latest delete horizon at which something that this pass retained can be removed.
  std::optional<std::int64_t> horizon_ms;
};

// Also throws, if memory runs out or a library fails. The log is valid after any outcome.
Stored<PassResult> run_pass(PartitionLog& log, const PassInput& input);

}  // namespace muster::embedded
