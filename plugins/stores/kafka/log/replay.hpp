// Rebuilds a shard's state from its log, and notices if a part of the log is missing.
#pragma once

#include "log/format.hpp"

namespace muster::kafka_store {

// What is known about a log up to some offset.
struct LogState {
  std::shared_ptr<StateMap> map = std::make_shared<StateMap>();
  std::int64_t start = 0;        // the lowest offset that is not known to be deleted
  std::int64_t floor = 0;        // of the last write that counted
  std::int64_t last_write = -1;  // the offset of the last write that counted
  std::uint64_t log_bytes = 0;
};

class Replay {
 public:
  Replay(std::int64_t start, bool expected_offset_rule)
      : state_{.start = start}, expected_offset_rule_(expected_offset_rule) {}

  // Takes each record from the start offset on, in order.
  std::expected<void, Loss> add(const LogRecord& record);
  // The offset of the last claim, or -1.
  [[nodiscard]] std::int64_t last_claim() const { return last_claim_; }
  std::expected<LogState, Loss> finish() &&;

 private:
  LogState state_;
  std::int64_t last_claim_ = -1;
  bool expected_offset_rule_;
};

}  // namespace muster::kafka_store
