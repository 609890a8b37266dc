// `muster group`: groups of a running host. Owner: host/cli. Runs on the main thread.
#pragma once

#include "cli/remote_scope.hpp"

namespace muster::host {

// Empty: all.
struct GroupFilter {
  std::vector<std::string> states;
  std::vector<std::string> types;
};

struct ConfigChanges {
  std::vector<std::string> set;     // NAME=VALUE
  std::vector<std::string> remove;  // NAME
};

struct GroupConfigOptions {
  ConfigChanges changes;
  bool all_configs = false;
};

struct RebalanceOptions {
  std::string assignor;  // empty for the group's own
  bool dry_run = false;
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
                                               const Streams& streams);

}  // namespace muster::host
