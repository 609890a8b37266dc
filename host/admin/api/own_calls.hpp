// Makes Kafka clients of the host in this process, for the routes of the admin API.
//
// Threads: [any]. A call runs a shard's work on the thread that makes it, so the calls are made on
// threads of this class, which have normal priority. A handler's thread therefore never keeps a
// shard from its clients, and it returns in time even if a plugin hangs.
#pragma once

#include "admin/operations/client.hpp"
#include "runtime/ports.hpp"

#include <base/threads.hpp>

namespace muster::host {

class OwnCalls {
 public:
  // `versions` applies until the host has responded to ApiVersions. `caller` is used until `close`.
  OwnCalls(Caller& caller, Clock& clock, client::BrokerVersions versions,
           std::chrono::milliseconds timeout = std::chrono::seconds(10));
  ~OwnCalls() { close(); }

  // The client must not outlive this object.
  [[nodiscard]] Client client();
  // [control] Fails the calls in flight and all later ones.
  void close();

 private:
  struct Pending;
  struct Waiting;

  std::shared_ptr<Pending> start(client::Call call, protocol::Buffer body);
  client::Result<protocol::Buffer> exchange(client::Call call, protocol::Buffer body);
  client::BrokerVersions current_versions();
  void adopt_versions();

  Caller& caller_;
  Clock& clock_;
  const std::chrono::milliseconds timeout_;
  // It is shared with the replies, which can arrive after this object is gone.
  const std::shared_ptr<Waiting> waiting_;
  std::mutex versions_mutex_;  // guards the next three members, and is taken before Waiting's
  client::BrokerVersions versions_;
  std::shared_ptr<Pending> versions_call_;
  std::optional<std::int64_t> versions_asked_ms_;
  base::TaskQueue threads_;
};

}  // namespace muster::host
