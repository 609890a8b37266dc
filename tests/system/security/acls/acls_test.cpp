// What Kafka's verdicts do not cover: invalid ACLs, and the life of the gateway's copy.
#include <gmock/gmock.h>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/describe_acls_response.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/testing/rig_host.hpp>

#include <deque>

#include "acls/authorizer_watch.hpp"
#include "acls/upstream_acls.hpp"
#include "upstream.hpp"

namespace muster::acls_test {
namespace {

using acls::Binding;
using acls::Operation;
using acls::PatternType;
using acls::Permission;
using acls::ResourceType;
using protocol::Error;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Optional;

Binding grant(std::string principal = "User:alice", std::string host = "*") {
  return {ResourceType::group,  "g",
          PatternType::literal, std::move(principal),
          std::move(host),      Operation::read,
          Permission::allow};
}

template <class Member, class Value>
Binding with(Binding binding, Member member, Value value) {
  binding.*member = value;
  return binding;
}

TEST(AclBinding, AnInvalidOneNamesItsFault) {
  EXPECT_EQ(grant().fault(), std::nullopt);
  const std::vector<std::pair<Binding, std::string>> cases{
      {with(grant(), &Binding::resource_type, ResourceType::any), "resource type ANY"},
      {with(grant(), &Binding::resource_type, ResourceType::cluster), "kafka-cluster"},
      {with(grant(), &Binding::resource_name, ""), "cannot be empty"},
      {with(grant(), &Binding::pattern_type, PatternType::match), "pattern type MATCH"},
      {with(grant(), &Binding::operation, Operation{-3}), "operation UNKNOWN(-3)"},
      {with(grant(), &Binding::permission, Permission{}), "permission type UNKNOWN(0)"},
      {grant("alice"), "needs a type"},
      {grant("User:alice", ""), "use * for every host"},
      {grant("User:alice", "10.0.0.0/33"), "not a CIDR range"}};
  for (const auto& [binding, fault] : cases) {
    EXPECT_THAT(binding.fault(), Optional(HasSubstr(fault)));
  }
  EXPECT_THAT(acls::Filter{.operation = Operation{16}}.fault(), Optional(HasSubstr("UNKNOWN(16)")));
}

TEST(AclPolicy, ASuperUserWithoutATypeIsRefused) {
  EXPECT_THAT([] { (void)acls::Policy::parse("User:a;admin", false); },
              ::testing::ThrowsMessage<sdk::Failure>(HasSubstr("write User:admin")));
}

TEST(AclSet, UnknownValuesFailClosed) {
  const auto allows = [](std::vector<Binding> bindings, std::string_view group = "g") {
    return acls::AclSet(std::move(bindings))
        .allows({{}, true}, {"User:alice", "/127.0.0.1"}, Operation::read, ResourceType::group,
                group);
  };
  const Binding deny = with(grant(), &Binding::permission, Permission::deny);
  const Binding elsewhere = with(deny, &Binding::resource_name, "other");
  EXPECT_TRUE(allows({grant(), elsewhere}));
  EXPECT_FALSE(allows({with(grant(), &Binding::operation, Operation{40})}));
  EXPECT_FALSE(allows({with(grant(), &Binding::pattern_type, PatternType{9})}));
  EXPECT_FALSE(allows({with(grant(), &Binding::pattern_type, PatternType{9})}, "other"));
  EXPECT_FALSE(allows({grant(), with(grant(), &Binding::permission, Permission{9})}));
  EXPECT_FALSE(allows({grant(), with(deny, &Binding::operation, Operation{40})}));
  EXPECT_FALSE(allows({grant(), with(deny, &Binding::host, "new/syntax")}));
  EXPECT_FALSE(allows({grant(), with(elsewhere, &Binding::pattern_type, PatternType{9})}));
  EXPECT_TRUE(allows({grant(), with(deny, &Binding::resource_type, ResourceType{40})}));
}

// Two brokers that respond at once, unless `holds` delays that until `run`.
class FakeUpstream final : public gateway::Upstream {
 public:
  std::vector<Binding> bindings{grant()};
  std::map<std::string, std::optional<std::string>> second_broker_configs;
  Error acls_error = Error::none;
  std::optional<Error> second_broker_acls_error;
  Error configs_error = Error::none;
  Error probe_error = Error::none;
  bool first_broker_agrees = false;  // It has the second one's configs too.
  bool is_down = false;
  bool holds = false;
  int copies = 0;
  std::optional<sdk::Operation> denied;  // as last reported
  std::function<void()> periodic;

