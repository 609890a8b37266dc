// The Kafka requests by which a move describes the old side, and renews or ends
// sessions. They are the same for Muster and the upstream. [pure]
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <muster/protocol/apis.hpp>

#include "move.hpp"
#include "turn.hpp"

namespace muster::upstream_offsets {

struct SideCall {
  std::int16_t api_key;
  std::int16_t version;
  protocol::Buffer body;
};

// The oldest version that has what a move needs.
constexpr std::int16_t side_version(std::int16_t api_key) {
  switch (api_key) {
    case protocol::api::offset_commit:
    case protocol::api::offset_fetch: return by_name_version;
    case protocol::api::describe_groups: return describe_version;
    case protocol::api::join_group:
    case protocol::api::heartbeat:
    case protocol::api::leave_group: return 4;
    case protocol::api::txn_offset_commit: return 3;
    case protocol::api::consumer_group_describe:
    case protocol::api::share_group_describe: return 1;
    default: return 0;
  }
}

template <class Request>
SideCall side_call(const Request& request, std::int16_t version = side_version(Request::api_key)) {
  return {Request::api_key, version, encode_message(request, version)};
}

struct Finding {
  enum class Kind : std::uint8_t { good, absent, unavailable, refused };

  Kind kind = Kind::good;
  std::string refusal = {};  // a sentence, if a move that is still watching should fail
};

Finding refusal(const auto&... parts) { return {Finding::Kind::refused, sdk::text(parts...)}; }

struct Survey {
  Finding finding;  // It is absent if the side has no group of this type.
  Description group = {};
  std::string classic_protocol = {};
  std::set<std::string> topics = {};            // those for which its members commit
  std::optional<std::string> placeholder = {};  // as `placeholder_of` gives it
};

SideCall describe_call(std::string_view group, GroupProtocol type);
Survey read_survey(GroupProtocol type, const Reply& reply);

SideCall heartbeat_call(std::string_view group, std::string_view id, const ListedMember& member,
                        std::string_view assignor = {});
std::vector<SideCall> removal_calls(std::string_view group, const Description& old_side);

}  // namespace muster::upstream_offsets
