#include "runtime/history/lag_watch.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <ranges>
#include <set>
#include <utility>

namespace muster::host {

// One query about one group.
class LagWatch::Visit {
 public:
  Visit(LagWatch& watch, Group& group, const Situation& now)
      : watch_(watch), group_(group), now_(now) {}

  void run(const Query& query, Result& out) {
    const bool has_rebalanced = read_history();
    if (now_.state != "Empty") group_.activity.present_ms = now_.monotonic_ms;
    if (query.members >= 0) take_members(query);
    // The reader may have described the group before that rebalance.
    if (has_rebalanced) group_.members = -1;
    group_.seen_ms = now_.monotonic_ms;
    out.is_watched = true;
    // A static member restarts without a rebalance, so only its id shows that.
    out.needs_members = group_.members < 0 || group_.has_stuck;
    if (query.offsets.empty()) {
      group_.has_stuck = false;
      list_topics(out);
    }
    for (const auto& seen : query.offsets) out.standstills.push_back(standstill_of(seen));
    out.is_watch_full = is_full_;
  }

 private:
  using Standstill = protocol::InspectGroupsResponse::Standstill;
  // A client that assigns finds a new topic within its metadata.max.age.ms.
  static constexpr std::int64_t discovery_ms = 300'000;
  // A gateway polls for topics, so one that appears this soon after a join may be older than it.
  static constexpr std::int64_t metadata_delay_ms = 10'000;

  [[nodiscard]] std::int64_t monotonic(std::int64_t wall_ms) const {
    return now_.monotonic_ms - (now_.wall_ms - std::clamp<std::int64_t>(wall_ms, 0, now_.wall_ms));
  }
  [[nodiscard]] bool is_recent(std::int64_t at_ms) const {
    return now_.monotonic_ms - at_ms <= timeouts_of_lately * now_.timeout_ms;
  }
  [[nodiscard]] const Activity& activity_of(const Topic& topic) const {
    return topic.is_subscribed ? group_.activity : topic.last_known;
  }
  [[nodiscard]] bool may_lack_topics() const {
    return !group_.knows_topics && group_.unlisted_wall_ms;
  }
  bool take_room() {
    is_full_ = watch_.items_ >= max_items;
    if (!is_full_) ++watch_.items_;
    return !is_full_;
  }

  // Returns null if there is no such topic, or no room for it.
  Topic* topic_named(std::string_view name) {
    const muster_topic* const current = now_.metadata.by_name(name);
    if (current == nullptr) return nullptr;
    auto at = group_.topics.find(name);
    if (at == group_.topics.end()) {
      if (!take_room()) return nullptr;
      at = group_.topics.try_emplace(std::string(name)).first;
    }
    Topic& topic = at->second;
    if (const auto id = std::bit_cast<TopicId>(current->id); std::exchange(topic.id, id) != id) {
      watch_.items_ -= std::exchange(topic.partitions, {}).size();
      topic.first_new = topic.is_subscribed ? 0 : INT32_MAX;
    }
    return &topic;
  }

  void subscribe(Topic& topic, std::int64_t since_wall_ms) const {
    if (topic.assigned_wall_ms == 0) topic.assigned_wall_ms = since_wall_ms;
    topic.is_subscribed = true;
    topic.last_known = group_.activity;
  }

  // The caller is about to subscribe all topics that the members read.
  void unsubscribe_all() {
    group_.unlisted_wall_ms.reset();
    for (auto& [name, topic] : group_.topics) topic.is_subscribed = false;
  }

  void note_unlisted(std::int64_t wall_ms) {
    group_.unlisted_wall_ms = group_.unlisted_wall_ms.value_or(wall_ms);
  }

  // A long crash loop displaces the first assignment from the history. Then every partition that
  // was added to the topic counts as new.
  void find_new_partitions(Topic& topic, std::int64_t since_wall_ms) const {
    for (const Growth& growth : watch_.growths_ | std::views::reverse) {
      const bool is_earlier = growth.wall_ms < since_wall_ms;
      if (is_earlier && !group_.has_lost_start) break;
      const bool may_be_earlier = growth.wall_ms - metadata_delay_ms < since_wall_ms;
      if (growth.topic != topic.id || (may_be_earlier && growth.first_new == 0)) continue;
      topic.first_new = std::min(topic.first_new, growth.first_new);
    }
  }

