#include "service/broker_trials.hpp"

#include <client/connection.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/share_group_describe_request.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <upstream/placeholder_names.hpp>
#include <upstream/share_offsets.hpp>

#include "service/rights_check.hpp"

namespace muster::gateway::trials {
namespace {

using probes::Question;
using sdk::Operation;
using sdk::Resource;
using sdk::Verdict;
using Questions = std::vector<Question>;

constexpr std::chrono::milliseconds call_timeout{10'000};

// Every right that Muster asks about, for the names in `needs`, or else for an invented name.
Questions every_right(const Questions& needs) {
  using enum Operation;
  const std::map<Resource, std::vector<Operation>> operations{
      {Resource::group, {read, describe, remove, describe_configs, alter_configs}},
      {Resource::topic, {read, describe, create}},
      {Resource::transactional_id, {write}},
      {Resource::cluster, {describe, describe_configs}}};
  Questions questions;
  for (const auto& [type, all] : operations) {
    std::vector<std::string_view> names;
    if (needs.empty()) names = {type == Resource::cluster ? acls::cluster_name : invented_name};
    for (const Question& need : needs) {
      if (need.type == type) names.emplace_back(need.name);
    }
    for (const std::string_view name : names) {
      for (const Operation operation : all)
        questions.push_back({operation, type, std::string(name)});
    }
  }
  return questions;
}

// The verdicts of several brokers on the same questions.
struct Poll {
  Questions questions;
  std::map<std::int32_t, std::vector<Verdict>> by_node{};

  // "upstream broker 2", "upstream brokers 1, 3", or an empty string.
  [[nodiscard]] std::string brokers_with(std::size_t question, Verdict verdict) const {
    std::string list;
    for (const auto& [node, verdicts] : by_node) {
      if (verdicts[question] == verdict) list += sdk::text(list.empty() ? "" : ", ", node);
    }
    if (list.empty()) return list;
    return (list.contains(',') ? "upstream brokers " : "upstream broker ") + list;
  }
};

class Run {
 public:
  Run(const TrialSetup& setup, const sdk::Findings& findings)
      : setup_(setup), findings_(findings) {}

  void try_service(const Questions& needs) {
    for (const auto& [node, broker] : setup_.topology.brokers) try_relay(node, broker.address);
    secured_ = has_authorizer(setup_.upstream, setup_.topology);
    if (!secured_) return;
    const auto configs = setup_.upstream.call_and_wait(
        client::any_node, probes::group_configs_probe().cluster_call());
    facts_.has_group_configs = !configs || probes::has_group_configs(configs->body()) != false;
    if (setup_.copy == nullptr && !facts_.has_group_configs) {
      findings_.note(
          "the upstream has no group configs, so a client reads them with DESCRIBE on the group, "
          "and changes them with DELETE");
    }
    const Poll all = poll_as_service(every_right({}));
    if (setup_.copy == nullptr) report_unknown(all);
    report_disagreement(all);
    Questions own = needs;
    for (const Question& need : needs) {
      if (need.type != Resource::group || !facts_.has_group_configs) continue;
      own.push_back({Operation::describe_configs, need.type, need.name});
    }
    const Poll needed = poll_as_service(std::move(own));
    report_denials(needed, "the service principal", ", which Muster needs for the client's sake");
    for (const Question& need : needs) {
      if (need.type == Resource::group) try_substitute(need.name);
    }
  }

  void try_client(const Trial::Client& client, const Questions& needs) {
    if (setup_.copy != nullptr && client.settings.oauth_message) {
      return findings_.damage(
          "with upstream.authorization=acls, Muster refuses OAUTHBEARER logins; set it to ask");
    }
    Poll poll{client.has_no_rights ? every_right(needs) : needs};
    if (!poll_as_client(client, poll)) return;
    if (client.has_no_rights) return expect_denials(client, poll);
    if (!secured_) return;
    const bool is_anonymous = !setup_.upstream.uses_sasl() &&
                              (client.certificate.empty() || !setup_.settings.relay_tls.subjects);
    report_denials(
        poll, "the client",
        is_anonymous ? "; through Muster it has neither a login nor a certificate there" : "");
    if (setup_.copy == nullptr) report_unknown(poll);
    for (std::size_t at = 0; at < needs.size(); ++at) {
      if (copy_allows(client, needs[at]) != false) continue;
      if (poll.brokers_with(at, Verdict::allowed).empty()) continue;
      findings_.damage(sdk::text("the upstream grants the client ", text_of(needs[at]),
                                 ", but Muster's copy of the ACLs does not; check super.users, or "
                                 "set upstream.authorization=ask"));
    }
  }

  void try_names(const Questions& needs) const {
    for (const Question& need : needs) {
      if (need.type == Resource::topic && setup_.topology.find(need.name) == nullptr) {
        findings_.note(sdk::text("the service principal sees no topic '", need.name, "'"));
      }
      if (need.type != Resource::group) continue;
      if (setup_.settings.has_cluster_name && upstream::is_state_name(need.name)) {
        findings_.damage(
            sdk::text("the group id '", need.name, "' is reserved for Muster's hosts"));
      } else if (!setup_.relays_groups && has_direct_members(need.name)) {
        findings_.note(sdk::text("the group '", need.name, "' has members on the upstream; those ",
                                 "that connect through Muster wait until they have left"));
      }
    }
  }

 private:
  // Connects as for a client that has not logged in yet.
  void try_relay(std::int32_t node, const client::Address& address) const {
    const auto tls = setup_.upstream.relay_tls();
    client::ClientSettings settings{.protocol = tls ? client::SecurityProtocol::ssl
                                                    : client::SecurityProtocol::plaintext};
    settings.client_id = service_client_id;
    if (const auto open = client::Connection::open(address, settings, call_timeout, tls.get());
        !open) {
      findings_.damage(
          sdk::text("upstream broker ", node, " takes no relayed client: ", open.error().what));
    }
    const protocol::MetadataRequest no_topics{.allow_auto_topic_creation = false};
    const auto result =
        setup_.upstream.call_and_wait(node, client::cluster_call(no_topics, 12, 12));
    const auto metadata =
        client::decode_response<protocol::MetadataResponse>(result, address.text());
    if (!metadata) {
      findings_.damage(sdk::text("upstream broker ", node, ": ", metadata.error().what));
    } else if (metadata->cluster_id.value_or("") != setup_.topology.cluster_id) {
      findings_.damage(sdk::text("upstream broker ", node, " advertises ", address.text(),
                                 ", which from here is a broker of another cluster"));
    }
  }

  // The check does not know the group's type, so a missing right is only a warning.
  void try_substitute(const std::string& group) const {
    const Question question{Operation::read, Resource::group, upstream::substitute_group(group)};
    if (poll_as_service({question}).brokers_with(0, Verdict::denied).empty()) return;
    const auto result = setup_.upstream.call_and_wait(
        client::any_node, client::cluster_call(protocol::ShareGroupDescribeRequest{{group}}, 1, 1));
    const auto described =
        client::decode_response<protocol::ShareGroupDescribeResponse>(result, "the upstream");
    constexpr std::int16_t unsupported = protocol::code(protocol::Error::unsupported_version);
    if (described && !described->groups.empty() &&
        described->groups.front().error_code != unsupported) {
      return;
    }
    findings_.note(sdk::text("the service principal lacks ", text_of(question), "; if '", group,
                             "' is a share group, it gets nothing, because an upstream without ",
                             "share groups keeps its start offsets there"));
  }

  [[nodiscard]] Poll poll_as_service(Questions questions) const {
    Poll poll{std::move(questions)};
    for (const auto& [node, broker] : setup_.topology.brokers) {
      poll.by_node[node] =
          service_verdicts(setup_.upstream, node, probes::Plan(poll.questions, facts_));
    }
    return poll;
  }

  // Stops at the first failure, since brokers log each refused login.
  [[nodiscard]] bool poll_as_client(const Trial::Client& client, Poll& poll) const {
    const auto tls = setup_.upstream.client_tls(client.certificate);
    if (!tls) {
      findings_.damage("Muster would refuse the client: " + tls.error().what);
      return false;
    }
    client::ClientSettings settings = client.settings;
    settings.protocol = setup_.settings.service.protocol;
    for (const auto& [node, broker] : setup_.topology.brokers) {
      auto connection =
          client::Connection::open(broker.address, settings, call_timeout, tls->get());
      auto verdicts = connection ? ask(*connection, poll) : std::unexpected(connection.error());
      if (!verdicts) {
        findings_.damage(
            sdk::text("the client fails at upstream broker ", node, ": ", verdicts.error().what));
        return false;
      }
      poll.by_node[node] = std::move(*verdicts);
    }
    return true;
  }

  client::Result<std::vector<Verdict>> ask(client::Connection& connection, const Poll& poll) const {
    probes::Plan plan(poll.questions, facts_);
    for (std::size_t at = 0; at < plan.probes().size() || plan.extend(); ++at) {
      const auto response = connection.exchange(plan.probes()[at].call, plan.probes()[at].body);
      if (!response) return std::unexpected(response.error());
      plan.read(at, *response);
    }
    return plan.verdicts();
  }

  // Returns nothing if no copy judges the client.
  [[nodiscard]] std::optional<bool> copy_allows(const Trial::Client& client,
                                                const Question& question) const {
    if (setup_.copy == nullptr || !setup_.copy->ready()) return std::nullopt;
    const std::string principal =
        "User:" + (setup_.upstream.uses_sasl() ? client.settings.user : "ANONYMOUS");
    return setup_.copy->allows({principal, ""}, question.operation, question.type, question.name);
  }

  void expect_denials(const Trial::Client& client, const Poll& poll) const {
    if (!secured_) return findings_.damage("the upstream has no authorizer, so it denies nothing");
    if (setup_.copy == nullptr) report_unknown(poll);
    bool granted = false;
    for (std::size_t at = 0; at < poll.questions.size(); ++at) {
      const Question& question = poll.questions[at];
      std::string judge = poll.brokers_with(at, Verdict::allowed);
      if (const auto allowed = copy_allows(client, question)) {
        judge = *allowed ? "its copy of the ACLs" : "";
      }
      if (judge.empty()) continue;
      granted = true;
      findings_.damage(
          sdk::text("Muster would grant the login ", text_of(question), ", going by ", judge));
    }
    if (!granted || setup_.copy != nullptr) return;
    findings_.damage(
        "if the login really lacks these rights, the upstream responds before it authorizes; set "
        "upstream.authorization=acls. If the upstream allows whatever has no ACL, name a protected "
        "--group");
  }

  void report_denials(const Poll& poll, std::string_view who, std::string_view remark) const {
    for (std::size_t at = 0; at < poll.questions.size(); ++at) {
      const std::string brokers = poll.brokers_with(at, Verdict::denied);
      if (brokers.empty()) continue;
      findings_.damage(
          sdk::text(who, " lacks ", text_of(poll.questions[at]), " at ", brokers, remark));
    }
  }

  void report_unknown(const Poll& poll) const {
    for (std::size_t at = 0; at < poll.questions.size(); ++at) {
      const std::string brokers = poll.brokers_with(at, Verdict::unknown);
      if (brokers.empty()) continue;
      findings_.damage(sdk::text("Muster gets no verdict on ", text_of(poll.questions[at]),
                                 " from ", brokers, ", so requests that need this right would ",
                                 "fail; if that lasts, set upstream.authorization=acls"));
    }
  }

  void report_disagreement(const Poll& poll) const {
    for (std::size_t at = 0; at < poll.questions.size(); ++at) {
      const std::string allowing = poll.brokers_with(at, Verdict::allowed);
      const std::string denying = poll.brokers_with(at, Verdict::denied);
      if (allowing.empty() || denying.empty()) continue;
      return findings_.damage(sdk::text("the service principal has ", text_of(poll.questions[at]),
                                        " at ", allowing, ", but not at ", denying,
                                        "; give all brokers the same authorizer and super.users"));
    }
  }

  // DescribeGroups shows only classic groups, which is enough to recognize a placeholder.
  [[nodiscard]] bool has_direct_members(const std::string& group) const {
    const auto groups = list_groups(setup_.upstream, setup_.topology);
    const auto listed = groups.find(group);
    if (listed == groups.end() || !listed->second.has_members) return false;
    const auto result = setup_.upstream.call_and_wait(
        listed->second.coordinator,
        client::cluster_call(protocol::DescribeGroupsRequest{.groups = {group}}, 4, 5));
    const auto described =
        client::decode_response<protocol::DescribeGroupsResponse>(result, "the upstream");
    return !described || described->groups.empty() ||
           !upstream::placeholder_of(described->groups.front());
  }

  const TrialSetup& setup_;
  const sdk::Findings& findings_;
  bool secured_ = false;
  probes::Facts facts_;
};

}  // namespace
}  // namespace muster::gateway::trials

namespace muster::gateway {

Trial Trial::read(const sdk::Options& options) {
  const auto text = [&](std::string_view name) {
    return std::string(sdk::StringOption(options, sdk::text("upstream.check.", name))());
  };
  const auto decoded = [&](std::string_view name) {
    if (auto bytes = client::from_base64(text(name))) return std::move(*bytes);
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                       sdk::text("upstream.check.", name, " is not in Base64"));
  };
  Trial trial;
  const auto need = [&](sdk::Operation operation, sdk::Resource type, std::string_view name) {
    if (!name.empty()) trial.needs.push_back({operation, type, std::string(name)});
  };
  need(sdk::Operation::read, sdk::Resource::group, text("group"));
  for (const std::string_view topic : sdk::ListOption(options, "upstream.check.topics")()) {
    need(sdk::Operation::read, sdk::Resource::topic, topic);
  }
  need(sdk::Operation::write, sdk::Resource::transactional_id, text("transactional.id"));
  for (const std::string_view entry :
       sdk::ListOption(options, "upstream.check.listener.certificates")()) {
    const std::size_t colon = entry.rfind(':');
    trial.certificates.emplace(entry.substr(0, colon),
                               client::from_base64(entry.substr(colon + 1)).value_or(""));
  }
  if (text("client.outcome") == "untried") return trial;

  client::ClientSettings settings{.user = decoded("client.username"),
                                  .client_id = decoded("client.id")};
  if (const auto mechanism = client::parse_mechanism(text("client.mechanism"))) {
    settings.mechanism = *mechanism;
    settings.password = decoded("client.secret");
  } else {
    settings.oauth_message = [message = decoded("client.secret")] { return message; };
  }
  trial.client = Client{std::move(settings), decoded("client.certificate"),
                        text("client.outcome") == "denied"};
  return trial;
}

void try_brokers(const TrialSetup& setup, const Trial& trial, const sdk::Findings& findings) {
  const bool expects_denials = trial.client && trial.client->has_no_rights;
  trials::Run run(setup, findings);
  run.try_service(expects_denials ? trials::Questions() : trial.needs);
  if (!expects_denials) run.try_names(trial.needs);
  if (trial.client) run.try_client(*trial.client, trial.needs);
}

}  // namespace muster::gateway
