#include "cli/reload_command.hpp"

#include "admin/inspect/cluster_report.hpp"
#include "cli/text_table.hpp"
#include "config/environment.hpp"
#include "config/text_file.hpp"

#include <base/ascii.hpp>

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/describe_hosts_request.hpp>
#include <muster/protocol/messages/describe_hosts_response.hpp>
#include <muster/protocol/messages/reload_request.hpp>
#include <muster/protocol/messages/reload_response.hpp>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <ostream>
#include <set>

namespace muster::host {
namespace {

ExitCode reload_status(const protocol::ReloadResponse& response) {
  if (response.error_code == 0) return ExitCode::ok;
  const bool invalid = response.error_code == protocol::code(protocol::Error::invalid_config);
  return invalid ? ExitCode::configuration : ExitCode::failed;
}

nlohmann::ordered_json reload_json(const protocol::ReloadResponse& response) {
  nlohmann::ordered_json report;
  report["changes"] = response.changes;
  report["need_restart"] = response.need_restart;
  report["warnings"] = response.warnings;
  report["reassigned_groups"] = nullptr;
  if (response.reassigned_groups >= 0) report["reassigned_groups"] = response.reassigned_groups;
  return report;
}

// `lead` starts each line.
void print_reload(const protocol::ReloadResponse& response, const std::string& lead,
                  const Streams& streams) {
  if (response.error_code != 0) {
    streams.err << lead << response.error_message << "\n";
    if (response.error_code == protocol::code(protocol::Error::network_exception)) return;
    streams.err << lead << "not reloaded: the previous configuration stays in force\n";
    return;
  }
  for (const auto& warning : response.warnings)
    streams.err << lead << "warning: " << warning << "\n";
  for (const auto& change : response.changes) streams.out << lead << change << "\n";
  for (const auto& name : response.need_restart)
    streams.out << lead << "needs a restart: " << name << "\n";
  streams.out << lead << (response.changes.empty() ? "reloaded: nothing to apply\n" : "reloaded\n");
}

Outcome<std::string> read_admin_token(const RemoteScope& scope, const std::string& given) {
  std::filesystem::path file = expand_home(given);
  if (given.empty()) {
    const auto config = config_of(scope);
    if (!config) return std::unexpected(config.error());
    file = config->admin_token_file;
  }
  if (file.empty()) {
    return std::unexpected(
        Failure{"--all requires the admin token; give --token-file, or a configuration with "
                "admin.token_file",
                ExitCode::usage});
  }
  const auto text = read_text_file(file);
  if (!text) return std::unexpected(Failure{file.string() + ": " + text.error()});
  return std::string(base::trim(*text));
}

ExitCode reload_all(const RemoteScope& scope, const ReloadArguments& arguments,
                    const Streams& streams) {
  const auto token = read_admin_token(scope, arguments.token_file);
  if (!token) return complain(token.error(), streams);
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  auto listed = client->ask<protocol::DescribeHostsResponse>(protocol::DescribeHostsRequest{});
  if (!listed) return complain(listed.error(), streams);
  protocol::DescribeHostsResponse& status = listed->message;
  if (status.error_code != 0) {
    return complain(kafka_failure("cannot list the hosts", status.error_code, status.error_message),
                    streams);
  }
  if (status.hosts.empty())
    return complain({"the host has not joined its deployment yet"}, streams);
  std::ranges::sort(status.hosts, {}, &protocol::DescribeHostsResponse::Host::address);

  ExitCode code = ExitCode::ok;
  std::set<std::int64_t> assignors;
  nlohmann::ordered_json report{{"hosts", nlohmann::ordered_json::array()}};
  for (const auto& host : status.hosts) {
    const std::string name = host.address.empty() ? "this host" : printable(host.address);
    const auto reply = client->ask<protocol::ReloadResponse>(
        protocol::ReloadRequest{.force = arguments.force, .host = host.id, .token = *token});
    if (!reply)
      return complain({name + ": " + reply.error().what + "; later hosts were not reloaded"},
                      streams);
    const protocol::ReloadResponse& response = reply->message;
    if (response.host != host.id) {
      return complain({"the responding host is too old for --all, and has reloaded no other host"},
                      streams);
    }
    assignors.insert(response.error_code == 0 ? response.assignors : host.assignors);
    if (code == ExitCode::ok) code = reload_status(response);
    if (!scope.json) print_reload(response, name + ": ", streams);
    nlohmann::ordered_json entry{{"id", host.id}, {"address", host.address}, {"error", nullptr}};
    if (response.error_code != 0) entry["error"] = response.error_message;
    entry.update(reload_json(response));
    report["hosts"].push_back(std::move(entry));
  }
  const bool agree = assignors.size() == 1;
  report["assignors_agree"] = agree;
  if (scope.json) print_json(report, streams.out);
  if (agree) return code;
  if (!scope.json)
    streams.err
        << "the hosts' assignors differ, so no stable group moves to a new one; see `muster "
           "cluster status`\n";
  return code == ExitCode::ok ? ExitCode::failed : code;
}

}  // namespace

ExitCode reload_command(const RemoteScope& scope, const ReloadArguments& arguments,
                        const Streams& streams) {
  if (arguments.all) return reload_all(scope, arguments, streams);
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  const auto reply =
      client->ask<protocol::ReloadResponse>(protocol::ReloadRequest{.force = arguments.force});
  if (!reply) return complain(reply.error(), streams);
  if (scope.json && reply->message.error_code == 0) {
    print_json(reload_json(reply->message), streams.out);
  } else {
    print_reload(reply->message, "", streams);
  }
  return reload_status(reply->message);
}

}  // namespace muster::host
