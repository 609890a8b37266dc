// Finds what is wrong between the gateway's settings and the upstream, at the start and for
// `muster check`. Everything here blocks, and changes nothing upstream.
#pragma once

#include <optional>
#include <string>

#include <muster/sdk/storage.hpp>

#include "service/service_client.hpp"
#include "service/trial.hpp"

namespace muster::gateway {

// Asks the upstream for its brokers and topics. A failure with Cause::unreachable may pass by
// itself, and any other needs an operator.
[[nodiscard]] client::Routes::Refresh first_contact(ServiceClient& upstream,
                                                    const Settings& settings);

// Throws sdk::Failure if a broker refuses `secrets`, or they do not trust its certificate. A broker
// that cannot be reached is no reason.
void try_secrets(Upstream& upstream, const Secrets& secrets);

// Returns a message if a bootstrap server is the address of one of this host's listeners.
[[nodiscard]] std::optional<std::string> own_address(const sdk::Host& host,
                                                     const Settings& settings);

// Tries every broker, the nodes' ports, the ACLs and the service principal's rights, and then
// what `trial` names.
void check_upstream(const sdk::Host& host, const Settings& settings,
                    const AclSettings& acl_settings, const Trial& trial,
                    const sdk::Findings& findings);

}  // namespace muster::gateway
