// The plugin's options, looked up by name once. Any thread.
#pragma once

#include <common/expulsion_log.hpp>
#include <common/member_timing.hpp>
#include <common/server_assignment.hpp>
#include <muster/sdk/options.hpp>

#include <cstdint>

namespace muster::classic {

struct Settings {
  Settings(const sdk::Host& host, const sdk::Options& options);

  [[nodiscard]] bool allows_session_timeout(std::int32_t ms) const {
    return ms >= min_session_timeout_ms && ms <= max_session_timeout_ms;
  }

  std::int64_t min_session_timeout_ms;
  std::int64_t max_session_timeout_ms;
  std::int32_t initial_rebalance_delay_ms;
  std::size_t max_size;
  groups::ServerAssignmentOption server_assigns;
  sdk::StringOption shadow_assignor;
  groups::ClassicTiming timing;
  groups::ExpulsionLog expulsions;
};

}  // namespace muster::classic
