// Logs the members that a group removes although they have not left. The host logs the responses
// that fence a member. Any thread.
#pragma once

#include <base/log_throttle.hpp>
#include <muster/sdk/host.hpp>

#include <cstdint>
#include <string_view>

namespace muster::groups {

struct Expulsion {
  std::string_view group;
  std::string_view member;
  std::int32_t member_epoch;  // Both are the generation in a classic group.
  std::int32_t group_epoch;
  std::string_view cause;
};

class ExpulsionLog {
 public:
  void add(const sdk::Host& host, const Expulsion& one) const {
    host.log(throttle_.allows(host.monotonic_us() / 1000) ? MUSTER_LOG_INFO : MUSTER_LOG_DEBUG,
             "group ", one.group, ": member ", one.member, " is removed: ", one.cause,
             " epoch=", one.member_epoch, " group_epoch=", one.group_epoch);
  }

 private:
  mutable base::LogThrottle throttle_;
};

}  // namespace muster::groups
