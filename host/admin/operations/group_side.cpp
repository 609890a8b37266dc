#include "admin/operations/group_side.hpp"

#include "admin/operations/client.hpp"
#include "admin/operations/group_inspection.hpp"
#include "admin/operations/group_json.hpp"

#include <muster/protocol/messages/move_group_response.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <functional>
#include <utility>

namespace muster::host {

const protocol::GroupSide::Move* SideReport::move() const {
  const auto* running = running_move(state);
  return running != nullptr && !running->dry_run ? running : nullptr;
}

std::string_view SideReport::name() const {
  return unknown.empty() ? protocol::name_of(side_of(state)) : "unknown";
}

std::string SideReport::reason() const {
  if (!unknown.empty()) return unknown;
  if (!is_opted_in) return "upstream.groups does not name it";
  if (side_of(state) == protocol::Side::none && state.reason.empty()) {
    return "no member has come through Muster yet";
  }
  return std::string(state.reason);
}

std::string SideReport::move_text() const {
  const auto* running = move();
  if (running == nullptr) return {};
  const bool is_called_off =
      target_of(*running) == side_of(state) && phase_of(*running) == protocol::MovePhase::revoking;
  if (is_called_off) return "back to " + std::string(name()) + ", and waits for " + waits_for;
  return "to " + std::string(protocol::name_of(target_of(*running))) + ": " +
         std::string(protocol::name_of(phase_of(*running))) +
         (waits_for.empty() ? "" : ", and waits for " + waits_for);
}

void to_json(nlohmann::ordered_json& json, const SideReport& report) {
  json = {{"side", report.name()},
          {"side_reason", json_or_null(report.reason())},
          {"opted_in", report.is_opted_in},
          {"move", nullptr}};
  if (!report.unknown.empty()) json["opted_in"] = nullptr;
  if (const auto* move = report.move()) {
    json["move"] = {{"to", protocol::name_of(target_of(*move))},
                    {"phase", protocol::name_of(phase_of(*move))},
                    {"waits_for", json_or_null(report.waits_for)},
                    {"at_ms", move->started_ms}};
  }
}

Outcome<SideReport> send_move(Client& client, const protocol::MoveGroupRequest& request) {
  const std::string what =
      (request.to == 0 ? "cannot read the side of group '" : "cannot move group '") +
      std::string(request.group_id) + "'";
  const auto reply = client.ask<protocol::MoveGroupResponse>(request);
  if (!reply) {
    const std::string why = client.was_closed()
                                ? "the server closed the connection; it may have stopped"
                                : reply.error().what;
    return std::unexpected(Failure{what + ": " + why, reply.error().code});
  }
  const protocol::MoveGroupResponse& response = reply->message;
  if (response.error_code != 0) {
    return std::unexpected(kafka_failure(what, response.error_code, response.error_message));
  }
  if (!response.is_selective) {
    return std::unexpected(Failure{what + ": its host does not have upstream.groups"});
  }
  auto bytes =
      std::make_shared<const protocol::Buffer>(response.state.begin(), response.state.end());
  auto state = protocol::decode<protocol::GroupSide>(*bytes, 0);
  if (!state) return std::unexpected(Failure{"a MoveGroup response is malformed"});
  return SideReport{{},
                    response.is_opted_in,
                    response.move_id,
                    std::string(response.waits_for),
                    std::move(bytes),
                    std::move(*state)};
}

std::optional<SideReport> read_side(Client& client, std::string_view id) {
  if (!client.has_sides()) return std::nullopt;
  protocol::MoveGroupRequest request;
  request.group_id = id;
  auto report = send_move(client, request);
  if (report) return std::move(*report);
  // If this fails too, the caller's next request reports it.
  if (client.is_remote() && report.error().code == ExitCode::unreachable) (void)client.reconnect();
  SideReport unread;
  unread.unknown = report.error().what;
  return unread;
}

Outcome<void> require_muster_side(Client& client, std::string_view id, const std::string& what) {
  const auto side = read_side(client, id);
  if (!side || (!side->is_upstream() && side->move() == nullptr)) return {};
  std::string why = "the upstream coordinates it";
  why +=
      side->is_opted_in ? "; `muster group move` brings it to Muster" : ", since " + side->reason();
  if (side->move() != nullptr) why = "it is moving " + side->move_text();
  return std::unexpected(
      Failure{what + ": " + why, ExitCode::failed, code_of(Error::invalid_request), why});
}

Outcome<std::string> config_caveat(Client& client, const std::string& id, bool alters) {
  const auto side = read_side(client, id);
  if (!side) return std::string();
  if (!side->unknown.empty()) return side->unknown;
  if (!side->is_opted_in) {
    std::string why = "upstream.groups does not name group '" + id +
                      "', so only the upstream's own configs apply to it; kafka-configs.sh "
                      "shows and changes them there";
    if (alters) return std::unexpected(Failure{why});
    return why;
  }
  if (side_of(side->state) == protocol::Side::muster && side->move() == nullptr)
    return std::string();
  return "Muster stores these configs, but they apply only while it coordinates group '" + id +
         (side->move() != nullptr ? "', which is moving"
          : side->is_upstream()   ? "', which is upstream now"
                                  : "', which has yet to arrive");
}

void add_moves(const SideReport& side, GroupHistory& history) {
  using protocol::MovePhase;
  using protocol::Side;
  if (side.is_upstream()) {
    history.note = "the upstream coordinates this group, so Muster does not see its rebalances";
  }
  if (!side.unknown.empty()) history.note = "moves are missing: " + side.unknown;
  for (const auto& move : side.state.moves) {
    if (move.dry_run) continue;
    const MovePhase phase = phase_of(move);
    std::string subject = std::to_string(move.member_count);
    subject += move.member_count == 1 ? " member" : " members";
    if (move.force) subject += ", forced";
    subject += phase == MovePhase::done
                   ? ", in " + std::to_string(move.ended_ms - move.started_ms) + " ms"
                   : ", still " + std::string(protocol::name_of(phase));
    if (phase == MovePhase::failed) subject = move.failure;
    const Side from = target_of(move) == Side::muster ? Side::upstream : Side::muster;
    history.actions.push_back({move.started_ms, phase == MovePhase::failed ? "move-failed" : "move",
                               std::string(move.by), std::move(subject),
                               std::string(protocol::name_of(from)),
                               std::string(protocol::name_of(target_of(move)))});
  }
  std::ranges::stable_sort(history.actions, std::greater{}, &PastAction::at_ms);
}

}  // namespace muster::host
