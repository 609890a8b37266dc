#include <upstream/placeholder_search.hpp>

#include <algorithm>
#include <chrono>
#include <future>
#include <span>
#include <utility>

#include <base/durable_file.hpp>
#include <base/first_few.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <upstream/access.hpp>
#include <upstream/placeholder_names.hpp>
#include <upstream/placeholder_sessions.hpp>

namespace muster::upstream {
namespace {

using protocol::Error;

// Calls `start` with a callback, and waits for the callback's argument.
template <class Value, class Start>
client::Result<Value> wait_for_callback(const std::stop_token& stop, Start start) {
  using Outcome = std::expected<Value, client::CallFailure>;
  std::promise<Outcome> promise;
  auto future = promise.get_future();
  start([kept = std::move(promise)](Outcome got) mutable { kept.set_value(std::move(got)); });
  while (!stop.stop_requested()) {
    if (future.wait_for(std::chrono::milliseconds(50)) != std::future_status::ready) continue;
    Outcome outcome = future.get();
    if (!outcome) return client::fail(outcome.error().cause, outcome.error().what);
    return std::move(*outcome);
  }
  return client::fail(client::Cause::unreachable, "the host is stopping");
}

client::Transport blocking_transport(
    const std::stop_token& stop, std::function<void(client::ClusterCall, client::CallDone)> send) {
  return [&stop, send = std::move(send)](
             client::Call head, protocol::Buffer body) -> client::Result<protocol::Buffer> {
    client::ClusterCall call{head.api_key, head.version, head.version,
                             [bytes = std::move(body)](std::int16_t, protocol::Buffer& out) {
                               out.insert(out.end(), bytes.begin(), bytes.end());
                             }};
    const auto response = wait_for_callback<client::CallResponse>(
        stop, [&](client::CallDone done) { send(std::move(call), std::move(done)); });
    if (!response) return std::unexpected(response.error());
    const protocol::Bytes bytes = response->body();
    return protocol::Buffer(bytes.begin(), bytes.end());
  };
}

// The search among the groups that one broker coordinates.
struct CoordinatorSearch {
  void run(const std::function<bool(std::string_view)>& wanted) {
    const auto list =
        client::ask<protocol::ListGroupsResponse>(broker, protocol::ListGroupsRequest{}, 4, peer);
    if (!list) return gap(list.error().what);
    if (list->message.error_code != 0) gap(name(Error{list->message.error_code}));
    std::vector<std::string_view> candidates;
    for (const auto& group : list->message.groups) {
      if (!wanted(group.group_id)) continue;
      if (group.protocol_type == "consumer" && group.group_state != "Empty") {
        candidates.push_back(group.group_id);
      } else {
        result.without.emplace(group.group_id);
      }
    }
    constexpr std::size_t batch_size = 50;  // a group's description can have a megabyte
    for (std::span<const std::string_view> rest = candidates; !rest.empty();) {
      const auto batch = rest.first(std::min(batch_size, rest.size()));
      rest = rest.subspan(batch.size());
      protocol::DescribeGroupsRequest request;
      request.groups.assign(batch.begin(), batch.end());
      const auto reply = client::ask<protocol::DescribeGroupsResponse>(broker, request, 5, peer);
      if (!reply) return gap(reply.error().what);
      for (const auto& group : reply->message.groups) examine(group);
    }
  }

  void examine(const protocol::DescribeGroupsResponse::DescribedGroup& group) {
    if (group.error_code != 0) return refused(group.group_id, Error{group.error_code});
    const auto holder = placeholder_of(group);
    if (!holder) {
      result.without.emplace(group.group_id);
      return;
    }
    const auto& member = group.members.front();
    FoundPlaceholder found{std::string(member.member_id), std::string(*holder),
                           !member.member_metadata.empty()};
    if (holder->empty() && !deployment.empty()) {
      const Error error = try_protocol(group.group_id);
      if (error == Error::fenced_instance_id) {
        found.deployment = deployment;
      } else if (error != Error::inconsistent_group_protocol) {
        return refused(group.group_id, error);
      }
    }
    result.found.emplace(group.group_id, std::move(found));
  }

