#include "shard.hpp"

#include <algorithm>

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/sdk/reply_body.hpp>
#include <upstream/client_ids.hpp>

#include "admission.hpp"
#include "group_turn.hpp"
#include "member_messages.hpp"
#include "moves/routing.hpp"
#include "responses.hpp"
#include "waiting_members.hpp"

namespace muster::upstream_offsets {

namespace {

constexpr std::string_view sweep_timer = "sweep";
constexpr std::string_view adopt_timer = "adopt";
// Half of the clients' default request timeout.
constexpr std::uint32_t queue_timeout_ms = 15'000;
constexpr std::size_t max_group_requests = 2000;
constexpr std::size_t max_shard_requests = 10'000;
constexpr std::size_t max_shard_bytes = std::size_t{8} << 20;
// A client id with less than this waiting may use as much room again, so that the backlog of a
// throttled id does not shut out the others.
constexpr std::size_t modest_client_bytes = std::size_t{64} << 10;

// A request of any size is admitted while there is room, so that large ones do not starve.
bool has_room(const State& state, const Pending& request) {
  const auto own = state.request_bytes_by_client.find(request.client_id);
  const bool is_modest =
      own == state.request_bytes_by_client.end() || own->second < modest_client_bytes;
  const std::size_t factor = is_modest ? 2 : 1;
  if (state.requests.size() >= factor * max_shard_requests ||
      state.request_bytes >= factor * max_shard_bytes) {
    return false;
  }
  const auto group = state.groups.find(request.group);
  return !request.is_queued() || group == state.groups.end() ||
         group->second.queue.size() < max_group_requests;
}

// True if the group's placeholder is ready, and the group is neither upstream nor moving.
bool is_settled_here(const State& state, std::string_view group) {
  const Placeholder* placeholder = state.find_placeholder(group);
  if (placeholder == nullptr || placeholder->progress.phase != Phase::ready) return false;
  const protocol::GroupSide& side = state.side(group);
  return side_of(side) != Side::upstream && running_move(side) == nullptr;
}

// Nearly all requests are heartbeats that this plugin would hand on. This finds them cheaply.
bool passes_unread(const State& state, const sdk::ShardHost& shard, const sdk::Request& request) {
  const std::string_view group = request.key();
  if (!is_ordinary_heartbeat(request) || !is_settled_here(state, group)) return false;
  return request.api_key() == protocol::api::heartbeat || !state.sides.contains(group) ||
         has_member_epochs(shard, group);
}

void start(Turn& turn, const Pending& request) {
  note_request(request.id, &request, turn.out);
  if (request.action == Action::delete_share_copy) {
    const OpenCall call{Purpose::request, request.group, request.id, {}};
    note_call(turn.next_token, &call, turn.out);
    return turn.out.call({turn.next_token++, true, protocol::api::delete_share_group_offsets,
                          request.upstream_version, request.upstream_body});
  }
  if (!request.is_queued()) {
    const bool is_lookup = request.action == Action::find_topics;
    return turn.call_for(request, {Purpose::request, request.group, request.id, {}},
                         is_lookup ? protocol::MetadataRequest::api_key : request.api_key,
                         request.upstream_body,
                         request.action == Action::list ? request.node : MUSTER_NO_NODE);
  }
  turn.start_ticks();
  GroupTurn group{turn, request.group};
  group.add(request);
  group.advance();
}

// For a request whose first call was only a preparation.
void admit_again(Turn& turn, const Pending& first) {
  Pending request = first;
  request.topic_ids.clear();
  request.original.clear();
  const Arrival again{.body = first.original, .topics_looked_up = true, .is_copy_deleted = true};
  if (const auto response = admit(turn, again, request)) {
    return turn.complete(first, *response);
  }
  start(turn, request);
}

// Groups with waiting requests or members go first. `done` has already been changed in this turn.
void advance_groups(Turn& turn, bool is_tick, std::optional<std::string_view> done) {
  for (const bool is_urgent : {true, false}) {
    for (const auto& [id, group] : turn.state.groups) {
      if (!is_tick && turn.joins >= max_joins) return;
      if (!group.placeholder || id == done) continue;
      const bool is_reserved = turn.now_ms < group.placeholder->progress.reserved_until_ms;
      if ((is_reserved || !group.queue.empty()) != is_urgent) continue;
      if (is_tick || group.placeholder->progress.phase == Phase::stale) {
        GroupTurn{turn, id}.advance(is_tick);
      }
    }
  }
}

void adopt(Turn& turn, std::string_view group) {
  if (turn.state.groups.contains(group)) return;
  turn.start_ticks();
  GroupTurn{turn, group}.advance();
}

void warn_of_held_groups(const Turn& turn) {
  for (const auto& [group, side] : turn.state.sides) {
    if (turn.plugin.is_selective || route_of(turn, group) != Route::hold) continue;
    turn.plugin.host.warn("group '", group, "' is not served. ", route_reason(turn, group));
  }
}

void forget_idle_groups(Turn& turn, MoveMemory& moves) {
  for (const auto& [group, lookup] : turn.state.lookups) {
    if (turn.now_ms >= lookup.due_ms) note_lookup(group, nullptr, turn.out);
  }
  std::erase_if(moves.session_timeouts, [&](const auto& one) {
    return !turn.state.sides.contains(one.first) && !turn.shard.find_group(one.first);
  });
}

// Earlier releases gave a group its placeholder only with an offset request.
void adopt_running_groups(Turn& turn) {
  const bool hosts_agree = turn.plugin.selection.hindrance(false).empty();
  turn.shard.each_group([&](std::string_view group, const sdk::GroupOwner&) {
    if (side_now(turn, group) == Side::upstream) {
      if (hosts_agree) turn.out.timer(sdk::text(move_timer, group), 0);
    } else if (has_members(turn.shard, group) || keeps_idle_offsets(turn.shard, group)) {
      adopt(turn, group);
    }
  });
}

// The upstream expires offsets. Empty groups are deleted here once it has none left for them.
bool may_sweep(const Turn& turn, std::string_view group, const sdk::GroupOwner& owner) {
  return owner.has_facet() && !turn.state.groups.contains(group) &&
         owner.expires(group).when != sdk::Expiry::When::never && !has_members(turn.shard, group);
}

void ask_for_offsets(Turn& turn, std::string_view group) {
  turn.call_for_offsets({Purpose::sweep, std::string{group}, 0, {}});
}

void start_sweep(Turn& turn) {
  if (!turn.state.to_sweep.empty()) return;
  std::optional<std::string> first;
  const auto add = [&](std::string_view group) {
    note_sweep(group, true, turn.out);
    if (!first || group < *first) first = group;
  };
  turn.shard.each_group([&](std::string_view group, const sdk::GroupOwner& owner) {
    if (may_sweep(turn, group, owner)) add(group);
  });
  for (const auto& [group, side] : turn.state.sides) {
    if (is_unused(turn, group)) add(group);
  }
  if (first) ask_for_offsets(turn, *first);
}

void continue_sweep(Turn& turn, const std::string& group, const Reply& reply) {
  const auto owner = turn.shard.find_group(group);
  if (reply.shows_no_offsets() && owner && may_sweep(turn, group, *owner) &&
      owner->remove(group) == 0) {
    turn.notices.deleted(group, turn.out);
  }
  if (reply.shows_no_offsets() && is_unused(turn, group)) store_side(group, nullptr, turn.out);
  note_sweep(group, false, turn.out);
  const auto next = turn.state.to_sweep.upper_bound(group);
  if (next != turn.state.to_sweep.end()) ask_for_offsets(turn, *next);
}

}  // namespace

void Shard::on_loaded(sdk::Decision& out) const {
  const bool members_wait = sdk::newly_restored_ms(plugin_.host, host_) != 0;
  if (!state_.groups.empty()) out.timer(tick_timer, members_wait ? 0 : tick_ms);
  for (const auto& [group, side] : state_.sides) {
    if (!plugin_.is_selective || running_move(side.value) == nullptr) continue;
    out.timer(sdk::text(move_timer, group), 0);
  }
  out.timer(adopt_timer, 0);
  out.timer(sweep_timer, offsets::timer_ms(plugin_.retention_check_interval_ms()));
}

void Shard::decide(const sdk::Request& request, sdk::Decision& out) const {
  if (passes_unread(state_, host_, request)) {
    plugin_.sessions.may_repeat();
    return out.hand_on();
  }
  // No group has the empty id, and the API's own plugin knows what to say about that.
  const auto* const claim =
      std::ranges::find(UpstreamOffsets::apis, request.api_key(), &muster_api_claim::key);
  if (claim != std::end(UpstreamOffsets::apis) && claim->creates == 0 && request.key().empty()) {
    return out.hand_on();
  }
  Turn turn{plugin_, host_, state_, notices_, out};
  if (request.api_key() == protocol::MoveGroupRequest::api_key) {
    return Mover{turn, moves_, request.key()}.decide(request);
  }
  if (route_by_side(turn, moves_, request)) return;
  if (claim != std::end(UpstreamOffsets::apis) && claim->creates == MUSTER_CLAIM_SCREENS) {
    if (!is_member_api(request.api_key())) return out.hand_on();
    const auto response = serve_waiting_member(turn, request);
    return response ? out.respond(*response) : out.hand_on();
  }
  Pending pending;
  pending.id = request.id();
  pending.api_key = request.api_key();
  pending.version = request.version();
  pending.node = request.node();
  pending.principal = request.principal();
  pending.client_host = request.client_host();
  if (!request.from_host()) pending.client_id = upstream::charged_client_id(request.client_id());
  const bool is_for_lag = request.from_host() && request.connection() == 0;
  try {
    if (const auto response = admit(
            turn, {request.body(), is_for_lag, false, offsets::SteeringNotices::is_tool(request)},
            pending)) {
      return out.respond(*response);
    }
  } catch (const Malformed&) {
    return out.close_connection(request.connection());
  }
  if (!has_room(state_, pending)) {
    note_overflow(out);
    return out.respond(retry_response(pending));
  }
  out.park(pending.id, queue_timeout_ms);
  start(turn, pending);
  if (!pending.is_queued() && keeps_idle_offsets(host_, pending.group)) adopt(turn, pending.group);
}

std::int16_t Shard::check_join(std::string_view group, sdk::Decision& out) const {
  if (group.empty()) return 0;  // The group's protocol refuses it.
  if (is_settled_here(state_, group)) {
    plugin_.sessions.may_repeat();
    return 0;
  }
  const Placeholder* placeholder = state_.find_placeholder(group);
  const bool is_ready = placeholder != nullptr && placeholder->progress.phase == Phase::ready;
  Turn turn{plugin_, host_, state_, notices_, out};
  if (const auto result = check_side(turn, group)) return code(*result);
  if (is_ready) return 0;
  turn.start_ticks();
  return GroupTurn{turn, group}.check_join();
}

void Shard::on_reply(std::uint64_t token, const sdk::Reply& reply, sdk::Decision& out) const {
  if (offsets::SteeringNotices::is_own(token)) return;
  const protocol::Buffer body = sdk::body_of(reply);
  const Reply result{reply.kafka_error(), body};
  Turn turn{plugin_, host_, state_, notices_, out};
  if (token >= offsets::first_move_token) return Mover::on_reply(turn, moves_, token, result);
  const OpenCall& call = state_.calls.at(token);
  note_call(token, nullptr, out);
  if (call.purpose == Purpose::look_up) return on_looked_up(turn, call.group, result);
  if (call.purpose == Purpose::sweep) return continue_sweep(turn, call.group, result);
  if (call.purpose == Purpose::request) {
    const Pending& request = state_.requests.at(call.request);
    if (request.action == Action::find_topics && lacks_all_topics(result)) {
      return admit_again(turn, request);
    }
    if (request.action == Action::delete_share_copy) {
      const auto refusal = refusal_of_share_deletion(request, result);
      return refusal ? turn.complete(request, *refusal) : admit_again(turn, request);
    }
    if (!request.is_queued()) {
      return turn.complete(request, complete_response(turn, request, result, false).response);
    }
  }
  if (call.purpose == Purpose::join) --turn.joins;
  GroupTurn group{turn, call.group};
  group.on_reply(call, result);
  group.advance();
  if (call.purpose == Purpose::join) advance_groups(turn, false, call.group);
}

void Shard::on_expired(std::uint64_t token, sdk::Decision& out) const {
  if (const auto delayed = moves_.delayed.extract(token)) {
    return out.complete(token, delayed.mapped());
  }
  const Pending& request = state_.requests.at(token);
  if (request.is_queued()) {
    Turn turn{plugin_, host_, state_, notices_, out};
    GroupTurn group{turn, request.group};
    if (group.expire(request)) return group.advance();
  }
  // It is in flight, and every call ends with a reply or a timeout.
  out.park(token, queue_timeout_ms);
}

void Shard::on_timer(std::string_view key, sdk::Decision& out) const {
  Turn turn{plugin_, host_, state_, notices_, out};
  if (key == adopt_timer) {
    warn_of_held_groups(turn);
    return adopt_running_groups(turn);
  }
  if (key.starts_with(move_timer)) {
    return Mover{turn, moves_, key.substr(move_timer.size())}.on_timer();
  }
  if (key.starts_with(confirm_timer)) {
    return GroupTurn{turn, key.substr(confirm_timer.size())}.confirm_join();
  }
  if (key == sweep_timer) {
    out.timer(sweep_timer, offsets::timer_ms(plugin_.retention_check_interval_ms()));
    out.timer(adopt_timer, 0);
    forget_idle_groups(turn, moves_);
    return start_sweep(turn);
  }
  if (!state_.groups.empty()) out.timer(tick_timer, tick_ms);
  note_tick(out);
  advance_groups(turn, true, std::nullopt);
}

}  // namespace muster::upstream_offsets
