// The requests that read, write and delete a share group's start offsets on the upstream, and what
// their replies say. [shard]
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <map>
#include <string_view>

#include "topic_partition.hpp"

namespace muster::share {

using StartOffsets = std::map<TopicPartition, std::int64_t>;

// A step goes to the upstream's share group or, except for find_group, to its substitute.
enum class CopyStep : std::uint8_t { read, write, delete_offsets, find_group, delete_group };

struct CopyCall {
  CopyStep step = CopyStep::read;
  bool is_for_substitute = false;
  StartOffsets offsets = {};  // to write or delete; their topics are in the metadata
};

struct CopyReply {
  protocol::Error error = protocol::Error::none;  // of the whole call
  std::map<TopicPartition, protocol::Error> failed;
  StartOffsets offsets;      // that were read, of the topics in the metadata
  bool has_members = false;  // for find_group
};

void send_copy_call(std::string_view group, const CopyCall& call, std::uint64_t token,
                    const sdk::Metadata& metadata, sdk::Decision& decision);
CopyReply read_copy_reply(const CopyCall& call, const sdk::Reply& reply,
                          const sdk::Metadata& metadata);

}  // namespace muster::share
