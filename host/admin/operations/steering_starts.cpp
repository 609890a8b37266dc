#include "admin/operations/steering_starts.hpp"

#include "admin/operations/client.hpp"
#include "admin/operations/group_reading.hpp"

#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>

#include <algorithm>
#include <deque>
#include <utility>

namespace muster::host {
namespace steering_starts {
namespace {

using State = protocol::GroupSteering;

bool is_unread(const State& state, const UnreadPartition& one) {
  return may_be_unread(state, one.topic, one.index);
}

// A partition that the coordinator does not remember was added meanwhile, or retention has passed
// its offset meanwhile. Either way, all of it is unread.
Unread with_remembered_ends(Unread partitions, const Unread& remembered) {
  for (UnreadPartition& one : partitions) {
    const UnreadPartition* const found = find_same(remembered, one);
    const bool is_known = found != nullptr;
    one.was_empty = one.was_empty || (is_known && found->was_empty);
    // An end that the log no longer reaches is as unusable as an offset there.
    one.end = std::max(one.log_start, is_known ? std::min(found->end, one.end) : 0);
  }
  return partitions;
}

// Commits the ends of the partitions that `is_wanted` selects, and removes them from the list.
Outcome<void> commit_ends(Client& client, const GroupRow& group, Unread& partitions,
                          const auto& is_wanted) {
  using Response = protocol::OffsetCommitResponse;
  constexpr std::int16_t newest_by_name = 9;
  if (std::ranges::none_of(partitions, is_wanted)) return {};
  // An owner may have committed while the ends were read.
  const auto committed = read_committed(client, group);
  if (!committed) return std::unexpected(committed.error());
  std::erase_if(partitions, [&](const auto& one) {
    const auto found = committed->find({one.topic, one.index});
    return found != committed->end() && protocol::is_usable_offset(found->second, one);
  });
  std::deque<std::string> metadata;
  protocol::OffsetCommitRequest request;
  request.group_id = group.id;
  request.member_id = protocol::member_of_start;
  for (const UnreadPartition& one : partitions) {
    if (!is_wanted(one)) continue;
    auto& topics = request.topics;
    if (topics.empty() || topics.back().name != one.topic) topics.emplace_back().name = one.topic;
    topics.back().partitions.push_back(
        {.partition_index = one.index,
         .committed_offset = one.end,
         .committed_metadata = metadata.emplace_back(protocol::metadata_of_unread(one))});
  }
  const auto first_error = [](const Response& message) {
    for (const auto& topic : message.topics) {
      for (const auto& one : topic.partitions) {
        if (one.error_code != 0) return one.error_code;
      }
    }
    return std::int16_t{0};
  };
  const auto reply = client.ask_loaded<Response>(request, first_error, newest_by_name);
  if (!reply) return std::unexpected(reply.error());
  if (const std::int16_t error = first_error(reply->message); error != 0) {
    return std::unexpected(kafka_failure("the commit has failed", error));
  }
  std::erase_if(partitions, is_wanted);
  return {};
}

struct Plan {
  UnreadReport changing;  // the partitions that the request stops or resumes
  protocol::Buffer to_remember = {};
};

Plan make_plan(Client& client, const GroupRow& group, const State& before, const State& after) {
  const Unread remembered = decode_unread(before.unread);
  std::set<std::string> topics;
  for (const UnreadPartition& one : remembered) topics.insert(one.topic);
  for (const State* state : {&before, &after}) {
    for (const auto& topic : state->topics) topics.emplace(topic.name);
  }
  auto all =
      find_uncommitted(client, group, std::chrono::seconds(5), std::move(topics), remembered);
  if (!all) return {{{}, all.error().what}, {before.unread.begin(), before.unread.end()}};
  const Unread earlier = with_remembered_ends(*all, remembered);
  Plan plan;
  Unread unread;
  for (std::size_t i = 0; i < all->size(); ++i) {
    const bool was_unread = is_unread(before, earlier[i]);
    const UnreadPartition& one = was_unread ? earlier[i] : (*all)[i];
    if (is_unread(after, one)) unread.push_back(one);
    // A forced drain may leave any partition unread, but a pause surely does.
    if (is_unread(after, one) != was_unread ||
        is_paused(after, one.topic, one.index) != is_paused(before, one.topic, one.index)) {
      plan.changing.partitions.push_back(one);
    }
  }
  plan.to_remember = encode_unread(unread);
  return plan;
}

}  // namespace
}  // namespace steering_starts

Outcome<SteeringReport> steer_and_keep_starts(Client& client, const GroupRow& group,
                                              protocol::SteerGroupRequest request,
                                              bool assumes_latest) {
  namespace starts = steering_starts;
  const auto action = static_cast<SteerAction>(request.action);
  const bool stops =
      action == SteerAction::pause || (action == SteerAction::drain && request.force);
  if (!stops && action != SteerAction::resume && action != SteerAction::cancel_drain) {
    return send_steering(client, request);
  }
  const bool is_dry = std::exchange(request.dry_run, true);
  auto after = send_steering(client, request);
  request.dry_run = is_dry;
  if (!after) return after;
  if (!after->changed) return send_steering(client, request);
  const auto before = read_steering(client, group.id);
  if (!before) return before;
  const auto is_forced = &protocol::GroupSteering::Drain::force;
  if (action == SteerAction::cancel_drain &&
      std::ranges::none_of(before->state.drains, is_forced)) {
    return send_steering(client, request);
  }

  starts::Plan plan = starts::make_plan(client, group, before->state, after->state);
  const auto from_start = std::ranges::count_if(plan.changing.partitions, [&](const auto& one) {
    return assumes_latest && !one.was_empty && one.end == one.log_start;
  });
  const auto is_wanted = [&](const UnreadPartition& one) {
    return assumes_latest || one.was_empty;
  };
  // If this fails, the report names the partitions.
  const auto commit = [&]() -> Outcome<void> {
    if (!plan.changing.unknown.empty()) return std::unexpected(Failure{plan.changing.unknown});
    if (!is_dry) return starts::commit_ends(client, group, plan.changing.partitions, is_wanted);
    if (group.type != "share") std::erase_if(plan.changing.partitions, is_wanted);
    return {};
  };
  if (const auto committed = stops ? Outcome<void>{} : commit(); !committed && assumes_latest) {
    return std::unexpected(
        Failure{"cannot start the partitions of group '" + group.id +
                "' at their former ends, so they stay unread: " + committed.error().what});
  }
  if (stops) request.unread = plan.to_remember;
  auto report = send_steering(client, request);
  if (!report) return report;
  if (stops) (void)commit();
  report->unread = std::move(plan.changing);
  const std::string end = action == SteerAction::pause ? "resume" : "drain --cancel";
  const bool may_start =
      stops && group.type != "share" && (is_dry || !report->state.unread.empty());
  report->notes = report->unread.notes(
      group.id,
      may_start ? "`" + end + " --assume-latest` starts them at their present ends." : "");
  if (from_start > 0) {
    report->notes.push_back(
        "partitions that start at their first record, because no later end is "
        "remembered for them: " +
        std::to_string(from_start));
  }
  return report;
}

}  // namespace muster::host
