// The entry point of org.muster.broker.gateway.
#include "gateway.hpp"

#include <muster/sdk/plugin.hpp>

MUSTER_PLUGIN(MUSTER_BROKER(muster::gateway::Gateway, "gateway"),
              MUSTER_STORAGE(muster::gateway::Gateway, MUSTER_IFACE_BROKER, "gateway"));
