#include "fetching/deliver.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "fetching/delivery_step.hpp"
#include "fetching/fetch_end.hpp"
#include "fetching/fetch_rights.hpp"
#include "fetching/leader_changes.hpp"
#include "fetching/read_call.hpp"
#include "fetching/start_offset.hpp"
#include "metrics/failures.hpp"
#include "ordering/read_ahead.hpp"
#include "upstream/keeper.hpp"

namespace muster::share {
namespace {

using protocol::Error;

// What a share client is told of a broker's error. It hears of a new leader once that is known,
// and Java's consumer throws on any error that it does not expect.
Error told_to(const WaitingFetch& fetch, Error error) {
  if (!fetch.session.is_at_upstream_node()) return error;
  switch (error) {
    case Error::none:
    case Error::offset_out_of_range:
    case Error::not_leader_or_follower:
    case Error::fenced_leader_epoch:
    case Error::unknown_leader_epoch: return Error::none;
    case Error::unknown_topic_or_partition:
    case Error::unknown_topic_id:
    case Error::offset_not_available:
    case Error::topic_authorization_failed:
    case Error::corrupt_message: return error;
    default: return Error::kafka_storage_error;
  }
}

// The fetch no longer reads these partitions. Returns its deadline, which at an upstream node is
// brought forward so that the client's next fetch tries them again soon.
std::int64_t leave_out(DeliveryStep& step, std::uint64_t token, const WaitingFetch& fetch,
                       std::vector<PartitionResult> failed, std::int32_t throttle_ms = 0) {
  std::int64_t deadline_ms = fetch.limits.deadline_ms;
  if (failed.empty()) return deadline_ms;
  if (fetch.session.is_at_upstream_node()) {
    deadline_ms = std::min(deadline_ms, step.context.monotonic_ms() + retry_pause_ms);
  }
  step.note(FetchFailed{token, std::move(failed), deadline_ms, throttle_ms});
  return deadline_ms;
}

bool still_reads(const DeliveryStep& step, std::uint64_t token, const TopicPartition& id) {
  const Leader* leader = step.group.find_leader(id);
  return leader != nullptr && leader->read_by == token;
}

// Records for one fetch.
class Delivered {
 public:
  Delivered(DeliveryStep& step, std::uint64_t token, const DeliveryCall& call,
            const WaitingFetch& fetch)
      : step_(step), token_(token), call_(call), fetch_(fetch), left_(fetch.limits.max_records) {}

  void deliver(const sdk::Reply& reply) {
    const FetchReply read(reply);
    throttle_ms_ = std::max(fetch_.throttle_ms, read.throttle_ms());
    if (fetch_.session.is_at_upstream_node() && waits_for_upstream(read)) return;
    if (has_ended_early(read)) return wait_on(fetch_.limits.deadline_ms);
    if (!may_have(read)) return end_empty(step_, call_.fetch, fetch_);
    for (const PartitionRead& asked : call_.reads) {
      if (still_reads(step_, token_, asked.id)) add(asked, read.of(asked.id));
    }
    // All that it read is read by a later call by now.
    if (results_.empty()) return wait_on(fetch_.limits.deadline_ms);
    if (!lost_start_.empty()) ask_for_log_start(step_, lost_start_, fetch_.client_id);
    for (const PartitionResult& failed : fetch_.failed) {
      results_.push_back({.id = failed.id, .error = failed.error});
    }
    const Session* session = step_.group.find_session(fetch_.session);
    const AnsweredFetch of{fetch_.session, fetch_.version,      fetch_.session_epoch,
                           session,        fetch_.acknowledged, throttle_ms_};
    const FetchAnswer answer = to_answer(step_, of, std::move(results_));
    send(answer, call_.fetch, RecordsOwner{reply, read.memory()}, step_.decision);
    count_ended(step_, fetch_, &call_);
    step_.note(FetchDone{call_.fetch});
    step_.wake_others_than(call_.fetch);
  }

