// Rebuilds a shard's state from its log, notices if a part of the log is missing, and decides
// whether a copy in memory may take the log's place.
#pragma once

#include <set>

#include "log/format.hpp"
#include "log/partition.hpp"

namespace muster::kafka_store {

// What is known about a log up to some offset.
struct LogState {
  std::shared_ptr<StateMap> map = std::make_shared<StateMap>();
  std::int64_t start = 0;        // the lowest offset that is not known to be deleted
  std::int64_t floor = 0;        // of the last write that counted
  std::int64_t last_write = -1;  // the offset of the last write that counted
  std::uint64_t log_bytes = 0;
  std::set<std::string> writers{};  // the claims of the owners whose writes the map includes
  std::set<std::int64_t> floors{};  // of those writes
  protocol::Uuid topic{};           // to which the offsets refer
};

// The state that an owner had when it lost the shard, or that of a backup.
struct StateCopy {
  LogState state{};
  std::int64_t next = 0;   // the offset that the owner's next write expected
  bool is_backup = false;  // it replaces any damaged log, and no intact one
};

// The state with which a new owner goes on.
struct Resumption {
  LogState state;
  std::string harm{};  // if not empty, why the state is that of the copy and must be written again
};

// What the log says about the owner before the last claimant.
struct Predecessor {
  std::int64_t claim = -1;           // the highest offset that its claim can have
  std::optional<Release> release{};  // the latest one, which may be that of a still earlier owner
};

class Replay {
 public:
  Replay(std::int64_t start, bool expected_offset_rule, const Origin& origin = {},
         StateMap::Blocks form = StateMap::Blocks::compressed)
      : state_{.map = std::make_shared<StateMap>(form), .start = start, .topic = origin.topic},
        predecessor_{start - 1},
        expected_offset_rule_(expected_offset_rule),
        is_replacement_(origin.is_replacement) {}

  // Takes each record from the start offset on, in order. Reading goes on after damage, since the
  // later records show who has written last.
  void add(const LogRecord& record);
  void add_damage(const Loss& damage);
  // After a replay from the floor, this tells where the log really starts.
  void note_start(std::int64_t start) { state_.start = start; }

  // The offset of the last claim, or -1.
  [[nodiscard]] std::int64_t last_claim() const { return last_claim_; }
  [[nodiscard]] const Predecessor& predecessor() const { return predecessor_; }
  [[nodiscard]] std::int64_t floor() const { return state_.floor; }
  [[nodiscard]] std::optional<Loss> damage() const;
  [[nodiscard]] const LogState& state() const { return state_; }
  // The offset of the last loss mark that no write precedes, or -1.
  [[nodiscard]] std::int64_t loss_mark() const { return loss_mark_; }
  // Whether this is the record that was added last. Kafka uses offsets again after it has lost
  // some.
  [[nodiscard]] bool ends_with(const LogRecord& record) const;
  // Whether `resume` would choose the copy, which may be null, or why it would fail.
  [[nodiscard]] std::expected<bool, Loss> needs(const StateCopy* copy) const;
  std::expected<LogState, Loss> finish() &&;
  // For a host whose claim is the last record. `copy` may be null.
  std::expected<Resumption, Loss> resume(const StateCopy* copy) &&;

 private:
  [[nodiscard]] bool has_only_writes_of(const StateCopy& copy) const;

  LogState state_;
  Predecessor predecessor_;
  std::int64_t last_claim_ = -1;
  std::optional<std::string> claimant_;  // of the last claim
  std::optional<std::string> writer_;    // of the last claim before the last write that counted
  std::optional<Loss> damage_;
  std::int64_t loss_mark_ = -1;
  std::size_t last_record_ = 0;  // its hash
  bool expected_offset_rule_;
  bool is_replacement_;
};

}  // namespace muster::kafka_store
