#include "cli/reload_command.hpp"

#include "admin/operations/cluster_report.hpp"
#include "cli/reload_output.hpp"
#include "cli/text_table.hpp"
#include "config/environment.hpp"

#include <base/ascii.hpp>
#include <base/text_file.hpp>

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/describe_hosts_request.hpp>
#include <muster/protocol/messages/describe_hosts_response.hpp>
#include <muster/protocol/messages/reload_request.hpp>
#include <muster/protocol/messages/reload_response.hpp>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <deque>
#include <future>
#include <ostream>
#include <set>
#include <utility>
#include <vector>

namespace muster::host {
namespace {

ExitCode reload_status(const protocol::ReloadResponse& response) {
  if (response.error_code == 0) return ExitCode::ok;
  const bool invalid = response.error_code == protocol::code(protocol::Error::invalid_config);
  return invalid ? ExitCode::configuration : ExitCode::failed;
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
  const auto text = base::read_text_file(file);
  if (!text) return std::unexpected(Failure{file.string() + ": " + text.error()});
  return std::string(base::trim(*text));
}

using ListedHosts = protocol::DescribeHostsResponse;

Outcome<Reply<ListedHosts>> hosts_to_reload(Client& client) {
  auto listed = client.ask<ListedHosts>(protocol::DescribeHostsRequest{});
  if (!listed) return listed;
  ListedHosts& status = listed->message;
  if (status.error_code != 0) {
    return std::unexpected(
        kafka_failure("cannot list the hosts", status.error_code, status.error_message));
  }
  if (status.hosts.empty())
    return std::unexpected(Failure{"the host has not joined its deployment yet"});
  std::ranges::sort(status.hosts, {}, &ListedHosts::Host::address);
  return listed;
}

// One host's part in `--all`. Each has a connection of its own, so that all can work at once.
class HostReload {
 public:
  explicit HostReload(const ListedHosts::Host& its_host) : host(its_host) {}

  void send(const RemoteScope& scope, protocol::ReloadRequest request) {
    request.host = host.id;
    auto reply = ask(scope, request);
    if (!reply) return fail(protocol::Error::network_exception, reply.error().what);
    reply_ = std::move(*reply);
  }

  // If the host misses this, its staged configuration expires.
  void call_off(const RemoteScope& scope, std::string_view token, const std::string& why) {
    static_cast<void>(ask(
        scope, {.host = host.id, .token = token, .ticket = response().ticket, .discard = true}));
    fail(protocol::Error::operation_not_attempted, why);
  }

  void fail(protocol::Error error, std::string why) {
    why_ = std::move(why);
    reply_.message.error_code = protocol::code(error);
    reply_.message.error_message = why_;
    reply_.message.changes.clear();
  }

  [[nodiscard]] const protocol::ReloadResponse& response() const { return reply_.message; }
  [[nodiscard]] bool is_good() const { return response().error_code == 0; }

  const ListedHosts::Host& host;

 private:
  Outcome<Reply<protocol::ReloadResponse>> ask(const RemoteScope& scope,
                                               const protocol::ReloadRequest& request) {
    if (!client_) {
      auto connected = connect(scope);
      if (!connected) return std::unexpected(connected.error());
      client_.emplace(std::move(*connected));
    }
    return client_->ask<protocol::ReloadResponse>(request);
  }

