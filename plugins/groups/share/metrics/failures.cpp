#include "metrics/failures.hpp"

#include <muster/sdk/text.hpp>

#include <algorithm>
#include <utility>
#include <vector>

#include "fetching/delivery_step.hpp"
#include "state.hpp"

namespace muster::share {
namespace {

GroupFailures* failures_of(const DeliveryStep& step) {
  if (step.context.state.find(step.group_id) == nullptr &&
      step.context.stored.of(step.group_id).empty())
    return nullptr;
  return &step.context.delivery.counters().failures_of(step.context.host, step.group_id);
}

// As "jobs-3", or with the topic's id once it is deleted.
std::string partition_text(const DeliveryStep& step, const TopicPartition& id) {
  const auto topic = step.context.metadata().by_id(sdk::Uuid{id.topic_id.bytes});
  return sdk::text(topic ? std::string(topic->name()) : id.topic_id.to_string(), '-', id.partition);
}

// As "3-5,9".
std::string offsets_text(std::span<const DeadLetters> records) {
  constexpr std::size_t most_bytes = 200;
  std::string text;
  for (std::size_t at = 0; at < records.size(); ++at) {
    if (text.size() > most_bytes) return text + ",...";
    const std::int64_t first = records[at].first_offset;
    while (at + 1 < records.size() && records[at + 1].first_offset == records[at].last_offset + 1)
      ++at;
    text += sdk::text(text.empty() ? "" : ",", first);
    if (records[at].last_offset != first) text += sdk::text("-", records[at].last_offset);
  }
  return text;
}

}  // namespace

void GroupFailures::count(LetterMeter meter, std::int64_t more) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 3> meters{{
      {"recordcount_count", "Records written to dead-letter topics"},
      {"totalproducerequests_total", "Batches sent to dead-letter topics"},
      {"failedproducerequests_total", "Batches that could not be written to dead-letter topics"},
  }};
  auto& metric = letters_.at(std::to_underlying(meter));
  if (!metric) {
    const auto [name, help] = meters.at(std::to_underlying(meter));
    metric.emplace(host_.counter(sdk::text("kafka_server_sharegroupmetrics_deadletterqueue", name),
                                 help, label_));
  }
  metric->add(static_cast<double>(more));
}

void GroupFailures::count(Loss cause, std::int64_t records) {
  const std::size_t at = std::to_underlying(cause);
  auto& metric = losses_.at(at);
  if (!metric) {
    metric.emplace(host_.counter("muster_share_records_given_up_total",
                                 "Records archived without being accepted or dead-lettered",
                                 sdk::text(label_, ",cause=", loss_names.at(at))));
  }
  metric->add(static_cast<double>(records));
  given_up_.at(at) += records;
}

bool GroupFailures::wait(const TopicPartition& id, WaitingLetters letters) {
  if (!waiting_level_) {
    waiting_level_.emplace(host_.gauge("muster_share_dead_letters_waiting",
                                       "Dead letters that could not be written yet", label_));
  }
  WaitingLetters& known = waiting_[id];
  const bool is_new = known.problem != letters.problem;
  waiting_level_->add(letters.count - known.count);
  known = std::move(letters);
  return is_new;
}

void GroupFailures::end_wait(const TopicPartition& id) {
  if (const auto ended = waiting_.extract(id)) waiting_level_->add(-ended.mapped().count);
}

WaitingLetters GroupFailures::waiting() const {
  if (waiting_.empty()) return {};
  WaitingLetters all{0, waiting_.begin()->second.problem};
  for (const auto& [id, letters] : waiting_) all.count += letters.count;
  return all;
}

void report_waiting(const DeliveryStep& step, const TopicPartition& id,
                    const WaitingLetters& letters, bool needs_operator) {
  GroupFailures* const failures = failures_of(step);
  if (failures == nullptr || !failures->wait(id, letters)) return;
  if (!failures->may_log(step.context.monotonic_ms())) return;
  const std::string line =
      sdk::text("group ", step.group_id, ": ", letters.count, " dead letters of ",
                partition_text(step, id), " wait: ", letters.problem);
  needs_operator ? step.context.host.error(line) : step.context.host.info(line);
}

void end_waiting(const DeliveryStep& step, const TopicPartition& id) {
  if (GroupFailures* const failures = failures_of(step)) failures->end_wait(id);
}

void count_letters(const DeliveryStep& step, LetterMeter meter, std::int64_t more) {
  if (GroupFailures* const failures = failures_of(step)) failures->count(meter, more);
}

void report_loss(const DeliveryStep& step, const TopicPartition& id, Loss cause,
                 std::span<const DeadLetters> records, std::string_view why) {
  if (records.empty()) return;
  std::int64_t total = 0;
  for (const DeadLetters& one : records) total += one.last_offset - one.first_offset + 1;
  if (step.stored(id) != nullptr) {
    RecordCounts& counts = step.counts(id);
    counts.given_up += total;
    counts.last_given_up_offset = records.back().last_offset;
  }
  GroupFailures* const failures = failures_of(step);
  if (failures != nullptr) failures->count(cause, total);
  if (cause == Loss::delivery_limit) why = "they have reached share.delivery.count.limit";
  if (cause == Loss::rejected) why = "a consumer has rejected them";
  if (cause == Loss::deleted) why = "the topic has deleted them before they were processed";
  const std::string line = sdk::text(
      "group ", step.group_id, ": ", total, " records of ", partition_text(step, id),
      " are archived without a dead-letter record: ", why, "; offsets=", offsets_text(records));
  const sdk::Host& host = step.context.host;
  if (failures != nullptr && !failures->may_log(step.context.monotonic_ms()))
    return host.debug(line);
  cause == Loss::dead_letter_failed ? host.error(line) : host.warn(line);
}

void report_deleted(const DeliveryStep& step, const TopicPartition& id, std::int64_t log_start) {
  const SharePartition* const partition = step.partition(id);
  if (partition == nullptr || log_start <= partition->start_offset()) return;
  // The new start is not stored, so each session finds the same offsets missing.
  std::int64_t& reported = step.counts(id).deleted_below;
  std::int64_t offset = std::max(partition->start_offset(), reported);
  reported = std::max(reported, log_start);
  std::vector<DeadLetters> records;
  for (; offset < std::min(log_start, partition->window_end()); ++offset) {
    const Delivery delivery = partition->delivery_at(offset);
    if (delivery.state == DeliveryState::available || delivery.is_delayed())
      records.push_back({offset, offset});
  }
  if (offset < log_start) records.push_back({offset, log_start - 1});
  report_loss(step, id, Loss::deleted, records);
}

}  // namespace muster::share
