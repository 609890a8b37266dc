#include "ordering/ordered_delivery.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "fetching/fetch_end.hpp"
#include "fetching/fetch_rights.hpp"
#include "fetching/leader_changes.hpp"
#include "list_index.hpp"
#include "ordering/purge_check.hpp"
#include "ordering/read_ahead.hpp"
#include "state.hpp"

namespace muster::share {
namespace {

constexpr std::int64_t shortest_holder_wait_ms = 5;
constexpr std::int64_t cache_review_ms = 1000;
// What a step archives must fit into one batch of the store. Other partitions follow in the next.
constexpr std::size_t max_runs_per_step = 5'000;

bool is_group_member(const DeliveryContext& context, std::string_view group_id,
                     std::string_view member) {
  const Group* group = context.state.find(group_id);
  return group != nullptr && group->find_member(member) != nullptr;
}

// Returns whether the partition's order is as wanted already.
bool set_order(DeliveryStep& step, const Leader& leader, const OrderSet& wanted) {
  if (leader.order ? wanted.is_on && leader.order->is_read_committed == wanted.is_read_committed
                   : !wanted.is_on)
    return true;
  step.note(wanted);
  step.wake();
  return false;
}

class OrderedDelivery {
 public:
  explicit OrderedDelivery(DeliveryStep& step) : step_(step) {}

  void run() {
    for (const auto& [id, session] : step_.group.sessions) {
      for (const SessionPartition& one : session.partitions) ++sources_[one.id].sessions;
    }
    for (const auto& [id, leader] : step_.group.leaders) {
      if (leader.partition) prepare(id, leader);
    }
    if (awaits_members_) step_.wake_at(step_.group.awaited_until_ms);
    for (const auto& [token, fetch] : step_.group.waiting) {
      if (!fetch.is_refused) serve(token, fetch);
    }
    read_ahead(step_, std::move(wanted_));
    purges_.ask_if_due();
  }

 private:
  // A partition, and what of it this step has not handed out yet.
  struct Source {
    const Leader* leader = nullptr;  // null if it cannot deliver in this step
    std::int64_t sessions = 0;
    std::int64_t left = 0;
    std::set<std::int64_t>::const_iterator next;
    bool is_wanted = false;
  };
  struct Response {
    std::int64_t records_left = 0;
    std::int64_t bytes_left = 0;
    std::vector<PartitionAnswer> partitions{};
    std::vector<protocol::Buffer> memory{};
  };

  void prepare(const TopicPartition& id, const Leader& leader) {
    Source& source = sources_[id];
    if (release_abandoned(id, *leader.partition)) return;
    // A partition that nobody reads gives its memory back.
    const bool is_on =
        source.sessions > 0 || (leader.order && leader.partition->acquired_records() > 0);
    if (!set_order(step_, leader, {id, is_on, is_read_committed_}) || !is_on) return;
    if (const auto from = leader.order->excess_from()) {
      step_.note(CacheTrimmed{id, *from});
      return step_.wake();
    }
    // Its part can shrink while its consumers send nothing.
    if (leader.order->memory() > least_split_memory)
      step_.wake_at(step_.context.monotonic_ms() + cache_review_ms);
    if (source.sessions == 0) return;
    if (written_runs_ < max_runs_per_step) admit(id, leader);
    if (step_.context.is_withheld(step_.group_id, id)) return;
    source.leader = &leader;
    source.left = awaits_members_ ? 0 : std::ssize(leader.order->deliverable());
    source.next = leader.order->deliverable().begin();
  }

  // Locks outlive their session for as long as its member is in the group.
  bool release_abandoned(const TopicPartition& id, const SharePartition& partition) {
    std::optional<SessionId> gone;
    partition.each_holder([&](const std::string& member, std::int32_t node, std::int64_t) {
      if (is_group_member(step_.context, step_.group_id, member)) return;
      if (step_.group.find_session({member, node}) == nullptr) gone = SessionId{member, node};
    });
    if (!gone) return false;
    release_all(step_, id, *gone);
    step_.wake();
    return true;
  }

