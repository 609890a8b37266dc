// What `muster cluster status` prints in the middle of an upgrade.
#include "cli/cluster_status.hpp"

#include <muster/protocol/messages/describe_hosts_response.hpp>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include <sstream>

namespace muster::host::cluster_status_test {

protocol::DescribeHostsResponse during_an_upgrade() {
  protocol::DescribeHostsResponse status;
  status.name = "prod";
  status.hosts = {
      {"c", "h3:1", false, false, "connection refused", "1.0", 10, {{"s", "x.store", "1"}}},
      {"a", "h1:1", true, false, "", "1.1", 11, {{"t", "x.store", "1"}, {"m", "x.mine", "2"}}},
      {"b", "h2:1", false, true, "", "1.0", 10, {{"s", "x.store", "1"}, {"m", "x.mine", "1"}}}};
  status.spaces = {
      {"groups", 4, {{1, 7, "active"}, {1, 0, "loading"}, {0, 3, "unknown"}, {-1, 0, "unowned"}}}};
  return status;
}

std::string printed(const protocol::DescribeHostsResponse& status, bool json) {
  std::ostringstream out;
  print_cluster_status(status, json, out);
  return out.str();
}

TEST(ClusterStatus, NamesWhatDiffersBetweenHosts) {
  EXPECT_EQ(printed(during_an_upgrade(), false), R"(deployment  prod
hosts       1 leaving, 1 unreachable, 1 up
shards      1 active, 1 loading, 1 unknown, 1 unowned
differences version, assignors, x.mine

HOST  VERSION  STATE        SHARDS  ID  NOTE
h1:1  1.1      up                2  a   responded
h2:1  1.0      leaving           0  b
h3:1  1.0      unreachable       1  c   connection refused

DIFFERENCE  VALUE    HOSTS
version     1.0      h2:1, h3:1
version     1.1      h1:1
assignors   a        h2:1, h3:1
assignors   b        h1:1
x.mine      1        h2:1
x.mine      2        h1:1
x.mine      missing  h3:1

PLUGIN   VERSION  HOSTS
x.mine   1        h2:1
x.mine   2        h1:1
x.mine   missing  h3:1
x.store  1        all

SHARD     OWNER  EPOCH  STATE
groups/0  h1:1       7  active
groups/1  h1:1       -  loading
groups/2  h3:1       3  unknown
groups/3  -          -  unowned
)");
}

TEST(ClusterStatus, JsonNamesOwnersByTheirIds) {
  using nlohmann::json;
  auto status = during_an_upgrade();
  status.spaces[0].shards[3].owner = 3;  // There is no such host.
  const json report = json::parse(printed(status, true));
  EXPECT_EQ(report["differences"], json::parse(R"(["version", "assignors", "x.mine"])"));
  EXPECT_EQ(report["hosts"][2], json::parse(R"({"id": "c", "address": "h3:1", "version": "1.0",
      "state": "unreachable", "problem": "connection refused", "responded": false, "shards": 1,
      "assignors": "a", "plugins": [{"name": "s", "id": "x.store", "version": "1"}]})"));
  EXPECT_EQ(report["spaces"], json::parse(R"([{"name": "groups", "generation": 4, "shards": [
      {"shard": 0, "owner": "a", "epoch": 7, "state": "active"},
      {"shard": 1, "owner": "a", "epoch": null, "state": "loading"},
      {"shard": 2, "owner": "c", "epoch": 3, "state": "unknown"},
      {"shard": 3, "owner": null, "epoch": null, "state": "unowned"}]}])"));
}

}  // namespace muster::host::cluster_status_test
