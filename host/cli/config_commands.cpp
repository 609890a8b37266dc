// serve, check and data.
#include "cli/commands.hpp"

#include "cli/client/client_trial.hpp"
#include "cli/config_loading.hpp"
#include "cli/plugin_lookup.hpp"
#include "cli/remote_scope.hpp"
#include "cli/text_table.hpp"
#include "service/rehearsal.hpp"
#include "service/storage.hpp"

#include <algorithm>
#include <ostream>

namespace muster::host {
namespace {

ExitCode complain(const ConfigErrors& errors, const Streams& streams) {
  streams.err << errors.to_string() << "\n";
  return exit_code_of(errors);
}

// As load_config, but --plugin may also be a name or an id. That takes a first reading, because the
// configuration says where to look.
std::expected<HostConfig, ConfigErrors> load_with_named_plugins(ConfigSource source) {
  auto config = load_config(source);
  // A configuration may have any name, so only a file that fails as one is taken for a plugin.
  if (!config && source.file &&
      config.error().errors.front().origin.file == source.file->string()) {
    if (const std::string advice = plugin_flag_advice(*source.file); !advice.empty()) {
      return std::unexpected(ConfigErrors{
          {{{source.file->string(), 0}, "this is not a configuration file" + advice, false}}});
    }
  }
  const auto words = source.plugins;
  if (!words.empty()) source.loader_keys.resize(words.size());
  for (std::size_t i = 0; i < words.size(); ++i) {
    std::filesystem::path& plugin = source.plugins[i];
    const auto library = look_up_plugin(plugin, config.value_or(HostConfig{}));
    if (!library && !config) return config;
    if (!library) {
      return std::unexpected(ConfigErrors{{{{"--plugin", 0}, library.error(), true}}});
    }
    // Several tables may name one jar, and the class tells them apart.
    if (std::string& name = source.loader_keys[i].class_name; config && name.empty()) {
      name = configured_keys(plugin, *config).class_name;
    }
    plugin = *library;
  }
  if (source.plugins != words) config = load_config(source);
  return config;
}

void print_warnings(const std::vector<std::string>& warnings, const Streams& streams) {
  for (const std::string& warning : warnings) streams.err << "warning: " << warning << "\n";
}

}  // namespace

ExitCode exit_code_of(const ConfigErrors& errors) {
  const bool plugin = std::ranges::any_of(errors.errors, &ConfigError::about_plugin);
  return plugin ? ExitCode::plugin : ExitCode::configuration;
}

ExitCode serve_command(const ConfigSource& source, const CliHooks& hooks, const Streams& streams) {
  const auto config = load_with_named_plugins(source);
  if (!config) return complain(config.error(), streams);
  return static_cast<ExitCode>(hooks.serve(*config));
}

std::expected<LoadedConfig, ExitCode> load_and_compose(const ConfigSource& source,
                                                       const Streams& streams) {
  auto config = load_with_named_plugins(source);
  if (!config) return std::unexpected(complain(config.error(), streams));
  auto composition = compose(*config, registry_environment(*config));
  if (!composition) return std::unexpected(complain(composition.error(), streams));
  for (const PluginStatus& status : composition->registry->statuses()) {
    if (status.state != LoadState::refused) continue;
    streams.err << "optional plugin '" << status.definition << "' was skipped: " << status.why
                << "\n";
  }
  print_warnings(composition->configured.warnings, streams);
  return LoadedConfig{std::move(*config), std::move(*composition)};
}

ExitCode check_command(const ConfigSource& source, const TrialRequest& request,
                       const Streams& streams) {
  if (!request.command_config.empty() && request.group.empty() && !request.expect_denied) {
    return complain(
        Failure{"--command-config requires --group or --expect-denied", ExitCode::usage}, streams);
  }
  auto loaded = load_and_compose(source, streams);
  if (!loaded) return loaded.error();
  const HostConfig& config = loaded->config;
  Outcome<PreparedTrial> trial;
  if (request != TrialRequest{}) {
    if (loaded->composition.options->find(trial_group_option) == nullptr) {
      return complain(
          Failure{"only a gateway can try a client or a group; add --upstream", ExitCode::usage},
          streams);
    }
    trial = prepare_trial(config, request);
    if (!trial) return complain(trial.error(), streams);
  }
  std::vector<std::string> warnings;
  const auto starts = rehearse(config, std::move(loaded->composition), trial->options, warnings);
  for (std::string& warning : warnings) warning = printable(warning);  // some quote the upstream
  if (std::error_code ignored;
      config.source == builtin_source && std::filesystem::exists("muster.toml", ignored)) {
    warnings.emplace_back("muster.toml was not checked; to check it, run muster check muster.toml");
  }
  print_warnings(warnings, streams);
  if (!starts)
    return complain(ConfigErrors{{{{config.source, 0}, starts.error(), false}}}, streams);
  streams.out << config.source << ": good\n";
  if (!trial->success.empty()) streams.out << printable(trial->success) << "\n";
  return ExitCode::ok;
}

ExitCode plugins_command(const ConfigSource& source, const Streams& streams) {
  const auto config = load_with_named_plugins(source);
  if (!config) return complain(config.error(), streams);
  for (const PluginDefinition& plugin : config->plugins) {
    if (!plugin.enabled) continue;
    streams.out << (plugin.path.empty() ? plugin.id : plugin.path.string()) << "\n";
  }
  return ExitCode::ok;
}

ExitCode data_command(const ConfigSource& source, bool repair, const Streams& streams) {
  const auto loaded = load_and_compose(source, streams);
  if (!loaded) return loaded.error();
  const bool usable =
      check_data(loaded->config, loaded->composition, repair, streams.out, streams.err);
  return usable ? ExitCode::ok : ExitCode::failed;
}

}  // namespace muster::host
