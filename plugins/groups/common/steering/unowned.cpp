// Keeps a partition from skipping the records that arrive while it has no owner, where no command
// is there to ask for the members' auto.offset.reset: an assignor has left it out or is frozen, a
// forced drain ends by itself, or a live reset fails.
//
// Suppose orders-3 has 10 records and no committed offset when it loses its owner. The group lists
// it in `Unowned` with the end 10, which withholds it. When it is to get an owner again:
//
//   it has a usable offset    It is released.
//   it still ends at 10       It is released, and the member's policy decides where to start.
//   it ends at 15             It is paused, because `latest` would skip 5 records and a commit of
//                             10 would make `earliest` skip 10. `resume` asks for the policy.
//
// If it has no older records, every policy wants the log's start, which is committed at once.
#include <common/steering/steerer.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace muster::groups {
namespace unowned {
namespace {

// This bounds the size of the group's record.
constexpr std::size_t most_listed = 20'000;
// Retention can pass the offset of a partition that stays without an owner.
constexpr std::int64_t recheck_ms = 60'000;
constexpr std::int64_t first_retry_ms = 250;
constexpr std::int64_t longest_retry_ms = 15'000;

using Ends = std::map<Place, std::int64_t>;

Ends ends_in(const Steering& steering) {
  Ends ends;
  for (const auto& topic : steering.unowned) {
    for (const auto& one : topic.partitions) ends.emplace(Place(topic.name, one.index), one.end);
  }
  return ends;
}

}  // namespace
}  // namespace unowned

std::set<Place> Steerer::find_ownerless() const {
  std::set<Place> places;
  for (const NamedPartition& at : draft_->unassigned()) places.emplace(at.topic, at.partition);
  for (const auto& one : next_.resetting) places.insert(place_of(one));
  // The command that ends a pause asks for the policy, unless the group type has its own.
  const bool counts_pause = has_pause(next_) && draft_->has_own_offsets();
  if (!next_.drains_all && !counts_pause) return places;
  for (const std::string_view name : topics_of_all(*draft_)) {
    const auto topic = context_.metadata().by_name(name);
    for (std::int32_t i = 0; topic && std::cmp_less(i, topic->partition_count()); ++i) {
      if (next_.drains_all || is_paused(next_, name, i)) places.emplace(name, i);
    }
  }
  return places;
}

std::vector<WatchedPartition> Steerer::find_watched() const {
  const std::set<Place> ownerless = find_ownerless();
  // The gaps of an ordinary rebalance are Kafka's too, and end with the next target.
  const Schedule& schedule = draft_->next_schedule();
  const bool have_all_failed = schedule.failed_at_ms != 0 && !schedule.fallback.failed.empty();
  const bool has_lasting_gaps =
      draft_->is_assignable() &&
      (draft_->assignment_epoch() == draft_->epoch() || have_all_failed || next_.drains_all);
  std::set<Place> places;
  if (has_lasting_gaps) places = ownerless;
  for (const auto& one : next_.resetting) places.insert(place_of(one));
  std::erase_if(places, [&](const Place& at) {
    // The command that has paused a partition knows better since when it is unread.
    if (!draft_->has_own_offsets()) return is_paused(next_, at.first, at.second);
    return is_listed(next_.resetting, at.first, at.second) ||
           !draft_->would_start_at_end({at.first, at.second});
  });
  for (const auto& [place, end] : unowned::ends_in(next_)) places.insert(place);
  if (places.empty()) return {};
  std::set<Place> held;
  for (const SteeredMember& member : draft_->steered_members()) {
    if (member.has_left) continue;
    for (const NamedPartition& at : draft_->held_by(member.id))
      held.emplace(at.topic, at.partition);
  }
  std::vector<WatchedPartition> watched;
  watched.reserve(places.size());
  for (const Place& at : places) {
    watched.push_back({std::string(at.first), at.second, ownerless.contains(at),
                       held.contains(at) || is_listed(next_.resetting, at.first, at.second),
                       is_paused(next_, at.first, at.second)});
  }
  return watched;
}

// An owner that has left may have stopped reading at any time since the target that gave it the
// partition, and its records are read from there.
std::int64_t Steerer::ownerless_since_ms() const {
  if (has_reset(next_) && !next_.drains_all && draft_->unassigned().empty()) return next_.reset_id;
  const std::int64_t former_ms = draft_->next_schedule().former_target_ms;
  const std::int64_t since_ms = former_ms != 0 ? former_ms : draft_->assignment_timestamp_ms();
  return since_ms > 0 ? since_ms : context_.now_ms();
}

void Steerer::protect_unowned() {
  forget_unowned([&](const Place& at) { return !context_.metadata().by_name(at.first); });
  auto known = memory_.watches.find(id_);
  if (known != memory_.watches.end()) {
    UnownedWatch& watch = known->second;
    if (watch.token != 0 || continue_lookup(watch)) return;
    if (!watch.repeat_at_ms) {
      draft_->has_own_offsets() ? write_own_starts(watch) : act_on_lookup(watch);
      if (continue_lookup(watch)) return;
      schedule_repetition(watch);
    }
  }
  std::vector<WatchedPartition> watched = find_watched();
  if (watched.empty()) {
    if (known != memory_.watches.end()) memory_.watches.erase(known);
    return;
  }
  std::int64_t retry_ms = 0;
  if (known != memory_.watches.end()) {
    const std::int64_t left_ms = known->second.repeat_at_ms.value_or(0) - context_.monotonic_ms();
    if (known->second.watched == watched && left_ms > 0)
      return wake_at(context_.now_ms() + left_ms);
    retry_ms = known->second.retry_ms;
  }
  std::vector<StartLookup::Partition> asked;
  asked.reserve(watched.size());
  for (const WatchedPartition& one : watched) asked.push_back({one.topic, one.index});
  UnownedWatch watch{std::move(watched),
                     {std::move(asked), draft_->first_read_from_ms(ownerless_since_ms()),
                      !draft_->has_own_offsets()}};
  watch.retry_ms = retry_ms;
  continue_lookup(
      memory_.watches.insert_or_assign(std::string(id_), std::move(watch)).first->second);
}

