// One ShardLog over a partition in memory.
#pragma once

#include "fake_partition.hpp"

namespace muster::kafka_store::fake {

using namespace std::chrono_literals;

inline const Fate lost_response{.error = PartitionError{}};
inline const LogSettings small_trims{.trim_slack_bytes = 2'000, .trim_step_bytes = 100};

// Drives one ShardLog as the store does, and records what it reports.
struct Host {
  explicit Host(Kafka& broker, LogSettings settings = {}, std::optional<StateCopy> given = {})
      : kafka(broker), connection(std::make_shared<Connection>(kafka)) {
    if (settings.claimant.empty()) settings.claimant = "host " + std::to_string(++kafka.claimants);
    log.emplace(connection, settings,
                LogEvents{.gained = [this](std::uint64_t at, auto) { epoch = at; },
                          .lost =
                              [this](const Loss& why) {
                                loss = why;
                                copy = log->take_copy();
                              },
                          .committed = [this](auto latency) { latencies.push_back(latency); },
                          .wrote = [this](std::uint64_t bytes) { writes.push_back(bytes); },
                          .trimmed = [this] { ++trims; },
                          .warning = [this](auto text) { warnings.emplace_back(text); },
                          .repairing = [this](auto harm) { harms.emplace_back(harm); },
                          .repaired = [this] { ++repairs; },
                          .confirm =
                              [this](const auto& task) {
                                if (is_confirmed) task();
                              },
                          .relieved = [this](auto at) { earlier_leases = at - kafka.now; }},
                std::move(given));
  }

  void begin(const Changes& changes) {
    log->commit(epoch, encode(sequence, changes), [this, changes, at = sequence](muster_code code) {
      codes.push_back(code);
      if (code == MUSTER_OK) apply_changes(acknowledged, at, changes);
    });
    sequence += changes.size();
  }
  void commit(const Changes& changes) {
    begin(changes);
    kafka.run_for(1s);
  }
  StateSnapshot load() {
    std::optional<std::expected<StateSnapshot, Loss>> result;
    log->load(epoch, [&](auto loaded) { result.emplace(std::move(loaded)); });
    while (!result) kafka.run_for(1ms);
    return std::move(*result).value();
  }
  void next_call(Call call, const Fate& fate) const {
    connection->fate = [call, fate, used = false](Call made) mutable {
      return made == call && !std::exchange(used, true) ? fate : Fate{};
    };
  }
  void every_call(Call call, const Fate& fate) const {
    connection->fate = [call, fate](Call made) { return made == call ? fate : Fate{}; };
  }
  [[nodiscard]] std::string cause() const { return loss ? std::string(name(loss->cause)) : "none"; }

  Kafka& kafka;
  std::shared_ptr<Connection> connection;
  std::uint64_t epoch = 0;
  std::uint64_t sequence = 0;
  std::optional<Loss> loss;
  std::vector<muster_code> codes;
  State acknowledged;
  std::vector<LogEvents::Duration> latencies;
  std::vector<std::uint64_t> writes;
  std::vector<std::string> warnings;
  std::vector<std::string> harms;
  std::optional<LogEvents::Duration> earlier_leases;  // as a release has told
  int trims = 0;
  int repairs = 0;
  bool is_confirmed = true;       // by the hosts' group
  std::optional<StateCopy> copy;  // after a loss
  std::optional<ShardLog> log;    // last, since its destructor runs callbacks
};

// Rewrites 20 keys until the host has finished one more trim or lost the shard.
inline void commit_until_trimmed(Host& host) {
  for (const int before = host.trims; host.trims == before && !host.loss;) {
    host.begin({{"key" + std::to_string(host.sequence % 20), std::string(50, 'v')}});
    host.kafka.run_for(2ms);
  }
  host.kafka.run_for(10ms);
}

}  // namespace muster::kafka_store::fake
