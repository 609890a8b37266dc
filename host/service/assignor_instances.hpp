// Creates the assignors of a registry, in the host or in child processes, and has them validate
// their options.
//
// At the start and on each reload, `prepare` makes a list without touching the one in force, and
// `adopt` then switches to it. An instance is destroyed when no list and no run holds it any more.
#pragma once

#include "dispatch/option_validation.hpp"
#include "plugins/registry.hpp"
#include "runtime/assignors/assignor.hpp"
#include "service/assignor_options.hpp"
#include "service/control_threads.hpp"

#include <muster/abi/host.h>

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

struct AssignorInstance : Assignor {
  RegistryEntry plugin;
  std::shared_ptr<AssignorOptions> options;
  std::string options_fingerprint;
};
using AssignorList = std::vector<std::shared_ptr<const AssignorInstance>>;

// The entry of `list` with the interface and name of `assignor`, or null.
[[nodiscard]] std::shared_ptr<const AssignorInstance> find_namesake(const AssignorList& list,
                                                                    const Assignor& assignor);
// What differs between two instances of an assignor, such as "library, options". Empty if nothing
// does.
[[nodiscard]] std::string difference(const AssignorInstance& a, const AssignorInstance& b);

class AssignorInstances {
 public:
  // Is called once for each plugin.
  using HostFor = std::function<const muster_host*(const std::string& definition)>;

  AssignorInstances(const Options& stored, HostFor host_for, std::int64_t default_deadline_ms);
  ~AssignorInstances();

  // [control] Reuses the unchanged instances that run in the host, and creates and validates the
  // others. An unchanged library that cannot start a new child keeps its instance, with a warning.
  // All of them validate the [[group]] tables of `options`.
  [[nodiscard]] std::expected<AssignorList, std::string> prepare(
      const Registry& registry, const std::shared_ptr<const Options>& options,
      std::vector<std::string>* warnings = nullptr);
  void adopt(AssignorList list);                // [control]
  [[nodiscard]] AssignorList in_force() const;  // [any]

  // [any] Asks the assignors whose values would change.
  [[nodiscard]] Validation validate(std::string_view group, const Overrides& before,
                                    const Overrides& after);

 private:
  std::expected<void, std::string> create(AssignorInstance& instance,
                                          const muster_export& exported);
  std::expected<void, std::string> validate_tables(const AssignorList& all, const Options& options);
  Validation validate_among(const AssignorList& all, const Options& options, std::string_view group,
                            const Overrides& before, const Overrides& after);
  Validation start_validation(const std::shared_ptr<const AssignorInstance>& instance,
                              std::string_view group, const Overrides& overrides);

  const Options& stored_;
  HostFor host_for_;
  std::int64_t default_deadline_ms_;
  std::map<std::string, const muster_host*> hosts_;
  std::shared_ptr<ControlThreads> threads_;
  mutable std::mutex mutex_;  // guards in_force_
  AssignorList in_force_;
};

}  // namespace muster::host
