// What each command does, apart from how its arguments are read. Owner: host/cli.
#pragma once

#include "cli/cli.hpp"
#include "config/host_config.hpp"

#include <filesystem>
#include <iosfwd>
#include <optional>
#include <string>
#include <vector>

namespace muster::host {

struct RemoteScope;

struct Streams {
  std::ostream& out;
  std::ostream& err;
};

// What `muster plugin` looks at: the plugins of a configuration, or of folders, or of the default
// search path.
struct PluginScope {
  std::optional<std::filesystem::path> config;
  std::vector<std::filesystem::path> folders;
  LoaderKeys loader_keys;  // of the plugin to describe
};

// What `muster check` is to try on the upstream.
struct TrialRequest {
  std::string command_config;  // a client's properties; without them, only the service principal
  bool expect_denied = false;
  std::string group;
  std::vector<std::string> topics;
  std::string transactional_id;

  friend bool operator==(const TrialRequest&, const TrialRequest&) = default;
};

[[nodiscard]] ExitCode serve_command(const ConfigSource& source, const CliHooks& hooks,
                                     const Streams& streams);
[[nodiscard]] ExitCode check_command(const ConfigSource& source, const TrialRequest& request,
                                     const Streams& streams);
[[nodiscard]] ExitCode show_command(const ConfigSource& source, bool json, const Streams& streams);
[[nodiscard]] ExitCode plugins_command(const ConfigSource& source, const Streams& streams);
[[nodiscard]] ExitCode data_command(const ConfigSource& source, bool repair,
                                    const Streams& streams);
[[nodiscard]] ExitCode list_command(const PluginScope& scope, const Streams& streams);
// `word` is the name, id or path of a plugin.
[[nodiscard]] ExitCode describe_command(const PluginScope& scope, const std::string& word,
                                        const Streams& streams);
[[nodiscard]] ExitCode options_command(const PluginScope& scope, const std::string& word,
                                       const Streams& streams);
[[nodiscard]] ExitCode probe_command(const std::string& word, bool here, const Streams& streams);

}  // namespace muster::host
