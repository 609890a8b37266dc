// Slow senders and readers hold a bounded amount of memory and do not stop other clients.
#include "traffic.hpp"

#include <thread>

namespace muster::sockets {
namespace {

TEST(NetworkBuffers, ConcurrentFramesOverTheLimitAllComplete) {
  const Served host({"limits.in_flight_bytes=1048576"});
  const Buffer frames =
      joined({padded_request(3U << 20), padded_request(65533), padded_request(65532)});
  std::vector<std::jthread> threads(8);
  for (auto& thread : threads) {
    thread = std::jthread([&] {
      const Client client(host.port());
      ASSERT_TRUE(client.send(frames));
      for (int i = 0; i < 3; ++i) ASSERT_TRUE(client.receive());
    });
  }
  threads.clear();
  await_metric(host, "muster_receiving_bytes", 0, 0);
}

TEST(NetworkBuffers, AStalledSenderLetsSmallerRequestsPassAndYieldsToALargeOne) {
  const Served host({"limits.in_flight_bytes=1048576"});
  const Buffer large = padded_request(3U << 20);
  const Client stalled(host.port());
  ASSERT_TRUE(stalled.send(Bytes(large).first(100000)));
  await_metric(host, "muster_receiving_bytes", static_cast<double>(large.size()));
  const Client other(host.port());
  EXPECT_TRUE(is_served(other));
  EXPECT_TRUE(other.send(padded_request(1000000)) && other.receive());
  EXPECT_EQ(host.metric("muster_connections_limit_closed_total"), 0);

  EXPECT_TRUE(other.send(large) && other.receive());
  EXPECT_EQ(stalled.read_to_end(), 0U);
  EXPECT_THAT(host.log(), ::testing::HasSubstr("limits.in_flight_bytes"));
}

TEST(NetworkBuffers, AParkedRequestOverTheLimitDoesNotStopSmallOnes) {
  const Served host({"limits.in_flight_bytes=1048576"});
  Client client(host.port());
  create_topic(client, "t", 1);
  Buffer frame = long_poll("t", 600000, 1);
  frame.resize(2U << 20);
  ASSERT_TRUE(client.send(framed(Bytes(frame).subspan(4))));
  await_metric(host, "muster_in_flight_bytes", 1 << 20);
  EXPECT_TRUE(host.answers());
}

TEST(NetworkBuffers, ClientsThatNeverReadAreBoundedAndClosed) {
  const Served host({"limits.in_flight_bytes=1048576", "log.storage=memory", "host.threads=1"});
  Client client(host.port());
  create_topic(client, "t", 20);
  append_records(client, "t", 20, 1000000);
  const Buffer fetch = request(fetch_of(20), 12, 1);
  std::vector<Client> readers;
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(readers.emplace_back(host.port()).send(fetch));
  await_metric(host, "muster_connections_limit_closed_total", 12);
  EXPECT_LT(host.metric("muster_unsent_bytes"), 170e6);
  EXPECT_TRUE(is_served(client));
  await_metric(host, "muster_connections", 1, 1);
  await_metric(host, "muster_unsent_bytes", 0, 0);
  ASSERT_TRUE(client.send(fetch));
  EXPECT_GT(client.receive().value().size(), 20000000U);
}

TEST(NetworkBuffers, ResponsesBehindALongPollCountAgainstTheConnectionsLimit) {
  const Served host({"limits.connection_bytes=100000", "limits.connection_requests=1000"});
  Client client(host.port());
  create_topic(client, "empty", 1);
  constexpr int behind = 900;
  const Buffer quick = many_requests(behind * many_requests(1).size());
  ASSERT_TRUE(client.send(joined({long_poll("empty", 600000, 1), quick})));
  await_metric(host, "muster_connections_unread", 1);
  EXPECT_NEAR(host.metric("muster_unsent_bytes"), 100000, 1000);
  const Client producer(host.port());
  ASSERT_TRUE(producer.send(produce("empty", 1, 1)));
  for (int i = 0; i <= behind; ++i) ASSERT_TRUE(client.receive());
  await_metric(host, "muster_unsent_bytes", 0, 0);
}

TEST(NetworkBuffers, ALargeRequestBehindALongPollYieldsToAnother) {
  const Served host({"limits.in_flight_bytes=1048576"});
  Client waiting(host.port());
  create_topic(waiting, "empty", 1);
  Buffer frame = long_poll("empty", 0, 2);
  frame.resize(3U << 20);
  ASSERT_TRUE(
      waiting.send(joined({long_poll("empty", 600000, 1), framed(Bytes(frame).subspan(4))})));
  await_metric(host, "muster_receiving_bytes", static_cast<double>(frame.size()));
  const Client other(host.port());
  EXPECT_TRUE(other.send(padded_request(3U << 20)) && other.receive());
  EXPECT_EQ(waiting.read_to_end(), 0U);
}

}  // namespace
}  // namespace muster::sockets
