#include "topology/switching.hpp"

#include <muster/sdk/history.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "assignment/target.hpp"
#include "membership/leave.hpp"
#include "membership/restarts.hpp"
#include "topology/changes.hpp"

namespace muster::streams {
namespace {

// Counts the processes of one version that were alive at the same time, so that the lives of an
// instance in a crash loop do not add up.
class ProcessCount {
 public:
  void add(std::string_view process, std::int64_t first_ms, std::int64_t last_ms) {
    auto& life = lives_.try_emplace(process, first_ms, last_ms).first->second;
    life = {std::min(life.first, first_ms), std::max(life.second, last_ms)};
  }

  [[nodiscard]] int most_at_once() const {
    std::vector<std::pair<std::int64_t, bool>> events;
    for (const auto& [process, life] : lives_) {
      events.emplace_back(life.first, false);
      events.emplace_back(life.second, true);
    }
    std::ranges::sort(events);
    int alive = 0;
    int most = 0;
    for (const auto& [at_ms, ends] : events) most = std::max(most, alive += ends ? -1 : 1);
    return most;
  }

 private:
  std::map<std::string_view, std::pair<std::int64_t, std::int64_t>> lives_;
};

void show_waiting(const Draft& draft, std::size_t processes) {
  auto& gauges = draft.context.memory.waiting_gauges;
  if (processes == 0) {
    gauges.erase(draft.group_id);
    return;
  }
  ShardMemory::Gauge& gauge = gauges[draft.group_id];
  if (gauge.value == 0) {
    gauge.metric = sdk::OwnedMetric(draft.context.host.gauge(
        "muster_group_waiting_instances",
        "Instances of a streams application that wait with another topology than the group's",
        sdk::label("group", draft.group_id)));
  }
  const auto value = static_cast<double>(processes);
  gauge.metric.add(value - std::exchange(gauge.value, value));
}

void expire_waiting(Draft& draft) {
  const std::int64_t oldest_ms =
      draft.context.monotonic_ms() - draft.context.settings.session_timeout_ms(draft.group_id);
  std::set<std::string_view> processes;
  for (const auto& [id, instance] : draft.group.waiting_instances) {
    if (instance.heard_ms < oldest_ms) {
      draft.put_instance(id, std::nullopt);
    } else {
      processes.insert(instance.process_id);
    }
  }
  show_waiting(draft, processes.size());
  if (!processes.empty()) draft.start_timer(Timer::topology, {}, switch_review_ms);
}

// Members that hold on to their tasks run into their rebalance or session timeout.
void dismiss_members(Draft& draft) {
  constexpr std::size_t most_in_a_batch = 500;
  const Group& group = draft.group;
  groups::LeavingMembers leaving;
  for (const auto& [id, member] : group.members()) {
    const CurrentAssignment& current = member.current;
    if (!has_left(member) && !(current.assigned.empty() && current.pending_revocation.empty()))
      return;
    if (leaving.size() < most_in_a_batch) leaving.insert(id);
  }
  const std::int64_t now_ms = draft.context.monotonic_ms();
  for (const std::string_view id : leaving) {
    const Member& member = *group.find_member(id);
    draft.log_expulsion(id, "the group switches to another topology");
    if (has_left(member) || !member.metadata) continue;
    const MemberMetadata& of = *member.metadata;
    draft.put_instance(id, WaitingInstance{group.version, of.process_id, of.client_id,
                                           of.user_endpoint, now_ms, now_ms});
  }
  draft.context.host.info("group ", draft.group_id, ": ", leaving.size(),
                          " members have given up their tasks and are removed");
  remove_members(draft, leaving, Cause::topology);
}

}  // namespace

bool may_wait(const Draft& draft, const TopologyVersion& version) {
  return version == draft.group.version || version.epoch != draft.group.version.epoch ||
         draft.context.settings.topology_replace(draft.group_id) == TopologyReplace::rolling;
}

TopologyVersion leading_version(const Draft& draft, std::string_view member_id,
                                const WaitingInstance* joining) {
  constexpr std::int64_t longest_silence_ms = 3000;
  const Group& group = draft.group;
  std::map<TopologyVersion, ProcessCount> counts;
  ProcessCount& stored = counts[group.version];
  for (const auto& [id, member] : group.members()) {
    if (id != member_id && member.metadata && !has_left(member))
      stored.add(member.metadata->process_id, INT64_MIN, INT64_MAX);
  }
  const auto add = [&](const WaitingInstance& one) {
    if (one.version.epoch >= group.version.epoch)
      counts[one.version].add(one.process_id, one.since_ms, one.heard_ms);
  };
  if (joining != nullptr) add(*joining);
  for (const auto& [id, one] : group.waiting_instances) {
    if (id != member_id && one.check_token == 0 && one.obstacle.empty() &&
        may_wait(draft, one.version) &&
        draft.context.monotonic_ms() - one.heard_ms <= longest_silence_ms) {
      add(one);
    }
  }
  const auto rank = [&](const auto& entry) {
    return std::pair(entry.second.most_at_once(), entry.first == group.version);
  };
  return std::ranges::max_element(counts, {}, rank)->first;
}

void review_switch(Draft& draft) {
  const Group& group = draft.group;
  const sdk::Host& host = draft.context.host;
  expire_waiting(draft);
  const TopologyVersion leader = leading_version(draft);
  if (leader == group.version) {
    if (const auto lost = std::exchange(draft.notes.switches_to, std::nullopt)) {
      host.info("group ", draft.group_id, " keeps its topology, because ", lost->fingerprint,
                " no longer has the most instances");
    }
    return;
  }
  // All tasks would stand still until that member's session ends. A crash loop always has such a
  // member, so the switch waits for only one session.
  const auto is_recent = [&](const auto& entry) {
    return entry.second.version == leader &&
           draft.context.monotonic_ms() - entry.second.since_ms <
               draft.context.settings.session_timeout_ms(draft.group_id);
  };
  if (!group.notes.switches_to && std::ranges::any_of(group.waiting_instances, is_recent) &&
      has_silent_member(draft))
    return;
  if (std::exchange(draft.notes.switches_to, leader) != leader) {
    host.info("group ", draft.group_id, " switches to topology ", leader.fingerprint,
              ", which has the most instances");
  }
  if (group.members().empty()) return;
  if (group.notes.switches_to) return dismiss_members(draft);
  draft.metadata.validated_topology_epoch = -1;
  draft.bump();
  draft.context.rebalances.add(1);
  assign_nothing(draft, nullptr);
}

void record_change(const Draft& draft, const Topology& next, std::string_view client_id) {
  const sdk::Host& host = draft.context.host;
  const sdk::History history(host);
  const Topology& old = *draft.group.topology;
  const std::string by = sdk::text("client ", client_id);
  const std::string& from = draft.group.version.fingerprint;
  const std::string to = version_of(next).fingerprint;
  const std::string difference = first_difference(old, next).value_or("only the epoch differs");
  host.info("group ", draft.group_id, ": topology ", to, " of ", by, " replaces ", from, ": ",
            difference);
  history.acted(draft.group_id, {"topology", by, difference, from, to});

  const auto advise = [&](std::string_view kind, std::string_view what, const TopicList& list) {
    if (list.topics.empty()) return;
    host.warn("group ", draft.group_id, ": ", what, list.text);
    history.acted(draft.group_id, {kind, by, list.text, {}, {}, list.topics});
  };
  const sdk::Metadata metadata = draft.context.metadata();
  advise("topology-orphans", "these internal topics are no longer used, and are not deleted: ",
         orphaned_topics(old, next, counts_of(metadata)));
  advise("topology-configs",
         "apply these changes to the internal topics yourself: ", changed_topic_configs(old, next));
}

}  // namespace muster::streams
