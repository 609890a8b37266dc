// muster.sessions/1 in C++. abi/sessions.h gives the contract. [shard]
#pragma once

#include <muster/abi/sessions.h>

#include <cstddef>
#include <cstdint>
#include <string_view>

#include <muster/sdk/host.hpp>

namespace muster::sdk {

struct Session {
  std::string_view group;
  std::string_view timer;
  std::size_t member_count = 0;
  std::uint32_t disconnect_timeout_ms = 0;
  std::uint32_t longest_hold_ms = 0;
  std::uint32_t reconnect_ms = 0;
};

// On a host without the service, every option counts as set and nothing is held or watched.
class Sessions {
 public:
  explicit Sessions(const Host& host)
      : table_(host.service<muster_sessions_v1>(MUSTER_SERVICE_SESSIONS)) {}

  [[nodiscard]] bool is_default(std::int32_t option, std::string_view group = {}) const {
    return table_ != nullptr && call(&muster_sessions_v1::is_default, option, to_str(group)) != 0;
  }
  [[nodiscard]] std::uint32_t interval_ms(std::uint64_t token, std::uint32_t shortest_ms,
                                          std::uint32_t longest_ms) const {
    if (table_ == nullptr) return longest_ms;
    return call(&muster_sessions_v1::interval_ms, token, shortest_ms, longest_ms);
  }
  void heard(const Session& session) const {
    if (table_ == nullptr) return;
    const muster_session raw{sizeof raw,
                             static_cast<std::uint32_t>(session.member_count),
                             to_str(session.group),
                             to_str(session.timer),
                             session.disconnect_timeout_ms,
                             session.longest_hold_ms,
                             session.reconnect_ms};
    call(&muster_sessions_v1::heard, &raw);
  }
  void changed(std::string_view group) const {
    if (table_ != nullptr) call(&muster_sessions_v1::changed, to_str(group));
  }
  [[nodiscard]] bool has_disconnected() const {
    return table_ != nullptr && call(&muster_sessions_v1::has_disconnected) != 0;
  }
  [[nodiscard]] bool is_settling() const {
    return table_ != nullptr && call(&muster_sessions_v1::is_settling) != 0;
  }
  void may_repeat() const {
    if (table_ != nullptr) call(&muster_sessions_v1::may_repeat);
  }
  void end_repeats() const {
    if (table_ != nullptr) call(&muster_sessions_v1::end_repeats);
  }
  [[nodiscard]] std::int64_t reconnect_remaining_ms(std::string_view timer) const {
    constexpr auto function = &muster_sessions_v1::reconnect_remaining_ms;
    return table_ != nullptr ? call(function, to_str(timer)) : -1;
  }
  [[nodiscard]] bool commits_in_order() const {
    constexpr auto function = &muster_sessions_v1::commits_in_order;
    return table_ != nullptr && covers(*table_, function) && call(function) != 0;
  }

 private:
  template <class Result, class... Parameters, class... Arguments>
  Result call(Result (*muster_sessions_v1::*function)(void*, Parameters...),
              Arguments... arguments) const {
    return offered(table_, function)(table_->self, arguments...);
  }

  const muster_sessions_v1* table_;
};

}  // namespace muster::sdk
