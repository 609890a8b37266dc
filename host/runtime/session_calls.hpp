// muster.sessions/1: what a callback may learn about its request's client, and what it has asked
// for. In the shard's turn only.
#pragma once

#include <muster/abi/sessions.h>

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/space.hpp"
#include "runtime/stored_request.hpp"

namespace muster::host {

class Decision;

class SessionCalls {
 public:
  // While it lives, the service's calls on this thread go to `calls`.
  class Scope {
   public:
    explicit Scope(SessionCalls& calls);
    ~Scope();
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

   private:
    SessionCalls* outer_;
  };
  // As muster_session. The durations are 0 if the decision has named no member.
  struct Heard {
    std::string group;
    std::string timer;
    std::uint32_t member_count = 0;
    std::uint32_t disconnect_timeout_ms = 0;
    std::uint32_t longest_hold_ms = 0;
    std::uint32_t reconnect_ms = 0;
    std::uint32_t lengthened_ms = 0;  // of the interval in its response
  };

  explicit SessionCalls(const SpaceContext& space) : space_(space) {}

  [[nodiscard]] static const muster_sessions_v1* service();
  [[nodiscard]] static ShardPace::Member sender_of(const PendingRequest& pending);
  // As muster_selection_v1::relay.
  [[nodiscard]] static bool relay();

  // Forgets what the last decision has asked for.
  void clear() {
    heard.disconnect_timeout_ms = heard.longest_hold_ms = heard.reconnect_ms = heard.lengthened_ms =
        0;
    changed.clear();
    may_repeat = ends_repeats = false;
    interval = {};
  }

  ShardPace::Member sender;  // of the current request, during `decide`
  std::function<ShardPace::Member(std::uint64_t token)> sender_of_parked;
  std::function<std::int64_t(std::string_view timer)> reconnect_remaining_ms;
  bool has_disconnected = false;
  bool is_settling = false;       // the current request's client
  bool commits_in_order = false;  // likewise, during `decide`

  Decision* relayable = nullptr;  // set during `decide`, if the request can be relayed
  Heard heard;
  std::vector<std::string> changed;
  PacedInterval interval;  // in the response
  bool may_repeat = false;
  bool ends_repeats = false;

 private:
  const SpaceContext& space_;
  ShardPace pace_{*space_.pace};
};

}  // namespace muster::host
