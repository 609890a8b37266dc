#include "log/replay.hpp"

#include <muster/sdk/text.hpp>

namespace muster::kafka_store {

std::expected<void, Loss> Replay::add(const LogRecord& record) {
  state_.log_bytes += record.batch_bytes;
  if (record.kind == LogRecord::Kind::claim) last_claim_ = record.offset;
  if (record.kind != LogRecord::Kind::write) return {};
  const WriteHeader& header = record.header;
  if (expected_offset_rule_) {
    if (header.expected_offset != record.offset) return {};
    const bool follows = state_.last_write < 0 ? header.previous < state_.start
                                               : header.previous == state_.last_write;
    if (!follows) {
      return std::unexpected(
          Loss{LossCause::corrupt,
               sdk::text("the write at offset ", record.offset, " follows one at offset ",
                         header.previous, ", which is not the last readable write before it")});
    }
  }
  if (header.floor > record.offset || !apply_runs(record.body, *state_.map)) {
    return std::unexpected(Loss{LossCause::corrupt,
                                sdk::text("the write at offset ", record.offset, " is malformed")});
  }
  state_.floor = header.floor;
  state_.last_write = record.offset;
  return {};
}

std::expected<LogState, Loss> Replay::finish() && {
  if (expected_offset_rule_ && state_.start > state_.floor) {
    return std::unexpected(Loss{
        LossCause::corrupt,
        sdk::text("the log starts at offset ", state_.start, ", but the state begins at offset ",
                  state_.floor, ": retention or a user has deleted records; import a backup ",
                  "under a new cluster.name")});
  }
  return std::move(state_);
}

}  // namespace muster::kafka_store
