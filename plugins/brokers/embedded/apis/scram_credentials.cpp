// DescribeUserScramCredentials and AlterUserScramCredentials. They cover the stored credentials,
// and not the users of sasl.users.file.
#include "apis/handlers.hpp"

#include <deque>
#include <map>

#include <muster/sdk/text.hpp>

#include <muster/protocol/messages/alter_user_scram_credentials_request.hpp>
#include <muster/protocol/messages/alter_user_scram_credentials_response.hpp>
#include <muster/protocol/messages/describe_user_scram_credentials_request.hpp>
#include <muster/protocol/messages/describe_user_scram_credentials_response.hpp>

#include "security/access_control.hpp"

namespace muster::embedded {
namespace {

using client::Mechanism;
using protocol::AlterUserScramCredentialsRequest;
using protocol::AlterUserScramCredentialsResponse;
using protocol::DescribeUserScramCredentialsRequest;
using protocol::DescribeUserScramCredentialsResponse;
using Upsertion = AlterUserScramCredentialsRequest::ScramCredentialUpsertion;
using UserFaults = std::map<std::string_view, TopicFault>;

constexpr std::int32_t stored_iterations_max = 16384;  // Kafka's limit
constexpr std::size_t credential_field_bytes_max = 4096;
constexpr std::size_t credentials_per_request_max = 10'000;

TopicFault credential_key_fault(std::string_view user, Mechanism mechanism) {
  if (user.empty()) return {Error::unacceptable_credential, "Username must not be empty"};
  if (mechanism != Mechanism::scram_sha_256 && mechanism != Mechanism::scram_sha_512) {
    return {Error::unsupported_sasl_mechanism, "Unknown SCRAM mechanism"};
  }
  return {};
}

TopicFault upsertion_fault(const Upsertion& asked) {
  TopicFault fault = credential_key_fault(asked.name, Mechanism{asked.mechanism});
  if (fault.error != Error::none) return fault;
  if (asked.iterations < client::scram_iterations_min) {
    return {Error::unacceptable_credential, "Too few iterations"};
  }
  if (asked.iterations > stored_iterations_max) {
    return {Error::unacceptable_credential, "Too many iterations"};
  }
  for (const std::size_t size :
       {asked.name.size(), asked.salt.size(), asked.salted_password.size()}) {
    if (size == 0 || size > credential_field_bytes_max) {
      return {Error::unacceptable_credential,
              sdk::text("The username, salt and salted password must each have 1 to ",
                        credential_field_bytes_max, " bytes")};
    }
  }
  return {};
}

// As in Kafka, a user's first error is the result, and nothing changes for a user named twice.
UserFaults check_alterations(const AlterUserScramCredentialsRequest& body,
                             const Credentials& stored) {
  UserFaults users;
  const auto add = [&](std::string_view user, const TopicFault& fault) {
    const auto [at, is_new] = users.emplace(user, fault);
    if (is_new || at->second.error != Error::none) return;
    at->second = {Error::duplicate_resource,
                  "A user credential cannot be altered twice in the same request"};
  };
  for (const auto& asked : body.deletions) {
    const Mechanism mechanism{asked.mechanism};
    TopicFault fault = credential_key_fault(asked.name, mechanism);
    if (fault.error == Error::none && !stored.contains({std::string(asked.name), mechanism})) {
      fault = {Error::resource_not_found,
               "Attempt to delete a user credential that does not exist"};
    }
    add(asked.name, fault);
  }
  for (const Upsertion& asked : body.upsertions) add(asked.name, upsertion_fault(asked));
  return users;
}

UserFaults alter_credentials(Core& core, const std::string& principal,
                             const AlterUserScramCredentialsRequest& body) {
  Credentials next = core.access->state().credentials;
  UserFaults users = check_alterations(body, next);
  std::vector<std::pair<std::string_view, std::string>> changes;  // user and log line
  const auto accept = [&](std::string_view action, const auto& asked) {
    if (users.at(asked.name).error != Error::none) return false;
    changes.emplace_back(asked.name,
                         sdk::text(action, " credential by=", principal, " mechanism=",
                                   client::name(Mechanism{asked.mechanism}), " user=", asked.name));
    return true;
  };
  for (const auto& asked : body.deletions) {
    if (accept("deleted", asked)) next.erase({std::string(asked.name), Mechanism{asked.mechanism}});
  }
  for (const Upsertion& asked : body.upsertions) {
    if (!accept("stored", asked)) continue;
    const Mechanism mechanism{asked.mechanism};
    next[{std::string(asked.name), mechanism}] = {
        std::string(protocol::as_text(asked.salt)), asked.iterations,
        client::scram_keys(mechanism, protocol::as_text(asked.salted_password))};
  }
  if (changes.empty()) return users;
  const TopicFault stored = core.access->set_credentials(std::move(next));
  for (const auto& [user, line] : changes) {
    users.at(user) = stored;
    if (stored.error == Error::none) core.host.info(line);
  }
  return users;
}

// The response points into `users`.
AlterUserScramCredentialsResponse alteration_response(const UserFaults& users) {
  AlterUserScramCredentialsResponse response;
  for (const auto& [user, fault] : users) {
    response.results.push_back({user, protocol::code(fault.error), fault.message});
    if (fault.error == Error::none) response.results.back().error_message.reset();
  }
  return response;
}

// The response points into all three arguments.
DescribeUserScramCredentialsResponse describe_credentials(
    const Credentials& stored, const DescribeUserScramCredentialsRequest& body,
    std::deque<std::string>& texts) {
  std::map<std::string_view, int> users;  // how often each is named
  if (body.users && !body.users->empty()) {
    for (const auto& user : *body.users) ++users[user.name];
  } else {
    for (const auto& [key, credential] : stored) users[key.first] = 1;
  }
  DescribeUserScramCredentialsResponse response;
  for (const auto& [user, times] : users) {
    auto& result = response.results.emplace_back();
    result.user = user;
    const bool once = times == 1;
    for (auto at = stored.lower_bound({std::string(user), Mechanism::plain});
         once && at != stored.end() && at->first.first == user; ++at) {
      result.credential_infos.push_back(
          {std::to_underlying(at->first.second), at->second.iterations});
    }
    if (!result.credential_infos.empty()) continue;
    result.error_code =
        protocol::code(once ? Error::resource_not_found : Error::duplicate_resource);
    result.error_message = texts.emplace_back(sdk::text(
        once ? "Attempt to describe a user credential that does not exist: "
             : "Cannot describe SCRAM credentials for the same user twice in a single request: ",
        user));
  }
  return response;
}

}  // namespace

void handle_describe_user_scram_credentials(Core& core, const sdk::Request& request,
                                            sdk::Answer& answer) {
  using Request = DescribeUserScramCredentialsRequest;
  if (!protocol::decode<Request>(request.body(), request.version())) return answer.close();
  if (!core.may_cluster(request, sdk::Operation::describe)) {
    DescribeUserScramCredentialsResponse response;
    response.error_code = protocol::code(Error::cluster_authorization_failed);
    response.error_message = cluster_denied;
    return reply(request, answer, response);
  }
  core.access->serve_later<Request>(request, answer, [&core](const auto& asked, const auto& send) {
    std::deque<std::string> texts;
    send(describe_credentials(core.access->state().credentials, asked, texts));
  });
}

void handle_alter_user_scram_credentials(Core& core, const sdk::Request& request,
                                         sdk::Answer& answer) {
  using Request = AlterUserScramCredentialsRequest;
  const auto body = protocol::decode<Request>(request.body(), request.version());
  if (!body) return answer.close();
  TopicFault refused;
  if (!core.may_cluster(request, sdk::Operation::alter)) {
    refused = {Error::cluster_authorization_failed, std::string(cluster_denied)};
  } else if (body->deletions.size() + body->upsertions.size() > credentials_per_request_max) {
    refused = {Error::invalid_request, sdk::text("A request can alter at most ",
                                                 credentials_per_request_max, " credentials.")};
  }
  if (refused.error != Error::none) {
    UserFaults users;
    for (const auto& asked : body->deletions) users.emplace(asked.name, refused);
    for (const auto& asked : body->upsertions) users.emplace(asked.name, refused);
    return reply(request, answer, alteration_response(users));
  }
  core.access->serve_later<Request>(
      request, answer,
      [&core, principal = std::string(request.principal())](const auto& asked, const auto& send) {
        send(alteration_response(alter_credentials(core, principal, asked)));
      });
}

}  // namespace muster::embedded
