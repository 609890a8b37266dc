#include "runtime/shard/decider.hpp"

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

}  // namespace

void Decider::serve(Life& life, ShardRequest request) {
  const ApiClaimants& api = *request.api;
  const muster_request& frame = *request.pending.request;
  if (const Protocol& creator = life.space.protocols->at(api.creator); creator.read != nullptr) {
    const std::optional<Buffer> body = creator.read(creator.self, life, frame);
    if (!body) return request.pending.to.deliver({AnswerKind::close, {}, {}});
    return commits_.respond(std::move(request), {AnswerKind::body, *body, {}});
  }
  const bool has_group = api.claim.scope == MUSTER_SCOPE_GROUP && frame.key.data != nullptr;
  const int owner = has_group ? life.directory.find(from_abi(frame.key)) : GroupDirectory::nobody;
  if (owner == GroupDirectory::unknown) {
    return shard_.refuse(request, Error::group_id_not_found, "the group's protocol is not loaded");
  }
  const bool is_owners = api.claimed_by(owner);
  const std::size_t first = is_owners ? static_cast<std::size_t>(owner) : api.creator;
  decide(*life.protocols[first], std::move(request), is_owners ? GroupDirectory::nobody : owner);
}

void Decider::decide(ProtocolShard& by, ShardRequest request, int owner) {
  Life& life = by.life;
  Decision& decision = life.decision;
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
    shard_.refuse(request, Error::unknown_server_error, "the group protocol failed");
  };

  if (!life.ask(by, &muster_group_protocol_v1::decide, "decide", &frame)) return reject({});
  if (decision.reply == Decision::Reply::handed_on) {
    const int found = life.directory.find(from_abi(frame.key));
    const bool creator_owns =
        api.claim.scope == MUSTER_SCOPE_GROUP && found == static_cast<int>(api.creator);
    // The creator offers a request for its own group to the other claimants, once.
    if (by.index == api.creator && (!creator_owns || frame.owner.size != 0)) {
      return reject("the plugin passed on a request for which it is the creating protocol");
    }
    const std::size_t next = creator_owns ? api.offered_after(by.index) : api.creator;
    return decide(*life.protocols[next], std::move(request), found);
  }
  if (decision.reply == Decision::Reply::nothing && decision.closes.empty()) {
    return reject("the plugin neither responded to the request nor parked it");
  }
  if (const auto why = oversize_batch(by, "decide")) {
    return shard_.refuse(request, Error::invalid_request, *why);
  }
  if (!has_claimed_records(by, "decide")) return reject({});
  if (const muster_code code = apply(life, &frame); code != MUSTER_OK) {
    return shard_.refuse(request, error_after_unload(code), "the group's shard failed");
  }
  if (decision.reply == Decision::Reply::parked) return parked_.park(by, std::move(request));
  commits_.respond(std::move(request), decision.take_answer());
}

bool Decider::carry_out(ProtocolShard& by, const char* callback) {
  return !oversize_batch(by, callback) && has_claimed_records(by, callback) &&
         apply(by.life, nullptr) == MUSTER_OK;
}

std::optional<std::string> Decider::oversize_batch(const ProtocolShard& by, const char* callback) {
  const SpaceContext& space = shard_.space;
  const std::uint64_t size = by.life.decision.record_bytes;
  const std::uint64_t most = space.store->max_batch_bytes;
  if (most == 0 || size <= most) return std::nullopt;
  std::string why = std::to_string(size) +
                    " bytes of records exceed the store's batch size limit of " +
                    std::to_string(most) + " bytes";
  if (oversize_log_.allows(space.clock->monotonic_ms())) {
    space.observer->log(MUSTER_LOG_WARN, "refused a change by " + by.protocol.name + " (" +
                                             callback + ") in shard " +
                                             std::to_string(shard_.index) + ": " + why);
  }
  return why;
}

muster_code Decider::apply(Life& life, const muster_request* caller) {
  Decision& decision = life.decision;
  if (!decision.entries.empty()) {
    if (const auto replayed = life.replay_decision(); !replayed) {
      shard_.fail(MUSTER_INTERNAL, replayed.error());
      return MUSTER_INTERNAL;
    }
    shard_.queue.set_large_records(life.has_large_records());
    const muster_code code = decision.records == 0 ? MUSTER_OK : commits_.commit(life);
    if (code != MUSTER_OK) return code;
  }
  if (!life.recorder.empty()) {
    life.recorder.apply(life.history, life.now_ms(),
                        [&](std::string_view group) { return life.directory.find(group) >= 0; });
  }
  if (!decision.timers.empty()) shard_.deadlines.set_timers(decision);
  parked_.update(decision);
  for (const auto& call : decision.calls) commits_.send(OutgoingCalls::Call(life, call, caller));
  for (const auto connection : decision.closes) commits_.send(CommitPipeline::Close{connection});
  if (!decision.offloads.empty()) offloads_.start(life);
  shard_.deadlines.ask_for_wake();
  return MUSTER_OK;
}

void Decider::on_due(const ShardToken& token) {
  switch (token.kind) {
    case ShardToken::Kind::parked: return parked_.expire(token);
    case ShardToken::Kind::call: return calls_.finish(token, {}, Error::request_timed_out);
    case ShardToken::Kind::offload: return offloads_.on_due(token.id);
  }
}

void Decider::abort(Error error, std::string_view why) {
  commits_.abort(error, why);
  parked_.refuse_all(error, why);
  calls_.clear();
  shard_.deadlines.clear_timers();
  shard_.deadlines.clear_tokens();
  offloads_.abort();
}

}  // namespace muster::host
