#include "request_audit.hpp"

#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/sdk/text.hpp>

#include <charconv>

namespace muster::simulation {
namespace {

constexpr std::string_view numbered_principal = "User:sim-request-";
constexpr std::size_t any_owner = SIZE_MAX;

// Requires that `text` starts with `numbered_principal`.
std::size_t request_number(std::string_view text) {
  std::size_t number = 0;
  std::from_chars(text.data() + numbered_principal.size(), text.data() + text.size(), number);
  return number;
}

std::string context_of(const muster_request& request) {
  std::string text = std::to_string(request.api_key) + " v" + std::to_string(request.version) +
                     " node " + std::to_string(request.node);
  for (const muster_str part : {request.client_id, request.client_host, request.listener}) {
    (text += ' ') += host::from_abi(part);
  }
  return text;
}

}  // namespace

std::map<const void*, const RequestAudit::Wrapped*>& RequestAudit::instances() {
  static std::map<const void*, const Wrapped*> all;
  return all;
}

std::map<const void*, RequestAudit::Opened>& RequestAudit::opened() {
  static std::map<const void*, Opened> all;
  return all;
}

RequestAudit::~RequestAudit() {
  std::erase_if(instances(), [this](const auto& one) { return one.second->audit == this; });
}

const muster_group_protocol_v1* RequestAudit::wrap(std::size_t host,
                                                   const host::Protocol& protocol) {
  Wrapped& wrapped = wrapped_.emplace_back(Wrapped{this, host, protocol.table, *protocol.table});
  instances()[protocol.self] = &wrapped;
  muster_group_protocol_v1& table = wrapped.table;
  table.shard_open = [](void* self, const muster_shard* shard, const muster_error_sink* error) {
    const Wrapped* const its = instances().at(self);
    void* const object = its->real->shard_open(self, shard, error);
    opened()[object] = {its, shard->shard};
    return object;
  };
  table.shard_close = [](void* object) {
    opened().extract(object).mapped().protocol->real->shard_close(object);
  };
  table.decide = [](void* object, const muster_request* request, const muster_decision* decision,
                    const muster_error_sink* error) {
    Opened& by = opened().at(object);
    if (request->connection != 0) by.protocol->audit->deciding(by, *request);
    return by.protocol->real->decide(object, request, decision, error);
  };
  table.on_disconnect = [](void* object, std::uint64_t connection, const muster_decision* decision,
                           const muster_error_sink* error) -> muster_code {
    Opened& by = opened().at(object);
    if (const auto client = by.clients.extract(connection)) {
      by.gone.insert(client.mapped());
      if (connection != client.mapped())
        by.protocol->audit->trace_.count("a remote client is gone");
    }
    const auto real = by.protocol->real->on_disconnect;
    return real != nullptr ? real(object, connection, decision, error) : muster_code{MUSTER_OK};
  };
  return &table;
}

void RequestAudit::accepted(std::size_t host, muster_request& request, Network::Executed executed) {
  const Request& kept = requests_.emplace_back(
      Request{.host = host,
              .connection = request.connection,
              .principal = std::string(numbered_principal) + std::to_string(requests_.size()) + ";",
              .context = context_of(request),
              .parts = request.api_key == protocol::ListGroupsRequest::api_key ? shards_ : 1,
              .executed = std::move(executed)});
  request.principal = host::to_abi(std::string_view(kept.principal));
}

void RequestAudit::sent_to_peer(std::size_t host, host::Bytes message) {
  const std::string_view bytes(reinterpret_cast<const char*>(message.data()), message.size());
  const std::size_t at = bytes.find(numbered_principal);
  if (at == std::string_view::npos) return;
  // A steering response names who gave an order, as "PRINCIPAL at HOST".
  if (bytes.substr(bytes.find(';', at)).starts_with("; at ")) return;
  Request& request = requests_.at(request_number(bytes.substr(at)));
  if (request.host != host) trace_.violated("a request takes a second hop: " + request.context);
  if (++request.forwards > request.parts) {
    trace_.violated("a request is forwarded twice: " + request.context);
  }
}

void RequestAudit::deciding(Opened& by, const muster_request& request) {
  const std::string_view principal = host::from_abi(request.principal);
  if (!principal.starts_with(numbered_principal)) {
    return trace_.violated("a request has lost its principal: " + context_of(request));
  }
  const std::size_t number = request_number(principal);
  Request& known = requests_.at(number);
  if (by.clients.try_emplace(request.connection, known.connection).first->second !=
      known.connection) {
    trace_.violated("two clients have the same connection id in one shard");
  }
  const std::pair place(by.protocol->host, request.id);
  const auto [first, is_first] = known.decided.try_emplace(by.shard, place);
  // A protocol that hands a request on causes another call with the same id.
  if (!is_first && first->second == place) return;
  if (!is_first) return trace_.violated("a request is decided twice: " + known.context);
  if (context_of(request) != known.context) {
    trace_.violated("request " + known.context + " arrives as " + context_of(request));
  }
  const bool is_remote = by.protocol->host != known.host;
  if (is_remote && known.forwards == 0) trace_.violated("a request was not seen on a link");
  const Execution execution = locate_(by.protocol->host, by.shard);
  trace_.count(is_remote ? "decided on another host" : "decided on the client's host");
  if (execution.deposed_at_ms) trace_.count("decided by a deposed owner");
  check_order(number, by, execution.deposed_at_ms.has_value());
  known.executed(execution);
}

// The order holds on each host. Across owners it is only counted, because a request can wait at one
// host while another decides a later one (docs/decisions/forwarding.md).
void RequestAudit::check_order(std::size_t number, const Opened& by, bool is_deposed) {
  const Request& request = requests_[number];
  for (const std::size_t host : {by.protocol->host, any_owner}) {
    if (host == any_owner && is_deposed) continue;
    std::size_t& last = last_decided_[{request.connection, by.shard, host}];
    if (number < last && host == any_owner) {
      trace_.count("overtaken on another host");
    } else if (number < last) {
      trace_.violated(
          sdk::text("request ", request.context, " is overtaken by ", requests_[last].context));
    }
    last = number;
  }
}

void RequestAudit::check_connections(const Network& network) const {
  for (const auto& [object, one] : opened()) {
    if (one.protocol->audit != this) continue;
    for (const ConnectionId connection : one.gone) {
      if (network.is_open(connection)) trace_.violated("a shard takes a connected client for gone");
    }
    for (const auto& [seen_as, connection] : one.clients) {
      if (!network.is_open(connection))
        trace_.violated("a shard has not heard that a client is gone");
    }
  }
}

}  // namespace muster::simulation
