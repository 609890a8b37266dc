#include "admin/operations/group_reset.hpp"

#include "admin/operations/group_config.hpp"
#include "admin/operations/group_reading.hpp"
#include "admin/operations/group_skip.hpp"
#include "admin/operations/group_steering.hpp"
#include "admin/operations/log_offsets.hpp"
#include "admin/operations/steering_wait.hpp"
#include "admin/operations/topic_lookup.hpp"

#include <base/member_names.hpp>
#include <muster/protocol/messages/alter_share_group_offsets_request.hpp>
#include <muster/protocol/messages/alter_share_group_offsets_response.hpp>
#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>

#include <limits>
#include <ranges>
#include <set>

namespace muster::host {
namespace {

using ResetKey = std::pair<std::string, std::int32_t>;
using ResetErrors = std::map<ResetKey, std::int16_t>;

constexpr std::int16_t newest_commit_by_name = 9;
constexpr std::size_t members_named = 3;

std::unexpected<Failure> reset_refusal(const std::string& group, const std::string& why) {
  return std::unexpected(Failure{"cannot reset the offsets of group '" + group + "': " + why});
}

std::string partition_name(const ResetKey& key) {
  return "partition " + std::to_string(key.second) + " of topic '" + key.first + "'";
}

std::string why_members_prevent_reset(const std::vector<MemberRow>& members) {
  std::string text = "it has " + std::to_string(members.size());
  text += members.size() == 1 ? " member (" : " members (";
  // The text has each member's address anyway.
  std::vector<base::MemberIdentity> identities;
  identities.reserve(members.size());
  for (const MemberRow& member : members) {
    const std::string_view instance = member.instance_id ? *member.instance_id : std::string_view();
    identities.push_back({member.id, instance, member.client_id, {}});
  }
  const std::vector<std::string> names = base::member_names(identities);
  for (std::size_t i = 0; i < std::min(members.size(), members_named); ++i)
    text += (i == 0 ? "" : ", ") + names[i] + " at " + members[i].client_host;
  if (members.size() > members_named) text += ", ...";
  return text +
         "), and members would overwrite the new offsets. Stop them first, or add --live; a static "
         "or crashed member stays until its session times out";
}

// Returns nothing if the group does not exist and may be created.
Outcome<std::optional<GroupDescription>> read_group_to_reset(Client& client,
                                                             const OffsetReset& reset) {
  const auto group = find_group(client, reset.group_id);
  if (!group) {
    const auto all =
        reset.create.empty() ? std::unexpected(group.error()) : read_groups(client, {});
    if (!all || group.error().kafka_error != 0 ||
        std::ranges::find(*all, reset.group_id, &GroupRow::id) != all->end()) {
      return std::unexpected(group.error());
    }
    return std::nullopt;
  }
  if (!reset.create.empty() && (reset.create == "share") != (group->type == "share")) {
    return reset_refusal(group->id, "it is a " + group->type + " group, which does not match " +
                                        "--create " + reset.create);
  }
  GroupDescription description;
  description.group = *group;
  // If the members cannot be read, the coordinator still refuses to store the offsets.
  read_members(client, description);
  if (!description.members.empty() && !reset.live) {
    return reset_refusal(group->id, why_members_prevent_reset(description.members));
  }
  read_offsets(client, description);
  if (!description.offsets_unknown.empty()) {
    return reset_refusal(group->id, description.offsets_unknown);
  }
  return description;
}

Outcome<std::set<ResetKey>> named_partitions(Client& client, const OffsetReset& reset) {
  std::set<ResetKey> keys;
  for (const TopicSelection& topic : reset.topics) {
    const auto count = count_partitions(client, topic.name);
    if (!count) return std::unexpected(count.error());
    const std::vector<TopicSelection::Range> all{{0, *count - 1}};
    for (const auto [first, last] : topic.partitions.empty() ? all : topic.partitions) {
      if (last >= *count) {
        return reset_refusal(reset.group_id, "there is no " + partition_name({topic.name, last}) +
                                                 "; the last is " + std::to_string(*count - 1));
      }
      for (std::int32_t partition = first; partition <= last; ++partition) {
        keys.emplace(topic.name, partition);
      }
    }
  }
  return keys;
}

// Rewinding a repartition topic as well would make a Streams application process records twice.
Outcome<std::set<ResetKey>> own_partitions(const GroupDescription& description) {
  const bool streams = description.group.type == "streams";
  std::set<std::string> sources;
  for (const auto& [id, subtopology] : description.subtopologies) {
    sources.insert(subtopology.source_topics.begin(), subtopology.source_topics.end());
  }
  std::set<ResetKey> keys;
  for (const OffsetRow& row : description.offsets) {
    if (!streams || sources.contains(row.topic)) keys.emplace(row.topic, row.partition);
  }
  if (!keys.empty()) return keys;
  return reset_refusal(
      description.group.id,
      std::string(streams ? "it has no offsets of known source topics" : "it has no offsets") +
          "; name the topics with --topic");
}

// Returns an offset for each key, in their order.
Outcome<std::vector<std::int64_t>> offsets_at(Client& client, const std::string& group,
                                              const std::set<ResetKey>& keys,
                                              std::int64_t timestamp) {
  TopicPartitions asked;
  for (const auto& [topic, partition] : keys) asked[topic].push_back(partition);
  const auto found = list_offsets(client, asked, timestamp);
  if (!found) return std::unexpected(found.error());
  std::vector<std::int64_t> offsets;
  for (const ResetKey& key : keys) {
    const auto at = found->find(key);
    const Reading offset = at == found->end() ? std::unexpected(Failure{"no result"}) : at->second;
    if (!offset) {
      return reset_refusal(group, "cannot read the log offsets of " + partition_name(key) + ": " +
                                      offset.error().what + "; --topic selects other partitions");
    }
    offsets.push_back(*offset);
  }
  return offsets;
}

Outcome<void> set_wanted_offsets(Client& client, const OffsetReset& reset,
                                 const std::set<ResetKey>& keys, std::vector<ResetRow>& rows) {
  if (reset.kind == OffsetReset::Kind::timestamp && reset.value >= 0) {
    const auto found = offsets_at(client, reset.group_id, keys, reset.value);
    if (!found) return std::unexpected(found.error());
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if ((*found)[i] >= 0) rows[i].wanted = (*found)[i];
    }
    return {};
  }
  for (ResetRow& row : rows) {
    if (reset.kind == OffsetReset::Kind::timestamp) {
      row.wanted = reset.value == earliest_timestamp ? row.start : row.end;
    } else if (reset.kind == OffsetReset::Kind::offset) {
      row.wanted = reset.value;
    } else if (!row.old.committed) {
      return reset_refusal(reset.group_id, "it has no offset to shift for " +
                                               partition_name({row.old.topic, row.old.partition}));
    } else if (std::int64_t sum = 0;
               __builtin_add_overflow(*row.old.committed, reset.value, &sum)) {
      row.wanted = reset.value < 0 ? std::numeric_limits<std::int64_t>::min()
                                   : std::numeric_limits<std::int64_t>::max();
    } else {
      row.wanted = sum;
    }
  }
  return {};
}

// Returns a row for each key, with the group's offset and the bounds of the log.
Outcome<std::vector<ResetRow>> current_reset_rows(Client& client,
                                                  const GroupDescription& description,
                                                  const std::set<ResetKey>& keys) {
  // The ends are read before a time is looked up, so that a record which arrives between the two
  // requests is not skipped.
  const auto starts = offsets_at(client, description.group.id, keys, earliest_timestamp);
  if (!starts) return std::unexpected(starts.error());
  const auto ends = offsets_at(client, description.group.id, keys, latest_timestamp);
  if (!ends) return std::unexpected(ends.error());

  std::map<ResetKey, OffsetRow> old;
  for (const OffsetRow& row : description.offsets) old[{row.topic, row.partition}] = row;
  std::vector<ResetRow> rows;
  for (const ResetKey& key : keys) {
    ResetRow row{std::move(old[key]), (*starts)[rows.size()], (*ends)[rows.size()], std::nullopt};
    std::tie(row.old.topic, row.old.partition) = key;
    row.old.end = row.end;
    rows.push_back(std::move(row));
  }
  return rows;
}

Outcome<std::vector<ResetRow>> rows_to_reset(Client& client, const OffsetReset& reset,
                                             const GroupDescription& description) {
  const auto keys =
      reset.topics.empty() ? own_partitions(description) : named_partitions(client, reset);
  if (!keys) return std::unexpected(keys.error());
  auto rows = current_reset_rows(client, description, *keys);
  if (!rows) return rows;
  const auto set = set_wanted_offsets(client, reset, *keys, *rows);
  if (!set) return std::unexpected(set.error());
  return rows;
}

// Returns the offsets before the last reset.
Outcome<std::map<ResetKey, std::int64_t>> offsets_to_restore(Client& client,
                                                             const std::string& group) {
  const auto steering = read_steering(client, group);
  if (!steering) return std::unexpected(steering.error());
  std::map<ResetKey, std::int64_t> offsets;
  std::string topic;
  bool is_deleted = false;
  for (const auto& one : steering->state.last_reset) {
    if (std::exchange(topic, one.topic) != one.topic) {
      const auto known = topic_metadata(client, &topic);
      is_deleted =
          known && !known->message.topics.empty() &&
          known->message.topics.front().error_code == code_of(Error::unknown_topic_or_partition);
    }
    if (!is_deleted) offsets[{topic, one.index}] = one.old_offset;
  }
  if (offsets.empty()) return reset_refusal(group, "it has no reset of the last 7 days to undo");
  return offsets;
}

Outcome<std::vector<ResetRow>> rows_to_undo(Client& client, const GroupDescription& description) {
  const auto restored = offsets_to_restore(client, description.group.id);
  if (!restored) return std::unexpected(restored.error());
  const auto keys = std::views::keys(*restored);
  auto rows = current_reset_rows(client, description, std::set(keys.begin(), keys.end()));
  if (!rows) return rows;
  for (ResetRow& row : *rows) {
    row.wanted = restored->at({row.old.topic, row.old.partition});
    if (row.wanted < 0) row.exact = -1;
  }
  return rows;
}

protocol::SteerGroupRequest request_for_plan(SteerAction action, const OffsetReset& reset,
                                             const ResetPlan& plan) {
  protocol::SteerGroupRequest request;
  request.group_id = plan.group.id;
  request.action = static_cast<std::int8_t>(action);
  // Members read on until they give up the partitions, so the coordinator works out the offsets
  // that depend on where they stop.
  const bool shifts = action == SteerAction::reset && reset.kind == OffsetReset::Kind::shift;
  if (shifts) request.shift = reset.value;
  for (const ResetRow& row : plan.rows) {
    if (!row.error.empty()) continue;
    const bool is_to_end = reset.kind == OffsetReset::Kind::timestamp && row.offset() == row.end &&
                           reset.value != earliest_timestamp;
    const std::int64_t lowest = shifts ? row.start : row.offset();
    const std::int64_t highest = shifts ? row.end : row.offset();
    request.partitions.push_back({row.old.topic, row.old.partition, lowest,
                                  is_to_end ? INT64_MAX : highest, row.old.committed.value_or(-1)});
  }
  if (plan.skip) add_skip(plan, request);
  return request;
}

void warn_of_commits(const SteeringReport& report, ResetPlan& plan) {
  if (report.unfenced_commits.empty()) return;
  plan.warning = report.unfenced_commits +
                 ". Such commits cannot be fenced, so the next one may undo the reset";
}

// A live reset: the group has members, so its coordinator stores the offsets.

protocol::SteerGroupRequest live_request(const OffsetReset& reset, const ResetPlan& plan) {
  auto request = request_for_plan(SteerAction::reset, reset, plan);
  request.duration_ms = reset.live.value_or(std::chrono::milliseconds{}).count();
  return request;
}

Outcome<void> check_live_reset(Client& client, const OffsetReset& reset, ResetPlan& plan) {
  auto request = live_request(reset, plan);
  request.dry_run = true;
  const auto trial = send_steering(client, request);
  if (!trial) return std::unexpected(trial.error());
  plan.takes_over = trial->takes_over;
  warn_of_commits(*trial, plan);
  return {};
}

Outcome<void> reset_live(Client& client, const OffsetReset& reset, ResetPlan& plan) {
  const auto ended = run_live_reset(client, live_request(reset, plan));
  if (!ended) {
    // The partitions were withheld in vain.
    UnreadReport unread;
    for (const ResetRow& row : plan.rows) {
      if (row.old.committed >= row.start && row.old.committed <= row.end) continue;
      unread.partitions.push_back({row.old.topic, {}, row.old.partition, row.end});
    }
    Failure failure = ended.error();
    if (!unread.is_empty() && plan.group.type != "share") {
      failure.what += "; " + unread.text() +
                      ", so such a partition stays paused if records have arrived meanwhile, as "
                      "`muster group describe` shows";
    }
    return std::unexpected(std::move(failure));
  }
  warn_of_commits(*ended, plan);
  const protocol::GroupSteering& state = ended->state;
  for (std::size_t i = 0; i < std::min(plan.rows.size(), state.last_reset.size()); ++i) {
    ResetRow& row = plan.rows[i];
    const auto& done = state.last_reset[i];
    row.old.committed = done.old_offset < 0 ? std::nullopt : std::optional(done.old_offset);
    row.old.told_lag.reset();
    if (done.new_offset != row.offset()) row.exact = done.new_offset;
    row.end = std::max(row.end, done.new_offset);
  }
  return {};
}

// An idle reset: the group has no members, so Kafka's own requests store the offsets.

void add_warning(const std::string& text, ResetPlan& plan) {
  if (!plan.warning.empty()) plan.warning += "; ";
  plan.warning += text;
}

void warn_of_refusal(const std::string& why, ResetPlan& plan) {
  add_warning("the reset would be refused: " + why, plan);
}

// Kafka's requests have no dry run, but the note of a reset needs the same rights.
void warn_of_missing_rights(Client& client, const OffsetReset& reset, ResetPlan& plan) {
  auto request = request_for_plan(SteerAction::note_reset, reset, plan);
  request.dry_run = true;
  const auto trial = send_steering(client, request);
  if (!trial && (trial.error().kafka_error == code_of(Error::group_authorization_failed) ||
                 trial.error().kafka_error == code_of(Error::topic_authorization_failed))) {
    warn_of_refusal(trial.error().kafka_message, plan);
  }
}

Outcome<void> check_idle_reset(Client& client, const OffsetReset& reset, ResetPlan& plan) {
  // Kafka closes the connection instead.
  if (const auto steering = read_steering(client, plan.group.id)) {
    warn_of_commits(*steering, plan);
    if (reset.dry_run) warn_of_missing_rights(client, reset, plan);
  }
  return client.was_closed() ? client.reconnect() : Outcome<void>{};
}

template <class Topics, class Name>
ResetErrors errors_by_partition(const Topics& topics, Name name) {
  ResetErrors errors;
  for (const auto& topic : topics) {
    for (const auto& partition : topic.partitions) {
      errors[{std::string(topic.*name), partition.partition_index}] = partition.error_code;
    }
  }
  return errors;
}

// Adds a partition to the last of `topics`, or to a new topic if that has another name.
template <class Topics, class Name>
auto& add_reset_partition(Topics& topics, Name name, const OffsetRow& row) {
  if (topics.empty() || topics.back().*name != row.topic) topics.emplace_back().*name = row.topic;
  auto& partition = topics.back().partitions.emplace_back();
  partition.partition_index = row.partition;
  return partition;
}

Outcome<ResetErrors> commit_planned_offsets(Client& client, const ResetPlan& plan) {
  using Request = protocol::OffsetCommitRequest;
  using Response = protocol::OffsetCommitResponse;
  Request request;
  request.group_id = plan.group.id;
  for (const ResetRow& row : plan.rows) {
    add_reset_partition(request.topics, &Request::OffsetCommitRequestTopic::name, row.old)
        .committed_offset = row.offset();
  }
  const auto first_error = [](const Response& message) {
    const bool none = message.topics.empty() || message.topics.front().partitions.empty();
    return none ? std::int16_t{0} : message.topics.front().partitions.front().error_code;
  };
  const auto reply = client.ask_loaded<Response>(request, first_error, newest_commit_by_name);
  if (!reply) return std::unexpected(reply.error());
  return errors_by_partition(reply->message.topics, &Response::OffsetCommitResponseTopic::name);
}

Outcome<ResetErrors> alter_start_offsets(Client& client, const ResetPlan& plan) {
  using Request = protocol::AlterShareGroupOffsetsRequest;
  using Response = protocol::AlterShareGroupOffsetsResponse;
  Request request;
  request.group_id = plan.group.id;
  for (const ResetRow& row : plan.rows) {
    add_reset_partition(request.topics, &Request::AlterShareGroupOffsetsRequestTopic::topic_name,
                        row.old)
        .start_offset = row.offset();
  }
  const auto reply = client.ask_loaded<Response>(
      request, [](const Response& message) { return message.error_code; });
  if (!reply) return std::unexpected(reply.error());
  if (const Response& message = reply->message; message.error_code != 0) {
    if (message.error_code == code_of(Error::coordinator_load_in_progress)) {
      const std::string why = read_config_hindrance(client, plan.group.id);
      if (!why.empty()) return reset_refusal(plan.group.id, why);
    }
    return std::unexpected(
        kafka_failure("cannot reset the offsets of group '" + plan.group.id + "'",
                      message.error_code, message.error_message));
  }
  return errors_by_partition(reply->message.responses,
                             &Response::AlterShareGroupOffsetsResponseTopic::topic_name);
}

// The first FindCoordinator of a cluster creates __consumer_offsets, without which no group exists.
Outcome<void> wake_coordinator(Client& client, const std::string& group) {
  using Response = protocol::FindCoordinatorResponse;
  constexpr std::int16_t newest_with_one_key = 3;
  protocol::FindCoordinatorRequest request;
  request.key = group;
  const auto reply = client.ask_loaded<Response>(
      request, [](const Response& message) { return message.error_code; }, newest_with_one_key);
  if (!reply) return std::unexpected(reply.error());
  return {};
}

// Without the note, --undo would return to the offsets before an earlier reset.
void note_for_undo(Client& client, const OffsetReset& reset, ResetPlan& plan) {
  auto request = request_for_plan(SteerAction::note_reset, reset, plan);
  auto noted = send_steering(client, request);
  if (noted) return;
  add_warning("--undo will not undo this reset: " + noted.error().what, plan);
  request.partitions.clear();
  if (noted.error().code == ExitCode::usage) noted = send_steering(client, request);
}

Outcome<void> reset_idle(Client& client, const OffsetReset& reset, ResetPlan& plan) {
  if (plan.is_new) {
    if (auto woken = wake_coordinator(client, plan.group.id); !woken) return woken;
  }
  const auto errors = plan.group.type == "share" ? alter_start_offsets(client, plan)
                                                 : commit_planned_offsets(client, plan);
  const bool has_members_now =
      errors ? std::ranges::all_of(
                   *errors,
                   [](const auto& one) { return one.second == code_of(Error::unknown_member_id); })
             : errors.error().kafka_error == code_of(Error::non_empty_group);
  // A group in a crash loop is empty only for moments.
  if (has_members_now && reset.live) {
    plan.is_live = true;
    return reset_live(client, reset, plan);
  }
  if (!errors) return std::unexpected(errors.error());
  std::set<std::int16_t> codes;
  for (ResetRow& row : plan.rows) {
    const auto at = errors->find({row.old.topic, row.old.partition});
    const std::int16_t error =
        at == errors->end() ? protocol::code(protocol::Error::unknown_server_error) : at->second;
    if (error != 0) row.error = error_name(error);
    codes.insert(error);
  }
  if (codes.contains(0)) {
    note_for_undo(client, reset, plan);
    return {};
  }
  if (codes.contains(protocol::code(protocol::Error::unknown_member_id))) {
    return reset_refusal(plan.group.id, "it has members now; stop them first, or add --live");
  }
  return std::unexpected(
      kafka_failure("cannot reset the offsets of group '" + plan.group.id + "'", *codes.begin()));
}

}  // namespace

