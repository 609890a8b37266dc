#include "responses.hpp"

#include <algorithm>
#include <map>

#include <muster/protocol/apis.hpp>
#include <muster/protocol/echoed_text.hpp>
#include <muster/protocol/messages/delete_share_group_offsets_response.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/txn_offset_commit_response.hpp>
#include <muster/protocol/response_budget.hpp>
#include <upstream/share_offsets.hpp>

#include "unmoved_groups.hpp"

namespace muster::upstream_offsets {

namespace {

using protocol::Error;
using PartitionName = std::pair<std::string_view, std::int32_t>;
using PartitionErrors = std::map<PartitionName, std::int16_t>;

constexpr std::int16_t unavailable = code(Error::coordinator_not_available);

// The client's own rights were checked first, so it is the service principal that lacks one, which
// the gateway reports. The host's own requests are made for an operator, who should see the denial.
bool is_foreign_denial(const Pending& request, std::int16_t error) {
  return request.principal != MUSTER_HOST_PRINCIPAL &&
         (error == code(Error::group_authorization_failed) ||
          error == code(Error::topic_authorization_failed) ||
          error == code(Error::transactional_id_authorization_failed));
}

template <class Topic>
void restore_ids(const Pending& request, std::vector<Topic>& topics) {
  for (std::size_t i = 0; i < topics.size(); ++i) topics[i].topic_id = request.topic_ids.at(i);
}

protocol::OffsetCommitResponse commit_draft(const Pending& request) {
  auto draft = protocol::decode<protocol::OffsetCommitResponse>(request.draft, by_name_version);
  restore_ids(request, draft.value().topics);
  return *std::move(draft);
}

offsets::FetchedGroup fetch_draft(const Pending& request) {
  auto draft = protocol::decode<protocol::OffsetFetchResponse>(request.draft, by_name_version);
  restore_ids(request, draft.value().groups.front().topics);
  return std::move(draft->groups.front());
}

// Calls visit(topic name, partition) for the partitions that went upstream.
void each_undecided(auto& topics, auto&& visit) {
  for (auto& topic : topics) {
    for (auto& partition : topic.partitions) {
      if (partition.error_code == undecided) visit(topic.name, partition);
    }
  }
}

// If a partition is named twice, an error wins over a success.
PartitionErrors errors_of(const auto& topics, auto&& name_of) {
  PartitionErrors errors;
  for (const auto& topic : topics) {
    for (const auto& partition : topic.partitions) {
      std::int16_t& error = errors[{name_of(topic), partition.partition_index}];
      if (error == 0) error = partition.error_code;
    }
  }
  return errors;
}

std::int16_t error_at(const PartitionErrors& errors, const PartitionName& partition) {
  const auto found = errors.find(partition);
  return found == errors.end() ? unavailable : found->second;
}

template <class Response>
PartitionErrors commit_errors(const Pending& request, const Reply& reply,
                              const protocol::OffsetCommitResponse& draft) {
  const auto response = reply.decode<Response>(request.upstream_version);
  if (!response) return {};
  std::map<protocol::Uuid, std::string_view> names;
  for (const auto& topic : draft.topics) names.emplace(topic.topic_id, topic.name);
  return errors_of(response->topics, [&](const auto& topic) {
    return topic.topic_id.is_zero() ? topic.name : names[topic.topic_id];
  });
}

Completed complete_commit(Turn& turn, const Pending& request, const Reply& reply,
                          bool sent_as_member) {
  protocol::OffsetCommitResponse response = commit_draft(request);
  const PartitionErrors errors =
      request.api_key == protocol::OffsetCommitRequest::api_key
          ? commit_errors<protocol::OffsetCommitResponse>(request, reply, response)
          : commit_errors<protocol::TxnOffsetCommitResponse>(request, reply, response);
  Completed out;
  int committed = 0;
  each_undecided(response.topics, [&](std::string_view topic, auto& partition) {
    const std::int16_t error = error_at(errors, {topic, partition.partition_index});
    const bool rejected = sent_as_member && rejects_member(error);
    out.member_rejected |= rejected;
    // With this error the gateway reports a commit that it has not sent.
    const bool unsent = error == code(Error::throttling_quota_exceeded);
    out.outcome_unknown |=
        (is_transient(error) && !unsent) || error == code(Error::unknown_server_error);
    partition.error_code = rejected ? unavailable : for_client(request, error);
    if (error == 0) ++committed;
  });
  turn.plugin.metrics.commits.add(committed);
  out.response = encode_commit_response(response, request.api_key, request.version);
  return out;
}

protocol::Buffer encode_fetch(const Pending& request, offsets::FetchedGroup group) {
  std::vector<offsets::FetchedGroup> groups;
  groups.push_back(std::move(group));
  return encode_message(offsets::fetched(std::move(groups), request.version), request.version);
}

protocol::Buffer fetch_error_response(const Pending& request, std::int16_t error) {
  const offsets::FetchedGroup draft = fetch_draft(request);
  offsets::FetchGroup asked;
  asked.group_id = draft.group_id;
  for (const auto& topic : draft.topics) {
    asked.topics->push_back({topic.name, topic.topic_id, {}});
    for (const auto& partition : topic.partitions) {
      asked.topics->back().partition_indexes.push_back(partition.partition_index);
    }
  }
  // Consumers before 3.9 give up on COORDINATOR_NOT_AVAILABLE in this response.
  if (is_transient(error)) error = code(Error::coordinator_load_in_progress);
  return encode_fetch(request, offsets::fetch_error(asked, error, request.version));
}

protocol::Buffer complete_fetch(Turn& turn, const Pending& request, const Reply& reply) {
  auto response = reply.decode<protocol::OffsetFetchResponse>(by_name_version);
  if (!response || response->groups.size() != 1) return retry_response(request);
  offsets::FetchedGroup& upstream = response->groups.front();
  if (upstream.error_code != 0)
    return error_response(request, for_client(request, upstream.error_code));
  offsets::FetchedGroup result = fetch_draft(request);
  if (request.partitions.empty()) {
    const offsets::Caller caller = turn.caller(request);
    for (offsets::FetchedTopic& topic : upstream.topics) {
      auto visible = offsets::visible_topic(caller, topic.name);
      if (!visible) continue;
      visible->partitions = std::move(topic.partitions);
      result.topics.push_back(*std::move(visible));
    }
    return encode_fetch(request, std::move(result));
  }
  std::map<PartitionName, const offsets::FetchedPartition*> found;
  for (const auto& topic : upstream.topics) {
    for (const auto& one : topic.partitions) found[{topic.name, one.partition_index}] = &one;
  }
  bool is_complete = true;
  protocol::ResponseBudget budget;
  each_undecided(result.topics, [&](std::string_view topic, offsets::FetchedPartition& partition) {
    const offsets::FetchedPartition* given = found[{topic, partition.partition_index}];
    is_complete = is_complete && given != nullptr && !is_foreign_denial(request, given->error_code);
    if (given != nullptr) partition = *given;
    budget.spend(partition.metadata.value_or("").size());
  });
  if (!is_complete) return retry_response(request);
  if (!budget.exhausted()) return encode_fetch(request, std::move(result));
  turn.plugin.host.warn("refused OffsetFetch: ", protocol::ResponseBudget::message);
  return error_response(request, code(Error::invalid_request));
}

protocol::Buffer complete_offset_delete(Turn& turn, const Pending& request, const Reply& reply) {
  const auto upstream = reply.decode<protocol::OffsetDeleteResponse>(request.upstream_version);
  if (!upstream) return retry_response(request);
  // A group that never used its offsets exists only here.
  const bool has_nothing = upstream->error_code == code(Error::group_id_not_found) &&
                           turn.shard.find_group(request.group);
  if (upstream->error_code != 0 && !has_nothing) {
    return error_response(request, for_client(request, upstream->error_code));
  }
  const auto errors = errors_of(upstream->topics, [](const auto& topic) { return topic.name; });
  auto response = protocol::decode<protocol::OffsetDeleteResponse>(request.draft, request.version);
  each_undecided(response.value().topics, [&](std::string_view topic, auto& partition) {
    partition.error_code =
        has_nothing ? std::int16_t{0}
                    : for_client(request, error_at(errors, {topic, partition.partition_index}));
  });
  return encode_message(*response, request.version);
}

protocol::Buffer complete_group_delete(Turn& turn, const Pending& request, const Reply& reply) {
  const auto upstream = reply.decode<protocol::DeleteGroupsResponse>(delete_version);
  if (!upstream || upstream->results.size() != 1) return retry_response(request);
  std::int16_t error = for_client(request, upstream->results.front().error_code);
  const auto owner = turn.shard.find_group(request.group);
  if (owner && owner->has_facet() && (error == 0 || error == code(Error::group_id_not_found))) {
    // If a member has joined meanwhile, the offsets are gone all the same: it joined a new group.
    const std::int16_t here = owner->remove(request.group);
    if (error != 0) error = here;
  }
  if (error == 0) turn.notices.deleted(request.group, turn.out);
  return error_response(request, error);
}

protocol::Buffer complete_describe(Turn& turn, const Pending& request, const Reply& reply) {
  auto upstream = reply.decode<protocol::DescribeGroupsResponse>(describe_version);
  if (!upstream || upstream->groups.size() != 1) return retry_response(request);
  offsets::Described& group = upstream->groups.front();
  // A share group whose start offsets are out of reach is in neither side's classic groups.
  constexpr std::int16_t denial = code(Error::group_authorization_failed);
  const Placeholder* const placeholder = turn.state.find_placeholder(request.group);
  const bool lacks_read = placeholder != nullptr && placeholder->progress.refusal == denial;
  if (group.error_code == denial || (lacks_read && group.group_state == "Dead")) {
    offsets::Described refused =
        offsets::describe_error(request.group, for_client(request, denial));
    refused.error_message =
        lacks_read
            ? "Muster's service principal lacks READ on the group, so its members get nothing."
            : "Muster's service principal lacks DESCRIBE on the group.";
    return encode_message(protocol::DescribeGroupsResponse{.groups = {refused}}, request.version);
  }
  if (group.error_code != 0) return error_response(request, for_client(request, group.error_code));
  return describe_response(turn.caller(request), request, std::move(group));
}

protocol::Buffer complete_list(Turn& turn, const Pending& request, const Reply& reply) {
  auto upstream = reply.decode<protocol::ListGroupsResponse>(request.upstream_version);
  if (!upstream) return retry_response(request);
  if (upstream->error_code != 0)
    return error_response(request, for_client(request, upstream->error_code));
  const auto visible = offsets::may_list(turn.caller(request));
  std::erase_if(upstream->groups, [&](const auto& group) {
    return !visible(group.group_id) || group.group_id.ends_with(upstream::substitute_suffix);
  });
  protocol::Buffer part = request.draft;
  protocol::encode(*upstream, request.version, part);
  if (turn.shard.shard_count() > 1) return part;
  // The host does not call `join` for a single part.
  const sdk::Bytes whole = part;
  return merge_lists(turn.plugin.host, {request.original, request.version, request.node},
                     {&whole, 1});
}

Completed complete_action(Turn& turn, const Pending& request, const Reply& reply,
                          bool sent_as_member) {
  switch (request.action) {
    case Action::commit: return complete_commit(turn, request, reply, sent_as_member);
    case Action::fetch:
    case Action::fetch_for_lag: return {complete_fetch(turn, request, reply)};
    case Action::delete_offsets: return {complete_offset_delete(turn, request, reply)};
    case Action::delete_group: return {complete_group_delete(turn, request, reply)};
    case Action::describe: return {complete_describe(turn, request, reply)};
    case Action::describe_unmoved: return {unmoved_response(turn.caller(request), request, reply)};
    case Action::list: return {complete_list(turn, request, reply)};
    case Action::delete_share_copy:
    case Action::find_topics: break;
  }
  return {retry_response(request)};
}

// Each of these responses starts with its throttle time, except that of OffsetDelete.
void copy_throttle_time(const Pending& request, const Reply& reply, protocol::Buffer& response) {
  namespace api = protocol::api;
  const std::int16_t key = request.api_key;
  if (request.version < 3 && (key == api::offset_commit || key == api::offset_fetch)) return;
  if (request.version < 1 && (key == api::describe_groups || key == api::list_groups)) return;
  const std::size_t at = key == api::offset_delete ? sizeof(std::int16_t) : 0;
  if (std::min(reply.body.size(), response.size()) < at + sizeof(std::int32_t)) return;
  std::copy_n(reply.body.data() + at, sizeof(std::int32_t), response.data() + at);
}

}  // namespace

std::int16_t for_client(const Pending& request, std::int16_t error) {
  // The upstream's coordinator is not the client's, so its moves are none of the client's business.
  if (is_transient(error)) return unavailable;
  if (!is_foreign_denial(request, error)) return error;
  // An application waits for the right to return, but a tool should fail at once.
  const bool waits = request.action == Action::commit || request.action == Action::fetch;
  return code(waits ? Error::coordinator_load_in_progress : Error::unknown_server_error);
}

Completed complete_response(Turn& turn, const Pending& request, const Reply& reply,
                            bool sent_as_member) {
  Completed completed = complete_action(turn, request, reply, sent_as_member);
  copy_throttle_time(request, reply, completed.response);
  return completed;
}

protocol::Buffer error_response(const Pending& request, std::int16_t error) {
  const auto encode = [&](const auto& response) {
    return encode_message(response, request.version);
  };
  switch (request.action) {
    case Action::commit: {
      protocol::OffsetCommitResponse response = commit_draft(request);
      each_undecided(response.topics, [&](auto, auto& partition) { partition.error_code = error; });
      return encode_commit_response(response, request.api_key, request.version);
    }
    case Action::delete_offsets: return encode(protocol::OffsetDeleteResponse{.error_code = error});
    case Action::delete_group:
    case Action::delete_share_copy:
      return encode(protocol::DeleteGroupsResponse{
          .results = {offsets::delete_result(request.group, error)}});
    case Action::describe:
      return encode(protocol::DescribeGroupsResponse{
          .groups = {offsets::describe_error(request.group, error)}});
    case Action::describe_unmoved: return unmoved_error_response(request, error);
    case Action::list: return encode(protocol::ListGroupsResponse{.error_code = error});
    default: return fetch_error_response(request, error);
  }
}

protocol::Buffer retry_response(const Pending& request) {
  return error_response(request, unavailable);
}

protocol::Buffer describe_response(const offsets::Caller& caller, const Pending& request,
                                   offsets::Described group) {
  const auto asked =
      protocol::decode<protocol::DescribeGroupsRequest>(request.original, request.version);
  std::string message;
  group.authorized_operations = offsets::Described{}.authorized_operations;
  offsets::finish_description(caller, asked.value().include_authorized_operations, group, message);
  protocol::DescribeGroupsResponse response;
  response.groups.push_back(std::move(group));
  return encode_message(response, request.version);
}

protocol::Buffer delete_here(const Turn& turn, const Pending& request) {
  const auto owner = turn.shard.find_group(request.group);
  return error_response(request, owner && owner->has_facet() ? owner->remove(request.group)
                                                             : code(Error::group_id_not_found));
}

std::optional<protocol::Buffer> refusal_of_share_deletion(const Pending& request,
                                                          const Reply& reply) {
  const auto response = reply.decode<protocol::DeleteShareGroupOffsetsResponse>(0);
  // A plugin that does not serve the API has no copy either.
  if (reply.error == code(Error::network_exception)) return std::nullopt;
  if (!response) return retry_response(request);
  const std::int16_t error = response->error_code;
  if (error == 0 || error == code(Error::unsupported_version)) return std::nullopt;
  auto result = offsets::delete_result(request.group, is_transient(error) ? unavailable : error);
  result.error_message = response->error_message;
  return encode_message(protocol::DeleteGroupsResponse{.results = {result}}, request.version);
}

bool lacks_all_topics(const Reply& reply) {
  const auto response = reply.decode<protocol::MetadataResponse>(metadata_version);
  // A topic that is hidden from the service principal never reaches the metadata either.
  return response && std::ranges::all_of(response->topics, [](const auto& topic) {
           return topic.error_code == code(Error::unknown_topic_id) ||
                  topic.error_code == code(Error::topic_authorization_failed);
         });
}

protocol::Buffer merge_lists(const sdk::Host& host, const ListQuery& query,
                             std::span<const sdk::Bytes> parts) {
  using Response = protocol::ListGroupsResponse;
  std::map<std::string_view, Response::ListedGroup> merged;
  std::vector<Response::ListedGroup> owned;
  for (const sdk::Bytes part : parts) {
    protocol::Reader in{part};
    Response here;
    Response upstream;
    here.read(in, query.version);
    if (in.remaining() != 0) upstream.read(in, query.version);
    if (!in.ok()) throw sdk::Failure(MUSTER_INTERNAL, "cannot decode a partial response");
    if (here.error_code != 0) return {part.begin(), part.end()};
    owned.insert(owned.end(), here.groups.begin(), here.groups.end());
    for (const auto& group : upstream.groups) merged.emplace(group.group_id, group);
  }
  // The placeholder of an id that is not UTF-8 has another name.
  for (const auto& group : owned) {
    const std::string echo = protocol::echoed_text(group.group_id);
    if (echo != group.group_id) merged.erase(echo);
  }
  for (const auto& group : owned) {
    // Clients ask every node and drop duplicates, so a group without a coordinator is on all.
    const std::int32_t node =
        query.node == MUSTER_NO_NODE ? MUSTER_NO_NODE : host.coordinator(group.group_id);
    if (node == MUSTER_NO_NODE || node == query.node || merged.contains(group.group_id)) {
      merged[group.group_id] = group;
    }
  }
  const offsets::ListFilter filter{
      protocol::decode<protocol::ListGroupsRequest>(query.body, query.version).value()};
  Response whole;
  for (const auto& [id, group] : merged) {
    if (filter.passes(group.group_type, group.group_state)) whole.groups.push_back(group);
  }
  return encode_message(whole, query.version);
}

}  // namespace muster::upstream_offsets
