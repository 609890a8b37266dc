// `muster group export`: prints a live group in the format that `muster assign` reads.
#pragma once

#include "cli/remote_scope.hpp"

#include <chrono>
#include <optional>

namespace muster::host {

// It samples the group for the time of `sample`, or else as long as `muster group advise` would.
[[nodiscard]] ExitCode group_export_command(const RemoteScope& scope, const std::string& id,
                                            std::optional<std::chrono::milliseconds> sample,
                                            const Streams& streams);

}  // namespace muster::host
