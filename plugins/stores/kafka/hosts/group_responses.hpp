// Reading the responses of the coordinator of the hosts' group.
#pragma once

#include <client/cluster_call.hpp>
#include <muster/protocol/error_name.hpp>
#include <muster/protocol/errors.hpp>

namespace muster::kafka_store {

inline constexpr std::chrono::milliseconds group_retry_pause{100};
inline constexpr std::string_view coordinator_peer = "the coordinator";

inline bool coordinator_is_elsewhere(protocol::Error error) {
  return error == protocol::Error::not_coordinator ||
         error == protocol::Error::coordinator_not_available;
}

inline std::string explain_group_error(protocol::Error error,
                                       std::chrono::milliseconds session = {}) {
  using enum protocol::Error;
  std::string text = protocol::error_name(protocol::code(error));
  switch (error) {
    case group_authorization_failed: return text + ": the service principal needs READ on it";
    case inconsistent_group_protocol:
      return text + ": its members are not Muster hosts of a compatible release";
    case invalid_session_timeout:
      return text + ": the brokers' group.min.session.timeout.ms and group.max.session.timeout.ms" +
             " must allow " + std::to_string(session.count()) + " ms";
    case group_max_size_reached: return text + ": raise the brokers' group.max.size";
    default: return text;
  }
}

}  // namespace muster::kafka_store
