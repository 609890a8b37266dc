#include "acls/authorizer_watch.hpp"

#include <muster/protocol/errors.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <future>

#include "probes/plan.hpp"
#include "upstream.hpp"

namespace muster::gateway {
namespace {

constexpr std::chrono::milliseconds authorizer_tick{250};
constexpr std::int64_t authorizer_renewal_ms = 5'000;
// Every second tick. A share consumer's verdicts then take up to 1.25 s more to be renewed.
constexpr std::int64_t reading_renewal_ms = 400;
// Longer than any read waits for records.
constexpr std::int64_t reading_ms = 30'000;
// The brokers log each denial, and each request for group configs that they do not have.
constexpr std::int64_t denied_renewal_ms = 10'000;
constexpr std::int64_t needless_right_renewal_ms = 60'000;
constexpr std::int64_t group_configs_renewal_ms = 600'000;
// The controller acknowledges a change before the brokers have applied it.
constexpr std::int64_t authorizer_propagation_ms = 1'000;

std::string unlisted_acls_problem(std::int16_t error) {
  const bool is_denial = error == protocol::code(protocol::Error::cluster_authorization_failed);
  return sdk::text(
      is_denial ? "the service principal lacks DESCRIBE on the cluster"
                : sdk::text("DescribeAcls failed with Kafka error ", error),
      ", so Muster cannot list the ACLs, and clients could bypass one that names their address; ",
      is_denial ? "grant that right, or, " : "",
      "if no ACL will ever name an address, set upstream.acls.allow.hosts=true and "
      "upstream.authorization=ask");
}

}  // namespace

AuthorizerWatch::AuthorizerWatch(const sdk::Host& host, AclSettings settings,
                                 std::chrono::milliseconds lifetime, Upstream& upstream)
    : host_(host),
      settings_(std::move(settings)),
      lifetime_ms_(lifetime.count()),
      upstream_(upstream),
      ready_gauge_(acls_ready_gauge(host)),
      refused_gauge_(refused_principals_gauge(host)) {}

std::vector<std::string> AuthorizerWatch::check() {
  std::promise<std::vector<std::string>> promise;
  auto problems = promise.get_future();
  survey_upstream(upstream_, {}, [this, promise = std::move(promise)](Survey survey) mutable {
    if (!settings_.allow_hosts && survey.acls_error != 0) {
      return promise.set_value({unlisted_acls_problem(survey.acls_error)});
    }
    const auto with_host = std::ranges::find_if(survey.bindings, names_host);
    if (!settings_.allow_hosts && with_host != survey.bindings.end()) {
      return promise.set_value({host_acl_problem(*with_host, settings_)});
    }
    take(survey, now_ms());
    promise.set_value({});
  });
  return problems.get();
}

void AuthorizerWatch::start() {
  upstream_.every(authorizer_tick, [this] { tick(); });
}

void AuthorizerWatch::update(std::vector<std::int32_t> brokers) {
  if (brokers == brokers_) return;
  // A broker that has come back may have been restarted with an authorizer.
  if (!std::ranges::includes(brokers_, brokers)) {
    unsecured_until_ms_ = INT64_MIN;
    due_ms_ = INT64_MIN;
  }
  brokers_ = std::move(brokers);
  tick();
}

void AuthorizerWatch::changed() { eager_until_ms_ = now_ms() + authorizer_propagation_ms; }

void AuthorizerWatch::saw_read() { reads_until_ms_ = now_ms() + reading_ms; }

std::string AuthorizerWatch::not_ready() const {
  if (ready_) return {};
  const std::int16_t error = acls_error_;
  return error != 0 ? unlisted_acls_problem(error)
                    : "the upstream has not responded to DescribeAcls";
}

bool AuthorizerWatch::admits(std::string_view principal) const {
  if (!refuses_some_ || settings_.policy.is_super_user(principal)) return true;
  const std::lock_guard lock(mutex_);
  return !principal.empty() && !refused_.contains(principal) && !refused_.contains(acls::any_user);
}

void AuthorizerWatch::tick() {
  const std::int64_t asked_ms = now_ms();
  if (brokers_.empty() || in_flight_ != 0) return;
  const bool is_due_for_reads = asked_ms >= due_for_reads_ms_ && asked_ms < reads_until_ms_;
  if (asked_ms < due_ms_ && asked_ms >= eager_until_ms_ && !is_due_for_reads) return;
  due_ms_ = asked_ms + std::min(authorizer_renewal_ms, lifetime_ms_ / 3);
  ++in_flight_;
  survey_upstream(upstream_, {}, [this, asked_ms](const Survey& survey) {
    --in_flight_;
    if (survey.outcome == Survey::Outcome::unsecured) ask_every_broker(asked_ms);
    take(survey, asked_ms);
  });
}

// During a rolling restart only some brokers have an authorizer.
void AuthorizerWatch::ask_every_broker(std::int64_t asked_ms) {
  const auto missing = std::make_shared<std::set<std::int32_t>>(brokers_.begin(), brokers_.end());
  const auto asked = std::make_shared<const std::vector<std::int32_t>>(brokers_);
  for (const std::int32_t node : *asked) {
    ++in_flight_;
    const auto done = [this, asked_ms, missing, asked, node](const Survey& survey) {
      --in_flight_;
      if (survey.outcome != Survey::Outcome::unsecured) return take(survey, asked_ms);
      missing->erase(node);
      if (!missing->empty() || !std::ranges::includes(*asked, brokers_)) return;
      acls_error_ = 0;
      refuse_named_hosts({});
      unsecured_until_ms_ = asked_ms + lifetime_ms_;
      if (std::exchange(was_unsecured_, true)) return;
      host_.info("the upstream has no authorizer; all is allowed");
    };
    survey_upstream(upstream_, {.node = node}, done);
  }
}

void AuthorizerWatch::take(const Survey& survey, std::int64_t asked_ms) {
  const bool is_listed = survey.outcome == Survey::Outcome::copied;
  if (survey.missing_right || is_listed) {
    unsecured_until_ms_ = INT64_MIN;
    if (std::exchange(was_unsecured_, false)) host_.info("the upstream has an authorizer now");
  }
  due_for_reads_ms_ =
      is_listed && !settings_.allow_hosts ? asked_ms + reading_renewal_ms : INT64_MAX;
  if (is_listed) {
    acls_error_ = 0;
    refuse_named_hosts(survey.bindings);
  } else if (survey.missing_right && settings_.allow_hosts) {
    due_ms_ = asked_ms + needless_right_renewal_ms;
  } else if (survey.missing_right) {
    due_ms_ = asked_ms + denied_renewal_ms;
    upstream_.was_denied(*survey.missing_right);
  }
  if (survey.acls_error != 0 && !settings_.allow_hosts &&
      acls_error_.exchange(survey.acls_error) != survey.acls_error) {
    host_.error(ready_ ? "going on with the ACLs that were listed last: " : "serving no client: ",
                unlisted_acls_problem(survey.acls_error));
  }
  if (survey.is_unreachable || (acls_error_ != 0 && !ready_)) return;
  if (!ready_.exchange(true)) ready_gauge_.add(1);
  if (survey.outcome != Survey::Outcome::unsecured) ask_for_group_configs();
}

void AuthorizerWatch::refuse_named_hosts(const std::vector<acls::Binding>& bindings) {
  if (settings_.allow_hosts) return;
  Principals refused;
  for (const acls::Binding& binding : bindings) {
    if (!names_host(binding) || !refused.insert(binding.principal).second) continue;
    if (refused_.contains(binding.principal)) continue;
    host_.error("refusing ", binding.principal,
                " and every login that names no user: ", host_acl_problem(binding, settings_));
  }
  refused_gauge_.add(static_cast<double>(refused.size()) - static_cast<double>(refused_.size()));
  const std::lock_guard lock(mutex_);
  refused_ = std::move(refused);
  refuses_some_ = !refused_.empty();
}

// A client's own probe cannot tell, because its name may be the cause of the same error.
void AuthorizerWatch::ask_for_group_configs() {
  if (now_ms() < group_configs_due_ms_) return;
  group_configs_due_ms_ = now_ms() + authorizer_renewal_ms;
  const auto read = [this](const client::CallResult& result) {
    const auto has = result ? probes::has_group_configs(result->body()) : std::nullopt;
    if (!has) return;
    has_group_configs_ = *has;
    group_configs_due_ms_ = *has ? INT64_MAX : now_ms() + group_configs_renewal_ms;
  };
  upstream_.call(client::any_node, probes::group_configs_probe().cluster_call(), read);
}

}  // namespace muster::gateway