  void run() {
    for (auto& task : std::exchange(held_, {})) task();
  }

  void call(std::int32_t node, client::ClusterCall call, client::CallDone done) override {
    client::CallResult result =
        client::CallResponse{node, call.max_version, respond(node, call.api_key, call.max_version)};
    if (is_down) result = std::unexpected(client::CallFailure{{{}, "connection refused"}});
    held_.emplace_back([result, done = std::move(done)]() mutable { done(result); });
    if (holds || std::exchange(running_, true)) return;
    while (!held_.empty()) run();
    running_ = false;
  }
  void every(std::chrono::milliseconds, std::function<void()> task) override { periodic = task; }
  void after(std::chrono::milliseconds, std::move_only_function<void()> task) override { task(); }

  std::shared_ptr<const client::BrokerAddress> address_of(std::int32_t) override { return {}; }
  void connect_failed(const client::BrokerAddress&, std::string_view) override {}
  bool uses_sasl() const override { return true; }
  void saw_broker(std::int32_t, std::string_view, std::int32_t) override {}
  void topics_changed() override {}
  void was_denied(const gateway::probes::Question& right) override { denied = right.operation; }
  client::CallResult call_and_wait(std::int32_t, client::ClusterCall) override { return {}; }

 private:
  protocol::Buffer respond(std::int32_t node, std::int16_t api_key, std::int16_t version) {
    protocol::Buffer body;
    if (api_key == protocol::DescribeAclsResponse::api_key) {
      ++copies;
      protocol::DescribeAclsResponse response{.error_code = protocol::code(acls_error)};
      if (node == 2 && second_broker_acls_error) {
        response.error_code = protocol::code(*second_broker_acls_error);
      }
      for (const Binding& acl : bindings) {
        response.resources.push_back({std::to_underlying(acl.resource_type),
                                      acl.resource_name,
                                      std::to_underlying(acl.pattern_type),
                                      {{acl.principal, acl.host, std::to_underlying(acl.operation),
                                        std::to_underlying(acl.permission)}}});
      }
      protocol::encode(response, version, body);
    } else if (api_key == protocol::MetadataResponse::api_key) {
      protocol::encode(protocol::MetadataResponse{.brokers = {{.node_id = 1}, {.node_id = 2}}},
                       version, body);
    } else if (api_key == protocol::OffsetFetchResponse::api_key) {
      protocol::encode(
          protocol::OffsetFetchResponse{
              .groups = {{"0-muster-probe", {}, protocol::code(probe_error)}}},
          version, body);
    } else {
      protocol::DescribeConfigsResponse response;
      auto& result = response.results.emplace_back();
      result.error_code = protocol::code(configs_error);
      result.resource_name = "muster-probe";
      for (const auto& [name, value] : second_broker_configs) {
        if (node != 2 && !first_broker_agrees) break;
        result.configs.push_back({.name = name, .value = value, .is_sensitive = !value});
      }
      protocol::encode(response, version, body);
    }
    return body;
  }

  std::deque<std::move_only_function<void()>> held_;
  bool running_ = false;
};

class AclCopy : public ::testing::Test {
 protected:
  std::vector<std::string> check() {
    copy = std::make_unique<gateway::UpstreamAcls>(sdk::Host{host.table()}, settings, upstream);
    return copy->check();
  }
  void start() {
    ASSERT_THAT(check(), IsEmpty());
    copy->start();
  }
  void pass(std::int64_t ms) {
    for (; ms > 0; ms -= 250) {
      host.now_ms += 250;
      upstream.periodic();
    }
  }
  bool may(std::string_view principal, std::string_view client = "/10.0.0.1") const {
    return copy->allows({principal, client}, sdk::Operation::read, sdk::Resource::group, "g");
  }
  std::string log() const {
    std::string all;
    for (const auto& [level, line] : host.log_lines) all += line + '\n';
    return all;
  }