  void admit(const TopicPartition& id, const Leader& leader) {
    const KeyOrder& order = *leader.order;
    const SharePartition& partition = *leader.partition;
    if (order.admitted_to() == order.split_to()) return;
    const std::int64_t window_end = partition.window_end();
    WindowRoom room = window_room(step_.context, step_.group_id, id, partition);
    std::vector<std::int64_t> offsets;
    auto at = order.records().lower_bound(order.admitted_to());
    const auto end = order.records().lower_bound(order.split_to());
    for (; at != end; ++at) {
      if (at->first >= window_end && (at->first - window_end >= room.offsets ||
                                      (!order.has_queue(at->second.key) && room.records-- <= 0)))
        break;
      offsets.push_back(at->first);
    }
    const std::int64_t up_to = at == end ? order.split_to() : at->first;
    if (up_to == order.admitted_to()) return;
    Outcome& outcome = step_.context.scratch.outcome;
    partition.admit(order.admitted_to(), up_to - 1, offsets, outcome);
    put_outcome(step_, id, outcome);
    if (const StoredState* stored = step_.stored(id);
        stored != nullptr && !outcome.write.batches.empty()) {
      written_runs_ +=
          outcome.write.batches.size() + stored->batches.size();  // if it is a snapshot
    }
    step_.note(RecordsAdmitted{id, up_to});
    step_.wake();
  }

  void serve(std::uint64_t token, const WaitingFetch& fetch) {
    Response response{fetch.limits.max_records, fetch.limits.max_bytes};
    ListIndex failed(fetch.failed, &PartitionResult::id);
    FetchRights rights(step_, fetch);
    bool is_denied = false;
    for (const TopicPartition& id : fetch.partitions) {
      Source& source = sources_[id];
      if (source.leader == nullptr || failed.contains(id) ||
          step_.context.is_withheld(step_.group_id, fetch.session, id))
        continue;
      if (!std::exchange(source.is_wanted, true)) {
        wanted_.push_back(id);
        if (!purges_.allows(id, *source.leader->order)) source.left = 0;
      }
      if (source.left <= 0 || step_.context.is_led_elsewhere(fetch.session, id)) continue;
      is_denied = !rights.may_read(id);
      if (is_denied) break;
      hand_out(id, source, fetch.session, response);
    }
    if (is_denied && response.partitions.empty()) return end_empty(step_, token, fetch);
    if (response.partitions.empty()) return shorten_wait(token, fetch);
    for (const PartitionResult& one : fetch.failed)
      response.partitions.push_back({.id = one.id, .error = one.error});
    const AnsweredFetch of{fetch.session,       fetch.version,
                           fetch.session_epoch, step_.group.find_session(fetch.session),
                           fetch.acknowledged,  fetch.throttle_ms};
    DeliveryCall served{.reads = {}, .since_ms = step_.context.monotonic_ms()};
    served.reads.resize(response.memory.size());
    count_ended(step_, fetch, &served);
    send(to_answer(step_, of, std::move(response.partitions)), token, std::move(response.memory),
         step_.decision);
    step_.note(FetchDone{token});
  }