  // Returns whether the group has rebalanced since the last visit.
  bool read_history() {
    if (now_.past == nullptr) return false;
    const auto before = std::pair(group_.next_start, group_.next_result);
    std::int64_t previous_ms = 0;
    for (const auto& entry : now_.past->entries) {
      if (entry->index >= group_.next_start) read_start(*entry);
      if (entry->index >= group_.next_result && entry->result.is_known()) {
        read_result(*entry, previous_ms);
      }
      previous_ms = entry->at_ms;
    }
    for (const auto& entry : now_.past->actions.entries) {
      const std::string_view kind = entry->action->texts[entry->action->kind];
      if (kind == "resume" || kind == "reset") released_ms_ = monotonic(entry->at_ms);
    }
    return before != std::pair(group_.next_start, group_.next_result);
  }

  void read_start(const History::Entry& entry) {
    const RebalanceStart& start = entry.start;
    const std::string_view cause = start.texts[start.cause];
    if (group_.next_start == 0) group_.has_lost_start = entry.index > 0;
    if (entry.index > group_.next_start) note_unlisted(entry.at_ms);
    group_.next_start = entry.index + 1;
    group_.members = -1;
    if (start.member_count == 0 && start.texts[start.member].empty()) return;
    Activity& activity = group_.activity;
    activity.present_ms = std::max(activity.present_ms, monotonic(entry.at_ms));
    if (cause == "timeout" || cause == "disconnect") activity.crashed_ms = activity.present_ms;
    if (cause == "join" && start.member_count <= group_.most_members) {
      activity.restarted_ms = activity.present_ms;
    }
    group_.most_members = std::max(group_.most_members, start.member_count);
  }

  void read_result(const History::Entry& entry, std::int64_t previous_ms) {
    const RebalanceResult& result = entry.result;
    const std::string_view cause = entry.start.texts[entry.start.cause];
    group_.next_result = entry.index + 1;
    // With these causes, the members were already waiting for the topics that they now get.
    // Without an earlier entry, nothing tells since when.
    const bool has_waited = entry.index > 0 && (cause == "metadata" || cause == "rejoin");
    const std::int64_t since_ms =
        has_waited ? std::max(previous_ms, std::max(entry.at_ms, discovery_ms) - discovery_ms)
                   : entry.at_ms;
    const bool lists_all = !result.moves_tasks && result.move_count == std::ssize(result.moves);
    if (!lists_all) note_unlisted(since_ms);
    if (result.member_count == 0) {
      group_.has_emptied = true;
    } else if (result.move_count != 0 && std::exchange(group_.has_emptied, false) && lists_all) {
      // The first assignment after the group was empty moves every partition that it now reads.
      unsubscribe_all();
      group_.knows_topics = false;
    }
    if (result.moves_tasks) return;
    std::set<const Topic*> gained;
    std::map<const Topic*, std::uint32_t> given_up;
    for (const RebalanceResult::Move& move : result.moves) {
      const std::string_view name = result.texts[move.topic];
      Topic* const topic = topic_named(name);
      if (topic == nullptr) continue;
      topic->last_known = group_.activity;
      if (result.texts[move.to].empty()) {
        const bool is_dropped = ++given_up[topic] == now_.metadata.by_name(name)->partition_count;
        if (is_dropped && result.member_count > 0) topic->is_subscribed = false;
        continue;
      }
      if (topic->assigned_wall_ms == 0) gained.insert(topic);
      subscribe(*topic, since_ms);
      // Unlike the list of growths, this survives a restart of the host.
      if (cause == "metadata" && !gained.contains(topic) && result.texts[move.from].empty()) {
        topic->first_new = std::min(topic->first_new, move.partition);
      }
    }
  }

  void take_members(const Query& query) {
    if (group_.members >= 0 && group_.members != query.members && now_.state == "Stable") {
      group_.activity.restarted_ms = now_.monotonic_ms;
    }
    // In these states, a group's description has no topics.
    group_.members = now_.state.ends_with("Rebalance") ? -1 : query.members;
    // Without members, a partial list has the topics of the group's offsets, however old they are.
    const bool is_guess = query.members == 0 && query.has_more_topics;
    if (query.topics.empty() || (is_guess && !may_lack_topics())) return;
    const std::int64_t since_ms = group_.unlisted_wall_ms.value_or(now_.wall_ms);
    group_.knows_topics = !query.has_more_topics;
    if (group_.knows_topics) unsubscribe_all();
    for (const std::string_view name : query.topics) {
      if (Topic* const topic = topic_named(name)) subscribe(*topic, since_ms);
    }
  }

  // Lists those that the present or the last members read, or that some will probably return to.
  void list_topics(Result& out) {
    for (auto& [name, topic] : group_.topics) {
      const Activity& activity = activity_of(topic);
      const bool is_read =
          topic.is_subscribed || is_recent(std::max(activity.crashed_ms, activity.restarted_ms));
      if (!is_read || topic.assigned_wall_ms == 0 || topic_named(name) == nullptr) continue;
      find_new_partitions(topic, topic.assigned_wall_ms);
      auto& listed = out.read_topics.emplace_back();
      listed.name = name;
      listed.partition_count =
          static_cast<std::int32_t>(now_.metadata.by_name(name)->partition_count);
      listed.assigned_ms = topic.assigned_wall_ms;
      listed.first_new = topic.first_new;
      for (const auto& [index, partition] : topic.partitions) {
        if (!partition.is_committed) listed.origins.push_back({index, partition.offset});
      }
    }
  }

