#include "cli/remote_scope.hpp"

#include "admin/operations/fronted_cluster.hpp"
#include "cli/text_table.hpp"
#include "config/container.hpp"
#include "config/environment.hpp"
#include "config/host_settings.hpp"
#include "config/option_value.hpp"

#include <base/text_file.hpp>

#include <ostream>

namespace muster::host {

namespace {

// A bootstrap list as Kafka's tools take it. Never empty.
std::expected<std::vector<client::Address>, std::string> servers_of(const std::string& list) {
  std::vector<std::string> items = split_list(list);
  std::erase(items, "");
  if (items.empty()) items.push_back(list);
  std::vector<client::Address> servers;
  for (const std::string& item : items) {
    const auto endpoint = parse_endpoint(item);
    if (!endpoint) return std::unexpected(endpoint.error());
    const auto& [host, port] = endpoint->address;
    servers.push_back({host.empty() ? "localhost" : host, port});
  }
  return servers;
}

std::unexpected<Failure> invalid_command_config(std::string what) {
  return std::unexpected(Failure{std::move(what), ExitCode::configuration});
}

// Sets the target's settings, and its servers unless --server has.
Outcome<void> apply_command_config(const std::string& file, Target& target) {
  auto config = read_command_config(file);
  if (!config) return std::unexpected(config.error());
  target.settings = std::move(config->settings);
  if (!target.servers.empty()) return {};
  if (config->bootstrap_servers.empty()) {
    return std::unexpected(Failure{
        "--command-config requires --server, or bootstrap.servers in the file", ExitCode::usage});
  }
  auto servers = servers_of(config->bootstrap_servers);
  if (!servers) return invalid_command_config(file + ": bootstrap.servers " + servers.error());
  target.servers = std::move(*servers);
  return {};
}

}  // namespace

Outcome<CommandConfig> read_command_config(const std::string& file) {
  const auto text = base::read_text_file(expand_home(file));
  if (!text) return invalid_command_config(file + ": cannot be read: " + text.error());
  auto config = parse_command_config(*text, file);
  if (!config) return invalid_command_config(config.error());
  return std::move(*config);
}

Outcome<HostConfig> config_of(const RemoteScope& scope) {
  ConfigSource source;
  if (!scope.config_file.empty()) source.file = expand_home(scope.config_file);
  source.environment = muster_variables();
  auto config = load_config(source);
  if (config) return std::move(*config);
  return std::unexpected(Failure{config.error().to_string(), exit_code_of(config.error())});
}

Outcome<Target> target_of(const RemoteScope& scope) {
  Target target;
  target.patience = std::chrono::seconds(scope.timeout_s);
  if (!scope.server.empty()) {
    auto servers = servers_of(scope.server);
    if (!servers) return std::unexpected(Failure{"--server " + servers.error(), ExitCode::usage});
    target.servers = std::move(*servers);
  }
  if (!scope.command_config.empty()) {
    const auto applied = apply_command_config(scope.command_config, target);
    if (!applied) return std::unexpected(applied.error());
  }
  if (!target.servers.empty()) return target;
  if (!scope.data_dir.empty()) {
    target.data_dir = expand_home(scope.data_dir);
    return target;
  }
  auto config = config_of(scope);
  if (!config) return std::unexpected(config.error());
  target.data_dir = folder_of_local_host(*config);
  return target;
}

Outcome<Client> connect(const RemoteScope& scope) {
  const auto target = target_of(scope);
  if (!target) return std::unexpected(target.error());
  auto connected = Client::connect(*target);
  if (!connected) return connected;
  if (const auto fits = refuse_fronted_cluster(*connected, *target); !fits) {
    return std::unexpected(fits.error());
  }
  return connected;
}

Outcome<Client> connect_to_any_broker(const RemoteScope& scope) {
  auto target = target_of(scope);
  if (!target) return std::unexpected(target.error());
  return Client::connect(*target);
}

ExitCode complain(const Failure& failure, const Streams& streams) {
  if (failure.code == ExitCode::configuration) {
    streams.err << failure.what << "\n";  // several lines
  } else {
    streams.err << printable(failure.what) << "\n";
  }
  return failure.code;
}

}  // namespace muster::host
