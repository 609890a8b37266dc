// What must hold: at every step, in every answer, and once it is quiet.
#include "world.hpp"

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/consumer_group_describe_request.hpp>
#include <muster/protocol/messages/consumer_group_describe_response.hpp>
#include <muster/protocol/messages/consumer_protocol_assignment.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>

#include <algorithm>

namespace muster::simulation {

using Describe = protocol::ConsumerGroupDescribeRequest;
using Described = protocol::ConsumerGroupDescribeResponse;
using DescribeClassic = protocol::DescribeGroupsRequest;
using ClassicDescribed = protocol::DescribeGroupsResponse;
using Fetch = protocol::OffsetFetchRequest;
using Fetched = protocol::OffsetFetchResponse;

constexpr int restart_seconds_max = 120;
constexpr std::int64_t longest_session_ms = 45000;

void World::check_owners() {
  checked_changes_ = around_.ownership_changes;
  std::map<std::pair<std::string, TopicPartition>, const Member*> owners;
  for (const auto& member : members_) {
    if (member->owned().empty() || !member->is_sure()) continue;
    for (const TopicPartition& one : member->owned()) {
      const auto [found, is_first] = owners.try_emplace({member->spec().group, one}, member.get());
      if (is_first) continue;
      host_.trace.violated(topics_.text({one}) + " is in two hands: " + found->second->spec().id +
                           " and " + member->spec().id);
    }
  }
  check_tasks();
}

const Member* World::rival(const Member& of, const TopicPartition& one) const {
  for (const auto& member : members_) {
    if (member.get() == &of || member->spec().group != of.spec().group) continue;
    if (member->owned().contains(one) && member->is_sure()) return member.get();
  }
  return nullptr;
}

// A deposed owner describes the past, so epochs may go back if its successor was asked before.
bool World::is_newest_view(const std::string& group) {
  const std::uint64_t epoch = network_.execution().value().epoch;
  std::uint64_t& newest = described_in_[group];
  newest = std::max(newest, epoch);
  return epoch == newest;
}

void World::describe(const std::string& group) {
  if (is_streams(group)) return describe_streams(group);
  Describe message;
  message.group_ids = {group};
  network_.ask(observer_, message, 1, [this](host::Bytes body) { on_described(body); });
}

// The coordinator's own view is held to the same: epochs rise, nothing is held twice.
void World::on_described(host::Bytes body) {
  const auto answer = protocol::decode<Described>(body, 1);
  if (!answer || answer->groups.size() != 1) return host_.trace.violated("describe is unreadable");
  const auto& group = answer->groups.front();
  const std::string id(group.group_id);
  if (static_cast<protocol::Error>(group.error_code) == protocol::Error::group_id_not_found) {
    return describe_classic(id);
  }
  if (group.error_code != 0) return;  // loading or away
  if (!is_newest_view(id)) return;
  GroupView& view = groups_[id];
  view.is_classic = false;
  if (view.had_classic) view.epoch = view.assignment_epoch = 0;
  if (group.group_epoch < view.epoch || group.assignment_epoch < view.assignment_epoch ||
      group.assignment_epoch > group.group_epoch) {
    host_.trace.violated(id + ": an epoch went back");
  }
  view.state = group.group_state;
  view.epoch = group.group_epoch;
  view.assignment_epoch = group.assignment_epoch;
  view.members.clear();
  Partitions held;
  std::size_t count = 0;
  for (const auto& member : group.members) {
    Partitions its = to_partitions(member.assignment.topic_partitions);
    count += its.size();
    held.insert(its.begin(), its.end());
    view.members[std::string(member.member_id)] = {
        member.member_epoch, std::move(its),
        std::string(member.subscribed_topic_regex.value_or("")), member.member_type == 0};
  }
  if (held.size() != count) host_.trace.violated(id + ": the coordinator gave a partition twice");
}

void World::describe_classic(const std::string& group) {
  DescribeClassic message;
  message.groups = {group};
  network_.ask(observer_, message, 6, [this](host::Bytes body) { on_classic_described(body); });
}

// Its members' assignments count once all have joined.
void World::on_classic_described(host::Bytes body) {
  const auto answer = protocol::decode<ClassicDescribed>(body, 6);
  if (!answer || answer->groups.size() != 1) return host_.trace.violated("describe is unreadable");
  const auto& group = answer->groups.front();
  if (group.error_code != 0) return;  // loading, away, or not there
  GroupView& view = groups_[std::string(group.group_id)];
  view.is_classic = true;
  view.state = group.group_state;
  view.members.clear();
  for (const auto& member : group.members) {
    Partitions& its = view.members[std::string(member.member_id)].assigned;
    if (member.member_assignment.size() < 2) continue;
    const auto assignment = protocol::decode<protocol::ConsumerProtocolAssignment>(
        member.member_assignment.subspan(2), member.member_assignment[1]);
    if (!assignment) return host_.trace.violated("an assignment is unreadable");
    for (const auto& topic : assignment->assigned_partitions) {
      const auto known = topics_.all().find(std::string(topic.topic));
      if (known == topics_.all().end()) continue;
      for (const std::int32_t one : topic.partitions) its.emplace(known->second.id, one);
    }
  }
}

void World::fetch(const std::string& group) {
  const bool must_succeed = !is_chaos_;
  auto floors = std::make_shared<std::map<OffsetKey, std::uint64_t>>();
  std::map<std::string, std::vector<std::int32_t>> wanted;
  for (const auto& [key, history] : ledger_.all()) {
    if (key.group == group) wanted[key.topic].push_back(key.partition);
  }
  Fetch message;
  auto& asked = message.groups.emplace_back();
  asked.group_id = group;
  for (const auto& [topic, partitions] : wanted) {
    asked.topics->push_back({topic, {}, partitions});
  }
  network_.ask(
      observer_, message, 9,
      [this, floors, must_succeed](host::Bytes body) { on_fetched(body, *floors, must_succeed); },
      [this, floors, group] {
        for (const auto& [key, history] : ledger_.all()) {
          if (key.group == group) (*floors)[key] = ledger_.floor(key, network_.execution()->epoch);
        }
      });
}

void World::on_fetched(host::Bytes body, const std::map<OffsetKey, std::uint64_t>& floors,
                       bool must_succeed) {
  const auto answer = protocol::decode<Fetched>(body, 9);
  if (!answer || answer->groups.size() != 1) return host_.trace.violated("a fetch is unreadable");
  const auto& group = answer->groups.front();
  if (group.error_code != 0) {
    if (must_succeed) host_.trace.violated("a fetch is refused while it is quiet");
    return;
  }
  for (const auto& topic : group.topics) {
    for (const auto& one : topic.partitions) {
      const OffsetKey key{std::string(group.group_id), std::string(topic.name),
                          one.partition_index};
      if (ledger_.allows(key, floors.at(key), one.committed_offset)) continue;
      host_.trace.violated("the offset of " + key.group + " " + key.topic + "-" +
                           std::to_string(key.partition) + " is " +
                           std::to_string(one.committed_offset) +
                           ", which is older than what was confirmed");
    }
  }
}

void World::check_converged() {
  for (const auto& [group, view] : groups_) describe(group);
  for (const auto& [group, app] : apps_) describe(group);
  for (const auto& [group, view] : groups_) fetch(group);
  for (const auto& [group, app] : apps_) fetch(group);
  quiet(0);
  if (network_.unanswered() != 0) {
    host_.trace.violated(std::to_string(network_.unanswered()) + " requests were never answered");
  }
  for (const auto& [group, view] : groups_) check_group(group);
  for (const auto& [group, app] : apps_) check_streams_group(group);
  for (const auto& [group, view] : streams_) {
    if (view.state == "Stable") check_assignor(group);
  }
  if (!host_.has_several_hosts()) return;
  check_listing();
  quiet(0);
  host_.check_at_rest();
  for (auto& [member, order] : around_.orders) order.is_broken = false;
}

void World::check_group(const std::string& group) {
  std::vector<const Member*> members;
  for (const auto& member : members_) {
    if (!member->is_gone() && member->spec().group == group) members.push_back(member.get());
  }
  const GroupView& view = groups_.at(group);
  const auto require = [&](bool holds, const std::string& what) {
    if (!holds) host_.trace.violated(group + " has not come to rest: " + what);
  };
  require(view.members.size() == members.size(), std::to_string(view.members.size()) +
                                                     " members are known, there are " +
                                                     std::to_string(members.size()));
  if (members.empty()) {
    // Never there, or a group without members and offsets that has gone.
    const bool has_ended = view.state.empty() || view.state == "Empty";
    return require(has_ended, view.state);
  }
  require(view.state == "Stable", "it is " + view.state);
  bool has_spared = false;
  for (const Member* member : members) {
    const MemberSpec& spec = member->spec();
    const auto found = view.members.find(member->known_as());
    if (found == view.members.end()) return require(false, spec.id + " is not known");
    const MemberView& known = found->second;
    require(known.assigned == member->owned(),
            spec.id + " sees another assignment than the coordinator");
    if (!view.is_classic) {
      require(known.epoch == member->epoch(), spec.id + " is at another epoch");
      // A classic member that was spared keeps its generation.
      const bool is_spared = known.is_classic && member->epoch() < view.epoch;
      require(is_spared || member->epoch() == view.epoch, spec.id + " lags behind");
      has_spared = has_spared || is_spared;
      // One that sends none keeps what the member before it under its instance id had, as in Kafka.
      const bool inherits = spec.instance && !spec.regex;
      require(inherits || known.regex == spec.regex.value_or(""),
              spec.id + " has another regular expression");
    }
  }
  require(!has_spared || has_assignor_config(group), "a classic member lags behind");
  check_settled(group, members);
}

// Every host lists every group that has members, whichever shard it is in.
void World::check_listing() {
  for (std::size_t i = 0; i < host_.running().size(); ++i) {
    const ConnectionId connection = network_.connect("lister");
    std::set<std::string> listed;
    network_.ask(connection, protocol::ListGroupsRequest{}, 5, [&listed](host::Bytes body) {
      const auto answer = protocol::decode<protocol::ListGroupsResponse>(body, 5).value();
      for (const auto& group : answer.groups) listed.emplace(group.group_id);
    });
    quiet(0);
    network_.drop(connection);
    for (const auto& member : members_) {
      if (member->is_gone() || listed.contains(member->spec().group)) continue;
      host_.trace.violated(member->spec().group + " is not listed");
    }
  }
}

// No member changes its id, its epoch or what it owns while every host is replaced in turn.
void World::check_rolling_restart() {
  const auto memberships = [this] {
    std::string text;
    for (const auto& member : members_) {
      if (!member->is_gone())
        text += " " + member->known_as() + "@" + std::to_string(member->epoch());
    }
    return text;
  };
  const std::string before = memberships();
  const std::uint64_t changes = around_.ownership_changes;
  host_.start_rolling_restart();
  for (int i = 0; !failed() && host_.is_restarting(); ++i) {
    if (i == restart_seconds_max) return host_.trace.violated("the rolling restart does not end");
    quiet(1000);
  }
  quiet(longest_session_ms + 5000);
  if (memberships() != before || around_.ownership_changes != changes) {
    host_.trace.violated("a rolling restart caused a rebalance:" + before + " became" +
                         memberships());
  }
  if (!failed()) check_converged();
}

// A reload brings back all that is durable, and nothing else.
// Timers wait, because one that a load starts may write: it names the assignor of a target that has
// none.
void World::check_reload() {
  host_.hold_timers(true);
  for (std::uint32_t shard = 0; shard < host_.shards(); ++shard) {
    const auto loaded = [&]() -> host::Shard& {
      return host_.owner_of(shard).space().shard(shard);
    };
    const host::Buffer before = loaded().digest(MUSTER_DIGEST_DURABLE);
    host_.reload(shard, 0);
    if (!loaded().active()) host_.trace.violated("a shard did not come back");
    if (before != loaded().digest(MUSTER_DIGEST_DURABLE)) {
      host_.trace.violated("shard " + std::to_string(shard) + " is another after a reload");
    }
  }
  host_.hold_timers(false);
  for (const auto& [group, view] : groups_) fetch(group);
  for (const auto& [group, app] : apps_) fetch(group);
  quiet(0);
}

}  // namespace muster::simulation
