// The requests that a shard's protocols send through the host, until their reply or timeout.
#pragma once

#include <muster/protocol/apis.hpp>
#include "runtime/call_reply.hpp"
#include "runtime/shard/shard_core.hpp"

namespace muster::host {

class OutgoingCalls {
 public:
  struct Call {
    // `caller` is the request that led to the call, or null.
    Call(const Life& from, const Decision::Call& wanted, const muster_request* caller)
        : life(from.number), token{ShardToken::Kind::call, wanted.plugin, wanted.token} {
      const Bytes body = from.decision.bytes(wanted.body);
      request.api_key = wanted.api_key;
      request.version = wanted.version;
      request.to_broker = wanted.to_broker;
      request.node = wanted.node;
      request.body.assign(body.begin(), body.end());
      request.client_id = from.decision.text(wanted.client_id);
      if (wanted.as_host || caller == nullptr) return;
      request.principal = from_abi(caller->principal);
      if (request.client_id.empty()) request.client_id = from_abi(caller->client_id);
      request.client_host = from_abi(caller->client_host);
    }

    std::uint64_t life;
    ShardToken token;
    InternalCall request;
  };

  explicit OutgoingCalls(ShardCore& shard) : shard_(shard) {}

  void send(Call call) {
    const SpaceContext& space = shard_.space;
    outstanding_.insert(call.token);
    shard_.deadlines.arm(call.token, space.clock->monotonic_ms() + space.limits.call_timeout_ms);
    shard_.deadlines.ask_for_wake();
    // The plugin may decompress the records that it has fetched.
    const bool fetches = call.request.api_key == protocol::api::fetch;
    const auto done = [this, life = call.life, token = call.token, fetches](OwnedAnswer answer) {
      const bool is_slow =
          fetches || answer.body.size() + answer.shared.size() >= large_request_bytes;
      const Error error = answer.kind == AnswerKind::close ? Error::network_exception : Error::none;
      Task reply = [this, life, token, error, kept = std::move(answer)]() mutable {
        const Life* const current = shard_.serving();
        if (current != nullptr && current->number == life) finish(token, std::move(kept), error);
      };
      shard_.queue.push(ShardCore::Lane::ordinary, std::move(reply),
                        is_slow ? ShardCore::Pace::slow : ShardCore::Pace::quick);
    };
    // Posted, not made here: the call may come back into this very shard.
    space.executor->post([caller = space.caller, request = std::move(call.request),
                          sink = std::make_shared<CallReply>(done)]() mutable {
      caller->call(std::move(request), ReplyTo{sink, 0});
    });
  }
  // Passes the reply or the error to on_reply, unless the call has had one.
  void finish(const ShardToken& token, OwnedAnswer answer, Error error) {
    const Life* const life = shard_.serving();
    if (life == nullptr || outstanding_.erase(token) == 0) return;
    shard_.deadlines.cancel(token);

    using Kept = std::shared_ptr<OwnedAnswer>;  // a plugin that retains the reply holds a copy
    Kept kept = std::make_shared<OwnedAnswer>(std::move(answer));
    const muster_bytes whole = to_abi(Bytes(kept->body));
    muster_reply reply{};
    reply.struct_size = sizeof reply;
    reply.kafka_error = code_of(error);
    if (kept->kind == AnswerKind::shared) {
      reply.parts = kept->shared.parts().data();
      reply.part_count = static_cast<std::uint32_t>(kept->shared.parts().size());
    } else if (kept->kind == AnswerKind::body && error == Error::none) {
      reply.parts = &whole;
      reply.part_count = 1;
    }
    reply.self = &kept;
    reply.retain = [](void* self) -> void* { return new Kept(*static_cast<Kept*>(self)); };
    reply.release = [](void* owner) { delete static_cast<Kept*>(owner); };
    shard_.run(*life->protocols[token.plugin], &muster_group_protocol_v1::on_reply, "on_reply",
               token.id, &reply);
  }
  void clear() { outstanding_.clear(); }

 private:
  ShardCore& shard_;
  std::unordered_set<ShardToken, ShardToken::Hash> outstanding_;
};

}  // namespace muster::host