  std::optional<Client> client_;
  Reply<protocol::ReloadResponse> reply_;
  std::string why_;
};

using HostReloads = std::deque<HostReload>;

// Sends the request, with each host's ticket, to all that have not failed.
void send_to_good_hosts(HostReloads& hosts, const RemoteScope& scope,
                        protocol::ReloadRequest request) {
  std::vector<std::future<void>> calls;
  for (HostReload& one : hosts) {
    if (!one.is_good()) continue;
    request.ticket = one.response().ticket;
    calls.push_back(
        std::async(std::launch::async, [&one, &scope, request] { one.send(scope, request); }));
  }
  for (auto& call : calls) call.get();
}

// Whether the hosts may switch. A host without groups has tried nothing, so its
// files must equal those of the others.
std::expected<void, std::string> check_switch(const HostReloads& hosts) {
  std::set<std::int64_t> assignors;
  bool changes_assignors = false;
  for (const HostReload& one : hosts) {
    if (!one.is_good())
      return std::unexpected("called off because of " + printable(one.host.address) +
                             "; --force reloads every host that can");
    assignors.insert(one.response().assignors);
    changes_assignors |= one.response().changes_assignors;
  }
  if (assignors.size() < 2 || !changes_assignors) return {};
  return std::unexpected(
      "called off because the hosts' assignors would differ; give them the same plugins, options "
      "and [[group]] tables, or add --force");
}

void switch_hosts(HostReloads& hosts, const RemoteScope& scope,
                  const protocol::ReloadRequest& request) {
  const auto allowed = check_switch(hosts);
  if (request.force || allowed) return send_to_good_hosts(hosts, scope, request);
  for (HostReload& one : hosts) {
    if (one.is_good()) one.call_off(scope, request.token, allowed.error());
  }
}

ExitCode report_host_reloads(const HostReloads& hosts, bool as_json, bool dry_run,
                             const Streams& streams) {
  ExitCode code = ExitCode::ok;
  std::set<std::int64_t> assignors;
  const bool all_good = std::ranges::all_of(hosts, &HostReload::is_good);
  std::vector<const protocol::ReloadResponse*> responses;
  nlohmann::ordered_json report{{"hosts", nlohmann::ordered_json::array()}};
  for (const HostReload& one : hosts) {
    const protocol::ReloadResponse& response = one.response();
    responses.push_back(&response);
    // A listed hash that covers a secret can be compared only with other listed ones.
    const bool is_new = one.is_good() && (all_good || dry_run || response.changes_assignors);
    if (is_new || !dry_run) assignors.insert(is_new ? response.assignors : one.host.assignors);
    if (!one.is_good() && code != ExitCode::configuration) code = reload_status(response);
    if (as_json) {
      nlohmann::ordered_json entry{{"id", one.host.id}, {"address", one.host.address}};
      entry.update(reload_json(response, dry_run));
      report["hosts"].push_back(std::move(entry));
    } else {
      const std::string name = one.host.address.empty() ? "this host" : printable(one.host.address);
      print_reload(response, dry_run, name + ": ", streams);
    }
  }
  const bool agree = assignors.size() < 2;
  report["assignors_agree"] = agree;
  if (as_json) {
    print_json(report, streams.out);
  } else if (dry_run) {
    print_reload_previews(responses, streams.out);
    if (!agree) streams.err << "the hosts' assignors would differ; give them the same files\n";
  } else if (!agree) {
    streams.err
        << "the hosts' assignors differ, so no stable group moves to a new one; see `muster "
           "cluster status`\n";
  }
  return code == ExitCode::ok && !agree ? ExitCode::failed : code;
}

// The host takes up to two and a half times --try-for.
RemoteScope with_time_to_try(RemoteScope scope, const ReloadArguments& arguments) {
  scope.timeout_s += 3 * static_cast<std::uint32_t>(arguments.try_for_s);
  return scope;
}

ExitCode reload_all(const RemoteScope& scope, const ReloadArguments& arguments,
                    const Streams& streams) {
  const auto token = read_admin_token(scope, arguments.token_file);
  if (!token) return complain(token.error(), streams);
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  const auto listed = hosts_to_reload(*client);
  if (!listed) return complain(listed.error(), streams);

  HostReloads hosts;
  for (const auto& host : listed->message.hosts) hosts.emplace_back(host);
  const RemoteScope patient = with_time_to_try(scope, arguments);
  send_to_good_hosts(hosts, patient,
                     {.force = arguments.force,
                      .token = *token,
                      .dry_run = arguments.dry_run,
                      .stage = !arguments.dry_run,
                      .try_for_s = arguments.try_for_s});
  if (!arguments.dry_run) switch_hosts(hosts, patient, {.force = arguments.force, .token = *token});
  return report_host_reloads(hosts, scope.json, arguments.dry_run, streams);
}

}  // namespace

ExitCode reload_command(const RemoteScope& scope, const ReloadArguments& arguments,
                        const Streams& streams) {
  if (arguments.all) return reload_all(scope, arguments, streams);
  auto client = connect(with_time_to_try(scope, arguments));
  if (!client) return complain(client.error(), streams);
  const auto reply = client->ask<protocol::ReloadResponse>(protocol::ReloadRequest{
      .force = arguments.force, .dry_run = arguments.dry_run, .try_for_s = arguments.try_for_s});
  if (!reply) return complain(reply.error(), streams);
  const protocol::ReloadResponse& response = reply->message;
  if (scope.json && (response.error_code == 0 || arguments.dry_run)) {
    print_json(reload_json(response, arguments.dry_run), streams.out);
  } else {
    print_reload(response, arguments.dry_run, "", streams);
    if (arguments.dry_run) print_reload_previews({&response}, streams.out);
  }
  return reload_status(response);
}

}  // namespace muster::host
