// What `muster topic` and `muster group` have in common: which host they ask, and how they print.
// Owner: host/cli.
#pragma once

#include "admin/operations/client.hpp"
#include "admin/operations/group_config.hpp"
#include "admin/operations/log_offsets.hpp"
#include "cli/client/command_config.hpp"
#include "cli/commands.hpp"
#include "cli/topic_report.hpp"

#include <map>

namespace muster::host {

struct RemoteScope {
  std::string server;          // HOST:PORT,...; otherwise the socket in the data folder:
  std::string data_dir;        // this one,
  std::string config_file;     // or this file's, or else the built-in configuration's
  std::string command_config;  // a file with TLS and SASL settings for `server`
  std::uint32_t timeout_s = 15;
  bool json = false;
};

[[nodiscard]] Outcome<CommandConfig> read_command_config(const std::string& file);
// The configuration that the command line names, or else the built-in one.
[[nodiscard]] Outcome<HostConfig> config_of(const RemoteScope& scope);
// Where to look, from what the command line says.
[[nodiscard]] Outcome<Target> target_of(const RemoteScope& scope);
// Refuses the brokers of a cluster that Muster fronts.
[[nodiscard]] Outcome<Client> connect(const RemoteScope& scope);
[[nodiscard]] Outcome<Client> connect_to_any_broker(const RemoteScope& scope);

// Says why on standard error; the exit code.
[[nodiscard]] ExitCode complain(const Failure& failure, const Streams& streams);

}  // namespace muster::host
