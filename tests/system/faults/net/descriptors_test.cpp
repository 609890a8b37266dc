// Connections and fetches stay within the open file limit.
#include "traffic.hpp"

#include <muster/protocol/messages/fetch_response.hpp>

namespace muster::sockets {
namespace {

TEST(Descriptors, TheSoftLimitIsRaised) {
  const Served host({}, {}, {"prlimit", "--nofile=128:1024"});
  std::vector<Client> clients;
  for (int i = 0; i < 200; ++i) ASSERT_TRUE(is_served(clients.emplace_back(host.port()))) << i;
}

TEST(Descriptors, StorageWorksWhileBothListenersAreFull) {
  constexpr std::int32_t partitions = 300;
  const Served host({}, {}, {"prlimit", "--nofile=256"});
  Client client(host.port());
  std::vector<Client> others;
  int served = 1;
  for (int i = 0; i < 260; ++i) {
    if (is_served(others.emplace_back(host.port()))) ++served;
    others.emplace_back(host.admin_port());
  }
  EXPECT_EQ(host.metric("muster_connections_max"), served);
  EXPECT_THAT(host.log(), ::testing::HasSubstr("raise ulimit -n"));

  create_topic(client, "t", partitions);
  append_records(client, "t", partitions, 17000);
  ASSERT_TRUE(others.front().send(request(fetch_of(partitions), 12, 1)));  // never read
  const auto fetched = client.ask<protocol::FetchResponse>(fetch_of(partitions), 12);
  ASSERT_EQ(std::ssize(fetched.message.responses.at(0).partitions), partitions);
  for (const auto& partition : fetched.message.responses[0].partitions) {
    ASSERT_EQ(partition.error_code, 0);
    ASSERT_GT(partition.records.value().size(), 17000U);
  }
  EXPECT_EQ(host.metric("muster_accept_failures_total"), 0);
}

TEST(Descriptors, AConnectionLimitRefusesByNameUntilAClientLeaves) {
  for (const std::string option : {"max.connections", "max.connections.per.ip"}) {
    const Served host({option + "=2", "host.threads=1"});
    const Client first(host.port());
    {
      const Client second(host.port());
      EXPECT_TRUE(is_served(second));
      EXPECT_FALSE(is_served(Client(host.port())));
    }
    EXPECT_THAT(host.log(), ::testing::HasSubstr(option + " (2) is reached"));
    await_metric(host, "muster_connections", 1, 1);
    EXPECT_TRUE(is_served(first));
    EXPECT_TRUE(host.answers());
  }
}

}  // namespace
}  // namespace muster::sockets
