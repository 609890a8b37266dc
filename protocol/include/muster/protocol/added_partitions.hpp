// What a transaction coordinator decided about the partitions that a broker or a group coordinator
// asked it to add or verify.
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/add_partitions_to_txn_response.hpp>

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

namespace muster::protocol {

class AddedPartitions {
 public:
  // The version of AddPartitionsToTxn to ask in.
  static constexpr std::int16_t version = 5;

  // `body` is the response about one transaction, and must outlive the object.
  explicit AddedPartitions(Bytes body) {
    const auto response = decode<AddPartitionsToTxnResponse>(body, version);
    if (!response) return;
    if (response->error_code != 0) {
      others_ = static_cast<Error>(response->error_code);
      return;
    }
    for (const auto& transaction : response->results_by_transaction) {
      for (const auto& topic : transaction.topic_results) {
        for (const auto& partition : topic.results_by_partition) {
          errors_[{topic.name, partition.partition_index}] =
              static_cast<Error>(partition.partition_error_code);
        }
      }
    }
  }

  // NETWORK_EXCEPTION if the response is unreadable or lacks the partition.
  [[nodiscard]] Error error(std::string_view topic, std::int32_t partition) const {
    const auto found = errors_.find({topic, partition});
    return found == errors_.end() ? others_ : found->second;
  }

 private:
  std::map<std::pair<std::string_view, std::int32_t>, Error> errors_;
  Error others_ = Error::network_exception;
};

}  // namespace muster::protocol