Outcome<ResetPlan> plan_reset(Client& client, const OffsetReset& reset) {
  const auto existing = read_group_to_reset(client, reset);
  if (!existing) return std::unexpected(existing.error());
  GroupDescription fresh;
  fresh.group = {reset.group_id, reset.create == "share" ? "share" : "classic", "", "Empty"};
  const GroupDescription& description = *existing ? **existing : fresh;
  auto rows = reset.kind == OffsetReset::Kind::undo ? rows_to_undo(client, description)
                                                    : rows_to_reset(client, reset, description);
  if (!rows) return std::unexpected(rows.error());
  ResetPlan plan{description.group, !*existing, *std::move(rows)};
  plan.is_live = !description.members.empty();
  if (auto planned = plan_skip(client, reset, plan); !planned)
    return std::unexpected(planned.error());
  const auto checked =
      plan.is_live ? check_live_reset(client, reset, plan) : check_idle_reset(client, reset, plan);
  if (!checked) return std::unexpected(checked.error());
  if (!reset.dry_run || plan.is_live) return plan;
  const std::string& state = plan.group.state;
  if (!description.members_unknown.empty() &&
      (state == "Stable" || state == "Assigning" || state == "Reconciling")) {
    warn_of_refusal("the group has members, and " + description.members_unknown, plan);
  } else if (plan.group.type == "share" &&
             !client.version_of<protocol::AlterShareGroupOffsetsRequest>()) {
    warn_of_refusal("the server does not support AlterShareGroupOffsets", plan);
  }
  return plan;
}

Outcome<void> apply_reset(Client& client, const OffsetReset& reset, ResetPlan& plan) {
  return plan.is_live ? reset_live(client, reset, plan) : reset_idle(client, reset, plan);
}

}  // namespace muster::host
