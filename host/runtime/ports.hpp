// What the runtime needs from the world. The core has no socket, thread, clock or random of its
// own, so that tests/simulation can run it single-threaded from one seed.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

#include "runtime/answer.hpp"

namespace muster::host {

using Task = std::move_only_function<void()>;

// [any] Time. Wall time goes into records, monotonic time drives timers.
class Clock {
 public:
  virtual ~Clock() = default;
  virtual std::int64_t wall_ms() = 0;
  virtual std::int64_t monotonic_ms() = 0;
  virtual std::int64_t monotonic_us() { return monotonic_ms() * 1000; }
};

// Whose share of the workers a job uses. All of it stays valid and equal for the life of the job.
struct JobLane {
  const void* assignor = nullptr;  // or a SlowLane's key; null for other work
  std::string_view group{};
  std::string_view options{};
  bool is_suspect = false;  // the last such run timed out
  std::size_t workers = 0;  // the lane's limit, or 0 for the pool's default
};

// The kinds of work that must leave the I/O threads. Each has workers of its own, so that one kind
// cannot starve another. See docs/decisions/slow-requests.md.
enum class SlowLane : std::uint8_t {
  huge,        // requests from huge_request_bytes on
  large,       // requests from large_request_bytes on
  compressed,  // smaller requests that make the broker decompress
  small,       // other small requests, and steps of split ones
  shard,       // turns of shards
};
inline constexpr std::size_t large_request_bytes = std::size_t{64} << 10;
inline constexpr std::size_t huge_request_bytes = std::size_t{2} << 20;
// A request or record of this size leaves state behind that later small events may have to walk.
inline constexpr std::size_t large_state_bytes = std::size_t{512} << 10;

// One piece of slow work. A job past its deadline is abandoned: its worker is written off and its
// result ignored.
class Job {
 public:
  virtual ~Job() = default;
  virtual void run() = 0;
  virtual JobLane lane() const { return {}; }
};

class Shard;

// [any] Where work goes that must not run here and now.
class Executor {
 public:
  virtual ~Executor() = default;
  virtual void post(Task task) = 0;                // soon, on a thread that serves connections
  virtual void run(std::shared_ptr<Job> job) = 0;  // on the pool
  virtual void abandon(const std::shared_ptr<Job>&) = 0;  // its worker hangs: replace it
  // Calls shard.wake() at the monotonic time or later. A later call with an earlier time wins.
  virtual void wake_at(Shard& shard, std::int64_t monotonic_ms) = 0;
  // Whether the calling thread may do slow work, and the way to one that may. The defaults suit an
  // executor with a single thread.
  [[nodiscard]] virtual bool is_worker() const { return true; }
  virtual void post_slow(SlowLane /*lane*/, Task task) { post(std::move(task)); }
};

// [any] A request that a plugin or the host makes through the host's own dispatch.
struct InternalCall {
  std::int16_t api_key = 0;
  std::int16_t version = 0;
  Buffer body;
  std::string principal;
  std::string client_id;
  std::string client_host;
  bool to_broker = false;  // straight to its `handle`
  std::int32_t node = MUSTER_NO_NODE;
};

class Caller {
 public:
  virtual ~Caller() = default;
  virtual void call(InternalCall call, ReplyTo to) = 0;
  virtual void close_connection(std::uint64_t connection) = 0;
};

// One run of an assignor, successful or not.
struct AssignorReport {
  std::string_view type;    // of the group
  std::string_view plugin;  // empty if the assignor is not loaded
  std::string_view assignor;
  std::string_view group;
  std::string_view fault;  // its kind, or empty after success
  std::string_view why;
  std::int64_t elapsed_us = 0;
  std::string_view purpose = {};
};

// A response that refuses a member's request, or else gives it an epoch or an assignment.
struct MemberEvent {
  std::string_view api;
  std::string_view group;
  std::string_view member;
  std::string_view client_id;
  // Each is -1 if it is unknown.
  std::int32_t epoch;        // in the request
  std::int32_t new_epoch;    // in a successful response
  std::int32_t group_epoch;  // of the last rebalance
  std::int16_t error;
  std::string_view detail;  // the error's message, or the assignment
  bool is_fence;
  bool is_traced;  // the operator has asked for this group's events
};

// [any] Events worth telling. Implementations count and log; none may throw.
class Observer {
 public:
  virtual ~Observer() = default;
  virtual void misbehaved(std::string_view plugin, std::string_view slot, std::string_view why) = 0;
  virtual void assignor_ran(const AssignorReport&) {}
  // The time runs from the store's `gained`, or from the start of a reload, until the shard serves.
  virtual void shard_loaded(std::string_view /*space*/, std::uint32_t /*shard*/,
                            std::int64_t /*elapsed_us*/) {}
  // The store has finished a batch, with MUSTER_OK or an error. This is called for every batch, so
  // it must be cheap.
  virtual void batch_committed(muster_code /*result*/, std::int64_t /*elapsed_us*/) {}
  virtual void member_event(const MemberEvent&) {}
  [[nodiscard]] virtual bool logs_debug() const { return false; }
  virtual void log(int level, std::string_view message) = 0;  // MUSTER_LOG_...
};

}  // namespace muster::host
