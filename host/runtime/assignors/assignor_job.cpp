#include "runtime/assignors/assignor_job.hpp"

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
#include "runtime/assignors/loads.hpp"
#include "runtime/assignors/outlook.hpp"
#include "runtime/assignors/run_assignor.hpp"
#include "runtime/assignors/run_memory.hpp"
#include "runtime/life.hpp"

namespace muster::host {
namespace {

// An isolated assignor enforces its own deadline, once to start a process and once for the call.
// The job outlasts both, so that the outcome names the cause.
constexpr std::int64_t isolation_grace_ms = 2000;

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

OffloadOutcome bad_options(std::string why) {
  return {OffloadStatus::withdrawn, MUSTER_INVALID_ARGUMENT, std::move(why)};
}

OffloadOutcome only_sampled() { return {OffloadStatus::withdrawn, MUSTER_UNAVAILABLE}; }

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
    adopt_reload_run();
    options_ = options_for(*assignor_, group());
    info_ = std::make_unique<AssignorInfo>(*assignor_, options_.get());
    if (assignor_->deadline_ms != 0) time_limit_ms = assignor_->deadline_ms;
    settings.outlook_budget =
        std::min(settings.outlook_budget, std::chrono::milliseconds(time_limit_ms / 3));
    if (assignor_->isolated) time_limit_ms = 2 * time_limit_ms + isolation_grace_ms;
    if (!prepared) return prepared;
    if (!view || view->interface_id() != kind_.interface_id) {
      return refused(OffloadStatus::no_input, "task_input returned no view for this interface");
    }
    if (settings.options.empty()) return {};
    auto proposed = assignor_->propose_options(group(), settings.options);
    if (!proposed) return std::unexpected(bad_options(proposed.error()));
    options_ = std::move(*proposed);
    info_ = std::make_unique<AssignorInfo>(*assignor_, options_.get());
    return {};
  }

  void start(Life& life) override {
    memory_.emplace(life, group(), *assignor_, settings.purpose);
    is_suspect_ = space.assignors->is_suspect(group(), suspect_key());
    if (!only_samples() && !settings.is_measured && !wants_loads()) return queue_for_worker();
    const auto ready = [this] { only_samples() ? done(only_sampled()) : queue_for_worker(); };
    sampler_.emplace(space, *view, weak_from_this(), ready);
    sampler_->start(only_samples()         ? LoadSampler::Goal::window_start
                    : settings.is_measured ? LoadSampler::Goal::recent_rates
                                           : LoadSampler::Goal::loads);
  }

  std::int64_t due_ms() const override {
    return sampler_ && sampler_->is_waiting() ? sampler_->due_ms() : OffloadJob::due_ms();
  }

