#include "upstream_fixture.hpp"

#include <algorithm>

#include <muster/protocol/messages/consumer_group_describe_response.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/consumer_protocol_subscription.hpp>
#include <muster/protocol/messages/delete_groups_response.hpp>
#include <muster/protocol/messages/delete_share_group_offsets_response.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/leave_group_request.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/offset_delete_response.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <muster/protocol/messages/steer_group_request.hpp>
#include <muster/protocol/messages/steer_group_response.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>
#include <muster/protocol/messages/txn_offset_commit_response.hpp>

namespace muster::upstream_offsets {

namespace {

template <class Request>
Request request_of(const testing::Call& call) {
  return protocol::decode<Request>(call.body, call.version).value();
}

Buffer reply_to(const testing::Call& call, const auto& response) {
  Buffer body;
  protocol::encode(response, call.version, body);
  return body;
}

protocol::Uuid id_of_topic(std::string_view name) {
  return topic_id(name == "orders" ? 1 : name == "payments" ? 2 : 3);
}

template <class Response>
Errors partition_errors(const Buffer& body, std::int16_t version) {
  const Decoded<Response> response{body, version};
  Errors errors;
  for (const auto& topic : response->topics) {
    for (const auto& one : topic.partitions) errors.push_back(static_cast<Error>(one.error_code));
  }
  return errors;
}

}  // namespace

Error ModelCoordinator::check(std::string_view group, std::string_view member,
                              std::int32_t generation) {
  const auto found = groups.find(group);
  if (found == groups.end() || found->second.member.empty()) return Error::unknown_member_id;
  if (found->second.member != member) return Error::fenced_instance_id;
  return found->second.generation == generation ? Error::none : Error::illegal_generation;
}

template <class Response, class Request>
Buffer ModelCoordinator::commit(const testing::Call& call) {
  constexpr bool is_transactional = std::is_same_v<Request, protocol::TxnOffsetCommitRequest>;
  const auto request = request_of<Request>(call);
  Group& group = groups[std::string{request.group_id}];
  const bool as_member = !request.member_id.empty();
  Error error = commit_error;
  if (error == Error::none && as_member) {
    EXPECT_EQ(request.group_instance_id, "muster");
    error = check(request.group_id, request.member_id, request.generation_id_or_member_epoch);
  } else if (!as_member && !is_transactional &&
             (!group.member.empty() || group.has_direct_members)) {
    error = Error::unknown_member_id;
  }
  if (error == Error::none && as_member && !group.is_synced) error = Error::rebalance_in_progress;
  Response response;
  for (const auto& topic : request.topics) {
    response.topics.push_back({topic.name, topic.topic_id, {}});
    const std::string name =
        topic.name.empty() ? topics.at(topic.topic_id) : std::string{topic.name};
    for (const auto& one : topic.partitions) {
      response.topics.back().partitions.push_back({one.partition_index, code(error)});
      if (error != Error::none) continue;
      group.offsets[{name, one.partition_index}] = one.committed_offset;
      if (on_commit) on_commit({name, one.partition_index}, one.committed_offset, as_member);
    }
  }
  return reply_to(call, response);
}

Buffer ModelCoordinator::join(const testing::Call& call) {
  const auto request = request_of<protocol::JoinGroupRequest>(call);
  EXPECT_EQ(request.group_instance_id, "muster");
  EXPECT_EQ(request.protocol_type, "consumer");
  const protocol::Bytes metadata = request.protocols.at(0).metadata;
  EXPECT_FALSE(protocol::decode_value<protocol::ConsumerProtocolSubscription>(metadata))
      << "a consumer group would admit this member";
  Group& group = groups[std::string{request.group_id}];
  protocol::JoinGroupResponse response;
  if (group.has_direct_members && group.type == "consumer") {
    response.error_code = code(Error::unknown_server_error);
    return reply_to(call, response);
  }
  if (group.has_direct_members || group.type == "share" ||
      (!group.member.empty() && group.protocol != request.protocols.at(0).name)) {
    response.error_code = code(Error::inconsistent_group_protocol);
    return reply_to(call, response);
  }
  if (!request.member_id.empty()) {
    response.error_code = code(check(request.group_id, request.member_id, group.generation));
    if (response.error_code != 0) return reply_to(call, response);
  }
  if (group.member.empty() || !request.member_id.empty() || !group.is_synced) {
    ++group.generation;
    group.is_synced = false;
    group.subscription.reset();
    if (!metadata.empty()) {
      const auto topics_read =
          protocol::decode<protocol::ConsumerProtocolSubscription>(metadata.subspan(2), 0)
              .value()
              .topics;
      group.subscription.emplace(topics_read.begin(), topics_read.end());
    }
  }
  if (request.member_id.empty()) group.member = "muster-" + std::to_string(++members_);
  group.protocol = request.protocols.at(0).name;
  response.member_id = group.member;
  response.generation_id = group.generation;
  return reply_to(call, response);
}

Buffer ModelCoordinator::sync(const testing::Call& call) {
  const auto request = request_of<protocol::SyncGroupRequest>(call);
  const Error error = check(request.group_id, request.member_id, request.generation_id);
  if (error != Error::none)
    return reply_to(call, protocol::SyncGroupResponse{.error_code = code(error)});
  Group& group = groups[std::string{request.group_id}];
  if (!std::exchange(group.is_synced, true)) {
    const protocol::Bytes given = request.assignments.at(0).assignment;
    group.assignment.assign(given.begin(), given.end());
  }
  return reply_to(call, protocol::SyncGroupResponse{.assignment = group.assignment});
}

template <class Response, class Request>
Buffer ModelCoordinator::describe(const testing::Call& call, std::string_view type) {
  Response response;
  auto& out = response.groups.emplace_back();
  out.group_id = request_of<Request>(call).group_ids.at(0);
  const auto found = groups.find(out.group_id);
  if (found == groups.end() || found->second.type != type) {
    out.error_code =
        code(has_only_classic_groups ? Error::unsupported_version : Error::group_id_not_found);
  } else if (found->second.has_direct_members) {
    if (request_of<Request>(call).include_authorized_operations) out.authorized_operations = 8;
    out.group_state = "Stable";
    auto& member = out.members.emplace_back();
    if constexpr (requires { out.topology; }) {
      out.topology.emplace().subtopologies.emplace().push_back(
          {.source_topics = {"orders"}, .state_changelog_topics = {{"payments"}}});
    } else {
      member.assignment.topic_partitions = {{{}, "orders", {0}}, {{}, "payments", {0}}};
    }
  }
  return reply_to(call, response);
}

Buffer ModelCoordinator::describe_share_offsets(const testing::Call& call) {
  protocol::DescribeShareGroupOffsetsResponse response;
  auto& out = response.groups.emplace_back();
  out.group_id = request_of<protocol::DescribeShareGroupOffsetsRequest>(call).groups.at(0).group_id;
  if (has_only_classic_groups) {
    out.error_code = code(Error::unsupported_version);
  } else {
    out.topics = {{"orders", topic_id(1), {{0, 7}}}, {"payments", topic_id(2), {{0, 8}}}};
  }
  return reply_to(call, response);
}

Buffer ModelCoordinator::leave(const testing::Call& call) {
  const auto request = request_of<protocol::LeaveGroupRequest>(call);
  const auto& who = request.members.at(0);
  Group& group = groups[std::string{request.group_id}];
  // Without a member id, Kafka removes whichever member has the instance id.
  const Error error = check(request.group_id, who.member_id.empty() ? group.member : who.member_id,
                            group.generation);
  if (error == Error::none) {
    group.member.clear();
    group.is_synced = false;
  }
  return reply_to(call, protocol::LeaveGroupResponse{
                            .members = {{who.member_id, who.group_instance_id, code(error)}}});
}

Buffer ModelCoordinator::fetch(const testing::Call& call) {
  const auto request = request_of<protocol::OffsetFetchRequest>(call);
  const auto& asked = request.groups.at(0);
  const auto found = groups.find(asked.group_id);
  const Group group = found == groups.end() ? Group{} : found->second;
  protocol::OffsetFetchResponse response;
  response.groups.push_back({asked.group_id, {}, 0});
  const auto add = [&](std::string_view topic, std::int32_t index) {
    auto& out = response.groups.back().topics;
    if (out.empty() || out.back().name != topic) out.push_back({topic, {}, {}});
    const Partition partition{topic, index};
    const bool is_unstable = request.require_stable && group.unstable.contains(partition);
    const bool has_offset = !is_unstable && group.offsets.contains(partition);
    out.back().partitions.push_back(
        {index, has_offset ? group.offsets.at(partition) : -1, -1, "",
         code(is_unstable ? Error::unstable_offset_commit : Error::none)});
  };
  if (!asked.topics) {
    for (const auto& [partition, offset] : group.offsets) add(partition.first, partition.second);
    return reply_to(call, response);
  }
  for (const auto& topic : *asked.topics) {
    for (const std::int32_t index : topic.partition_indexes) add(topic.name, index);
  }
  return reply_to(call, response);
}

Buffer ModelCoordinator::administer(const testing::Call& call) {
  const auto refusal = [&](std::string_view id) {
    const auto found = groups.find(id);
    if (found == groups.end()) return Error::group_id_not_found;
    const bool is_empty = found->second.member.empty() && !found->second.has_direct_members;
    return is_empty ? Error::none : Error::non_empty_group;
  };
  const auto state = [&](std::string_view id) {
    if (refusal(id) == Error::group_id_not_found) return "Dead";
    return refusal(id) == Error::none ? "Empty" : "Stable";
  };
  if (call.api_key == protocol::DeleteGroupsRequest::api_key) {
    const std::string id{request_of<protocol::DeleteGroupsRequest>(call).groups_names.at(0)};
    const Error error = refusal(id);
    if (error == Error::none) groups.erase(id);
    return reply_to(call, protocol::DeleteGroupsResponse{
                              .results = {{.group_id = id, .error_code = code(error)}}});
  }
  if (call.api_key == protocol::DescribeGroupsRequest::api_key) {
    const std::string_view id = request_of<protocol::DescribeGroupsRequest>(call).groups.at(0);
    const bool is_classic = !groups.contains(id) || groups.find(id)->second.type == "classic";
    protocol::DescribeGroupsResponse response{
        .groups = {{.group_id = id, .group_state = is_classic ? state(id) : "Dead"}}};
    if (const auto found = groups.find(id);
        found != groups.end() && !found->second.member.empty()) {
      response.groups.front().protocol_data = found->second.protocol;
      response.groups.front().members = {{found->second.member, "muster"}};
    }
    return reply_to(call, response);
  }
  if (call.api_key == protocol::ListGroupsRequest::api_key) {
    EXPECT_THAT(request_of<protocol::ListGroupsRequest>(call).states_filter, ::testing::IsEmpty());
    protocol::ListGroupsResponse response;
    for (const auto& [id, group] : groups) {
      response.groups.push_back({id, "consumer", state(id), "classic"});
    }
    return reply_to(call, response);
  }
  const auto request = request_of<protocol::OffsetDeleteRequest>(call);
  protocol::OffsetDeleteResponse response;
  if (!groups.contains(request.group_id)) {
    response.error_code = code(Error::group_id_not_found);
    return reply_to(call, response);
  }
  Group& group = groups[std::string{request.group_id}];
  for (const auto& topic : request.topics) {
    response.topics.push_back({topic.name, {}});
    const bool is_read =
        refusal(request.group_id) != Error::none &&
        (!group.subscription || group.subscription->contains(std::string{topic.name}));
    for (const auto& one : topic.partitions) {
      if (!is_read) group.offsets.erase({std::string{topic.name}, one.partition_index});
      response.topics.back().partitions.push_back(
          {one.partition_index, code(is_read ? Error::group_subscribed_to_topic : Error::none)});
    }
  }
  return reply_to(call, response);
}

Buffer ModelCoordinator::serve(const testing::Call& call) {
  switch (call.api_key) {
    case protocol::OffsetCommitRequest::api_key:
      EXPECT_EQ(call.version, 8);
      return commit<protocol::OffsetCommitResponse, protocol::OffsetCommitRequest>(call);
    case protocol::TxnOffsetCommitRequest::api_key:
      return commit<protocol::TxnOffsetCommitResponse, protocol::TxnOffsetCommitRequest>(call);
    case protocol::OffsetFetchRequest::api_key: EXPECT_EQ(call.version, 8); return fetch(call);
    case protocol::JoinGroupRequest::api_key: return join(call);
    case protocol::LeaveGroupRequest::api_key: return leave(call);
    case protocol::SyncGroupRequest::api_key: return sync(call);
    case protocol::ConsumerGroupDescribeRequest::api_key:
      return describe<protocol::ConsumerGroupDescribeResponse,
                      protocol::ConsumerGroupDescribeRequest>(call, "consumer");
    case protocol::ShareGroupDescribeRequest::api_key:
      return describe<protocol::ShareGroupDescribeResponse, protocol::ShareGroupDescribeRequest>(
          call, "share");
    case protocol::StreamsGroupDescribeRequest::api_key:
      return describe<protocol::StreamsGroupDescribeResponse,
                      protocol::StreamsGroupDescribeRequest>(call, "streams");
    case protocol::DescribeShareGroupOffsetsRequest::api_key: return describe_share_offsets(call);
    case protocol::HeartbeatRequest::api_key: {
      const auto request = request_of<protocol::HeartbeatRequest>(call);
      const Error error = check(request.group_id, request.member_id, request.generation_id);
      return reply_to(call, protocol::HeartbeatResponse{.error_code = code(error)});
    }
    case protocol::ConsumerGroupHeartbeatRequest::api_key:
      return reply_to(call, protocol::ConsumerGroupHeartbeatResponse{});
    case protocol::MetadataRequest::api_key: {
      const auto request = request_of<protocol::MetadataRequest>(call);
      protocol::MetadataResponse response;
      for (const auto& topic : request.topics.value()) {
        const Error error = topics.contains(topic.topic_id) ? Error::none : Error::unknown_topic_id;
        response.topics.push_back({.error_code = code(error), .topic_id = topic.topic_id});
      }
      return reply_to(call, response);
    }
    default: return administer(call);
  }
}

UpstreamFixture::UpstreamFixture(testing::Door door, const muster_selection_v1* selection)
    : ProtocolRig(testing::plugin_behind(door), "upstream-offsets") {
  metadata.put("orders", {.partitions = 3, .id = 1});
  metadata.put("payments", {.partitions = 2, .id = 2});
  upstream.topics = {{topic_id(1), "orders"}, {topic_id(2), "payments"}};
  options.set("upstream.offsets.name", "test");
  owner.remove_writes.push_back({.emitter = "", .key = {0, 3, 0, 1, 'g'}, .value = std::nullopt});
  own("g", owner);
  static const auto other_service = host.table()->get_service;
  static const void* selection_service = nullptr;
  selection_service = selection;
  const_cast<muster_host*>(host.table())->get_service = [](void* self, muster_str id) {
    const bool selects = std::string_view{id.data, id.size} == MUSTER_SERVICE_SELECTION;
    return selects ? selection_service : other_service(self, id);
  };
  open();
}

UpstreamFixture::~UpstreamFixture() = default;

void UpstreamFixture::absorb(const testing::Outcome& outcome) {
  if (outcome.code != MUSTER_OK) throw std::logic_error("a callback failed: " + outcome.error);
  for (const testing::Park& park : outcome.parks) {
    parked[park.token] = host.now_ms + park.deadline_ms;
  }
  for (const testing::Completion& done : outcome.completions) {
    EXPECT_EQ(parked.erase(done.token), 1U);
    responses[done.token] = done.body;
  }
  for (const testing::Call& call : outcome.calls) {
    // The share plugin deletes the upstream's copy of its group.
    if (call.api_key == protocol::DeleteShareGroupOffsetsResponse::api_key && !call.to_broker) {
      flights.push_back({call, reply_to(call, protocol::DeleteShareGroupOffsetsResponse{})});
      continue;
    }
    const bool is_notice = call.api_key == protocol::SteerGroupRequest::api_key;
    const bool is_probe = call.api_key == protocol::ConsumerGroupHeartbeatRequest::api_key;
    EXPECT_TRUE(is_probe || call.to_broker == !is_notice);
    if (!is_notice) {
      flights.push_back({call, std::nullopt});
    } else if (request_of<protocol::SteerGroupRequest>(call).action == 0) {
      flights.push_back({call, reply_to(call, protocol::SteerGroupResponse{.state = steering})});
    }
  }
}

std::uint64_t UpstreamFixture::send(RequestSpec spec) {
  spec.id = asked_.size() + 1;
  asked_[spec.id] = {spec.api_key, spec.version};
  if (spec.key.empty()) {
    EXPECT_EQ(route(spec).parts.size(), 1U);
  }
  const testing::Outcome outcome = decide(spec);
  absorb(outcome);
  if (outcome.response) responses[spec.id] = *outcome.response;
  return spec.id;
}

protocol::OffsetCommitRequest commit_request(std::string_view group,
                                             const std::vector<Partition>& partitions,
                                             std::int64_t offset) {
  protocol::OffsetCommitRequest request;
  request.group_id = group;
  for (const auto& [topic, index] : partitions) {
    request.topics.push_back({topic, id_of_topic(topic), {{index, offset}}});
  }
  return request;
}

protocol::OffsetFetchRequest fetch_request(std::string_view group,
                                           const std::vector<Partition>& partitions) {
  protocol::OffsetFetchRequest request;
  request.group_id = request.groups.emplace_back().group_id = group;
  request.require_stable = true;
  for (const auto& [topic, index] : partitions) {
    request.topics->push_back({topic, {index}});
    request.groups.back().topics->push_back({topic, id_of_topic(topic), {index}});
  }
  if (partitions.empty()) request.groups.back().topics.reset();
  return request;
}

std::uint64_t UpstreamFixture::commit(const Partition& partition, std::int64_t offset,
                                      std::string_view group) {
  return send(spec_of(commit_request(group, {partition}, offset), 9));
}

std::uint64_t UpstreamFixture::transact(const Partition& partition, std::int64_t offset,
                                        std::int16_t version) {
  protocol::TxnOffsetCommitRequest request{"tx", "g", 7, 2, 4, "member"};
  request.topics.push_back(
      {partition.first, id_of_topic(partition.first), {{partition.second, offset}}});
  return send(spec_of(request, version));
}

std::uint64_t UpstreamFixture::fetch(const Partition& partition, std::string_view group) {
  return send(spec_of(fetch_request(group, {partition}), 9));
}

Error UpstreamFixture::may_join(const std::string& group) {
  std::int16_t error = 0;
  absorb(check_join(group, error));
  return static_cast<Error>(error);
}

Errors UpstreamFixture::commit_errors(std::uint64_t id) {
  const auto [api, version] = asked_.at(id);
  return api == protocol::OffsetCommitRequest::api_key
             ? partition_errors<protocol::OffsetCommitResponse>(responses.at(id), version)
             : partition_errors<protocol::TxnOffsetCommitResponse>(responses.at(id), version);
}

std::pair<std::int64_t, Error> UpstreamFixture::fetched(std::uint64_t id) {
  const Decoded<protocol::OffsetFetchResponse> response{responses.at(id), asked_.at(id).second};
  const auto& group = response->groups.at(0);
  if (group.error_code != 0) return {-1, static_cast<Error>(group.error_code)};
  const auto& partition = group.topics.at(0).partitions.at(0);
  return {partition.committed_offset, static_cast<Error>(partition.error_code)};
}

void UpstreamFixture::execute(Flights::iterator flight) {
  if (!flight->reply) flight->reply = upstream.serve(flight->call);
}

void UpstreamFixture::deliver(const Flight& flight, Error error) {
  const Buffer body = error == Error::none ? flight.reply.value() : Buffer{};
  const muster_bytes part = testing::to_bytes(body);
  absorb(on_reply(flight.call.token, {sizeof(muster_reply), code(error), &part,
                                      body.empty() ? 0U : 1U, nullptr, nullptr, nullptr}));
}

void UpstreamFixture::reply(Flights::iterator flight) {
  execute(flight);
  if (flight->is_awaited) deliver(*flight, Error::none);
  flights.erase(flight);
}

void UpstreamFixture::time_out(Flights::iterator flight) {
  if (std::exchange(flight->is_awaited, false)) deliver(*flight, Error::request_timed_out);
}

void UpstreamFixture::fail(Flights::iterator flight, Error error) {
  deliver(*flight, error);
  flights.erase(flight);
}

UpstreamFixture::Flights::iterator UpstreamFixture::first_awaited() {
  return std::ranges::find(flights, true, &Flight::is_awaited);
}

void UpstreamFixture::settle() {
  while (first_awaited() != flights.end()) reply(first_awaited());
}

void UpstreamFixture::pass(std::int64_t ms) {
  for (const testing::Outcome& outcome : advance(ms)) absorb(outcome);
  for (const auto& [token, deadline_ms] : std::map{parked}) {
    if (deadline_ms <= host.now_ms && parked.contains(token)) absorb(on_expired(token));
  }
}

void UpstreamFixture::run_for(std::int64_t seconds) {
  for (; seconds > 0; --seconds) {
    pass(1000);
    settle();
  }
}

void UpstreamFixture::restart() {
  for (Flight& flight : flights) flight.is_awaited = false;
  parked.clear();
  reload();
  absorb(loaded);
}

void UpstreamFixture::make_ready() {
  const std::uint64_t id = commit(orders0, 1);
  settle();
  EXPECT_EQ(commit_errors(id), Errors{Error::none});
}

Apis UpstreamFixture::awaited() const {
  const std::map<std::int16_t, std::string> names{{3, "metadata"},
                                                  {8, "commit"},
                                                  {9, "fetch"},
                                                  {11, "join"},
                                                  {12, "heartbeat"},
                                                  {13, "leave"},
                                                  {14, "sync"},
                                                  {15, "describe"},
                                                  {16, "list"},
                                                  {28, "transact"},
                                                  {42, "delete"},
                                                  {47, "delete offsets"},
                                                  {69, "describe consumers"},
                                                  {77, "describe shares"}};
  Apis apis;
  for (const Flight& flight : flights) {
    if (flight.is_awaited) apis.push_back(names.at(flight.call.api_key));
  }
  return apis;
}

}  // namespace muster::upstream_offsets
