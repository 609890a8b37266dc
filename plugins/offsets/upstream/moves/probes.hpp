// The requests by which a move tries what the new side will need. Each names a member that does
// not exist, and a coordinator checks all the rest before it looks for the member. [pure]
#pragma once

#include <compare>
#include <set>
#include <string>
#include <string_view>

#include "side_calls.hpp"

namespace muster::upstream_offsets {

inline constexpr std::string_view probing_member = "muster-probe";

struct Probe {
  enum class Kind : std::uint8_t {
    steering,     // Pauses, drains and live resets exist only in Muster.
    heartbeat,    // for READ on the group, the protocol, static membership and the assignor
    join,         // for the session timeout
    commit,       // for the service principal's READ on the topics
    transaction,  // for its WRITE on the transactional id
    // These two name no member.
    share_offsets,  // for its right to read a share group's start offsets
    share_copy,     // It has the share plugin give both sides the same start offsets.
  };

  Kind kind = Kind::heartbeat;
  Side side = Side::upstream;
  GroupProtocol speaks = GroupProtocol::classic;
  bool is_static = false;
  std::string name = {};  // of the assignor or the transactional id
  std::int32_t session_ms = 0;
  std::set<std::string> topics = {};

  friend auto operator<=>(const Probe&, const Probe&) = default;
};

SideCall probe_call(std::string_view group, const Probe& probe);
Finding read_probe(const Probe& probe, const Reply& reply);

}  // namespace muster::upstream_offsets