  // A fetch gets only its share, because one that took every key would leave the others idle.
  void hand_out(const TopicPartition& id, Source& source, const SessionId& session,
                Response& response) {
    const SharePartition& partition = *source.leader->partition;
    const std::int64_t share =
        std::min(response.records_left, (source.left + source.sessions - 1) / source.sessions);
    const std::int64_t until_ms = step_.context.monotonic_ms() + lock_ms_;
    PartitionChanges changes{session.member, session.node, {}, {}};
    PartitionAnswer answer{.id = id};
    std::vector<const KeyedRecord*> records;
    for (bool is_last_try = false; std::ssize(records) < share && !is_last_try; ++source.next) {
      const std::int64_t offset = *source.next;
      const KeyedRecord& record = source.leader->order->records().at(offset);
      const auto count = static_cast<std::int16_t>(
          std::min<int>(partition.delivery_at(offset).count + 1, INT16_MAX));
      is_last_try = count_limit_ > 2 && count >= count_limit_;
      const bool is_first = records.empty() && response.partitions.empty();
      if ((is_last_try && !records.empty()) ||
          (!is_first && std::ssize(record.bytes) > response.bytes_left))
        break;
      response.bytes_left -= std::ssize(record.bytes);
      records.push_back(&record);
      changes.runs.push_back(
          {RunChange::Kind::set, DeliveryState::acquired, count, offset, offset, until_ms});
      auto& acquired = answer.acquired;
      if (acquired.empty() || acquired.back().last_offset + 1 != offset ||
          acquired.back().delivery_count != count) {
        acquired.push_back({offset, offset, count});
      }
      acquired.back().last_offset = offset;
      if (count > 1) ++step_.counts(id).redeliveries;
    }
    if (records.empty()) return;
    source.left -= std::ssize(records);
    response.records_left -= std::ssize(records);
    watch_lock(step_, id, partition, until_ms);
    step_.change(id, changes);
    answer.records = response.memory.emplace_back(join_records(records));
    response.partitions.push_back(std::move(answer));
  }

  // A client that fetches ahead sends its acknowledgements only after this fetch, which may be
  // waiting for just those. The longer its work takes, the longer the fetch may wait.
  void shorten_wait(std::uint64_t token, const WaitingFetch& fetch) {
    std::int64_t deadline_ms = fetch.limits.deadline_ms;
    for (const TopicPartition& id : fetch.partitions) {
      const SharePartition* partition = step_.partition(id);
      if (partition == nullptr) continue;
      partition->each_holder([&](const std::string& member, std::int32_t node,
                                 std::int64_t until_ms) {
        if (node != fetch.session.node || member != fetch.session.member) return;
        const std::int64_t age_ms = fetch.since_ms - (until_ms - lock_ms_);
        deadline_ms =
            std::min(deadline_ms, fetch.since_ms + std::max(age_ms / 10, shortest_holder_wait_ms));
      });
    }
    if (deadline_ms == fetch.limits.deadline_ms) return;
    step_.note(FetchFailed{token, {}, deadline_ms});
    step_.decision.park(token, static_cast<std::uint32_t>(std::max<std::int64_t>(
                                   deadline_ms - step_.context.monotonic_ms(), 1)));
  }

  DeliveryStep& step_;
  const bool awaits_members_ = awaits_members(step_.context, step_.group_id);
  const bool is_read_committed_ = step_.context.settings.is_read_committed(step_.group_id);
  const std::int32_t lock_ms_ = step_.context.settings.lock_duration_ms(step_.group_id);
  const std::int32_t count_limit_ = step_.context.settings.delivery_count_limit(step_.group_id);
  PurgeCheck purges_{step_};
  std::map<TopicPartition, Source> sources_;
  std::size_t written_runs_ = 0;
  std::vector<TopicPartition> wanted_;  // by a fetch whose client may read them
};

}  // namespace

void deliver_in_order(DeliveryStep& step) { OrderedDelivery(step).run(); }

void review_ordering(DeliveryStep& step) {
  const Settings& settings = step.context.settings;
  for (const auto& [id, leader] : step.group.leaders) {
    if (!leader.partition) continue;
    set_order(step, leader,
              {id, settings.is_ordered(step.group_id), settings.is_read_committed(step.group_id)});
  }
}

void await_members(DeliveryStep& step) {
  MembersAwaited awaited{
      {}, step.context.monotonic_ms() + step.context.settings.lock_duration_ms(step.group_id)};
  for (const auto& [id, member] : step.context.state.find(step.group_id)->members()) {
    awaited.members.emplace_back(id);  // also one that has just lost its last partition
  }
  if (awaited.members.empty()) return;
  step.wake_at(awaited.until_ms);
  step.note(std::move(awaited));
}

bool awaits_members(const DeliveryContext& context, std::string_view group) {
  const GroupDelivery& delivery = context.delivery.of(group);
  return context.monotonic_ms() < delivery.awaited_until_ms &&
         std::ranges::any_of(
             delivery.awaited,
             [&](const std::string& member) { return is_group_member(context, group, member); });
}

}  // namespace muster::share
