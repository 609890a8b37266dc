#include "net/old_command.hpp"

#include "config/old_releases.hpp"
#include "net/small_message.hpp"

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/describe_assignor_response.hpp>
#include <muster/protocol/messages/describe_hosts_response.hpp>
#include <muster/protocol/messages/inspect_groups_response.hpp>
#include <muster/protocol/messages/move_group_response.hpp>
#include <muster/protocol/messages/rebalance_group_response.hpp>
#include <muster/protocol/messages/reload_response.hpp>
#include <muster/protocol/messages/steer_group_response.hpp>

namespace muster::host {

std::optional<Buffer> refuse_old_command(const muster_request& request, std::string_view release) {
  const std::string why =
      "this command is " + too_old_text(release) + "; use the command of the host's release";
  std::optional<Buffer> body;
  const auto refuse_if_asked = [&]<class Response>(Response response) {
    if (request.api_key != Response::api_key) return;
    response.error_code = code(protocol::Error::invalid_request);
    response.error_message = why;
    body = encode_message(response, request.version);
  };
  refuse_if_asked(protocol::DescribeAssignorResponse{});
  refuse_if_asked(protocol::DescribeHostsResponse{});
  refuse_if_asked(protocol::MoveGroupResponse{});
  refuse_if_asked(protocol::RebalanceGroupResponse{});
  refuse_if_asked(protocol::ReloadResponse{});
  refuse_if_asked(protocol::SteerGroupResponse{});
  refuse_if_asked(protocol::InspectGroupsResponse{});
  return body;
}

}  // namespace muster::host
