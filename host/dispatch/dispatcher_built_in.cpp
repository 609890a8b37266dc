// Dispatcher: the APIs that the host serves itself, alone or together with the broker.
#include "dispatch/dispatcher.hpp"

#include "dispatch/api_versions.hpp"
#include "dispatch/find_coordinator.hpp"
#include "dispatch/old_commit.hpp"
#include "dispatch/own_protocol.hpp"
#include "dispatch/sasl.hpp"
#include "runtime/call_reply.hpp"
#include "runtime/permissions.hpp"

#include <muster/protocol/messages/describe_hosts_request.hpp>
#include <muster/protocol/messages/describe_hosts_response.hpp>
#include <muster/protocol/messages/reload_request.hpp>

namespace muster::host {

std::expected<void, std::string> Dispatcher::finish() {
  constexpr std::pair<BuiltIn, muster_api_claim> own[] = {
      {BuiltIn::api_versions, ApiVersions::claim},
      {BuiltIn::find_coordinator, FindCoordinator::claim},
      {BuiltIn::sasl, Sasl::handshake_claim},
      {BuiltIn::sasl, Sasl::authenticate_claim},
  };
  for (const auto& [built_in, claim] : own) {
    if (auto why = apis_.add_built_in(built_in, claim); !why.empty()) return std::unexpected(why);
  }
  if (reload_) {
    constexpr muster_api_claim claim = own_claim<protocol::ReloadRequest>(MUSTER_SCOPE_BROKER);
    if (auto why = apis_.add_built_in(BuiltIn::reload, claim); !why.empty())
      return std::unexpected(why);
  }
  if (describe_hosts_) {
    constexpr muster_api_claim claim =
        own_claim<protocol::DescribeHostsRequest>(MUSTER_SCOPE_BROKER);
    if (auto why = apis_.add_built_in(BuiltIn::describe_hosts, claim); !why.empty())
      return std::unexpected(why);
  }
  if (parts_.broker.table == nullptr) return {};
  if (auto why = apis_.add_broker(parts_.broker); !why.empty()) return std::unexpected(why);
  return {};
}

void Dispatcher::serve_built_in(const ApiEntry& api, const muster_request& request, ReplyTo to) {
  switch (api.built_in) {
    case BuiltIn::api_versions:
      if (api.broker != nullptr && request.version >= api.claim.min &&
          request.version <= api.claim.max) {
        return relay_api_versions(request, std::move(to));
      }
      return parts_.api_versions->answer(request, apis_, to);
    case BuiltIn::find_coordinator: return parts_.find_coordinator->answer(request, std::move(to));
    case BuiltIn::sasl:
      if (api.broker != nullptr && !is_from_host(request) &&
          sasl_listeners_.contains(from_abi(request.listener))) {
        return to_broker(request, std::move(to));
      }
      return Sasl::answer(request, to);
    case BuiltIn::reload: return reload_(request, std::move(to));
    case BuiltIn::describe_hosts: return describe_hosts(request, std::move(to));
    case BuiltIn::none: break;
  }
}

// Of the versions that protocols cannot read, only one concerns the state of a group.
void Dispatcher::serve_dropped(const muster_request& request, ReplyTo to, TouchedShards* touched) {
  if (!is_commit_in_version_1(request)) return to_broker(request, std::move(to));
  const std::optional<Buffer> body = commit_in_version_2(from_abi(request.body));
  if (!body) return to.deliver({AnswerKind::close, {}, {}});
  muster_request converted = request;
  converted.version = 2;
  converted.body = to_abi(Bytes(*body));
  dispatch(converted, std::move(to), touched);
}

void Dispatcher::describe_hosts(const muster_request& request, ReplyTo to) {
  if (!protocol::decode<protocol::DescribeHostsRequest>(from_abi(request.body), request.version)) {
    return to.deliver({AnswerKind::close, {}, {}});
  }
  auto then = [this, reply = std::move(to)](const muster_request& asked, std::uint8_t verdict) {
    if (verdict == MUSTER_ALLOWED) return describe_hosts_(asked, reply);
    protocol::DescribeHostsResponse refusal;
    if (verdict == MUSTER_DENIED) {
      refusal.error_code = code_of(Error::cluster_authorization_failed);
      refusal.error_message =
          "describing the hosts requires the DESCRIBE permission on the cluster";
    } else {
      refusal.error_code = code_of(Error::coordinator_not_available);
      refusal.error_message = is_handle(from_abi(asked.principal)) ? no_verdict : no_acls;
    }
    reply.body(encode_message(refusal, asked.version));
  };
  authorize(request, {{describe_operation, cluster_acl, std::string(cluster_name)}},
            std::move(then));
}

// The local socket gets the host's own versions while the upstream is down, so that an operator can
// still reload the host.
void Dispatcher::relay_api_versions(const muster_request& request, ReplyTo to) {
  const auto local = is_from_host(request) ? std::make_shared<StoredRequest>(request) : nullptr;
  auto done = [this, local, node = request.node, version = request.version,
               client = std::move(to)](OwnedAnswer answer) {
    answer.join();
    if (answer.kind == AnswerKind::body) {
      const bool relays_groups =
          selection_ != nullptr && !local && upstream_versions_.learn(node, answer.body, version);
      parts_.api_versions->merge(answer.body, version, apis_, client, relays_groups);
    } else if (local) {
      parts_.api_versions->answer(local->request(), apis_, client);
    } else {
      client.deliver({AnswerKind::close, {}, {}});
    }
  };
  to_broker(request, {std::make_shared<CallReply>(std::move(done)), 0});
}

}  // namespace muster::host
