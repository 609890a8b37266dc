#include "runtime/assignors/base_assignor.hpp"

#include <base/export_name.hpp>

#include <utility>

#include "runtime/assignors/view_part.hpp"
#include "runtime/offload.hpp"

namespace muster::host {
namespace {

thread_local const RunScope* innermost_run = nullptr;

bool wants_loads(const Assignor& assignor) {
  return (assignor_flags(assignor) & MUSTER_ASSIGNOR_WANTS_LOADS) != 0;
}

// Returns false if the mask has the wrong size.
bool read_mask(muster_bytes mask, std::uint32_t count, Selected& out) {
  if (mask.data != nullptr && mask.size != count) return false;
  for (std::uint32_t i = 0; i < count; ++i) {
    if (mask.data == nullptr || mask.data[i] != 0) out.push_back(i);
  }
  return true;
}

}  // namespace

RunScope::RunScope(const RunSetup& setup, AssignorRun& run, RunOutput& output)
    : setup_(setup), run_(run), output_(output), outer_(std::exchange(innermost_run, this)) {
  run.set_memo(output.given().own());
}

RunScope::~RunScope() { innermost_run = outer_; }

const RunScope* RunScope::current() { return innermost_run; }

void RunScope::remember(muster_bytes memo) {
  if (const RunScope* const scope = current()) scope->output_.remember(memo);
}

void RunScope::explain(std::uint32_t unit, std::string_view reason) {
  const RunScope* const scope = current();
  if (scope == nullptr || unit >= scope->run_.unit_count()) return;
  scope->output_.explain(unit, reason, scope->setup_.assignor.name);
}

std::expected<std::shared_ptr<const Assignor>, std::string> RunScope::find_usable(
    std::string_view name) const {
  auto base = setup_.find_base(name);
  if (base && (*base)->name == setup_.assignor.name)
    base = setup_.find_base(base::built_in_namesake(name));
  if (!base) return base;
  const std::string quoted = "assignor '" + std::string(name) + "'";
  for (const RunScope* scope = this; scope != nullptr; scope = scope->outer_) {
    if (scope->setup_.assignor.name == (*base)->name) {
      return std::unexpected(quoted + " cannot start from itself");
    }
  }
  if (wants_loads(**base) && !wants_loads(setup_.assignor)) {
    return std::unexpected(quoted + " reads lag, so the assignor that starts from it must also " +
                           "declare that it wants loads");
  }
  return base;
}

std::expected<std::vector<Grant>, std::string> RunScope::run_base(
    bool for_tasks, std::string_view name, const muster_selection& selection) {
  const RunScope* const caller = current();
  if (caller == nullptr) {
    return std::unexpected("another assignor can be run only during assign, and on its thread");
  }
  const AssignorRun& whole = caller->run_;
  if (for_tasks != (whole.interface_id() == MUSTER_IFACE_TASK_ASSIGNOR)) {
    return std::unexpected("assign_tasks is for task assignors, and assign_partitions for others");
  }
  ViewPart part;
  if (!read_mask(selection.members, whole.member_count(), part.members) ||
      !read_mask(selection.units, whole.unit_count(), part.units)) {
    return std::unexpected("a selection must have one byte for each member, partition or task");
  }
  const auto found = caller->find_usable(name);
  if (!found) return std::unexpected(found.error());
  const Assignor& base = **found;
  // An empty selection counts too, so that later calls keep their memos.
  RunOutput output = caller->output_.start_base(base);
  const bool is_whole =
      part.members.size() == whole.member_count() && part.units.size() == whole.unit_count();
  if (part.members.empty()) return {};
  const auto run = whole.run_on(is_whole ? nullptr : &part);
  if (part.units.empty()) return {};
  if (!wants_loads(base)) run->set_loads(nullptr);
  const bool needs_progress = wants_progress(assignor_flags(base));
  std::vector<muster_progress> unknown;
  if (needs_progress && run->progress() == nullptr) {
    unknown.assign(run->unit_count(), unknown_progress);
    run->set_progress(unknown.data());
  }

  const auto options = options_for(base, run->group_id());
  const RunSetup& outer = caller->setup_;
  const OffloadOutcome outcome = run_assignor(
      {base, outer.purpose, outer.find_base, outer.clock, options.get()}, *run, output);
  if (needs_progress || output.base_wants_progress()) caller->output_.note_base_wants_progress();
  if (outcome.status != OffloadStatus::done) {
    return std::unexpected("assignor '" + std::string(name) + "' failed: " + outcome.why);
  }
  caller->output_.finish_base(output, part.units);
  std::vector<Grant> grants = run->grants();
  for (Grant& grant : grants) {
    grant.unit = part.units[grant.unit];
    grant.member = part.members[grant.member];
  }
  return grants;
}

}  // namespace muster::host
