// The requests of members in one form for all protocols, and the responses that this plugin makes
// for them. [pure]
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include <muster/protocol/errors.hpp>
#include <muster/sdk/request.hpp>
#include <muster/sdk/sessions.hpp>

#include "moves/move.hpp"

namespace muster::upstream_offsets {

struct MemberRequest : MemberEvent {
  std::string_view assignor = {};  // the server-side one, if it names any
  std::int32_t session_ms = 0;     // of a JoinGroup
};

bool is_member_api(std::int16_t api_key);
// Returns nothing for another API or a malformed body. The result points into the body.
std::optional<MemberRequest> read_member_request(const sdk::Request& request);

protocol::Buffer member_error(const sdk::Request& request, protocol::Error error);

struct EpochResponse {
  std::string_view member_id;
  std::int32_t epoch;
  bool has_assignment;
  bool is_for_move;
  std::span<const Assigned> assignment = {};
};
// For a consumer, share or streams heartbeat.
protocol::Buffer epoch_response(const sdk::Sessions& sessions, const sdk::Request& request,
                                const EpochResponse& fields);

}  // namespace muster::upstream_offsets
