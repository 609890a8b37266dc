#include "acls/upstream_acls.hpp"

#include <algorithm>
#include <future>
#include <mutex>

#include <base/ascii.hpp>

#include "upstream.hpp"

namespace muster::gateway {
namespace {

constexpr std::chrono::milliseconds acl_tick{250};
// A revoked right must end a share consumer's deliveries within 2 s.
constexpr std::int64_t acl_renewal_ms = 1'000;
constexpr std::int64_t acl_overdue_ms = 2'000;
constexpr std::int64_t acl_unsecured_renewal_ms = 5'000;
constexpr std::int64_t acl_lifetime_ms = 60'000;
constexpr std::int64_t acl_verification_ms = 60'000;
// The controller acknowledges a change before the brokers have applied it, so the copy is renewed
// at every tick for this long.
constexpr std::int64_t acl_propagation_ms = 1'000;
// During a rolling restart only some brokers have an authorizer. Their ACLs win for this long.
constexpr std::int64_t acl_removal_ms = 30'000;

}  // namespace

std::string host_acl_problem(const acls::Binding& binding, const AclSettings& settings) {
  return sdk::text("the upstream ACL '", binding.to_string(),
                   "' names a host, but the upstream sees only Muster's address; remove the ACL or "
                   "set upstream.acls.allow.hosts=true",
                   settings.asks ? " and upstream.authorization=ask" : "");
}

sdk::Metric acls_ready_gauge(const sdk::Host& host) {
  return host.gauge("muster_gateway_acls_ready",
                    "1 while Muster can authorize the requests that it serves");
}

sdk::Metric refused_principals_gauge(const sdk::Host& host) {
  return host.gauge("muster_gateway_acl_refused_principals",
                    "Principals that are refused because an ACL names a host");
}

AclSettings AclSettings::read(const sdk::Options& options) {
  const auto flag = [&](const muster_option& option) {
    return sdk::BoolOption(options, option.name)();
  };
  AclSettings settings{acls::Policy::read(options), flag(verify_configs_option),
                       flag(allow_hosts_option)};
  const bool configures_copy = !settings.policy.super_users.empty() ||
                               settings.policy.allow_if_no_acl || !settings.verify_configs ||
                               settings.allow_hosts;
  const std::string_view mode = sdk::StringOption(options, "upstream.authorization")();
  settings.asks = mode.empty() ? !configures_copy : base::same_ignoring_case(mode, "ask");
  return settings;
}

void UpstreamAcls::Level::set(double to) { metric.add(to - std::exchange(value, to)); }

UpstreamAcls::UpstreamAcls(const sdk::Host& host, AclSettings settings, Upstream& upstream)
    : host_(host),
      upstream_(upstream),
      settings_(std::move(settings)),
      authorizer_(settings_.policy),
      verified_(!settings_.verify_configs),
      failures_(host.counter("muster_gateway_acl_refresh_failures_total",
                             "Attempts to copy the upstream's ACLs that gave no usable copy")),
      ready_level_{settings_.asks ? sdk::Metric() : acls_ready_gauge(host)},
      count_level_{host.gauge("muster_gateway_acls", "ACLs in the copy of the upstream's ACLs")},
      age_level_{host.gauge("muster_gateway_acls_age_seconds",
                            "Age of the copy of the upstream's ACLs, or 0 without one")},
      refused_level_{settings_.asks ? sdk::Metric() : refused_principals_gauge(host)} {}

std::vector<std::string> UpstreamAcls::check() {
  std::promise<std::vector<std::string>> promise;
  auto problems = promise.get_future();
  const std::int64_t asked_ms = now_ms();
  send_survey([this, asked_ms, promise = std::move(promise)](Survey survey) mutable {
    const auto with_host = std::ranges::find_if(survey.bindings, names_host);
    if (!settings_.allow_hosts && with_host != survey.bindings.end()) {
      survey.problems.push_back(host_acl_problem(*with_host, settings_));
    }
    std::vector<std::string> found = survey.problems;
    // The caller reports the problems, and the renewals report a failure that lasts.
    if (found.empty() && survey.outcome != Survey::Outcome::failed) {
      apply(std::move(survey), asked_ms);
    }
    promise.set_value(std::move(found));
  });
  return problems.get();
}

void UpstreamAcls::start() {
  if (started_ || started_.exchange(true)) return;
  if (settings_.asks) host_.info("copying the upstream's ACLs, for a host that does not ask");
  upstream_.after({}, [this] { tick(); });
  upstream_.every(acl_tick, [this] { tick(); });
}

void UpstreamAcls::changed() {
  if (!started_ || change_pending_.exchange(true)) return;
  upstream_.after({}, [this] {
    change_pending_ = false;
    const std::int64_t now = now_ms();
    // Any client can send such requests, so a stream of them costs one copy per tick.
    const bool is_eager = now < eager_until_ms_;
    eager_until_ms_ = now + acl_propagation_ms;
    next_renewal_ms_ = never;
    if (!is_eager) renew();
  });
}

std::optional<probes::Question> UpstreamAcls::doubted_right() const {
  const std::shared_lock lock(mutex_);
  return doubted_right_;
}

void UpstreamAcls::was_denied(probes::Question right) {
  upstream_.after({}, [this, denied = std::move(right)] {
    if (std::exchange(denied_right_, denied)) return;
    usable_until_ms_ = never;
    renew();
  });
}

bool UpstreamAcls::ready() const { return unsecured_ || now_ms() < usable_until_ms_; }

bool UpstreamAcls::is_current() const {
  return unsecured_ || (now_ms() < current_until_ms_ && ready());
}

bool UpstreamAcls::allows(const sdk::Principal& who, sdk::Operation operation, sdk::Resource type,
                          std::string_view name) const {
  if (unsecured_) return true;
  // An expired copy still decides. New requests stop at `ready`, and a denial would be fatal to the
  // clients of those that are in flight.
  if (!known_) return authorizer_.policy().is_super_user(who.name);
  return !is_refused(who.name) && authorizer_.allows(who, operation, type, name);
}

bool UpstreamAcls::admits(std::string_view principal) const {
  if (unsecured_ || settings_.allow_hosts) return true;
  return known_ ? !is_refused(principal) : authorizer_.policy().is_super_user(principal);
}

bool UpstreamAcls::is_refused(std::string_view principal) const {
  if (!refuses_some_ || authorizer_.policy().is_super_user(principal)) return false;
  const std::shared_lock lock(mutex_);
  return refused_.contains(principal) || refused_.contains(acls::any_user);
}

void UpstreamAcls::tick() {
  if (std::exchange(logged_doubt_, doubt_) != doubt_ && !doubt_.empty()) host_.warn(doubt_);
  if (now_ms() >= next_renewal_ms_) renew();
  publish();
}

void UpstreamAcls::renew() {
  if (std::exchange(in_flight_, true)) return;
  const std::int64_t asked_ms = now_ms();
  send_survey([this, asked_ms](Survey survey) {
    in_flight_ = false;
    apply(std::move(survey), asked_ms);
  });
}

void UpstreamAcls::send_survey(SurveyDone done) {
  const bool configs = settings_.verify_configs && (!verified_ || now_ms() >= verify_at_ms_);
  survey_upstream(upstream_, {configs, authorizer_.policy().allow_if_no_acl}, std::move(done));
}

void UpstreamAcls::apply(Survey survey, std::int64_t asked_ms) {
  const bool is_copy = survey.outcome == Survey::Outcome::copied;
  if (is_copy && denied_right_) {
    if (has_no_acl(acls::AclSet(survey.bindings), *denied_right_)) {
      survey.problems.emplace_back(allow_everyone_problem);
    } else {
      denied_right_.reset();
    }
  }
  if (is_copy && !survey.problems.empty()) {
    verified_ = false;
  } else if (survey.saw_configs) {
    verified_ = true;
    doubt_ = survey.doubt;
    verify_at_ms_ = asked_ms + acl_verification_ms;
    const std::unique_lock lock(mutex_);
    doubted_right_ = survey.doubted_right;
  }
  bool succeeded = true;
  if (is_copy) {
    adopt(std::move(survey.bindings));
    copied_ms_ = asked_ms;
    usable_until_ms_ = verified_ ? asked_ms + acl_lifetime_ms : never;
    known_ = true;
    succeeded = verified_;
  } else if (survey.outcome == Survey::Outcome::failed) {
    succeeded = false;
  } else if (copied_ms_ == never || asked_ms - copied_ms_ >= acl_removal_ms) {
    if (!unsecured_.exchange(true)) host_.info("the upstream has no authorizer; all is allowed");
    adopt({});
    copied_ms_ = never;
    usable_until_ms_ = never;
    known_ = false;
    verified_ = !settings_.verify_configs;
  }
  // Only a broker with an authorizer refuses DescribeAcls.
  if (is_copy || !survey.problems.empty()) unsecured_ = false;

  current_until_ms_ = succeeded ? now_ms() + acl_overdue_ms : never;
  if (!succeeded) failures_.add(1);
  if (survey.missing_right) upstream_.was_denied(*survey.missing_right);
  report(succeeded ? "" : survey.problems.empty() ? survey.failure : survey.problems.front());
  const std::int64_t pause_ms = succeeded && unsecured_ ? acl_unsecured_renewal_ms : acl_renewal_ms;
  next_renewal_ms_ = asked_ms < eager_until_ms_ ? never : asked_ms + pause_ms;
  publish();
}

void UpstreamAcls::adopt(std::vector<acls::Binding> bindings) {
  std::ranges::sort(bindings);
  const sdk::Snapshot<acls::AclSet> previous = authorizer_.acls();
  if (bindings == previous->bindings()) return;
  Principals refused;
  for (const acls::Binding& binding : bindings) {
    const bool refuses = !settings_.allow_hosts && names_host(binding);
    if (refuses) refused.insert(binding.principal);
    if (std::ranges::binary_search(previous->bindings(), binding)) continue;
    if (refuses)
      host_.error("refusing ", binding.principal, ": ", host_acl_problem(binding, settings_));
    if (!binding.is_concrete()) {
      host_.warn("the upstream ACL '", binding.to_string(),
                 "' has an unknown value, so it grants nothing here and may deny more");
    }
  }
  count_level_.set(static_cast<double>(bindings.size()));
  refused_level_.set(static_cast<double>(refused.size()));
  // Refusals start before the new ACLs apply and end afterwards, so no request falls in between.
  const auto refuse = [this](Principals principals) {
    const std::unique_lock lock(mutex_);
    refused_ = std::move(principals);
    refuses_some_ = !refused_.empty();
  };
  Principals both = refused;
  both.insert(refused_.begin(), refused_.end());
  refuse(std::move(both));
  authorizer_.replace(std::move(bindings));
  refuse(std::move(refused));
}

void UpstreamAcls::report(const std::string& trouble) {
  if (trouble == trouble_) return;
  trouble_ = trouble;
  if (trouble.empty()) {
    host_.info("the upstream's ACLs are known again");
  } else if (ready()) {
    host_.warn("cannot renew the copy of the upstream's ACLs: ", trouble);
  } else {
    host_.error("group requests wait for a usable copy of the upstream's ACLs: ", trouble);
  }
}

void UpstreamAcls::publish() {
  const bool is_ready = ready();
  if (!is_ready && ready_level_.value != 0) {
    host_.error(
        "the copy of the upstream's ACLs is no longer usable; group requests get "
        "COORDINATOR_NOT_AVAILABLE");
  }
  ready_level_.set(is_ready ? 1 : 0);
  const std::int64_t age_seconds = copied_ms_ == never ? 0 : (now_ms() - copied_ms_) / 1000;
  age_level_.set(static_cast<double>(age_seconds));
}

}  // namespace muster::gateway
