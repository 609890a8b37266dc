// Sends each request for a shard to the host that owns the shard, in one hop
// (docs/decisions/forwarding.md). It has no socket, thread or clock of its own.
//
// Life cycle: construct it after Dispatcher::finish and before any space opens. At shutdown, wait
// until `assigned_here` is 0, drain the shards and the clients, wait until `is_idle`, then `close`.
// `close` must precede the destruction of plugins and spaces, unless nothing calls the router any
// more. Destroy the router when neither the dispatcher nor a shard can run.
//
// Threads: [any], unless a member says otherwise. No lock is held while a shard or a client runs.
#pragma once

#include <muster/abi/shared_store.h>
#include "dispatch/cluster/peer_ports.hpp"
#include "dispatch/cluster/reach.hpp"
#include "runtime/answer.hpp"
#include "runtime/ports.hpp"

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

class Dispatcher;

struct RouterLimits {
  // A request that cannot be served or forwarded waits this long. It is refused after that, or if
  // the requests that wait on this host already reach one of the next two limits.
  std::int64_t hold_ms = 5000;
  std::size_t held_requests = 200'000;
  std::size_t held_bytes = std::size_t{128} << 20;
  // While a link has this many unsent bytes, its sender holds requests and its receiver refuses
  // them. A link with four times as many is ended.
  std::size_t unsent_bytes = std::size_t{64} << 20;
  std::int64_t status_interval_ms = 500;
  std::int64_t silence_ms = 4000;  // a link that receives nothing for this long is ended
  std::int64_t redial_min_ms = 50;
  std::int64_t redial_max_ms = 1000;
};

// Everything that is pointed to outlives the router.
struct RouterParts {
  std::string id;          // muster_peer::id of this host
  std::string deployment;  // cluster.name
  Dispatcher* dispatcher = nullptr;
  PeerNetwork* network = nullptr;
  Clock* clock = nullptr;
  Observer* observer = nullptr;
  // [any] Returns a connection id that is not 0 and that no client of this process gets.
  std::function<std::uint64_t()> next_connection_id;
  // [any] The process with this id has ended. It may call `assigned`.
  std::function<void(std::string_view id)> unreachable;
  RouterLimits limits;
  // [any] Serves a Reload request that another host has passed on. The body is borrowed.
  std::function<void(Bytes body, ReplyTo to)> reload{};
  // [any] For muster_peer::details: "runs Muster ..." if that host gets no link, and else nothing.
  std::function<std::string(Bytes details)> why_too_old = [](Bytes) { return std::string(); };
};

enum class ShardState : std::uint8_t {
  unknown,  // there is no link to its owner
  unowned,
  loading,  // also while its owner waits for the store to hand it over
  active,
  damaged,
};

// The names of DescribeHostsResponse.
[[nodiscard]] std::string_view name_of(ShardState state);

struct PeerStatus {
  std::string id;
  std::string address;
  Buffer details;
  bool is_self = false;
  bool is_leaving = false;
  std::string problem;         // why this host has no link to it, or empty
  bool is_unlinked = false;    // MUSTER_PEER_UNLINKED
  bool is_untrusted = false;   // the problem is that one side has refused the other's certificate
  bool has_dialled = false;    // it has a link to this host
  bool has_ended = false;      // its process, as far as this host can tell
  bool roll_call = false;      // MUSTER_PEER_ROLL_CALL
  std::int64_t silent_ms = 0;  // since its last message, without this host's own stalls
};

// Gets the body of the other host's response, which is borrowed, or why there is none.
using PeerReloaded = std::move_only_function<void(std::expected<Bytes, std::string>)>;

struct ShardStatus {
  std::int32_t owner = MUSTER_NO_OWNER;  // an index into RouterStatus::peers
  std::uint64_t epoch = 0;               // 0 if the owner has not reported one
  ShardState state = ShardState::unowned;
};

struct SpaceStatus {
  std::string name;
  bool has_table = false;
  std::uint64_t generation = 0;
  std::vector<ShardStatus> shards;
};

struct RouterStatus {
  std::vector<PeerStatus> peers;  // of all spaces' tables, ordered by id
  std::vector<SpaceStatus> spaces;
  Reaches reaches{};  // this host's too
};

struct RouterCounters {
  // Totals since the start.
  std::uint64_t forwarded = 0;       // requests sent to another host
  std::uint64_t responded = 0;       // those of them that got their response
  std::uint64_t round_trip_us = 0;   // the sum over those, including the time that they were parked
  std::uint64_t abandoned = 0;       // those that were refused because their link or client ended
  std::uint64_t received = 0;        // requests from other hosts
  std::uint64_t held = 0;            // requests that had to wait
  std::uint64_t hold_timeouts = 0;   // refused after hold_ms
  std::uint64_t hold_overflows = 0;  // refused because of held_requests or held_bytes
  std::uint64_t links_broken = 0;    // links that ended after their hello, to a host of the table
  std::uint64_t hellos_refused = 0;  // by either side
  std::uint64_t clients_dropped = 0;  // disconnected because a link to a live owner broke
  // Current values.
  std::uint64_t in_flight = 0;
  std::uint64_t holding = 0;
  std::uint64_t holding_bytes = 0;
  std::uint64_t remote_clients = 0;  // connections of other hosts that have used shards here
  std::uint64_t unsent_bytes = 0;
};

class Router {
 public:
  static constexpr std::int64_t tick_ms = 50;

  // [control] Installs the router in the dispatcher and in its spaces.
  explicit Router(RouterParts parts);
  ~Router();
  Router(const Router&) = delete;
  Router& operator=(const Router&) = delete;

  // Replaces the table of one space. The table is borrowed. One call at a time.
  void assigned(const muster_ownership& table);
  // An AcceptLink. The handler may outlive the router.
  [[nodiscard]] std::shared_ptr<LinkHandler> accept(std::shared_ptr<PeerLink> link);
  // Call it every `tick_ms`, one call at a time.
  void tick();

  // The other hosts get this report from the next tick on.
  void set_reach(const Reach& own);
  // The current reports of the other hosts.
  [[nodiscard]] Reaches reaches() const;

  // Passes the body of a Reload request on to another host.
  void reload_peer(std::string_view id, Bytes body, PeerReloaded done);

  [[nodiscard]] RouterStatus status() const;
  [[nodiscard]] std::vector<PeerStatus> peers() const;
  [[nodiscard]] RouterCounters counters() const;
  // Passes if every space has a table and the shards that it gives to this host are loaded.
  // Damaged shards do not count while any shard is served.
  [[nodiscard]] std::expected<void, std::string> check_ready() const;
  // The number of shards that the tables give to this host.
  [[nodiscard]] std::uint32_t assigned_here() const;
  // Whether no request is held or in flight, and no response is owed to another host or unsent.
  [[nodiscard]] bool is_idle() const;

  // Refuses the requests that are held or in flight and all later ones, and closes every link.
  // Afterwards the router makes no new call to the network or to `unreachable`.
  void close();

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace muster::host
