// The last step of `muster check`: probes on every broker, as the service principal and as a
// client. Everything here blocks, and changes nothing upstream.
#pragma once

#include <muster/sdk/storage.hpp>

#include "service/service_client.hpp"
#include "service/trial.hpp"

namespace muster::gateway {

struct TrialSetup {
  ServiceClient& upstream;
  const Settings& settings;
  const client::Topology& topology;  // with only the brokers that the service principal reaches
  const UpstreamAcls* copy;          // null if verdicts are asked for
  bool relays_groups;                // upstream.groups is set
};

void try_brokers(const TrialSetup& setup, const Trial& trial, const sdk::Findings& findings);

}  // namespace muster::gateway
