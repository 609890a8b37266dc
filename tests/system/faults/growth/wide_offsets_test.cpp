// Offset requests with so many partitions that their records are reordered.
#include "served.hpp"
#include "topics.hpp"

#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_delete_request.hpp>
#include <muster/protocol/messages/offset_delete_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>

namespace muster::sockets::wide_offsets_test {

TEST(WideOffsets, TheLastCommitOfAPartitionWinsAndOnlyNamedPartitionsAreDeleted) {
  const Served host;
  Client client(host.port());
  create_topic(client, "t", 600);
  find_loaded_coordinator(client, "g");

  protocol::OffsetCommitRequest commit;
  commit.group_id = "g";
  commit.topics.emplace_back().name = "t";
  for (int offset = 1199; offset >= 0; --offset) {
    auto& partition = commit.topics[0].partitions.emplace_back();
    partition.partition_index = offset % 600;
    partition.committed_offset = offset;
  }
  const auto committed = client.ask<protocol::OffsetCommitResponse>(commit, 9);
  EXPECT_EQ(committed.message.topics.at(0).partitions.at(0).partition_index, 599);

  protocol::OffsetDeleteRequest deletion;
  deletion.group_id = "g";
  deletion.topics.emplace_back().name = "t";
  for (int index = 0; index < 600; index += 2) deletion.topics[0].partitions.push_back({index});
  const auto deleted = client.ask<protocol::OffsetDeleteResponse>(deletion, 0);
  EXPECT_EQ(deleted.message.topics.at(0).partitions.at(0).partition_index, 0);

  protocol::OffsetFetchRequest fetch;
  fetch.groups.emplace_back().group_id = "g";
  fetch.groups[0].topics.reset();
  const auto fetched = client.ask<protocol::OffsetFetchResponse>(fetch, 9);
  const auto& partitions = fetched.message.groups.at(0).topics.at(0).partitions;
  ASSERT_EQ(partitions.size(), 300U);
  for (const auto& partition : partitions) {
    EXPECT_EQ(partition.partition_index % 2, 1);
    EXPECT_EQ(partition.committed_offset, partition.partition_index);
  }
}

}  // namespace muster::sockets::wide_offsets_test
