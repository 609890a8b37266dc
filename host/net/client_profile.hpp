// What a client says about itself, and how the host must therefore treat it. The reasons are in
// docs/decisions/what-clients-survive.md.
#pragma once

#include <muster/abi/request.h>

#include <atomic>
#include <memory>
#include <mutex>
#include <string_view>
#include <unordered_map>

namespace muster::host {

// By the software name in ApiVersions. An unknown name gets the defaults, which are cautious.
struct ClientProfile {
  bool bears_short_interval = false;  // in a KIP-848 consumer group
  bool bears_holds = false;           // It sends other requests while a Heartbeat is held.
  bool states_timeout = false;        // Its ListOffsets has the timeout of all its requests.
  bool commits_in_order = false;      // as in muster_sessions_v1
  bool resets_twice = true;           // if its assignment changes during an OffsetLookup
  bool close_awaits_hold = true;      // unless it sends a LeaveGroup
  bool needs_late_removal = true;     // from a streams group
  bool may_ignore_removal = false;    // Its member id then decides; see RemovalErrors.
  bool is_named = true;
  std::string_view old_release{};  // of a `muster` command that is refused; see old_release_of

  // Only the first request that names the software counts.
  void on_request(const muster_request& request);
};

// Java and librdkafka name themselves on every connection, and Platformatic only on its first.
inline constexpr ClientProfile unnamed_client{.resets_twice = false,
                                              .needs_late_removal = false,
                                              .may_ignore_removal = true,
                                              .is_named = false};

// A client tells these to a partition's leader, but the connection to its coordinator needs them.
// So all connections with one address and client id share them. [any]
struct ClientWaits {
  // It must outlive what it returns. An entry ends with its last connection, so a client that
  // restarts with other settings gets a new one.
  class Table {
   public:
    [[nodiscard]] std::shared_ptr<ClientWaits> of(const muster_request& request);

   private:
    std::mutex mutex_;  // guards `by_hash_`
    std::unordered_map<std::size_t, std::weak_ptr<ClientWaits>> by_hash_;
  };

  void on_request(const muster_request& request);

  std::atomic<std::int32_t> fetch_wait_ms{500};     // the longest, and at least the default
  std::atomic<std::int32_t> request_timeout_ms{0};  // the shortest; 0 means unknown
  std::atomic<std::int32_t> classic_members{0};     // the connections that have ever had one
};

}  // namespace muster::host
