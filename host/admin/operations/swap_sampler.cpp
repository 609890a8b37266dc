#include "admin/operations/swap_sampler.hpp"

#include "admin/operations/group_lag.hpp"
#include "admin/operations/group_reading.hpp"
#include "admin/operations/log_offsets.hpp"
#include "admin/operations/readership.hpp"
#include "admin/operations/topic_lookup.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <vector>

namespace muster::host {
namespace swap_sampler {
namespace {

template <class Source>
std::int64_t now_ms() {
  return std::chrono::floor<std::chrono::milliseconds>(Source::now().time_since_epoch()).count();
}

// Empty if the lag is known well enough. A large group's ages are read in part, the highest first.
std::string why_lag_is_unknown(const GroupDescription& description) {
  if (!description.offsets_unknown.empty()) return description.offsets_unknown;
  if (!description.ends_unknown.empty()) return description.ends_unknown;
  for (const OffsetRow& row : description.offsets) {
    if (!row.end && !row.lacks_partition())
      return row.topic + "-" + std::to_string(row.partition) + ": " + row.end.error().what;
  }
  const auto is_timed = [](const OffsetRow& row) { return row.lag() > 0 && row.lag_ms; };
  return std::ranges::any_of(description.offsets, is_timed) ? "" : description.lag_times_unknown;
}

// A group that keeps up needs no record's time, so a missing right would show only after the swap.
std::string why_records_are_unreadable(Client& client, const GroupDescription& description) {
  std::vector<OffsetRow> probes;
  for (const OffsetRow& row : description.offsets) {
    const bool is_probed = !probes.empty() && probes.back().topic == row.topic;
    if (is_probed || row.member.empty() || !row.end || *row.end == 0) continue;
    probes.push_back({.topic = row.topic,
                      .partition = row.partition,
                      .committed = *row.end - 1,
                      .metadata = {},
                      .end = row.end,
                      .member = {}});
  }
  std::vector<OffsetRow*> rows;
  rows.reserve(probes.size());
  for (OffsetRow& row : probes) rows.push_back(&row);
  if (const auto read = read_log_ranges(client, rows); !read) return read.error().what;
  return RecordTimes().read(client, rows, now_ms<std::chrono::system_clock>());
}

bool is_deleted(Client& client, const std::string& topic) {
  const auto metadata = topic_metadata(client, &topic);
  return metadata && !metadata->message.topics.empty() &&
         metadata->message.topics.front().error_code == code_of(Error::unknown_topic_or_partition);
}

}  // namespace
}  // namespace swap_sampler

Outcome<GroupDescription> read_membership(Client& client, const std::string& id) {
  auto group = find_group(client, id);
  if (!group) return std::unexpected(group.error());
  return describe_members(client, *group);
}

Outcome<SwapSample> SwapSampler::read(Client& client, GroupDescription description) {
  read_offsets(client, description);
  read_lag_times(client, times_, description, swap_sampler::now_ms<std::chrono::system_clock>());
  std::string why = swap_sampler::why_lag_is_unknown(description);
  if (why.empty() && !std::exchange(has_probed_, true))
    why = swap_sampler::why_records_are_unreadable(client, description);
  if (!why.empty()) {
    return std::unexpected(
        Failure{"cannot read the lag of group '" + description.group.id + "': " + why});
  }
  SwapSample sample;
  sample.at_ms = swap_sampler::now_ms<std::chrono::steady_clock>();
  for (const MemberRow& member : description.members) {
    // A static member that has left is still listed.
    if (member.epoch.value_or(0) >= 0) sample.members.insert(member.id);
    sample.warms_up |= member.target_tasks && !member.target_tasks->warmup.empty();
  }
  const Readership readership(description);
  if (readership.is_known()) forget_unneeded(client, readership);
  for (const OffsetRow& row : description.offsets) {
    const PartitionName name{row.topic, row.partition};
    if (!row.member.empty()) read_before_.insert(name);
    // Old offsets of topics that nobody reads any more say nothing about an assignor.
    const bool is_read = !row.member.empty() || read_before_.contains(name);
    if (!row.end || row.is_unwatched || !is_read) continue;
    const bool waits = row.backlog != Backlog::none && row.backlog != Backlog::open_transaction;
    sample.partitions.push_back({name, row.member, row.committed.value_or(-1), *row.end,
                                 waits ? row.lag().value_or(0) : 0, row.lag_ms});
  }
  if (readership.is_known()) {
    std::set<PartitionName>& unread = sample.unread.emplace();
    for (const PartitionName& name : read_before_) {
      if (readership.leaves_out(name.first, name.second)) unread.insert(name);
    }
    count_moves(description);
  }
  sample.moves = moves_;
  return sample;
}

void SwapSampler::forget_unneeded(Client& client, const Readership& readership) {
  std::map<std::string, bool> deleted;
  std::erase_if(read_before_, [&](const PartitionName& name) {
    const auto& [topic, partition] = name;
    if (!readership.leaves_out(topic, partition)) return !readership.subscribes_to(topic);
    if (!is_swapped_) return true;
    if (!deleted.contains(topic)) deleted[topic] = swap_sampler::is_deleted(client, topic);
    return deleted[topic];
  });
}

void SwapSampler::count_moves(const GroupDescription& description) {
  decltype(holdings_) now;
  for (const MemberRow& member : description.members) {
    for (const auto& [source, numbers] : member.final_active()) {
      for (const std::int32_t number : numbers)
        now.emplace(PartitionName{source, number}, member.instance_id.value_or(member.id));
    }
  }
  std::vector<std::pair<PartitionName, std::string>> changes;
  std::ranges::set_symmetric_difference(holdings_, now, std::back_inserter(changes));
  std::set<PartitionName> moved;
  for (const auto& [name, member] : changes) moved.insert(name);
  if (is_swapped_) moves_ += moved.size();
  holdings_ = std::move(now);
}

}  // namespace muster::host
