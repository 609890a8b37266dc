#include "cli/group_steer_command.hpp"

#include "admin/operations/group_reading.hpp"
#include "admin/operations/many_groups.hpp"
#include "admin/operations/reset_arguments.hpp"
#include "admin/operations/steering_wait.hpp"
#include "cli/text_table.hpp"

#include <nlohmann/json.hpp>

#include <ostream>

namespace muster::host {
namespace {

std::string steering_time(std::int64_t ms) {
  return instant_text(Instant(std::chrono::milliseconds(ms)));
}

void print_outcome(const SteeringReport& report, const SteerOrder& order, std::ostream& out) {
  out << "group     " << printable(report.id) << "\n";
  if (order.action == SteerAction::remove_member) {
    out << "removed   " << printable(order.member) << "\n";
    if (!report.warning.empty()) out << "warning   " << printable(report.warning) << "\n";
    return;
  }
  if (order.action == SteerAction::cancel_reset && !order.dry_run) {
    out << "reset     cancelled; the group reads on from its old offsets\n";
  }
  if (report.takes_over) out << "type      classic; Muster assigns for it until this ends\n";
  print_steering(report, out);
  if (!is_steered(report.state)) out << "steering  none: nothing is paused or drained\n";
  if (!report.changed) out << "this was so already\n";
  if (!report.warning.empty()) out << "warning   " << printable(report.warning) << "\n";
}

Outcome<FleetSteering> steer_one(Client& client, const std::string& id, const SteerOrder& order) {
  const auto group = find_group(client, id);
  if (!group) return std::unexpected(group.error());
  auto report = order.action == SteerAction::cancel_reset
                    ? cancel_live_reset(client, id, order.dry_run)
                    : steer_group(client, *group, order);
  if (!report) return std::unexpected(report.error());
  return FleetSteering{{std::move(*report)}, {}};
}

void await_all(Client& client, const SteerOrder& order, std::chrono::milliseconds timeout,
               FleetSteering& fleet, std::ostream& err) {
  // All groups carry out their orders meanwhile, so this takes as long as the slowest.
  ProgressLines progress(&err, "finished", fleet.groups.size());
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  for (SteeringReport& report : fleet.groups) {
    const auto done = await_order(client, order, report, deadline);
    if (!done) fleet.failures.emplace_back(report.id, done.error().what);
    progress.advance();
  }
}

}  // namespace

void print_steering(const SteeringReport& report, std::ostream& out) {
  constexpr std::size_t most_members = 20;
  const protocol::GroupSteering& state = report.state;
  if (has_pause(state)) out << "PAUSED    " << printable(report.paused_text()) << "\n";
  for (const auto& drain : state.drains) {
    out << "DRAINING  " << printable(drain.pattern) << ", until "
        << (drain.until_ms == 0 ? "its members leave" : steering_time(drain.until_ms))
        << (drain.force ? " (forced)\n" : "\n");
  }
  if (has_reset(state)) {
    out << "RESETTING " << state.resetting.size() << " offsets since "
        << steering_time(state.reset_id) << ", by " << printable(state.reset_by)
        << "; `reset-offsets --cancel` calls that off\n";
  }
  for (std::size_t i = 0; i < std::min(report.members.size(), most_members); ++i) {
    out << "member    " << printable(report.members[i].text()) << "\n";
  }
  if (report.members.size() > most_members) out << "          and more, which --json lists\n";
  for (const std::string& note : report.notes) out << "note      " << printable(note) << "\n";
}

ExitCode group_steer_command(const RemoteScope& scope, const std::string& id,
                             const SteerFlags& flags, const Streams& streams) {
  const SteerOrder& order = flags.order;
  const auto timeout = parse_age(flags.wait_timeout);
  if (!timeout) {
    return complain(
        {"--wait-timeout '" + flags.wait_timeout + "' " + timeout.error(), ExitCode::usage},
        streams);
  }
  if (order.action == SteerAction::drain && order.member.empty()) {
    return complain({"--member is required", ExitCode::usage}, streams);
  }
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  auto fleet = flags.all_groups ? steer_all_groups(*client, order, &streams.err)
                                : steer_one(*client, id, order);
  if (!fleet) return complain(fleet.error(), streams);
  if (flags.waits) await_all(*client, order, *timeout, *fleet, streams.err);
  if (scope.json) {
    print_json(flags.all_groups ? nlohmann::ordered_json(*fleet)
                                : nlohmann::ordered_json(fleet->groups.front()),
               streams.out);
  } else {
    if (order.dry_run) streams.out << "dry run: nothing was changed\n";
    for (const SteeringReport& report : fleet->groups) print_outcome(report, order, streams.out);
  }
  // A machine without consumers is drained, but the pattern may also be mistyped.
  if (fleet->groups.empty() && fleet->failures.empty()) {
    streams.err << "note: no group has a "
                << (order.action == SteerAction::drain ? "member" : "drain") << " that matches '"
                << printable(order.member) << "'\n";
  }
  ExitCode code = ExitCode::ok;
  for (const auto& [group, why] : fleet->failures) code = complain({why}, streams);
  return code;
}

}  // namespace muster::host
