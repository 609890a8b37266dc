// One event of a shard: the state that it reads and the decision that it fills. [shard]
#pragma once

#include <common/group_lookup.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/sdk/restore.hpp>

#include <cstdint>
#include <expected>
#include <string_view>

#include "state.hpp"
#include "steering_notices.hpp"
#include "upstream_offsets.hpp"

namespace muster::upstream_offsets {

using groups::listed_here;

inline bool has_members(const sdk::ShardHost& shard, std::string_view group) {
  const auto listed = listed_here(shard, group);
  return listed && listed->state != "Empty";
}

// A paused group keeps its offsets without members, for which the upstream must see one.
inline bool keeps_idle_offsets(const sdk::ShardHost& shard, std::string_view group) {
  const auto listed = listed_here(shard, group);
  return listed && listed->state == "Empty" &&
         (listed->type == "consumer" || listed->type == "streams") &&
         shard.find_group(group)->expires(group).when == sdk::Expiry::When::never;
}

inline bool has_member_epochs(const sdk::ShardHost& shard, std::string_view group) {
  const auto listed = listed_here(shard, group);
  return listed && listed->type != "classic";
}

inline bool is_share_group(const sdk::ShardHost& shard, std::string_view group) {
  const auto listed = listed_here(shard, group);
  return listed && listed->type == "share";
}

// The version of calls for offsets, which every supported upstream has.
inline constexpr std::int16_t by_name_version = 8;
inline constexpr std::int16_t describe_version = 5;

// The result of a call: the upstream's response, or the reason why there is none.
struct Reply {
  std::int16_t error = 0;
  sdk::Bytes body;

  template <class Response>
  [[nodiscard]] std::optional<Response> decode(std::int16_t version) const {
    if (error != 0) return std::nullopt;
    auto decoded = protocol::decode<Response>(body, version);
    return decoded ? std::optional{*std::move(decoded)} : std::nullopt;
  }

  // For Turn::call_for_offsets.
  [[nodiscard]] bool shows_no_offsets() const {
    const auto response = decode<protocol::OffsetFetchResponse>(by_name_version);
    return response && response->groups.size() == 1 && response->groups.front().error_code == 0 &&
           response->groups.front().topics.empty();
  }

  // For Turn::call_for_description: the deployment whose placeholder the group has, as
  // `placeholder_of` gives it, or a retriable error.
  [[nodiscard]] std::expected<std::optional<std::string_view>, std::int16_t> placeholder() const {
    const auto response = decode<protocol::DescribeGroupsResponse>(describe_version);
    if (!response || response->groups.size() != 1) {
      return std::unexpected(code(protocol::Error::network_exception));
    }
    const auto& group = response->groups.front();
    if (retriable(protocol::Error{group.error_code})) return std::unexpected(group.error_code);
    return upstream::placeholder_of(group);
  }
  [[nodiscard]] bool shows_empty_group() const {
    const auto response = decode<protocol::DescribeGroupsResponse>(describe_version);
    return response && response->groups.size() == 1 &&
           response->groups.front().group_state == "Empty";
  }
};

inline bool is_retriable(std::int16_t error) { return retriable(protocol::Error{error}); }

// True for the retriable errors that concern the upstream itself. A write that ends with one of
// them may have taken effect, or may still do so. The others refuse what the client has named.
inline bool is_transient(std::int16_t error) {
  using enum protocol::Error;
  return is_retriable(error) && error != code(unknown_topic_or_partition) &&
         error != code(unknown_topic_id) && error != code(concurrent_transactions);
}

// True for the errors with which the upstream rejects a member id or generation.
constexpr bool rejects_member(std::int16_t error) {
  using enum protocol::Error;
  return error == code(fenced_instance_id) || error == code(unknown_member_id) ||
         error == code(illegal_generation) || error == code(rebalance_in_progress) ||
         error == code(group_id_not_found) || error == code(stale_member_epoch);
}

using upstream::placeholder_instance;
inline constexpr std::string_view tick_timer = "tick";
inline constexpr std::uint32_t tick_ms = 1000;

// `state` does not show what the turn has emitted, so a turn changes each group at most once.
struct Turn {
  const UpstreamOffsets& plugin;
  const sdk::ShardHost& shard;
  const State& state;
  offsets::SteeringNotices& notices;
  sdk::Decision& out;
  std::int64_t now_ms = plugin.host.monotonic_us() / 1000;
  std::uint64_t next_token = state.next_token;
  std::size_t joins = state.joins;

  // The call starts when this turn's records are durable.
  void call(const OpenCall& open, std::int16_t api_key, std::int16_t version, sdk::Bytes body,
            std::int32_t node = MUSTER_NO_NODE) {
    note_call(next_token, &open, out);
    out.call_broker({next_token++, true, api_key, version, body}, node);
  }
  // The same for a client's request, whose id the call carries.
  void call_for(const Pending& request, const OpenCall& open, std::int16_t api_key, sdk::Bytes body,
                std::int32_t node = MUSTER_NO_NODE) {
    note_call(next_token, &open, out);
    out.call_broker(
        {next_token++, true, api_key, request.upstream_version, body, request.client_id}, node);
  }
  template <class Message>
  void call(const OpenCall& open, const Message& message, std::int16_t version) {
    call(open, Message::api_key, version, encode_message(message, version));
  }

  // Asks for all offsets of the call's group.
  void call_for_offsets(const OpenCall& open) {
    protocol::OffsetFetchRequest request;
    request.groups.push_back({.group_id = open.group, .topics = std::nullopt});
    call(open, request, by_name_version);
  }

  void call_for_description(const OpenCall& open) {
    call(open, protocol::DescribeGroupsRequest{{open.group}}, describe_version);
  }

  [[nodiscard]] std::int64_t newly_restored_ms() const {
    return sdk::newly_restored_ms(plugin.host, shard);
  }

  // The timer runs while any group has a placeholder or a queue.
  void start_ticks() {
    if (state.groups.empty()) out.timer(tick_timer, tick_ms);
  }

  void complete(const Pending& request, sdk::Bytes response) {
    note_request(request.id, nullptr, out);
    out.complete(request.id, response);
  }

  // Whether the sender has this right on the request's group.
  [[nodiscard]] bool allows(const sdk::Request& request, sdk::Operation operation) const {
    return plugin.host.allowed({request.principal(), request.client_host()}, operation,
                               sdk::Resource::group, request.key());
  }

  [[nodiscard]] offsets::Caller caller(const Pending& request) const {
    return {plugin.host,     shard,           {request.principal, request.client_host},
            request.api_key, request.version, false};
  }
};

}  // namespace muster::upstream_offsets
