#include "fetching/fetch_end.hpp"

#include <algorithm>
#include <utility>

#include "list_index.hpp"

namespace muster::share {
namespace {

using protocol::Error;

void keep_new(std::vector<PartitionAnswer>& results, const Session& session) {
  ListIndex partitions(session.partitions, &SessionPartition::id);
  std::erase_if(results, [&](const PartitionAnswer& result) {
    if (!result.records.empty() || result.error != Error::none) return false;
    const auto known = partitions.find(result.id);
    return known == session.partitions.end() || !known->is_owed;
  });
}

void note_answered(DeliveryStep& step, const AnsweredFetch& of, const FetchAnswer& answer) {
  SessionAnswered answered;
  ListIndex partitions(of.session->partitions, &SessionPartition::id);
  for (const PartitionAnswer& one : answer.partitions) {
    if (!one.records.empty()) answered.delivered.push_back(one.id);
    const auto known = partitions.find(one.id);
    const bool is_owed = known != of.session->partitions.end() && known->is_owed;
    const bool failed = one.error != Error::none;
    if (failed && !is_owed) answered.failed.push_back(one.id);
    if (!failed && is_owed) answered.named.push_back(one.id);
  }
  // Where one partition is all there is its turn needs no change.
  if (of.session->partitions.size() == 1) answered.delivered.clear();
  if (!answered.empty()) step.note(SessionNoted{of.id, std::move(answered)});
}

void add_acknowledged(FetchAnswer& answer, std::span<const PartitionResult> acknowledged) {
  ListIndex partitions(answer.partitions, &PartitionAnswer::id);
  for (const PartitionResult& result : acknowledged) {
    const auto found = partitions.find(result.id);
    if (found != answer.partitions.end()) {
      found->acknowledge_error = result.error;
      continue;
    }
    answer.partitions.push_back({.id = result.id, .acknowledge_error = result.error});
  }
}

void end(DeliveryStep& step, std::uint64_t token) {
  step.note(FetchDone{token});
  step.wake_others_than(token);
}

}  // namespace

std::vector<PartitionAnswer> to_answers(std::span<const PartitionResult> results) {
  std::vector<PartitionAnswer> answers;
  answers.reserve(results.size());
  for (const PartitionResult& result : results) {
    answers.push_back({.id = result.id, .error = result.error});
  }
  return answers;
}

FetchAnswer to_answer(DeliveryStep& step, const AnsweredFetch& of,
                      std::vector<PartitionAnswer> results) {
  step.context.topic_metrics.begin_request();
  for (const PartitionAnswer& one : results) {
    if (one.error != Error::none) step.context.count(TopicMetrics::Meter::failed_fetch, one.id);
  }
  FetchAnswer answer;
  answer.version = of.version;
  answer.throttle_ms = of.throttle_ms;
  answer.lock_duration_ms = step.context.settings.lock_duration_ms(step.group_id);
  answer.partitions = std::move(results);
  if (of.session_epoch > opening_epoch) {
    if (of.session == nullptr) {
      answer.error = Error::invalid_share_session_epoch;
      answer.partitions.clear();
    } else {
      keep_new(answer.partitions, *of.session);
      note_answered(step, of, answer);
    }
  }
  add_acknowledged(answer, of.acknowledged);
  return answer;
}

void count_ended(const DeliveryStep& step, const WaitingFetch& fetch, const DeliveryCall* call) {
  const std::int64_t now_ms = step.context.monotonic_ms();
  const GroupMetrics& metrics = *step.group.metrics;
  const std::int64_t read = call == nullptr ? 0 : std::ssize(call->reads);
  metrics.fetch_ratio_percent.add(100 * read /
                                  std::max<std::int64_t>(std::ssize(fetch.partitions), 1));
  metrics.acquire_time_ms.add((call == nullptr ? now_ms : call->since_ms) - fetch.since_ms);
  if (now_ms >= fetch.limits.deadline_ms) step.context.metrics().expired_fetches.add(1);
}

void end_empty(DeliveryStep& step, std::uint64_t token, const WaitingFetch& fetch) {
  const Session* session = step.group.find_session(fetch.session);
  const AnsweredFetch of{fetch.session, fetch.version,      fetch.session_epoch,
                         session,       fetch.acknowledged, fetch.throttle_ms};
  send(to_answer(step, of, to_answers(fetch.failed)), token, step.decision);
  end(step, token);
}

void end_with_error(DeliveryStep& step, std::uint64_t token, const WaitingFetch& fetch,
                    Error error) {
  send({.version = fetch.version, .error = error}, token, step.decision);
  end(step, token);
}

void end_overtaken_fetches(DeliveryStep& step, const SessionId& id, std::uint64_t connection) {
  for (const auto& [token, fetch] : step.group.waiting) {
    if (fetch.session != id || fetch.connection == connection) continue;
    if (fetch.session_epoch == opening_epoch) continue;
    // What it read may be read by the request that is being decided.
    step.set_freed();
    end_with_error(step, token, fetch, Error::invalid_share_session_epoch);
  }
}

void end_fetches(DeliveryStep& step, const SessionId& id, std::uint64_t connection) {
  for (const auto& [token, fetch] : step.group.waiting) {
    if (fetch.session != id || fetch.is_refused) continue;
    step.set_freed();
    if (fetch.connection == connection) {
      end_empty(step, token, fetch);
    } else {
      end_with_error(step, token, fetch, Error::invalid_share_session_epoch);
    }
  }
}

}  // namespace muster::share
