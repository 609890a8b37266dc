// Follows every request of a run from the host that accepts it to the shard that decides it, and
// checks what forwarding promises on the way. It recognizes a request by its principal, which it
// makes unique, and sees decisions by wrapping the protocols' callbacks. Tests only; one thread.
#pragma once

#include "simulation/network.hpp"

#include <deque>
#include <set>

namespace muster::simulation {

class RequestAudit {
 public:
  // Tells in which load of a shard a host is deciding now.
  using Locate = std::function<Execution(std::size_t host, std::uint32_t shard)>;

  RequestAudit(Trace& trace, std::uint32_t shards, Locate locate)
      : trace_(trace), shards_(shards), locate_(std::move(locate)) {}
  ~RequestAudit();
  RequestAudit(const RequestAudit&) = delete;
  RequestAudit& operator=(const RequestAudit&) = delete;

  // The table lives as long as this object.
  const muster_group_protocol_v1* wrap(std::size_t host, const host::Protocol& protocol);
  void accepted(std::size_t host, muster_request& request, Network::Executed executed);
  void sent_to_peer(std::size_t host, host::Bytes message);
  // Requires that nothing is in flight. The shards must have heard of the end of exactly those
  // connections that have ended.
  void check_connections(const Network& network) const;

 private:
  struct Wrapped {
    RequestAudit* audit;
    std::size_t host;
    const muster_group_protocol_v1* real;
    muster_group_protocol_v1 table;
  };
  // One protocol's part of a loaded shard.
  struct Opened {
    const Wrapped* protocol = nullptr;
    std::uint32_t shard = 0;
    std::map<std::uint64_t, ConnectionId> clients = {};  // by the id that the protocol saw
    std::set<ConnectionId> gone = {};
  };
  struct Request {
    std::size_t host = 0;
    ConnectionId connection = 0;
    std::string principal;
    std::string context;
    std::uint32_t parts = 1;
    Network::Executed executed;
    std::uint32_t forwards = 0;
    // By shard: the host, and the id that it gave the request.
    std::map<std::uint32_t, std::pair<std::size_t, std::uint64_t>> decided = {};
  };

  // The callbacks get only the plugin's own pointers, so these find the rest.
  static std::map<const void*, const Wrapped*>& instances();
  static std::map<const void*, Opened>& opened();

  void deciding(Opened& by, const muster_request& request);
  void check_order(std::size_t number, const Opened& by, bool is_deposed);

  Trace& trace_;
  std::uint32_t shards_;
  Locate locate_;
  std::deque<Wrapped> wrapped_;
  std::deque<Request> requests_;
  // The last request that was decided, by connection, shard and host.
  std::map<std::tuple<ConnectionId, std::uint32_t, std::size_t>, std::size_t> last_decided_;
};

}  // namespace muster::simulation
