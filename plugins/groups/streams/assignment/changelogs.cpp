#include "assignment/changelogs.hpp"

#include <common/parse.hpp>
#include <common/run_lost.hpp>
#include <common/scheduler.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>

#include <algorithm>
#include <utility>

#include "assignment/warmup_progress.hpp"

namespace muster::streams {
namespace {

using ListedOffsets = ShardMemory::Offsets;
using Lookup = ShardMemory::Lookup;

constexpr std::int16_t list_offsets_version = 7;
constexpr std::int16_t offset_fetch_version = 8;
constexpr std::int64_t latest_timestamp = -1;
constexpr std::int64_t earliest_timestamp = -2;

std::span<const TopicInfo> changelogs_of(const SubtopologyIndex& topology, std::string_view id) {
  const auto found = topology.find(id);
  if (found == topology.end()) return {};
  return found->second->state_changelog_topics;
}

template <class Request>
void send_lookup(Draft& draft, Lookup lookup, const Request& request, std::int16_t version) {
  ShardMemory& memory = draft.context.memory;
  const std::uint64_t token = memory.next_token++;
  memory.lookups[token] = std::move(lookup);
  draft.call({token, Request::api_key, version, encode_message(request, version), std::nullopt});
}

void list_offsets(Draft& draft, Lookup lookup) {
  protocol::ListOffsetsRequest request;
  request.replica_id = -1;
  request.isolation_level = 1;  // A warm-up cannot read into an open transaction.
  const auto timestamp = lookup.step == Lookup::Step::ends ? latest_timestamp : earliest_timestamp;
  const SubtopologyIndex topology = index_by_id(*draft.group.topology);
  each_subtopology(
      draft.held_back(), [&](std::string_view id, std::span<const HeldBackTask> tasks) {
        for (const TopicInfo& changelog : changelogs_of(topology, id)) {
          auto& topic = request.topics.emplace_back();
          topic.name = changelog.name;
          for (const TaskId& task : tasks) {
            topic.partitions.push_back({.partition_index = task.partition, .timestamp = timestamp});
          }
        }
      });
  send_lookup(draft, std::move(lookup), request, list_offsets_version);
}

// A client restores a table from its source topic only up to the committed offset. Returns false
// if there is no such table.
bool fetch_committed(Draft& draft, const Lookup& lookup) {
  protocol::OffsetFetchRequest request;
  request.groups.push_back({.group_id = draft.group_id});
  auto& topics = request.groups.back().topics.emplace();
  for (const auto& [at, end] : lookup.ends) {
    if (!draft.group.readers.contains(at.first)) continue;
    if (topics.empty() || topics.back().name != at.first) topics.emplace_back().name = at.first;
    topics.back().partition_indexes.push_back(at.second);
  }
  if (!topics.empty()) send_lookup(draft, lookup, request, offset_fetch_version);
  return !topics.empty();
}

// After a failure the log's end stays, which is never too low.
void lower_to_committed(ListedOffsets& ends, const sdk::Reply& reply) {
  const protocol::Buffer body = groups::joined_body(reply);
  const auto response = protocol::decode<protocol::OffsetFetchResponse>(body, offset_fetch_version);
  if (!response || response->groups.empty() || response->groups.front().error_code != 0) return;
  for (const auto& topic : response->groups.front().topics) {
    for (const auto& one : topic.partitions) {
      const auto end = ends.find({std::string(topic.name), one.partition_index});
      if (end != ends.end() && one.error_code == 0)
        end->second = std::clamp<std::int64_t>(one.committed_offset, 0, end->second);
    }
  }
}

// Leaves out the partitions that have failed, and logs the first failure in a row.
ListedOffsets read_listed(Draft& draft, const sdk::Reply& reply,
                          std::string_view effect = "warm-ups may take longer") {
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
    draft.context.host.warn("group ", draft.group_id, ": ", effect,
                            ", because the offsets of a changelog cannot be listed: ",
                            protocol::name(static_cast<protocol::Error>(error)));
  }
  return out;
}

void note_added(Draft& draft, const Lookup& lookup, const sdk::Reply& reply) {
  Inquiry& inquiry = draft.notes.stale_changelog;
  if (inquiry.subject != lookup.fingerprint) return;
  const ListedOffsets ends = read_listed(draft, reply, "a new topology waits");
  if (draft.notes.has_lookup_failed) return;
  const auto used = std::ranges::find_if(ends, [](const auto& end) { return end.second > 0; });
  inquiry.finding = used == ends.end() ? "" : used->first.first;
  inquiry.expires_ms = draft.context.monotonic_ms() + inquiry_ms;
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
    sum.unreachable += 2;
  }
  return sum;
}

