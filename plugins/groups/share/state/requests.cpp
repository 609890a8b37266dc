// Requests about share-partition state as the plugin's slots meet them.
#include "state/requests.hpp"

#include <common/parse.hpp>
#include <muster/protocol/coordinator_errors.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <upstream/client_ids.hpp>
#include <upstream/share_offsets.hpp>

#include <utility>

#include "call_tokens.hpp"
#include "draft.hpp"
#include "fetching/start_offset.hpp"
#include "state/alter_offsets.hpp"
#include "state/coordinator_requests.hpp"
#include "state/delete_offsets.hpp"
#include "state/offsets_admin.hpp"
#include "upstream/keeper.hpp"

namespace muster::share {
namespace {

using groups::TopicId;
using protocol::Error;
using Goal = CopyWaiter::Goal;

constexpr std::int64_t end_timestamp = -1;

KnownGroup known_group(const Context& context, std::string_view id, std::string_view owner) {
  const Group* group = context.state.find(id);
  KnownGroup out;
  out.exists = group != nullptr;
  out.is_foreign = !owner.empty();
  out.epoch = context.state.not_yet().epoch;
  if (group == nullptr) return out;
  out.is_empty = group->members().empty();
  out.epoch = group->epoch;
  if (!group->state_partitions()) return out;
  for (const auto& [topic_id, topic] : group->state_partitions()->initialized) {
    out.initialized.push_back({topic_id.as<protocol::Uuid>(), topic.name, topic.partitions});
  }
  for (const auto& [topic_id, name] : group->state_partitions()->deleting) {
    out.deleting.push_back(topic_id.as<protocol::Uuid>());
  }
  return out;
}

Draft draft_of(const Context& context, std::string_view id) {
  const Group* group = context.state.find(id);
  return {context, id, group == nullptr ? context.state.not_yet() : *group};
}

void alter(const Context& context, const sdk::Request& request, const KnownGroup& group,
           sdk::Decision& decision) {
  const auto message = groups::parse<AlterOffsetsRequest>(request);
  const StateContext stored = context.stored();
  Alteration altered = alter_offsets(stored, request, message, group.epoch);
  if (upstream::concerns_upstream_copy(request, message)) {
    return respond_after_copy(context, request, Goal::move, std::move(altered.answer), decision);
  }
  altered.writes.emit(decision);
  if (!altered.initialized.empty()) {
    Draft draft = draft_of(context, message.group_id);
    StatePartitions state = draft.group.state_partitions().value_or(StatePartitions{});
    StatePartitions::Topics topics;
    for (const KnownTopic& topic : altered.initialized) {
      add(topics, TopicId::of(topic.id), {topic.name, topic.partitions});
    }
    state.start(topics);
    state.finish(topics);
    mark_copies(context, message.group_id, topics, OffsetCopy::State::reset, state, decision);
    draft.records.state_partitions(state);
    draft.emit(decision);
    return respond_after_copy(context, request, Goal::change, std::move(altered.answer), decision);
  }
  decision.respond_owned(std::move(altered.answer));
}

void remove(const Context& context, const sdk::Request& request, const KnownGroup& group,
            sdk::Decision& decision) {
  const auto message = groups::parse<DeleteOffsetsRequest>(request);
  const StateContext stored = context.stored();
  Deletion deleted = delete_offsets(stored, request, message, group);
  if (upstream::concerns_upstream_copy(request, message)) {
    if (has_reset(context.state.steering().of(message.group_id))) {
      return decision.respond_owned(refuse_offsets_admin(request, Error::non_empty_group));
    }
    return respond_after_copy(context, request, Goal::erase, std::move(deleted.answer), decision);
  }
  deleted.writes.emit(decision);
  if (!deleted.topics.empty()) {
    Draft draft = draft_of(context, message.group_id);
    StatePartitions state = draft.group.state_partitions().value();
    StatePartitions::Topics topics;
    for (const protocol::Uuid& topic : deleted.topics) {
      topics.insert(state.initialized.extract(TopicId::of(topic)));
      state.forget(TopicId::of(topic));
    }
    mark_copies(context, message.group_id, topics, OffsetCopy::State::deleted, state, decision);
    draft.records.state_partitions(state);
    draft.emit(decision);
    return respond_after_copy(context, request, Goal::change, std::move(deleted.answer), decision);
  }
  decision.respond_owned(std::move(deleted.answer));
}

void administer(const Context& context, const sdk::Request& request, sdk::Decision& decision) {
  Error error = check_offsets_admin(request, context.host, context.settings.enabled());
  const bool alters = request.api_key() == AlterOffsetsRequest::api_key;
  const KnownGroup group =
      known_group(context,
                  alters ? groups::parse<AlterOffsetsRequest>(request).group_id
                         : groups::parse<DeleteOffsetsRequest>(request).group_id,
                  request.owner());
  if (error == Error::none) error = check_group(request.api_key(), group);
  if (error != Error::none) return decision.respond_owned(refuse_offsets_admin(request, error));
  alters ? alter(context, request, group, decision) : remove(context, request, group, decision);
}

// The one group of a part; throws where there is none.
const DescribeOffsetsRequest::DescribeShareGroupOffsetsRequestGroup& only_group(
    const DescribeOffsetsRequest& message) {
  if (message.groups.size() == 1) return message.groups.front();
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "the request must describe exactly one group");
}

void describe(const Context& context, const sdk::Request& request, sdk::Decision& decision) {
  const auto message = groups::parse<DescribeOffsetsRequest>(request);
  const auto& asked = only_group(message);
  const StateContext stored = context.stored();
  const KnownGroup group = known_group(context, asked.group_id, {});
  const sdk::Principal who{request.principal(), request.client_host()};
  const OffsetsDescription description(stored, {asked, who, context.settings.enabled(), group});
  const std::vector<TopicPartition> wanted = description.wanted();
  if (wanted.empty()) return decision.respond_owned(description.answer(request.version(), nullptr));
  const groups::NoteBytes note = waiting_note(request.id(), waiting(request));
  decision.note(note.key, *note.value);
  decision.park(request.id());
  const protocol::Buffer body = list_offsets_body(wanted, end_timestamp, stored.metadata);
  decision.call({description_token | request.id(), true, protocol::ListOffsetsRequest::api_key,
                 list_offsets_version, body,
                 request.from_host() ? "" : upstream::charged_client_id(request.client_id())});
}

}  // namespace

