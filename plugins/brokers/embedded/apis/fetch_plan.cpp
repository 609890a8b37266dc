// See fetch_plan.hpp. Errors and their order are those of Kafka's ReplicaManager.
#include "apis/fetch_plan.hpp"

#include <algorithm>
#include <map>
#include <unordered_map>
#include <utility>

namespace muster::embedded {
namespace {

constexpr std::int16_t first_with_ids = 13;
constexpr std::int16_t first_with_replica_state = 15;

const Topic* find(const TopicSet& topics, const protocol::FetchRequest::FetchTopic& asked,
                  std::int16_t version) {
  return version >= first_with_ids ? topics.by_id(asked.topic_id) : topics.by_name(asked.topic);
}

Error refusal_of_topic(const Core& core, const sdk::Request& request, const Topic* topic,
                       const PlannedTopic& planned) {
  const bool by_id = request.version() >= first_with_ids;
  if (topic == nullptr && by_id) return Error::unknown_topic_id;
  const std::string_view name = topic == nullptr ? std::string_view(planned.name) : topic->name;
  if (!core.may(request, sdk::Operation::read, name)) return Error::topic_authorization_failed;
  return topic == nullptr ? Error::unknown_topic_or_partition : Error::none;
}

class Planner {
 public:
  Planner(const Core& core, const sdk::Request& request, const protocol::FetchRequest& body)
      : core_(core), request_(request), body_(body), topics_(core.topics.current()) {}

  FetchPlan plan() {
    plan_.version = request_.version();
    plan_.read_committed = body_.isolation_level == 1;
    plan_.max_wait_ms = body_.max_wait_ms;
    plan_.max_bytes = std::min<std::int64_t>(body_.max_bytes, core_.settings.fetch_max_bytes);
    plan_.min_bytes = std::min<std::int64_t>(body_.min_bytes, plan_.max_bytes);
    const std::int32_t replica = request_.version() >= first_with_replica_state
                                     ? body_.replica_state.replica_id
                                     : body_.replica_id;
    plan_.from_follower = replica >= 0;
    follower_refused_ =
        plan_.from_follower && !core_.allowed(request_, sdk::Operation::cluster_action,
                                              sdk::Resource::cluster, Core::cluster_name);
    for (const auto& asked : body_.topics) add(asked);
    return std::move(plan_);
  }

 private:
  void add(const protocol::FetchRequest::FetchTopic& asked) {
    plan_.topics.push_back({std::string(asked.topic), asked.topic_id, {}});
    PlannedTopic& planned = plan_.topics.back();
    const Topic* topic = find(*topics_, asked, request_.version());
    const Error refusal = follower_refused_ ? Error::topic_authorization_failed
                                            : refusal_of_topic(core_, request_, topic, planned);
    for (const auto& asked_partition : asked.partitions) {
      PlannedPartition partition;
      partition.index = asked_partition.partition;
      partition.offset = asked_partition.fetch_offset;
      partition.max_bytes = asked_partition.partition_max_bytes;
      // Any negative epoch is none here.
      partition.current_leader_epoch = std::max(asked_partition.current_leader_epoch, -1);
      partition.last_fetched_epoch = std::max(asked_partition.last_fetched_epoch, -1);
      partition.refusal = refusal;
      if (refusal == Error::none) resolve(*topic, partition);
      place(std::move(partition));
    }
  }

  // As in Kafka, a repeated partition is read once: in its first place, on its last terms.
  void place(PlannedPartition partition) {
    auto& partitions = plan_.topics.back().partitions;
    if (partition.partition != nullptr) {
      const auto [first, is_new] = places_.try_emplace(partition.partition.get(),
                                                       plan_.topics.size() - 1, partitions.size());
      if (!is_new) {
        plan_.topics[first->second.first].partitions[first->second.second] = std::move(partition);
        return;
      }
      ++plan_.tried;
    }
    partitions.push_back(std::move(partition));
  }

  void resolve(const Topic& topic, PlannedPartition& partition) {
    const auto* found = topic.partition(partition.index);
    if (found == nullptr) {
      partition.refusal = Error::unknown_topic_or_partition;
      return;
    }
    partition.partition = *found;
  }

