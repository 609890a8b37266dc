// The gateway's copy of the upstream's ACLs, which decides the requests that Muster serves itself.
//
// The copy is renewed every second. It is usable only while the upstream's configs show that its
// brokers would reach the same verdicts, and for 60 seconds after the last renewal. An upstream
// without an authorizer allows everything, and that does not expire.
#pragma once

#include <atomic>
#include <cstdint>
#include <limits>
#include <set>
#include <shared_mutex>
#include <string>
#include <vector>

#include <acls/authorizer.hpp>

#include "acls/survey.hpp"

namespace muster::gateway {

// The gateway declares these three, acls::super_users_option and acls::allow_everyone_option.
inline constexpr sdk::DeclaredOption authorization_option =
    sdk::string_option("upstream.authorization")
        .one_of("ask,acls")
        .doc(
            "Whether Muster asks the upstream for each verdict, or decides with a copy of its "
            "ACLs. The default is ask, or acls if super.users, allow.everyone.if.no.acl.found or "
            "an upstream.acls option differs from its default.")
        .since("0.1.0");
inline constexpr sdk::DeclaredOption verify_configs_option =
    sdk::bool_option("upstream.acls.verify.configs")
        .by_default("true")
        .doc("Refuses an upstream whose authorizer or principal builder Muster cannot reproduce.")
        .since("0.1.0");
inline constexpr sdk::DeclaredOption allow_hosts_option =
    sdk::bool_option("upstream.acls.allow.hosts")
        .by_default("false")
        .doc("Accepts ACLs that name a host, although the upstream sees only Muster's address.")
        .since("0.1.0");

struct AclSettings {
  acls::Policy policy;
  bool verify_configs = true;
  bool allow_hosts = false;
  bool asks = false;  // The copy then decides only what a host that does not ask forwards.

  // Throws sdk::Failure if super.users is malformed.
  [[nodiscard]] static AclSettings read(const sdk::Options& options);
};

[[nodiscard]] inline bool names_host(const acls::Binding& binding) {
  return binding.host != acls::wildcard;
}
[[nodiscard]] std::string host_acl_problem(const acls::Binding& binding,
                                           const AclSettings& settings);

// Whichever of the copy and the AuthorizerWatch judges this host's own clients sets these two.
[[nodiscard]] sdk::Metric acls_ready_gauge(const sdk::Host& host);
[[nodiscard]] sdk::Metric refused_principals_gauge(const sdk::Host& host);

// Any thread may call any function.
class UpstreamAcls {
 public:
  UpstreamAcls(const sdk::Host& host, AclSettings settings, Upstream& upstream);

  // Takes the first copy, and blocks until the upstream has responded or the calls have failed.
  // Returns the reasons to refuse the start, or to fail `muster check`. An unreachable upstream is
  // no reason: the same checks then run before the first copy is used. Call it at most once, before
  // `start` and never on the service thread.
  [[nodiscard]] std::vector<std::string> check();
  // What `check` could not compare, or an empty string. Call it before `start`.
  [[nodiscard]] const std::string& doubt() const { return doubt_; }
  // A right to try on clients' connections, while the upstream may deny what Muster allows to all.
  [[nodiscard]] std::optional<probes::Question> doubted_right() const;
  // Reports that the upstream has denied it. The copy is unusable for as long as no ACL explains
  // that.
  void was_denied(probes::Question right);
  // Starts the renewals, unless they are running.
  void start();
  // Reports the response to a relayed CreateAcls or DeleteAcls request.
  void changed();

  // For the broker's `acls_ready` and `acls_allow`.
  [[nodiscard]] bool ready() const;
  [[nodiscard]] bool allows(const sdk::Principal& who, sdk::Operation operation, sdk::Resource type,
                            std::string_view name) const;
  // Whether the copy is usable, its latest renewal has succeeded, and the next is not overdue.
  [[nodiscard]] bool is_current() const;
  // Whether a request of this principal, other than ApiVersions or SASL, may be relayed. False
  // before the upstream's ACLs are known, and while an ACL that names a host applies to it.
  [[nodiscard]] bool admits(std::string_view principal) const;

 private:
  using Principals = std::set<std::string, std::less<>>;
  static constexpr std::int64_t never = std::numeric_limits<std::int64_t>::min();

  // A gauge that is set instead of added to.
  struct Level {
    sdk::Metric metric;
    double value = 0;
    void set(double to);
  };

  [[nodiscard]] std::int64_t now_ms() const { return host_.monotonic_us() / 1000; }
  [[nodiscard]] bool is_refused(std::string_view principal) const;

  // These run on the service thread.
  void tick();
  void renew();
  void send_survey(SurveyDone done);
  void apply(Survey survey, std::int64_t asked_ms);
  void adopt(std::vector<acls::Binding> bindings);
  void report(const std::string& trouble);
  void publish();

  sdk::Host host_;
  Upstream& upstream_;
  const AclSettings settings_;
  acls::Authorizer authorizer_;

  std::atomic<bool> unsecured_ = false;  // The upstream has no authorizer.
  std::atomic<bool> known_ = false;      // The upstream has told its ACLs, or that it has none.
  std::atomic<std::int64_t> usable_until_ms_ = never;
  std::atomic<std::int64_t> current_until_ms_ = never;
  std::atomic<bool> started_ = false;
  std::atomic<bool> change_pending_ = false;
  std::atomic<bool> refuses_some_ = false;
  mutable std::shared_mutex mutex_;  // Guards the next two.
  Principals refused_;
  std::optional<probes::Question> doubted_right_;

  // Only the service thread uses the rest.
  bool in_flight_ = false;
  std::int64_t next_renewal_ms_ = never;
  std::int64_t copied_ms_ = never;
  std::int64_t verify_at_ms_ = never;
  std::int64_t eager_until_ms_ = never;
  bool verified_ = false;
  std::string trouble_;  // As last logged.
  std::string doubt_;
  std::string logged_doubt_;
  std::optional<probes::Question> denied_right_;
  sdk::Metric failures_;
  Level ready_level_, count_level_, age_level_, refused_level_;
};

}  // namespace muster::gateway
