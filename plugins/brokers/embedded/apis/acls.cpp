// DescribeAcls, CreateAcls and DeleteAcls.
#include "apis/handlers.hpp"

#include <algorithm>
#include <deque>

#include <muster/protocol/messages/create_acls_request.hpp>
#include <muster/protocol/messages/create_acls_response.hpp>
#include <muster/protocol/messages/delete_acls_request.hpp>
#include <muster/protocol/messages/delete_acls_response.hpp>
#include <muster/protocol/messages/describe_acls_request.hpp>
#include <muster/protocol/messages/describe_acls_response.hpp>
#include <muster/sdk/text.hpp>

#include "security/access_control.hpp"

namespace muster::embedded {
namespace {

using protocol::CreateAclsRequest;
using protocol::CreateAclsResponse;
using protocol::DeleteAclsRequest;
using protocol::DeleteAclsResponse;
using protocol::DescribeAclsRequest;
using protocol::DescribeAclsResponse;

constexpr std::size_t acls_per_request_max = 10'000;
constexpr std::string_view no_authorizer = "No Authorizer is configured.";

TopicFault too_many_acls() {
  return {Error::invalid_request,
          sdk::text("A request can name or delete at most ", acls_per_request_max, " ACLs.")};
}

// Why the whole request is refused, if it is.
TopicFault refusal(const Core& core, const sdk::Request& request, sdk::Operation operation,
                   std::string_view disabled, std::size_t entries = 1) {
  if (!core.may_cluster(request, operation)) {
    return {Error::cluster_authorization_failed, std::string(cluster_denied)};
  }
  if (core.access->authorizer() == nullptr) {
    return {Error::security_disabled, std::string(disabled)};
  }
  return entries > acls_per_request_max ? too_many_acls() : TopicFault{};
}

// The result points into `fault`.
template <class Result>
Result acl_result(const TopicFault& fault) {
  Result result;
  result.error_code = protocol::code(fault.error);
  result.error_message.reset();
  if (fault.error != Error::none) result.error_message = fault.message;
  return result;
}

template <class Wire>
acls::Filter to_filter(const Wire& wire) {
  return {acls::ResourceType{wire.resource_type_filter},
          wire.resource_name_filter,
          acls::PatternType{wire.pattern_type_filter},
          wire.principal_filter,
          wire.host_filter,
          acls::Operation{wire.operation},
          acls::Permission{wire.permission_type}};
}

template <class Wire>
void show_pattern(const acls::Binding& acl, Wire& out) {
  out.resource_type = std::to_underlying(acl.resource_type);
  out.resource_name = acl.resource_name;
  out.pattern_type = std::to_underlying(acl.pattern_type);
}

template <class Wire>
void show_entry(const acls::Binding& acl, Wire& out) {
  out.principal = acl.principal;
  out.host = acl.host;
  out.operation = std::to_underlying(acl.operation);
  out.permission_type = std::to_underlying(acl.permission);
}

DescribeAclsResponse list_acls(const std::vector<acls::Binding>& all, const acls::Filter& filter) {
  DescribeAclsResponse response;
  const acls::Binding* last = nullptr;
  for (const acls::Binding& acl : all) {
    if (!filter.matches(acl)) continue;
    if (last == nullptr || last->resource_type != acl.resource_type ||
        last->resource_name != acl.resource_name || last->pattern_type != acl.pattern_type) {
      show_pattern(acl, response.resources.emplace_back());
    }
    show_entry(acl, response.resources.back().acls.emplace_back());
    last = &acl;
  }
  return response;
}

// The audit trail of changes.
void log_acls(const Core& core, std::string_view action, const std::string& principal,
              const std::vector<acls::Binding>& changed) {
  for (const acls::Binding& acl : changed) {
    core.host.info(action, " ACL by=", principal, ": ", acl.to_string());
  }
}

// Returns a result for each creation.
std::vector<TopicFault> create_acls(Core& core, const std::string& principal,
                                    const CreateAclsRequest& body) {
  std::vector<TopicFault> faults;
  std::vector<acls::Binding> all = core.access->state().acls;
  std::vector<acls::Binding> added;
  for (const auto& wire : body.creations) {
    acls::Binding acl{acls::ResourceType{wire.resource_type},
                      std::string(wire.resource_name),
                      acls::PatternType{wire.resource_pattern_type},
                      std::string(wire.principal),
                      std::string(wire.host),
                      acls::Operation{wire.operation},
                      acls::Permission{wire.permission_type}};
    const auto invalid = acl.fault();
    faults.push_back(invalid ? TopicFault{Error::invalid_request, *invalid} : TopicFault{});
    if (!invalid && !std::ranges::binary_search(all, acl)) added.push_back(std::move(acl));
  }
  all.insert(all.end(), added.begin(), added.end());
  const TopicFault stored = core.access->set_acls(std::move(all));
  if (stored.error == Error::none) log_acls(core, "created", principal, added);
  for (TopicFault& fault : faults) {
    if (fault.error == Error::none) fault = stored;
  }
  return faults;
}

class AclDeletion {
 public:
  explicit AclDeletion(Core& core) : core_(core), acls_(core.access->authorizer()->acls()) {}

