#include "relay/relay.hpp"

#include "relay/link.hpp"

#include <unordered_map>
#include <utility>

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>

namespace muster::gateway {
namespace {

// Muster keeps the state of share groups itself, so the upstream's share coordinator has no part.
std::optional<protocol::Buffer> refused_coordinator_lookup(const sdk::Request& request) {
  using Lookup = protocol::FindCoordinatorRequest;
  constexpr std::int8_t share_key_type = 2;
  if (request.api_key() != Lookup::api_key) return std::nullopt;
  const auto lookup = protocol::decode<Lookup>(request.body(), request.version());
  if (!lookup || lookup->key_type != share_key_type) return std::nullopt;
  const std::int16_t error = std::to_underlying(protocol::Error::invalid_request);
  const std::string_view why = "The gateway does not offer a share coordinator.";
  protocol::FindCoordinatorResponse response{0, error, why, -1, {}, -1};
  for (const std::string_view key : lookup->coordinator_keys) {
    response.coordinators.push_back({key, -1, {}, -1, error, why});
  }
  return encode_message(response, request.version());
}

}  // namespace

struct Relay::State {
  State(const sdk::Host& host, Upstream& upstream, std::function<void()> acls_changed,
        Login::Accepts logins)
      : context{host,
                sdk::Io(host),
                upstream,
                Responder(host, upstream, std::move(acls_changed)),
                host.gauge("muster_gateway_relayed_connections",
                           "Open upstream connections that belong to a client"),
                std::bind_front(&State::forget, this),
                logins,
                host.counter("muster_gateway_probes_total",
                             "Requests that asked the upstream for a client's rights"),
                host.counter("muster_gateway_unknown_verdicts_total",
                             "Rights that the response to a probe neither granted nor denied")} {}

  std::shared_ptr<Link> link_of(const sdk::Request& request) {
    const std::lock_guard lock(mutex);
    const auto found = links.find(request.connection());
    if (found != links.end()) return found->second;
    return links[request.connection()] = std::make_shared<Link>(context, request);
  }

  // The caller holds a reference, so the link is not destroyed under the lock.
  void forget(std::uint64_t connection, const Link& link) {
    const std::lock_guard lock(mutex);
    const auto found = links.find(connection);
    if (found != links.end() && found->second.get() == &link) links.erase(found);
  }

  LinkContext context;
  std::mutex mutex;  // guards `links`
  std::unordered_map<std::uint64_t, std::shared_ptr<Link>> links;
};

Relay::Relay(const sdk::Host& host, Upstream& upstream, std::function<void()> acls_changed,
             Login::Accepts logins)
    : state_(std::make_unique<State>(host, upstream, std::move(acls_changed), logins)) {}

Relay::~Relay() = default;

void Relay::handle(const sdk::Request& request, sdk::Answer answer) {
  if (!can_relay(request.api_key())) return answer.close();
  if (const auto refusal = refused_coordinator_lookup(request)) return answer.body(*refusal);
  state_->link_of(request)->handle(request, std::move(answer));
}

void Relay::ask(const sdk::Request& client, probes::Inquiry inquiry) {
  if (inquiry.plan.probes().empty()) return inquiry.done(inquiry.plan.verdicts());
  inquiry.client_id = sdk::to_nullable_view(client.table()->client_id);
  state_->link_of(client)->ask(std::move(inquiry));
}

void Relay::gone(std::uint64_t connection) {
  std::unique_lock lock(state_->mutex);
  const auto found = state_->links.find(connection);
  if (found == state_->links.end()) return;
  const std::shared_ptr<Link> link = found->second;
  lock.unlock();
  link->client_gone();
}

void Relay::respond(const Response& response, sdk::Answer answer) {
  state_->context.responder.respond(response, std::move(answer));
}

}  // namespace muster::gateway
