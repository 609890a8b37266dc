// One shard of the upstream-offsets plugin: the host's callbacks. [shard]
#pragma once

#include <muster/sdk/group_protocol.hpp>

#include "moves/mover.hpp"
#include "state.hpp"
#include "steering_notices.hpp"
#include "upstream_offsets.hpp"

namespace muster::upstream_offsets {

class Shard {
 public:
  Shard(UpstreamOffsets& plugin, sdk::ShardHost host)
      : plugin_(plugin), host_(host), state_(plugin.metrics) {}

  void replay(const sdk::Replayed& replayed, sdk::Directory&) { state_.replay(replayed); }

  void on_loaded(sdk::Decision& out) const;
  void decide(const sdk::Request& request, sdk::Decision& out) const;
  std::int16_t check_join(std::string_view group, sdk::Decision& out) const;
  void on_reply(std::uint64_t token, const sdk::Reply& reply, sdk::Decision& out) const;
  void on_expired(std::uint64_t token, sdk::Decision& out) const;
  void on_timer(std::string_view key, sdk::Decision& out) const;
  void digest(sdk::Digest part, sdk::BytesSink& out) const { out.write(state_.digest(part)); }

 private:
  const UpstreamOffsets& plugin_;
  sdk::ShardHost host_;
  State state_;
  mutable offsets::SteeringNotices notices_;
  mutable MoveMemory moves_;
};

}  // namespace muster::upstream_offsets
