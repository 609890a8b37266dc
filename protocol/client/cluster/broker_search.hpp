// Takes a call for any_node to a broker that responds. Only the cluster's thread uses it.
#pragma once

#include "cluster/broker_pools.hpp"

namespace muster::client {

// Tries `candidates` in order. A repeatable call also goes to the next one if a response is late,
// and the first response counts. Any other is written once, to the winner of such a race of pings.
void call_any_broker(boost::asio::io_context& io, std::vector<BrokerPools*> candidates,
                     ClusterCall call, SteadyTime deadline, CallDone done);

}  // namespace muster::client
