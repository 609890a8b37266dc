#include "runtime/shard/decider.hpp"

#include <muster/protocol/types.hpp>

#include <cassert>

#include "runtime/api_kinds.hpp"
#include "runtime/import_mark.hpp"
#include "runtime/shard/member_log.hpp"

namespace muster::host {
namespace {

// What would only fail once memory has changed is refused before.
bool has_claimed_records(const ProtocolShard& by, const char* callback) {
  const Decision& decision = by.life.decision;
  if (decision.records == 0) return true;
  for (const Decision::Entry& entry : decision.entries) {
    if (entry.note || by.life.owner_of(to_abi(decision.bytes(entry.key))) >= 0) continue;
    by.misbehaved(callback, "a record has a type that no loaded protocol claims");
    return false;
  }
  return true;
}

// A request with an error of its own gets the same refusal whatever the reason.
bool has_own_error(const Protocol& creator, const muster_request& frame) {
  const auto refusal = [&](Error error) {
    BytesCollector body;
    const muster_code code = guarded(site(creator.name, "refuse"), nullptr, [&] {
      return creator.table->refuse(creator.self, &frame, code_of(error), {"", 0}, body.sink());
    });
    return code == MUSTER_OK ? std::move(body.buffer()) : Buffer();
  };
  return refusal(Error::coordinator_load_in_progress) == refusal(Error::not_coordinator);
}

void grant_repeat(ShardCore& shard, const Life& life, const PendingRequest& pending) {
  const Decision& made = life.decision;
  const bool only_renews = made.reply == Decision::Reply::body && made.timers.size() == 1 &&
                           made.entries.empty() && made.completions.empty() && made.parks.empty() &&
                           made.offloads.empty() && made.calls.empty() && made.closes.empty();
  Repeat* const repeat =
      only_renews ? shard.deadlines.grant_repeat(*pending.request, made) : nullptr;
  if (repeat == nullptr) return;
  repeat->shard = &shard;
  repeat->timing = pending.to.timing;
  repeat->interval = life.sessions.interval;
  repeat->until_ms =
      repeat->heard_ms + std::min<std::int64_t>(repeat->timeout_ms, repeat->interval.holds_ms);
}

void end_outdated_repeats(Deadlines& deadlines, const Life& life) {
  if (life.sessions.ends_repeats) return deadlines.end_repeats();
  for (const Decision::Entry& entry : life.decision.entries) {
    const auto owner =
        entry.note ? entry.plugin
                   : static_cast<std::uint32_t>(life.owner_of(life.decision.record(entry).key));
    if (!entry.note &&
        offers(life.protocols[owner]->protocol.table, &muster_group_protocol_v1::check_join)) {
      return deadlines.end_repeats();
    }
    deadlines.end_repeats(owner);
  }
}

// A backup may have an earlier holder of a static member's instance id. The errors for that end a
// client, so it gets one after which it joins again, or waits for that holder's session to expire.
Error milder_error_after_restore(const Life& life, const muster_request& frame) {
  if (life.restored_ms <= 0 || !is_new_restore(life.restored_ms, life.space.clock->wall_ms()) ||
      life.decision.reply != Decision::Reply::body) {
    return Error::none;
  }
  const std::optional<Error> error =
      membership_error(frame, life.decision.bytes(life.decision.body));
  if (error == Error::unreleased_instance_id) return Error::coordinator_load_in_progress;
  return error == Error::fenced_instance_id ? Error::unknown_member_id : Error::none;
}

// An owner that was deposed unawares would reject members that its successor has admitted. So a
// rejection waits for a write, which only the true owner can make. No loaded shard has an import
// mark, so deleting it changes nothing.
void confirm_rejection(const ShardCore& shard, Decision& decision, const muster_request& frame) {
  if (decision.records == 0 && shard.is_shared() && decision.reply == Decision::Reply::body &&
      rejects_member(shard.space, frame, decision.bytes(decision.body))) {
    decision.add_entry(0, false, to_abi(protocol::as_bytes(import_mark_key)), {});
  }
}

constexpr std::int64_t longest_join_hold_ms = 2000;

}  // namespace

void Decider::on_loaded(Life& life) {
  life.sessions.sender_of_parked = [this, &life](std::uint64_t token) {
    return parked_.sender(life.protocols.size(), token);
  };
  life.sessions.reconnect_remaining_ms = [this](std::string_view timer) {
    return disconnects_.reconnect_remaining_ms(timer);
  };
  disconnects_.on_loaded();
}

bool Decider::store_relay_mark(Life& life, bool is_marked) {
  assert(shard_.space.mirror == nullptr);  // It would look for the record's protocol.
  life.decision.clear();
  life.decision.add_entry(
      0, false, to_abi(protocol::as_bytes(relay_mark_key)),
      is_marked ? to_abi(protocol::as_bytes(relay_mark_value)) : muster_bytes{});
  return commits_.commit(life) == MUSTER_OK;
}

void Decider::attempt(Attempt& attempt) {
  if (held_.queue(attempt)) return;
  if (!shard_.has_lease()) {
    refuse(attempt, Error::coordinator_not_available, "this host's lease of the shard has ended");
    return;
  }
  if (!attempt.inquiry.failed().empty()) {
    refuse(attempt, Error::coordinator_not_available, no_verdict);
    return;
  }
  Life& life = *shard_.serving();
  const muster_request* const frame = attempt.request.pending.request;
  if (is_fetch_api(frame->api_key)) attempt.inquiry.expect_records();
  life.sessions.is_settling = attempt.request.pending.to.timing.is_settling;
  if (route(life, attempt) != Step::held) return;
  life.decision.clear();
  attempt.request.pending.request = frame;
  held_.hold(attempt);
}

Decider::Step Decider::refuse(const Attempt& attempt, Error error, std::string_view why) const {
  shard_.refuse(attempt.request, error, why);
  return Step::finished;
}

Decider::Step Decider::route(Life& life, Attempt& attempt) {
  ShardRequest& request = attempt.request;
  const ApiClaimants& api = *request.api;
  const muster_request& frame = *request.pending.request;
  if (const Protocol& creator = life.space.protocols->at(api.creator); creator.read != nullptr) {
    const std::optional<Buffer> body =
        attempt.inquiry.run([&] { return creator.read(creator.self, life, frame); });
    if (attempt.inquiry.has_misses()) return Step::held;
    body ? commits_.respond(std::move(request), {AnswerKind::body, *body, {}})
         : request.pending.to.deliver({AnswerKind::close, {}, {}});
    return Step::finished;
  }
  const bool has_group = api.claim.scope == MUSTER_SCOPE_GROUP && frame.key.data != nullptr;
  // Some requests of a group are routed as resources.
  if (has_group || request.pending.to.timing.can_relay) {
    if (const Step step = admit(life, attempt); step != Step::passed) return step;
  }
  const int owner = has_group ? life.directory.find(from_abi(frame.key)) : GroupDirectory::nobody;
  if (owner == GroupDirectory::unknown) {
    return refuse(attempt, Error::group_id_not_found, "the group's protocol is not loaded");
  }
  if (has_group && owner == GroupDirectory::nobody) {
    return decide(*life.protocols[api.first_for_unowned(frame.version)], attempt, owner);
  }
  const bool is_owners = api.claimed_by(owner);
  const std::size_t first = is_owners ? static_cast<std::size_t>(owner) : api.creator;
  return decide(*life.protocols[first], attempt, is_owners ? GroupDirectory::nobody : owner);
}

Decider::Step Decider::admit(Life& life, Attempt& attempt) {
  const ApiClaimants& api = *attempt.request.api;
  const muster_request& frame = *attempt.request.pending.request;
  Error verdict = Error::none;
  if (is_membership_api(frame.api_key)) {
    const Step step = check_join(life, attempt, /*is_start=*/false, verdict);
    if (step != Step::passed) return step;
  }
  if (api.screen && api.screen->serves(frame.version)) {
    const bool is_invalid = verdict != Error::none && attempt.inquiry.run([&] {
      return has_own_error(life.space.protocols->at(api.creator), frame);
    });
    if (attempt.inquiry.has_misses()) return Step::held;
    if (is_invalid) return refuse(attempt, Error::coordinator_load_in_progress, "it is invalid");
    const Step step =
        decide(*life.protocols[api.screen->protocol], attempt, GroupDirectory::nobody);
    if (step != Step::passed) return step;
  }
  // The screen has left the request to this host. A join without a connection is a move's probe.
  const bool is_probe = frame.connection == 0 && is_membership_api(frame.api_key);
  if (verdict == Error::none && !is_probe && can_start_group(frame.api_key, from_abi(frame.body))) {
    const Step step = check_join(life, attempt, /*is_start=*/true, verdict);
    if (step != Step::passed) return step;
  }
  if (verdict == Error::none) return Step::passed;
  const std::int64_t now_ms = life.space.clock->monotonic_ms();
  if (attempt.join_deadline_ms == 0) attempt.join_deadline_ms = now_ms + longest_join_hold_ms;
  if (verdict == Error::coordinator_load_in_progress && now_ms < attempt.join_deadline_ms) {
    return Step::held;
  }
  return refuse(attempt, verdict, "the group cannot take members here now; see Muster's log");
}

Decider::Step Decider::check_join(Life& life, Attempt& attempt, bool is_start, Error& verdict) {
  const muster_request& frame = *attempt.request.pending.request;
  for (const auto& by : life.protocols) {
    if (!offers(by->protocol.table, &muster_group_protocol_v1::check_join)) continue;
    if (by->protocol.checks_starts != is_start) continue;
    const bool may_join = attempt.inquiry.run([&] {
      return is_allowed(life.space.authorize, frame,
                        {read_operation, group_acl, from_abi(frame.key)});
    });
    if (attempt.inquiry.has_misses()) return Step::held;
    if (!may_join) return Step::passed;  // to be refused by its own protocol
    std::int16_t code = 0;
    if (!life.ask(*by, &muster_group_protocol_v1::check_join, "check_join", frame.key, &code) ||
        !carry_out(*by, "check_join")) {
      return refuse(attempt, Error::coordinator_not_available, "the group could not be checked");
    }
    attempt.may_repeat = attempt.may_repeat && life.sessions.may_repeat;
    verdict = static_cast<Error>(code);
    if (verdict != Error::none) break;
  }
  return Step::passed;
}

Decider::Step Decider::decide(ProtocolShard& by, Attempt& attempt, int owner) {
  Life& life = by.life;
  Decision& decision = life.decision;
  ShardRequest& request = attempt.request;
  const ApiClaimants& api = *request.api;
  muster_request with_owner;
  if (owner >= 0) {
    with_owner = *request.pending.request;
    with_owner.owner = to_abi(life.protocols[static_cast<std::size_t>(owner)]->protocol.name);
    request.pending.request = &with_owner;
  }
  const muster_request& frame = *request.pending.request;
  const auto reject = [&](std::string_view fault) {
    if (!fault.empty()) by.misbehaved("decide", fault);
    return refuse(attempt, Error::unknown_server_error, "the group protocol failed");
  };

  life.sessions.relayable = request.pending.to.timing.can_relay ? &decision : nullptr;
  life.sessions.sender = SessionCalls::sender_of(request.pending);
  life.sessions.commits_in_order = request.pending.to.timing.commits_in_order;
  const bool decided = attempt.inquiry.run(
      [&] { return life.ask(by, &muster_group_protocol_v1::decide, "decide", &frame); });
  life.sessions.relayable = nullptr;
  life.sessions.sender = {};
  life.sessions.commits_in_order = false;
  if (attempt.inquiry.has_misses()) return Step::held;
  if (!decided) return reject({});
  attempt.may_repeat = attempt.may_repeat && life.sessions.may_repeat;
  if (decision.reply == Decision::Reply::handed_on) {
    if (api.screen && by.index == api.screen->protocol) return Step::passed;
    const int found = life.directory.find(from_abi(frame.key));
    const bool creator_owns =
        api.claim.scope == MUSTER_SCOPE_GROUP && found == static_cast<int>(api.creator);
    // The creator offers a request for its own group to the other claimants, once.
    if (by.index == api.creator && (!creator_owns || frame.owner.size != 0)) {
      return reject("the plugin passed on a request for which it is the creating protocol");
    }
    const std::size_t next = creator_owns ? api.offered_after(by.index) : api.creator;
    return decide(*life.protocols[next], attempt, found);
  }
  if (decision.reply == Decision::Reply::nothing && decision.closes.empty()) {
    return reject("the plugin neither responded to the request nor parked it");
  }
  if (const Error milder = milder_error_after_restore(life, frame); milder != Error::none) {
    return refuse(attempt, milder, "the group was restored from a backup");
  }
  if (const auto why = oversize_batch(by, "decide")) {
    return refuse(attempt, Error::invalid_request, *why);
  }
  if (!has_claimed_records(by, "decide")) return reject({});
  if (const muster_code code = apply(life, &request.pending); code != MUSTER_OK) {
    return refuse(attempt, error_after_unload(code), "the group's shard failed");
  }
  const SessionCalls::Heard& heard = life.sessions.heard;
  if (heard.disconnect_timeout_ms != 0 || heard.reconnect_ms != 0)
    disconnects_.watch(by.index, heard, frame.connection);
  if (decision.reply == Decision::Reply::body && heartbeats_.hold(request, heard)) {
    return Step::finished;
  }
  if (attempt.may_repeat && !attempt.held_since_ms) grant_repeat(shard_, life, request.pending);
  if (decision.reply == Decision::Reply::parked) {
    parked_.park(by, std::move(request));
    return Step::finished;
  }
  Answer answer = decision.take_answer();
  log_member_response(shard_.space, &life, frame, answer,
                      decision.entries.empty() && !always_assigns(frame.api_key));
  commits_.respond(std::move(request), std::move(answer));
  return Step::finished;
}

void Decider::on_reply(const ShardToken& token, OutgoingCalls::Reply reply, Inquiry inquiry) {
  // What the plugin makes of denials that the upstream never gave must not reach the client.
  for (const std::string& handle : inquiry.failed()) {
    parked_.refuse_of(handle, Error::coordinator_not_available, no_verdict);
  }
  Life& life = *shard_.serving();
  ProtocolShard& by = *life.protocols[token.plugin];
  if (!offers(by.protocol.table, &muster_group_protocol_v1::on_reply)) return;
  const bool decided = inquiry.run([&] {
    return life.ask(by, &muster_group_protocol_v1::on_reply, "on_reply", token.id, reply.table());
  });
  if (!inquiry.has_misses()) {
    if (decided) carry_out(by, "on_reply");
    return held_.release_joins();
  }
  life.decision.clear();
  Inquiry::settle(std::move(inquiry), [this, token, number = life.number,
                                       kept = std::move(reply)](Inquiry settled) mutable {
    const ShardCore::Pace pace = kept.pace;
    Task event = [this, token, number, again = std::move(kept),
                  with = std::move(settled)]() mutable {
      const Life* const current = shard_.serving();
      if (current == nullptr || current->number != number) return;
      on_reply(token, std::move(again), std::move(with));
    };
    shard_.queue.push(ShardCore::Lane::ordinary, std::move(event), pace);
  });
}  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): it cannot follow std::move_only_function

