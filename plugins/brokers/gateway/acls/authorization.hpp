// How the gateway learns what a client may do: from a copy of the upstream's ACLs, or by asking the
// upstream on the client's own connection. upstream.authorization chooses the way.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <muster/sdk/broker.hpp>

#include "acls/upstream_acls.hpp"
#include "relay/relay.hpp"
#include "service/service_client.hpp"
#include "settings.hpp"

namespace muster::gateway {

// Any thread may call any function, unless it says otherwise.
class Authorization {
 public:
  // `upstream` and `relay` must outlive the result.
  [[nodiscard]] static std::unique_ptr<Authorization> create(const sdk::Host& host,
                                                             const AclSettings& acl_settings,
                                                             const Settings& settings,
                                                             ServiceClient& upstream, Relay& relay);
  virtual ~Authorization() = default;

  // Blocks, and returns the reasons to refuse the start. Call it at most once, before `start`.
  [[nodiscard]] virtual std::vector<std::string> check() = 0;
  virtual void start() = 0;
  // Call it on the service thread with each new topology.
  virtual void update(const client::Topology& topology) = 0;
  // Reports the response to a relayed CreateAcls or DeleteAcls request.
  virtual void acls_changed() = 0;
  // Reports a relayed FindCoordinator request, on whose connection a right may be tried.
  virtual void saw_group_client(const sdk::Request& request) = 0;
  // Why this host's clients cannot be judged, or an empty string.
  [[nodiscard]] virtual std::string not_ready() const = 0;

  // Call it for each read of records for a client. False if a revoked right would go unnoticed.
  [[nodiscard]] virtual bool admits_read() = 0;
  // Whether this request, other than ApiVersions or SASL, may be relayed.
  [[nodiscard]] virtual bool admits(const sdk::Request& request) const = 0;
  // Whether `verdict` can judge a principal that has a name instead of a handle.
  [[nodiscard]] virtual bool judges_names() = 0;
  [[nodiscard]] virtual sdk::Verdict verdict(const sdk::Principal& who, sdk::Operation operation,
                                             sdk::Resource type, std::string_view name) const = 0;
  // Whether `ask` gives the verdicts that `verdict` leaves open. If not, it drops `out`.
  [[nodiscard]] virtual bool asks() const = 0;
  virtual void ask(const sdk::Request& client, std::span<const muster_question> questions,
                   bool is_refresh, sdk::VerdictSink out) = 0;
};

}  // namespace muster::gateway
