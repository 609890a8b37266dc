// `muster reload`, for one host or for all hosts of a deployment.
#pragma once

#include "cli/remote_scope.hpp"
#include "config/reload_limits.hpp"

namespace muster::host {

struct ReloadArguments {
  bool force = false;
  bool all = false;
  bool dry_run = false;
  std::int32_t try_for_s = default_try_for_s;
  std::string token_file;
};

[[nodiscard]] ExitCode reload_command(const RemoteScope& scope, const ReloadArguments& arguments,
                                      const Streams& streams);

}  // namespace muster::host
