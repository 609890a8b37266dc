#include "log/replay.hpp"

#include <utility>

#include <muster/sdk/text.hpp>

namespace muster::kafka_store {

namespace {

std::size_t record_hash(const LogRecord& record) {
  std::size_t hash = record.crc;
  for (const std::int64_t field : {record.offset, record.header.expected_offset,
                                   record.header.previous, record.header.floor}) {
    hash = hash * 1'000'003 + static_cast<std::size_t>(field);
  }
  return hash;
}

}  // namespace

bool Replay::ends_with(const LogRecord& record) const {
  return record_hash(record) == last_record_;
}

void Replay::add(const LogRecord& record) {
  last_record_ = record_hash(record);
  if (record.kind == LogRecord::Kind::loss_mark && state_.last_write < 0)
    loss_mark_ = record.offset;
  state_.log_bytes += record.batch_bytes;
  if (record.kind == LogRecord::Kind::release) predecessor_.release = record.release;
  if (record.kind == LogRecord::Kind::claim) {
    if (claimant_ && *claimant_ != protocol::as_text(record.body)) predecessor_.claim = last_claim_;
    last_claim_ = record.offset;
    claimant_ = protocol::as_text(record.body);
  }
  if (record.kind != LogRecord::Kind::write) return;
  const WriteHeader& header = record.header;
  if (expected_offset_rule_) {
    if (header.expected_offset != record.offset) return;
    const bool follows = state_.last_write < 0 ? header.previous < state_.start
                                               : header.previous == state_.last_write;
    if (!follows) {
      add_damage({LossCause::corrupt,
                  sdk::text("the write at offset ", record.offset, " follows one at offset ",
                            header.previous, ", which is not the last readable write before it")});
    }
  }
  if (header.floor <= record.offset && apply_write(record, *state_.map)) {
    if (std::exchange(state_.floor, header.floor) != header.floor)
      state_.floors.insert(header.floor);
  } else {
    add_damage(
        {LossCause::corrupt, sdk::text("the write at offset ", record.offset, " is malformed")});
  }
  state_.last_write = record.offset;
  if (writer_ == claimant_) return;
  writer_ = claimant_;
  if (writer_) state_.writers.insert(*writer_);
}

void Replay::add_damage(const Loss& damage) {
  if (!damage_) damage_ = damage;
}

std::optional<Loss> Replay::damage() const {
  if ((loss_mark_ >= 0 && state_.floor == 0) ||
      (is_replacement_ && state_.start == 0 && state_.last_write < 0)) {
    return Loss{LossCause::corrupt, "the state was lost when the topic was deleted", true};
  }
  if (damage_ || !expected_offset_rule_ || state_.start <= state_.floor) return damage_;
  return Loss{LossCause::corrupt, sdk::text("the log starts at offset ", state_.start,
                                            ", but the state begins at offset ", state_.floor,
                                            ": retention or a user has deleted records")};
}

std::expected<LogState, Loss> Replay::finish() && {
  if (auto found = damage()) return std::unexpected(std::move(*found));
  return std::move(state_);
}

// Offsets alone prove nothing, since Kafka uses them again after it has lost records.
bool Replay::has_only_writes_of(const StateCopy& copy) const {
  if (state_.last_write < 0) return true;
  if (copy.state.topic != state_.topic) return false;
  // Another owner's write needs its claim before it, so one at `next` is the copy's own.
  if (state_.last_write > copy.next) return false;
  if (writer_) return copy.state.writers.contains(*writer_);
  return damage() || copy.state.floors.contains(state_.floor);
}

std::expected<bool, Loss> Replay::needs(const StateCopy* copy) const {
  const std::optional<Loss> found = damage();
  if (copy != nullptr && copy->is_backup && !found) {
    return std::unexpected(Loss{LossCause::refused, "it is not damaged"});
  }
  const bool restores = copy != nullptr && (found || state_.last_write < copy->state.last_write) &&
                        (copy->is_backup || has_only_writes_of(*copy));
  if (!restores && found) return std::unexpected(*found);
  return restores;
}

std::expected<Resumption, Loss> Replay::resume(const StateCopy* copy) && {
  const auto restores = needs(copy);
  if (!restores) return std::unexpected(restores.error());
  if (copy == nullptr || !*restores) return Resumption{std::move(state_)};

  const std::optional<Loss> found = damage();
  Resumption resumed{copy->state};
  resumed.harm =
      found ? found->message
            : sdk::text("the log lacks this host's write at offset ", copy->state.last_write,
                        ": Kafka has lost records, or the topic was created again");
  if (std::exchange(resumed.state.topic, state_.topic) != state_.topic) {
    resumed.state.floors.clear();
    resumed.harm += "; if another host owned the shard last, its changes are lost";
  } else if (!copy->is_backup && state_.start > copy->next) {
    resumed.harm += sdk::text("; offsets ", copy->next, " to ", state_.start - 1,
                              " were deleted unread, and any other host's changes there are lost");
  } else if (!copy->is_backup && found && !writer_ && state_.start > 0 &&
             std::max(state_.start - 1, state_.last_write) < copy->state.last_write) {
    // The log has also lost its end, so another host may have used the deleted offsets again.
    resumed.harm +=
        sdk::text("; if another host wrote below offset ", state_.start,
                  " after the log lost its end, its changes were deleted unread and are lost");
  }
  resumed.state.start = state_.start;
  resumed.state.log_bytes = state_.log_bytes;
  resumed.state.floor = 0;
  // A write that follows no write marks the log as damaged until the floor has been raised to it.
  resumed.state.last_write = last_claim_;
  return resumed;
}

}  // namespace muster::kafka_store
