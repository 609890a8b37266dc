#include "fetching/leader_changes.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "dead_letters/courier.hpp"
#include "fetching/delivery_keys.hpp"
#include "fetching/read_batches.hpp"

namespace muster::share {
namespace {

using protocol::Error;

DeliveryRules rules_of(const DeliveryStep& step, std::int32_t node = MUSTER_NO_NODE) {
  const Settings& settings = step.context.settings;
  DeliveryRules rules;
  rules.locked_until_ms = step.context.monotonic_ms() + settings.lock_duration_ms(step.group_id);
  rules.delivery_count_limit = settings.delivery_count_limit(step.group_id);
  rules.renew_enabled = settings.renew_enabled(step.group_id);
  rules.has_dead_letter_queue =
      settings.has_dead_letters() && !settings.dead_letter_topic(step.group_id).empty();
  rules.node = node;
  rules.now_ms = step.context.monotonic_ms();
  return rules;
}

void set_lock_timer(DeliveryStep& step, const TopicPartition& id, std::int64_t at_ms) {
  const std::int64_t left = std::max<std::int64_t>(at_ms - step.context.monotonic_ms(), 0);
  step.decision.timer(locks_key(step.group_id, id), static_cast<std::uint32_t>(left));
}

bool has_type(std::span<const AcknowledgeBatch> batches, std::int8_t type) {
  return std::ranges::any_of(batches, [&](const AcknowledgeBatch& batch) {
    return std::ranges::find(batch.types, type) != batch.types.end();
  });
}

void count(const DeliveryMetrics& metrics, std::span<const AcknowledgeBatch> batches) {
  for (const AcknowledgeBatch& batch : batches) {
    if (batch.types.size() == 1) {
      // It may begin at -1, and end anywhere below the start offset.
      const std::int64_t more = batch.last_offset - std::max<std::int64_t>(batch.first_offset, 0);
      metrics.count_acknowledged(batch.types.front(), static_cast<double>(more) + 1);
      continue;
    }
    for (const std::int8_t type : batch.types) metrics.count_acknowledged(type, 1);
  }
}

std::int64_t settled_records(const Outcome& outcome) {
  std::int64_t records = 0;
  for (const StateBatch& one : outcome.write.batches) {
    records += one.last_offset - one.first_offset + 1;
  }
  return records;
}

// Noted only where it differs by more than reads leave room for.
void measure(DeliveryStep& step, const TopicPartition& id, std::span<const ReadBatch> batches) {
  if (batches.empty()) return;
  const ReadBatch& last = batches.back();
  const auto records = static_cast<std::size_t>(last.last_offset - batches.front().base_offset) + 1;
  const auto now = static_cast<std::int32_t>((last.position + last.size) / records + 1);
  const std::int32_t before = step.group.find_leader(id)->record_bytes;
  if (std::abs(now - before) > before / 8) step.note(LeaderMeasured{id, now});
}

// The span that the window may have now.
std::int32_t window_limit(const DeliveryStep& step, const TopicPartition& id,
                          const SharePartition& partition) {
  const Settings& settings = step.context.settings;
  if (partition.in_flight_records() == partition.unsettled_records() ||
      !settings.holds_back(step.group_id)) {
    return settings.max_record_locks(step.group_id);
  }
  const WindowRoom room = window_room(step.context, step.group_id, id, partition);
  return static_cast<std::int32_t>(partition.in_flight_records() +
                                   std::min(room.records, room.offsets));
}

// A wide window stores its settled records all alike, so that they merge into one run. Nothing
// reads their delivery counts, and the highest one wins each merge.
std::vector<StateBatch> settled_alike(std::vector<StateBatch> batches) {
  for (StateBatch& batch : batches) {
    if (!Delivery{.state = batch.delivery_state}.is_terminal()) continue;
    batch.delivery_state = DeliveryState::archived;
    batch.delivery_count = INT16_MAX;
  }
  return batches;
}

}  // namespace

void put_outcome(DeliveryStep& step, const TopicPartition& id, const Outcome& outcome) {
  if (!outcome.changes.empty()) step.change(id, outcome.changes);
  if (!outcome.changes.runs.empty() && step.group.find_order(id) != nullptr) step.wake();
  const StateWrite& write = outcome.write;
  const StoredState* stored = write.batches.empty() ? nullptr : step.stored(id);
  if (stored == nullptr) return;
  std::vector<StateBatch> alike;
  if (stored->batches.size() + write.batches.size() > many_runs &&
      step.context.settings.holds_back(step.group_id))
    alike = settled_alike(write.batches);
  step.writes().update(id, {write.start_offset, write.delivery_complete_count,
                            alike.empty() ? write.batches : alike});
  if (!outcome.dead_letters.empty()) give_up(step, id, outcome.dead_letters);
  if (outcome.given_up.empty()) return;
  std::vector<DeadLetters> lost = outcome.given_up;
  const auto exhausted = std::ranges::stable_partition(lost, &DeadLetters::rejected);
  report_loss(step, id, Loss::rejected, {lost.begin(), exhausted.begin()});
  report_loss(step, id, Loss::delivery_limit, exhausted);
}

// The timer fires no later than any lock runs out. One does for a share partition: when it fires it
// is set again for what is left.
void watch_lock(DeliveryStep& step, const TopicPartition& id, const SharePartition& before,
                std::int64_t until_ms) {
  const auto next_ms = before.next_lock_expiry_ms();
  if (!next_ms || *next_ms > until_ms) set_lock_timer(step, id, until_ms);
}

WindowRoom window_room(const DeliveryContext& context, std::string_view group,
                       const TopicPartition& id, const SharePartition& partition) {
  const std::int64_t locks = context.settings.max_record_locks(group);
  WindowRoom room{locks - partition.unsettled_records(),
                  max_window_span - partition.in_flight_records()};
  if (const KeyOrder* order = context.delivery.of(group).find_order(id))
    room.records += order->blocked();
  // Each open record can add a run of 20 bytes to a snapshot, which may fill half a batch.
  if (const auto most = static_cast<std::int64_t>(context.shard.batch_limit() / 40); most > 0) {
    const std::int64_t open = partition.in_flight_records() - partition.delivery_complete_count();
    room.offsets = std::min(room.offsets, std::max(locks, most) - open);
  }
  return room;
}

void lead(DeliveryStep& step, const TopicPartition& id, std::int64_t start_offset,
          std::int64_t since_ms) {
  const auto topic = step.context.metadata().by_id(sdk::Uuid{id.topic_id.bytes});
  step.note(LeaderMade{id, start_offset, std::string(topic ? topic->name() : "")});
  step.context.metrics().load_time_ms.add(step.context.monotonic_ms() - since_ms);
}

bool has_room(const DeliveryStep& step, const TopicPartition& id, const SharePartition& partition) {
  return partition.can_acquire(window_limit(step, id, partition));
}

AcquiredFromRead acquire(DeliveryStep& step, const TopicPartition& id, const AcquireFor& for_whom,
                         const ReadResult& read) {
  const SharePartition& partition = *step.partition(id);
  const auto batches = read_batches(read);
  measure(step, id, batches);
  auto& [outcome, acquisition, fetched, changes] = step.context.scratch;
  fetched.clear();
  for (const ReadBatch& one : batches) {
    fetched.push_back({one.base_offset, one.last_offset, one.is_aborted});
  }
  const Settings& settings = step.context.settings;
  AcquireLimits limits;
  limits.exact = for_whom.exact;
  limits.max_records = for_whom.max_records;
  limits.batch_size = for_whom.batch_size;
  limits.fetch_offset = for_whom.fetch_offset;
  limits.locked_until_ms = rules_of(step).locked_until_ms;
  limits.delivery_count_limit = settings.delivery_count_limit(step.group_id);
  limits.max_record_locks = window_limit(step, id, partition);
  limits.node = for_whom.session.node;
  partition.acquire(for_whom.session.member, limits, fetched, acquisition);
  if (!acquisition.changes.empty()) step.change(id, acquisition.changes);
  AcquiredFromRead acquired;
  if (acquisition.records.empty()) return acquired;
  watch_lock(step, id, partition, limits.locked_until_ms);
  acquired.count = static_cast<std::int32_t>(acquisition.record_count);
  for (const AcquiredRecords& one : acquisition.records) {
    acquired.acquired.push_back({one.first_offset, one.last_offset, one.delivery_count});
    if (one.delivery_count > 1) {
      step.counts(id).redeliveries += one.last_offset - one.first_offset + 1;
    }
  }
  acquired.records = slice(read.records, batches, acquired.acquired.front().first_offset,
                           acquired.acquired.back().last_offset);
  return acquired;
}

Error apply_acknowledgements(DeliveryStep& step, const TopicPartition& id, const SessionId& session,
                             std::span<const AcknowledgeBatch> batches) {
  const SharePartition* partition = step.partition(id);
  if (partition == nullptr) return Error::unknown_topic_or_partition;
  DeliveryRules rules = rules_of(step, session.node);
  const bool has_release = has_type(batches, acknowledge_release);
  if (has_release) rules.backoff = step.context.settings.backoff(step.group_id);
  Outcome& outcome = step.context.scratch.outcome;
  const Error error = partition->acknowledge(session.member, batches, rules, outcome);
  if (error != Error::none) return error;
  std::int64_t first_lock_ms = INT64_MAX;  // of the renewals and delays
  for (const RunChange& run : outcome.changes.runs) {
    if (run.delivery_state == DeliveryState::acquired)
      first_lock_ms = std::min(first_lock_ms, run.locked_until_ms);
  }
  if (first_lock_ms != INT64_MAX) watch_lock(step, id, *partition, first_lock_ms);
  // What was released is read again from where it lies: that is seen only once it holds.
  const bool releases = outcome.frees && has_release;
  if (releases) step.take(id);
  if (releases || !has_room(step, id, *partition)) step.set_freed();
  RecordCounts& counts = step.counts(id);
  counts.accepted += outcome.acknowledged[acknowledge_accept];
  counts.released += outcome.acknowledged[acknowledge_release];
  counts.rejected += outcome.acknowledged[acknowledge_reject];
  counts.renewals += outcome.acknowledged[acknowledge_renew];
  put_outcome(step, id, outcome);
  count(step.context.metrics(), batches);
  const bool has_skipped = std::ranges::any_of(batches, [&](const AcknowledgeBatch& batch) {
    return partition->taken_from(session.member, batch.first_offset, batch.last_offset) > 0;
  });
  return has_skipped ? Error::invalid_record_state : Error::none;
}

void skip_record(DeliveryStep& step, const TopicPartition& id, std::int64_t from,
                 std::int64_t offset) {
  step.see_own_changes();
  if (from <= step.partition(id)->start_offset()) move_log_start(step, id, offset);
  step.partition(id)->skip(offset, step.context.scratch.outcome);
  put_outcome(step, id, step.context.scratch.outcome);
  step.set_freed();
}

void release_all(DeliveryStep& step, const TopicPartition& id, const SessionId& session) {
  const SharePartition* partition = step.partition(id);
  if (partition == nullptr) return;
  Outcome& outcome = step.context.scratch.outcome;
  partition->release(session.member, rules_of(step, session.node), outcome);
  step.counts(id).released += settled_records(outcome);
  if (outcome.frees) step.set_freed();
  put_outcome(step, id, outcome);
}

void expire_locks(DeliveryStep& step, const TopicPartition& id) {
  const SharePartition* partition = step.partition(id);
  if (partition == nullptr) return;
  const auto next_ms = partition->next_lock_expiry_ms();
  if (!next_ms) {
    // It has outlived the last session only for its locks and delays.
    if (step.group.sessions.empty() && step.group.find_leader(id)->queue_metrics)
      step.note(LeaderDropped{id});
    return;
  }
  if (*next_ms > step.context.monotonic_ms()) return set_lock_timer(step, id, *next_ms);
  Outcome& outcome = step.context.scratch.outcome;
  partition->expire(step.context.monotonic_ms(), rules_of(step), outcome);
  if (outcome.frees) step.set_freed();
  const std::int64_t expired = settled_records(outcome);
  step.group.find_leader(id)->metrics->lock_timeouts.add(static_cast<double>(expired));
  step.counts(id).lock_timeouts += expired;
  put_outcome(step, id, outcome);
  // Which lock is the next is known once this holds.
  set_lock_timer(step, id, step.context.monotonic_ms());
}

void end_long_delays(DeliveryStep& step) {
  for (const auto& [id, leader] : step.group.leaders) {
    if (!leader.partition || leader.partition->delayed_records() == 0) continue;
    DeliveryRules rules = rules_of(step);
    rules.backoff = step.context.settings.backoff(step.group_id);
    leader.partition->end_long_delays(rules, step.context.scratch.outcome);
    put_outcome(step, id, step.context.scratch.outcome);
    step.set_freed();
  }
}

void archive(DeliveryStep& step, const TopicPartition& id, std::span<const DeadLetters> letters) {
  const StoredState* stored = step.stored(id);
  if (stored == nullptr) return;
  Outcome& outcome = step.context.scratch.outcome;
  if (const SharePartition* partition = step.partition(id)) {
    partition->letters_sent(letters, outcome);
    if (outcome.frees) step.set_freed();
    return put_outcome(step, id, outcome);
  }
  // Nobody fetches it any more, or yet.
  const auto partition = load_partition(*stored, stored->start_offset);
  if (!partition) return;
  partition->letters_sent(letters, outcome);
  outcome.changes.clear();
  put_outcome(step, id, outcome);
}

void move_log_start(DeliveryStep& step, const TopicPartition& id, std::int64_t offset) {
  const SharePartition* partition = step.partition(id);
  if (partition == nullptr) return;
  PartitionChanges changes;
  partition->move_log_start(offset, changes);
  if (!changes.empty()) step.change(id, changes);
}

}  // namespace muster::share
