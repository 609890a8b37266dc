#include "assignment/changelogs.hpp"

#include <common/parse.hpp>
#include <common/run_lost.hpp>
#include <common/scheduler.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>

#include <algorithm>
#include <utility>

#include "assignment/warmup_progress.hpp"

namespace muster::streams {
namespace {

using ListedOffsets = ShardMemory::Offsets;

constexpr std::int16_t list_offsets_version = 7;

std::span<const TopicInfo> changelogs_of(const SubtopologyIndex& topology, std::string_view id) {
  const auto found = topology.find(id);
  if (found == topology.end()) return {};
  return found->second->state_changelog_topics;
}

void list_offsets(Draft& draft, std::optional<ListedOffsets> starts) {
  constexpr std::int64_t latest = -1;
  constexpr std::int64_t earliest = -2;
  protocol::ListOffsetsRequest request;
  request.replica_id = -1;
  request.isolation_level = 1;  // A warm-up cannot read into an open transaction.
  const SubtopologyIndex topology = index_by_id(*draft.group.topology);
  each_subtopology(draft.held_back(),
                   [&](std::string_view id, std::span<const HeldBackTask> tasks) {
                     for (const TopicInfo& changelog : changelogs_of(topology, id)) {
                       auto& topic = request.topics.emplace_back();
                       topic.name = changelog.name;
                       for (const TaskId& task : tasks) {
                         auto& partition = topic.partitions.emplace_back();
                         partition.partition_index = task.partition;
                         partition.timestamp = starts ? latest : earliest;
                       }
                     }
                   });
  ShardMemory& memory = draft.context.memory;
  const std::uint64_t token = memory.next_token++;
  memory.lookups[token] = {draft.group_id, std::move(starts)};
  draft.call({token, protocol::ListOffsetsRequest::api_key, list_offsets_version,
              encode_message(request, list_offsets_version), std::nullopt});
}

// Leaves out the partitions that have failed, and logs the first failure in a row.
ListedOffsets read_listed(Draft& draft, const sdk::Reply& reply) {
  const protocol::Buffer body = groups::joined_body(reply);
  const auto response = protocol::decode<protocol::ListOffsetsResponse>(body, list_offsets_version);
  std::int16_t error = reply.kafka_error();
  ListedOffsets out;
  if (error == 0 && !response) error = protocol::code(protocol::Error::corrupt_message);
  if (error == 0) {
    for (const auto& topic : response->topics) {
      for (const auto& one : topic.partitions) {
        if (one.error_code != 0) {
          error = one.error_code;
        } else if (one.offset >= 0) {
          out[{std::string(topic.name), one.partition_index}] = one.offset;
        }
      }
    }
  }
  if (!std::exchange(draft.notes.has_lookup_failed, error != 0) && error != 0) {
    draft.context.host.warn(
        "group ", draft.group_id,
        ": warm-ups may take longer, because the offsets of a changelog cannot be listed: ",
        protocol::name(static_cast<protocol::Error>(error)));
  }
  return out;
}

// A client's position stays 0 in a changelog whose records have all expired, so that adds nothing.
std::optional<Changelogs> sum_up(std::span<const TopicInfo> topics, std::int32_t partition,
                                 const ListedOffsets& starts, const ListedOffsets& ends) {
  Changelogs sum;
  for (const TopicInfo& topic : topics) {
    const auto start = starts.find({topic.name, partition});
    const auto end = ends.find({topic.name, partition});
    if (start == starts.end() || end == ends.end() || end->second > INT64_MAX - sum.end) return {};
    if (end->second <= start->second) continue;
    sum.end += end->second;
    sum.records += end->second - start->second;
  }
  return sum;
}

// Members know more if a table is restored from its source topic, which is no listed changelog.
void add_reported_ends(const Group& group, HeldBackTasks& tasks) {
  for (const auto& [id, member] : group.members()) {
    for (const TaskOffset& reported : member.offsets.end) {
      const auto task = std::ranges::lower_bound(tasks, reported, comes_before);
      const auto end = offset_of(member.offsets.end, reported);
      if (task == tasks.end() || !is_same_task(*task, reported) || !end) continue;
      const Changelogs known = task->changelogs.value_or(Changelogs{});
      if (*end > known.end) task->changelogs = Changelogs{*end, *end - known.end + known.records};
    }
  }
}

}  // namespace

void measure_changelogs(Draft& draft) {
  if (draft.held_back().empty() || !draft.group.topology) return;
  const std::int64_t now_ms = draft.context.monotonic_ms();
  if (now_ms < draft.notes.lookup_due_ms) return;
  draft.notes.lookup_due_ms = now_ms + groups::run_lost_after_ms;
  list_offsets(draft, std::nullopt);
}

void note_changelogs(Draft& draft, const ShardMemory::Lookup& lookup, const sdk::Reply& reply) {
  const Group& group = draft.group;
  if (group.held_back.empty() || !group.topology) return;
  ListedOffsets listed = read_listed(draft, reply);
  if (!lookup.starts) return list_offsets(draft, std::move(listed));
  draft.notes.lookup_due_ms = draft.context.monotonic_ms() + warmup_interval_ms;

  const SubtopologyIndex topology = index_by_id(*group.topology);
  HeldBackTasks& tasks = draft.edit_held_back();
  for (HeldBackTask& task : tasks) {
    task.changelogs =
        sum_up(changelogs_of(topology, task.subtopology), task.partition, *lookup.starts, listed);
  }
  add_reported_ends(group, tasks);

  std::string_view caught_up;
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    const Member* member = group.find_member(tasks[i].member_id);
    if (member != nullptr && follow_warmup(draft, i, member->offsets))
      caught_up = tasks[i].member_id;
  }
  if (!caught_up.empty()) groups::Scheduler(draft).reassign(Cause::warmup, caught_up);
}

}  // namespace muster::streams
