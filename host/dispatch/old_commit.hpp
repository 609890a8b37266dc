// Version 1 of OffsetCommit, for which Kafka 4 has no schema. Group protocols get it as version 2,
// whose response is the same. See docs/decisions/relayed-versions.md.
#pragma once

#include "runtime/bytes.hpp"

#include <muster/abi/request.h>
#include <muster/protocol/apis.hpp>
#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

#include <optional>

namespace muster::host {

[[nodiscard]] constexpr bool is_commit_in_version_1(const muster_request& request) {
  return request.api_key == protocol::api::offset_commit && request.version == 1;
}

// Drops the partitions' commit timestamps, and asks for the default retention time. Returns nothing
// if the body is malformed.
[[nodiscard]] inline std::optional<Buffer> commit_in_version_2(Bytes version_1) {
  constexpr bool compact = false;
  protocol::Reader in(version_1);
  Buffer version_2;
  {
    protocol::Writer out(version_2);
    out.reserve(version_1.size() + sizeof(std::int64_t));
    const auto copy_count = [&] {
      const std::int32_t count = in.read_count(compact, 1);
      out.write_int32(count);
      return count;
    };
    out.write_string(in.read_string(compact), compact);  // GroupId
    out.write_int32(in.read_int32());                    // GenerationId
    out.write_string(in.read_string(compact), compact);  // MemberId
    out.write_int64(-1);                                 // RetentionTimeMs
    for (std::int32_t topics = copy_count(); topics > 0 && in.ok(); --topics) {
      out.write_string(in.read_string(compact), compact);
      for (std::int32_t partitions = copy_count(); partitions > 0 && in.ok(); --partitions) {
        out.write_int32(in.read_int32());  // PartitionIndex
        out.write_int64(in.read_int64());  // CommittedOffset
        in.read_int64();                   // CommitTimestamp
        out.write_nullable_string(in.read_nullable_string(compact), compact);
      }
    }
  }
  if (!in.ok()) return std::nullopt;
  return version_2;
}

}  // namespace muster::host