bool Decider::carry_out(ProtocolShard& by, const char* callback) {
  return !oversize_batch(by, callback) && has_claimed_records(by, callback) &&
         apply(by.life, nullptr) == MUSTER_OK;
}

std::optional<std::string> Decider::oversize_batch(const ProtocolShard& by, const char* callback) {
  const SpaceContext& space = shard_.space;
  const std::uint64_t size = by.life.decision.record_bytes;
  if (size == 0) return std::nullopt;
  const auto [most, limit_name] = batch_limit(space);
  if (most == 0 || size <= most) return std::nullopt;
  std::string why = std::to_string(size) +
                    " bytes of records exceed the store's batch size limit of " +
                    std::to_string(most) + " bytes";
  if (limit_name != nullptr) why += std::string(", which is ") + limit_name;
  if (oversize_log_.allows(space.clock->monotonic_ms())) {
    space.observer->log(MUSTER_LOG_WARN, "refused a change by " + by.protocol.name + " (" +
                                             callback + ") in shard " +
                                             std::to_string(shard_.index) + ": " + why);
  }
  return why;
}

muster_code Decider::apply(Life& life, const PendingRequest* pending) {
  const muster_request* const caller = pending == nullptr ? nullptr : pending->request;
  Decision& decision = life.decision;
  if (!decision.entries.empty()) {
    if (const auto replayed = life.replay_decision(); !replayed) {
      shard_.fail(MUSTER_INTERNAL, replayed.error());
      return MUSTER_INTERNAL;
    }
    shard_.queue.set_large_records(life.has_large_records());
  }
  end_outdated_repeats(shard_.deadlines, life);
  if (!life.recorder.empty()) {
    life.recorder.apply(life.history, life.now_ms(),
                        [&](std::string_view group) { return life.directory.find(group) >= 0; });
  }
  if (decision.records != 0 || life.history.needs_saving()) {
    const std::uint64_t most = batch_limit(shard_.space).bytes;
    life.history.save(
        most == 0 ? UINT64_MAX : most - std::min(most, decision.record_bytes),
        [&](muster_bytes key, muster_bytes value) { decision.add_entry(0, false, key, value); });
  }
  if (caller != nullptr) confirm_rejection(shard_, decision, *caller);
  if (decision.records != 0) {
    if (const muster_code code = commits_.commit(life); code != MUSTER_OK) return code;
  }
  if (!decision.timers.empty()) {
    shard_.deadlines.set_timers(decision);
    disconnects_.on_timers(decision, caller == nullptr ? 0 : caller->connection);
  }
  for (const std::string& group : life.sessions.changed) heartbeats_.changed(group);
  parked_.update(decision);
  for (const auto& call : decision.calls) commits_.send(OutgoingCalls::Call(life, call, caller));
  for (const auto connection : decision.closes) commits_.send(CommitPipeline::Close{connection});
  if (!decision.offloads.empty()) offloads_.start(life, pending);
  shard_.deadlines.ask_for_wake();
  return MUSTER_OK;
}