  // Every filter sees the ACLs as they were before the request. The response points into *this.
  DeleteAclsResponse run(const std::string& principal, const DeleteAclsRequest& body) {
    DeleteAclsResponse response;
    for (const auto& wire : body.filters) {
      response.filter_results.push_back(select(to_filter(wire)));
      if (matches_ > acls_per_request_max) return all_refused(body, too_many_acls());
    }
    std::vector<acls::Binding> kept;
    std::vector<acls::Binding> deleted;
    for (std::size_t i = 0; i < selected_.size(); ++i) {
      (selected_[i] ? deleted : kept).push_back(acls_->bindings()[i]);
    }
    TopicFault stored = core_.access->set_acls(std::move(kept));
    if (stored.error != Error::none) return all_refused(body, std::move(stored));
    log_acls(core_, "deleted", principal, deleted);
    return response;
  }

 private:
  using Result = DeleteAclsResponse::DeleteAclsFilterResult;

  Result select(const acls::Filter& filter) {
    if (auto invalid = filter.fault()) {
      return acl_result<Result>(faults_.emplace_back(Error::invalid_request, *std::move(invalid)));
    }
    auto result = acl_result<Result>({});
    for (std::size_t i = 0; i < selected_.size(); ++i) {
      const acls::Binding& acl = acls_->bindings()[i];
      if (!filter.matches(acl)) continue;
      selected_[i] = true;
      ++matches_;
      auto& match = result.matching_acls.emplace_back();
      match.error_message.reset();
      show_pattern(acl, match);
      show_entry(acl, match);
    }
    return result;
  }

  DeleteAclsResponse all_refused(const DeleteAclsRequest& body, TopicFault fault) {
    DeleteAclsResponse response;
    response.filter_results.assign(body.filters.size(),
                                   acl_result<Result>(faults_.emplace_back(std::move(fault))));
    return response;
  }

  Core& core_;
  const sdk::Snapshot<acls::AclSet> acls_;
  std::vector<bool> selected_ = std::vector<bool>(acls_->bindings().size());
  std::size_t matches_ = 0;
  std::deque<TopicFault> faults_;
};

}  // namespace

void handle_describe_acls(Core& core, const sdk::Request& request, sdk::Answer& answer) {
  const auto body = protocol::decode<DescribeAclsRequest>(request.body(), request.version());
  if (!body) return answer.close();
  TopicFault refused =
      refusal(core, request, sdk::Operation::describe, "No Authorizer is configured on the broker");
  if (const auto invalid = to_filter(*body).fault(); invalid && refused.error == Error::none) {
    refused = {Error::invalid_request, *invalid};
  }
  if (refused.error != Error::none) {
    return reply(request, answer, acl_result<DescribeAclsResponse>(refused));
  }
  core.access->serve_later<DescribeAclsRequest>(
      request, answer, [&core](const DescribeAclsRequest& asked, const auto& send) {
        send(list_acls(core.access->state().acls, to_filter(asked)));
      });
}

void handle_create_acls(Core& core, const sdk::Request& request, sdk::Answer& answer) {
  using Result = CreateAclsResponse::AclCreationResult;
  const auto body = protocol::decode<CreateAclsRequest>(request.body(), request.version());
  if (!body) return answer.close();
  const std::size_t count = body->creations.size();
  const TopicFault refused = refusal(core, request, sdk::Operation::alter, no_authorizer, count);
  if (refused.error != Error::none) {
    CreateAclsResponse response;
    response.results.assign(count, acl_result<Result>(refused));
    return reply(request, answer, response);
  }
  core.access->serve_later<CreateAclsRequest>(
      request, answer,
      [&core, principal = std::string(request.principal())](const auto& asked, const auto& send) {
        const std::vector<TopicFault> faults = create_acls(core, principal, asked);
        CreateAclsResponse response;
        for (const TopicFault& fault : faults)
          response.results.push_back(acl_result<Result>(fault));
        send(response);
      });
}

void handle_delete_acls(Core& core, const sdk::Request& request, sdk::Answer& answer) {
  const auto body = protocol::decode<DeleteAclsRequest>(request.body(), request.version());
  if (!body) return answer.close();
  const std::size_t count = body->filters.size();
  const TopicFault refused = refusal(core, request, sdk::Operation::alter, no_authorizer, count);
  if (refused.error != Error::none) {
    DeleteAclsResponse response;
    response.filter_results.assign(count,
                                   acl_result<DeleteAclsResponse::DeleteAclsFilterResult>(refused));
    return reply(request, answer, response);
  }
  core.access->serve_later<DeleteAclsRequest>(
      request, answer,
      [&core, principal = std::string(request.principal())](const auto& asked, const auto& send) {
        send(AclDeletion(core).run(principal, asked));
      });
}

}  // namespace muster::embedded
