#include "dispatch/cluster/accepted_link.hpp"

#include "dispatch/group_selection.hpp"

#include "dispatch/dispatcher.hpp"

#include <muster/protocol/routed_group.hpp>

#include <algorithm>

namespace muster::host {

// Asks the client's own host.
class AcceptedLink::RemoteSource final : public VerdictSource {
 public:
  RemoteSource(std::weak_ptr<AcceptedLink> link, const muster_request& request)
      : link_(std::move(link)),
        connection_(request.connection),
        handle_(from_abi(request.principal)) {}

  void ask(std::vector<Question> questions, bool is_refresh, VerdictsDone done) override {
    {
      const std::lock_guard lock(mutex_);
      done_ = std::move(done);
    }
    const auto link = link_.lock();
    if (link) link->send(LinkAsk{connection_, handle_, is_refresh, std::move(questions)});
  }
  void take(const LinkVerdicts& given) {
    std::unique_lock lock(mutex_);
    VerdictsDone done = std::exchange(done_, nullptr);
    lock.unlock();
    if (done) done({given.verdicts.begin(), given.verdicts.end()}, given.lifetime_ms);
  }

 private:
  const std::weak_ptr<AcceptedLink> link_;
  const std::uint64_t connection_;  // on its own host
  const std::string handle_;
  std::mutex mutex_;  // guards `done_`
  VerdictsDone done_;
};

AcceptedLink::AcceptedLink(std::shared_ptr<RouterContext> context,
                           std::shared_ptr<PeerLink> transport, Routes& routes, Owner& owner)
    : Link(std::move(context)), routes_(routes), owner_(owner) {
  attach(std::move(transport));
}

void AcceptedLink::on_hello(const LinkHello& hello) {
  peer_id_ = hello.from;
  lane_ = hello.lane;
  send_hello(hello.from, hello.lane);
}

// The dialling host need not be in the table: it may have received a newer one.
std::expected<void, std::string> AcceptedLink::check_ids(const LinkHello& hello) const {
  if (hello.to == parts().id) return {};
  return std::unexpected("it expects host " + quoted_name(hello.to) +
                         " at this address, but this host is " + quoted_name(parts().id));
}

void AcceptedLink::on_message(RouterLock& lock, LinkMessage& message) {
  if (auto* request = std::get_if<LinkRequest>(&message)) {
    take_request(lock, *request);
  } else if (const auto* gone = std::get_if<LinkClientGone>(&message)) {
    if (auto entry = clients_.extract(gone->connection)) {
      remove_client(lock, std::move(entry.mapped()), gone->closed_by);
    }
  } else if (const auto* release = std::get_if<LinkRelease>(&message)) {
    const auto client = clients_.find(release->connection);
    if (client == clients_.end()) return;
    lock.afterwards([id = client->second.id, shards = client->second.shards] {
      for (Shard* shard : shards) shard->release_heartbeat(id);
    });
  } else if (const auto* reload = std::get_if<LinkReload>(&message)) {
    if (!parts().reload)
      return send(LinkResponse{reload->number, LinkResponse::Kind::unsupported, {}});
    ++context().owed;
    lock.afterwards([link = shared_from_this(), reload] {
      link->parts().reload(reload->body, {link, reload->number});
    });
  } else if (auto* reach = std::get_if<Reach>(&message)) {
    context().reaches[peer_id_] = {std::move(*reach)};
  } else if (const auto* given = std::get_if<LinkVerdicts>(&message)) {
    const auto client = clients_.find(given->connection);
    if (client == clients_.end() || !client->second.source) return;
    lock.afterwards([source = client->second.source, given] { source->take(*given); });
  }
}

void AcceptedLink::on_end(RouterLock& lock, const LinkEnd& how) {
  // The dialling host logs the end of a link that worked.
  if (!was_greeted()) {
    const std::string from = peer_id_.empty() ? "a connection to the peer listener"
                                              : "a link from host " + quoted_name(peer_id_);
    owner_.link_refused("closed " + from + ": " + how.why);
  }
  for (auto& [remote_id, client] : std::exchange(clients_, {})) {
    remove_client(lock, std::move(client), ClosedBy::host);
  }
}

void AcceptedLink::take_request(RouterLock& lock, LinkRequest& message) {
  const Dispatcher& dispatcher = *parts().dispatcher;
  muster_request& request = message.request;
  ++context().counters.received;
  const ApiEntry* const api = dispatcher.apis().find(request.api_key);
  if (api == nullptr || api->protocols == nullptr || api->space->context().name != message.space ||
      message.shard >= api->space->size() || request.version < api->protocols->claim.min ||
      request.version > api->protocols->claim.max) {
    return send(LinkResponse{message.number, LinkResponse::Kind::unsupported, {}});
  }
  // The other host has a pattern that this one lacks.
  if (message.timing.can_relay && dispatcher.selection() != nullptr &&
      !dispatcher.selection()->is_opted_in(
          protocol::routed_group(request.api_key, from_abi(request.key)))) {
    return send(LinkResponse{message.number, LinkResponse::Kind::relay, {}});
  }
  ShardRoute& route = routes_.at(*api->space, message.shard);
  request.id = dispatcher.next_request_id();
  if (request.connection != 0) request.connection = note_use(request, route.shard());
  ++context().owed;
  RoutedRequest routed{&route,
                       api->protocols,
                       {&request, nullptr, {shared_from_this(), message.number, message.timing}}};
  if (!dispatcher.can_authorize(request)) {
    return refuse_routed(lock, std::move(routed), Error::coordinator_not_available,
                         Dispatcher::no_acls);
  }
  if (is_full()) {
    return refuse_routed(lock, std::move(routed), Error::coordinator_not_available,
                         "too many responses are waiting to be sent between the hosts");
  }
  routes_.submit(lock, route, std::move(routed), message.generation);
  if (request.connection == 0) return;
  // Another thread may end the link, and tell the shard so, before the shard gets the request.
  lock.afterwards([this, &route, connection = request.connection] {
    if (has_ended()) route.shard().disconnected(connection);
  });
}

std::uint64_t AcceptedLink::note_use(const muster_request& request, Shard& shard) {
  const std::uint64_t remote_id = request.connection;
  Client& client = clients_[remote_id];
  if (client.id == 0) {
    client.id = parts().next_connection_id();
    routes_.clients.emplace(client.id, RoutedClient{lane_, this, remote_id});
    Verdicts* const verdicts = parts().dispatcher->verdicts();
    if (verdicts != nullptr && is_handle(from_abi(request.principal))) {
      client.source = std::make_shared<RemoteSource>(weak_from_this(), request);
      verdicts->open(request, client.source);
    }
  }
  if (std::ranges::find(client.shards, &shard) == client.shards.end()) {
    client.shards.push_back(&shard);
  }
  return client.id;
}

void AcceptedLink::remove_client(RouterLock& lock, Client client, ClosedBy closed_by) {
  routes_.clients.erase(client.id);
  lock.afterwards([gone = std::move(client), closed_by] {
    for (Shard* shard : gone.shards) shard->disconnected(gone.id, closed_by);
  });
}

void AcceptedLink::deliver(std::uint64_t slot, Answer answer) {
  constexpr std::size_t overrun_factor = 4;
  if (!has_ended() && unsent_bytes() / overrun_factor >= parts().limits.unsent_bytes) {
    RouterLock lock(context());
    parts().observer->log(MUSTER_LOG_WARN, "closed the link from host " + quoted_name(peer_id_) +
                                               ", which has not read " +
                                               std::to_string(unsent_bytes()) + " bytes");
    end(lock, {});
  }
  if (!has_ended()) transport().send(encode_link_response(slot, answer));
  --context().owed;
}

}  // namespace muster::host
