#include "group_turn.hpp"

#include <algorithm>
#include <unordered_set>
#include <utility>

#include "moves/sides.hpp"
#include "responses.hpp"

namespace muster::upstream_offsets {

namespace {

// More would only wait for a connection, where a timeout makes a commit's outcome unknown.
constexpr std::ptrdiff_t max_in_flight = 64;
// Added to the pause after a failure if no request waits.
constexpr std::int64_t idle_retry_ms = 4500;
// How long a placeholder waits for a member that has asked to join, and may have to ask again.
constexpr std::int64_t reservation_ms = 10'000;
constexpr std::int64_t confirmed_ms = 50;
// On average, a tick asks each group's owner about this many topics.
constexpr std::uint32_t searched_topics_per_tick = 100;

const Group& group_or_blank(const State& state, std::string_view group) {
  static const Group blank;
  const auto found = state.groups.find(group);
  return found == state.groups.end() ? blank : found->second;
}

// The tick after a load at which a placeholder joins if nothing waits for it. Joins would slow the
// loads of other shards, which are about as large as this one, and then the members' heartbeats.
// So they start late and are spread out, over less than a third of the placeholder's session.
std::uint64_t tick_to_join(const Turn& turn, std::string_view group) {
  constexpr std::uint64_t loaded_per_tick = 25;
  constexpr std::uint64_t joins_per_tick = 2;
  const SessionTimeout& timeout = turn.plugin.session_timeout;
  const auto session = static_cast<std::uint64_t>(timeout.ms(timeout.attempt())) / tick_ms;
  const std::uint64_t groups = turn.state.groups.size();
  const auto first =
      std::clamp<std::uint64_t>(std::min(groups / loaded_per_tick, session / 10), 1, 10);
  const auto spread = std::max<std::uint64_t>(std::min(groups / joins_per_tick, session / 5), 1);
  return first + std::hash<std::string_view>{}(group) % spread;
}

// The partitions of the writes that precede a request in the queue.
class EarlierWrites {
 public:
  void add(const Pending& request) {
    if (request.action == Action::fetch) return;
    any_ = true;
    all_ = all_ || request.partitions.empty();
    partitions_.insert(request.partitions.begin(), request.partitions.end());
  }
  [[nodiscard]] bool block(const Pending& request) const {
    if (all_ || request.partitions.empty()) return any_;
    return std::ranges::any_of(request.partitions,
                               [&](std::uint64_t one) { return partitions_.contains(one); });
  }

