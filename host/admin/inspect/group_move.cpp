#include "admin/inspect/group_move.hpp"

#include "admin/inspect/client.hpp"
#include "admin/inspect/group_config.hpp"
#include "admin/inspect/group_inspection.hpp"
#include "admin/inspect/group_reading.hpp"
#include "config/name_list.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <thread>
#include <utility>

namespace muster::host {
namespace group_move {
namespace {

using Clock = std::chrono::steady_clock;
using protocol::MovePhase;

constexpr std::chrono::milliseconds poll_interval{200};
constexpr std::chrono::seconds start_patience{30};
constexpr std::chrono::seconds arrival_patience{20};

bool is_transient(const Failure& failure) {
  const auto error = static_cast<Error>(failure.kafka_error);
  return failure.code == ExitCode::unreachable || error == Error::coordinator_load_in_progress ||
         error == Error::coordinator_not_available || error == Error::not_coordinator ||
         error == Error::request_timed_out;
}

// Repeats the request while the group has no host. A repetition joins the move of the first.
Outcome<SideReport> send_until(Client& client, const protocol::MoveGroupRequest& request,
                               Clock::time_point deadline) {
  auto report = send_move(client, request);
  while (!report && is_transient(report.error())) {
    const bool is_cut_off = report.error().kafka_error == 0;
    if (Clock::now() > deadline || (is_cut_off && !client.is_remote())) {
      if (report.error().what.ends_with('.')) report.error().what.pop_back();
      report.error().what += "; `muster group describe` will show whether the group moves";
      break;
    }
    std::this_thread::sleep_for(poll_interval);
    if (!is_cut_off || client.reconnect()) report = send_move(client, request);
  }
  return report;
}

void note_configs(const std::vector<ConfigRow>& configs, const char* fate,
                  std::vector<std::string>& notes) {
  std::vector<std::string> names;
  for (const ConfigRow& row : configs) {
    if (row.overridden) names.push_back(row.name);
  }
  if (!names.empty())
    notes.push_back(std::string("these group configs ") + fate + ": " + listed(names));
}

std::vector<std::string> config_notes(Client& client, const std::string& id, bool to_muster) {
  const auto own = describe_configs(client, ConfigResource::group, id);
  if (!own) return {"group configs do not move, and cannot be read: " + own.error().what};
  std::vector<std::string> notes;
  note_configs(*own, to_muster ? "apply on Muster" : "stay behind on Muster", notes);
  // The first key makes the host ask the upstream. Muster declares all of Kafka's group configs.
  std::vector<std::string> keys{"muster.upstream"};
  for (const ConfigRow& row : *own) keys.push_back(row.name);
  const auto theirs = describe_configs(client, ConfigResource::group, id, keys);
  if (theirs) {
    note_configs(*theirs, to_muster ? "stay behind on the upstream" : "apply on the upstream",
                 notes);
  } else if (to_muster && theirs.error().kafka_error != code_of(Error::invalid_request)) {
    // That error means that the upstream has no group configs.
    notes.push_back("the upstream's group configs stay behind, and cannot be read: " +
                    theirs.error().what);
  }
  if (!theirs && theirs.error().code == ExitCode::unreachable && client.is_remote()) {
    (void)client.reconnect();  // A late response would be taken for that of the move.
  }
  return notes;
}

// Updates `report`, whose side is the response that started the move.
Outcome<void> await_move(Client& client, MoveReport& report, Clock::time_point deadline) {
  const std::int64_t id = report.side.move_id;
  const auto fail = [](std::string why) { return std::unexpected(Failure{std::move(why)}); };
  protocol::MoveGroupRequest request;
  request.group_id = report.id;
  for (;;) {
    const auto& moves = report.side.state.moves;
    const auto move = std::ranges::find(moves, id, &protocol::GroupSide::Move::id);
    if (move == moves.end()) {
      return fail("a later move or dry run of group '" + report.id + "' has replaced this one");
    }
    const MovePhase phase = phase_of(*move);
    if (phase == MovePhase::failed) {
      return fail("cannot move group '" + report.id + "': " + std::string(move->failure));
    }
    report.member_count = move->member_count;
    if (phase >= (report.order.waits ? MovePhase::done : MovePhase::revoking)) return {};
    if (Clock::now() > deadline) {
      return fail("the wait for group '" + report.id + "' has timed out" +
                  (move->dry_run ? "" : ", but it goes on moving " + report.side.move_text()));
    }
    std::this_thread::sleep_for(poll_interval);
    auto side = send_until(client, request, deadline);
    if (!side) return std::unexpected(side.error());
    report.side = std::move(*side);
  }
}

// Lets the next command of a script find the members. One may have stopped meanwhile, so their
// absence is no failure.
void await_arrival(Client& client, MoveReport& report, Clock::time_point deadline) {
  deadline = std::min(deadline, Clock::now() + arrival_patience);
  for (; Clock::now() < deadline; std::this_thread::sleep_for(poll_interval)) {
    const auto found = inspect_group(client, report.id);
    if (!found && found.error().code == ExitCode::unreachable) (void)client.reconnect();
    // Until the first member comes to Muster, this is the placeholder's group.
    if (!found || found->plugin.empty() != report.side.is_upstream()) continue;
    GroupDescription description;
    description.group = {report.id, found->type, found->protocol_type, found->state};
    if (found->state == "Stable") read_members(client, description);
    if (std::ssize(description.members) >= report.member_count) return;
  }
  report.notes.emplace_back("the group has moved, but has not been seen stable with all members");
}

}  // namespace
}  // namespace group_move

void to_json(nlohmann::ordered_json& json, const MoveReport& report) {
  json = {{"id", report.id},
          {"to", report.order.to},
          {"dry_run", report.order.dry_run},
          {"changed", report.changed},
          {"member_count", report.member_count},
          {"notes", report.notes}};
  json.update(nlohmann::ordered_json(report.side));
}

Outcome<void> require_sides(const Client& client, const std::string& id) {
  if (client.has_sides()) return {};
  return std::unexpected(Failure{
      "cannot move group '" + id + "': that needs a gateway with the option upstream.groups" +
      (client.is_remote() ? ", but this server lacks it, has the embedded broker, is an older "
                            "Muster or is Kafka"
                          : "")});
}

Outcome<MoveReport> move_group(Client& client, const std::string& id, const MoveOrder& order) {
  if (const auto able = require_sides(client, id); !able) return std::unexpected(able.error());
  const bool to_muster = order.to == "muster";
  MoveReport report{
      .id = id, .order = order, .notes = group_move::config_notes(client, id, to_muster)};
  protocol::MoveGroupRequest request;
  request.group_id = id;
  request.to =
      static_cast<std::int8_t>(to_muster ? protocol::Side::muster : protocol::Side::upstream);
  request.dry_run = order.dry_run;
  request.force = order.force;
  request.watch_ms = static_cast<std::int32_t>(order.watch_timeout.count());
  const auto before = read_side(client, id);
  const auto now = group_move::Clock::now();
  const auto deadline = now + order.timeout;
  auto begun =
      group_move::send_until(client, request, std::min(deadline, now + group_move::start_patience));
  if (!begun) return std::unexpected(begun.error());
  report.side = std::move(*begun);
  report.changed = report.side.move_id != 0;
  if (!report.changed) {
    report.notes.clear();
    report.changed = before && before->move() != nullptr;
    if (report.changed && before->move()->to != request.to) {
      report.notes.emplace_back("the move that had begun is called off");
    }
  } else if (const auto ended = group_move::await_move(client, report, deadline); !ended) {
    return std::unexpected(ended.error());
  } else if (order.waits && !order.force && report.member_count > 0) {
    group_move::await_arrival(client, report, deadline);
  }
  return report;
}

}  // namespace muster::host
