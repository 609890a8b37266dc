// Tells a group protocol whether the hosts of a deployment are changing their assignors. Any
// thread.
#pragma once

#include <muster/abi/rollout.h>

#include <muster/sdk/host.hpp>

namespace muster::sdk {

// While this is true, do not reassign a stable group because another assignor made its target: the
// group's shard may move back to a host that has that assignor. `on_reconfigured` is called with an
// empty group when the hosts agree again. It is always false on a host that runs alone.
inline bool assignors_differ(const Host& host) {
  const auto* rollout = host.service<muster_rollout_v1>(MUSTER_SERVICE_ROLLOUT);
  return rollout != nullptr &&
         offered(rollout, &muster_rollout_v1::assignors_differ)(rollout->self) != 0;
}

}  // namespace muster::sdk
