// `muster group`: groups of a running host. Owner: host/cli. Runs on the main thread.
#pragma once

#include "admin/operations/group_assignor.hpp"
#include "admin/operations/group_config.hpp"
#include "admin/operations/group_reading.hpp"
#include "cli/group_watch_command.hpp"
#include "cli/remote_scope.hpp"

namespace muster::host {

struct GroupConfigOptions {
  ConfigChanges changes;
  bool all_configs = false;
};

[[nodiscard]] ExitCode group_list_command(const RemoteScope& scope, const GroupFilter& filter,
                                          const Streams& streams);
[[nodiscard]] ExitCode group_describe_command(const RemoteScope& scope, const std::string& id,
                                              const Streams& streams);
[[nodiscard]] ExitCode group_offsets_command(const RemoteScope& scope, const std::string& id,
                                             const Streams& streams);
[[nodiscard]] ExitCode group_delete_command(const RemoteScope& scope, const std::string& id,
                                            const Streams& streams);
[[nodiscard]] ExitCode group_config_command(const RemoteScope& scope, const std::string& id,
                                            const GroupConfigOptions& options,
                                            const Streams& streams);
[[nodiscard]] ExitCode group_rebalance_command(const RemoteScope& scope, const std::string& id,
                                               const RebalanceOptions& options,
                                               const WatchFlags& flags, const Streams& streams);
[[nodiscard]] ExitCode group_preview_all_command(const RemoteScope& scope,
                                                 const GroupFilter& filter,
                                                 RebalanceOptions options, const Streams& streams);

}  // namespace muster::host
