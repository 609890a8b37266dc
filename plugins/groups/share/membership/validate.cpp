// Checks of a heartbeat that need no group. Pure, any thread.
#include "membership/validate.hpp"

#include <base/ascii.hpp>
#include <muster/protocol/java_string.hpp>

#include "membership/member.hpp"

namespace muster::share {
namespace {

using protocol::Error;

constexpr std::size_t longest_member_id = 36;  // a UUID in text

Refusal invalid(std::string message) { return {Error::invalid_request, std::move(message)}; }

bool is_blank(std::optional<std::string_view> text) {
  return text && base::java_trim(*text).empty();
}

}  // namespace

bool is_member_id(std::string_view id) {
  return !id.empty() && protocol::java_length(id) <= longest_member_id;
}

std::optional<Refusal> check_permission(const HeartbeatRequest& heartbeat,
                                        const sdk::Request& request, const sdk::Host& host,
                                        const Settings& settings) {
  if (!settings.enabled()) return Refusal{Error::unsupported_version, std::nullopt};
  const sdk::Principal who{request.principal(), request.client_host()};
  if (!host.allowed(who, sdk::Operation::read, sdk::Resource::group, heartbeat.group_id)) {
    return Refusal{Error::group_authorization_failed, std::nullopt};
  }
  if (!is_member_id(heartbeat.member_id)) return Refusal{Error::invalid_request, std::nullopt};
  if (!heartbeat.subscribed_topic_names) return std::nullopt;
  for (const std::string_view topic : *heartbeat.subscribed_topic_names) {
    if (!host.allowed(who, sdk::Operation::describe, sdk::Resource::topic, topic)) {
      return Refusal{Error::topic_authorization_failed, std::nullopt};
    }
  }
  return std::nullopt;
}

std::optional<Refusal> check_request(const HeartbeatRequest& heartbeat) {
  if (is_blank(heartbeat.member_id)) return invalid("MemberId can't be empty.");
  if (is_blank(heartbeat.group_id)) return invalid("GroupId can't be empty.");
  if (is_blank(heartbeat.rack_id)) return invalid("RackId can't be empty.");
  const auto& names = heartbeat.subscribed_topic_names;
  if (heartbeat.member_epoch == join_epoch && (!names || names->empty())) {
    return invalid("SubscribedTopicNames must be set in first request.");
  }
  if (heartbeat.member_epoch < leave_epoch) return invalid("MemberEpoch is invalid.");
  return std::nullopt;
}

}  // namespace muster::share
