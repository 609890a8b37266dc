// Which connections are counted against which limit.
#include "net/connection_quota.hpp"
#include "support/error_text.hpp"

#include <gtest/gtest.h>

namespace muster::host {
namespace {

using muster::testing::error_text;

TEST(ConnectionQuota, CountsEachAddressAndLetsTheLocalSocketIntoAFullHost) {
  LimitsConfig limits;
  limits.max_connections = 2;
  limits.max_connections_per_ip = 1;
  ConnectionQuota quota(limits, 100);
  EXPECT_EQ(error_text(quota.add("/a")), "");
  EXPECT_EQ(error_text(quota.add("/a")), "max.connections.per.ip (1) is reached");
  EXPECT_EQ(error_text(quota.add("/b")), "");
  EXPECT_EQ(error_text(quota.add("/c")), "max.connections (2) is reached");
  quota.remove("/a");
  EXPECT_EQ(error_text(quota.add("/a")), "");
  for (int i = 0; i < 4; ++i) EXPECT_EQ(error_text(quota.add("/local")), "");
  EXPECT_EQ(error_text(quota.add("/local")), "max.connections (2) is reached");
}

TEST(ConnectionQuota, AProxiedConnectionCountsAtOnceButForItsAddressOnlyAfterItsHeader) {
  LimitsConfig limits;
  limits.max_connections = 3;
  limits.max_connections_per_ip = 1;
  ConnectionQuota quota(limits, 100);
  const std::string unknown(unknown_client_host);
  for (int i = 0; i < 3; ++i) EXPECT_EQ(error_text(quota.add(unknown)), "");
  EXPECT_EQ(error_text(quota.attribute("/a")), "");
  EXPECT_EQ(error_text(quota.attribute("/a")), "max.connections.per.ip (1) is reached");
  EXPECT_EQ(error_text(quota.add(unknown)), "max.connections (3) is reached");
  quota.remove(unknown);
  EXPECT_EQ(error_text(quota.add("/a")), "max.connections.per.ip (1) is reached");
  EXPECT_EQ(error_text(quota.add("/b")), "");
}

TEST(ConnectionQuota, CapacityLeavesDescriptorsForStorage) {
  HostConfig config;
  config.threads = 4;
  EXPECT_EQ(connection_capacity(64, config), 8U);
  EXPECT_EQ(connection_capacity(1024, config), 443U);
  EXPECT_EQ(connection_capacity(65536, config), 60347U);
  EXPECT_EQ(connection_capacity(65536, config, true), 30157U);
}

}  // namespace
}  // namespace muster::host
