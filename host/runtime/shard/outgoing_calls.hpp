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

  class Reply {
   public:
    Reply(OwnedAnswer answer, Error error)
        : kept_(std::make_shared<OwnedAnswer>(std::move(answer))), error_(error) {}

    // It is valid until the reply is moved.
    const muster_reply* table() {
      whole_ = to_abi(Bytes(kept_->body));
      table_.struct_size = sizeof table_;
      table_.kafka_error = code_of(error_);
      if (kept_->kind == AnswerKind::shared) {
        table_.parts = kept_->shared.parts().data();
        table_.part_count = static_cast<std::uint32_t>(kept_->shared.parts().size());
      } else if (kept_->kind == AnswerKind::body && error_ == Error::none) {
        table_.parts = &whole_;
        table_.part_count = 1;
      }
      table_.self = &kept_;
      table_.retain = [](void* self) -> void* { return new Kept(*static_cast<Kept*>(self)); };
      table_.release = [](void* owner) { delete static_cast<Kept*>(owner); };
      return &table_;
    }

    ShardCore::Pace pace = ShardCore::Pace::quick;

   private:
    using Kept = std::shared_ptr<OwnedAnswer>;  // a plugin that retains the reply holds a copy
    Kept kept_;
    Error error_;
    muster_bytes whole_{};
    muster_reply table_{};
  };
  // Is called while the shard is active.
  using OnReply = std::function<void(const ShardToken&, Reply)>;

  OutgoingCalls(ShardCore& shard, OnReply on_reply)
      : shard_(shard), on_reply_(std::move(on_reply)) {}

  void send(Call call) {
    const SpaceContext& space = shard_.space;
    outstanding_.insert(call.token);
    shard_.deadlines.arm(call.token, space.clock->monotonic_ms() + space.limits.call_timeout_ms);
    shard_.deadlines.ask_for_wake();
    // The plugin may decompress the records that it has fetched.
    const bool fetches = call.request.api_key == protocol::api::fetch;
    // A member's heartbeat waits behind its commit, since responses keep their order.
    const bool commits = call.request.api_key == protocol::api::offset_commit;
    const auto done = [this, life = call.life, token = call.token, fetches, commits,
                       sent_ms = space.clock->monotonic_ms()](OwnedAnswer answer) {
      if (commits) {
        const std::int64_t now_ms = shard_.space.clock->monotonic_ms();
        shard_.space.pace->note_delay(now_ms, now_ms - sent_ms);
      }
      const bool is_slow =
          fetches || answer.body.size() + answer.shared.size() >= large_request_bytes;
      const Error error = answer.kind == AnswerKind::close ? Error::network_exception : Error::none;
      Reply reply(std::move(answer), error);
      const auto pace = reply.pace = is_slow ? ShardCore::Pace::slow : ShardCore::Pace::quick;
      Task event = [this, life, token, kept = std::move(reply)]() mutable {
        const Life* const current = shard_.serving();
        if (current != nullptr && current->number == life) finish(token, std::move(kept));
      };
      shard_.queue.push(ShardCore::Lane::ordinary, std::move(event), pace);
    };
    // Posted, not made here: the call may come back into this very shard.
    space.executor->post([caller = space.caller, request = std::move(call.request),
                          sink = std::make_shared<CallReply>(done)]() mutable {
      caller->call(std::move(request), ReplyTo{sink, 0});
    });
  }
  // Passes the reply on, unless the call has had one.
  void finish(const ShardToken& token, Reply reply) {
    if (shard_.serving() == nullptr || outstanding_.erase(token) == 0) return;
    shard_.deadlines.cancel(token);
    on_reply_(token, std::move(reply));
  }
  void clear() { outstanding_.clear(); }

 private:
  ShardCore& shard_;
  const OnReply on_reply_;
  std::unordered_set<ShardToken, ShardToken::Hash> outstanding_;
};

}  // namespace muster::host
