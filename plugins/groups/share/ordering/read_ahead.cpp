#include "ordering/read_ahead.hpp"

#include <common/note_codec.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/record_batch.hpp>

#include <algorithm>
#include <string>
#include <utility>

#include "fetching/deliver.hpp"
#include "fetching/delivery_keys.hpp"
#include "fetching/read_batches.hpp"
#include "fetching/read_call.hpp"
#include "metrics/failures.hpp"

namespace muster::share {
namespace {

// Kafka cuts a read's last batch off, so smaller reads would fetch more bytes twice.
constexpr std::int64_t ahead_read_bytes = 4 << 20;
constexpr std::int32_t ahead_poll_ms = 500;
// A group has this many reads that wait for records, and one more that does not wait.
constexpr std::ptrdiff_t max_ahead_polls = 3;
// Another replica may have a damaged batch whole, and retention removes it in the end.
constexpr std::int64_t unreadable_retry_ms = 5'000;

template <class Value>
protocol::Buffer to_work_bytes(const Value& value) {
  protocol::Buffer bytes;
  {
    protocol::Writer out(bytes);
    groups::note_codec::write(out, value);
  }
  return bytes;
}

template <class Value>
Value from_work_bytes(protocol::Bytes bytes) {
  Value value;
  protocol::Reader in(bytes);
  groups::note_codec::read(in, value);
  return value;
}

std::int64_t next_read_bytes(const KeyOrder& order) {
  return std::clamp<std::int64_t>(order.read_room() / 2, 1, ahead_read_bytes);
}

void split_if_due(DeliveryStep& step, const TopicPartition& id, const KeyOrder& order) {
  if (order.split_run != 0 || order.batches().empty()) return;
  const std::int64_t wanted =
      step.context.settings.max_record_locks(step.group_id) * std::int64_t{3} / 2;
  const bool has_enough = std::ssize(order.records()) - order.blocked() >= wanted &&
                          order.admitted_to() < order.split_to();
  if (has_enough || (order.split_room() <= 0 && !order.records().empty())) return;
  const std::uint64_t run = step.new_token();
  step.note(SplitStarted{id, run});
  step.decision.offload(locks_key(step.group_id, id), run, split_work);
}

// Clients hear of it only when they have no earlier records left to work on.
void report_unreadable(DeliveryStep& step, const TopicPartition& id, protocol::Error error,
                       const std::string& problem, bool has_records) {
  if (!has_records) fail_waiting(step, id, error);
  if (problem == step.group.find_order(id)->problem() || error != protocol::Error::corrupt_message)
    return;
  const auto topic = step.context.metadata().by_id(sdk::Uuid{id.topic_id.bytes});
  step.context.host.error("group ", step.group_id, ": delivery in key order stops in ",
                          topic ? topic->name() : "", '-', id.partition, ": ", problem);
}

// Keeps the batches that can have records for clients. Returns the read's error.
protocol::Error collect_batches(const ReadResult& read, BatchesRead& out) {
  if (read.error != protocol::Error::none) return read.error;
  const std::int64_t asked = out.next.offset;
  for (const ReadBatch& one : read_batches(read)) {
    if (one.last_offset < asked || one.last_offset == INT64_MAX) continue;
    const protocol::Bytes bytes = read.records.subspan(one.position, one.size);
    const auto batch = protocol::RecordBatchView::first(bytes);
    // A damaged header must not make records pass for a marker.
    if (!(one.is_aborted || batch->is_control()) || !batch->validate())
      out.batches.push_back(bytes);
    out.next.offset = one.last_offset + 1;
  }
  const auto first = protocol::RecordBatchView::first(read.records);
  const bool is_cut_off = !first && first.error() == protocol::BatchFault::truncated;
  return out.next.offset > asked || is_cut_off ? protocol::Error::none
                                               : protocol::Error::corrupt_message;
}

}  // namespace

void read_ahead(DeliveryStep& step, std::vector<TopicPartition> ids) {
  const auto calls = std::ranges::count(step.group.calls, CallKind::ahead,
                                        [](const auto& entry) { return entry.second.kind; });
  const bool waits = calls < max_ahead_polls;
  std::erase_if(ids, [&](const TopicPartition& id) {
    const Leader& leader = *step.group.find_leader(id);
    const KeyOrder& order = *leader.order;
    split_if_due(step, id, order);
    if (leader.read_by != 0 || (order.position().is_at_end && !waits)) return true;
    if (order.position().not_before_ms > step.context.monotonic_ms()) {
      step.wake_at(order.position().not_before_ms);
      return true;
    }
    return order.memory() > 0 &&
           (order.read_room() <= 0 || order.batch_bytes() > next_read_bytes(order) / 4);
  });
  if (ids.empty() || calls > max_ahead_polls) return;

  // Only the first partition with records gets a batch that exceeds the limits.
  std::ranges::stable_sort(ids, {}, [&](const TopicPartition& id) {
    return step.group.find_order(id)->position().not_before_ms;
  });
  DeliveryCall call{CallKind::ahead, 0, {}};
  std::int64_t bytes = 0;
  for (const TopicPartition& id : ids) {
    const KeyOrder& order = *step.group.find_order(id);
    call.reads.push_back({id, order.position().offset});
    bytes += next_read_bytes(order);
  }
  protocol::Buffer body = fetch_body(
      call.reads, {.max_wait_ms = waits ? ahead_poll_ms : 0,
                   .min_bytes = 1,
                   .max_bytes = static_cast<std::int32_t>(std::min<std::int64_t>(bytes, INT32_MAX)),
                   .read_committed = step.group.find_order(ids.front())->is_read_committed,
                   .useful_bytes = ahead_read_bytes});
  step.call(std::move(call),
            {protocol::FetchRequest::api_key, fetch_version, std::move(body), step.client_id});
}

void take_read_ahead(DeliveryStep& step, std::uint64_t token, const sdk::Reply& reply) {
  using protocol::Error;
  const DeliveryCall& call = step.group.calls.at(token);
  const FetchReply read(reply);
  const std::int64_t now_ms = step.context.monotonic_ms();
  const bool is_empty = std::ranges::all_of(call.reads, [&](const PartitionRead& asked) {
    return read.of(asked.id).records.empty() && read.of(asked.id).error == Error::none;
  });
  std::vector<TopicPartition> out_of_range;
  for (const auto& [id, offset] : call.reads) {
    const Leader* leader = step.group.find_leader(id);
    if (leader == nullptr || leader->read_by != token) continue;
    const ReadPosition& before = leader->order->position();
    if (before.offset != offset) continue;
    BatchesRead note{id, {}, {offset, before.not_before_ms, is_empty}};
    const Error error = collect_batches(read.of(id), note);
    if (error != Error::none) {
      note.next.not_before_ms =
          now_ms + (error == Error::corrupt_message ? unreadable_retry_ms : retry_pause_ms);
      note.next.problem = sdk::text("cannot read offset ", offset, ": ", protocol::name(error));
      if (error == Error::offset_out_of_range) {
        out_of_range.push_back(id);
      } else {
        report_unreadable(step, id, error, note.next.problem, leader->order->memory() > 0);
      }
    } else if (note.next.offset > offset || read.throttle_ms() > 0) {
      note.next.not_before_ms = now_ms + read.throttle_ms();
    } else if (is_empty || !read.of(id).records.empty()) {
      // A broker that does not wait for records must not make this spin.
      note.next.not_before_ms = call.since_ms + shortest_poll_ms;
    } else if (before.problem.empty()) {
      continue;
    }
    const bool has_records = !note.batches.empty() || leader->order->memory() > 0;
    step.note(std::move(note));
    if (has_records && error == Error::none && read.of(id).log_start >= 0) {
      report_deleted(step, id, read.of(id).log_start);
      step.note(LogStartChecked{id, read.of(id).log_start, now_ms});
    }
  }
  step.note(CallDone{token});
  if (!out_of_range.empty()) ask_for_log_start(step, out_of_range, step.client_id);
  step.wake();
}

protocol::Buffer split_input(const DeliveryContext& context, const sdk::Task& task) {
  const DeliveryTimer at = parse_delivery_timer(task.key).value();
  SplitRequest request;
  if (const KeyOrder* order = context.delivery.of(at.group).find_order(*at.locks_of)) {
    request = {order->split_to(),
               std::clamp(order->split_room(), least_split_memory, ahead_read_bytes)};
    std::int64_t records = context.settings.max_record_locks(at.group);
    std::int64_t bytes = request.max_memory;
    for (auto batch = order->batches().begin();
         batch != order->batches().end() && records > 0 && bytes > 0; ++batch) {
      request.batches.emplace_back(*batch);
      records -= protocol::RecordBatchView::first(*batch)->record_count();
      bytes -= std::ssize(*batch);
    }
  }
  return to_work_bytes(request);
}

protocol::Buffer run_split(protocol::Bytes input) {
  return to_work_bytes(split_records(from_work_bytes<SplitRequest>(input)));
}

void take_split(const DeliveryContext& context, const sdk::Task& task,
                const sdk::TaskResult& result, sdk::Decision& decision) {
  const DeliveryTimer at = parse_delivery_timer(task.key).value();
  DeliveryStep step(context, at.group, decision);
  const TopicPartition& id = *at.locks_of;
  const KeyOrder* order = step.group.find_order(id);
  // The order may have begun again, and then it gets a run of its own.
  if (order == nullptr || order->split_run != task.epoch) return;
  SplitRecords split{
      order->split_to(), order->split_to(), {}, "no worker has decoded the next batch"};
  if (result.ok()) split = from_work_bytes<SplitRecords>(result.bytes());
  if (result.ok() && !split.problem.empty()) {
    report_unreadable(step, id, protocol::Error::corrupt_message, split.problem,
                      !order->records().empty() || !split.records.empty());
  }
  step.note(RecordsSplit{id, std::move(split), context.monotonic_ms() + unreadable_retry_ms});
  step.wake();
}

}  // namespace muster::share
