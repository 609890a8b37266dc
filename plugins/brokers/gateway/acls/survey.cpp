#include "acls/survey.hpp"

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/describe_acls_request.hpp>
#include <muster/protocol/messages/describe_acls_response.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <array>
#include <memory>

#include "broker_configs.hpp"
#include "obstacles/rights_watch.hpp"
#include "upstream.hpp"

namespace muster::gateway {
namespace {

using BrokerConfig = protocol::DescribeConfigsResponse::DescribeConfigsResourceResult;

// KRaft's authorizer, ZooKeeper's, and the short name that Muster's embedded broker accepts.
constexpr std::array<std::string_view, 3> standard_authorizers{
    "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "kafka.security.authorizer.AclAuthorizer", "standard"};
constexpr std::string_view standard_principal_builder =
    "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder";
constexpr std::string_view unverified_remedy =
    "; set upstream.acls.verify.configs=false if the ACLs and user names alone decide access";

// The mapping rules for certificates and Kerberos do not matter, since the gateway takes user names
// from PLAIN and SCRAM only.
bool is_custom(const BrokerConfig& config) {
  const bool is_authorizer = config.name == "authorizer.class.name";
  // A listener can have a builder of its own, under a prefixed name.
  if (!is_authorizer && !config.name.ends_with("principal.builder.class")) return false;
  if (!config.value) return config.is_sensitive;
  if (config.value->empty()) return false;
  return is_authorizer ? std::ranges::count(standard_authorizers, *config.value) == 0
                       : *config.value != standard_principal_builder;
}

// Kafka lists this config only if it is set, and hides its value.
bool may_allow_everyone(const BrokerConfig& config) {
  return config.name == "allow.everyone.if.no.acl.found" && config.value != "false";
}

// One survey. The callbacks of its calls own it.
class SurveyRun : public std::enable_shared_from_this<SurveyRun> {
 public:
  SurveyRun(Upstream& upstream, SurveyScope scope, SurveyDone done)
      : upstream_(upstream), scope_(scope), done_(std::move(done)) {}

  void ask_for_acls() {
    protocol::DescribeAclsRequest request;
    request.resource_type_filter = std::to_underlying(acls::ResourceType::any);
    request.resource_name_filter = std::nullopt;
    request.pattern_type_filter = std::to_underlying(acls::PatternType::any);
    request.principal_filter = std::nullopt;
    request.host_filter = std::nullopt;
    request.operation = std::to_underlying(acls::Operation::any);
    request.permission_type = std::to_underlying(acls::Permission::any);
    ask(scope_.node, client::cluster_call(request, 1, 3), &SurveyRun::on_acls);
  }

 private:
  // The survey ends when no call is outstanding.
  template <class Response>
  void ask(std::int32_t node, client::ClusterCall call,
           void (SurveyRun::*on_response)(const Response&)) {
    ++outstanding_;
    const auto receive = [this, self = shared_from_this(),
                          on_response](const client::Result<Response>& response) {
      if (response) {
        (this->*on_response)(*response);
      } else {
        survey_.failure = client::api_name(Response::api_key) + " failed: " + response.error().what;
        survey_.is_unreachable = response.error().cause == client::Cause::unreachable;
      }
      if (--outstanding_ == 0) done_(std::move(survey_));
    };
    client::ask<Response>(upstream_, node, std::move(call), receive);
  }

  // Returns whether the response has no error.
  bool accept(std::int16_t error, std::string_view api, sdk::Operation operation) {
    if (error == protocol::code(protocol::Error::cluster_authorization_failed)) {
      survey_.missing_right = {operation, sdk::Resource::cluster, std::string(acls::cluster_name)};
      add_problem(sdk::text("the service principal lacks the right ",
                            text_of(*survey_.missing_right), ", which ", api,
                            " needs; grant it with kafka-acls"));
    } else if (error != 0) {
      survey_.failure = sdk::text(api, " failed with Kafka error ", error);
    }
    return error == 0;
  }

  // Brokers with the same problem make one entry.
  void add_problem(std::string problem) {
    if (std::ranges::count(survey_.problems, problem) == 0) {
      survey_.problems.push_back(std::move(problem));
    }
  }

  void on_acls(const protocol::DescribeAclsResponse& response) {
    if (response.error_code == protocol::code(protocol::Error::security_disabled)) {
      survey_.outcome = Survey::Outcome::unsecured;
      return;
    }
    survey_.acls_error = response.error_code;
    if (!accept(response.error_code, "DescribeAcls", sdk::Operation::describe)) return;
    survey_.outcome = Survey::Outcome::copied;
    for (const auto& resource : response.resources) {
      for (const auto& acl : resource.acls) {
        survey_.bindings.push_back(
            {acls::ResourceType{resource.resource_type}, std::string(resource.resource_name),
             acls::PatternType{resource.pattern_type}, std::string(acl.principal),
             std::string(acl.host), acls::Operation{acl.operation},
             acls::Permission{acl.permission_type}});
      }
    }
    if (!scope_.configs) return;
    protocol::MetadataRequest request;
    request.topics.emplace();
    ask(client::any_node, client::cluster_call(request, 1, 12), &SurveyRun::on_brokers);
  }

  void on_brokers(const protocol::MetadataResponse& response) {
    if (response.brokers.empty()) survey_.failure = "the upstream lists no brokers";
    for (const auto& broker : response.brokers) {
      ask(broker.node_id, broker_configs_call(broker.node_id), &SurveyRun::on_configs);
    }
  }

  void on_configs(const protocol::DescribeConfigsResponse& response) {
    if (response.results.empty()) survey_.failure = "the DescribeConfigs response has no result";
    for (const auto& result : response.results) {
      if (!accept(result.error_code, "DescribeConfigs", sdk::Operation::describe_configs)) continue;
      survey_.saw_configs = true;
      for (const BrokerConfig& config : result.configs) {
        if (!is_custom(config)) continue;
        add_problem(sdk::text("the upstream sets ", config.name, '=',
                              config.value.value_or("(hidden)"),
                              ", whose decisions Muster cannot reproduce", unverified_remedy));
      }
      const auto setting = std::ranges::find_if(result.configs, may_allow_everyone);
      if (setting != result.configs.end()) {
        doubt(setting->value.has_value());
      } else if (scope_.allow_if_no_acl) {
        add_problem(std::string(allow_everyone_problem));
      }
    }
  }

  void doubt(bool is_known_to_allow) {
    if (is_known_to_allow && scope_.allow_if_no_acl) return;
    survey_.doubt = sdk::text(
        "the upstream sets allow.everyone.if.no.acl.found",
        is_known_to_allow ? "=true" : " but hides its value",
        scope_.allow_if_no_acl
            ? "; it is true here, so if it is false there, Muster allows what the upstream denies"
            : "; it is false here, so where no ACL applies, Muster denies what the upstream may "
              "allow",
        "; with upstream.authorization=ask the upstream itself decides");
    if (scope_.allow_if_no_acl && !survey_.doubted_right) try_right_without_acl();
  }

  // A denial shows that the setting is false. A grant shows nothing, since the service principal
  // may be a super user.
  void try_right_without_acl() {
    using sdk::Operation;
    using sdk::Resource;
    const std::string name = "0-muster-probe";
    const std::vector<probes::Question> rights{
        {Operation::describe, Resource::group, name},
        {Operation::describe, Resource::topic, name},
        {Operation::write, Resource::transactional_id, name}};
    const acls::AclSet set(survey_.bindings);
    const auto found =
        std::ranges::find_if(rights, [&](const auto& right) { return has_no_acl(set, right); });
    if (found == rights.end()) return;
    survey_.doubted_right = *found;
    const auto plan = std::make_shared<probes::Plan>(std::vector{*found});
    ++outstanding_;
    upstream_.call(client::any_node, plan->probes().front().cluster_call(),
                   [this, self = shared_from_this(), plan](const client::CallResult& result) {
                     if (result) plan->read(0, result->body());
                     if (plan->verdicts().front() == probes::Verdict::denied) {
                       add_problem(std::string(allow_everyone_problem));
                     }
                     if (--outstanding_ == 0) done_(std::move(survey_));
                   });
  }

  Upstream& upstream_;
  SurveyScope scope_;
  SurveyDone done_;
  Survey survey_;
  int outstanding_ = 0;
};

}  // namespace

bool has_no_acl(const acls::AclSet& acls, const probes::Question& right) {
  const auto allows = [&](bool allow_if_no_acl) {
    return acls.allows({{}, allow_if_no_acl}, {"User:", "/127.0.0.1"},
                       static_cast<acls::Operation>(right.operation),
                       static_cast<acls::ResourceType>(right.type), right.name);
  };
  return allows(true) && !allows(false);
}

void survey_upstream(Upstream& upstream, SurveyScope scope, SurveyDone done) {
  std::make_shared<SurveyRun>(upstream, scope, std::move(done))->ask_for_acls();
}

}  // namespace muster::gateway
