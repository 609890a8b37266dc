// The transitions of a transactional id, as pure functions. `current` is null for an unknown id.
//
//   Empty, Complete* --add--> Ongoing --end, fence--> Prepare* --markers written--> Complete*
//   Empty, Complete* --init--> Empty        Empty, Complete* --abort (version 2)--> PrepareAbort
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include <muster/protocol/errors.hpp>

#include "transaction.hpp"

namespace muster::transactions {

using protocol::Error;

// Limits the topic names and partition numbers of a transaction, so that every store takes the
// records that end it.
inline constexpr std::size_t max_partition_bytes = std::size_t{1} << 20;

struct Context {
  std::int64_t now_ms = 0;
  std::int16_t feature_level = 0;                 // of transaction.version
  std::int64_t new_producer_id = no_producer_id;  // an unused id, if one was fetched
};

struct Verdict {
  Error error = Error::none;
  std::optional<Transaction> next = std::nullopt;  // the transition, which may go with an error
  Producer producer = {};                          // what the client continues with
  // Nothing else is set: ask again with Context::new_producer_id.
  bool needs_producer_id = false;
};

// `given` is what the producer had before, if anything.
Verdict init_producer(const Transaction* current, Producer given, std::int32_t timeout_ms,
                      const Context& context);
// The error that applies to all partitions of a verification.
Error check_producer(const Transaction* current, Producer producer);
Verdict add_partitions(const Transaction* current, Producer producer, const Partitions& partitions,
                       std::int16_t version, const Context& context);
Verdict end_transaction(const Transaction* current, Producer producer, bool commit,
                        std::int16_t version, const Context& context);

// The coordinator's own abort of an ongoing transaction, which fences its producer.
Transaction fenced(const Transaction& ongoing, const Context& context);
Transaction completed(const Transaction& prepared, std::int64_t now_ms);
// The id and epoch of the transaction that follows.
Producer successor(const Transaction& prepared);

}  // namespace muster::transactions
