// What an owner and a reader of a log share: retries, the timeout, and reading a range of offsets.
#pragma once

#include "log/partition.hpp"
#include "log/replay.hpp"

namespace muster::kafka_store {

// A task lives in a shared_ptr. It ends once, and no callback of the partition reaches it then.
class LogTask : public std::enable_shared_from_this<LogTask> {
 public:
  LogTask(std::shared_ptr<Partition> target, LogSettings options);
  virtual ~LogTask() = default;
  LogTask(const LogTask&) = delete;
  LogTask& operator=(const LogTask&) = delete;

 protected:
  using Step = std::function<void()>;

  // Runs once, if the task ends by `fail`.
  virtual void on_failure(const Loss& loss) = 0;

  // Starts the timeout, whose timer keeps the task alive until it has ended.
  void watch();
  void note_progress();
  void end() { ended_ = true; }
  void fail(const Loss& loss);
  [[nodiscard]] bool ended() const { return ended_; }

  // Wraps a callback for the partition. The task stays alive while the callback runs. An exception
  // ends the task, since it may have left half a write in the map.
  template <class Callback>
  auto while_running(Callback callback) {
    return [weak = weak_from_this(), callback = std::move(callback)](auto&&... result) mutable {
      const auto task = weak.lock();
      if (!task || task->ended_) return;
      try {
        callback(std::forward<decltype(result)>(result)...);
      } catch (const std::exception& error) {
        task->fail({LossCause::internal, error.what()});
      }
    };
  }

  // These retry until they have a result or the task ends.
  void append(const std::shared_ptr<const protocol::Buffer>& batch,
              const std::function<void(std::int64_t offset)>& done);
  void list_offset(Partition::Edge edge, const std::function<void(std::int64_t offset)>& done);

  struct Scan {
    std::int64_t from = 0;
    std::int64_t until = 0;
    LogVisitor visit{};       // an error fails the task
    DamageVisitor skipped{};  // as for `visit_batches`
    Step done{};
    std::function<void(std::int64_t start)> deleted{};  // runs instead if the log starts later
  };
  void scan(Scan range);

  // Runs a scan from `start` through a Replay, and hands that to `done` unfinished. Damage below
  // the floor does not count.
  void replay(std::int64_t start, std::int64_t until, std::function<void(Replay&)> done,
              const std::function<void(std::int64_t start)>& deleted);

  // Replays the whole log without a claim, up to an end that it has during the call.
  using Replayed = std::function<void(Replay&, std::int64_t until)>;
  void replay_all(const Replayed& done, int attempt = 1);
  void retry(const PartitionError& error, Step again);

  const std::shared_ptr<Partition> partition;
  const LogSettings settings;
  StateMap::Blocks replayed_blocks = StateMap::Blocks::compressed;

 private:
  void continue_scan(Scan range, std::expected<protocol::Bytes, PartitionError> fetched);

  Partition::Clock::time_point last_progress_;
  std::chrono::milliseconds pause_;
  std::string last_error_;
  bool ended_ = false;
};

}  // namespace muster::kafka_store
