#include "admin/operations/group_sampler.hpp"

#include "admin/operations/group_reading.hpp"
#include "admin/operations/group_steering.hpp"

#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>

#include <algorithm>
#include <numeric>
#include <ranges>
#include <thread>

namespace muster::host {
namespace group_sampler {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::seconds offsets_period{1};
constexpr std::chrono::seconds members_period{10};
constexpr std::size_t groups_per_request = 200;
constexpr std::int16_t first_find_of_many = 4;

template <class Source>
std::int64_t now_ms() {
  return std::chrono::floor<std::chrono::milliseconds>(Source::now().time_since_epoch()).count();
}

// Of all members, with those of a streams group's sub-topologies.
std::set<std::string> topics_read_by(const GroupDescription& description) {
  std::set<std::string> topics;
  for (const MemberRow& member : description.members) {
    topics.insert_range(member.topics);
    topics.insert_range(member.assigned | std::views::keys);
    if (member.target) topics.insert_range(*member.target | std::views::keys);
  }
  for (const auto& [id, row] : description.subtopologies) topics.insert_range(row.inputs());
  return topics;
}

// Those that the meter knows, or else those for which the group has offsets.
std::set<std::string> topics_last_read(Client& coordinator, MeteredGroup& group) {
  auto topics = group.meter.topics() | std::views::keys | std::ranges::to<std::set>();
  if (!topics.empty()) return topics;
  const auto committed = read_committed(coordinator, group.description.group);
  if (!committed) group.description.members_unknown = committed.error().what;
  for (const auto& [place, offset] : committed.value_or({})) topics.insert(place.first);
  return topics;
}

// A topic that does not exist has no partitions.
std::map<std::string, Outcome<std::size_t>, std::less<>> sizes_of(
    Client& client, const std::set<std::string>& topics) {
  std::map<std::string, Outcome<std::size_t>, std::less<>> sizes;
  if (topics.empty()) return sizes;
  protocol::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  for (const std::string& name : topics) request.topics->emplace_back().name = name;
  const auto reply = client.ask<protocol::MetadataResponse>(request);
  if (!reply) {
    for (const std::string& name : topics) sizes[name] = std::unexpected(reply.error());
    return sizes;
  }
  for (const auto& topic : reply->message.topics) {
    const std::string name(topic.name.value_or(""));
    sizes[name] = topic.partitions.size();
    if (topic.error_code == 0 || topic.error_code == code_of(Error::unknown_topic_or_partition))
      continue;
    sizes[name] =
        std::unexpected(kafka_failure("cannot describe topic '" + name + "'", topic.error_code));
  }
  return sizes;
}

std::set<PartitionName> paused_in(Client& client, const GroupDescription& description) {
  std::set<PartitionName> paused;
  auto unowned = description.offsets |
                 std::views::filter([](const OffsetRow& row) { return row.member.empty(); });
  if (unowned.empty()) return paused;
  if (!client.is_local() && !is_muster(client, description.group.id).value_or(false)) return paused;
  const auto steering = read_steering(client, description.group.id);
  for (const OffsetRow& row : unowned) {
    if (steering && protocol::is_withheld(steering->state, row.topic, row.partition))
      paused.emplace(row.topic, row.partition);
  }
  return paused;
}

Reading offset_in(const Outcome<PartitionOffsets>& offsets,
                  const std::pair<std::string, std::int32_t>& place) {
  if (!offsets) return std::unexpected(offsets.error());
  const auto found = offsets->find(place);
  return found != offsets->end() ? found->second : std::unexpected(Failure{"not in the response"});
}

}  // namespace
}  // namespace group_sampler

Outcome<ClusterGroups> read_cluster_groups(Client& client) {
  auto own = read_groups(client, {});
  if (!own) return std::unexpected(own.error());
  ClusterGroups all{std::move(*own), {}};
  if (client.is_local()) return all;
  protocol::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  const auto reply = client.ask<protocol::MetadataResponse>(request);
  if (!reply) return std::unexpected(reply.error());
  if (reply->message.brokers.size() == 1) return all;
  for (const auto& node : reply->message.brokers) {
    const auto listed =
        client.broker({std::string(node.host), static_cast<std::uint16_t>(node.port)})
            .and_then([](Client* broker) { return read_groups(*broker, {}); });
    if (listed) {
      all.groups.append_range(*listed);
    } else {
      all.problems.push_back("the groups of broker " + std::to_string(node.node_id) +
                             " are missing: " + listed.error().what);
    }
  }
  std::ranges::sort(all.groups, {}, &GroupRow::id);
  all.groups.erase(std::ranges::unique(all.groups, {}, &GroupRow::id).begin(), all.groups.end());
  return all;
}

