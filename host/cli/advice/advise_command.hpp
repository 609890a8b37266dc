// `muster group advise`: measures groups on any Kafka, and says what would help them.
#pragma once

#include "cli/remote_scope.hpp"

namespace muster::host {

// All groups if `id` is null.
[[nodiscard]] ExitCode group_advise_command(const RemoteScope& scope, const std::string* id,
                                            const Streams& streams);

}  // namespace muster::host
