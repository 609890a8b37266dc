// What the two offsets plugins have in common before a request reaches a shard: their claims,
// routing, the merging of split requests, and error responses. [pure]
#pragma once

#include <cstdint>
#include <string_view>

#include <muster/sdk/host.hpp>
#include <muster/sdk/options.hpp>
#include <muster/sdk/request.hpp>

namespace muster::offsets {

// Creator of each of its APIs: it answers for ids that no protocol owns, and routes for the others.
template <class Request>
constexpr muster_api_claim claim() {
  return {Request::api_key,     Request::min_version,
          Request::max_version, Request::first_flexible_version,
          MUSTER_SCOPE_GROUP,   1};
}

inline constexpr muster_option retention_check_option =
    sdk::long_option("offsets.retention.check.interval.ms")
        .by_default("600000")
        .range("1", nullptr)
        .doc("Interval between checks for expired offsets and groups.");

// Limits the option's value to what a timer accepts.
constexpr std::uint32_t timer_ms(std::int64_t interval_ms) {
  return interval_ms > UINT32_MAX ? UINT32_MAX : static_cast<std::uint32_t>(interval_ms);
}

class OffsetApis {
 public:
  explicit OffsetApis(const sdk::Host& services) : host(services) {}

  void route(const sdk::Request& request, sdk::RouteSink& out) const;
  void join(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) const;
  void refuse(const sdk::Request& request, std::int16_t kafka_error, std::string_view why,
              sdk::BytesSink& out) const;
  // Returns the error to report for a resource when the host refuses `request`. Kafka checks the
  // right before it looks for the coordinator.
  [[nodiscard]] std::int16_t checked(const sdk::Request& request, std::int16_t kafka_error,
                                     sdk::Operation operation, std::string_view resource,
                                     sdk::Resource type = sdk::Resource::group) const;

  sdk::Host host;
  bool is_on_every_node = false;  // No client needs to look for another coordinator.
};

}  // namespace muster::offsets
