// serve, check, reload and data.
#include "cli/commands.hpp"

#include "cli/remote_scope.hpp"
#include "plugins/registry.hpp"
#include "service/assignor_instances.hpp"
#include "service/storage.hpp"

#include <muster/protocol/messages/reload_request.hpp>
#include <muster/protocol/messages/reload_response.hpp>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <ostream>

namespace muster::host {
namespace {

ExitCode complain(const ConfigErrors& errors, const Streams& streams) {
  streams.err << errors.to_string() << "\n";
  return exit_code_of(errors);
}

}  // namespace

ExitCode exit_code_of(const ConfigErrors& errors) {
  const bool plugin = std::ranges::any_of(errors.errors, &ConfigError::about_plugin);
  return plugin ? ExitCode::plugin : ExitCode::configuration;
}

ExitCode serve_command(const ConfigSource& source, const CliHooks& hooks, const Streams& streams) {
  const auto config = load_config(source);
  if (!config) return complain(config.error(), streams);
  return static_cast<ExitCode>(hooks.serve(*config));
}

ExitCode check_command(const ConfigSource& source, const Streams& streams) {
  const auto config = load_config(source);
  if (!config) return complain(config.error(), streams);
  const auto composition = compose(*config, registry_environment(*config));
  if (!composition) return complain(composition.error(), streams);
  for (const PluginStatus& status : composition->registry->statuses()) {
    if (status.state != LoadState::refused) continue;
    streams.err << "optional plugin '" << status.definition << "' was skipped: " << status.why
                << "\n";
  }
  if (const auto good = validate_assignor_options(*config, *composition); !good) {
    return complain(ConfigErrors{{{{config->source, 0}, good.error(), false}}}, streams);
  }
  streams.out << config->source << ": good\n";
  return ExitCode::ok;
}

ExitCode reload_command(const RemoteScope& scope, const Streams& streams) {
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  const auto reply = client->ask<protocol::ReloadResponse>(protocol::ReloadRequest{});
  if (!reply) return complain(reply.error(), streams);
  const protocol::ReloadResponse& response = reply->message;
  if (response.error_code != 0) {
    streams.err << response.error_message
                << "\nnot reloaded: the previous configuration stays in force\n";
    const bool invalid = response.error_code == protocol::code(protocol::Error::invalid_config);
    return invalid ? ExitCode::configuration : ExitCode::failed;
  }
  if (scope.json) {
    nlohmann::ordered_json report;
    report["changes"] = response.changes;
    report["need_restart"] = response.need_restart;
    streams.out << report.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) << "\n";
    return ExitCode::ok;
  }
  for (const auto& change : response.changes) streams.out << change << "\n";
  for (const auto& name : response.need_restart) streams.out << "needs a restart: " << name << "\n";
  streams.out << (response.changes.empty() ? "reloaded: nothing to apply\n" : "reloaded\n");
  return ExitCode::ok;
}

ExitCode data_command(const ConfigSource& source, bool repair, const Streams& streams) {
  const auto config = load_config(source);
  if (!config) return complain(config.error(), streams);
  const auto composition = compose(*config, registry_environment(*config));
  if (!composition) return complain(composition.error(), streams);
  const bool usable = check_data(*config, *composition, repair, streams.out, streams.err);
  return usable ? ExitCode::ok : ExitCode::failed;
}

}  // namespace muster::host
