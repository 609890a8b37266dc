#include "access.hpp"

#include <muster/protocol/messages/alter_user_scram_credentials_request.hpp>
#include <muster/protocol/messages/alter_user_scram_credentials_response.hpp>
#include <muster/protocol/messages/create_acls_request.hpp>
#include <muster/protocol/messages/create_acls_response.hpp>
#include <muster/protocol/messages/describe_acls_request.hpp>
#include <muster/protocol/messages/describe_acls_response.hpp>
#include <muster/protocol/messages/describe_user_scram_credentials_request.hpp>
#include <muster/protocol/messages/describe_user_scram_credentials_response.hpp>

#include <gtest/gtest.h>

#include <set>
#include <string_view>
#include <tuple>

#include "client.hpp"

namespace muster::sockets::released {
namespace {

// Resource type, name and pattern type; principal and host; operation and permission.
using Acl = std::tuple<std::int8_t, std::string_view, std::int8_t, std::string_view,
                       std::string_view, std::int8_t, std::int8_t>;

std::set<Acl> stored_acls() {
  return {{2, "orders", 3, "User:alice", "*", 3, 3},
          {3, "billing-", 4, "User:bob", "127.0.0.2", 2, 2}};
}

constexpr std::int8_t scram_sha_256 = 1;
constexpr std::int32_t scram_iterations = 8192;

}  // namespace

void write_access(std::uint16_t port) {
  Client client(port);
  protocol::CreateAclsRequest create;
  for (const auto& [type, name, pattern, principal, host, operation, permission] : stored_acls()) {
    create.creations.push_back({type, name, pattern, principal, host, operation, permission});
  }
  client.ask<protocol::CreateAclsResponse>(create, 3);
  const Buffer secret(32, 7);
  protocol::AlterUserScramCredentialsRequest alter;
  alter.upsertions.push_back({"alice", scram_sha_256, scram_iterations, secret, secret});
  client.ask<protocol::AlterUserScramCredentialsResponse>(alter, 0);
}

void expect_access(std::uint16_t port) {
  Client client(port);
  constexpr std::int8_t any = 1;
  const auto described = client.ask<protocol::DescribeAclsResponse>(
      protocol::DescribeAclsRequest{any, std::nullopt, any, std::nullopt, std::nullopt, any, any},
      3);
  std::set<Acl> acls;
  for (const auto& resource : described.message.resources) {
    for (const auto& acl : resource.acls) {
      acls.emplace(resource.resource_type, resource.resource_name, resource.pattern_type,
                   acl.principal, acl.host, acl.operation, acl.permission_type);
    }
  }
  EXPECT_EQ(acls, stored_acls());
  const auto users = client.ask<protocol::DescribeUserScramCredentialsResponse>(
      protocol::DescribeUserScramCredentialsRequest{std::nullopt}, 0);
  const auto& alice = users.message.results.at(0);
  EXPECT_EQ(alice.user, "alice");
  EXPECT_EQ(alice.credential_infos.at(0).mechanism, scram_sha_256);
  EXPECT_EQ(alice.credential_infos.at(0).iterations, scram_iterations);
}

}  // namespace muster::sockets::released
