// See fetch_session.hpp.
#include "apis/fetch_session.hpp"

#include <limits>
#include <utility>

namespace muster::embedded {
namespace {

using protocol::FetchRequest;

constexpr std::int16_t first_session_with_ids = 13;

std::int32_t epoch_after(std::int32_t epoch) {
  return epoch == std::numeric_limits<std::int32_t>::max() ? 1 : epoch + 1;
}

}  // namespace

std::size_t FetchSession::KeyHash::operator()(const Key& key) const {
  return 31 * static_cast<std::size_t>(key.index) + std::hash<protocol::Uuid>{}(key.topic_id) +
         std::hash<std::string>{}(key.topic);
}

FetchSession::FetchSession(std::int32_t id, const FetchPlan& plan, const FetchReads& reads)
    : id_(id), by_ids_(plan.version >= first_session_with_ids) {
  std::size_t next = 0;
  for (const PlannedTopic& topic : plan.topics) {
    for (const PlannedPartition& planned : topic.partitions) {
      const PartitionRead& read = reads.partitions[next++];
      Key key{topic.id, topic.name, planned.index};
      const auto [at, is_new] = by_key_.try_emplace(key);
      if (!is_new) continue;
      partitions_.push_back({std::move(key), {}, read.offsets});
      FetchRequest::FetchPartition& asked = partitions_.back().asked;
      asked.partition = planned.index;
      asked.current_leader_epoch = planned.current_leader_epoch;
      asked.fetch_offset = planned.offset;
      asked.last_fetched_epoch = planned.last_fetched_epoch;
      asked.partition_max_bytes = planned.max_bytes;
      at->second = std::prev(partitions_.end());
    }
  }
}

FetchSession::Next FetchSession::next(const Core& core, const sdk::Request& request,
                                      FetchRequest body) {
  const std::lock_guard lock(mutex_);
  Next next;
  if (body.session_epoch != epoch_) {
    next.refusal = Error::invalid_fetch_session_epoch;
    return next;
  }
  if (by_ids_ != (request.version() >= first_session_with_ids)) {
    next.refusal = Error::fetch_session_topic_id_error;
    return next;
  }
  update(body);
  epoch_ = epoch_after(epoch_);
  body.topics = topics();
  next.plan = plan_fetch(core, request, body);
  next.plan.session_epoch = epoch_;
  next.partitions = partitions_.size();
  return next;
}

void FetchSession::update(const FetchRequest& body) {
  for (const auto& topic : body.topics) {
    for (const auto& asked : topic.partitions) {
      Key key{topic.topic_id, std::string(topic.topic), asked.partition};
      const auto [at, is_new] = by_key_.try_emplace(key);
      if (is_new) {
        partitions_.push_back({std::move(key), {}, {}});
        at->second = std::prev(partitions_.end());
      }
      at->second->asked = asked;
    }
  }
  for (const auto& topic : body.forgotten_topics_data) {
    for (const std::int32_t index : topic.partitions) {
      const auto found = by_key_.find({topic.topic_id, std::string(topic.topic), index});
      if (found == by_key_.end()) continue;
      partitions_.erase(found->second);
      by_key_.erase(found);
    }
  }
}

std::vector<FetchRequest::FetchTopic> FetchSession::topics() const {
  std::vector<FetchRequest::FetchTopic> topics;
  for (const Remembered& partition : partitions_) {
    const Key& key = partition.key;
    if (topics.empty() || topics.back().topic != key.topic ||
        topics.back().topic_id != key.topic_id) {
      topics.push_back({key.topic, key.topic_id, {}});
    }
    topics.back().partitions.push_back(partition.asked);
  }
  return topics;
}

bool FetchSession::is_news(Remembered& partition, const PartitionRead& read) {
  const PartitionOffsets told = std::exchange(partition.told, read.offsets);
  // What ends an error is news as well.
  if (read.error != Error::none) partition.told.end = -1;
  return read.size > 0 || read.error != Error::none || read.diverges || told != read.offsets;
}

Error FetchSession::tell(const FetchPlan& plan, FetchReads& reads) {
  const std::lock_guard lock(mutex_);
  if (plan.session_epoch != epoch_) {
    for (PartitionRead& read : reads.partitions) read.left_out = true;
    return Error::invalid_fetch_session_epoch;
  }
  // No request came since the plan was made, so its order is still the session's.
  Partitions gave_records;
  auto at = partitions_.begin();
  for (PartitionRead& read : reads.partitions) {
    const auto partition = at++;
    read.left_out = !is_news(*partition, read);
    if (read.size > 0) gave_records.splice(gave_records.end(), partitions_, partition);
  }
  partitions_.splice(partitions_.end(), gave_records);
  return Error::none;
}

}  // namespace muster::embedded
