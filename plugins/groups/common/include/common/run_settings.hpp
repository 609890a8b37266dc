// What the host is told about each run of an assignor, beside the view. [shard]
#pragma once

#include <muster/abi/assignor.h>
#include <common/keys.hpp>

namespace muster::groups {

inline muster_run_settings run_settings_of(const OffloadKey& key) {
  muster_run_settings run{};
  run.struct_size = sizeof run;
  if (key.offload == Offload::preview) run.purpose = MUSTER_RUN_DRY;
  if (key.offload == Offload::shadow) run.purpose = MUSTER_RUN_SHADOW;
  return run;
}

}  // namespace muster::groups
