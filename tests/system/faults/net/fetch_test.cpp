// Batch boundaries and missing timestamps do not show in fetches.
#include "traffic.hpp"

#include <muster/protocol/messages/fetch_response.hpp>

#include <thread>

namespace muster::sockets {
namespace {

TEST(LogLayout, ABatchThatDoesNotFitCountsTowardsMinBytes) {
  const Served host;
  Client client(host.port());
  create_topic(client, "t", 2);
  append_records(client, "t", 2, 1000);
  auto fetch = fetch_of(2);
  fetch.min_bytes = fetch.max_bytes = 1500;
  fetch.max_wait_ms = 600000;
  const auto fetched = client.ask<protocol::FetchResponse>(fetch, 12);
  EXPECT_GT(fetched.message.responses.at(0).partitions.at(0).records.value().size(), 1000U);
}

TEST(LogLayout, ARecordWithoutATimestampExpires) {
  const Served host({"log.retention.ms=50", "log.retention.check.interval.ms=20"});
  Client client(host.port());
  create_topic(client, "t", 1);
  append_records(client, "t", 1, 10);
  auto fetch = fetch_of(1);
  fetch.topics[0].partitions[0].fetch_offset = 1;
  const auto until = std::chrono::steady_clock::now() + patience;
  for (;;) {
    const auto fetched = client.ask<protocol::FetchResponse>(fetch, 12);
    if (fetched.message.responses.at(0).partitions.at(0).log_start_offset == 1) break;
    ASSERT_LT(std::chrono::steady_clock::now(), until);
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
}

}  // namespace
}  // namespace muster::sockets
