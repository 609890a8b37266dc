#include "dispatch/inspect_groups.hpp"

#include "config/muster_apis.hpp"
#include "dispatch/group_viewer.hpp"
#include "dispatch/meter_board.hpp"
#include "dispatch/own_protocol.hpp"
#include "runtime/group_reading.hpp"
#include "runtime/kafka_error.hpp"
#include "runtime/life.hpp"
#include "runtime/permissions.hpp"

#include <base/ascii.hpp>
#include <base/muting.hpp>
#include <base/secrets.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/inspect_groups_request.hpp>
#include <muster/protocol/messages/inspect_groups_response.hpp>

#include <algorithm>
#include <iterator>
#include <list>
#include <ranges>
#include <span>

namespace muster::host {
namespace inspection {
namespace {

using Request = protocol::InspectGroupsRequest;
using Response = protocol::InspectGroupsResponse;

constexpr muster_api_claim apis[] = {own_claim<Request>(MUSTER_SCOPE_GROUP)};

auto request_in(const muster_request& frame) {
  return protocol::decode<Request>(from_abi(frame.body), frame.version);
}

template <class Message>
Buffer body_for(const muster_request& frame, const Message& message) {
  return encode_message(message, frame.version);
}

muster_code write(const muster_bytes_sink& out, const Buffer& body) {
  out.bytes(out.self, to_abi(Bytes(body)));
  return MUSTER_OK;
}

Buffer refusal(const muster_request& frame, std::span<const std::string_view> ids,
               std::int16_t error, std::string_view why) {
  Response response;
  for (const std::string_view id : ids) {
    Response::Group& group = response.groups.emplace_back();
    group.group_id = id;
    group.error_code = error;
    group.error_message = why;
  }
  return body_for(frame, response);
}

// One part for each group, so that the dispatcher paces them and limits the response.
muster_code route(void*, const muster_request* frame, const muster_route_sink* out) {
  const auto request = request_in(*frame);
  if (!request) return MUSTER_INVALID_ARGUMENT;
  if (request->group_ids.size() > inspected_groups_max) return MUSTER_OK;  // `join` refuses it
  Request part;
  part.include_report = request->include_report;
  part.include_history = request->include_history;
  part.include_memory = request->include_memory;
  part.include_assessment = request->include_assessment;
  for (std::size_t i = 0; i < request->group_ids.size(); ++i) {
    const std::string_view id = request->group_ids[i];
    part.group_ids = {id};
    if (request->lag_queries.size() == request->group_ids.size()) {
      part.lag_queries = {request->lag_queries[i]};
    }
    out->part(out->self, MUSTER_SCOPE_GROUP, to_abi(id), to_abi(Bytes(body_for(*frame, part))));
  }
  return MUSTER_OK;
}

muster_code join(void*, const muster_request* frame, const muster_bytes* parts, std::uint32_t count,
                 const muster_bytes_sink* out) {
  const auto request = request_in(*frame);
  if (!request) return MUSTER_INVALID_ARGUMENT;
  Response whole;
  std::string why;
  if (request->group_ids.size() > inspected_groups_max) {
    why = "the request names more than " + std::to_string(inspected_groups_max) + " groups";
    whole.error_code = code_of(Error::invalid_request);
    whole.error_message = why;
  }
  for (const muster_bytes& bytes : std::span(parts, count)) {
    auto part = protocol::decode<Response>(from_abi(bytes), frame->version);
    if (!part) return MUSTER_CORRUPT;
    std::ranges::move(part->groups, std::back_inserter(whole.groups));
  }
  return write(*out, body_for(*frame, whole));
}

muster_code refuse(void*, const muster_request* frame, std::int16_t error, muster_str why,
                   const muster_bytes_sink* out) {
  const auto request = request_in(*frame);
  if (!request) return MUSTER_INVALID_ARGUMENT;
  return write(*out, refusal(*frame, request->group_ids, error, from_abi(why)));
}

void describe(const History::Entry& entry, GroupViewer& viewer, auto& out) {
  const RebalanceStart& start = entry.start;
  const RebalanceResult& result = entry.result;
  out.at_ms = entry.at_ms;
  out.settled_ms = entry.settled_ms;
  out.group_type = start.texts[start.type];
  out.epoch = start.epoch;
  out.cause = start.texts[start.cause];
  out.member_id = start.texts[start.member];
  out.detail = start.texts[start.detail];
  if (result.is_known()) {
    out.assignor = result.texts[result.assignor];
    out.build = result.texts[result.build];
  }
  out.elapsed_us = result.elapsed_us;
  out.member_count =
      static_cast<std::int32_t>(result.is_known() ? result.member_count : start.member_count);
  out.move_count = result.move_count;
  out.moves_tasks = result.moves_tasks;
  bool sees_members = viewer.sees_members(out.group_type);
  const bool is_classic = out.group_type == "classic";
  for (const RebalanceResult::Move& move : result.moves) {
    const std::string_view topic = result.texts[move.topic];
    if (result.moves_tasks ? sees_members : viewer.sees_topic(topic)) {
      out.moves.push_back({topic, move.partition, result.texts[move.from], result.texts[move.to],
                           result.reason_of(move)});
    } else {
      sees_members = is_classic;
    }
  }
  const auto has_reason = [](const auto& move) { return !move.reason.empty(); };
  if (std::ranges::any_of(out.moves, has_reason) &&
      !(sees_members && viewer.sees_report(out.group_type))) {
    for (auto& move : out.moves) move.reason = {};
  }
  const auto hide = [](std::string_view& text) { text = text.empty() ? "" : "(hidden)"; };
  if (!sees_members) {
    for (std::string_view* text : {&out.member_id, &out.detail, &out.assignor}) hide(*text);
    out.build = {};
    for (auto& move : out.moves) {
      hide(move.from);
      hide(move.to);
    }
  }
  // After a fallback, the detail ends with the configured assignor's name in quotes, and its fault.
  if (!is_classic && out.detail.contains('\'') && !viewer.sees_configs()) {
    out.detail = base::trim(out.detail.substr(0, out.detail.find('\'')), "; ");
  }
}

void describe_actions(const History::Group& past, GroupViewer& viewer, Response::Group& out) {
  for (const auto& entry : past.actions.entries | std::views::reverse) {
    const auto& [texts, kind, by, subject, from, to, topics] = *entry->action;
    out.actions.push_back({entry->at_ms, texts[kind], texts[by], {}, {}, {}});
    if (!viewer.sees_action(*entry->action, out.group_type)) continue;
    out.actions.back().subject = texts[subject];
    out.actions.back().from = texts[from];
    out.actions.back().to = texts[to];
  }
}

// The history may date from before an option was secret. `texts` keeps the changed details.
void hide_past_secrets(const Options& stored, Response::Group& out, std::list<std::string>& texts) {
  const auto options = stored.latest();
  base::SecretFilter secrets;
  const auto hide = [&](std::string_view name, std::string_view value) {
    const std::string_view shown = options->shown(name, value);
    if (shown != value) secrets.add(value);
    return shown;
  };
  for (auto& action : out.actions) {
    if (action.kind != "config") continue;
    action.from = hide(action.subject, action.from);
    action.to = hide(action.subject, action.to);
  }
  for (const auto& [name, value] : stored.group_overrides(out.group_id)) hide(name, value);
  for (const OptionInfo& option : options->all()) {
    if (option.is_secret) secrets.add(options->text(option).value_or(""));
  }
  for (auto& rebalance : out.rebalances) {
    for (auto& move : rebalance.moves) {
      if (!move.reason.empty()) move.reason = texts.emplace_back(secrets.hide(move.reason));
    }
    const std::size_t fault = rebalance.detail.find('\'');
    if (fault == std::string_view::npos) continue;
    rebalance.detail = texts.emplace_back(std::string(rebalance.detail.substr(0, fault)) +
                                          secrets.hide(rebalance.detail.substr(fault)));
  }
}

// `out` then points into `memory`.
void describe_memory(const AssignorMemory::Snapshot& memory, Response::Group& out) {
  for (const auto& [topic, partitions] : memory.progress) {
    auto& told = out.progress.emplace_back();
    told.name = topic;
    for (const muster_progress& one : partitions) {
      told.partitions.push_back({one.age_ms, one.advanced_ms, one.commit_rate,
                                 (one.flags & MUSTER_PROGRESS_AGE_AT_LEAST) != 0});
    }
  }
  const std::string_view memo = text_from_abi(to_abi(memory.memos.own()));
  if (base::hide_secrets(memory.assignor, memo) == memo) {
    out.memo = memory.memos.own();
  } else {
    out.memory_note = "the memo contains the value of a secret option";
  }
}

// A caller can neither learn nor change anything about a topic that it may not describe.
void watch_lag(const OwnProtocol& own, Life& life, LagWatch::Query query, GroupViewer& viewer,
               Response::Group& out) {
  const auto may_describe = [&](std::string_view topic) { return viewer.sees_topic(topic); };
  if (!std::ranges::all_of(query.topics, may_describe)) query.members = -1;
  for (auto& seen : query.offsets) {
    if (!may_describe(seen.topic)) seen.topic = {};
  }
  if (base::is_plugin_muted) return;  // A verdict was only guessed, so this run is repeated.
  const LagWatch::Situation now{*life.snapshot,
                                life.history.find(out.group_id),
                                out.group_state,
                                own.service->options->int64(stuck_timeout_option, out.group_id),
                                life.space.clock->wall_ms(),
                                life.space.clock->monotonic_ms()};
  life.lag_watch.see(out.group_id, now, query, out);
  std::erase_if(out.read_topics, [&](const auto& topic) { return !may_describe(topic.name); });
}

// Only members that own their partitions can be measured.
std::string assessment_of(const OwnProtocol& own, Life& life, GroupViewer& viewer,
                          const Response::Group& group) {
  MeterBoard* const board = own.service->meter_board;
  const bool has_owners = group.protocol_type == "consumer" || group.group_type == "streams";
  if (board == nullptr || base::is_plugin_muted) return {};
  if (const auto scaled = board->autoscaled(group.group_id)) {
    const auto sees = [&](std::string_view topic) { return viewer.sees_topic(topic); };
    // No protocol of this host may know the group's topics.
    const bool may_see = viewer.sees_report("classic") && std::ranges::all_of(scaled->topics, sees);
    return may_see ? scaled->result : "";
  }
  if (!has_owners || group.group_state == "Empty" || !viewer.sees_report(group.group_type))
    return {};
  return board->ask(group.group_id, group.group_type, life.space.clock->monotonic_ms());
}

std::optional<Buffer> read(void* self, Life& life, const muster_request& frame) {
  const auto request = request_in(frame);
  if (!request || request->group_ids.size() != 1) return std::nullopt;
  const std::string_view id = request->group_ids.front();
  const auto refused = [&](Error error, std::string_view why) {
    return refusal(frame, request->group_ids, code_of(error), why);
  };
  GroupViewer viewer(static_cast<OwnProtocol*>(self)->authorize, frame, life, id);
  if (!viewer.sees_group()) return refused(Error::group_authorization_failed, {});
  if (request->include_report && !viewer.sees_cluster()) {
    return refused(Error::cluster_authorization_failed,
                   "a group's report requires the DESCRIBE permission on the cluster");
  }

  Response response;
  Response::Group& group = response.groups.emplace_back();
  group.group_id = id;
  group.shard = static_cast<std::int32_t>(life.shard);
  group.history_since_ms = life.history.since_ms();
  const auto reading = read_group_of(life, id, request->include_report);
  if (reading) {
    group.plugin = reading->owner;
    group.group_type = reading->type;
    group.protocol_type = reading->protocol_type;
    group.group_state = reading->state;
  }
  const std::string assessment =
      request->include_assessment
          ? assessment_of(*static_cast<OwnProtocol*>(self), life, viewer, group)
          : "";
  group.assessment = protocol::as_bytes(assessment);
  if (!reading) {
    group.error_code = code_of(Error::group_id_not_found);
    if (life.directory.find(id) == GroupDirectory::unknown) {
      group.error_message = "the group's protocol is not loaded";
    }
    return body_for(frame, response);
  }
  // A report shows members, topics, offsets and the values of configs.
  if (request->include_report && viewer.sees_members(group.group_type) && viewer.sees_configs()) {
    group.report = protocol::as_bytes(reading->report);
  }
  AssignorMemory::Snapshot memory;
  const auto memory_of = [&](GroupMemories::Role role) {
    auto found = request->include_memory ? life.memories.find(id, role) : nullptr;
    return found && !found->is_unused() ? found : nullptr;
  };
  const auto kept = memory_of(GroupMemories::Role::real);
  const auto shadow = memory_of(GroupMemories::Role::shadow);
  if ((kept || shadow) && viewer.sees_report(group.group_type)) {
    const std::int64_t now_ms = life.space.clock->monotonic_ms();
    if (kept) memory = kept->snapshot(now_ms);
    // Progress is the group's, whichever assignor has asked for it.
    if (shadow && memory.progress.empty()) memory.progress = shadow->snapshot(now_ms).progress;
    std::erase_if(memory.progress, [&](auto& one) { return !viewer.sees_topic(one.first); });
    describe_memory(memory, group);
  } else if (kept || shadow) {
    group.memory_note =
        "they require DESCRIBE_CONFIGS on the group, and DESCRIBE on its topics and on the "
        "cluster";
  }
  std::vector<std::string> watched;
  if (request->lag_queries.size() == 1) {
    watched = static_cast<OwnProtocol*>(self)->service->options->list(watched_topics_option, id);
    if (!watched.empty() && viewer.sees_configs())
      group.watched_topics.assign(watched.begin(), watched.end());
    watch_lag(*static_cast<OwnProtocol*>(self), life, request->lag_queries.front(), viewer, group);
  }
  std::list<std::string> texts;
  if (const auto* past = request->include_history ? life.history.find(id) : nullptr) {
    group.history_since_ms = past->since_ms;
    group.history_dropped = past->dropped;
    describe_actions(*past, viewer, group);
    for (auto entry = past->entries.rbegin(); entry != past->entries.rend(); ++entry) {
      describe(**entry, viewer, group.rebalances.emplace_back());
    }
    hide_past_secrets(*static_cast<OwnProtocol*>(self)->service->options, group, texts);
  }
  return body_for(frame, response);
}

muster_group_protocol_v1 make_table() {
  muster_group_protocol_v1 table = own_protocol_table(apis, {});
  table.route = route;
  table.join = join;
  table.refuse = refuse;
  table.shard_open = [](void* self, const muster_shard*, const muster_error_sink*) { return self; };
  table.shard_close = [](void*) {};
  return table;
}

}  // namespace
}  // namespace inspection

Protocol inspect_protocol() {
  static const muster_group_protocol_v1 table = inspection::make_table();
  return {"host.inspect", &table, nullptr, inspection::read};
}

}  // namespace muster::host
