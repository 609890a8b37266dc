// `muster group export`: prints a live group in the format that `muster assign` reads.
#pragma once

#include "cli/remote_scope.hpp"

#include <chrono>

namespace muster::host {

// Produce rates are measured over `sample`, and left out if that is zero.
[[nodiscard]] ExitCode group_export_command(const RemoteScope& scope, const std::string& id,
                                            std::chrono::milliseconds sample,
                                            const Streams& streams);

}  // namespace muster::host