void GroupSampler::set_groups(const std::vector<GroupRow>& groups,
                              const std::set<std::string>& followed_empty) {
  const auto is_same = [&](const MeteredGroup& known, const GroupRow& row) {
    return known.description.group.id == row.id && known.description.group.type == row.type &&
           known.is_followed_empty == followed_empty.contains(row.id);
  };
  if (std::ranges::equal(groups_, groups, is_same)) return;
  std::map<std::string, MeteredGroup> former;
  for (MeteredGroup& group : std::exchange(groups_, {})) {
    former[group.description.group.id] = std::move(group);
  }
  for (const GroupRow& row : groups) {
    auto known = former.extract(row.id);
    MeteredGroup& group = groups_.emplace_back(known ? std::move(known.mapped()) : MeteredGroup());
    if (!known) group.since_ms = group_sampler::now_ms<group_sampler::Clock>();
    group.description.group = row;
    group.is_followed_empty = followed_empty.contains(row.id);
  }
  coordinators_.assign(groups.size(), &client_);
  owners_.assign(groups.size(), {});
  owners_problems_.assign(groups.size(), {});
  refreshed_.reset();
}

bool GroupSampler::sample() {
  const auto now = group_sampler::Clock::now();
  const bool refreshes = !refreshed_ || now - *refreshed_ >= group_sampler::members_period;
  if (refreshes) {
    read_records();
    read_owners();
    refreshed_ = now;
  }
  read_offsets();
  return refreshes;
}

void GroupSampler::run(Duration longest, const std::function<bool(Duration)>& goes_on) {
  using group_sampler::Clock;
  // This finds the coordinators and connects to the leaders, which would delay the first sample.
  read_offsets();
  read_owners();
  (void)list_offsets(client_, partitions_, latest_timestamp);
  const auto began = Clock::now();
  for (refreshed_ = began;;) {
    const auto started = Clock::now();
    sample();
    elapsed_ = std::chrono::floor<Duration>(started - began);
    if (elapsed_ >= longest || !goes_on(elapsed_)) {
      if (longest.count() != 0) read_records();
      return;
    }
    // A slow cluster gets as much time to rest as a sample has taken.
    const auto period =
        std::max<Clock::duration>(group_sampler::offsets_period, 2 * (Clock::now() - started));
    std::this_thread::sleep_until(std::min(started + period, began + longest));
  }
}

void GroupSampler::each_batch(const std::function<void(Client&, Batch)>& read) {
  std::map<Client*, std::vector<std::size_t>> by_coordinator;
  for (std::size_t i = 0; i < groups_.size(); ++i) by_coordinator[coordinators_[i]].push_back(i);
  for (const auto& [coordinator, indexes] : by_coordinator) {
    for (const auto batch : indexes | std::views::chunk(group_sampler::groups_per_request)) {
      read(*coordinator, batch);
    }
  }
}

// A group whose coordinator cannot be reached keeps the former one, whose error is then reported.
void GroupSampler::find_coordinators(const std::vector<std::size_t>& lost) {
  using Request = protocol::FindCoordinatorRequest;
  if (client_.is_local() || client_.version_of<Request>() < group_sampler::first_find_of_many)
    return;
  for (const auto batch : lost | std::views::chunk(group_sampler::groups_per_request)) {
    Request request;
    std::map<std::string_view, std::size_t> indexes;
    for (const std::size_t i : batch) {
      indexes[request.coordinator_keys.emplace_back(groups_[i].description.group.id)] = i;
    }
    const auto reply = client_.ask<protocol::FindCoordinatorResponse>(request);
    if (!reply) return;
    for (const auto& found : reply->message.coordinators) {
      if (found.error_code != 0 || !indexes.contains(found.key)) continue;
      Client*& coordinator = coordinators_[indexes[found.key]];
      coordinator =
          client_.broker({std::string(found.host), static_cast<std::uint16_t>(found.port)})
              .value_or(coordinator);
    }
  }
}

void GroupSampler::read_owners() {
  std::set<std::string> topics;
  std::vector<std::set<std::string>> topics_by_group(groups_.size());
  each_batch([&](Client& coordinator, Batch batch) {
    std::vector<GroupDescription*> descriptions;
    for (const std::size_t i : batch) {
      GroupDescription& description = groups_[i].description;
      description.members.clear();
      description.members_unknown.clear();
      description.subtopologies.clear();
      descriptions.push_back(&description);
    }
    read_members(coordinator, descriptions);
    for (const std::size_t i : batch) {
      MeteredGroup& group = groups_[i];
      topics_by_group[i] = group.is_followed_empty && group.description.members.empty()
                               ? group_sampler::topics_last_read(coordinator, group)
                               : group_sampler::topics_read_by(group.description);
      topics.insert_range(topics_by_group[i]);
    }
  });
  auto sizes = group_sampler::sizes_of(client_, topics);
  partitions_.clear();
  for (auto&& [group, owners, problem, own_topics] :
       std::views::zip(groups_, owners_, owners_problems_, topics_by_group)) {
    GroupDescription& description = group.description;
    problem = description.members_unknown;
    Owners found;
    for (const std::string& topic : own_topics) {
      const Outcome<std::size_t>& size = sizes[topic];
      if (!size) problem = size.error().what;
      if (size.value_or(0) != 0) found[topic].resize(*size);
    }
    for (const auto& [topic, partitions] : found) {
      for (std::int32_t p = 0; std::cmp_less(p, partitions.size()); ++p) {
        description.offsets.push_back(
            {.topic = topic, .partition = p, .committed = {}, .metadata = {}, .member = {}});
      }
    }
    find_owners(description);
    group.paused = group_sampler::paused_in(client_, description);
    for (const OffsetRow& row : std::exchange(description.offsets, {})) {
      const bool has_one = !row.member.empty() && description.group.type != "share";
      found[row.topic][static_cast<std::size_t>(row.partition)] =
          has_one ? owner_number(row.member) : 0;
    }
    // A classic group tells no topics while it rebalances, and the meter must not forget them.
    if (!found.empty()) owners = std::move(found);
    for (const auto& [topic, partitions] : owners) {
      std::vector<std::int32_t>& indexes = partitions_[topic];
      indexes.resize(std::max(indexes.size(), partitions.size()));
      std::ranges::iota(indexes, 0);
    }
  }
}

