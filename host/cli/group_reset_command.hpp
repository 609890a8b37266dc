// `muster group reset-offsets`: prints the old and new offsets.
#pragma once

#include "admin/operations/reset_request.hpp"
#include "cli/remote_scope.hpp"

namespace muster::host {

[[nodiscard]] ExitCode group_reset_command(const RemoteScope& scope, const std::string& id,
                                           const ResetFlags& flags, const Streams& streams);

}  // namespace muster::host
