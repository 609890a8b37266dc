// What the answers about share-partition state say to people beside an error's code. Any thread.
#pragma once

#include <muster/protocol/errors.hpp>

#include <cstdint>
#include <optional>
#include <string_view>

namespace muster::share {

constexpr std::optional<std::string_view> text_of(protocol::Error error) {
  using protocol::Error;
  switch (error) {
    case Error::invalid_request:
      return "The share partition is not initialized, a partition or epoch is negative, or the "
             "request exceeds a limit.";
    case Error::fenced_leader_epoch:
      return "The leader epoch is older than the share partition's leader epoch.";
    case Error::fenced_state_epoch:
      return "The state epoch is stale because the share partition was reinitialized.";
    case Error::unknown_topic_or_partition: return "There is no such topic or partition.";
    case Error::topic_authorization_failed:
      return "The client is not authorized to access this topic.";
    case Error::group_authorization_failed:
      return "The client is not authorized to access this group.";
    case Error::cluster_authorization_failed: return "This operation is restricted to brokers.";
    case Error::non_empty_group: return "The group has members.";
    case Error::group_id_not_found: return "The share group does not exist.";
    default: return std::nullopt;
  }
}

// Into a message's error_code and error_message.
template <class Result>
void set_error(Result& result, protocol::Error error) {
  result.error_code = static_cast<std::int16_t>(error);
  result.error_message = text_of(error);
}

}  // namespace muster::share
