#include "cli/group_release_command.hpp"

#include "admin/operations/group_json.hpp"
#include "cli/config_loading.hpp"
#include "cli/remote_scope.hpp"
#include "cli/text_table.hpp"
#include "observe/valid_text.hpp"
#include "service/data_folder.hpp"

#include <nlohmann/json.hpp>
#include <upstream/placeholder_release.hpp>

#include <array>
#include <ostream>

namespace muster::host {
namespace {

using muster::upstream::ReleaseReport;

std::string release_result_name(ReleaseReport::Result result) {
  constexpr std::array names{"released", "would-release", "no-placeholder", "failed"};
  return names.at(static_cast<std::size_t>(result));
}

nlohmann::ordered_json release_json(const ReleaseReport& report, bool dry_run) {
  auto groups = nlohmann::ordered_json::array();
  for (const auto& [id, group] : report.groups) {
    groups.push_back({{"id", id},
                      {"deployment", json_or_null(group.deployment)},
                      {"result", release_result_name(group.result)},
                      {"detail", json_or_null(group.detail)}});
  }
  return {{"deployment", json_or_null(report.deployment)},
          {"dry_run", dry_run},
          {"groups", groups},
          {"problems", report.problems},
          {"notes", report.notes}};
}

void print_release(const ReleaseReport& report, std::ostream& out) {
  TextTable table({{"GROUP"}, {"DEPLOYMENT"}, {"RESULT"}, {"DETAIL"}});
  for (const auto& [id, group] : report.groups) {
    table.add(
        {id, or_dash(group.deployment), release_result_name(group.result), or_dash(group.detail)});
  }
  if (!report.groups.empty()) {
    table.print(out);
  } else if (report.problems.empty()) {
    out << "the upstream has no placeholder of deployment '" << printable(report.deployment)
        << "'\n";
  }
  for (const std::string& note : report.notes) out << "note: " << printable(note) << "\n";
}

}  // namespace

ExitCode group_release_command(ConfigSource source, const ReleaseFlags& flags,
                               const Streams& streams) {
  if (flags.all != flags.groups.empty()) {
    return complain(Failure{"give either ID or --all", ExitCode::usage}, streams);
  }
  const std::string servers_option = "upstream.bootstrap.servers";
  muster::upstream::ReleaseOrder order;
  if (!flags.command_config.empty()) {
    const auto properties = read_command_config(flags.command_config);
    if (!properties) return complain(properties.error(), streams);
    order.login = properties->settings;
    if (!source.file && !properties->bootstrap_servers.empty()) {
      source.sets.insert(source.sets.begin(), servers_option + "=" + properties->bootstrap_servers);
    }
  }
  const auto loaded = load_and_compose(source, streams);
  if (!loaded) return loaded.error();
  if (loaded->composition.options->find(servers_option) == nullptr) {
    return complain(Failure{"only a gateway has placeholders; give its --config, or --upstream",
                            ExitCode::usage},
                    streams);
  }
  const std::string& gateway = loaded->composition.registry->bound_broker().definition;
  order.groups.insert(flags.groups.begin(), flags.groups.end());
  order.deployment = flags.deployment;
  order.dry_run = flags.dry_run;
  if (flags.watch_s) order.watch = std::chrono::seconds(*flags.watch_s);
  order.gateway_options = loaded->composition.options->table_for(gateway);
  order.gateway_folder = loaded->config.data_dir / gateway;
  order.data_is_in_use = is_used_by_a_host(loaded->config.data_dir);
  order.announce_wait = [&](std::string_view text) { streams.err << text << "\n" << std::flush; };

  const auto report = muster::upstream::release_placeholders(order);
  if (!report) {
    const bool is_down = report.error().cause == client::Cause::unreachable;
    return complain(Failure{"cannot use the upstream: " + report.error().what,
                            is_down ? ExitCode::unreachable : ExitCode::configuration},
                    streams);
  }
  flags.json ? print_json(release_json(*report, flags.dry_run), streams.out)
             : print_release(*report, streams.out);
  for (const std::string& problem : report->problems) streams.err << printable(problem) << "\n";
  return report->problems.empty() ? ExitCode::ok : ExitCode::failed;
}

}  // namespace muster::host
