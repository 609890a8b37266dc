#include "steering_notices.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/steer_group_request.hpp>
#include <muster/protocol/steering.hpp>

namespace muster::offsets {
namespace {

void send_notice(std::uint64_t token, std::string_view group, protocol::SteerAction action,
                 protocol::SteerGroupRequest notice, sdk::Decision& out) {
  notice.group_id = group;
  notice.action = static_cast<std::int8_t>(action);
  out.call({token, true, protocol::SteerGroupRequest::api_key, 0, encode_message(notice, 0)});
}

}  // namespace

bool SteeringNotices::is_tool(const sdk::Request& request) {
  return request.from_host() || request.client_id() == "muster" ||
         request.client_id().starts_with("adminclient-");
}

void SteeringNotices::deleted(std::string_view group, sdk::Decision& out) {
  for (const bool is_transactional : {false, true})
    told_.erase({std::string(group), is_transactional});
  resets.forget(group);
  send_notice(next_token_++, group, protocol::SteerAction::note_deletion, {}, out);
}

void SteeringNotices::committed_without_member(std::string_view group, const Caller& caller,
                                               sdk::Decision& out) {
  constexpr std::size_t most_per_minute = 1000;
  const std::int64_t minute = caller.shard.now_ms() / 60'000;
  if (std::exchange(minute_, minute) != minute) told_.clear();
  protocol::SteerGroupRequest notice;
  notice.member = caller.who.client_host;
  notice.transactional = caller.api_key == protocol::api::txn_offset_commit;
  if (told_.size() >= most_per_minute || !told_.emplace(group, notice.transactional).second) return;
  send_notice(next_token_++, group, protocol::SteerAction::note_commit, std::move(notice), out);
}

}  // namespace muster::offsets
