#include "runtime/assignors/assignor_job.hpp"

#include <muster/abi/measured_run.h>
#include <base/secrets.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/assignors/assignor_set.hpp"
#include "runtime/assignors/base_assignor.hpp"
#include "runtime/assignors/loads.hpp"
#include "runtime/assignors/outlook.hpp"
#include "runtime/assignors/reload_run.hpp"
#include "runtime/assignors/run_memory.hpp"
#include "runtime/call_reply.hpp"
#include "runtime/life.hpp"

namespace muster::host {
namespace {

// An isolated assignor enforces its own deadline, once to start a process and once for the call.
// The job outlasts both, so that the outcome names the cause.
constexpr std::int64_t isolation_grace_ms = 2000;
constexpr std::chrono::milliseconds default_outlook_budget{2000};

// The `kind` label of muster_assignor_faults_total. It is empty if the assignor is not at fault.
std::string_view fault_label(OffloadStatus status) {
  switch (status) {
    case OffloadStatus::done:
    case OffloadStatus::unsettled:
    case OffloadStatus::withdrawn:
    case OffloadStatus::no_input: break;
    case OffloadStatus::not_loaded: return "not_loaded";
    case OffloadStatus::no_worker: return "no_worker";
    case OffloadStatus::timeout: return "timeout";
    case OffloadStatus::error: return "error";
    case OffloadStatus::invalid_result: return "invalid_result";
    case OffloadStatus::crash: return "crash";
    case OffloadStatus::out_of_memory: return "out_of_memory";
    case OffloadStatus::unavailable: return "unavailable";
  }
  return {};
}

// "consumer" for "muster.consumer.partition-assignor/1"
std::string_view group_type_of(std::string_view interface_id) {
  interface_id.remove_prefix(interface_id.find('.') + 1);
  return interface_id.substr(0, interface_id.find('.'));
}

OffloadOutcome failed_assign(muster_code code, std::string why) {
  if (why.empty()) why = "assign returned code " + std::to_string(code) + " without a message";
  switch (code) {
    case process_died: return {OffloadStatus::crash, MUSTER_INTERNAL, why};
    case process_timed_out: return {OffloadStatus::timeout, MUSTER_UNAVAILABLE, why};
    case process_out_of_memory: return {OffloadStatus::out_of_memory, MUSTER_INTERNAL, why};
    case process_unavailable: return {OffloadStatus::unavailable, MUSTER_UNAVAILABLE, why};
    default: return {OffloadStatus::error, code, why};
  }
}

OffloadOutcome bad_options(std::string why) {
  return {OffloadStatus::withdrawn, MUSTER_INVALID_ARGUMENT, std::move(why)};
}

void send_load_request(const std::weak_ptr<LoadQuery>& query, LoadQuery::Part part,
                       Caller& caller) {
  const auto asking = query.lock();
  if (!asking || !asking->waiting()) return;
  const auto done = [query, part](OwnedAnswer answer) {
    if (const auto alive = query.lock()) alive->receive(part, std::move(answer));
  };
  caller.call(asking->request(part), {std::make_shared<CallReply>(done), 0});
}

// The assignor and the group's options are fixed in prepare(), so the outcome describes exactly
// what ran, whatever is reloaded or altered meanwhile. If the assignor wants loads, the job waits
// for them before it queues for a worker. So does a measured run, which takes an earlier sample
// first if the host has no recent rates.
class AssignorJob final : public OffloadJob {
 public:
  using OffloadJob::OffloadJob;

  Prepared prepare(void* shard) override {
    assignor_ = space.assignors->find(kind_.interface_id, kind_.name);
    if (!assignor_) {
      return refused(OffloadStatus::not_loaded,
                     "no assignor named '" + std::string(kind_.name) + "' is loaded");
    }
    Prepared prepared = read_input(shard);
    is_measured_ = (purpose & MUSTER_RUN_MEASURED) != 0;
    only_samples_ = (purpose & MUSTER_RUN_SAMPLE_ONLY) != 0;
    if ((purpose & MUSTER_RUN_OUTLOOK) != 0) outlook_budget_ = default_outlook_budget;
    purpose &= ~(MUSTER_RUN_MEASURED | MUSTER_RUN_SAMPLE_ONLY | MUSTER_RUN_OUTLOOK);
    adopt_reload_run();
    options_ = options_for(*assignor_, group());
    info_ = std::make_unique<AssignorInfo>(*assignor_, options_.get());
    if (assignor_->deadline_ms != 0) time_limit_ms = assignor_->deadline_ms;
    outlook_budget_ = std::min(outlook_budget_, std::chrono::milliseconds(time_limit_ms / 3));
    if (assignor_->isolated) time_limit_ms = 2 * time_limit_ms + isolation_grace_ms;
    if (!prepared) return prepared;
    if (!view || view->interface_id() != kind_.interface_id) {
      return refused(OffloadStatus::no_input, "task_input returned no view for this interface");
    }
    if (run_options.empty()) return {};
    auto proposed = assignor_->propose_options(group(), run_options);
    if (!proposed) return std::unexpected(bad_options(proposed.error()));
    options_ = std::move(*proposed);
    info_ = std::make_unique<AssignorInfo>(*assignor_, options_.get());
    return {};
  }