  std::optional<OffloadOutcome> on_due() override {
    if (sampler_) {
      sampler_->on_due();
      if (sampler_->is_waiting()) return std::nullopt;
      if (only_samples()) return only_sampled();
    }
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
                       purpose_name(settings.purpose)};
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
    if (settings.placing != Placing::all) return told;
    for (const Reason& reason : output_.reasons()) {
      reasons_.push_back({reason.unit, 0, to_abi(reason.text)});
    }
    told.reasons = reasons_.data();
    told.reason_count = static_cast<std::uint32_t>(reasons_.size());
    if (settings.purpose != Purpose::real) return told;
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
    auto run = request.reload_run.lock();
    // The group's id may have passed to a protocol of another type.
    if (!run || settings.purpose != Purpose::preview ||
        run->assignor->interface_id != kind_.interface_id || run->is_taken.exchange(true)) {
      return;
    }
    assignor_ = run->assignor;
    settings.purpose = Purpose::reload;
    settings.options = run->validated;
    settings.outlook_budget = run->outlook_budget;
    reload_run_ = std::move(run);
  }

  bool only_samples() const { return settings.purpose == Purpose::sample; }
  bool wants_loads() const { return (info_->table()->flags & MUSTER_ASSIGNOR_WANTS_LOADS) != 0; }

  FindBase::result_type find_base(std::string_view name) const {
    const AssignorSet& bases = reload_run_ ? *reload_run_->bases : *space.assignors;
    if (auto base = bases.find(kind_.interface_id, name)) return base;
    return std::unexpected("no assignor named '" + std::string(name) + "' is loaded for " +
                           std::string(group_type_of(kind_.interface_id)) + " groups");
  }

  OffloadOutcome execute() override {
    if (!settings.options.empty()) {
      const auto valid = run_validator(*assignor_, assignor_->name, group(), options_.get());
      if (!valid) return bad_options(valid.error());
    }
    if (sampler_) {
      const bool with_progress =
          wants_progress(info_->table()->flags) || memory_->base_wants_progress();
      loads_ = sampler_->loads(with_progress ? &*memory_ : nullptr);
    }
    view->set_loads(wants_loads() ? loads_.loads.data() : nullptr);
    view->set_progress(loads_.progress.empty() ? nullptr : loads_.progress.data());
    output_ = RunOutput(memory_->memos());
    OffloadOutcome outcome =
        settings.former ? assign_from_former() : assign(*view, settings.purpose, output_);
    if (outcome.status != OffloadStatus::done) return outcome;
    look_ahead(std::chrono::microseconds(outcome.elapsed_us));
    if (settings.is_measured) view->set_loads(loads_.loads.data());
    return outcome;
  }

  OffloadOutcome assign_from_former() {
    FormerView earlier(*view, *settings.former);
    const auto run = view->run_on(&earlier);
    OffloadOutcome outcome = assign(*run, settings.purpose, output_);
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
    const std::chrono::milliseconds budget = settings.outlook_budget;
    if (budget.count() <= 0) return;
    next_runs_ = run_outlook(*view, 2 * elapsed < budget ? budget : std::chrono::milliseconds(0),
                             [this](AssignorRun& run) {
                               // These are the runs that would follow this one.
                               RunOutput dropped(output_.memos());
                               return assign(run, Purpose::outlook, dropped);
                             });
    outlook_.clear();
    for (const auto& [change, fault, run] : next_runs_)
      outlook_.push_back({to_abi(change), to_abi(fault), run ? run->result() : muster_bytes{}});
  }

  OffloadOutcome assign(AssignorRun& run, Purpose purpose, RunOutput& output) {
    const auto find = [this](std::string_view name) { return find_base(name); };
    RunSetup setup{*assignor_, purpose, find, *space.clock, options_.get()};
    setup.joins_topics = options_ && options_->joins_topics();
    setup.placing = settings.placing;
    OffloadOutcome outcome = run_assignor(setup, run, output);
    if (outcome.returned != MUSTER_OK && outcome.why.empty()) {
      outcome.why =
          "assign returned code " + std::to_string(outcome.returned) + " without a message";
    }
    return outcome;
  }

  const AssignorKind kind_{request.kind};
  std::shared_ptr<ReloadRun> reload_run_;  // set if the purpose is `reload`
  std::shared_ptr<const Assignor> assignor_;
  std::shared_ptr<const PinnedOptions> options_;
  std::unique_ptr<const AssignorInfo> info_;
  bool is_suspect_ = false;
  std::optional<LoadSampler> sampler_;
  ViewLoads loads_;
  std::optional<RunMemory> memory_;
  RunOutput output_;
  std::vector<muster_reason> reasons_;  // views `output_`
  bool is_accepted_ = false;
  std::vector<NextRun> next_runs_;
  std::vector<muster_outlook> outlook_;  // views `next_runs_`
};

}  // namespace

std::shared_ptr<OffloadJob> assignor_job(const SpaceContext& space, OffloadRequest request) {
  return std::make_shared<AssignorJob>(space, std::move(request));
}

}  // namespace muster::host