bool Steerer::continue_lookup(UnownedWatch& watch) {
  const auto request = watch.lookup.next_request(id_);
  if (!request) return false;
  watch.token = memory_.next_token;
  call({.group = std::string(id_), .lookup_token = watch.token},
       {0, true, request->api_key, request->version, request->body});
  return true;
}

void Steerer::on_lookup_reply(std::uint64_t token, const sdk::Reply& reply) {
  const auto known = memory_.watches.find(id_);
  if (known == memory_.watches.end() || known->second.token != token) return;
  known->second.token = 0;
  known->second.lookup.take(reply);
  review();
}

void Steerer::schedule_repetition(UnownedWatch& watch) const {
  const auto& found = watch.lookup.partitions();
  const auto failed = std::ranges::find_if(
      found, [](const auto& one) { return one.error != protocol::Error::none; });
  if (failed == found.end()) {
    watch.retry_ms = 0;
    watch.repeat_at_ms = context_.monotonic_ms() + unowned::recheck_ms;
    return;
  }
  watch.retry_ms =
      std::clamp(2 * watch.retry_ms, unowned::first_retry_ms, unowned::longest_retry_ms);
  watch.repeat_at_ms = context_.monotonic_ms() + watch.retry_ms;
  if (watch.retry_ms < unowned::longest_retry_ms) return;
  context_.host.warn("group ", id_, ": cannot find out where ", failed->topic, '-', failed->index,
                     " is to start: ", protocol::name(failed->error),
                     is_unowned(next_, failed->topic, failed->index)
                         ? "; it gets no owner meanwhile"
                         : "; it may skip what arrives while it has no owner");
}

void Steerer::act_on_lookup(UnownedWatch& watch) {
  const std::vector<WatchedPartition> now = find_watched();
  unowned::Ends ends = unowned::ends_in(next_);
  std::vector<NamedPartition> to_pause;
  std::size_t unprotected = 0;
  for (std::size_t i = 0; i < watch.watched.size(); ++i) {
    const WatchedPartition& then = watch.watched[i];
    const StartLookup::Partition& found = watch.lookup.partitions()[i];
    const auto one = std::ranges::lower_bound(now, then.place(), {}, &WatchedPartition::place);
    if (one == now.end() || one->place() != then.place()) continue;
    if (found.error != protocol::Error::none) continue;
    if (found.has_usable_offset()) {
      ends.erase(then.place());
      continue;
    }
    auto listed = ends.find(then.place());
    if (listed == ends.end()) {
      if (ends.size() >= unowned::most_listed) {
        ++unprotected;
        continue;
      }
      // The records that follow an offset outside the log are all unread.
      const std::int64_t end = found.committed >= 0 ? found.log_start : found.unread_from;
      listed = ends.emplace(Place(keep(then.topic), then.index), end).first;
    }
    // The lookup is outdated, or the last owner or a reset may still commit.
    if (*one != then || then.may_get_commit) continue;
    if (listed->second <= found.log_start && !found.commits) {
      watch.lookup.commit_start(i);
    } else if (!then.is_ownerless && !then.is_paused) {
      if (found.end > listed->second) {
        to_pause.push_back({listed->first.first, then.index});
      } else {
        ends.erase(listed);
      }
    }
  }
  next_.unowned.clear();
  for (const auto& [place, end] : ends) {
    if (next_.unowned.empty() || next_.unowned.back().name != place.first) {
      next_.unowned.emplace_back().name = place.first;
    }
    next_.unowned.back().partitions.push_back({place.second, end});
  }
  if (!to_pause.empty()) pause_for_policy(to_pause);
  if (unprotected == 0) return;
  context_.host.warn("group ", id_, ": ", unprotected, " partitions beyond the first ",
                     unowned::most_listed, " have no owner and no committed offset, and may skip ",
                     "records; give them offsets with `muster group reset-offsets`");
}

void Steerer::write_own_starts(const UnownedWatch& watch) {
  std::vector<Steering::ResetPartition> starts;
  for (const StartLookup::Partition& found : watch.lookup.partitions()) {
    if (found.error != protocol::Error::none) continue;
    if (!draft_->would_start_at_end({found.topic, found.index})) continue;
    starts.push_back({.topic = keep(found.topic),
                      .index = found.index,
                      .new_offset = std::max(found.log_start, found.unread_from)});
  }
  if (!starts.empty()) draft_->write_own_offsets(starts, decision_);
}

void Steerer::forget_unowned(const std::function<bool(const Place&)>& holds) {
  for (auto& topic : next_.unowned) {
    std::erase_if(topic.partitions,
                  [&](const auto& one) { return holds({topic.name, one.index}); });
  }
  std::erase_if(next_.unowned, [](const auto& topic) { return topic.partitions.empty(); });
}

bool Steerer::releases_unowned() const {
  if (next_.unowned == stored_.unowned) return false;
  const std::set<Place> ownerless = find_ownerless();
  return std::ranges::any_of(unowned::ends_in(stored_), [&](const auto& entry) {
    const auto& [topic, index] = entry.first;
    return !is_withheld(next_, topic, index) && !ownerless.contains(entry.first);
  });
}

}  // namespace muster::groups
