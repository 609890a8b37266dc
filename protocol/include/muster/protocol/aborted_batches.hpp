// Tells which batches of a read_committed Fetch belong to aborted transactions.
#pragma once

#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include <algorithm>
#include <set>
#include <vector>

namespace muster::protocol {

class AbortedBatches {
 public:
  using Transaction = FetchResponse::AbortedTransaction;

  explicit AbortedBatches(std::vector<Transaction> transactions)
      : transactions_(std::move(transactions)) {
    std::ranges::sort(transactions_, {}, &Transaction::first_offset);
  }

  // Call it with every batch of the partition's response, in order. It is false for a marker.
  bool has(const RecordBatchView& batch) {
    if (transactions_.empty() || !batch.has_producer_id()) return false;
    for (; next_ < transactions_.size() && transactions_[next_].first_offset <= batch.last_offset();
         ++next_) {
      producers_.insert(transactions_[next_].producer_id);
    }
    if (!producers_.contains(batch.producer_id())) return false;
    if (is_abort_marker(batch)) {
      producers_.erase(batch.producer_id());
      return false;
    }
    return batch.is_transactional();
  }

 private:
  static bool is_abort_marker(const RecordBatchView& batch) {
    if (!batch.is_control()) return false;
    Record record;
    if (!RecordReader(batch.records(), 1).next(record) || !record.key) return false;
    return control_type(*record.key) == ControlType::abort;
  }

  std::vector<Transaction> transactions_;
  std::size_t next_ = 0;
  std::set<std::int64_t> producers_;  // whose current transaction is aborted
};

}  // namespace muster::protocol
