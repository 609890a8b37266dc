// One callback of a shard: what it reads, its decision, and the steps that callbacks share. Nothing
// that it emits is in `table` before the callback returns. [shard]
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "coordinator.hpp"
#include "state_machine.hpp"

namespace muster::transactions {

inline constexpr std::string_view completions_timer = "completions";
inline constexpr std::string_view markers_timer_prefix = "markers ";  // and the job's token

struct Turn {
  Turn(const Coordinator& coordinator, sdk::Decision& decision);

  // Emits the id's next record, and returns the bytes that this adds to the batch.
  std::size_t store(std::string_view id, const Transaction& next);
  // The time since a stored timestamp, whatever the wall clock did meanwhile.
  [[nodiscard]] std::int64_t age_ms(std::int64_t timestamp_ms) const;

  const Transactions& plugin;
  const sdk::ShardHost& shard;
  const Table& table;
  sdk::Decision& out;
  Context context;
  std::uint64_t next_token;
  std::int64_t opened_us;
};

// markers.cpp
// Starts the job `token` for a prepared transaction. `version` is that of the EndTxn that is parked
// for it, or Job::no_request.
void start_markers(Turn& turn, std::uint64_t token, std::string_view id,
                   const Transaction& prepared, std::int16_t version);
void send_markers(Turn& turn, std::uint64_t token, const Job& job);
void on_markers_reply(Turn& turn, std::uint64_t token, const Job& job, protocol::Bytes response);
// Responds to the EndTxn that is parked for the markers, if there is one.
void release_end(Turn& turn, std::uint64_t token, const Job& job);

// admin.cpp
void describe_transactions(Turn& turn, const sdk::Request& request);
void list_transactions(Turn& turn, const sdk::Request& request);
void on_pattern_matched(Turn& turn, std::uint64_t token, const sdk::TaskResult& result);

}  // namespace muster::transactions
