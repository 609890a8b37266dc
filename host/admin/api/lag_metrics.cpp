#include "admin/api/lag_metrics.hpp"

#include "observe/metrics.hpp"

#include <array>
#include <tuple>

namespace muster::host {
namespace {

// After a longer time without a listing, a rebalance is probably not the one that was seen before.
constexpr std::int64_t longest_unwatched_ms = 900'000;

bool is_rebalancing_state(std::string_view state) {
  constexpr std::array<std::string_view, 5> states{"PreparingRebalance", "CompletingRebalance",
                                                   "Assigning", "Reconciling", "NotReady"};
  return std::ranges::find(states, state) != states.end();
}

// Moves the `count` elements with the smallest keys to the front, and returns the others.
template <class Element, class Key>
std::span<Element> after_smallest(std::span<Element> elements, std::size_t count, Key key) {
  count = std::min(count, elements.size());
  std::ranges::nth_element(elements, elements.begin() + static_cast<std::ptrdiff_t>(count), {},
                           key);
  return elements.subspan(count);
}

// Ties go to the smaller id, so that the same series stay from one survey to the next.
void keep_notable_groups(std::vector<GroupFigures>& groups, const RebalanceWatch& watch,
                         std::size_t limit) {
  if (groups.size() <= limit) return;
  const auto elapsed_ms = [&](const GroupFigures& one) { return watch.elapsed_ms(one.group->id); };
  const std::size_t calm = std::ranges::partition(groups, [&](const GroupFigures& one) {
                             return elapsed_ms(one) > 0;
                           }).size();
  const std::size_t stuck = groups.size() - calm;
  const std::size_t stuck_kept = std::min(stuck, (limit + 1) / 2);
  after_smallest(std::span(groups).first(stuck), stuck_kept,
                 [&](const GroupFigures& one) { return std::pair(-elapsed_ms(one), one.group); });
  after_smallest(std::span(groups).subspan(stuck_kept), limit - stuck_kept,
                 [](const GroupFigures& one) {
                   return std::tuple(one.unread == 0, -one.lag.value_or(0),
                                     one.group->kind->state == "Empty", one.group);
                 });
  groups.resize(limit);
  groups.shrink_to_fit();
}

void keep_notable_topics(std::vector<GroupFigures>& groups, std::size_t limit) {
  using Rank = std::tuple<std::int64_t, const ListedGroup*, std::size_t>;
  const auto rank = [](const GroupFigures& one, std::size_t topic) {
    return Rank(-one.topic_lags[topic].second, one.group, topic);
  };
  std::vector<Rank> ranks;
  for (const GroupFigures& one : groups) {
    for (std::size_t i = 0; i < one.topic_lags.size(); ++i) ranks.push_back(rank(one, i));
  }
  const std::span<Rank> dropped = after_smallest(std::span(ranks), limit, std::identity{});
  if (dropped.empty()) return;
  for (GroupFigures& one : groups) {
    decltype(one.topic_lags) kept;
    for (std::size_t i = 0; i < one.topic_lags.size(); ++i) {
      if (rank(one, i) < dropped.front()) kept.push_back(std::move(one.topic_lags[i]));
    }
    one.topic_lags = std::move(kept);
  }
}

void set_lag_gauge(Metrics& metrics, const MetricName& name, std::int64_t value, double unit = 1) {
  metrics.gauge(name).set(static_cast<double>(value) / unit);
}

void add_standstill_series(Metrics& metrics, const GroupFigures& figures,
                           const std::string& labels) {
  set_lag_gauge(metrics,
                {"muster_group_stuck_partitions",
                 "Partitions whose offset stands still before records to read", labels},
                figures.stuck);
  for (const auto& [reason, count] : figures.stuck_by_reason) {
    set_lag_gauge(metrics,
                  {"muster_group_stuck_reasons", "Stuck partitions to which a known reason applies",
                   labels + "," + metric_label("reason", reason)},
                  count);
  }
  set_lag_gauge(metrics,
                {"muster_group_blocked_partitions",
                 "Partitions whose offset stands still before an open transaction", labels},
                figures.blocked);
}

// A figure that is unknown has no series.
void add_member_series(Metrics& metrics, const MemberFigures& member, const std::string& group) {
  if (member.name.size() > LagExport::longest_id) return;
  const std::string labels = group + metric_label("member", member.name);
  const auto set = [&](const char* name, const char* help, std::optional<double> value) {
    if (value) metrics.gauge({name, help, labels}).set(*value);
  };
  set("muster_member_wait_seconds",
      "The age of the oldest record that the member has yet to process",
      member.wait_ms.transform([](std::int64_t ms) { return static_cast<double>(ms) / 1000; }));
  set("muster_member_rate_in", "Offsets a second that the member's partitions get", member.rate_in);
  set("muster_member_rate_done", "Offsets a second that the member commits", member.rate_done);
  set("muster_member_speed", "Offsets a second that a member which is behind can do", member.speed);
}

void add_group_series(Metrics& metrics, const GroupFigures& figures, std::int64_t rebalancing_ms) {
  const std::string group = metric_label("group", figures.group->id) + ",";
  const std::string labels = group + metric_label("type", figures.group->kind->type);
  if (figures.lag) {
    set_lag_gauge(metrics,
                  {"muster_group_lag", "Records that the group has yet to consume", labels},
                  *figures.lag);
    set_lag_gauge(metrics,
                  {"muster_group_max_lag", "The largest lag of any partition of the group", labels},
                  figures.max_lag);
    set_lag_gauge(metrics,
                  {"muster_group_partitions",
                   "Partitions for which the group has an offset or a lag", labels},
                  figures.partitions);
    if (!figures.runs_upstream) add_standstill_series(metrics, figures, labels);
    set_lag_gauge(metrics,
                  {"muster_group_deleted_records",
                   "Records between the group's offsets and the logs' starts", labels},
                  figures.deleted);
  }
  if (figures.unread > 0 || (figures.lag && !figures.runs_upstream)) {
    set_lag_gauge(metrics,
                  {"muster_group_unassigned_partitions",
                   "Partitions that have records and that no member is assigned", labels},
                  figures.unread);
  }
  if (figures.lag_ms) {
    set_lag_gauge(
        metrics,
        {"muster_group_lag_seconds", "The age of the group's oldest unread record", labels},
        *figures.lag_ms, 1000);
  }
  for (const auto& [topic, lag] : figures.topic_lags) {
    set_lag_gauge(metrics,
                  {"muster_group_topic_lag", "Records of a topic that the group has yet to consume",
                   group + metric_label("topic", topic)},
                  lag);
  }
  for (const MemberFigures& member : figures.member_figures)
    add_member_series(metrics, member, group);
  if (figures.members) {
    set_lag_gauge(metrics, {"muster_group_members", "Members of the group", labels},
                  *figures.members);
  }
  set_lag_gauge(metrics,
                {"muster_group_rebalancing_seconds",
                 "How long every survey has found the group rebalancing", labels},
                rebalancing_ms, 1000);
}

}  // namespace

void RebalanceWatch::update(const GroupListing& listing) {
  if (listing.monotonic_ms - updated_ms_ > longest_unwatched_ms) since_ms_.clear();
  updated_ms_ = listing.monotonic_ms;
  std::unordered_map<std::string, std::int64_t> now;
  for (const ListedGroup& group : listing.groups) {
    if (!is_rebalancing_state(group.kind->state)) continue;
    const auto known = since_ms_.find(group.id);
    now.emplace(group.id, known == since_ms_.end() ? updated_ms_ : known->second);
  }
  since_ms_ = std::move(now);
}

std::int64_t RebalanceWatch::elapsed_ms(const std::string& group) const {
  const auto known = since_ms_.find(group);
  return known == since_ms_.end() ? 0 : std::max<std::int64_t>(updated_ms_ - known->second, 0);
}

LagExport::LagExport(std::vector<GroupFigures> all, const GroupListing& listing,
                     const std::vector<bool>& own_shards, const RebalanceWatch& watch,
                     std::size_t limit)
    : groups(std::move(all)), shards(own_shards.size()) {
  for (std::size_t i = 0; i < shards.size(); ++i) {
    shards[i].is_surveyed = own_shards[i] && listing.shards[i];
  }
  for (const GroupFigures& one : groups) {
    if (!own_shards[one.group->shard]) continue;
    shards[one.group->shard].lag += one.lag.value_or(0);
    ++shards[one.group->shard].groups;
  }
  std::erase_if(groups, [&](const GroupFigures& one) {
    return !own_shards[one.group->shard] || one.group->id.size() > longest_id;
  });
  keep_notable_groups(groups, watch, limit);
  keep_notable_topics(groups, limit * topics_per_group);
  for (const GroupFigures& one : groups) rebalancing_ms.push_back(watch.elapsed_ms(one.group->id));
}

void LagExport::update(std::vector<GroupFigures> again, std::size_t limit) {
  for (const GroupFigures& one : groups) shards[one.group->shard].lag -= one.lag.value_or(0);
  groups = std::move(again);
  for (const GroupFigures& one : groups) shards[one.group->shard].lag += one.lag.value_or(0);
  keep_notable_topics(groups, limit * topics_per_group);
}

// A registry of its own makes the series of earlier surveys end.
std::string LagExport::text(const std::vector<bool>& own_shards) const {
  Metrics metrics;
  std::int64_t total = 0;
  std::int64_t omitted = 0;
  std::int64_t untimed = 0;
  bool has_all = is_complete;
  for (std::size_t i = 0; i < shards.size(); ++i) {
    if (!own_shards[i]) continue;
    total += shards[i].lag;
    omitted += shards[i].groups;
    has_all = has_all && shards[i].is_surveyed;
  }
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (!own_shards[groups[i].group->shard]) continue;
    add_group_series(metrics, groups[i], rebalancing_ms[i]);
    --omitted;
    untimed += groups[i].untimed;
  }
  set_lag_gauge(metrics, {"muster_total_lag", "The lag of all groups of this host"}, total);
  set_lag_gauge(metrics,
                {"muster_lag_groups_omitted", "Groups of this host without series of their own"},
                omitted);
  set_lag_gauge(metrics,
                {"muster_lag_partitions_untimed", "Partitions whose lag in seconds is unknown"},
                untimed);
  set_lag_gauge(metrics,
                {"muster_lag_survey_complete", "1 if the survey could read all groups and offsets"},
                has_all ? 1 : 0);
  return metrics.text();
}

std::string survey_age_text(std::int64_t age_ms) {
  Metrics metrics;
  set_lag_gauge(metrics,
                {"muster_lag_survey_age_seconds", "Time since the survey of the shown lag began"},
                age_ms, 1000);
  return metrics.text();
}

}  // namespace muster::host
