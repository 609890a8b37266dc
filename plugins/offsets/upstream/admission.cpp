#include "admission.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <muster/protocol/echoed_text.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>

#include "commit_check.hpp"
#include "moves/sides.hpp"
#include "responses.hpp"
#include "waiting_members.hpp"

namespace muster::upstream_offsets {

namespace {

using Immediate = std::optional<protocol::Buffer>;

// The first version of TxnOffsetCommit that can name the placeholder.
constexpr std::int16_t first_transactional_with_member = 3;

class Admission {
 public:
  Admission(Turn& turn, const Arrival& arrival, Pending& request)
      : turn_(turn), arrival_(arrival), request_(request), caller_(turn.caller(request)) {}

  Immediate commit();
  Immediate transactional_commit();
  Immediate fetch();
  Immediate delete_offsets();
  Immediate delete_group();
  Immediate describe();
  template <class Message>
  Immediate describe_unmoved();
  Immediate list();

 private:
  template <class Message>
  Message decode() const {
    auto message = protocol::decode<Message>(arrival_.body, request_.version);
    if (!message) throw Malformed{};
    return *std::move(message);
  }
  template <class Message>
  Immediate respond(const Message& message) const {
    return encode_message(message, request_.version);
  }
  template <class Message>
  Immediate forward(Action action, const Message& message, std::int16_t version) {
    request_.action = action;
    request_.upstream_version = version;
    request_.upstream_body = encode_message(message, version);
    return std::nullopt;
  }
  template <class Message>
  Immediate check_commit(protocol::OffsetCommitRequest& message, Message upstream,
                         std::int16_t version);
  void add_partition(std::string_view topic, std::int32_t partition);
  void check_published(std::string_view topic);
  void keep_original() { request_.original.assign(arrival_.body.begin(), arrival_.body.end()); }