  // A join under a wrong member id changes nothing, and is fenced only if its protocol fits.
  [[nodiscard]] Error try_protocol(std::string_view group) const {
    const std::string protocol_name = sdk::text(placeholder_protocol_prefix, deployment);
    protocol::JoinGroupRequest request;
    request.group_id = group;
    request.member_id = "muster-probe";
    request.group_instance_id = placeholder_instance;
    request.protocol_type = "consumer";
    request.protocols.push_back({protocol_name, {}});
    constexpr std::int64_t usual_session_ms = 45'000;
    for (const std::int64_t ms : placeholder_sessions_ms(usual_session_ms)) {
      request.session_timeout_ms = static_cast<std::int32_t>(ms);
      const auto reply = client::ask<protocol::JoinGroupResponse>(broker, request, 7, peer);
      const Error error = reply ? Error{reply->message.error_code} : Error::network_exception;
      if (error != Error::invalid_session_timeout) return error;
    }
    return Error::invalid_session_timeout;
  }

  void refused(std::string_view group, Error error) {
    if (error != Error::group_authorization_failed) return gap(name(error));
    result.denied.emplace(group);
  }

  void gap(std::string_view why) { result.gaps.insert(sdk::text(peer, ": ", why)); }

  client::Transport broker;
  std::string peer;
  std::string_view deployment;
  PlaceholderSearch& result;
};

// Empty if the principal may not describe __consumer_offsets.
std::vector<std::int32_t> offsets_leaders(const client::Topology& topology) {
  const auto* const offsets = topology.find("__consumer_offsets");
  if (offsets == nullptr) return {};
  std::vector<std::int32_t> leaders;
  leaders.reserve(offsets->partitions.size());
  for (const auto& partition : offsets->partitions) leaders.push_back(partition.leader);
  return leaders;
}

}  // namespace

client::Result<std::shared_ptr<const client::Topology>> Brokers::refresh() const {
  return wait_for_callback<std::shared_ptr<const client::Topology>>(
      stop, [&](client::Routes::Refreshed done) { routes.refresh(std::move(done)); });
}

client::Transport Brokers::node(std::int32_t id) const {
  return blocking_transport(stop, std::bind_front(call, id));
}

client::Transport Brokers::coordinator(const std::string& group) const {
  return blocking_transport(stop,
                            std::bind_front(&client::Routes::call_coordinator, &routes, group));
}

client::Result<PlaceholderSearch> search_placeholders(
    const Brokers& brokers, std::string_view deployment,
    const std::function<bool(std::string_view group)>& wanted) {
  const auto topology = brokers.refresh();
  if (!topology) return std::unexpected(topology.error());
  const auto& live = (*topology)->brokers;
  const std::vector<std::int32_t> leaders = offsets_leaders(**topology);
  PlaceholderSearch result;
  for (const auto& [node, broker] : live) {
    if (!leaders.empty() && std::ranges::count(leaders, node) == 0) continue;
    CoordinatorSearch{brokers.node(node), sdk::text("broker ", node), deployment, result}.run(
        wanted);
  }
  if (!std::ranges::all_of(leaders, [&](std::int32_t leader) { return live.contains(leader); })) {
    result.gaps.emplace("a partition of __consumer_offsets has no leader");
  }
  // A group that moved between two brokers' turns is in neither list.
  if (const auto after = brokers.refresh(); after && offsets_leaders(**after) != leaders) {
    result.gaps.emplace("the leaders of __consumer_offsets have just changed");
  }
  return result;
}

std::string generated_deployment_name(const std::filesystem::path& data_dir) {
  // A configuration can give the plugin, and so its folder, another name.
  std::vector folders{data_dir / "upstream-offsets"};
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(data_dir, ignored)) {
    folders.push_back(entry.path());
  }
  for (const std::filesystem::path& folder : folders) {
    const auto line = base::read_stored_line(folder / generated_name_file, "");
    if (line && *line && is_deployment_name(**line)) return **line;
  }
  return {};
}

std::string some_names(const std::set<std::string>& names) {
  constexpr std::size_t shown_max = 20;
  return base::first_few(names, shown_max, "'");
}

}  // namespace muster::upstream