 private:
  [[nodiscard]] bool may_have(const FetchReply& read) const {
    FetchRights rights(step_, fetch_);
    return std::ranges::all_of(call_.reads, [&](const PartitionRead& asked) {
      return read.of(asked.id).records.empty() || rights.may_read(asked.id);
    });
  }

  // The call's time is up, the fetch's is not, and it has not got what it waits for.
  [[nodiscard]] bool has_ended_early(const FetchReply& read) const {
    if (fetch_.limits.deadline_ms - call_.since_ms <= longest_read_ms) return false;
    if (step_.context.monotonic_ms() - call_.since_ms < longest_read_ms) return false;
    std::int64_t bytes = 0;
    for (const PartitionRead& asked : call_.reads) {
      if (read.of(asked.id).error != Error::none) return false;
      bytes += std::ssize(read.of(asked.id).records);
    }
    return bytes < fetch_.limits.min_bytes;
  }

  // The gateway ends a poll early, and fails a read at once while a leader is unknown or down, or
  // throttles the client.
  // Returns true if the fetch goes on waiting instead of sending the client an empty response.
  bool waits_for_upstream(const FetchReply& read) {
    const std::int64_t now_ms = step_.context.monotonic_ms();
    if (now_ms >= fetch_.limits.deadline_ms) return false;
    std::int64_t bytes = 0;
    bool any_failed = false;
    for (const PartitionRead& asked : call_.reads) {
      bytes += std::ssize(read.of(asked.id).records);
      any_failed |= read.of(asked.id).error != Error::none;
    }
    const bool has_polled = now_ms - call_.since_ms >= shortest_poll_ms && read.throttle_ms() == 0;
    const bool is_enough = bytes >= fetch_.limits.min_bytes;
    if (bytes > 0 ? is_enough || any_failed || !has_polled : is_enough && !any_failed) return false;

    std::vector<PartitionResult> failed;
    for (const PartitionRead& asked : call_.reads) {
      if (!still_reads(step_, token_, asked.id)) continue;
      const Error error = read.of(asked.id).error;
      if (error == Error::offset_out_of_range) lost_start_.push_back(asked.id);
      const bool would_spin = any_failed ? error != Error::none : !has_polled;
      if (would_spin) failed.push_back({asked.id, told_to(fetch_, error)});
    }
    if (!lost_start_.empty()) ask_for_log_start(step_, lost_start_, fetch_.client_id);
    wait_on(leave_out(step_, call_.fetch, fetch_, std::move(failed), throttle_ms_));
    return true;
  }

  void add(const PartitionRead& asked, const ReadResult& read) {
    PartitionAnswer& result = results_.emplace_back();
    result.id = asked.id;
    const PartitionMetrics& metrics = *step_.group.find_leader(asked.id)->metrics;
    metrics.fetch_lock_time_ms.add(step_.context.monotonic_ms() - call_.since_ms);
    if (read.error == Error::offset_out_of_range) {
      lost_start_.push_back(asked.id);
    } else if (read.error != Error::none) {
      result.error = told_to(fetch_, read.error);
    } else if (step_.context.is_led_elsewhere(fetch_.session, asked.id)) {
      result.error = Error::not_leader_or_follower;
    } else if (!read.records.empty() &&
               !step_.context.is_withheld(step_.group_id, fetch_.session, asked.id)) {
      take_records(asked, read, result);
    }
  }

  void take_records(const PartitionRead& asked, const ReadResult& read, PartitionAnswer& result) {
    const AcquireFor for_whom{fetch_.session, asked.offset, left_, fetch_.limits.batch_size,
                              fetch_.limits.exact};
    AcquiredFromRead acquired = acquire(step_, asked.id, for_whom, read);
    left_ -= acquired.count;
    result.records = acquired.records;
    result.acquired = std::move(acquired.acquired);
  }

