#include "admin/operations/failure.hpp"

#include <muster/protocol/errors.hpp>

namespace muster::host {
namespace {

using protocol::Error;

// What people meet most; Kafka's own messages come with the answer where it has one.
std::string_view meaning(Error error) {
  switch (error) {
    case Error::unknown_topic_or_partition: return "the topic or partition does not exist";
    case Error::topic_already_exists: return "the topic already exists";
    case Error::invalid_topic_exception: return "the topic name is invalid";
    case Error::invalid_partitions: return "the number of partitions is invalid";
    case Error::invalid_config: return "the configuration is invalid";
    case Error::group_id_not_found: return "the group does not exist";
    case Error::non_empty_group: return "the group has members";
    case Error::invalid_group_id: return "the group id is invalid";
    case Error::coordinator_load_in_progress: return "the coordinator is still loading";
    case Error::coordinator_not_available: return "the coordinator is not available";
    case Error::not_coordinator: return "another host coordinates this group";
    case Error::not_leader_or_follower: return "another host leads this partition";
    case Error::topic_authorization_failed:
      return "the user is not permitted to do this to the topic";
    case Error::group_authorization_failed:
      return "the user is not permitted to do this to the group";
    case Error::cluster_authorization_failed:
      return "the user is not permitted to do this to the cluster";
    case Error::unsupported_version: return "the host rejected the request";
    case Error::request_timed_out: return "the request timed out";
    case Error::not_controller: return "another host is the controller";
    default: return {};
  }
}

}  // namespace

Failure kafka_failure(const std::string& what, std::int16_t code,
                      std::optional<std::string_view> message) {
  std::string text = what + ": " + error_name(code);
  const auto error = static_cast<Error>(code);
  const std::string theirs(message.value_or(""));
  std::string why = theirs.empty() ? std::string(meaning(error)) : theirs;
  // Kafka's message for a denial mostly repeats the error's name.
  const bool is_denial = error == Error::topic_authorization_failed ||
                         error == Error::group_authorization_failed ||
                         error == Error::cluster_authorization_failed;
  if (is_denial && !theirs.empty()) why = std::string(meaning(error)) + " (" + theirs + ")";
  if (!why.empty()) text += ": " + why;
  return {text, ExitCode::failed, code, theirs};
}

}  // namespace muster::host
