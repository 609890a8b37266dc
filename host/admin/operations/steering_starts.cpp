#include "admin/operations/steering_starts.hpp"

#include "admin/operations/client.hpp"
#include "admin/operations/group_reading.hpp"
#include "admin/operations/readership.hpp"

#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>

#include <algorithm>
#include <deque>
#include <functional>
#include <utility>

namespace muster::host {
namespace steering_starts {
namespace {

using State = protocol::GroupSteering;

bool is_unread(const State& state, const UnreadPartition& one) {
  return may_be_unread(state, one.topic, one.index);
}

// A partition that the coordinator does not remember was added meanwhile, or retention has passed
// its offset meanwhile. Either way, all of it is unread. The exception is one that the coordinator
// has paused, which has its end already. A forced drain would have remembered that one too.
Unread with_remembered_ends(Unread partitions, const Unread& remembered, const State& state) {
  const bool is_forced = std::ranges::any_of(state.drains, &State::Drain::force);
  for (UnreadPartition& one : partitions) {
    const UnreadPartition* const found = find_same(remembered, one);
    const bool is_known = found != nullptr;
    one.was_empty = one.was_empty || (is_known && found->was_empty);
    const std::int64_t fallback = one.is_unowned && !is_forced ? one.end : 0;
    // An end that the log no longer reaches is as unusable as an offset there.
    one.end = std::max(one.log_start, is_known ? std::min(found->end, one.end) : fallback);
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

Plan make_plan(Client& client, const GroupRow& group, const State& before, const State& after,
               AssumedReset assumed) {
  const Unread remembered = decode_unread(before.unread);
  std::set<std::string> topics;
  for (const UnreadPartition& one : remembered) topics.insert(one.topic);
  for (const State* state : {&before, &after}) {
    for (const auto& topic : state->topics) topics.emplace(topic.name);
  }
  auto all =
      find_uncommitted(client, group, std::chrono::seconds(5), std::move(topics), remembered);
  if (!all) return {{{}, all.error().what}, {before.unread.begin(), before.unread.end()}};
  take_unowned_ends(*all, before, assumed);
  const Unread earlier = with_remembered_ends(*all, remembered, before);
  Plan plan;
  Unread unread;
  for (std::size_t i = 0; i < all->size(); ++i) {
    const bool was_unread = is_unread(before, earlier[i]);
    const UnreadPartition& one = was_unread ? earlier[i] : (*all)[i];
    if (is_unread(after, one)) unread.push_back(one);
    if (changes_reading(before, after, one.topic, one.index)) {
      plan.changing.partitions.push_back(one);
    }
  }
  plan.to_remember = encode_unread(unread);
  return plan;
}

// Other members may have taken over what a forced drain has freed.
void drop_those_with_readers(Client& client, const GroupRow& group, const State& state,
                             Unread& partitions) {
  if (state.drains_all || partitions.empty()) return;
  GroupDescription description;
  description.group = group;
  read_members(client, description);
  const Readership readership(description);
  std::erase_if(partitions, [&](const UnreadPartition& one) {
    return !one.is_unowned && readership.is_known() && readership.subscribes_to(one.topic) &&
           !readership.leaves_out(one.topic, one.index);
  });
}

bool has_older_records(const UnreadPartition& one) { return !one.was_empty; }

bool depends_on_policy(const UnreadReport& unread) {
  return !unread.unknown.empty() || std::ranges::any_of(unread.partitions, has_older_records);
}

// Commits the starts that are known, and removes their partitions from `unread`.
Outcome<void> keep_starts(Client& client, const GroupRow& group, UnreadReport& unread,
                          AssumedReset assumed, bool is_dry) {
  const auto is_wanted = [&](const UnreadPartition& one) {
    return assumed == AssumedReset::latest || one.was_empty;
  };
  if (!unread.unknown.empty()) return std::unexpected(Failure{unread.unknown});
  if (!is_dry) return commit_ends(client, group, unread.partitions, is_wanted);
  std::erase_if(unread.partitions, is_wanted);
  return {};
}

Outcome<SteeringReport> stop(Client& client, const GroupRow& group,
                             protocol::SteerGroupRequest request, Plan plan) {
  request.unread = plan.to_remember;
  auto report = send_steering(client, request);
  if (!report) return report;
  // What this leaves undone is done or refused when the partitions are resumed.
  (void)keep_starts(client, group, plan.changing, AssumedReset::unknown, request.dry_run);
  report->unread = std::move(plan.changing);
  report->notes.clear();
  if (report->unread.is_empty()) return report;
  const bool pauses = request.action == static_cast<std::int8_t>(SteerAction::pause);
  const std::string end = pauses ? "resume" : "drain --cancel";
  report->notes.push_back(report->unread.text() + ". End this with `" + end +
                          " --assume-latest` or `" + end +
                          " --assume-earliest`, as the members' auto.offset.reset is");
  return report;
}

Outcome<SteeringReport> resume(Client& client, const GroupRow& group,
                               const protocol::SteerGroupRequest& request, UnreadReport unread,
                               AssumedReset assumed) {
  const bool resumes = request.action == static_cast<std::int8_t>(SteerAction::resume);
  const std::string cannot =
      (resumes ? "cannot resume group '" : "cannot cancel the drain of group '") + group.id + "'";
  if (assumed == AssumedReset::unknown && depends_on_policy(unread)) {
    std::erase_if(unread.partitions, std::not_fn(has_older_records));
    return std::unexpected(unread.ask_for_policy(cannot));
  }
  const auto from_start = std::ranges::count_if(unread.partitions, [&](const auto& one) {
    return assumed == AssumedReset::latest && !one.was_empty && one.end == one.log_start;
  });
  const auto kept = keep_starts(client, group, unread, assumed, request.dry_run);
  if (!kept && assumed != AssumedReset::earliest) {
    return std::unexpected(Failure{
        cannot + ": its partitions without an offset cannot be started at their former ends: " +
            kept.error().what + "; if the members use auto.offset.reset=earliest, add " +
            "--assume-earliest",
        ExitCode::failed, code_of(Error::policy_violation)});
  }
  auto report = send_steering(client, request);
  if (!report) return report;
  report->unread = std::move(unread);
  if (from_start > 0) {
    report->notes.push_back(
        "partitions that start at their first record, because no later end is "
        "remembered for them: " +
        std::to_string(from_start));
  }
  return report;
}

}  // namespace
}  // namespace steering_starts

Outcome<SteeringReport> steer_and_keep_starts(Client& client, const GroupRow& group,
                                              protocol::SteerGroupRequest request,
                                              AssumedReset assumed) {
  namespace starts = steering_starts;
  const auto action = static_cast<SteerAction>(request.action);
  const bool stops =
      action == SteerAction::pause || (action == SteerAction::drain && request.force);
  const bool resumes = action == SteerAction::resume || action == SteerAction::cancel_drain;
  // The coordinator knows a share group's policy, and keeps its starts.
  if ((!stops && !resumes) || group.type == "share") return send_steering(client, request);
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

  starts::Plan plan = starts::make_plan(client, group, before->state, after->state, assumed);
  if (stops) return starts::stop(client, group, request, std::move(plan));
  if (action == SteerAction::cancel_drain) {
    starts::drop_those_with_readers(client, group, before->state, plan.changing.partitions);
  }
  return starts::resume(client, group, request, std::move(plan.changing), assumed);
}

Outcome<protocol::Buffer> starts_of_move(Client& client, const std::string& group,
                                         UnreadReport& unread, AssumedReset assumed) {
  if (unread.is_empty()) return protocol::Buffer{};
  // Only a group on Muster has any steering.
  if (const auto steering = read_steering(client, group)) {
    take_unowned_ends(unread.partitions, steering->state, assumed);
  }
  const std::string cannot = "cannot move group '" + group + "'";
  if (assumed == AssumedReset::unknown && steering_starts::depends_on_policy(unread)) {
    std::erase_if(unread.partitions, std::not_fn(steering_starts::has_older_records));
    return std::unexpected(unread.ask_for_policy(cannot));
  }
  protocol::Buffer encoded = encode_unread(unread.partitions);
  if (!encoded.empty() || assumed == AssumedReset::earliest) return encoded;
  return std::unexpected(
      Failure{cannot + ": its partitions cannot be started at their present ends: " +
              (unread.unknown.empty() ? "too many have no committed offset" : unread.unknown) +
              "; if the members use auto.offset.reset=earliest, add --assume-earliest"});
}

}  // namespace muster::host