 private:
  bool any_ = false;
  bool all_ = false;
  std::unordered_set<std::uint64_t> partitions_;
};

template <class Message>
protocol::Buffer as_member(const Pending& request, const Membership& membership) {
  auto message = protocol::decode<Message>(request.upstream_body, request.upstream_version).value();
  message.generation_id_or_member_epoch = membership.generation;
  message.member_id = membership.member_id;
  message.group_instance_id = placeholder_instance;
  return encode_message(message, request.upstream_version);
}

}  // namespace

GroupTurn::GroupTurn(Turn& turn, std::string_view group)
    : GroupTurn(turn, group, group_or_blank(turn.state, group)) {}

GroupTurn::GroupTurn(Turn& turn, std::string_view group, const Group& current)
    : turn_(turn),
      group_(group),
      is_barred_(bars_placeholder(turn, group)),
      has_members_(!is_barred_ && has_members(turn.shard, group)),
      keeps_idle_offsets_(!has_members_ && keeps_idle_offsets(turn.shard, group) &&
                          turn.plugin.selection.is_opted_in(group)),
      placeholder_(turn, group, current.placeholder),
      queue_(current.queue) {}

void GroupTurn::add(const Pending& request) {
  queue_.push_back({&request});
  if (request.may_change_topics) placeholder_.review(Search::full);
}

bool GroupTurn::expire(const Pending& request) {
  if (std::ranges::find(queue_, &request, &Queued::request)->sent) return false;
  turn_.plugin.metrics.expirations.add(1);
  turn_.complete(request, retry_response(request));
  remove(request);
  return true;
}

void GroupTurn::on_reply(const OpenCall& call, const Reply& reply) {
  if (call.purpose != Purpose::request) {
    if (placeholder_.on_reply(call, reply, wants_placeholder())) {
      // A request that came during a join may name a topic that the join lacks.
      const auto has_news = [](const Queued& queued) { return queued.request->may_change_topics; };
      if (std::ranges::any_of(queue_, has_news)) placeholder_.review(Search::full);
      return;
    }
    if (placeholder_.progress().refusal != 0 && !is_barred_ && wants_placeholder() &&
        leave_upstream(turn_, group_, placeholder_.progress())) {
      is_barred_ = true;
      has_members_ = false;
      refuse_unsent(protocol::Error::coordinator_not_available, Action::commit);
    }
    // The upstream group has other members, so there is no placeholder left to remove.
    if (placeholder_.progress().refusal != 0 && !wants_placeholder()) return placeholder_.drop();
    if (!bypasses_placeholder()) refuse_unsent(protocol::Error::coordinator_not_available);
    return;
  }
  const Pending& request = turn_.state.requests.at(call.request);
  // The turn does not see that it removes the group.
  if (request.action == Action::delete_group) keeps_idle_offsets_ = false;
  const Completed completed = complete_response(turn_, request, reply, !call.member_id.empty());
  turn_.complete(request, completed.response);
  remove(request);
  const Metrics& metrics = turn_.plugin.metrics;
  if (completed.member_rejected) placeholder_.give_up(call.member_id, metrics.fenced);
  if (completed.outcome_unknown) placeholder_.give_up(call.member_id, metrics.unknown_outcomes);
}

std::int16_t GroupTurn::check_join() {
  if (!has_members_ && !has_deletion()) {
    if (!placeholder_.exists()) placeholder_.create();
    placeholder_.reserve_until(turn_.now_ms + reservation_ms);
  }
  advance();
  constexpr std::int16_t wait = code(protocol::Error::coordinator_load_in_progress);
  if (!placeholder_.exists()) return wait;
  if (placeholder_.progress().is_confirmed) return 0;
  if (!has_members_) return placeholder_.progress().rival == Rival::empty_share ? 0 : wait;
  if (!placeholder_.has_running_rival()) return 0;
  // Only this error makes a member give up its partitions. Clients retry it without a pause, so a
  // request is held until the upstream has just confirmed the rival.
  const bool is_confirmed = turn_.now_ms < placeholder_.progress().due_ms - retry_ms + confirmed_ms;
  return is_confirmed ? code(protocol::Error::unknown_member_id) : wait;
}

void GroupTurn::advance(bool is_tick) {
  if (has_members_) refuse_unsent(protocol::Error::non_empty_group, Action::delete_group);
  if (!placeholder_.exists() && wants_placeholder()) placeholder_.create();
  if (has_members_) placeholder_.reserve_until(0);
  if (is_tick && placeholder_.is(Phase::ready)) review_topics();
  // The rebalance would make the upstream refuse the commits that are in flight.
  if (placeholder_.is(Phase::outdated) && std::ranges::none_of(queue_, &Queued::sent)) {
    placeholder_.join();
  }
  const bool is_bypassed = bypasses_placeholder();
  if (is_bypassed) delete_local();
  const bool may_send = is_bypassed || placeholder_.is(Phase::ready);
  const bool any_unsent = !std::ranges::all_of(queue_, &Queued::sent);
  const bool deletion_waits = may_send && any_unsent && send_unblocked();
  // A confirmed placeholder has no earlier member id to fence, and none yet to commit with.
  if (!may_send && placeholder_.progress().is_confirmed) send_unblocked(true);
  if (placeholder_.is(Phase::stale)) return recover(is_tick);
  if (!placeholder_.is(Phase::ready)) return;
  if ((is_tick || deletion_waits) && !wants_placeholder()) return placeholder_.leave();
  if (is_tick && placeholder_.yields_to_share_group()) placeholder_.look_for_shares();
  if (is_tick && turn_.now_ms >= placeholder_.progress().due_ms) placeholder_.heartbeat();
}

// Requests reveal new topics at once. The search is for those whose offsets no member asks for.
void GroupTurn::review_topics() {
  if (turn_.joins >= max_joins / 2) return;
  const std::uint64_t period = 1 + turn_.shard.metadata().size() / searched_topics_per_tick;
  const bool is_due = (turn_.state.ticks + std::hash<std::string_view>{}(group_)) % period == 0;
  placeholder_.review(is_due ? Search::full : Search::published_only);
}

bool GroupTurn::needs_placeholder() const {
  const bool has_id = placeholder_.exists() && !placeholder_.is_refused();
  return has_members_ || std::ranges::any_of(queue_, [&](const Queued& queued) {
           const bool commit_in_flight = queued.sent && queued.request->action == Action::commit;
           return queued.request->needs_placeholder || (commit_in_flight && has_id);
         });
}

bool GroupTurn::wants_placeholder() const {
  return needs_placeholder() ||
         ((placeholder_.is_reserved() || keeps_idle_offsets_) && !is_barred_ && !has_deletion());
}

bool GroupTurn::has_deletion() const {
  return std::ranges::any_of(queue_,
                             [](const Queued& queued) { return queued.request->is_deletion(); });
}

// The tools of a group that still runs upstream keep working while a moved member waits.
bool GroupTurn::bypasses_placeholder() const {
  return !placeholder_.exists() || (placeholder_.is_refused() && !needs_placeholder());
}

// A turn does not see its own records, so only the first request may remove the group.
void GroupTurn::delete_local() {
  bool is_first = true;
  std::erase_if(queue_, [&](const Queued& queued) {
    const Pending& request = *queued.request;
    if (!request.is_local) return false;
    turn_.complete(request, std::exchange(is_first, false) ? delete_here(turn_, request)
                                                           : retry_response(request));
    return true;
  });
}

void GroupTurn::recover(bool is_tick) {
  const std::int64_t due_ms = placeholder_.progress().due_ms;
  const bool holds_members =
      placeholder_.is_reserved() || (has_members_ && placeholder_.has_running_rival());
  const bool is_idle = queue_.empty() && !holds_members && !is_barred_;
  if (is_idle && placeholder_.is_inherited() && turn_.newly_restored_ms() == 0 &&
      turn_.state.ticks + (is_tick ? 1 : 0) < tick_to_join(turn_, group_))
    return;
  if (due_ms != 0 && turn_.now_ms < due_ms + (is_idle ? idle_retry_ms : 0)) return;
  if (!wants_placeholder() && !placeholder_.membership().member_id.empty()) {
    return placeholder_.leave();
  }
  // The stored members of a released group must not lock out those that are now relayed.
  if (has_members_ && !turn_.plugin.selection.is_opted_in(group_)) return;
  if (placeholder_.has_share_rival() ||
      (placeholder_.membership().member_id.empty() && placeholder_.yields_to_share_group())) {
    return placeholder_.describe_share_rival();
  }
  // Half of the joins are kept free for groups with waiting requests.
  if (turn_.joins < (is_idle ? max_joins / 2 : max_joins)) placeholder_.join();
}

// Returns true if a deletion waits for nothing but the placeholder's leave.
bool GroupTurn::send_unblocked(bool only_fetches) {
  std::ptrdiff_t in_flight = std::ranges::count(queue_, true, &Queued::sent);
  EarlierWrites earlier;
  for (Queued& queued : queue_) {
    if (in_flight >= max_in_flight) break;
    const bool is_due = !queued.sent && (!only_fetches || queued.request->action == Action::fetch);
    if (is_due && !earlier.block(*queued.request)) {
      if (queued.request->is_deletion() && !has_members_ && !bypasses_placeholder()) return true;
      send(queued);
      ++in_flight;
    }
    if (&queued != &queue_.back()) earlier.add(*queued.request);
  }
  return false;
}

void GroupTurn::send(Queued& queued) {
  const Pending& request = *queued.request;
  queued.sent = true;
  OpenCall call{Purpose::request, request.group, request.id, {}};
  // No member id fences a deletion, and the group may have members on the shard's next owner. The
  // call waits for this write, which a deposed owner cannot commit.
  if (request.is_deletion()) {
    store_membership(group_, placeholder_.exists() ? &placeholder_.membership() : nullptr,
                     turn_.out);
  }
  if (request.action != Action::commit || !placeholder_.is(Phase::ready)) {
    return turn_.call_for(request, call, request.api_key, request.upstream_body);
  }
  const Membership& membership = placeholder_.membership();
  call.member_id = membership.member_id;
  turn_.call_for(request, call, request.api_key,
                 request.api_key == protocol::OffsetCommitRequest::api_key
                     ? as_member<protocol::OffsetCommitRequest>(request, membership)
                     : as_member<protocol::TxnOffsetCommitRequest>(request, membership));
}

void GroupTurn::refuse_unsent(protocol::Error error, std::optional<Action> only) {
  std::erase_if(queue_, [&](const Queued& queued) {
    const Pending& request = *queued.request;
    if (queued.sent || (only && request.action != only)) return false;
    turn_.complete(request, error_response(request, code(error)));
    return true;
  });
}

void GroupTurn::remove(const Pending& request) {
  std::erase_if(queue_, [&](const Queued& queued) { return queued.request == &request; });
}

}  // namespace muster::upstream_offsets