  void start(Life& life) override {
    memory_.emplace(life, group(), *assignor_, plain_purpose(purpose));
    paused_ = view->progress();
    is_suspect_ = space.assignors->is_suspect(group(), suspect_key());
    if (only_samples_ || (is_measured_ && !has_recent_rates())) {
      return ask(first_sample_, [this] { on_first_sample(); });
    }
    if (!is_measured_ && !wants_loads()) return queue_for_worker();
    ask(query_, [this] { queue_for_worker(); });
  }

  std::int64_t due_ms() const override {
    if (first_sample_ && !query_) {
      return first_sample_->waiting() ? first_sample_->due_ms() : window_end_ms_;
    }
    return query_ && query_->waiting() ? query_->due_ms() : OffloadJob::due_ms();
  }

  std::optional<OffloadOutcome> on_due() override {
    if (first_sample_ && !query_) {
      first_sample_->stop_waiting();
      if (only_samples_) return OffloadOutcome{OffloadStatus::withdrawn, MUSTER_UNAVAILABLE};
      if (space.clock->monotonic_ms() >= window_end_ms_)
        ask(query_, [this] { queue_for_worker(); });
      return std::nullopt;
    }
    if (query_) query_->stop_waiting();
    return OffloadJob::on_due();
  }

  void report(const OffloadOutcome& outcome) const override {
    if (reload_run_) {
      reload_run_->outcome = outcome;
      return;
    }
    const std::string_view fault = fault_label(outcome.status);
    if (fault.empty() && outcome.status != OffloadStatus::done) return OffloadJob::report(outcome);
    AssignorReport run{group_type_of(kind_.interface_id),
                       {},
                       kind_.name,
                       group(),
                       fault,
                       outcome.why,
                       outcome.elapsed_us,
                       purpose_name(purpose)};
    if (assignor_) {
      run.plugin = std::string_view(assignor_->name).substr(0, assignor_->name.find('/'));
      run.assignor = from_abi(info_->table()->name);
    }
    if (outcome.status == OffloadStatus::timeout || outcome.status == OffloadStatus::done) {
      space.assignors->set_suspect(group(), suspect_key(),
                                   outcome.status == OffloadStatus::timeout);
    }
    space.observer->assignor_ran(run);
  }

  std::optional<muster_assignor_outcome> describe(const OffloadOutcome& outcome) override {
    muster_assignor_outcome told{};
    told.struct_size = sizeof told;
    told.assignor = info_ ? info_->table() : nullptr;
    told.elapsed_us = outcome.elapsed_us;
    told.fault = to_abi(outcome.why);
    // After a timeout, the worker may still be writing the rest.
    if (outcome.status != OffloadStatus::done) return told;
    told.outlook = outlook_.data();
    told.outlook_count = static_cast<std::uint32_t>(outlook_.size());
    // The memo and the reasons are about a result that the host has overridden.
    if (keeps_owners != 0) return told;
    for (const Reason& reason : output_.reasons()) {
      reasons_.push_back({reason.unit, 0, to_abi(reason.text)});
    }
    told.reasons = reasons_.data();
    told.reason_count = static_cast<std::uint32_t>(reasons_.size());
    if (plain_purpose(purpose) != MUSTER_RUN_REAL) return told;
    told.accept = [](void* job) { static_cast<AssignorJob*>(job)->is_accepted_ = true; };
    told.run = this;
    return told;
  }

  void conclude(Life& life) override {
    memory_->finish(life, *assignor_, output_, is_accepted_);
    if (!is_accepted_ || output_.reasons().empty()) return;
    std::vector<MoveReason> named;
    for (const Reason& reason : output_.reasons()) {
      const auto [source, number] = view->name_of(reason.unit);
      named.push_back({source, number, reason.text});
    }
    life.recorder.explain(group(), named);
  }

