// What a decision does beside records and notes, collected before it is sure of it: timers,
// offloads, requests in the host's name, answers that wait and that waited. Owner: one decision.
// [shard]
#pragma once

#include <muster/protocol/types.hpp>
#include <muster/sdk/decision.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace muster::groups {

class Effects {
 public:
  void timer(std::string key, std::uint32_t after_ms) {
    timers_.push_back({std::move(key), after_ms});
  }
  void cancel(std::string key) { timers_.push_back({std::move(key), std::nullopt}); }
  // The task's number is `high_bits` and the epoch that emit() gets.
  void offload(std::string key, std::string kind, std::uint64_t high_bits) {
    offloads_.push_back({std::move(key), std::move(kind), high_bits});
  }
  void call(std::uint64_t token, std::int16_t api_key, std::int16_t version,
            protocol::Buffer body) {
    calls_.push_back({token, api_key, version, std::move(body)});
  }
  void park(std::uint64_t token, std::uint32_t deadline_ms) {
    parked_.emplace_back(token, deadline_ms);
  }
  void complete(std::uint64_t token, protocol::Buffer body) {
    completed_.emplace_back(token, std::move(body));
  }

  // epoch: the group's, as the decision leaves it.
  void emit(sdk::Decision& decision, std::int32_t epoch) const {
    for (const Timer& timer : timers_) {
      timer.after_ms ? decision.timer(timer.key, *timer.after_ms) : decision.cancel(timer.key);
    }
    for (const auto& [key, kind, high_bits] : offloads_) {
      decision.offload(key, high_bits | static_cast<std::uint32_t>(epoch), kind);
    }
    for (const Call& one : calls_) {
      decision.call({one.token, true, one.api_key, one.version, one.body});
    }
    for (const auto& [token, deadline_ms] : parked_) decision.park(token, deadline_ms);
    for (const auto& [token, body] : completed_) decision.complete(token, body);
  }

 private:
  struct Timer {
    std::string key;
    std::optional<std::uint32_t> after_ms;  // nothing: cancelled
  };

  struct Run {
    std::string key;
    std::string kind;
    std::uint64_t high_bits;
  };

  struct Call {
    std::uint64_t token;
    std::int16_t api_key;
    std::int16_t version;
    protocol::Buffer body;
  };

  std::vector<Timer> timers_;
  std::vector<Run> offloads_;
  std::vector<Call> calls_;
  std::vector<std::pair<std::uint64_t, std::uint32_t>> parked_;
  std::vector<std::pair<std::uint64_t, protocol::Buffer>> completed_;
};

}  // namespace muster::groups
