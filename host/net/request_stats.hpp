// Counts the requests, errors and latency of clients' connections by API. Each I/O thread writes
// to a tally of its own, without locks or atomic additions, and a scrape adds the tallies up.
#pragma once

#include "runtime/ports.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

namespace muster::host {

// The inclusive upper bounds of the latency buckets.
inline constexpr std::array<std::int64_t, 18> latency_bounds_us{
    50,     100,     250,     500,     1'000,     2'500,     5'000,      10'000,     25'000,
    50'000, 100'000, 250'000, 500'000, 1'000'000, 2'500'000, 10'000'000, 30'000'000, 300'000'000};

// What is kept of a request until its response is ready.
struct RequestStart {
  std::int16_t api_key = 0;
  std::int16_t version = 0;
  std::int64_t read_us = 0;  // monotonic
};

struct ApiTotals {
  // Stands for all codes that Kafka does not define.
  static constexpr std::int16_t other_error = -2;

  std::uint64_t requests = 0;
  std::array<std::uint64_t, latency_bounds_us.size() + 1> latency_counts{};  // not cumulative
  std::uint64_t latency_sum_us = 0;
  std::map<std::int16_t, std::uint64_t> errors;  // by code, the responses that contained it
};

// Only one thread may call its methods, except for `add_to`. It allocates when it first meets an
// API or a version.
class alignas(64) RequestTally {
 public:
  RequestTally();
  ~RequestTally();
  RequestTally(const RequestTally&) = delete;
  RequestTally& operator=(const RequestTally&) = delete;

  // The key must be in the API table, which bounds the number of series.
  void received(std::int16_t api_key);
  // Counts the response's errors. Its latency ends with the next call of `stop_timing`.
  void answered(const RequestStart& request, const Answer& answer);
  // Both of them, for a request that has succeeded at once.
  void succeeded(const RequestStart& request);
  // Reads the clock once for all responses since the last call.
  void stop_timing(Clock& clock);

  // [any]
  void add_to(std::map<std::int16_t, ApiTotals>& totals) const;

 private:
  struct Api;
  struct Timed {
    Api* api;
    std::int64_t read_us;
  };

  Api& api_of(std::int16_t key);

  std::array<Api*, 128> by_kafka_key_{};
  std::vector<Timed> timed_;
  std::vector<std::int16_t> codes_;  // of the current response
  mutable std::mutex mutex_;         // guards changes to `apis_`, and other threads' reads of it
  std::map<std::int16_t, std::unique_ptr<Api>> apis_;
};

// Threads: [any].
class RequestStats {
 public:
  // `thread` is any address that identifies the thread. The tally lives as long as this object.
  RequestTally& tally_of(const void* thread);
  // By API key. An API appears with its first request.
  [[nodiscard]] std::map<std::int16_t, ApiTotals> totals() const;

 private:
  mutable std::mutex mutex_;  // guards `tallies_`
  std::map<const void*, RequestTally> tallies_;
};

}  // namespace muster::host
