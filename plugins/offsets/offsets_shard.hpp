// One shard of the offsets plugin: what the host calls, handed on to one function per API. State
// changes in replay only. [shard]
#pragma once

#include <string_view>

#include <muster/sdk/group_protocol.hpp>

#include "committed_offsets.hpp"
#include "offsets_protocol.hpp"
#include "steering_notices.hpp"

namespace muster::offsets {

class OffsetsShard {
 public:
  OffsetsShard(OffsetsProtocol& protocol, sdk::ShardHost host) : protocol_(protocol), host_(host) {}
  OffsetsShard(const OffsetsShard&) = delete;
  OffsetsShard& operator=(const OffsetsShard&) = delete;
  ~OffsetsShard();

  void replay(const sdk::Replayed& replayed, sdk::Directory& directory);

  void on_loaded(sdk::Decision& out) const;
  void decide(const sdk::Request& request, sdk::Decision& out) const;
  void on_timer(std::string_view key, sdk::Decision& out) const;
  void on_reply(std::uint64_t token, const sdk::Reply& reply, sdk::Decision& out) const;
  void on_expired(std::uint64_t token, sdk::Decision& out) const;
  void on_metadata(const sdk::Metadata& metadata, sdk::TopicChanges changes,
                   sdk::Decision& out) const;
  void digest(sdk::Digest part, sdk::BytesSink& out) const;

 private:
  const OffsetsProtocol& protocol_;
  sdk::ShardHost host_;
  std::int64_t loaded_ms_ = protocol_.host.wall_ms();
  CommittedOffsets offsets_;
  mutable SteeringNotices notices_;
};

}  // namespace muster::offsets
