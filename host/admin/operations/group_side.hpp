// Whether Muster or the upstream coordinates a group, as the MoveGroup request tells. One thread.
#pragma once

#include "admin/operations/failure.hpp"

#include <muster/protocol/messages/move_group_request.hpp>
#include <muster/protocol/moves.hpp>
#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace muster::host {

class Client;
struct GroupHistory;

struct SideReport {
  std::string unknown;  // why the side could not be read
  bool is_opted_in = true;
  std::int64_t move_id = 0;  // of the move that serves the request
  std::string waits_for;
  std::shared_ptr<const protocol::Buffer> bytes;
  protocol::GroupSide state;  // views `bytes`

  [[nodiscard]] bool is_upstream() const { return side_of(state) == protocol::Side::upstream; }
  // The running move, or null. A dry run does not count.
  [[nodiscard]] const protocol::GroupSide::Move* move() const;
  // "muster", "upstream", "none" or "unknown".
  [[nodiscard]] std::string_view name() const;
  // Why the group is not Muster's, unless a move did that, or why its members wait.
  [[nodiscard]] std::string reason() const;
  // Such as "to muster: revoking, and waits for ..."; empty without a running move.
  [[nodiscard]] std::string move_text() const;
};

// The fields that a group's JSON has with upstream.groups.
void to_json(nlohmann::ordered_json& json, const SideReport& report);

[[nodiscard]] Outcome<SideReport> send_move(Client& client,
                                            const protocol::MoveGroupRequest& request);
// Returns nothing, and sends no request, unless the host has upstream.groups.
[[nodiscard]] std::optional<SideReport> read_side(Client& client, std::string_view id);

// Fails, with a message that starts with `what`, if the group is upstream or moving.
[[nodiscard]] Outcome<void> require_muster_side(Client& client, std::string_view id,
                                                const std::string& what);

// Says why Muster's configs of the group have no effect now, or returns "". With `alters`, it fails
// for a group on which they cannot have any.
[[nodiscard]] Outcome<std::string> config_caveat(Client& client, const std::string& id,
                                                 bool alters);

void add_moves(const SideReport& side, GroupHistory& history);

}  // namespace muster::host
