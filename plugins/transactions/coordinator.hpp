// The transaction coordinator: the plugin's declarations, and the callbacks of a shard.
//
// A request becomes a verdict of the state machine, whose transition is stored as one record. A
// Prepare record starts a job that sends the markers, once the record is durable, and again after
// each load. When all markers are written, the transaction is complete in memory and EndTxn
// responds. The Complete record follows with the id's next record, or after a short delay.
#pragma once

#include <cstdint>
#include <string_view>

#include <muster/sdk/group_protocol.hpp>
#include <muster/sdk/host.hpp>
#include <muster/sdk/options.hpp>

#include "table.hpp"

namespace muster::transactions {

class Coordinator;

class Transactions {
 public:
  using Shard = Coordinator;

  static constexpr muster_api_claim apis[] = {
      {22, 0, 5, 2, MUSTER_SCOPE_TRANSACTION, 1},  // InitProducerId; version 6 is not stable
      {24, 0, 5, 3, MUSTER_SCOPE_TRANSACTION, 1},  // AddPartitionsToTxn
      {25, 0, 4, 3, MUSTER_SCOPE_TRANSACTION, 1},  // AddOffsetsToTxn
      {26, 0, 5, 3, MUSTER_SCOPE_TRANSACTION, 1},  // EndTxn
      {65, 0, 0, 0, MUSTER_SCOPE_TRANSACTION, 1},  // DescribeTransactions
      {66, 0, 2, 0, MUSTER_SCOPE_TRANSACTION, 1},  // ListTransactions
  };
  static constexpr muster_type_claim types[] = {{0, 0}};
  static constexpr const char* shard_space = "transactions";
  static constexpr muster_feature features[] = {{"transaction.version", 0, 2, 2}};
  static constexpr muster_option options[] = {
      sdk::int_option("transaction.max.timeout.ms")
          .by_default("900000")
          .range("1", "2147483647")
          .doc("The highest transaction.timeout.ms that a producer may ask for."),
      sdk::int_option("transactional.id.expiration.ms")
          .by_default("604800000")
          .range("1", "2147483647")
          .doc("How long a transactional id is kept after its last transaction."),
      sdk::int_option("transaction.abort.timed.out.transaction.cleanup.interval.ms")
          .by_default("10000")
          .range("1", "2147483647")
          .doc("Interval between checks for transactions that have timed out."),
      sdk::int_option("transaction.remove.expired.transaction.cleanup.interval.ms")
          .by_default("3600000")
          .range("1", "2147483647")
          .doc("Interval between checks for expired transactional ids."),
      sdk::int_option("transaction.version")
          .by_default("2")
          .range("0", "2")
          .internal()
          .doc("The level of the feature transaction.version."),
  };

  Transactions(const sdk::Host& services, const sdk::Options& values);

  // [pure]
  void route(const sdk::Request& request, sdk::RouteSink& out) const;
  void join(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) const;
  void refuse(const sdk::Request& request, std::int16_t kafka_error, std::string_view why,
              sdk::BytesSink& out) const;
  // [worker] Applies the pattern of a ListTransactions request.
  void work(const sdk::Work& work, sdk::BytesSink& out) const;

  sdk::Host host;
  sdk::Int64Option max_timeout_ms, id_expiration_ms, timeout_check_ms, expiration_check_ms;
  sdk::Int64Option feature_level;
  sdk::Metric commits, aborts, timeouts, fences, marker_retries;
  StateGauges ids;
};

class Coordinator {
 public:
  Coordinator(const Transactions& plugin, sdk::ShardHost shard);

  void replay(const sdk::Replayed& replayed, sdk::Directory&) { table_.replay(replayed); }
  void on_loaded(sdk::Decision& out) const;
  void decide(const sdk::Request& request, sdk::Decision& out) const;
  void on_timer(std::string_view key, sdk::Decision& out) const;
  void on_expired(std::uint64_t token, sdk::Decision& out) const;
  void on_reply(std::uint64_t token, const sdk::Reply& reply, sdk::Decision& out) const;
  void task_input(const sdk::Task& task, sdk::InputSink& out) const;
  void on_task(const sdk::Task& task, const sdk::TaskResult& result, sdk::Decision& out) const;
  void digest(sdk::Digest part, sdk::BytesSink& out) const { table_.digest(part, out); }

 private:
  friend struct Turn;

  const Transactions& plugin_;
  sdk::ShardHost shard_;
  std::int64_t opened_us_;  // monotonic
  Table table_;
};

}  // namespace muster::transactions
