// Recognizes a command that was pointed at a broker of a cluster that Muster fronts. It would miss
// Muster's groups there, and change Kafka's group configs in place of Muster's.
#pragma once

#include "admin/operations/client.hpp"

namespace muster::host {

// `client` is connected to `target`. The failure names Muster's bootstrap address. Other servers
// pass, and so does a broker while no host responds.
[[nodiscard]] Outcome<void> refuse_fronted_cluster(Client& client, const Target& target);

}  // namespace muster::host
