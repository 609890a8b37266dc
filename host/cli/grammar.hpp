// What the files that define the commands and their flags share. Only they use CLI11.
#pragma once

#include "cli/commands.hpp"
#include "config/host_config.hpp"

#include <CLI/CLI.hpp>

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace muster::host {

class Grammar {
 public:
  Grammar(CLI::App& app, const Streams& streams) : app_(&app), streams_(&streams) {}

  [[nodiscard]] CLI::App& app() const { return *app_; }
  [[nodiscard]] ExitCode result() const { return result_; }

  // Creates the variables that flags are parsed into. They live as long as this object.
  template <class Arguments>
  Arguments& arguments() {
    auto made = std::make_shared<Arguments>();
    arguments_.push_back(made);
    return *made;
  }

  // Runs `ExitCode run(const Streams&)` if the command line selects `command`.
  template <class Run>
  void on(CLI::App& command, Run run) {
    command.callback([this, run = std::move(run)] { result_ = run(*streams_); });
  }

 private:
  CLI::App* app_;
  const Streams* streams_;
  std::vector<std::shared_ptr<void>> arguments_;
  ExitCode result_ = ExitCode::ok;
};

void add_host_commands(Grammar& grammar, const CliHooks& hooks);
void add_topic_commands(Grammar& grammar);
void add_group_commands(Grammar& grammar);
void add_group_release_command(Grammar& grammar);  // after add_group_commands
void add_plugin_commands(Grammar& grammar);
void add_plugin_new_command(Grammar& grammar);  // after add_plugin_commands
void add_manual_command(Grammar& grammar);

inline constexpr const char* config_flags = "--config,--config-file";

// Adds a flag or positional argument that names the configuration file. A command may have several
// for the same `file`; giving them different values is an error.
CLI::Option* add_config_file(CLI::App& command, const char* names, std::string& file,
                             const char* description);

// Adds --class, --classpath and --interpreter. Each goes to the keys that `keys` returns when the
// parser reaches the flag.
void add_loader_flags(CLI::App& command, const std::function<LoaderKeys&()>& keys,
                      const std::string& heading = "For a script or jar");

// Adds the flags that select a running host, and --json.
void add_remote_options(CLI::App& command, RemoteScope& remote,
                        const char* file_flags = config_flags);

}  // namespace muster::host
