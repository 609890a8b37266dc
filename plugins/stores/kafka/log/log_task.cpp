#include "log/log_task.hpp"

#include <algorithm>

#include <muster/sdk/text.hpp>

#include "log/shard_log.hpp"

namespace muster::kafka_store {

LogTask::LogTask(std::shared_ptr<Partition> target, LogSettings options)
    : partition(std::move(target)), settings(std::move(options)) {
  note_progress();
}

void LogTask::watch() {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(last_progress_ + settings.timeout -
                                                                 partition->now());
  if (left.count() <= 0) {
    return fail({LossCause::timeout,
                 sdk::text("no progress for ", settings.timeout.count(),
                           " ms: ", last_error_.empty() ? "no response from Kafka" : last_error_)});
  }
  partition->after(left, [task = shared_from_this()] {
    if (!task->ended_) task->watch();
  });
}

void LogTask::note_progress() {
  last_progress_ = partition->now();
  pause_ = settings.retry_pause;
  last_error_.clear();
}

void LogTask::fail(const Loss& loss) {
  if (!std::exchange(ended_, true)) on_failure(loss);
}

void LogTask::retry(const PartitionError& error, Step again) {
  if (error.kind == PartitionError::Kind::refused) return fail({LossCause::refused, error.message});
  last_error_ = error.message;
  partition->after(pause_, while_running(std::move(again)));
  pause_ = std::min(2 * pause_, 10 * settings.retry_pause);
}

// The analyzer does not see that std::function frees the closures that it allocates.
// NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks)
void LogTask::append(const std::shared_ptr<const protocol::Buffer>& batch,
                     const std::function<void(std::int64_t)>& done) {
  partition->append(batch, while_running([this, batch, done](const auto& offset) {
                      if (offset) return done(*offset);
                      retry(offset.error(), [this, batch, done] { append(batch, done); });
                    }));
}

void LogTask::list_offset(Partition::Edge edge, const std::function<void(std::int64_t)>& done) {
  partition->list_offset(edge, while_running([this, edge, done](const auto& offset) {
                           if (offset) return done(*offset);
                           retry(offset.error(), [this, edge, done] { list_offset(edge, done); });
                         }));
}

void LogTask::scan(Scan range) {
  if (range.from >= range.until) return range.done();
  const std::int64_t from = range.from;
  partition->fetch(from, while_running([this, range = std::move(range)](auto fetched) mutable {
                     continue_scan(std::move(range), std::move(fetched));
                   }));
}

void LogTask::continue_scan(Scan range, std::expected<protocol::Bytes, PartitionError> fetched) {
  if (fetched) {
    const auto next = visit_batches(*fetched, range.from, range.until, range.visit, range.skipped);
    if (!next) return fail(next.error());
    if (std::exchange(range.from, *next) < *next) return scan(std::move(range));
    // A new leader's high watermark may be behind for a moment.
    return retry({.message = sdk::text("the leader returns no record at offset ", range.from)},
                 [this, range] { scan(range); });
  }
  if (fetched.error().kind != PartitionError::Kind::out_of_range) {
    return retry(fetched.error(), [this, range] { scan(range); });
  }
  list_offset(Partition::Edge::start, [this, range, error = fetched.error()](std::int64_t start) {
    if (start > range.from) return range.deleted(start);
    retry(error, [this, range] { scan(range); });
  });
}
// NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

void LogTask::replay(std::int64_t start, std::int64_t until, std::function<void(Replay&)> done,
                     const std::function<void(std::int64_t)>& deleted) {
  const auto replayed = std::make_shared<Replay>(start, settings.expected_offset_rule,
                                                 partition->origin(), replayed_blocks);
  scan({.from = start,
        .until = until,
        .visit = [this, replayed](const LogRecord& record) -> std::expected<void, Loss> {
          note_progress();
          replayed->add(record);
          return {};
        },
        .skipped = [replayed](const Loss& damage) { replayed->add_damage(damage); },
        .done =
            [=, this, done = std::move(done)] {
              if (replayed->floor() <= start || !replayed->damage()) return done(*replayed);
              replay(replayed->floor(), until, done, deleted);
            },
        .deleted = deleted});
}

// It asks for the end after the start: a trim deletes records only after its floor has counted, so
// the range then includes the write with that floor.
void LogTask::replay_all(const Replayed& done, int attempt) {
  constexpr int max_attempts = 20;
  if (attempt > max_attempts) {
    return fail({LossCause::timeout, sdk::text("the owner's trims overtook the read ", max_attempts,
                                               " times; try again under less load")});
  }
  list_offset(Partition::Edge::start, [=, this](std::int64_t start) {
    list_offset(Partition::Edge::end, [=, this](std::int64_t until) {
      replay(
          start, until,
          [done, start, until](Replay& replayed) {
            replayed.note_start(start);
            done(replayed, until);
          },
          [=, this](std::int64_t) { replay_all(done, attempt + 1); });
    });
  });
}

namespace {

// A reader that cannot read the loss mark still notices that the first record is deleted. Neither
// step harms a repair that runs meanwhile, whose floor lies above its claim.
class LossMarker final : public LogTask {
 public:
  LossMarker(std::shared_ptr<Partition> target, LogSettings options, MarkCallback done)
      : LogTask(std::move(target), std::move(options)), done_(std::move(done)) {}

