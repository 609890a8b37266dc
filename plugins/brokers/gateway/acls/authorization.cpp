#include "acls/authorization.hpp"

#include <ranges>
#include <utility>

#include "acls/authorizer_watch.hpp"

namespace muster::gateway {
namespace {

// A group gets no partitions of a topic that is hidden from the service principal, and no call
// fails.
void granted_to_client(ServiceClient& upstream, sdk::Resource type, std::string_view name) {
  if (type != sdk::Resource::topic) return;
  const auto topology = upstream.routes().topology();
  if (!topology || topology->find(name) != nullptr) return;
  upstream.rights().needed({sdk::Operation::read, type, std::string(name)});
}

class AuthorizationByCopy final : public Authorization {
 public:
  AuthorizationByCopy(const sdk::Host& host, const AclSettings& settings, ServiceClient& upstream,
                      Relay& relay)
      : upstream_(upstream), relay_(relay), acls_(host, settings, upstream) {}

  std::vector<std::string> check() override { return acls_.check(); }
  void start() override { acls_.start(); }
  void update(const client::Topology& /*topology*/) override {}
  void acls_changed() override { acls_.changed(); }

  void saw_group_client(const sdk::Request& request) override {
    const auto right = acls_.doubted_right();
    if (!right) return;
    auto report = [this, tried = *right](std::span<const sdk::Verdict> verdicts) {
      if (verdicts.front() == sdk::Verdict::denied) acls_.was_denied(tried);
    };
    relay_.ask(request, {probes::Plan({*right}), std::move(report)});
  }

  std::string not_ready() const override {
    return acls_.ready() ? "" : "there is no usable copy of the upstream's ACLs; see the log";
  }

  bool admits_read() override { return acls_.is_current(); }

  bool admits(const sdk::Request& request) const override {
    return acls_.admits(request.principal());
  }

  bool judges_names() override {
    acls_.start();
    return acls_.ready();
  }

  sdk::Verdict verdict(const sdk::Principal& who, sdk::Operation operation, sdk::Resource type,
                       std::string_view name) const override {
    if (!sdk::is_handle(who.name)) {
      if (!acls_.allows(who, operation, type, name)) return sdk::Verdict::denied;
      granted_to_client(upstream_, type, name);
      return sdk::Verdict::allowed;
    }
    // The probe for CREATE on a topic covers that right, and Kafka would log this denial.
    const bool creates = type == sdk::Resource::cluster && operation == sdk::Operation::create;
    return creates ? sdk::Verdict::denied : sdk::Verdict::ask;
  }

  bool asks() const override { return false; }
  void ask(const sdk::Request& /*client*/, std::span<const muster_question> /*questions*/,
           bool /*is_refresh*/, sdk::VerdictSink /*out*/) override {}

 private:
  ServiceClient& upstream_;
  Relay& relay_;
  UpstreamAcls acls_;
};

class AuthorizationByAsking final : public Authorization {
 public:
  AuthorizationByAsking(const sdk::Host& host, const AclSettings& settings,
                        std::chrono::milliseconds lifetime, ServiceClient& upstream, Relay& relay)
      : upstream_(upstream),
        relay_(relay),
        lifetime_ms_(static_cast<std::uint32_t>(lifetime.count())),
        copy_(host, settings, upstream, relay),
        authorizer_(host, settings, lifetime, upstream) {}

  std::vector<std::string> check() override { return authorizer_.check(); }
  void start() override { authorizer_.start(); }

  void update(const client::Topology& topology) override {
    const auto nodes = std::views::keys(topology.brokers);
    authorizer_.update({nodes.begin(), nodes.end()});
  }

  void acls_changed() override {
    copy_.acls_changed();
    authorizer_.changed();
  }

  void saw_group_client(const sdk::Request& request) override { copy_.saw_group_client(request); }

  std::string not_ready() const override { return authorizer_.not_ready(); }

  // The host lets each verdict expire.
  bool admits_read() override {
    authorizer_.saw_read();
    return true;
  }

  bool admits(const sdk::Request& request) const override {
    const bool has_handle = sdk::is_handle(request.principal());
    return authorizer_.ready() &&
           authorizer_.admits(has_handle ? request.claimed_principal() : request.principal());
  }

  bool judges_names() override { return copy_.judges_names() || authorizer_.allows_all(); }

  sdk::Verdict verdict(const sdk::Principal& who, sdk::Operation operation, sdk::Resource type,
                       std::string_view name) const override {
    if (authorizer_.allows_all()) return sdk::Verdict::allowed;
    return copy_.verdict(who, operation, type, name);
  }

  bool asks() const override { return true; }

  void ask(const sdk::Request& client, std::span<const muster_question> questions, bool is_refresh,
           sdk::VerdictSink out) override {
    if (!authorizer_.ready()) return;
    if (!admits(client)) {
      return out.give(std::vector(questions.size(), sdk::Verdict::denied), lifetime_ms_);
    }
    std::vector<probes::Question> asked;
    asked.reserve(questions.size());
    for (const auto& [operation, type, name] : questions) {
      asked.push_back(
          {sdk::Operation{operation}, sdk::Resource{type}, std::string(sdk::to_view(name))});
    }
    const auto topology = upstream_.routes().topology();
    const probes::Facts facts{authorizer_.has_group_configs(), [&](std::string_view topic) {
                                return topology && topology->find(topic) != nullptr;
                              }};
    auto give = [this, asked,
                 sink = std::move(out)](std::span<const sdk::Verdict> verdicts) mutable {
      sink.give(verdicts, lifetime_ms_);
      for (std::size_t at = 0; at < verdicts.size(); ++at) {
        if (verdicts[at] != sdk::Verdict::allowed) continue;
        granted_to_client(upstream_, asked[at].type, asked[at].name);
      }
    };
    relay_.ask(client, {probes::Plan(std::move(asked), facts), std::move(give), is_refresh});
  }

 private:
  ServiceClient& upstream_;
  Relay& relay_;
  const std::uint32_t lifetime_ms_;
  // A host with upstream.authorization=acls forwards principals by name, as happens while that
  // option is changed one host at a time. Its first request starts the copying.
  AuthorizationByCopy copy_;
  AuthorizerWatch authorizer_;
};

}  // namespace

std::unique_ptr<Authorization> Authorization::create(const sdk::Host& host,
                                                     const AclSettings& acl_settings,
                                                     const Settings& settings,
                                                     ServiceClient& upstream, Relay& relay) {
  if (!acl_settings.asks) {
    return std::make_unique<AuthorizationByCopy>(host, acl_settings, upstream, relay);
  }
  return std::make_unique<AuthorizationByAsking>(host, acl_settings, settings.verdict_lifetime,
                                                 upstream, relay);
}

}  // namespace muster::gateway