  const Core& core_;
  const sdk::Request& request_;
  const protocol::FetchRequest& body_;
  const Topics topics_;
  bool follower_refused_ = false;
  FetchPlan plan_;
  std::unordered_map<const Partition*, std::pair<std::size_t, std::size_t>> places_;
};

// What is wrong with this partition before its log is read.
Error read_fault(const FetchPlan& plan, const PlannedPartition& asked) {
  if (asked.partition->closed()) {
    return plan.version >= first_with_ids ? Error::unknown_topic_id
                                          : Error::unknown_topic_or_partition;
  }
  if (const Error fault = asked.partition->leader_epoch_fault(asked.current_leader_epoch);
      fault != Error::none) {
    return fault;
  }
  // Nobody follows this broker.
  if (plan.from_follower) {
    return asked.current_leader_epoch >= 0 ? Error::unknown_leader_epoch
                                           : Error::not_leader_or_follower;
  }
  return asked.last_fetched_epoch > asked.partition->leader_epoch() ? Error::offset_out_of_range
                                                                    : Error::none;
}

struct ReadBudget {
  std::int64_t bytes = 0;
  bool at_least_one = true;  // batch, as long as nobody got any
};

// The offset after the batches that `bytes` from `offset` reach into, or `end` if that is lower.
Stored<std::int64_t> reach_of(const PartitionLog& log, std::int64_t offset, std::int64_t end,
                              std::int64_t bytes) {
  for (std::size_t step = 64; offset < end; step = std::min<std::size_t>(2 * step, 4096)) {
    const auto batches = log.index(offset, step);
    if (!batches) return std::unexpected(batches.error());
    if (batches->empty()) break;
    for (const IndexedBatch& batch : *batches) {
      offset = batch.range.last_offset + 1;
      if (is_empty_batch(batch.size)) continue;
      bytes -= batch.size;
      if (bytes <= 0) return std::min(offset, end);
    }
  }
  return end;
}

Stored<void> read_pieces(const PartitionLog& log, const ReadLimits& limits, PartitionRead& read) {
  auto pieces = log.read(limits);
  if (!pieces) return std::unexpected(std::move(pieces.error()));
  read.pieces = *std::move(pieces);
  read.size = 0;
  for (const StoredPiece& piece : read.pieces) read.size += piece.size;
  return {};
}

// Compaction may drop an aborted range at any time, so the records and the ranges belong together
// only if the ranges are the same before and after the read. Below the last stable offset none is
// ever added, which bounds the repeats.
Stored<void> read_with_aborted(const PartitionLog& log, const ReadLimits& limits,
                               PartitionRead& read) {
  for (bool has_read = false;; has_read = true) {
    auto aborted = log.aborted(limits.offset, limits.upper_bound);
    if (!aborted) return std::unexpected(std::move(aborted.error()));
    if (has_read && *aborted == read.aborted) return {};
    read.aborted = *std::move(aborted);
    if (auto done = read_pieces(log, limits, read); !done) return done;
    if (read.size == 0) read.aborted.clear();
    if (read.aborted.empty()) return {};
  }
}

// Compaction removes the records of an aborted transaction long before its marker and range.
// KafkaJS takes up one range for each record that it sees, so such ranges would make it hide
// committed records or deliver aborted ones. This starts each range below `cleaned_to` at its first
// batch in the read, and drops it if there is none.
Stored<void> fit_aborted_to_records(std::int64_t cleaned_to, PartitionRead& read) {
  std::map<std::pair<std::int64_t, std::int64_t>, AbortedRange> unseen;  // by producer and marker
  std::erase_if(read.aborted, [&](const AbortedRange& range) {
    if (range.first_offset >= cleaned_to) return false;
    unseen[{range.producer_id, range.last_offset}] = range;
    return true;
  });
  if (unseen.empty()) return {};
  const auto copy = copy_pieces(read.pieces);
  if (!copy) return std::unexpected(copy.error());
  for (const auto& batch : protocol::Batches(copy->bytes)) {
    if (!batch.is_transactional() || batch.is_control()) continue;
    const auto at = unseen.lower_bound({batch.producer_id(), batch.base_offset()});
    if (at == unseen.end() || at->second.producer_id != batch.producer_id() ||
        at->second.first_offset > batch.base_offset())
      continue;
    read.aborted.emplace_back(at->second).first_offset = batch.base_offset();
    unseen.erase(at);
  }
  return {};
}

Stored<void> read_records(const PartitionLog& log, ReadLimits limits, bool read_committed,
                          PartitionRead& read) {
  if (!read_committed) return read_pieces(log, limits, read);
  // A reader that is far behind must not get the aborted transactions of the whole log each time.
  constexpr std::int64_t few_offsets = 1000;
  if (limits.upper_bound - limits.offset > few_offsets) {
    const auto reach = reach_of(log, limits.offset, limits.upper_bound, limits.max_bytes);
    if (!reach) return std::unexpected(reach.error());
    limits.upper_bound = *reach;
  }
  if (auto done = read_with_aborted(log, limits, read); !done) return done;
  if (auto done = fit_aborted_to_records(log.cleaned_to(), read); !done) return done;
  // Some clients rely on this order.
  std::ranges::sort(read.aborted, {}, &AbortedRange::first_offset);
  return {};
}

PartitionRead failed_read(Error error) {
  PartitionRead read;
  read.error = error;
  return read;
}

PartitionRead read_one(const FetchPlan& plan, const PlannedPartition& asked, ReadBudget& budget,
                       std::string& storage_fault) {
  PartitionRead read;
  read.error = read_fault(plan, asked);
  if (read.error != Error::none) return read;
  const PartitionOffsets offsets = asked.partition->offsets();
  const bool beyond = asked.offset > offsets.end;
  if (asked.offset < offsets.start || (beyond && asked.last_fetched_epoch < 0)) {
    read.error = Error::offset_out_of_range;
    return read;
  }
  const auto unreadable = [&](StorageError& error) {
    storage_fault = std::move(error.what);
    return failed_read(plan.version <= 5 ? Error::not_leader_or_follower
                                         : Error::kafka_storage_error);
  };
  read.offsets = offsets;
  if (asked.last_fetched_epoch >= 0) {
    auto epoch_end = asked.partition->end_of_epoch(asked.last_fetched_epoch);
    if (!epoch_end) return unreadable(epoch_end.error());
    read.epoch_end = *epoch_end;
    read.diverges = asked.offset > *epoch_end;
    if (read.diverges) return read;
  }
  const std::int64_t end = offsets.readable_end(plan.read_committed);
  if (asked.offset >= end) return read;
  const std::int64_t room = std::min<std::int64_t>(asked.max_bytes, budget.bytes);
  const ReadLimits limits{asked.offset, end, room, budget.at_least_one, /*skip_empty=*/true};
  auto done = read_records(asked.partition->log(), limits, plan.read_committed, read);
  if (!done) return unreadable(done.error());
  // A trim during the read may have taken the aborted ranges of these records.
  if (plan.read_committed && asked.offset < asked.partition->offsets().start) {
    return failed_read(Error::offset_out_of_range);
  }
  return read;
}

}  // namespace

FetchPlan plan_fetch(const Core& core, const sdk::Request& request,
                     const protocol::FetchRequest& body) {
  return Planner(core, request, body).plan();
}

FetchReads read_all(const FetchPlan& plan) {
  FetchReads reads;
  ReadBudget budget{plan.max_bytes};
  for (const PlannedTopic& topic : plan.topics) {
    for (const PlannedPartition& asked : topic.partitions) {
      if (asked.partition == nullptr) {
        reads.partitions.emplace_back().error = asked.refusal;
        continue;
      }
      const PartitionRead& read =
          reads.partitions.emplace_back(read_one(plan, asked, budget, reads.fault));
      reads.failed |= read.error != Error::none;
      reads.diverged |= read.diverges;
      const bool is_lone_empty_batch = is_empty_batch(read.size);
      reads.has_lone_empty_batch |= is_lone_empty_batch;
      if (!is_lone_empty_batch) reads.bytes += read.size;
      const bool has_more = asked.offset < read.offsets.readable_end(plan.read_committed);
      if (read.size == 0 && has_more && !budget.at_least_one) {
        reads.withheld_bytes += std::clamp<std::int64_t>(asked.max_bytes, 0, budget.bytes);
      }
      if (read.size > 0 && !is_lone_empty_batch) budget.at_least_one = false;
      budget.bytes = std::max<std::int64_t>(0, budget.bytes - read.size);
    }
  }
  return reads;
}

bool needs_reading(const FetchPlan& plan) {
  for (const PlannedTopic& topic : plan.topics) {
    for (const PlannedPartition& asked : topic.partitions) {
      if (asked.partition == nullptr) continue;
      if (asked.partition->offsets().readable_end(plan.read_committed) > asked.offset) return true;
    }
  }
  return false;
}

}  // namespace muster::embedded
