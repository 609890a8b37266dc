#include "admin/operations/unread_partitions.hpp"

#include "admin/operations/group_assignor.hpp"
#include "admin/operations/group_reading.hpp"
#include "admin/operations/log_offsets.hpp"
#include "admin/operations/topic_lookup.hpp"
#include "config/muster_apis.hpp"

#include <base/first_few.hpp>
#include <muster/protocol/messages/unread_partitions.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <ranges>
#include <thread>
#include <tuple>

namespace muster::host {
namespace unread_partitions {
namespace {

// The topics that the members read. A classic group shows them only while it is stable.
Outcome<std::set<std::string>> topics_of_members(Client& client, const GroupRow& group,
                                                 std::chrono::milliseconds patience) {
  const auto deadline = std::chrono::steady_clock::now() + patience;
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
    GroupDescription description;
    description.group = group;
    read_members(client, description);
    if (!description.members_unknown.empty() && group.state != "Dead") {
      return std::unexpected(Failure{description.members_unknown});
    }
    read_matched_topics(client, description);
    std::set<std::string> topics(description.matched_topics.begin(),
                                 description.matched_topics.end());
    for (const MemberRow& member : description.members) {
      topics.insert(member.topics.begin(), member.topics.end());
      if (!member.target) continue;
      for (const auto& [topic, partitions] : *member.target) topics.insert(topic);
    }
    if (!topics.empty() || !description.group.state.ends_with("Rebalance")) return topics;
    if (std::chrono::steady_clock::now() > deadline) {
      return std::unexpected(Failure{"the group is rebalancing"});
    }
  }
}

// Drops the partitions whose committed offset, given as `stale_offset`, is usable after all.
Outcome<void> read_ends(Client& client, Unread& partitions, const Unread& remembered) {
  TopicPartitions asked;
  for (const UnreadPartition& one : partitions) asked[one.topic].push_back(one.index);
  // A read_committed consumer starts at the last stable offset.
  const auto stable = list_offsets(client, asked, latest_timestamp, /*read_committed=*/true);
  const auto starts = stable ? list_offsets(client, asked, earliest_timestamp) : stable;
  const auto ends = starts ? list_offsets(client, asked, latest_timestamp) : starts;
  if (!ends) return std::unexpected(ends.error());
  Unread unusable;
  for (UnreadPartition& one : partitions) {
    OffsetRow row;
    row.topic = one.topic;
    row.partition = one.index;
    const Reading stable_end = offset_of(*stable, row);
    const Reading start = stable_end ? offset_of(*starts, row) : stable_end;
    const Reading end = start ? offset_of(*ends, row) : start;
    if (one.stale_offset >= 0) {
      // The log may have grown past an offset that was beyond it.
      const UnreadPartition* const before = find_same(remembered, one);
      const bool was_stale = before != nullptr && before->stale_offset == one.stale_offset;
      // An offline partition must not stop the command if it has an offset.
      if (!was_stale && (!end || (*start <= one.stale_offset && one.stale_offset <= *end)))
        continue;
    }
    if (!end) {
      return std::unexpected(Failure{"cannot read the end of " + one.topic + ":" +
                                     std::to_string(one.index) + ": " + end.error().what});
    }
    one.end = *stable_end;
    one.log_start = *start;
    one.was_empty = *start == *end && one.end == *end;
    unusable.push_back(std::move(one));
  }
  partitions = std::move(unusable);
  return {};
}

}  // namespace
}  // namespace unread_partitions

const UnreadPartition* find_same(const Unread& partitions, const UnreadPartition& wanted) {
  const auto place = [](const UnreadPartition& one) { return std::tie(one.topic, one.index); };
  const auto found = std::ranges::lower_bound(partitions, place(wanted), {}, place);
  return found != partitions.end() && found->is(wanted) ? &*found : nullptr;
}