  Turn& turn_;
  const Arrival& arrival_;
  Pending& request_;
  offsets::Caller caller_;
};

// Routing gives each group of a request its own part.
template <class Item>
Item only(std::vector<Item> items) {
  if (items.size() != 1) throw sdk::Failure(MUSTER_INTERNAL, "expected exactly one group");
  return std::move(items.front());
}

void Admission::add_partition(std::string_view topic, std::int32_t partition) {
  request_.partitions.push_back(std::hash<std::string_view>{}(topic) +
                                static_cast<std::uint32_t>(partition));
}

// The upstream must know that the group reads a topic before a member uses the topic's offsets.
void Admission::check_published(std::string_view topic) {
  const Placeholder* placeholder = turn_.state.find_placeholder(request_.group);
  if (placeholder == nullptr) return;
  const Topics& published = *placeholder->topics;
  // Without topics nothing expires. That can last, so not every commit may cause a search.
  const bool is_fetch = request_.api_key == protocol::OffsetFetchRequest::api_key;
  if (published.empty() ? !is_fetch : published.contains(topic)) return;
  const auto owner = turn_.shard.find_group(request_.group);
  request_.may_change_topics |=
      owner && owner->has_facet() && owner->subscribes(request_.group, topic);
}

// `upstream` gets the accepted partitions. It names no member until it is sent.
template <class Message>
Immediate Admission::check_commit(protocol::OffsetCommitRequest& message, Message upstream,
                                  std::int16_t version) {
  offsets::CommitCheck check{caller_, {}, message};
  check.guard(turn_.notices.resets);
  const offsets::CommitCheck::RequestTopic* current = nullptr;
  for (const offsets::CommitCheck::Wanted& wanted : check.wanted()) {
    if (wanted.error != 0) continue;
    if (current == nullptr || wanted.topic != current) {
      current = wanted.topic;
      upstream.topics.push_back({current->name, current->topic_id, {}});
    }
    const auto& from = *wanted.partition;
    upstream.topics.back().partitions.push_back({from.partition_index, from.committed_offset,
                                                 from.committed_leader_epoch,
                                                 from.committed_metadata});
    add_partition(current->name, from.partition_index);
  }
  if (check.accepts_without_member() && !arrival_.is_from_tool) {
    turn_.notices.committed_without_member(message.group_id, caller_, turn_.out);
  }
  const protocol::OffsetCommitResponse draft = std::move(check).response(undecided);
  if (upstream.topics.empty()) {
    return encode_commit_response(draft, request_.api_key, request_.version);
  }
  request_.group = upstream.group_id = message.group_id;
  for (const auto& topic : upstream.topics) check_published(topic.name);
  request_.needs_placeholder = has_members(turn_.shard, message.group_id);
  request_.draft = encode_message(draft, by_name_version);
  for (const auto& topic : draft.topics) request_.topic_ids.push_back(topic.topic_id);
  return forward(Action::commit, upstream, version);
}

Immediate Admission::commit() {
  auto message = decode<protocol::OffsetCommitRequest>();
  return check_commit(message, protocol::OffsetCommitRequest{}, by_name_version);
}

Immediate Admission::transactional_commit() {
  const auto given = decode<protocol::TxnOffsetCommitRequest>();
  protocol::OffsetCommitRequest message = plain_commit(given);
  const auto refuse = [&](protocol::Error error) {
    return encode_commit_response(offsets::commit_error(message, code(error)), request_.api_key,
                                  request_.version);
  };
  if (!caller_.may(sdk::Operation::write, sdk::Resource::transactional_id,
                   given.transactional_id)) {
    return refuse(protocol::Error::transactional_id_authorization_failed);
  }
  protocol::TxnOffsetCommitRequest upstream;
  upstream.transactional_id = given.transactional_id;
  upstream.producer_id = given.producer_id;
  upstream.producer_epoch = given.producer_epoch;
  // The version is kept, because from version 5 the request also adds to the transaction.
  return check_commit(message, upstream,
                      std::max(request_.version, first_transactional_with_member));
}

Immediate Admission::fetch() {
  auto message = decode<protocol::OffsetFetchRequest>();
  offsets::FetchGroup group = only(offsets::groups_of(message, request_.version));
  const auto respond_with = [&](const offsets::FetchedGroup& result) {
    return respond(offsets::fetched({result}, request_.version));
  };
  if (group.member_epoch == waiting_epoch) {
    group.member_id.reset();
    group.member_epoch = -1;
  }
  const std::int16_t error = offsets::check_fetch(caller_, group);
  if (error != 0 && error != code(protocol::Error::group_id_not_found)) {
    return respond_with(offsets::fetch_error(group, error, request_.version));
  }
  request_.group = group.group_id;
  offsets::FetchedGroup draft{group.group_id, {}, 0};
  std::map<std::string_view, std::set<std::int32_t>> wanted;
  if (group.topics) {
    draft.topics = offsets::fetch_named(caller_, *group.topics, [&](const auto& topic) {
      if (error != 0 || topic.partition_indexes.empty()) return offsets::no_offsets(topic, 0);
      if (!arrival_.is_from_tool) turn_.notices.resets.fetched(group.group_id, topic);
      wanted[topic.name].insert(topic.partition_indexes.begin(), topic.partition_indexes.end());
      return offsets::no_offsets(topic, undecided);
    });
  }
  request_.draft = encode_message(offsets::fetched({draft}, by_name_version), by_name_version);
  protocol::MetadataRequest lookup;
  lookup.allow_auto_topic_creation = false;
  lookup.topics.emplace();
  for (const auto& topic : draft.topics) {
    request_.topic_ids.push_back(topic.topic_id);
    if (topic.name.empty() && !topic.topic_id.is_zero()) {
      lookup.topics->push_back({topic.topic_id, std::nullopt});
    }
  }
  // UNKNOWN_TOPIC_ID can be fatal to a consumer, so it must not be due to metadata that lags.
  if (!lookup.topics->empty() && !arrival_.topics_looked_up) {
    keep_original();
    return forward(Action::find_topics, lookup, metadata_version);
  }
  if (error != 0 || (group.topics && wanted.empty())) return respond_with(draft);

  protocol::OffsetFetchRequest upstream;
  upstream.require_stable = message.require_stable && !arrival_.is_for_lag;
  offsets::FetchGroup& asked = upstream.groups.emplace_back();
  asked.group_id = group.group_id;
  if (!group.topics) asked.topics.reset();
  for (const auto& [topic, partitions] : wanted) {
    asked.topics->push_back({topic, {}, {partitions.begin(), partitions.end()}});
    for (const std::int32_t partition : partitions) add_partition(topic, partition);
    check_published(topic);
  }
  return forward(arrival_.is_for_lag ? Action::fetch_for_lag : Action::fetch, upstream,
                 by_name_version);
}

Immediate Admission::delete_offsets() {
  const auto message = decode<protocol::OffsetDeleteRequest>();
  const auto owner = turn_.shard.find_group(message.group_id);
  const bool is_running = has_members(turn_.shard, message.group_id);
  protocol::OffsetDeleteRequest upstream{message.group_id, {}};
  const auto erase = [&](std::string_view topic,
                         std::span<const offsets::PartitionToDelete* const> partitions) {
    if (is_running && owner->subscribes(message.group_id, topic)) {
      return code(protocol::Error::group_subscribed_to_topic);
    }
    upstream.topics.push_back({topic, {}});
    for (const auto* one : partitions) upstream.topics.back().partitions.push_back(*one);
    return undecided;
  };
  const auto draft = offsets::check_offset_delete(caller_, message, true, erase);
  // Even without a partition, only the upstream can tell whether an unowned group exists.
  if (draft.error_code != 0 || (is_running && upstream.topics.empty())) return respond(draft);
  request_.group = message.group_id;
  request_.may_change_topics = true;
  request_.draft = encode_message(draft, request_.version);
  return forward(Action::delete_offsets, upstream, request_.version);
}

Immediate Admission::delete_group() {
  const auto message = decode<protocol::DeleteGroupsRequest>();
  const std::string_view group = only(offsets::distinct(message.groups_names));
  request_.action = Action::delete_group;
  request_.group = group;
  if (!caller_.may(sdk::Operation::remove, sdk::Resource::group, group)) {
    return error_response(request_, code(protocol::Error::group_authorization_failed));
  }
  if (is_share_group(turn_.shard, group) && !arrival_.is_copy_deleted) {
    keep_original();
    return forward(Action::delete_share_copy, protocol::DeleteShareGroupOffsetsRequest{group}, 0);
  }
  // Committed offsets under the id of a share group belong to a different group.
  const auto owner = turn_.shard.find_group(group);
  request_.is_local = owner && !offsets::keeps_offsets(*owner, group);
  const Placeholder* placeholder = turn_.state.find_placeholder(group);
  if (request_.is_local && (placeholder == nullptr || placeholder->is_refused()))
    return delete_here(turn_, request_);
  if (has_members(turn_.shard, group)) {
    return error_response(request_, code(protocol::Error::non_empty_group));
  }
  return forward(Action::delete_group, protocol::DeleteGroupsRequest{{group}}, delete_version);
}

Immediate Admission::describe() {
  const auto message = decode<protocol::DescribeGroupsRequest>();
  const std::string_view group = only(message.groups);
  request_.action = Action::describe;
  request_.group = group;
  if (!caller_.may(sdk::Operation::describe, sdk::Resource::group, group)) {
    return error_response(request_, code(protocol::Error::group_authorization_failed));
  }
  keep_original();
  if (!turn_.shard.find_group(group)) {
    return forward(Action::describe, protocol::DescribeGroupsRequest{{group}}, describe_version);
  }
  offsets::Described dead = offsets::describe_error(group, 0);
  dead.group_state = "Dead";
  return describe_response(caller_, request_, dead);
}

template <class Message>
Immediate Admission::describe_unmoved() {
  const auto message = decode<Message>();
  if constexpr (requires { message.group_ids; }) {
    request_.group = only(message.group_ids);
  } else {
    request_.group = only(message.groups).group_id;
  }
  request_.action = Action::describe_unmoved;
  if (!caller_.may(sdk::Operation::describe, sdk::Resource::group, request_.group)) {
    return error_response(request_, code(protocol::Error::group_authorization_failed));
  }
  return forward(Action::describe_unmoved, message, request_.version);
}

// Filters apply only after the merge, in which Muster's entry hides that of its placeholder.
Immediate Admission::list() {
  decode<protocol::ListGroupsRequest>();
  std::vector<offsets::ListedEntry> owned = offsets::owned_groups(turn_.shard);
  const auto visible = offsets::may_list(caller_);
  protocol::ListGroupsResponse part;
  for (auto& [group, listed] : owned) {
    if (side_now(turn_, group) == Side::upstream || !visible(group)) continue;
    // Some clients cannot read a list in which one id is not UTF-8.
    if (!request_.client_id.empty()) group = protocol::echoed_text(group);
    part.groups.push_back({group, listed.protocol_type, listed.state, listed.type});
  }
  if (turn_.shard.shard() != 0) return respond(part);
  keep_original();
  request_.draft = encode_message(part, request_.version);
  return forward(Action::list, protocol::ListGroupsRequest{}, request_.version);
}

}  // namespace

Immediate admit(Turn& turn, const Arrival& arrival, Pending& request) {
  Admission admission{turn, arrival, request};
  switch (request.api_key) {
    case protocol::OffsetCommitRequest::api_key: return admission.commit();
    case protocol::TxnOffsetCommitRequest::api_key: return admission.transactional_commit();
    case protocol::OffsetFetchRequest::api_key: return admission.fetch();
    case protocol::OffsetDeleteRequest::api_key: return admission.delete_offsets();
    case protocol::DeleteGroupsRequest::api_key: return admission.delete_group();
    case protocol::DescribeGroupsRequest::api_key: return admission.describe();
    case protocol::ConsumerGroupDescribeRequest::api_key:
      return admission.describe_unmoved<protocol::ConsumerGroupDescribeRequest>();
    case protocol::ShareGroupDescribeRequest::api_key:
      return admission.describe_unmoved<protocol::ShareGroupDescribeRequest>();
    case protocol::StreamsGroupDescribeRequest::api_key:
      return admission.describe_unmoved<protocol::StreamsGroupDescribeRequest>();
    case protocol::DescribeShareGroupOffsetsRequest::api_key:
      return admission.describe_unmoved<protocol::DescribeShareGroupOffsetsRequest>();
    case protocol::ListGroupsRequest::api_key: return admission.list();
    default:
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "this protocol does not handle this API key");
  }
}

}  // namespace muster::upstream_offsets
