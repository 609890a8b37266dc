// Keeps each shard's last write beside the topic's id, so that a later owner notices a log that has
// lost its end. docs/state-topic.md has the format.
//
// Only the store's thread may use it, and it must outlive that thread.
#pragma once

#include <map>

#include <client/cluster_routes.hpp>
#include <muster/sdk/host.hpp>

#include "topic/state_topic.hpp"

namespace muster::kafka_store {

// One ownership of a shard.
struct Tenure {
  std::int64_t claim = 0;
  std::int64_t began_ms = 0;  // on the wall clock
  bool used_copy = false;     // its state did not come from the log
  std::int64_t last_write = -1;
};
using Tenures = std::map<std::int32_t, Tenure>;  // by shard

class StoredEnds {
 public:
  StoredEnds(const sdk::Host& host, StateTopic& topic, client::Routes& routes);

  // Call it each second. It compares a new tenure with the stored end before it replaces that.
  void keep(const Tenures& owned);

 private:
  using Clock = std::chrono::steady_clock;
  struct Stored {
    std::int64_t began_ms = 0;  // of the tenure that was last compared
    std::int64_t last_write = -1;
    Clock::time_point due{};  // before the upstream's retention ends
  };

  void fetch(const Tenures& tenures);
  void compare(std::int32_t shard, const Tenure& tenure, std::string_view stored) const;
  void commit(const Tenures& tenures);
  // Calls `visit` for each partition of the response that has no error.
  template <class Response>
  void call(client::ClusterCall request, const auto& visit);

  const sdk::Host host_;
  StateTopic& topic_;
  client::Routes& routes_;
  const std::string group_;
  const sdk::Metric lost_ends_;
  std::map<std::int32_t, Stored> stored_;
  Clock::time_point next_call_;  // the maximum while one is in flight
};

}  // namespace muster::kafka_store
