// Pauses, drains and removes members with Muster's SteerGroup request, for the commands and the
// admin API. One thread.
#pragma once

#include "admin/operations/descriptions.hpp"
#include "admin/operations/failure.hpp"
#include "admin/operations/unread_partitions.hpp"

#include <muster/protocol/messages/steer_group_request.hpp>
#include <muster/protocol/steering.hpp>

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <string>
#include <vector>

namespace muster::host {

class Client;
using protocol::SteerAction;

struct SteeringReport {
  struct Member {
    std::string id, client_id, client_host;
    std::int32_t holds = 0;  // partitions that it has yet to give up
    bool is_drained = false;
    std::string spared_for;  // the topic that nobody else would read

    // Such as "ID (CLIENT at HOST) has 2 partitions to give up".
    [[nodiscard]] std::string text() const;
  };

  // It had partitions that the awaited order takes away, and may not have noticed its removal.
  struct RemovedMember {
    std::string id, client_id, client_host, cause;
  };

  std::string id;
  bool dry_run = false;
  bool changed = false;
  bool takes_over = false;
  std::shared_ptr<const protocol::Buffer> bytes;
  protocol::GroupSteering state;  // views `bytes`
  std::vector<Member> members;
  bool is_assigning = false;          // a drained member may still gain partitions
  std::string unfenced_commits = {};  // describes recent commits that could undo a reset
  bool has_failed = false;            // the wait for the order
  UnreadReport unread = {};           // what the order stops or resumes, or else what is unowned
  std::vector<std::string> notes = {};
  std::string warning = {};
  std::vector<RemovedMember> removed = {};

  [[nodiscard]] bool is_carried_out() const {
    return !has_failed && !is_assigning && (members.empty() || members.front().holds == 0);
  }
  // Such as "orders:0,1; clicks" or "all; not orders:2"; empty without a pause.
  [[nodiscard]] std::string paused_text() const;
};

void to_json(nlohmann::ordered_json& json, const SteeringReport& report);

// An order as it was typed.
struct SteerOrder {
  SteerAction action = SteerAction::describe;
  std::vector<std::string> topics = {};  // NAME[:PARTITIONS]
  std::string member = {};               // a pattern, or a member's id, instance id or client id
  std::string duration = {};
  bool force = false;
  bool dry_run = false;
  AssumedReset assumed = AssumedReset::unknown;  // see steering_starts.hpp
};

// The request views both arguments.
[[nodiscard]] Outcome<protocol::SteerGroupRequest> steer_request(const std::string& group,
                                                                 const SteerOrder& order);
[[nodiscard]] Outcome<SteeringReport> send_steering(Client& client,
                                                    const protocol::SteerGroupRequest& request);
// Tries the drain in a dry run.
[[nodiscard]] bool matches_nobody(Client& client, protocol::SteerGroupRequest drain);
[[nodiscard]] Outcome<SteeringReport> steer_group(Client& client, const GroupRow& group,
                                                  const SteerOrder& order);
[[nodiscard]] Outcome<SteeringReport> read_steering(Client& client, const std::string& id);

struct FleetSteering {
  std::vector<SteeringReport> groups;                         // those that the order concerns
  std::vector<std::pair<std::string, std::string>> failures;  // the group, and why
};

void to_json(nlohmann::ordered_json& json, const FleetSteering& fleet);

// Starts or cancels a drain in every group that has such members. If none has, it fails only for a
// near miss.
[[nodiscard]] Outcome<FleetSteering> steer_all_groups(Client& client, const SteerOrder& order,
                                                      std::ostream* progress_out = nullptr);

}  // namespace muster::host