// Members know more if a changelog could not be listed, or if the topology does not name it.
void add_reported_ends(const Group& group, HeldBackTasks& tasks) {
  for (const auto& [id, member] : group.members()) {
    for (const TaskOffset& reported : member.offsets.end) {
      const auto task = std::ranges::lower_bound(tasks, reported, comes_before);
      const auto end = offset_of(member.offsets.end, reported);
      if (task == tasks.end() || !is_same_task(*task, reported) || !end) continue;
      const Changelogs known = task->changelogs.value_or(Changelogs{});
      if (*end > known.end)
        task->changelogs = Changelogs{*end, *end - known.end + known.records, known.unreachable};
    }
  }
}

}  // namespace

void measure_changelogs(Draft& draft) {
  if (draft.held_back().empty() || !draft.group.topology) return;
  const std::int64_t now_ms = draft.context.monotonic_ms();
  if (now_ms < draft.notes.lookup_due_ms) return;
  draft.notes.lookup_due_ms = now_ms + groups::run_lost_after_ms;
  list_offsets(draft, {draft.group_id});
}

std::optional<std::string> find_stale_changelog(Draft& draft, const std::string& fingerprint,
                                                std::span<const std::string_view> added) {
  const sdk::Metadata metadata = draft.context.metadata();
  protocol::ListOffsetsRequest request;
  request.replica_id = -1;
  for (const std::string_view name : added) {
    const auto partitions = counts_of(metadata)(name);
    if (!partitions) continue;
    request.topics.push_back({.name = name});
    for (std::int32_t index = 0; index < *partitions; ++index) {
      request.topics.back().partitions.push_back(
          {.partition_index = index, .timestamp = latest_timestamp});
    }
  }
  if (request.topics.empty()) return "";
  Inquiry& inquiry = draft.notes.stale_changelog;
  if (const std::int64_t now_ms = draft.context.monotonic_ms(); now_ms >= inquiry.expires_ms) {
    inquiry = {fingerprint, now_ms + inquiry_ms};
    send_lookup(draft,
                {.group = draft.group_id, .step = Lookup::Step::added, .fingerprint = fingerprint},
                request, list_offsets_version);
  }
  return inquiry.subject == fingerprint ? inquiry.finding : std::nullopt;
}

void note_changelogs(Draft& draft, ShardMemory::Lookup lookup, const sdk::Reply& reply) {
  if (lookup.step == Lookup::Step::added) return note_added(draft, lookup, reply);
  const Group& group = draft.group;
  if (group.held_back.empty() || !group.topology) return;
  if (lookup.step == Lookup::Step::starts) {
    return list_offsets(draft, {draft.group_id, Lookup::Step::ends, read_listed(draft, reply)});
  }
  if (std::exchange(lookup.step, Lookup::Step::committed) == Lookup::Step::ends) {
    lookup.ends = read_listed(draft, reply);
    if (fetch_committed(draft, lookup)) return;
  } else {
    lower_to_committed(lookup.ends, reply);
  }
  draft.notes.lookup_due_ms = draft.context.monotonic_ms() + warmup_interval_ms;

  const SubtopologyIndex topology = index_by_id(*group.topology);
  HeldBackTasks& tasks = draft.edit_held_back();
  for (HeldBackTask& task : tasks) {
    task.changelogs = sum_up(changelogs_of(topology, task.subtopology), task.partition,
                             lookup.starts, lookup.ends);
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
