// Slow, pure work that a group protocol runs outside its shard: its own `work` callback, or an
// assignor (assignors/assignor_job.hpp).
//
// The shard calls prepare() and start(). A worker then runs the job and passes the outcome to
// `done`. If due_ms() comes first, on_due() supplies the outcome, and the worker's is ignored.
#pragma once

#include <atomic>
#include <chrono>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <muster/abi/group_protocol.h>
#include "runtime/assignors/granted_view.hpp"
#include "runtime/assignors/run_assignor.hpp"
#include "runtime/space.hpp"
#include "runtime/verdicts.hpp"

namespace muster::host {

class Life;

// What a protocol asked for.
struct OffloadRequest {
  std::uint32_t plugin = 0;
  std::string key;
  std::uint64_t epoch = 0;
  std::string kind;
  std::weak_ptr<ReloadRun> reload_run{};  // that of the request which the protocol was deciding
};

enum class OffloadStatus : std::uint8_t {
  done,
  unsettled,  // the inquiry has misses, so the work must be repeated
  withdrawn,  // task_input no longer wanted it, or asked for bad options: no plugin's fault
  no_input,   // the protocol's fault, even if the job is an assignor's
  not_loaded,
  no_worker,
  timeout,
  error,
  invalid_result,
  crash,
  out_of_memory,
  unavailable,
};

struct OffloadOutcome {
  OffloadStatus status = OffloadStatus::done;
  muster_code code = MUSTER_OK;  // for on_task
  std::string why{};
  std::int64_t elapsed_us = 0;
  muster_code returned = MUSTER_OK;  // by an assignor's `assign`
};

// A muster_run_settings, with its numbers and bits decoded.
struct RunSettings {
  void read(const muster_run_settings& given);

  Purpose purpose = Purpose::real;
  Placing placing = Placing::all;
  bool is_measured = false;                    // The result has loads with recent produce rates.
  std::chrono::milliseconds outlook_budget{};  // 0 for no outlook
  std::optional<std::vector<Holding>> former;  // The assignor sees it as the present assignment.
  RunOptions options;
};

// A preview in which a reload tries an assignor that need not be in force (service/live_check.hpp).
// It travels with the request, in ReplyTo, to the offload that the group protocol starts for that.
struct ReloadRun {
  std::shared_ptr<const Assignor> assignor;
  std::shared_ptr<const AssignorSet> bases;    // the assignors that it can start from
  RunOptions validated{};                      // the group's configs that it must accept first
  std::chrono::milliseconds outlook_budget{};  // 0 for none
  std::atomic<bool> is_taken{false};           // by a job, or back by the reload
  // Written in the shard's turn before the response. It is neither logged nor counted.
  std::optional<OffloadOutcome> outcome{};
};

// Methods run in the shard's turn unless they are marked otherwise.
class OffloadJob : public Job, public std::enable_shared_from_this<OffloadJob> {
 public:
  using Prepared = std::expected<void, OffloadOutcome>;

  OffloadJob(const SpaceContext& its_space, OffloadRequest its_request);

  // Copies the input out of `shard`, the protocol's object.
  virtual Prepared prepare(void* shard) = 0;
  virtual void start(Life&) { queue_for_worker(); }
  // The time limit applies to the wait for a worker, and again to the run.
  virtual std::int64_t due_ms() const { return since_ms_ + time_limit_ms; }
  // Abandons the job if it is late. Otherwise returns nothing, and due_ms() has moved on.
  virtual std::optional<OffloadOutcome> on_due();
  // Logs and counts the outcome.
  virtual void report(const OffloadOutcome& outcome) const;
  // The result points into this job and `outcome`.
  virtual std::optional<muster_assignor_outcome> describe(const OffloadOutcome&) {
    return std::nullopt;
  }
  // Follows the on_task of a job that is `done`, before its decision is carried out.
  virtual void conclude(Life&) {}
  // Requires the status `done`.
  virtual muster_bytes result() const = 0;

  void run() final;  // [worker]
  // [worker] Marks the start of the run.
  void take();

  const OffloadRequest request;
  std::function<void(OffloadOutcome)> done;  // [worker]
  Inquiry inquiry;                           // the worker's from start() until `done`

 protected:
  virtual OffloadOutcome execute() = 0;  // [worker]
  void queue_for_worker();               // [any]
  // Calls task_input, which fills `input` or `view`.
  Prepared read_input(void* shard);
  static Prepared refused(OffloadStatus status, std::string why);

  const SpaceContext& space;
  const Protocol& protocol;
  std::int64_t time_limit_ms;
  Buffer input;
  std::unique_ptr<AssignorRun> view;
  RunSettings settings;

 private:
  std::atomic<std::int64_t> since_ms_;
  std::atomic<bool> started_{false};
};

// A job for the protocol's own `work` callback.
std::shared_ptr<OffloadJob> work_job(const SpaceContext& space, OffloadRequest request);

}  // namespace muster::host
