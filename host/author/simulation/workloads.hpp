// The named workloads of `muster simulate`. Each is a group as a file could give it.
#pragma once

#include "author/offline/group.hpp"

#include <span>

namespace muster::host::simulation {

class WorkloadDraft;

struct Workload {
  // The seed chooses skews, victims and phases. It gives the same group in every build.
  [[nodiscard]] offline::Group generate(std::uint64_t seed, std::uint32_t seconds) const;
  [[nodiscard]] offline::GroupType type() const;

  const char* name;
  const char* description;
  void (*shape)(WorkloadDraft&);
};

[[nodiscard]] std::span<const Workload> named_workloads();

}  // namespace muster::host::simulation
