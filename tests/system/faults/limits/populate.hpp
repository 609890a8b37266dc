// Gives a host the topic "t" and the offsets of group "g", which generated requests name.
#pragma once

#include "sockets/served.hpp"
#include "sockets/topics.hpp"

#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>

namespace muster::limits {

// Commits `count` offsets with 4,000 bytes of metadata each, and returns the first error code.
inline std::int16_t commit_large_offsets(sockets::Client& client, int count) {
  const std::string metadata(4000, 'm');
  protocol::OffsetCommitRequest commit;
  commit.group_id = "g";
  auto& topic = commit.topics.emplace_back();
  topic.name = "t";
  for (int i = 0; i < count; ++i) {
    auto& partition = topic.partitions.emplace_back();
    partition.partition_index = i % 1000;
    partition.committed_metadata = metadata;
  }
  return client.ask<protocol::OffsetCommitResponse>(commit, 8)
      .message.topics.at(0)
      .partitions.at(0)
      .error_code;
}

// Returns the id of the topic.
inline protocol::Uuid populate(sockets::Client& client) {
  const protocol::Uuid id = sockets::create_topic(client, "t", 1000);
  sockets::find_loaded_coordinator(client, "g");
  EXPECT_EQ(commit_large_offsets(client, 500), 0);
  EXPECT_TRUE(client.send(sockets::produce("t", 1, 1)));
  EXPECT_TRUE(client.receive());
  return id;
}

}  // namespace muster::limits
