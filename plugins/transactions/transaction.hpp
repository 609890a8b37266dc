// The state of one transactional id, and its record in the format of __transaction_state.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <muster/protocol/types.hpp>

namespace muster::transactions {

// The numbers are those of Kafka's records.
enum class State : std::int8_t {
  empty,
  ongoing,
  prepare_commit,
  prepare_abort,
  complete_commit,
  complete_abort,
};
inline constexpr std::array<std::string_view, 6> state_names = {
    "Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort"};

constexpr std::string_view name_of(State state) {
  return state_names[static_cast<std::size_t>(state)];
}

inline constexpr std::int64_t no_producer_id = -1;
inline constexpr std::int16_t no_epoch = -1;
// No client gets a higher epoch, so that an abort can always fence it with the next one.
inline constexpr std::int16_t exhausted_epoch = INT16_MAX - 1;
// From this transaction version on, the end of every transaction bumps the epoch.
inline constexpr std::int16_t epoch_bump_version = 2;

struct Producer {
  std::int64_t id = no_producer_id;
  std::int16_t epoch = no_epoch;

  friend bool operator==(const Producer&, const Producer&) = default;
};

// Partition numbers by topic, ascending and distinct. No topic's list is empty.
using Partitions = std::map<std::string, std::vector<std::int32_t>, std::less<>>;

void insert(Partitions& into, std::string_view topic, const std::vector<std::int32_t>& partitions);
bool contains(const Partitions& all, std::string_view topic, std::int32_t partition);

struct Transaction {
  State state = State::empty;
  Producer producer;
  std::int64_t previous_producer_id = no_producer_id;  // before the last transition
  std::int64_t next_producer_id = no_producer_id;      // takes over when the transaction completes
  // The epoch with which a producer retries the last bump.
  std::int16_t last_epoch = no_epoch;
  std::int16_t version = 0;  // the transaction version of the last transition
  std::int32_t timeout_ms = 0;
  std::int64_t started_ms = -1;
  std::int64_t updated_ms = -1;
  Partitions partitions;

  // Whether the outcome is decided, and its markers are still being written.
  [[nodiscard]] bool is_prepared() const {
    return state == State::prepare_commit || state == State::prepare_abort;
  }
  [[nodiscard]] bool is_complete() const {
    return state == State::complete_commit || state == State::complete_abort;
  }
  [[nodiscard]] bool is_commit() const {
    return state == State::prepare_commit || state == State::complete_commit;
  }
};

protocol::Buffer record_key(std::string_view transactional_id);
// `feature_level` is that of transaction.version.
protocol::Buffer record_value(const Transaction& transaction, std::int16_t feature_level);
// Both throw Failure(MUSTER_CORRUPT). The id is a view into `key`.
std::string_view parse_key(protocol::Bytes key);
Transaction parse_value(protocol::Bytes value);

}  // namespace muster::transactions
