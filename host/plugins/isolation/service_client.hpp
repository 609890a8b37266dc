// The host services and the options table as a plugin sees them in a child.
//
// The clock and random numbers are local. Other calls go to the host's ServiceServer. A callback's
// calls use the command channel, so they run on the host thread that waits for the callback and see
// the options pinned there. The plugin's own threads share the background channel.
#pragma once

#include "plugins/isolation/channel.hpp"

#include <muster/abi/host.h>

namespace muster::host::isolation {

// In the host: the set of services that `host` offers and a child can provide.
std::uint32_t offered_services(const muster_host& host);

struct ChildServices {
  const muster_host* host;
  const muster_options* options;
};

// Called once, on the thread that runs the callbacks. The tables live until the process ends.
ChildServices connect_services(Channel& commands, std::string_view host_version,
                               std::uint32_t offered);

// Forgets the option values and the log level that the previous callback has read.
void begin_callback();

}  // namespace muster::host::isolation
