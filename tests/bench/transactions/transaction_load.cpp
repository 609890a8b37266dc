// Commits transactions of 100 records against a server, and measures their rate, their duration
// and the server's CPU time.
//
//   transaction_load HOST PORT SERVER_PID PRODUCERS PARTITIONS OFFSETS WARM_SECONDS SECONDS
//
// Each producer has a thread and a connection, and uses transaction version 2. A transaction is one
// Produce that spreads records of 100 bytes over PARTITIONS, a TxnOffsetCommit if OFFSETS is 1, and
// an EndTxn. The next one starts at once. Prints one JSON line.
#include "client/measures.hpp"
#include "client/setting_up.hpp"

#include <muster/protocol/messages/end_txn_request.hpp>
#include <muster/protocol/messages/end_txn_response.hpp>
#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/init_producer_id_request.hpp>
#include <muster/protocol/messages/init_producer_id_response.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/messages/txn_offset_commit_request.hpp>
#include <muster/protocol/messages/txn_offset_commit_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include <array>
#include <future>
#include <iostream>
#include <thread>

namespace muster::bench {
namespace {

constexpr int records_per_transaction = 100;
constexpr std::int16_t coordinator_load_in_progress = 14;
constexpr std::int16_t not_coordinator = 16;
constexpr std::int16_t concurrent_transactions = 51;

struct Workload {
  std::string host;
  std::uint16_t port;
  int partitions;
  bool offsets;
  std::string topic = fresh("bench-");
};

// Repeats `attempt`, which returns an error code, while the coordinator is not ready for it. The
// pause is far shorter than a real client's, so that the result depends on the server.
template <class Attempt>
void until_accepted(const std::string& api, const Attempt& attempt) {
  const auto start = Clock::now();
  while (const std::int16_t error = attempt()) {
    const bool retriable = error == concurrent_transactions ||
                           (error >= coordinator_load_in_progress && error <= not_coordinator);
    if (!retriable || seconds_since(start) > 30) {
      throw std::runtime_error(api + " failed with error " + std::to_string(error));
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

class TransactionalProducer {
 public:
  using Span = std::pair<Clock::time_point, Clock::time_point>;

  explicit TransactionalProducer(const Workload& workload)
      : workload_(workload), connection_(workload.host, workload.port) {
    protocol::FindCoordinatorRequest find;
    find.key_type = 1;
    find.coordinator_keys.push_back(id_);
    until_accepted("FindCoordinator", [&] {
      return ask<protocol::FindCoordinatorResponse>(find, 6).coordinators.at(0).error_code;
    });
    protocol::InitProducerIdRequest init;
    init.transactional_id = id_;
    init.transaction_timeout_ms = 60000;
    until_accepted("InitProducerId",
                   [&] { return adopt(ask<protocol::InitProducerIdResponse>(init, 5)); });
    if (workload.offsets) find_coordinator(connection_, id_);
  }

  // Returns the start and the end of each transaction.
  std::vector<Span> run(Clock::time_point until) {
    std::vector<Span> spans;
    for (auto start = Clock::now(); start < until; start = spans.back().second) {
      produce();
      if (workload_.offsets) commit_offset();
      commit();
      spans.emplace_back(start, Clock::now());
    }
    return spans;
  }

 private:
  template <class Response, class Request>
  Response ask(const Request& request, std::int16_t version) {
    return connection_.ask<Response>(request, version, response_);
  }

  template <class Response>
  std::int16_t adopt(const Response& response) {
    if (response.error_code == 0) {
      producer_id_ = response.producer_id;
      epoch_ = response.producer_epoch;
    }
    return response.error_code;
  }

  // Every transaction has a new epoch, so its sequence numbers start at 0.
  void produce() {
    protocol::BatchBuilder builder({.producer_id = producer_id_,
                                    .producer_epoch = epoch_,
                                    .base_sequence = 0,
                                    .transactional = true});
    const std::array<std::uint8_t, 100> value{};
    const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
        std::chrono::system_clock::now().time_since_epoch());
    for (int i = 0; i < records_per_transaction / workload_.partitions; ++i) {
      builder.add({.timestamp = now.count(), .value = protocol::Bytes(value)});
    }
    protocol::Buffer batch;
    builder.finish(batch);
    auto request = produce_request(workload_.topic, 0, batch);
    request.transactional_id = id_;
    auto& pending = request.topic_data.at(0).partition_data;
    for (int p = 1; p < workload_.partitions; ++p) pending.push_back({p, protocol::Bytes(batch)});
    until_accepted("Produce", [&] {
      const auto response = ask<protocol::ProduceResponse>(request, produce_version);
      std::int16_t error = 0;
      for (const auto& partition : response.responses.at(0).partition_responses) {
        if (partition.error_code != 0) {
          error = partition.error_code;
        } else {
          std::erase_if(pending, [&](const auto& data) { return data.index == partition.index; });
        }
      }
      return error;
    });
  }

  void commit_offset() {
    protocol::TxnOffsetCommitRequest request;
    request.transactional_id = id_;
    request.group_id = id_;
    request.producer_id = producer_id_;
    request.producer_epoch = epoch_;
    auto& topic = request.topics.emplace_back();
    topic.name = workload_.topic;
    topic.partitions.emplace_back().committed_offset = ++offset_;
    until_accepted("TxnOffsetCommit", [&] {
      const auto response = ask<protocol::TxnOffsetCommitResponse>(request, 5);
      return response.topics.at(0).partitions.at(0).error_code;
    });
  }

  void commit() {
    protocol::EndTxnRequest request;
    request.transactional_id = id_;
    request.producer_id = producer_id_;
    request.producer_epoch = epoch_;
    request.committed = true;
    until_accepted("EndTxn", [&] { return adopt(ask<protocol::EndTxnResponse>(request, 5)); });
  }

  const Workload& workload_;
  KafkaConnection connection_;
  protocol::Buffer response_;
  std::string id_ = fresh("producer-");
  std::int64_t producer_id_ = -1;
  std::int16_t epoch_ = -1;
  std::int64_t offset_ = 0;
};

// Runs all producers at once and returns the number of transactions.
double run_producers(std::vector<TransactionalProducer>& producers, int seconds,
                     Latencies& latencies) {
  const auto until = Clock::now() + std::chrono::seconds(seconds);
  std::vector<std::future<std::vector<TransactionalProducer::Span>>> runs;
  runs.reserve(producers.size());
  for (auto& producer : producers) {
    runs.push_back(std::async(std::launch::async, &TransactionalProducer::run, &producer, until));
  }
  double transactions = 0;
  for (auto& run : runs) {
    for (const auto& [start, end] : run.get()) {
      latencies.add(start, end);
      ++transactions;
    }
  }
  return transactions;
}

void measure(const std::vector<std::string>& arguments) {
  const auto number = [&](std::size_t index) { return std::stoi(arguments[index]); };
  const Workload workload{.host = arguments[0],
                          .port = static_cast<std::uint16_t>(number(1)),
                          .partitions = number(4),
                          .offsets = number(5) != 0};
  const int pid = number(2);
  if (workload.partitions < 1 || records_per_transaction % workload.partitions != 0) {
    throw std::runtime_error("PARTITIONS must divide 100");
  }
  KafkaConnection control(workload.host, workload.port);
  create_topic(control, workload.topic, workload.partitions);
  for (int p = 0; p < workload.partitions; ++p) {
    produce_when_led(control, workload.topic, p, random_batch(1));
  }
  std::vector<TransactionalProducer> producers;
  while (std::ssize(producers) < number(3)) producers.emplace_back(workload);

  Latencies latencies;
  run_producers(producers, number(6), latencies);
  latencies.clear();
  const double cpu_before = cpu_seconds(pid);
  const auto start = Clock::now();
  const double transactions = run_producers(producers, number(7), latencies);
  if (transactions == 0) throw std::runtime_error("no transaction was measured");
  std::cout << std::fixed << R"({"per_second":)" << transactions / seconds_since(start)
            << R"(,"server_cpu_us":)" << (cpu_seconds(pid) - cpu_before) * 1e6 / transactions
            << R"(,"p50_us":)" << latencies.percentile_us(0.5) << R"(,"p99_us":)"
            << latencies.percentile_us(0.99) << "}\n";
}

}  // namespace
}  // namespace muster::bench

int main(int argc, char** argv) {
  if (argc != 9) {
    std::cerr << "usage: transaction_load HOST PORT SERVER_PID PRODUCERS PARTITIONS OFFSETS "
                 "WARM_SECONDS SECONDS\n";
    return 2;
  }
  try {
    muster::bench::measure({argv + 1, argv + argc});
  } catch (const std::exception& error) {
    std::cerr << "transaction_load: " << error.what() << "\n";
    return 1;
  }
  return 0;
}
