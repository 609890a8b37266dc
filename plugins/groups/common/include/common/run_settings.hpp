// What the host is told about each run of an assignor, beside the view. [shard]
#pragma once

#include <muster/abi/assignor.h>
#include <muster/abi/measured_run.h>
#include <common/keys.hpp>
#include <common/schedule.hpp>

namespace muster::groups {

inline std::uint32_t keeps_owners(const OffloadKey& key, const Schedule& schedule) {
  return key.offload == Offload::assign ? schedule.assignment.keeps_owners : 0;
}

inline muster_run_settings run_settings_of(const OffloadKey& key, const Schedule& schedule) {
  muster_run_settings run{};
  run.struct_size = sizeof run;
  if (key.offload == Offload::preview) run.purpose = MUSTER_RUN_DRY | MUSTER_RUN_OUTLOOK;
  if (key.offload == Offload::shadow) run.purpose = MUSTER_RUN_SHADOW | MUSTER_RUN_MEASURED;
  run.keeps_owners = keeps_owners(key, schedule);
  return run;
}

}  // namespace muster::groups
