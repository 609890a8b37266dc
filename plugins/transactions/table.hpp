// The memory of one shard: its transactional ids and its unfinished jobs. Only `replay` changes it,
// and the functions at the end emit the notes that it replays. [shard]
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include <muster/sdk/group_protocol.hpp>
#include <muster/sdk/metric.hpp>

#include "transaction.hpp"

namespace muster::transactions {

// Work that outlasts a callback. One token names the job, its call or offload, and the request that
// is parked for it. A reload drops all of these together.
struct Job {
  enum class Kind : std::int8_t {
    init_producer,    // fetches a producer id; `body` is the InitProducerId request
    end_transaction,  // fetches a producer id; `body` is the EndTxn request
    markers,          // `body` is the WriteTxnMarkers request for the partitions that remain
    list,             // matches a pattern; `body` is the input of the offload
  };
  static constexpr std::int16_t no_request = -1;

  Kind kind = Kind::markers;
  std::int16_t version = no_request;  // of the parked request
  std::string id = {};
  protocol::Buffer body = {};
  std::uint32_t failures = 0;
};

using StateGauges = std::array<sdk::Metric, state_names.size()>;

class Table {
 public:
  using ById = std::map<std::string, Transaction, std::less<>>;

  explicit Table(const StateGauges& gauges) : gauges_(gauges) {}
  Table(const Table&) = delete;
  Table& operator=(const Table&) = delete;
  ~Table();

  void replay(const sdk::Replayed& replayed);
  void digest(sdk::Digest part, sdk::BytesSink& out) const;

  [[nodiscard]] const ById& all() const { return all_; }
  [[nodiscard]] const Transaction* find(std::string_view id) const;
  // The ids that are complete in memory, each with the Prepare record that the store still has.
  [[nodiscard]] const ById& unstored() const { return unstored_; }
  // Throws for an unknown token.
  [[nodiscard]] const Job& job(std::uint64_t token) const { return jobs_.at(token); }
  // This token and all higher ones are unused.
  [[nodiscard]] std::uint64_t next_token() const { return next_token_; }

 private:
  void replay_record(std::string_view id, std::optional<sdk::Bytes> value);
  void replay_note(sdk::Bytes key, std::optional<sdk::Bytes> value);
  void count(const Transaction& transaction, double by) const;

  const StateGauges& gauges_;
  ById all_;
  ById unstored_;
  std::map<std::uint64_t, Job> jobs_;
  std::uint64_t next_token_ = 1;
};

// The id must be known by then.
// Completes a prepared transaction in memory.
void note_completion(std::string_view id, std::int64_t now_ms, sdk::Decision& out);
void note_job(std::uint64_t token, const Job& job, sdk::Decision& out);
void erase_job(std::uint64_t token, sdk::Decision& out);

}  // namespace muster::transactions
