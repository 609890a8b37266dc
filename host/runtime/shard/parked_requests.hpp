// The requests that protocols have parked, until a decision completes them or they expire.
#pragma once

#include <cassert>

#include "runtime/shard/commit_pipeline.hpp"
#include "runtime/shard/member_log.hpp"

namespace muster::host {

class ParkedRequests {
 public:
  ParkedRequests(ShardCore& shard, CommitPipeline& commits) : shard_(shard), commits_(commits) {}

  // Parks the request under the first token of the decision that is not in use.
  void park(const ProtocolShard& by, ShardRequest request) {
    for (const Decision::Park& park : by.life.decision.parks) {
      if (park.plugin != by.index || parked_.contains(token_of(park))) continue;
      request.pending.keep();
      if (park.deadline_ms != 0) arm(park);
      parked_.emplace(token_of(park), std::move(request));
      return shard_.deadlines.ask_for_wake();
    }
    by.misbehaved("decide", "the plugin parked a request with a token that is already in use");
    shard_.refuse(request, Error::unknown_server_error, "the group protocol failed");
  }
  // Renews and completes the requests that were parked before this decision.
  void update(Decision& decision) {
    for (const Decision::Park& park : decision.parks) {
      if (!parked_.contains(token_of(park))) continue;
      park.deadline_ms == 0 ? shard_.deadlines.cancel(token_of(park)) : arm(park);
    }
    for (Decision::Completion& completion : decision.completions) {
      auto entry = parked_.extract(token_of(completion));
      if (!entry) continue;
      shard_.deadlines.cancel(entry.key());
      Answer given{AnswerKind::body, decision.bytes(completion.body), {}};
      if (completion.is_shared) given = {AnswerKind::shared, {}, std::move(completion.shared)};
      log_member_response(shard_.space, shard_.serving(), *entry.mapped().pending.request, given);
      commits_.respond(std::move(entry.mapped()), std::move(given));
    }
  }
  // Refuses the request, unless on_expired completes or renews it.
  void expire(const ShardToken& token) {
    if (!parked_.contains(token)) return;
    assert(shard_.serving() != nullptr);
    shard_.run(*shard_.serving()->protocols[token.plugin], &muster_group_protocol_v1::on_expired,
               "on_expired", token.id);
    if (shard_.deadlines.armed(token)) return;
    if (const auto entry = parked_.extract(token)) {
      shard_.refuse(entry.mapped(), Error::request_timed_out, "the request waited too long");
    }
  }
  void refuse_all(Error error, std::string_view why) {
    for (const auto& [token, request] : std::exchange(parked_, {})) {
      shard_.refuse(request, error, why);
    }
  }
  void refuse_of(std::string_view principal, Error error, std::string_view why) {
    std::erase_if(parked_, [&](const auto& one) {
      if (from_abi(one.second.pending.request->principal) != principal) return false;
      shard_.deadlines.cancel(one.first);
      shard_.refuse(one.second, error, why);
      return true;
    });
  }
  // Of the request that has this token, which is unique if it is a request's id.
  ShardPace::Member sender(std::size_t plugins, std::uint64_t token) const {
    for (std::uint32_t plugin = 0; plugin < plugins; ++plugin) {
      const auto found = parked_.find({ShardToken::Kind::parked, plugin, token});
      if (found != parked_.end()) return SessionCalls::sender_of(found->second.pending);
    }
    return {};
  }
  void discard() { parked_.clear(); }

 private:
  static ShardToken token_of(const auto& of) {
    return {ShardToken::Kind::parked, of.plugin, of.token};
  }
  void arm(const Decision::Park& park) {
    shard_.deadlines.arm(token_of(park), shard_.space.clock->monotonic_ms() + park.deadline_ms);
  }

  ShardCore& shard_;
  CommitPipeline& commits_;
  std::unordered_map<ShardToken, ShardRequest, ShardToken::Hash> parked_;
};

}  // namespace muster::host
