#include "runtime/assignors/base_assignor.hpp"

#include <base/export_name.hpp>
#include <base/secrets.hpp>

#include <utility>

#include "runtime/assignors/view_part.hpp"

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

// A group protocol may pass any number. The bits that it can add lie above the low byte.
std::uint32_t plain_purpose(std::uint32_t purpose) {
  const std::uint32_t low = purpose & 0xffU;
  return low == MUSTER_RUN_DRY || low == MUSTER_RUN_SHADOW ? low : MUSTER_RUN_REAL;
}

std::string_view purpose_name(std::uint32_t purpose) {
  if (plain_purpose(purpose) == MUSTER_RUN_DRY) return "dry";
  return plain_purpose(purpose) == MUSTER_RUN_SHADOW ? "shadow" : "real";
}

RunScope::RunScope(const Assignor& assignor, AssignorRun& run, std::uint32_t purpose, FindBase find,
                   RunOutput* output)
    : assignor_(assignor),
      run_(run),
      purpose_(purpose),
      find_(std::move(find)),
      output_(output == nullptr ? &dropped_ : output),
      outer_(std::exchange(innermost_run, this)) {
  run.set_memo(output_->given().own());
}

RunScope::~RunScope() { innermost_run = outer_; }

const RunScope* RunScope::current() { return innermost_run; }

std::uint32_t RunScope::purpose() const {
  return is_outlook() ? MUSTER_RUN_DRY : plain_purpose(purpose_);
}

void RunScope::remember(muster_bytes memo) {
  if (const RunScope* const scope = current()) scope->output_->remember(memo);
}

void RunScope::explain(std::uint32_t unit, std::string_view reason) {
  const RunScope* const scope = current();
  if (scope == nullptr || unit >= scope->run_.unit_count()) return;
  scope->output_->explain(unit, reason, scope->assignor_.name);
}

std::expected<std::shared_ptr<const Assignor>, std::string> RunScope::find_usable(
    std::string_view name) const {
  auto base = find_(name);
  if (base && (*base)->name == assignor_.name) base = find_(base::built_in_namesake(name));
  if (!base) return base;
  const std::string quoted = "assignor '" + std::string(name) + "'";
  for (const RunScope* scope = this; scope != nullptr; scope = scope->outer_) {
    if (scope->assignor_.name == (*base)->name) {
      return std::unexpected(quoted + " cannot start from itself");
    }
  }
  if (wants_loads(**base) && !wants_loads(assignor_)) {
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
  RunOutput output = caller->output_->start_base(base);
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

  ErrorText error;
  const RunScope scope(base, *run, caller->purpose_, caller->find_, &output);
  const auto options = options_for(base, run->group_id());
  const muster_code code = call_pinned(base, options.get(), "assign", error.sink(),
                                       [&] { return run->assign(base, error.sink()); });
  if (needs_progress || output.base_wants_progress()) caller->output_->note_base_wants_progress();
  auto fault = code == MUSTER_OK ? run->check() : base::hide_secrets(base.name, error.text());
  if (!fault) fault = output.check();
  if (fault) return std::unexpected("assignor '" + std::string(name) + "' failed: " + *fault);
  caller->output_->finish_base(output, part.units);
  std::vector<Grant> grants = run->grants();
  for (Grant& grant : grants) {
    grant.unit = part.units[grant.unit];
    grant.member = part.members[grant.member];
  }
  return grants;
}

}  // namespace muster::host