  muster::testing::RigHost host{nullptr};
  FakeUpstream upstream;
  gateway::AclSettings settings{acls::Policy::parse("User:admin", false)};
  std::unique_ptr<gateway::UpstreamAcls> copy;
};

TEST_F(AclCopy, IsRenewedEverySecond) {
  start();
  EXPECT_TRUE(copy->ready() && may("User:alice") && may("User:admin"));
  EXPECT_FALSE(may("User:bob"));
  upstream.bindings = {grant("User:bob")};
  pass(750);
  EXPECT_TRUE(may("User:alice"));
  pass(250);
  EXPECT_FALSE(may("User:alice"));
  EXPECT_TRUE(may("User:bob"));
  EXPECT_EQ(host.metrics.at("muster_gateway_acls"), 1);
}

TEST_F(AclCopy, FollowsARelayedChangeEvenIfTheBrokerAppliesItLate) {
  start();
  upstream.bindings.clear();
  copy->changed();
  EXPECT_FALSE(may("User:alice"));
  pass(500);
  upstream.bindings = {grant()};
  pass(250);
  EXPECT_TRUE(may("User:alice"));
}

TEST_F(AclCopy, AChangeDuringASlowRenewalCausesAnother) {
  start();
  upstream.holds = true;
  pass(5'000);
  upstream.bindings.clear();
  copy->changed();
  pass(2'000);
  upstream.holds = false;
  upstream.run();
  pass(250);
  EXPECT_FALSE(may("User:alice"));
}

TEST_F(AclCopy, AStreamOfChangesCostsOneCopyPerTick) {
  start();
  for (int i = 0; i < 100; ++i) copy->changed();
  pass(250);
  EXPECT_EQ(upstream.copies, 3);
}

TEST_F(AclCopy, ExpiresAfterAMinuteAndRecovers) {
  start();
  upstream.is_down = true;
  pass(59'750);
  EXPECT_TRUE(copy->ready());
  pass(250);
  EXPECT_FALSE(copy->ready());
  EXPECT_EQ(host.metrics.at("muster_gateway_acls_ready"), 0);
  EXPECT_EQ(host.metrics.at("muster_gateway_acls_age_seconds"), 60);
  EXPECT_GT(host.metrics.at("muster_gateway_acl_refresh_failures_total"), 0);
  EXPECT_THAT(log(), AllOf(HasSubstr("connection refused"), HasSubstr("no longer usable")));
  upstream.is_down = false;
  pass(1'000);
  EXPECT_TRUE(copy->ready());
  EXPECT_EQ(host.metrics.at("muster_gateway_acls_ready"), 1);
}

TEST_F(AclCopy, ALostRightIsReportedAndTheCopyIsNotCurrentWithoutIt) {
  start();
  EXPECT_TRUE(copy->is_current());
  upstream.acls_error = Error::cluster_authorization_failed;
  pass(1'000);
  EXPECT_EQ(upstream.denied, sdk::Operation::describe);
  EXPECT_TRUE(copy->ready() && may("User:alice"));
  EXPECT_FALSE(copy->is_current() || may("User:bob"));
  upstream.acls_error = Error::none;
  pass(1'000);
  EXPECT_TRUE(copy->is_current());
  upstream.configs_error = Error::cluster_authorization_failed;
  pass(60'000);
  EXPECT_EQ(upstream.denied, sdk::Operation::describe_configs);
}

TEST_F(AclCopy, IsNotCurrentWhileARenewalGetsNoResponse) {
  start();
  upstream.holds = true;
  pass(1'750);
  EXPECT_TRUE(copy->is_current());
  pass(250);
  EXPECT_FALSE(copy->is_current());
  upstream.run();
  EXPECT_TRUE(copy->is_current());
}

TEST_F(AclCopy, AllowsNothingBeforeTheFirstCopy) {
  upstream.is_down = true;
  start();
  EXPECT_FALSE(copy->ready() || may("User:alice") || copy->admits("User:alice"));
  upstream.is_down = false;
  pass(1'000);
  EXPECT_TRUE(copy->ready() && may("User:alice") && copy->admits("User:alice"));
}

TEST_F(AclCopy, WithoutAnAuthorizerAllIsAllowedUntilOneAppears) {
  upstream.acls_error = Error::security_disabled;
  start();
  upstream.is_down = true;
  pass(120'000);
  EXPECT_TRUE(copy->ready() && may("User:bob") && copy->admits("User:bob"));
  upstream.is_down = false;
  upstream.acls_error = Error::cluster_authorization_failed;
  pass(1'000);
  EXPECT_FALSE(copy->ready() || may("User:bob"));
}

TEST_F(AclCopy, OneBrokerWithoutAnAuthorizerDoesNotLiftTheAcls) {
  start();
  upstream.acls_error = Error::security_disabled;
  pass(29'000);
  EXPECT_FALSE(may("User:bob"));
  pass(1'000);
  EXPECT_TRUE(may("User:bob"));
}

TEST_F(AclCopy, TheCheckNamesAMissingRight) {
  upstream.configs_error = Error::cluster_authorization_failed;
  EXPECT_THAT(check(), ElementsAre(HasSubstr("right DESCRIBE_CONFIGS on the cluster")));
  upstream.acls_error = Error::cluster_authorization_failed;
  EXPECT_THAT(check(), ElementsAre(HasSubstr("right DESCRIBE on the cluster")));
}

TEST_F(AclCopy, CustomClassesRefuseTheStartUnlessOverridden) {
  for (const std::string name : {"authorizer.class.name", "principal.builder.class",
                                 "listener.name.sasl_ssl.principal.builder.class"}) {
    upstream.second_broker_configs = {{name, "org.example.Custom"}};
    settings.verify_configs = true;
    EXPECT_THAT(check(), ElementsAre(AllOf(HasSubstr(name + "=org.example.Custom"),
                                           HasSubstr("upstream.acls.verify.configs"))));
    settings.verify_configs = false;
    EXPECT_THAT(check(), IsEmpty());
    EXPECT_TRUE(copy->ready());
  }
}

TEST_F(AclCopy, ACustomAuthorizerThatAppearsLaterEndsTheService) {
  start();
  upstream.second_broker_configs = {{"authorizer.class.name", "org.example.Custom"}};
  pass(60'000);
  EXPECT_FALSE(copy->ready());
  EXPECT_THAT(log(), HasSubstr("org.example.Custom"));
  upstream.second_broker_configs.clear();
  pass(1'000);
  EXPECT_TRUE(copy->ready());
}

TEST_F(AclCopy, AllowingEveryoneNeedsTheSameSettingUpstream) {
  settings.policy.allow_if_no_acl = true;
  EXPECT_THAT(check(), ElementsAre(HasSubstr("allow.everyone.if.no.acl.found")));
}

TEST_F(AclCopy, AHiddenSettingForEveryoneIsNamedOnce) {
  start();
  EXPECT_EQ(copy->doubt(), "");
  upstream.second_broker_configs = {{"allow.everyone.if.no.acl.found", std::nullopt}};
  pass(180'000);
  EXPECT_TRUE(copy->ready());
  EXPECT_THAT(copy->doubt(), HasSubstr("hides its value; it is false here"));
  EXPECT_EQ(std::ranges::count_if(host.log_lines,
                                  [&](const auto& line) { return line.second == copy->doubt(); }),
            1);
}

TEST_F(AclCopy, AllowingEveryoneIsRefusedIfTheServicePrincipalIsDeniedWithoutAnAcl) {
  settings.policy.allow_if_no_acl = true;
  upstream.second_broker_configs = {{"allow.everyone.if.no.acl.found", std::nullopt}};
  upstream.first_broker_agrees = true;
  EXPECT_THAT(check(), IsEmpty());
  upstream.probe_error = Error::group_authorization_failed;
  EXPECT_THAT(check(), ElementsAre(HasSubstr("is true here but not on the upstream")));
}

TEST_F(AclCopy, AllowingEveryoneEndsIfAClientIsDeniedAndNoAclExplainsIt) {
  settings.policy.allow_if_no_acl = true;
  upstream.second_broker_configs = {{"allow.everyone.if.no.acl.found", std::nullopt}};
  upstream.first_broker_agrees = true;
  start();
  EXPECT_TRUE(copy->ready());
  copy->was_denied(copy->doubted_right().value());
  pass(120'000);
  EXPECT_FALSE(copy->ready());
  EXPECT_THAT(log(), HasSubstr("is true here but not on the upstream"));
  upstream.bindings.push_back(with(grant(), &Binding::resource_name, "*"));
  pass(1'000);
  EXPECT_TRUE(copy->ready());
}

TEST_F(AclCopy, AnAclWithAHostRefusesTheStartUnlessOverridden) {
  upstream.bindings = {grant("User:alice", "10.0.0.1")};
  EXPECT_THAT(check(), ElementsAre(AllOf(HasSubstr("ALLOW User:alice from 10.0.0.1 to READ"),
                                         HasSubstr("upstream.acls.allow.hosts"))));
  settings.allow_hosts = true;
  start();
  EXPECT_TRUE(may("User:alice") && copy->admits("User:alice"));
  EXPECT_FALSE(may("User:alice", "/10.0.0.2"));
}

TEST_F(AclCopy, ALaterAclWithAHostRefusesItsPrincipal) {
  upstream.bindings = {grant(), grant("User:bob")};
  start();
  upstream.bindings.push_back(grant("User:alice", "10.0.0.0/8"));
  pass(5'000);
  EXPECT_FALSE(may("User:alice") || copy->admits("User:alice"));
  EXPECT_TRUE(copy->ready() && may("User:bob") && copy->admits("User:bob"));
  EXPECT_THAT(log(), HasSubstr("refusing User:alice"));
  EXPECT_EQ(host.metrics.at("muster_gateway_acl_refused_principals"), 1);

  upstream.bindings.back().principal = "User:*";
  pass(5'000);
  EXPECT_FALSE(may("User:bob") || copy->admits("User:bob"));
  EXPECT_TRUE(copy->admits("User:admin"));

  upstream.bindings.pop_back();
  pass(5'000);
  EXPECT_TRUE(may("User:alice") && copy->admits("User:alice"));
}

class WatchedAuthorizer : public AclCopy {
 protected:
  void begin() {
    ASSERT_THAT(watch.check(), IsEmpty());
    watch.start();
    watch.update({1, 2});
  }

  gateway::AuthorizerWatch watch{sdk::Host{host.table()}, settings, std::chrono::seconds(14),
                                 upstream};
};

TEST_F(WatchedAuthorizer, AllIsAllowedOnlyWhileEveryBrokerHasLatelyDeniedHavingOne) {
  upstream.acls_error = Error::security_disabled;
  begin();
  EXPECT_TRUE(watch.allows_all());
  upstream.is_down = true;
  pass(14'000);
  EXPECT_FALSE(watch.allows_all());
  upstream.is_down = false;
  pass(5'000);
  EXPECT_TRUE(watch.allows_all());
  upstream.holds = true;
  watch.update({1, 2, 3});
  EXPECT_FALSE(watch.allows_all());
  upstream.holds = false;
  upstream.run();
  EXPECT_TRUE(watch.allows_all());
  upstream.second_broker_acls_error = Error::cluster_authorization_failed;
  pass(5'000);
  EXPECT_FALSE(watch.allows_all());
}

TEST_F(WatchedAuthorizer, DoesNotStartWithoutTheRightToListTheAcls) {
  upstream.acls_error = Error::cluster_authorization_failed;
  EXPECT_THAT(watch.check(), ElementsAre(HasSubstr("lacks DESCRIBE on the cluster")));
}

TEST_F(WatchedAuthorizer, IsNotReadyWithoutThatRightIfTheUpstreamWasDownAtTheStart) {
  upstream.acls_error = Error::cluster_authorization_failed;
  watch.start();
  watch.update({1, 2});
  pass(60'000);
  EXPECT_FALSE(watch.ready());
  EXPECT_THAT(watch.not_ready(), HasSubstr("lacks DESCRIBE on the cluster"));
  upstream.acls_error = Error::unknown_server_error;
  pass(10'000);
  EXPECT_FALSE(watch.ready());
  upstream.acls_error = Error::none;
  pass(10'000);
  EXPECT_EQ(watch.not_ready(), "");
}

TEST_F(WatchedAuthorizer, AnyOtherErrorInPlaceOfTheListKeepsClientsOutToo) {
  upstream.acls_error = Error::unknown_server_error;
  EXPECT_THAT(watch.check(), ElementsAre(AllOf(HasSubstr("DescribeAcls failed with Kafka error -1"),
                                               HasSubstr("upstream.acls.allow.hosts"))));
  watch.start();
  watch.update({1, 2});
  EXPECT_THAT(watch.not_ready(), HasSubstr("DescribeAcls failed"));
  upstream.acls_error = Error::cluster_authorization_failed;
  pass(5'000);
  EXPECT_THAT(watch.not_ready(), HasSubstr("lacks DESCRIBE on the cluster"));
  EXPECT_EQ(host.metrics.at("muster_gateway_acls_ready"), 0);
  upstream.acls_error = Error::none;
  pass(10'000);
  EXPECT_TRUE(watch.ready());
}

TEST_F(WatchedAuthorizer, ReportsALostRightAndKeepsRefusingWhomItRefused) {
  begin();
  upstream.bindings.push_back(grant("User:alice", "10.0.0.1"));
  pass(5'000);
  upstream.acls_error = Error::cluster_authorization_failed;
  pass(600'000);
  EXPECT_EQ(upstream.denied, sdk::Operation::describe);
  EXPECT_TRUE(watch.ready() && watch.admits("User:bob"));
  EXPECT_FALSE(watch.admits("User:alice"));
}

TEST_F(WatchedAuthorizer, NeedsNoRightIfHostsAreAllowedAndRarelyRepeatsADeniedRequest) {
  settings.allow_hosts = true;
  upstream.acls_error = Error::cluster_authorization_failed;
  gateway::AuthorizerWatch lenient{sdk::Host{host.table()}, settings, std::chrono::seconds(14),
                                   upstream};
  ASSERT_THAT(lenient.check(), IsEmpty());
  lenient.start();
  lenient.update({1, 2});
  EXPECT_TRUE(lenient.ready() && lenient.admits("") && !lenient.allows_all());
  EXPECT_EQ(host.metrics.at("muster_gateway_acls_ready"), 1);
  const int before = upstream.copies;
  pass(60'000);
  EXPECT_EQ(upstream.copies, before + 1);
  EXPECT_EQ(upstream.denied, std::nullopt);
}

TEST_F(WatchedAuthorizer, AnAclWithAHostRefusesItsPrincipalAndWhoeverHasNoName) {
  begin();
  upstream.bindings.push_back(grant("User:alice", "10.0.0.1"));
  pass(5'000);
  EXPECT_FALSE(watch.admits("User:alice") || watch.admits(""));
  EXPECT_TRUE(watch.admits("User:bob"));
  EXPECT_THAT(watch.check(), ElementsAre(HasSubstr("upstream.acls.allow.hosts")));
  upstream.bindings.pop_back();
  watch.changed();
  pass(250);
  EXPECT_TRUE(watch.admits("User:alice") && watch.admits(""));
}

TEST_F(WatchedAuthorizer, ListsTheAclsTwiceASecondOnlyWhileRecordsAreRead) {
  begin();
  watch.saw_read();
  upstream.bindings.push_back(grant("User:alice", "10.0.0.1"));
  pass(500);
  EXPECT_FALSE(watch.admits("User:alice"));
  pass(30'000);
  const int before = upstream.copies;
  pass(10'000);
  EXPECT_EQ(upstream.copies, before + 2);
}

TEST_F(WatchedAuthorizer, NoticesThatTheUpstreamGetsGroupConfigs) {
  upstream.configs_error = Error::invalid_request;
  begin();
  EXPECT_FALSE(watch.has_group_configs());
  upstream.configs_error = Error::group_authorization_failed;
  pass(605'000);
  EXPECT_TRUE(watch.has_group_configs());
}

}  // namespace
}  // namespace muster::acls_test