  muster_bytes result() const override { return view->result(); }

  // Corrected options get a worker even while runs with the old ones hang.
  JobLane lane() const override {
    return {assignor_.get(), group(), options_ ? options_->text() : std::string_view(),
            is_suspect_};
  }

 private:
  std::string_view group() const { return view ? view->group_id() : std::string_view(); }

  std::size_t suspect_key() const {
    return std::hash<std::string>{}(assignor_->name + '\n' + std::to_string(assignor_->build) +
                                    '\n' + std::string(lane().options));
  }

  void adopt_reload_run() {
    const auto key = run_options.find(reload_run_option);
    if (purpose != MUSTER_RUN_DRY || key == run_options.end()) return;
    reload_run_ = space.assignors->take_run(key->second);
    // The group's id may have passed to a protocol of another type.
    if (reload_run_ && reload_run_->assignor->interface_id != kind_.interface_id) reload_run_ = {};
    if (!reload_run_) return;
    assignor_ = reload_run_->assignor;
    run_options = reload_run_->validated;
    outlook_budget_ = reload_run_->outlook_budget;
  }

  bool wants_loads() const { return (info_->table()->flags & MUSTER_ASSIGNOR_WANTS_LOADS) != 0; }

  bool has_recent_rates() const {
    ProduceRates& rates = space.assignors->produce_rates();
    const std::int64_t now_ms = space.clock->monotonic_ms();
    for (const LoadSource& source : view->load_sources()) {
      for (const muster_str topic : source.topics) {
        if (!rates.is_recent(from_abi(topic), source.partitions, now_ms)) return false;
      }
    }
    return true;
  }

  void ask(std::unique_ptr<LoadQuery>& kept, std::function<void()> ready) {
    const bool is_share = kind_.interface_id == MUSTER_IFACE_SHARE_ASSIGNOR;
    LoadQuery::Subject subject{group(), is_share, view->load_sources()};
    // No member waits for these runs.
    if (is_measured_ || only_samples_) subject.patience_ms = ProduceRates::window_ms;
    kept = std::make_unique<LoadQuery>(std::move(subject), *space.clock, std::move(ready));
    // A response that never comes must not keep the job, and with it the assignor, alive.
    const std::weak_ptr query = std::shared_ptr<LoadQuery>(shared_from_this(), kept.get());
    // Posted, because one request comes back into this shard.
    space.executor->post([query, caller = space.caller] {
      send_load_request(query, LoadQuery::committed_offsets, *caller);
      send_load_request(query, LoadQuery::end_offsets, *caller);
    });
  }

  // [any]
  void on_first_sample() {
    ProduceRates& rates = space.assignors->produce_rates();
    view_loads(first_sample_->sample(), rates, nullptr);
    for (const LoadSource& source : view->load_sources()) {
      for (const muster_str topic : source.topics) rates.start_window(from_abi(topic));
    }
    window_end_ms_ = space.clock->monotonic_ms() + ProduceRates::window_ms;
    if (only_samples_) done({OffloadStatus::withdrawn, MUSTER_UNAVAILABLE});
  }

  FindBase::result_type find_base(std::string_view name) const {
    const AssignorSet& bases = reload_run_ ? *reload_run_->bases : *space.assignors;
    if (auto base = bases.find(kind_.interface_id, name)) return base;
    return std::unexpected("no assignor named '" + std::string(name) + "' is loaded for " +
                           std::string(group_type_of(kind_.interface_id)) + " groups");
  }

  void read_loads() {
    OffsetSample sample = query_->sample();
    ProduceRates& rates = space.assignors->produce_rates();
    if (!wants_progress(info_->table()->flags) && !memory_->base_wants_progress()) {
      loads_ = view_loads(std::move(sample), rates, nullptr);
      return;
    }
    // An assignor can thus tell that this very run has found an advance.
    sample.now_ms = view->now_ms() != 0 ? view->now_ms() : space.clock->wall_ms();
    loads_ = memory_->sample(sample, rates);
    for (std::size_t unit = 0; paused_ != nullptr && unit < loads_.progress.size(); ++unit) {
      loads_.progress[unit].flags |= paused_[unit].flags & MUSTER_PROGRESS_PAUSED;
    }
  }

