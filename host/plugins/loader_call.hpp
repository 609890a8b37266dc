// What this process and its one loader tell each other about the call in progress.
#pragma once

#include <muster/abi/assignor.h>
#include <muster/abi/loader.h>

namespace muster::host {

inline muster_loader_call loader_call{sizeof(muster_loader_call), MUSTER_RUN_DRY, 0};

}  // namespace muster::host
