// What the consumer, share and streams plugins hold alike. Immutable once made, so any thread.
#pragma once

#include <muster/abi/plugin.h>
#include <muster/sdk/coordinator_metrics.hpp>
#include <muster/sdk/group_protocol.hpp>

namespace muster::groups {

// Claims all versions of an API, also for groups that do not exist yet.
template <class Request, std::uint16_t Scope = MUSTER_SCOPE_GROUP>
inline constexpr muster_api_claim own_claim{Request::api_key,
                                            Request::min_version,
                                            Request::max_version,
                                            Request::first_flexible_version,
                                            Scope,
                                            1};

template <class Settings>
class GroupPlugin {
 public:
  static constexpr const char* shard_space = "groups";

  GroupPlugin(const sdk::Host& host, const sdk::Options& values, const char* counter,
              const char* help)
      : host_(host),
        settings_(host_, values),
        rebalances_(sdk::coordinator_counter(host_, counter, help)) {}

  [[nodiscard]] const sdk::Host& host() const { return host_; }
  [[nodiscard]] const Settings& settings() const { return settings_; }
  // Counted as Kafka counts them.
  [[nodiscard]] const sdk::Metric& rebalances() const { return rebalances_; }

 private:
  sdk::Host host_;
  Settings settings_;
  sdk::Metric rebalances_;
};

}  // namespace muster::groups