  void wait_on(std::int64_t deadline_ms) {
    step_.note(CallDone{token_});
    const std::int64_t left = deadline_ms - step_.context.monotonic_ms();
    const auto others = std::ranges::count_if(step_.group.calls, [&](const auto& entry) {
      return entry.first != token_ && entry.second.fetch == call_.fetch;
    });
    step_.wake();
    if (others > 0) return;
    if (left <= 0) return end_empty(step_, call_.fetch, fetch_);
    step_.decision.park(call_.fetch, static_cast<std::uint32_t>(left));
  }

  DeliveryStep& step_;
  const std::uint64_t token_;
  const DeliveryCall& call_;
  const WaitingFetch& fetch_;
  std::int32_t left_;  // records that it may still get
  std::int32_t throttle_ms_ = 0;
  std::vector<PartitionAnswer> results_;
  std::vector<TopicPartition> lost_start_;
};

void take_offsets(DeliveryStep& step, std::uint64_t token, const DeliveryCall& call,
                  const sdk::Reply& reply) {
  const OffsetsReply offsets(reply, step.context.metadata());
  for (const PartitionRead& asked : call.reads) {
    const auto offset = offsets.of(asked.id);
    if (call.kind == CallKind::log_start && offset) report_deleted(step, asked.id, *offset);
    if (call.kind == CallKind::log_start && step.group.find_order(asked.id) != nullptr) {
      step.note(LogStartChecked{asked.id, offset.value_or(0), step.context.monotonic_ms()});
      step.wake();
    }
    if (!still_reads(step, token, asked.id)) continue;
    if (call.kind == CallKind::log_start) {
      if (offset) move_log_start(step, asked.id, *offset);
    } else if (!offset) {
      fail_waiting(step, asked.id, offset.error());
    } else if (const StoredState* stored = step.stored(asked.id)) {
      if (load_partition(*stored, *offset)) {
        lead(step, asked.id, *offset, call.since_ms);
        // Otherwise `latest` would skip what is produced between two sessions.
        if (stored->start_offset < 0) step.writes().update(asked.id, {*offset, 0, {}});
      } else {
        fail_waiting(step, asked.id, Error::unknown_server_error);
      }
    }
  }
  if (call.kind == CallKind::start_offset) {
    review_copy(step.context.state, step.group_id, step.decision);
  }
  step.note(CallDone{token});
  if (!step.group.waiting.empty()) step.wake();
}

}  // namespace

void fail_waiting(DeliveryStep& step, const TopicPartition& id, Error error) {
  for (const auto& [token, fetch] : step.group.waiting) {
    if (std::ranges::find(fetch.partitions, id) == fetch.partitions.end()) continue;
    if (std::ranges::count(fetch.failed, id, &PartitionResult::id) != 0) continue;
    const std::int64_t deadline_ms = leave_out(step, token, fetch, {{id, told_to(fetch, error)}});
    if (deadline_ms < fetch.limits.deadline_ms) step.decision.park(token, retry_pause_ms);
  }
}

void ask_for_log_start(DeliveryStep& step, std::span<const TopicPartition> ids,
                       std::string_view client_id) {
  DeliveryCall call{CallKind::log_start, 0, {}};
  for (const TopicPartition& id : ids) call.reads.push_back({id, 0});
  step.call(std::move(call),
            {protocol::ListOffsetsRequest::api_key, list_offsets_version,
             list_offsets_body(ids, log_start_timestamp, step.context.metadata()), client_id});
}

void on_delivery_reply(const DeliveryContext& context, std::uint64_t token, const sdk::Reply& reply,
                       sdk::Decision& decision) {
  const std::string* group_id = context.delivery.group_of_call(token);
  if (group_id == nullptr) return;  // nobody waits for it any more
  DeliveryStep step(context, *group_id, decision);
  const DeliveryCall& call = step.group.calls.at(token);
  if (call.kind == CallKind::records) {
    Delivered(step, token, call, step.group.waiting.at(call.fetch)).deliver(reply);
  } else if (call.kind == CallKind::ahead) {
    take_read_ahead(step, token, reply);
  } else {
    take_offsets(step, token, call, reply);
  }
  step.finish();
}

}  // namespace muster::share
