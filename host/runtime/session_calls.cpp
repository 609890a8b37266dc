#include "runtime/session_calls.hpp"

#include "runtime/api_kinds.hpp"
#include "runtime/decision.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace muster::host {
namespace {

thread_local SessionCalls* current_calls = nullptr;

}  // namespace

SessionCalls::Scope::Scope(SessionCalls& calls) : outer_(std::exchange(current_calls, &calls)) {}

SessionCalls::Scope::~Scope() { current_calls = outer_; }

ShardPace::Member SessionCalls::sender_of(const PendingRequest& pending) {
  return {from_abi(pending.request->key),
          !may_time_out_after_interval(pending.request->api_key) || pending.to.timing.is_patient};
}

bool SessionCalls::relay() {
  if (current_calls == nullptr || current_calls->relayable == nullptr) return false;
  current_calls->relayable->reply = Decision::Reply::relayed;
  return true;
}

const muster_sessions_v1* SessionCalls::service() {
  static const muster_sessions_v1 table{
      sizeof table,
      nullptr,
      [](void*, std::int32_t option, muster_str group) -> std::int32_t {
        if (current_calls == nullptr) return 0;
        const auto& is_default = current_calls->space_.is_default;
        return is_default && is_default(option, from_abi(group)) ? 1 : 0;
      },
      [](void*, std::uint64_t token, std::uint32_t shortest_ms,
         std::uint32_t longest_ms) -> std::uint32_t {
        SessionCalls* const calls = current_calls;
        if (calls == nullptr) return 0;
        const bool is_parked = token != 0 && calls->sender_of_parked;
        const std::uint32_t chosen_ms = calls->pace_.interval_ms(
            calls->space_.clock->monotonic_ms(),
            is_parked ? calls->sender_of_parked(token) : calls->sender, shortest_ms, longest_ms);
        if (token == 0) calls->heard.lengthened_ms = chosen_ms - std::min(chosen_ms, shortest_ms);
        if (token == 0) calls->interval = calls->pace_.last();
        return chosen_ms;
      },
      [](void*, std::uint32_t /*delay_ms*/) {},
      [](void*, const muster_session* session) {
        if (current_calls == nullptr ||
            session->struct_size < offsetof(muster_session, reconnect_ms))
          return;
        Heard& to = current_calls->heard;
        to.group = from_abi(session->group);
        to.timer = from_abi(session->timer);
        to.member_count = session->member_count;
        to.disconnect_timeout_ms = session->disconnect_timeout_ms;
        to.longest_hold_ms = session->longest_hold_ms;
        to.reconnect_ms = session->struct_size < sizeof *session ? 0 : session->reconnect_ms;
      },
      [](void*, muster_str group) {
        if (current_calls == nullptr) return;
        current_calls->changed.emplace_back(from_abi(group));
        current_calls->pace_.changed(current_calls->space_.clock->monotonic_ms(), from_abi(group));
      },
      [](void*) -> std::int32_t {
        return current_calls != nullptr && current_calls->has_disconnected ? 1 : 0;
      },
      [](void*) -> std::int32_t {
        return current_calls != nullptr && current_calls->is_settling ? 1 : 0;
      },
      [](void*) {
        if (current_calls != nullptr) current_calls->may_repeat = true;
      },
      [](void*) {
        if (current_calls != nullptr) current_calls->ends_repeats = true;
      },
      [](void*, muster_str timer) -> std::int64_t {
        if (current_calls == nullptr || !current_calls->reconnect_remaining_ms) return -1;
        return current_calls->reconnect_remaining_ms(from_abi(timer));
      },
      [](void*) -> std::int32_t {
        return current_calls != nullptr && current_calls->commits_in_order ? 1 : 0;
      }};
  return &table;
}

}  // namespace muster::host
