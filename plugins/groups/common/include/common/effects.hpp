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
  void offload(std::string key, std::string kind) {
    offloads_.emplace_back(std::move(key), std::move(kind));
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
    for (const auto& [key, kind] : offloads_) {
      decision.offload(key, static_cast<std::uint64_t>(epoch), kind);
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

  struct Call {
    std::uint64_t token;
    std::int16_t api_key;
    std::int16_t version;
    protocol::Buffer body;
  };

  std::vector<Timer> timers_;
  std::vector<std::pair<std::string, std::string>> offloads_;  // key, kind
  std::vector<Call> calls_;
  std::vector<std::pair<std::uint64_t, std::uint32_t>> parked_;
  std::vector<std::pair<std::uint64_t, protocol::Buffer>> completed_;
};

}  // namespace muster::groups
