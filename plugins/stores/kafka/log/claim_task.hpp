// Takes a shard's log: reads it, appends a claim, and reads what was written in between. The owner
// in shard_log.cpp derives from it, and goes on from gain().
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "log/log_task.hpp"
#include "log/shard_log.hpp"

namespace muster::kafka_store {

class ClaimTask : public LogTask {
 public:
  ClaimTask(std::shared_ptr<Partition> target, LogSettings options, LogEvents events,
            std::optional<StateCopy> copy)
      : LogTask(std::move(target), std::move(options)),
        events_(std::move(events)),
        copy_(std::move(copy)) {}

  void take();

 protected:
  using Time = Partition::Clock::time_point;

  // The claim is at this offset, and was sent at `began`.
  virtual void gain(Resumption resumed, std::int64_t claim, Time began) = 0;

  static Loss given_up() { return {LossCause::released, "the host has given the shard up"}; }
  void fail_as_overtaken();

  const LogEvents events_;
  std::optional<StateCopy> copy_;  // before `gained`, and during `lost`
  Predecessor predecessor_;
  Time taking_since_;

 private:
  [[nodiscard]] const StateCopy* usable_copy() const;
  void give_up(const Loss& loss);
  // `known` is the intact log below `until`, or null.
  void append_claim(const std::shared_ptr<Replay>& known, std::int64_t until);
  void read_rest(const std::shared_ptr<Replay>& known, std::int64_t until, std::int64_t claim,
                 Time began);
  void read_again(std::int64_t claim, Time began);
  void read(std::int64_t start, std::int64_t claim, Time began);
  void choose_state(Replay& replayed, std::int64_t start, std::int64_t claim, Time began);
};

}  // namespace muster::kafka_store
