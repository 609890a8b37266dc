// See produce_appends.hpp.
#include "apis/produce_appends.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <muster/protocol/added_partitions.hpp>
#include <muster/protocol/messages/add_partitions_to_txn_request.hpp>

namespace muster::embedded {
namespace {

using protocol::AddPartitionsToTxnRequest;

constexpr std::int16_t first_produce_with_abortable = 11;
// From here on, Produce adds the partition itself, and every transaction has its own epoch.
constexpr std::int16_t first_produce_that_adds = 12;

struct ProducerError {
  Error error = Error::none;
  std::string_view message;
};

// Producers expect none of a coordinator's own errors from Produce. They all retry
// NOT_ENOUGH_REPLICAS, and do so without a metadata request.
ProducerError to_producer_error(Error error, std::int16_t version) {
  switch (error) {
    case Error::producer_fenced: return {Error::invalid_producer_epoch, {}};
    case Error::concurrent_transactions:
      return {version >= first_produce_that_adds ? error : Error::not_enough_replicas,
              "The producer's previous transaction has not ended yet."};
    case Error::operation_not_attempted:
      return {Error::not_enough_replicas,
              "The transaction coordinator refused another partition of the request."};
    case Error::network_exception:
    case Error::request_timed_out:
    case Error::coordinator_load_in_progress:
    case Error::coordinator_not_available:
    case Error::not_coordinator:
      return {Error::not_enough_replicas, "The transaction coordinator is not available."};
    case Error::transaction_abortable:
    case Error::invalid_txn_state:
      return {version >= first_produce_with_abortable ? error : Error::invalid_txn_state,
              "The partition was not added to the transaction."};
    default: return {error, {}};
  }
}

}  // namespace

std::string_view ProduceAppends::keep_text(std::string_view text) {
  return text.empty() ? std::string_view("") : texts_.emplace_front(text);
}

void ProduceAppends::add(const Topic& topic, const std::shared_ptr<Partition>& partition,
                         CheckedBatch batch) {
  const auto& results = response_.responses.back().partition_responses;
  appends_.push_back({&topic, partition, std::move(batch), response_.responses.size() - 1,
                      results.size() - 1, results.back().index});
}

bool ProduceAppends::start_verification() {
  if (appends_.empty()) return false;
  if (std::exchange(started_, true)) return std::ranges::any_of(appends_, &Append::needs_consent);
  const BrokerTime now(host_);
  for (Append& append : appends_) {
    if (!append.batch.view().is_transactional()) continue;
    append.guard = append.partition->start_verification(append.batch,
                                                        version_ >= first_produce_that_adds, now);
    append.needs_consent = append.guard != 0;
  }
  return std::ranges::any_of(appends_, &Append::needs_consent);
}

protocol::Buffer ProduceAppends::verification_request() const {
  AddPartitionsToTxnRequest request;
  auto& transaction = request.transactions.emplace_back();
  transaction.transactional_id = transactional_id_;
  transaction.verify_only = version_ < first_produce_that_adds;
  std::map<std::string_view, std::set<std::int32_t>> partitions;
  for (const Append& append : appends_) {
    if (!append.needs_consent) continue;
    // All transactional batches of a request have the same producer id and epoch.
    transaction.producer_id = append.batch.view().producer_id();
    transaction.producer_epoch = append.batch.view().producer_epoch();
    partitions[append.topic->name].insert(append.index);
  }
  for (const auto& [name, indexes] : partitions) {
    transaction.topics.push_back({name, {indexes.begin(), indexes.end()}});
  }
  return encode_message(request, verification_version);
}

bool ProduceAppends::verified(const CoordinatorReply& reply, bool may_retry) {
  static_assert(verification_version == protocol::AddedPartitions::version);
  const protocol::AddedPartitions added(reply.code == MUSTER_OK ? protocol::Bytes(reply.body)
                                                                : protocol::Bytes());
  for (Append& append : appends_) {
    if (!append.needs_consent) continue;
    // Without a coordinator, no transactional id has this producer id.
    const Error error = reply.code == MUSTER_INVALID_ARGUMENT
                            ? Error::invalid_producer_id_mapping
                            : added.error(append.topic->name, append.index);
    append.needs_consent = may_retry && error == Error::concurrent_transactions;
    if (error == Error::none || append.needs_consent) continue;
    const ProducerError refusal = to_producer_error(error, version_);
    auto& out = result_of(append);
    out.error_code = protocol::code(refusal.error);
    if (!refusal.message.empty()) out.error_message = refusal.message;
  }
  return std::ranges::any_of(appends_, &Append::needs_consent);
}

void ProduceAppends::append_added(const BrokerTime& now) {
  for (Append& append : appends_) {
    auto& out = result_of(append);
    if (out.error_code != 0) continue;
    const TopicConfig& config = *append.topic->config;
    Appended appended = append.partition->append(
        append.batch, {now, config.flush_messages, append.guard, config.roll_bytes});
    if (!appended.fault.empty()) host_.error("cannot write to the log: ", appended.fault);
    out.error_code = protocol::code(appended.error);
    out.base_offset = appended.base_offset;
    out.log_append_time_ms = appended.append_time_ms;
    out.log_start_offset = appended.log_start_offset;
    wakeups_.merge(appended.wakeups);
    append.batch = {};
    if (appended.awaits_sync) unconfirmed_.push_back(std::move(append));
  }
  appends_.clear();
}

void ProduceAppends::finish(sdk::Answer answer) && {
  wake(std::exchange(wakeups_, {}));
  if (unconfirmed_.empty()) return respond(answer);
  GroupCommit::Partitions partitions;
  partitions.reserve(unconfirmed_.size());
  for (const Append& append : unconfirmed_) partitions.push_back(append.partition);
  GroupCommit& group_commit = group_commit_;
  group_commit.await(partitions, [self = std::move(*this), later = std::move(answer)](
                                     std::span<const Error> errors) mutable {
    for (std::size_t i = 0; i < errors.size(); ++i) {
      if (errors[i] == Error::none) continue;
      auto& out = self.result_of(self.unconfirmed_[i]);
      out.error_code = protocol::code(errors[i]);
      out.base_offset = out.log_append_time_ms = out.log_start_offset = -1;
    }
    self.respond(later);
  });
}

void ProduceAppends::respond(sdk::Answer& answer) const {
  if (acknowledged_) {
    return answer.owned(encode_message(response_, version_));
  }
  for (const auto& topic : response_.responses) {
    for (const auto& partition : topic.partition_responses) {
      if (partition.error_code != 0) return answer.close();
    }
  }
  answer.none();
}

}  // namespace muster::embedded