void Decider::on_due(const ShardToken& token) {
  switch (token.kind) {
    case ShardToken::Kind::parked: return parked_.expire(token);
    case ShardToken::Kind::call: return calls_.finish(token, {{}, Error::request_timed_out});
    case ShardToken::Kind::held: return held_.release(token.id);
    case ShardToken::Kind::offload: return offloads_.on_due(token.id);
    case ShardToken::Kind::heartbeat: return heartbeats_.release(token.id);
  }
}

void Decider::on_timer(const Deadlines::Timer& timer) {
  Life& life = *shard_.serving();
  const auto fire = [&](const Deadlines::Timer& due) {
    shard_.run(*life.protocols[due.first], &muster_group_protocol_v1::on_timer, "on_timer",
               to_abi(due.second));
  };
  if (timer.first != Disconnects::timer_owner) {
    disconnects_.on_changed(timer.second);
    return fire(timer);
  }
  const auto session = disconnects_.on_due(timer.second);
  if (!session) return;
  life.sessions.has_disconnected = true;
  fire(*session);
  if (Life* const still = shard_.serving()) still->sessions.has_disconnected = false;
}

void Decider::abort(Error error, std::string_view why) {
  commits_.abort(error, why);
  refuse_waiting(error, why);
  calls_.clear();
  shard_.deadlines.clear_timers();
  shard_.deadlines.clear_tokens();
  offloads_.abort();
}

}  // namespace muster::host