  OffloadOutcome execute() override {
    if (!run_options.empty()) {
      const auto valid = run_validator(*assignor_, group(), *options_);
      if (!valid) return bad_options(valid.error());
    }
    if (query_) read_loads();
    view->set_loads(query_ && wants_loads() ? loads_.loads.data() : nullptr);
    view->set_progress(loads_.progress.empty() ? nullptr : loads_.progress.data());
    output_ = RunOutput(memory_->memos());
    OffloadOutcome outcome = former ? assign_from_former() : assign(*view, purpose, output_);
    if (outcome.status != OffloadStatus::done) return outcome;
    if (outlook_budget_.count() > 0) look_ahead(std::chrono::microseconds(outcome.elapsed_us));
    if (is_measured_) view->set_loads(loads_.loads.data());
    return outcome;
  }

  OffloadOutcome assign_from_former() {
    FormerView earlier(*view, *former);
    const auto run = view->run_on(&earlier);
    OffloadOutcome outcome = assign(*run, purpose, output_);
    if (outcome.status != OffloadStatus::done) return outcome;
    Selected part_units = first_indexes(view->unit_count());
    for (std::uint32_t& unit : part_units) unit = index_in(earlier.units, unit);
    output_.spread_reasons(part_units);
    view->set_result(earlier.whole_result(*run));
    view->finish(outcome.elapsed_us / 1000);
    return outcome;
  }

  // An assignor that has needed much of the budget for the real group would only seem to hang.
  void look_ahead(std::chrono::microseconds elapsed) {
    next_runs_ = run_outlook(
        *view, 2 * elapsed < outlook_budget_ ? outlook_budget_ : std::chrono::milliseconds(0),
        [this](AssignorRun& run) {
          // These are the runs that would follow this one.
          RunOutput dropped(output_.memos());
          return assign(run, MUSTER_RUN_OUTLOOK, dropped);
        });
    outlook_.clear();
    for (const auto& [change, fault, run] : next_runs_)
      outlook_.push_back({to_abi(change), to_abi(fault), run ? run->result() : muster_bytes{}});
  }

  OffloadOutcome assign(AssignorRun& whole, std::uint32_t its_purpose, RunOutput& output) {
    const auto joined = options_ && options_->joins_topics() ? whole.join_topics() : nullptr;
    AssignorRun& run = joined ? *joined : whole;
    const RunScope scope(
        *assignor_, run, its_purpose, [this](std::string_view name) { return find_base(name); },
        &output);
    ErrorText error;
    const std::int64_t start_us = space.clock->monotonic_us();
    const muster_code code = call_pinned(*assignor_, options_.get(), "assign", error.sink(),
                                         [&] { return run.assign(*assignor_, error.sink()); });
    const std::int64_t elapsed_us = space.clock->monotonic_us() - start_us;

    OffloadOutcome outcome;
    if (code != MUSTER_OK) {
      outcome = failed_assign(code, base::hide_secrets(assignor_->name, error.text()));
    } else if (auto wrong = run.check().or_else([&] { return output.check(); })) {
      outcome = {OffloadStatus::invalid_result, MUSTER_INTERNAL, std::move(*wrong)};
    } else {
      if (keeps_owners == MUSTER_KEEP_ONLY_OWNERS) run.set_result({});
      if (keeps_owners != 0) run.keep_owners();
      if (joined) output.spread_reasons(joined->joined_units());
      if (joined) joined->finish(elapsed_us / 1000);
      whole.finish(elapsed_us / 1000);
    }
    outcome.elapsed_us = elapsed_us;
    return outcome;
  }

  const AssignorKind kind_{request.kind};
  std::shared_ptr<ReloadRun> reload_run_;
  std::shared_ptr<const Assignor> assignor_;
  std::shared_ptr<const PinnedOptions> options_;
  std::unique_ptr<const AssignorInfo> info_;
  bool is_suspect_ = false;
  bool is_measured_ = false;
  bool only_samples_ = false;
  std::unique_ptr<LoadQuery> first_sample_;
  std::int64_t window_end_ms_ = 0;  // fixed once first_sample_ no longer waits
  std::unique_ptr<LoadQuery> query_;
  ViewLoads loads_;
  const muster_progress* paused_ = nullptr;  // as the group protocol has reported it, or null
  std::optional<RunMemory> memory_;
  RunOutput output_;
  std::vector<muster_reason> reasons_;  // views `output_`
  bool is_accepted_ = false;
  std::chrono::milliseconds outlook_budget_{};
  std::vector<NextRun> next_runs_;
  std::vector<muster_outlook> outlook_;  // views `next_runs_`
};

}  // namespace

std::shared_ptr<OffloadJob> assignor_job(const SpaceContext& space, OffloadRequest request) {
  return std::make_shared<AssignorJob>(space, std::move(request));
}

}  // namespace muster::host