  Standstill standstill_of(const protocol::InspectGroupsRequest::SeenOffset& seen) {
    Topic* const topic = topic_named(seen.topic);
    if (topic == nullptr || static_cast<std::uint32_t>(seen.partition) >=
                                now_.metadata.by_name(seen.topic)->partition_count) {
      return {};
    }
    if (!topic->partitions.contains(seen.partition) && !take_room()) return {};
    Partition& partition = topic->partitions[seen.partition];
    const std::int64_t now_ms = now_.monotonic_ms;
    const auto backlog = static_cast<Backlog>(seen.backlog);
    if (partition.offset != seen.offset || now_ms - partition.seen_ms > longest_unseen_ms ||
        (backlog != Backlog::unknown && backlog != partition.backlog)) {
      partition = {seen.offset, now_ms, now_ms, now_ms, backlog};
    }
    partition.seen_ms = now_ms;
    partition.is_committed = seen.is_committed;
    if (partition.backlog != Backlog::readable && backlog != Backlog::open_transaction) return {};

    // While the group's topics are not all known, it is taken to read those that it has offsets of.
    const bool is_presumed = may_lack_topics() || (!group_.knows_topics && group_.next_result == 0);
    const Activity& activity = is_presumed ? group_.activity : activity_of(*topic);
    Standstill found{.waited_ms = now_ms - partition.waiting_since_ms};
    std::int64_t& since_ms = partition.owned_since_ms;
    if (!is_recent(activity.present_ms)) {
      since_ms = never;
      return found;
    }
    since_ms = since_ms == never ? now_ms : std::max(since_ms, released_ms_);
    found.has_restarts = activity.restarted_ms > since_ms && is_recent(activity.restarted_ms);
    // An application that was stopped in good order is behind, but not stuck.
    const bool has_tried = activity.present_ms - since_ms >= now_.timeout_ms ||
                           found.has_restarts || activity.crashed_ms >= activity.present_ms;
    if (has_tried && now_ms - since_ms >= now_.timeout_ms) {
      found.stuck_ms = now_ms - since_ms;
      group_.has_stuck = true;
    }
    return found;
  }

  LagWatch& watch_;
  Group& group_;
  const Situation& now_;
  std::int64_t released_ms_ = never;  // when the last pause or reset ended
  bool is_full_ = false;
};

void LagWatch::see(std::string_view group, const Situation& now, const Query& query, Result& out) {
  make_room(now.monotonic_ms);
  Visit(*this, groups_[std::string(group)], now).run(query, out);
}

void LagWatch::see(const MetadataSnapshot& before, const MetadataChange& change,
                   std::int64_t wall_ms) {
  if (before.view()->version == 0) return;  // The first change brings the topics that were there.
  for (const std::string& name : change.names) {
    const muster_topic* const topic = change.snapshot->by_name(name);
    if (topic == nullptr) continue;
    const auto id = std::bit_cast<TopicId>(topic->id);
    const muster_topic* const old = before.by_name(name);
    const std::uint32_t had =
        old != nullptr && std::bit_cast<TopicId>(old->id) == id ? old->partition_count : 0;
    if (topic->partition_count <= had) continue;
    if (growths_.size() == max_growths) growths_.pop_front();
    growths_.push_back({id, static_cast<std::int32_t>(had), wall_ms});
  }
}

void LagWatch::forget(std::string_view group) {
  const auto found = groups_.find(group);
  if (found == groups_.end()) return;
  for (const auto& [name, topic] : found->second.topics) items_ -= 1 + topic.partitions.size();
  groups_.erase(found);
}

void LagWatch::make_room(std::int64_t now_ms) {
  constexpr std::int64_t sweep_interval_ms = 120'000;
  if (items_ < max_items || now_ms - swept_ms_ < sweep_interval_ms) return;
  swept_ms_ = now_ms;
  std::vector<std::string> unread;
  for (auto& [id, group] : groups_) {
    if (now_ms - group.seen_ms > longest_unseen_ms) unread.push_back(id);
    for (auto& [name, topic] : group.topics) {
      items_ -= std::erase_if(topic.partitions, [&](const auto& one) {
        return one.second.is_committed && now_ms - one.second.seen_ms > longest_unseen_ms;
      });
    }
  }
  for (const std::string& id : unread) forget(id);
}

}  // namespace muster::host