Outcome<Unread> find_uncommitted(Client& client, const GroupRow& group,
                                 std::chrono::milliseconds patience, std::set<std::string> topics,
                                 const Unread& remembered) {
  auto read = unread_partitions::topics_of_members(client, group, patience);
  if (!read) return std::unexpected(read.error());
  const auto committed = read_committed(client, group);
  if (!committed) return std::unexpected(committed.error());
  if (read->empty()) {
    for (const auto& [place, offset] : *committed) read->insert(place.first);
  }
  topics.merge(*read);
  Unread found;
  for (const std::string& name : topics) {
    const auto metadata = topic_metadata(client, &name);
    if (!metadata) return std::unexpected(metadata.error());
    for (const auto& topic : metadata->message.topics) {
      if (topic.error_code != 0 && topic.error_code != code_of(Error::unknown_topic_or_partition)) {
        return std::unexpected(kafka_failure("topic '" + name + "'", topic.error_code));
      }
      for (std::int32_t index = 0; index < std::ssize(topic.partitions); ++index) {
        const auto offset = committed->find({name, index});
        // A share group moves on to the start of the log by itself.
        if (offset != committed->end() && group.type == "share") continue;
        found.push_back({name, topic.topic_id, index});
        if (offset != committed->end()) found.back().stale_offset = offset->second;
      }
    }
  }
  const auto ends = unread_partitions::read_ends(client, found, remembered);
  if (!ends) return std::unexpected(ends.error());
  return found;
}

void take_unowned_ends(Unread& partitions, const protocol::GroupSteering& state,
                       AssumedReset assumed) {
  for (UnreadPartition& one : partitions) {
    const auto* const listed = find_unowned(state, one.topic, one.index);
    if (listed == nullptr) continue;
    one.is_unowned = true;
    const std::int64_t end = assumed == AssumedReset::earliest ? 0 : std::min(one.end, listed->end);
    one.end = std::max(one.log_start, end);
    one.was_empty = one.end == one.log_start;
  }
}

protocol::Buffer encode_unread(const Unread& partitions) {
  constexpr std::size_t room_for_other_fields = 1024;
  protocol::UnreadPartitions all;
  for (const UnreadPartition& one : partitions) {
    if (all.topics.empty() || all.topics.back().name != one.topic) {
      all.topics.push_back({one.topic, one.topic_id});
    }
    all.topics.back().partitions.push_back({one.index, one.end, one.was_empty, one.stale_offset,
                                            one.stale_offset < 0 ? 0 : one.log_start});
  }
  if (partitions.empty() || all.size(0) + room_for_other_fields > muster_request_bytes) return {};
  return encode_message(all, 0);
}

Unread decode_unread(protocol::Bytes bytes) {
  Unread partitions;
  const auto all = protocol::decode<protocol::UnreadPartitions>(bytes, 0);
  if (!all) return partitions;
  for (const auto& topic : all->topics) {
    for (const auto& one : topic.partitions) {
      partitions.push_back(
          {std::string(topic.name), topic.id, one.index, one.end, one.was_empty, one.stale_offset});
    }
  }
  return partitions;
}

std::string UnreadReport::text() const {
  constexpr std::size_t most_named = 20;
  if (!unknown.empty()) return "cannot tell which partitions have no committed offset: " + unknown;
  std::vector<std::string> names;
  names.reserve(partitions.size());
  for (const UnreadPartition& one : partitions) {
    names.push_back(one.topic + ":" + std::to_string(one.index));
  }
  return "there is no committed offset inside the log of " + base::first_few(names, most_named);
}

Failure UnreadReport::ask_for_policy(const std::string& what) const {
  return {what + ": " + text() +
              ". Members with auto.offset.reset=latest would skip the records that arrive while "
              "nobody reads, and Muster cannot see that setting. Say which they use: "
              "--assume-latest starts such partitions where their reading stopped, and "
              "--assume-earliest lets them start at their first record",
          ExitCode::failed, code_of(Error::policy_violation)};
}

void to_json(nlohmann::ordered_json& json, const UnreadReport& report) {
  json = report.unknown.empty() ? nlohmann::ordered_json::array() : nlohmann::ordered_json();
  for (const UnreadPartition& one : report.partitions) {
    json.push_back({{"topic", one.topic}, {"partition", one.index}, {"offset", one.end}});
  }
}

}  // namespace muster::host