bool is_state_request(std::int16_t api_key) {
  return is_coordinator_request(api_key) || is_offsets_admin(api_key) ||
         api_key == DescribeOffsetsRequest::api_key;
}

void route_state_request(const sdk::Request& request, sdk::RouteSink& out) {
  if (is_coordinator_request(request.api_key())) return route_coordinator_request(request, out);
  if (is_offsets_admin(request.api_key())) return route_offsets_admin(request, out);
  route_offsets_description(request, out);
}

protocol::Buffer refuse_state_request(const sdk::Request& request, const sdk::Host& host,
                                      bool enabled, Error error) {
  const std::int16_t api_key = request.api_key();
  if (is_coordinator_request(api_key)) return refuse_coordinator_request(request, host, error);
  if (!is_offsets_admin(api_key)) {
    return refuse_offsets_description(request, host, enabled, error);
  }
  if (protocol::comes_after_checks(error)) {
    const Error checked = check_offsets_admin(request, host, enabled);
    if (checked != Error::none) error = checked;
  }
  return refuse_offsets_admin(request, error);
}

void decide_state_request(const Context& context, const sdk::Request& request,
                          sdk::Decision& decision) {
  const std::int16_t api_key = request.api_key();
  if (is_coordinator_request(api_key)) {
    decide_coordinator_request(context.stored(), request, decision);
  } else if (is_offsets_admin(api_key)) {
    administer(context, request, decision);
  } else {
    describe(context, request, decision);
  }
}

void answer_description(const Context& context, std::uint64_t token, const sdk::Reply& reply,
                        sdk::Decision& decision) {
  const std::uint64_t request_id = token & ~description_token;
  const WaitingDescription* waiting = context.state.descriptions().find(request_id);
  if (waiting == nullptr) return;  // the shard has been loaded anew since
  const auto message =
      protocol::decode<DescribeOffsetsRequest>(protocol::Bytes(waiting->body), waiting->version);
  if (!message) throw sdk::Failure(MUSTER_INTERNAL, "cannot decode a parked request");
  const auto& asked = only_group(*message);
  const StateContext stored = context.stored();
  const KnownGroup group = known_group(context, asked.group_id, {});
  const OffsetsDescription description(
      stored,
      {asked, {waiting->principal, waiting->client_host}, context.settings.enabled(), group});
  const OffsetsReply ends(reply, stored.metadata);
  groups::emit(decision, waiting_note(request_id, std::nullopt));
  decision.complete(request_id, description.answer(waiting->version, &ends));
}

}  // namespace muster::share