  void start() {
    watch();
    look();
  }

 private:
  void look() {
    replay_all([this](const Replay& log, std::int64_t) {
      if (log.state().last_write >= 0 || log.state().start > 0) {
        end();
        return done_(log.damage().has_value());
      }
      // A mark at offset 0 would be deleted. A broker that compresses makes every mark unreadable.
      if (log.loss_mark() < 1 && ++marks_ <= 2) {
        return append(std::make_shared<const protocol::Buffer>(encode_loss_mark()),
                      [this](std::int64_t) { look(); });
      }
      partition->delete_records(1, while_running([this](const auto& deleted) {
                                  deleted ? look() : retry(deleted.error(), [this] { look(); });
                                }));
    });
  }

  void on_failure(const Loss& loss) override { done_(std::unexpected(loss)); }

  MarkCallback done_;
  int marks_ = 0;
};

class StateReader final : public LogTask {
 public:
  StateReader(std::shared_ptr<Partition> target, LogSettings options, StateCallback done,
              std::int64_t known_write)
      : LogTask(std::move(target), std::move(options)),
        done_(std::move(done)),
        known_write_(known_write) {
    replayed_blocks = StateMap::Blocks::plain;
  }

  void start() {
    watch();
    replay_all([this](Replay& replayed, std::int64_t) { finish(replayed); });
  }

 private:
  void finish(Replay& replayed) {
    auto state = std::move(replayed).finish();
    if (!state) return fail(state.error());
    if (state->last_write < known_write_) {
      return fail(
          {LossCause::corrupt, sdk::text("cannot read the write at offset ", known_write_)});
    }
    end();
    std::exchange(done_, nullptr)(StateSnapshot(std::move(state->map)));
  }

  void on_failure(const Loss& loss) override {
    std::exchange(done_, nullptr)(std::unexpected(loss));
  }

  StateCallback done_;
  std::int64_t known_write_;
};

}  // namespace

void mark_if_unwritten(std::shared_ptr<Partition> partition, LogSettings settings,
                       MarkCallback done) {
  std::make_shared<LossMarker>(std::move(partition), std::move(settings), std::move(done))->start();
}

void read_state(std::shared_ptr<Partition> partition, LogSettings settings, StateCallback done,
                std::int64_t known_write) {
  std::make_shared<StateReader>(std::move(partition), std::move(settings), std::move(done),
                                known_write)
      ->start();
}

}  // namespace muster::kafka_store
