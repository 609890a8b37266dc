// What is asked of a share partition, and what comes of it besides its changes. Values, any thread.
#pragma once

#include <array>
#include <cstdint>
#include <tuple>
#include <vector>

#include "partition/backoff.hpp"
#include "partition/changes.hpp"
#include "state/state_batch.hpp"

namespace muster::share {

// As the log has it. Control batches are acquired like others; clients report them as gaps.
struct FetchedBatch {
  std::int64_t base_offset = 0;
  std::int64_t last_offset = 0;
  bool is_aborted = false;  // and the group reads what is committed: never delivered
};

struct AcquireLimits {
  bool exact = false;            // record-limit mode: never a record more than max_records
  std::int32_t max_records = 0;  // that the request still takes
  std::int32_t batch_size = 0;
  std::int64_t fetch_offset = 0;  // that the log was asked for
  std::int64_t locked_until_ms = 0;
  std::int32_t delivery_count_limit = 0;
  std::int32_t max_record_locks = 0;
  std::int32_t node = -1;  // of the session that gets the locks
};

struct AcquiredRecords {
  std::int64_t first_offset = 0;
  std::int64_t last_offset = 0;
  std::int16_t delivery_count = 0;

  friend bool operator==(const AcquiredRecords&, const AcquiredRecords&) = default;
};

// Nothing of it is stored: who loads the state again delivers it again.
struct Acquisition {
  PartitionChanges changes;
  std::vector<AcquiredRecords> records;  // ascending
  std::int64_t record_count = 0;

  void clear();
};

struct DeliveryRules {
  std::int64_t locked_until_ms = 0;  // of what is renewed
  std::int32_t delivery_count_limit = 0;
  bool renew_enabled = true;
  bool has_dead_letter_queue = false;
  std::int32_t node = -1;  // of the session that renews or releases locks
  Backoff backoff{};
  std::int64_t now_ms = 0;  // from which a delay counts
};

// Records that are ARCHIVING: they go to the dead-letter queue, then letters_sent() archives them.
struct DeadLetters {
  std::int64_t first_offset = 0;
  std::int64_t last_offset = 0;
  std::int16_t delivery_count = 0;
  bool rejected = false;  // else delivered as often as the group allows

  static auto fields(auto& self) {
    return std::tie(self.first_offset, self.last_offset, self.delivery_count, self.rejected);
  }
  friend bool operator==(const DeadLetters&, const DeadLetters&) = default;
};

// What the leader writes of it: the share coordinator's WriteShareGroupState. The start offset is
// the one before the decision, as Kafka's: a load finds the terminal batches behind it and moves
// it.
struct StateWrite {
  std::int64_t start_offset = 0;
  std::int32_t delivery_complete_count = 0;
  std::vector<StateBatch> batches;  // empty: there is nothing to write

  friend bool operator==(const StateWrite&, const StateWrite&) = default;
};

// One may be used again and again, then it allocates nothing.
struct Outcome {
  PartitionChanges changes;
  StateWrite write;
  std::vector<DeadLetters> dead_letters;
  std::vector<DeadLetters> given_up;           // archived at once, for lack of a dead-letter queue
  std::array<std::int64_t, 5> acknowledged{};  // records, by Kafka's acknowledge type
  bool frees = false;  // a waiting fetch may get records: some are available, or the window moves

  void clear();
};

}  // namespace muster::share
