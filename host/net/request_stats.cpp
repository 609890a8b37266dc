#include "net/request_stats.hpp"

#include "net/error_scan.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>

#include <algorithm>
#include <atomic>
#include <bitset>

namespace muster::host {
namespace {

// A count that one thread writes and others read.
class OwnCount {
 public:
  void add(std::uint64_t by) { value_.store(value() + by, std::memory_order_relaxed); }
  [[nodiscard]] std::uint64_t value() const { return value_.load(std::memory_order_relaxed); }

 private:
  std::atomic<std::uint64_t> value_{0};
};

// Errors are counted at their code minus ApiTotals::other_error.
constexpr std::size_t error_places = 256;

std::size_t error_place(std::int16_t code) {
  const auto place = static_cast<std::size_t>(code - ApiTotals::other_error);
  const bool is_known = !protocol::name(static_cast<protocol::Error>(code)).empty();
  return is_known && place < error_places ? place : 0;
}

}  // namespace

struct alignas(64) RequestTally::Api {
  explicit Api(std::int16_t key) : layout(protocol::response_layout(key)) {}

  // Null if there is no schema for the response.
  const ErrorScan* scan_of(const RequestStart& request) {
    // ApiVersions refuses an unknown version in version 0, and all versions begin with the code.
    const auto version =
        request.api_key == protocol::api::api_versions ? std::int16_t{0} : request.version;
    if (layout == nullptr || !layout->versions.contains(version)) return nullptr;
    const auto at = static_cast<std::size_t>(version);
    if (at >= scans.size()) scans.resize(at + 1);
    if (!scans[at]) scans[at] = std::make_unique<ErrorScan>(*layout, version);
    return scans[at].get();
  }

  const protocol::StructLayout* layout;
  std::vector<std::unique_ptr<ErrorScan>> scans;  // by version
  OwnCount requests;
  OwnCount latency_sum_us;
  std::array<OwnCount, latency_bounds_us.size() + 1> latency_counts;
  std::array<OwnCount, error_places> errors;
};

RequestTally::RequestTally() = default;
RequestTally::~RequestTally() = default;

RequestTally::Api& RequestTally::api_of(std::int16_t key) {
  const auto at = static_cast<std::size_t>(key);
  const bool is_kafka_key = at < by_kafka_key_.size();
  if (is_kafka_key && by_kafka_key_[at] != nullptr) return *by_kafka_key_[at];
  auto found = apis_.find(key);
  if (found == apis_.end()) {
    const std::lock_guard lock(mutex_);
    found = apis_.emplace(key, std::make_unique<Api>(key)).first;
  }
  if (is_kafka_key) by_kafka_key_[at] = found->second.get();
  return *found->second;
}

void RequestTally::received(std::int16_t api_key) { api_of(api_key).requests.add(1); }

void RequestTally::answered(const RequestStart& request, const Answer& answer) {
  if (answer.kind == AnswerKind::close || answer.kind == AnswerKind::none) return;
  Api& api = api_of(request.api_key);
  timed_.push_back({&api, request.read_us});
  const ErrorScan* const scan = api.scan_of(request);
  if (scan == nullptr) return;
  if (answer.kind == AnswerKind::shared) {
    scan->find(answer.shared.parts(), codes_);
  } else {
    const muster_bytes body = to_abi(answer.body);
    scan->find({&body, 1}, codes_);
  }
  if (codes_.empty()) return;
  std::bitset<error_places> counted;
  for (const std::int16_t code : codes_) {
    const std::size_t place = error_place(code);
    if (!counted[place]) api.errors[place].add(1);
    counted[place] = true;
  }
  codes_.clear();
}

void RequestTally::succeeded(const RequestStart& request) {
  Api& api = api_of(request.api_key);
  api.requests.add(1);
  timed_.push_back({&api, request.read_us});
}

void RequestTally::stop_timing(Clock& clock) {
  if (timed_.empty()) return;
  const std::int64_t now_us = clock.monotonic_us();
  for (const Timed& timed : timed_) {
    const std::int64_t elapsed_us = std::max<std::int64_t>(now_us - timed.read_us, 0);
    std::size_t bucket = 0;
    while (bucket < latency_bounds_us.size() && elapsed_us > latency_bounds_us[bucket]) ++bucket;
    timed.api->latency_counts[bucket].add(1);
    timed.api->latency_sum_us.add(static_cast<std::uint64_t>(elapsed_us));
  }
  timed_.clear();
}

void RequestTally::add_to(std::map<std::int16_t, ApiTotals>& totals) const {
  const std::lock_guard lock(mutex_);
  for (const auto& [key, api] : apis_) {
    ApiTotals& total = totals[key];
    total.requests += api->requests.value();
    total.latency_sum_us += api->latency_sum_us.value();
    for (std::size_t i = 0; i < total.latency_counts.size(); ++i) {
      total.latency_counts[i] += api->latency_counts[i].value();
    }
    for (std::size_t place = 0; place < error_places; ++place) {
      const std::uint64_t count = api->errors[place].value();
      const auto code = static_cast<std::int16_t>(static_cast<int>(place) + ApiTotals::other_error);
      if (count != 0) total.errors[code] += count;
    }
  }
}

RequestTally& RequestStats::tally_of(const void* thread) {
  const std::lock_guard lock(mutex_);
  return tallies_[thread];
}

std::map<std::int16_t, ApiTotals> RequestStats::totals() const {
  std::map<std::int16_t, ApiTotals> totals;
  const std::lock_guard lock(mutex_);
  for (const auto& [thread, tally] : tallies_) tally.add_to(totals);
  return totals;
}

}  // namespace muster::host
