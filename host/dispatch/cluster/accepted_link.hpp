// A link that another host has dialled: its requests go to this host's shards, and its clients get
// connection ids of this host.
//
// Threads: every member but `deliver` requires the router's mutex.
#pragma once

#include "dispatch/cluster/link.hpp"
#include "dispatch/cluster/routes.hpp"

#include <expected>
#include <map>

namespace muster::host {

class AcceptedLink final : public Link,
                           public AnswerSink,
                           public std::enable_shared_from_this<AcceptedLink> {
 public:
  // Is told of a link's life, under the mutex. It ends or discards its links before it is
  // destroyed.
  class Owner {
   public:
    virtual ~Owner() = default;
    virtual void link_accepted(RouterLock& lock, AcceptedLink& link) = 0;
    virtual void link_refused(const std::string& message) = 0;
  };

  AcceptedLink(std::shared_ptr<RouterContext> context, std::shared_ptr<PeerLink> transport,
               Routes& routes, Owner& owner);

  // From the hello.
  [[nodiscard]] const std::string& peer_id() const { return peer_id_; }
  [[nodiscard]] LinkLane lane() const { return lane_; }
  [[nodiscard]] std::size_t client_count() const { return clients_.size(); }

  // [any] Sends the response to the request whose number is `slot`.
  void deliver(std::uint64_t slot, Answer answer) override;

 private:
  class RemoteSource;
  struct Client {
    std::uint64_t id = 0;  // on this host
    std::vector<Shard*> shards;
    std::shared_ptr<RemoteSource> source;  // if its principal is a handle
  };

  void on_hello(const LinkHello& hello) override;
  [[nodiscard]] std::expected<void, std::string> check_ids(const LinkHello& hello) const override;
  void on_up(RouterLock& lock) override { owner_.link_accepted(lock, *this); }
  void on_message(RouterLock& lock, LinkMessage& message) override;
  void on_end(RouterLock& lock, const LinkEnd& how) override;

  void take_request(RouterLock& lock, LinkRequest& message);
  // Returns the client's id on this host.
  std::uint64_t note_use(const muster_request& request, Shard& shard);
  void remove_client(RouterLock& lock, Client client, ClosedBy closed_by);

  Routes& routes_;
  Owner& owner_;
  std::string peer_id_;
  LinkLane lane_ = LinkLane::groups;
  std::map<std::uint64_t, Client> clients_;  // by the other host's connection id
};

}  // namespace muster::host