// The ends are read last, since an old one would make the lag look smaller.
void GroupSampler::read_offsets() {
  using group_sampler::offset_in;
  std::vector<Outcome<CommittedOffsets>> committed(groups_.size());
  std::vector<std::size_t> lost;
  each_batch([&](Client& coordinator, Batch batch) {
    std::vector<const GroupRow*> rows;
    for (const std::size_t i : batch) rows.push_back(&groups_[i].description.group);
    auto read = read_committed(coordinator, rows);
    for (auto&& [i, offsets] : std::views::zip(batch, read)) {
      if (!offsets && (offsets.error().kafka_error == code_of(Error::not_coordinator) ||
                       offsets.error().code == ExitCode::unreachable)) {
        lost.push_back(i);
      }
      committed[i] = std::move(offsets);
    }
  });
  const auto stable = list_offsets(client_, partitions_, latest_timestamp, true);
  ends_ = list_offsets(client_, partitions_, latest_timestamp);
  const std::int64_t monotonic_ms = group_sampler::now_ms<group_sampler::Clock>();
  const std::int64_t wall_ms = group_sampler::now_ms<std::chrono::system_clock>();
  for (auto&& [group, owners, owners_problem, offsets] :
       std::views::zip(groups_, owners_, owners_problems_, committed)) {
    group.description.offsets_unknown = offsets ? "" : offsets.error().what;
    group.problem = offsets ? owners_problem : offsets.error().what;
    GroupMeter::Sample sample;
    for (const auto& [topic, partitions] : owners) {
      std::vector<PartitionSample>& samples = sample[topic];
      for (std::pair place(topic, 0); const std::uint64_t owner : partitions) {
        const Reading end = offset_in(ends_, place);
        if (!end && group.problem.empty()) {
          group.problem = "cannot read the end offset of " + topic + "-" +
                          std::to_string(place.second) + ": " + end.error().what;
        }
        const bool has_commit = offsets && offsets->contains(place);
        samples.push_back({has_commit ? offsets->at(place) : -1, end.value_or(-1),
                           offset_in(stable, place).value_or(-1), owner});
        ++place.second;
      }
    }
    if (!sample.empty()) group.meter.add(sample, monotonic_ms, wall_ms);
  }
  find_coordinators(lost);
}

// Only a record's timestamp tells the age of a backlog from before the first sample.
void GroupSampler::read_records() {
  std::vector<OffsetRow> rows;
  std::vector<PartitionMeter*> meters;
  std::vector<MeteredGroup*> groups;
  for (MeteredGroup& group : groups_) {
    if (group.description.group.type == "share") continue;
    for (const auto& [topic, partitions] : group.meter.topics()) {
      for (std::int32_t p = 0; std::cmp_less(p, partitions.size()); ++p) {
        PartitionMeter& meter = *group.meter.partition(topic, p);
        const bool is_old = meter.is_older_than_samples() && meter.backlog() > 0;
        const bool is_brief = meter.backlog() > 0 && meter.standstill_ms() < 10'000;
        if (!is_old && (!meter.needs_fetch() || is_brief)) continue;
        rows.push_back({.topic = topic,
                        .partition = p,
                        .committed = meter.fetch_offset(),
                        .metadata = {},
                        .end = meter.readable_end(),
                        .member = {},
                        .reads_uncommitted = meter.reads_uncommitted()});
        meters.push_back(&meter);
        groups.push_back(&group);
      }
    }
  }
  std::vector<OffsetRow*> asked;
  asked.reserve(rows.size());
  for (OffsetRow& row : rows) asked.push_back(&row);
  const std::int64_t now_ms = group_sampler::now_ms<group_sampler::Clock>();
  std::string problem =
      times_.read(client_, asked, group_sampler::now_ms<std::chrono::system_clock>());
  if (!problem.empty()) records_problem_ = problem.substr(lag_times_missing.size());
  for (const auto& [row, meter, group] : std::views::zip(rows, meters, groups)) {
    if (row.backlog == Backlog::unknown && !problem.empty()) group->lacks_records = true;
    if (row.backlog != Backlog::none && row.backlog != Backlog::readable) continue;
    const std::int64_t since_ms = now_ms - group->meter.sampled_ms();
    meter->note_reading(row.backlog == Backlog::readable,
                        row.lag_ms.transform([&](std::int64_t ms) { return ms - since_ms; }));
  }
}

}  // namespace muster::host
