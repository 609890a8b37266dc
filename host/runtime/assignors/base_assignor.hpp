// Runs an assignor for another one (muster/abi/base_assignor.h), and tracks which run each thread
// is in. An isolated assignor's service calls are served by the thread that waits for its run.
#pragma once

#include <muster/abi/assignor.h>
#include <muster/abi/base_assignor.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "runtime/assignors/run_assignor.hpp"

namespace muster::host {

// Marks the calling thread as being in `assign` for this object's lifetime. Scopes may nest.
class RunScope {
 public:
  // The view of `run` gets the memo that `output` was given, so `output` must outlive its use.
  RunScope(const RunSetup& setup, AssignorRun& run, RunOutput& output);
  ~RunScope();
  RunScope(const RunScope&) = delete;
  RunScope& operator=(const RunScope&) = delete;

  // The innermost scope of this thread, or null.
  static const RunScope* current();

  [[nodiscard]] std::string_view group_id() const { return run_.group_id(); }
  [[nodiscard]] Purpose purpose() const { return setup_.purpose; }

  // Runs the assignor `name` in the current scope. The grants have the indexes of that scope's
  // view.
  static std::expected<std::vector<Grant>, std::string> run_base(bool for_tasks,
                                                                 std::string_view name,
                                                                 const muster_selection& selection);

  // The callbacks of muster_run_output_v1, for the current scope.
  static void remember(muster_bytes memo);
  static void explain(std::uint32_t unit, std::string_view reason);

 private:
  [[nodiscard]] std::expected<std::shared_ptr<const Assignor>, std::string> find_usable(
      std::string_view name) const;

  const RunSetup& setup_;
  const AssignorRun& run_;
  RunOutput& output_;
  const RunScope* outer_;
};

// The service table around a function with the contract of RunScope::run_base.
template <auto RunBase>
class BaseAssignorService {
  static auto callbacks(const muster_partition_sink& out) { return std::array{out.assign}; }
  static auto callbacks(const muster_task_sink& out) {
    return std::array{out.active, out.standby, out.warmup};
  }

  template <class Sink>
  static muster_code assign(void*, muster_str name, const muster_selection* selection,
                            const Sink* out, const muster_error_sink* error) {
    const auto grants = RunBase(std::is_same_v<Sink, muster_task_sink>, from_abi(name),
                                selection == nullptr ? muster_selection{} : *selection);
    if (!grants) {
      error->error(error->self, to_abi(std::string_view(grants.error())));
      return MUSTER_INVALID_ARGUMENT;
    }
    const auto by_role = callbacks(*out);
    for (const Grant& grant : *grants) {
      by_role.at(static_cast<std::size_t>(grant.role))(out->self, grant.unit, 1, &grant.member);
    }
    return MUSTER_OK;
  }

 public:
  static constexpr muster_base_assignor_v1 table{sizeof(muster_base_assignor_v1), nullptr,
                                                 assign<muster_partition_sink>,
                                                 assign<muster_task_sink>};
};

inline constexpr const auto& base_assignor_service =
    BaseAssignorService<&RunScope::run_base>::table;

inline constexpr muster_run_output_v1 run_output_service{
    sizeof(muster_run_output_v1), nullptr,
    [](void*, muster_bytes memo) { RunScope::remember(memo); },
    [](void*, std::uint32_t unit, muster_str reason) {
      RunScope::explain(unit, from_abi(reason));
    }};

}  // namespace muster::host
