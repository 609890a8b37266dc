// The Kafka requests by which a move describes the old side, tries the new one, and renews or ends
// sessions. They are the same for Muster and the upstream. [pure]
#pragma once

#include <compare>
#include <string>
#include <string_view>
#include <vector>

#include "move.hpp"
#include "turn.hpp"

namespace muster::upstream_offsets {

inline constexpr std::string_view share_refusal =
    "A share group cannot move, because its delivery state would stay behind.";

struct SideCall {
  std::int16_t api_key;
  std::int16_t version;
  protocol::Buffer body;
};

struct Finding {
  enum class Kind : std::uint8_t { good, absent, unavailable, refused };

  Kind kind = Kind::good;
  std::string refusal = {};  // a sentence, if a move that is still watching should fail
};

struct Survey {
  Finding finding;  // It is absent if the side has no group of this type.
  Description group = {};
  std::string classic_protocol = {};
};

SideCall describe_call(std::string_view group, GroupProtocol type);
Survey read_survey(GroupProtocol type, const Reply& reply);

// A heartbeat of a member that does not exist. A coordinator checks the rights, the protocol and
// the assignor before it looks for the member.
struct Probe {
  Side side = Side::upstream;
  GroupProtocol speaks = GroupProtocol::classic;
  bool is_static = false;
  std::string assignor = {};

  friend auto operator<=>(const Probe&, const Probe&) = default;
};

SideCall probe_call(std::string_view group, const Probe& probe);
Finding read_probe(const Probe& probe, const Reply& reply);

// Pauses, drains and live resets exist only in Muster.
SideCall steering_call(std::string_view group);
Finding read_steering(const Reply& reply);

SideCall renewal_call(std::string_view group, std::string_view id, const ListedMember& member);
std::vector<SideCall> removal_calls(std::string_view group, const Description& old_side);

}  // namespace muster::upstream_offsets
