#include "dispatch/mirror_topics.hpp"

#include "runtime/call_reply.hpp"
#include "runtime/kafka_error.hpp"
#include "runtime/shard_of.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include <algorithm>

namespace muster::host {
namespace {

constexpr std::int16_t produce_version = 12;  // the last one that names topics
constexpr std::int32_t timeout_ms = 30000;

Buffer produce_request(std::string_view topic, std::uint32_t partition, const Buffer& batch) {
  protocol::ProduceRequest request;
  request.acks = 1;
  request.timeout_ms = timeout_ms;
  auto& data = request.topic_data.emplace_back();
  data.name = topic;
  auto& part = data.partition_data.emplace_back();
  part.index = static_cast<std::int32_t>(partition);
  part.records = Bytes(batch);
  return encode_message(request, produce_version);
}

// The result for the one partition of a request.
Error produce_error(Bytes body) {
  const auto response = protocol::decode<protocol::ProduceResponse>(body, produce_version);
  if (!response || response->responses.size() != 1 ||
      response->responses[0].partition_responses.size() != 1) {
    return Error::network_exception;
  }
  return static_cast<Error>(response->responses[0].partition_responses[0].error_code);
}

}  // namespace

const CoordinatorKind* MirrorTopics::missing(std::string_view topic,
                                             const MetadataSnapshot& snapshot) const {
  if (snapshot.by_name(topic) != nullptr) return nullptr;
  const auto kind = std::ranges::find(parts_.kinds, topic, &CoordinatorKind::topic);
  return kind == parts_.kinds.end() ? nullptr : &*kind;
}

MirrorTopics::Place MirrorTopics::place_of(const MirrorRecord& record,
                                           const MetadataSnapshot& snapshot) const {
  std::uint32_t count = 1;
  if (const muster_topic* const topic = snapshot.by_name(record.topic)) {
    count = std::max(topic->partition_count, 1u);
  } else if (const CoordinatorKind* kind = missing(record.topic, snapshot)) {
    count = kind->partitions;
  }
  // A client may have created the topic with fewer partitions than there are shards.
  return {record.topic,
          record.partition ? *record.partition % count : shard_of(record.partition_key, count)};
}

void MirrorTopics::append(std::uint32_t, std::vector<MirrorRecord> records, Done done) {
  const SnapshotPtr snapshot = parts_.metadata->current();
  const auto whole = std::make_shared<Append>(Append{std::move(done), records.size()});
  const std::lock_guard lock(mutex_);
  for (MirrorRecord& record : records) {
    const Place place = place_of(record, *snapshot);
    Queue& queue = queues_[place];
    queue.entries.push_back({std::move(record.key), std::move(record.value), whole});
    wake(place, queue);
  }
}

void MirrorTopics::retry() {
  const std::lock_guard lock(mutex_);
  for (auto& [place, queue] : queues_) wake(place, queue);
}

bool MirrorTopics::busy() {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(queues_, [](const auto& entry) { return entry.second.in_flight; });
}

void MirrorTopics::wake(const Place& place, Queue& queue) {
  if (queue.entries.empty() || std::exchange(queue.in_flight, true)) return;
  parts_.executor->post([this, place] { start_sending(place); });
}

void MirrorTopics::start_sending(const Place& place) {
  const SnapshotPtr snapshot = parts_.metadata->current();
  const CoordinatorKind* const kind = missing(place.first, *snapshot);
  if (kind == nullptr) return send_next(place);
  // Where that fails so do the batches, which is told.
  create_topic_of(*kind, *parts_.caller, [this, place](bool) {
    parts_.executor->post([this, place] { send_next(place); });
  });
}

void MirrorTopics::send_next(const Place& place) {
  protocol::BatchBuilder batch{protocol::BatchOptions{}};
  const std::int64_t now = parts_.clock->wall_ms();
  {
    const std::lock_guard lock(mutex_);
    Queue& queue = queues_[place];
    for (const Entry& entry : queue.entries) {
      protocol::NewRecord added;
      added.timestamp = now;
      added.key = protocol::Bytes(Bytes(entry.key));
      if (entry.value) added.value = protocol::Bytes(Bytes(*entry.value));
      if (batch.count() > 0 && batch.size_with(added) > queue.batch_limit) break;
      batch.add(added);
    }
    queue.sent_records = static_cast<std::size_t>(batch.count());
    queue.sent_bytes = batch.size();
  }
  Buffer bytes;
  batch.finish(bytes);
  InternalCall call{protocol::api::produce, produce_version, {}, {}, {}, {}};
  call.body = produce_request(place.first, place.second, bytes);
  auto sent = std::make_shared<CallReply>([this, place](OwnedAnswer answer) {
    answer.join();
    parts_.executor->post(
        [this, place, error = produce_error(answer.body)] { on_response(place, error); });
  });
  parts_.caller->call(std::move(call), ReplyTo{std::move(sent), 0});
}

void MirrorTopics::on_response(const Place& place, Error error) {
  Outcomes outcomes;
  {
    const std::lock_guard lock(mutex_);
    Queue& queue = queues_[place];
    queue.in_flight = false;
    if (error == Error::none) {
      remove_sent(queue, true, outcomes);
      wake(place, queue);
    } else {
      handle_error(place, error, outcomes);
    }
  }
  // Outside the lock, because a shard may append again from its callback.
  for (const auto& [done, written] : outcomes) done(written);
}

void MirrorTopics::settle(Append& append, bool written, Outcomes& outcomes) {
  if (!append.done || (written && --append.unwritten > 0)) return;
  outcomes.emplace_back(std::exchange(append.done, nullptr), written);
}

void MirrorTopics::remove_sent(Queue& queue, bool written, Outcomes& outcomes) {
  for (std::size_t i = 0; i < queue.sent_records; ++i) {
    settle(*queue.entries.front().append, written, outcomes);
    queue.entries.pop_front();
  }
  if (queue.entries.empty()) queue.batch_limit = max_batch_bytes;
}

// Fails every queued append and keeps the newest records. Returns how many it dropped.
std::size_t MirrorTopics::keep_backlog(Queue& queue, Outcomes& outcomes) {
  std::size_t bytes = 0;
  for (const Entry& entry : queue.entries) {
    settle(*entry.append, false, outcomes);
    bytes += entry.bytes();
  }
  const std::size_t before = queue.entries.size();
  for (; bytes > max_backlog_bytes; queue.entries.pop_front())
    bytes -= queue.entries.front().bytes();
  return before - queue.entries.size();
}

void MirrorTopics::handle_error(const Place& place, Error error, Outcomes& outcomes) {
  Queue& queue = queues_[place];
  const bool too_large = error == Error::message_too_large || error == Error::record_list_too_large;
  if (too_large && queue.sent_records > 1) {
    queue.batch_limit = queue.sent_bytes / 2;
    return wake(place, queue);
  }
  // The metadata of a huge group, or a record for a plugin's own topic that nobody has created.
  // No retry can succeed, so failing the request would stop the group permanently.
  const bool skip = (too_large && queue.sent_bytes > max_batch_bytes) ||
                    (error == Error::unknown_topic_or_partition &&
                     std::ranges::count(parts_.kinds, place.first, &CoordinatorKind::topic) == 0);
  if (!skip && protocol::retriable(error)) {
    dropped_ += keep_backlog(queue, outcomes);
  } else {
    dropped_ += queue.sent_records;
    remove_sent(queue, skip, outcomes);
    wake(place, queue);
  }
  if (!failure_log_.allows(parts_.clock->monotonic_ms())) return;
  std::string message =
      "cannot mirror a batch to " + place.first + "-" + std::to_string(place.second) + ": ";
  message += protocol::name(error);
  if (!skip) message += "; its requests fail with COORDINATOR_NOT_AVAILABLE";
  if (too_large) message += "; raise the topic's max.message.bytes or segment.bytes";
  parts_.observer->log(MUSTER_LOG_WARN,
                       message + "; records dropped so far: " + std::to_string(dropped_));
}

}  // namespace muster::host
