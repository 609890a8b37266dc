// One shard of the streams protocol: its slots, each handing on to what its name says. Owner: the
// host's shard; every slot but replay only reads. [shard]
#pragma once

#include <common/shard_base.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <span>
#include <string_view>

#include "context.hpp"
#include "draft.hpp"

namespace muster::streams {

class StreamsGroups;

class Shard : public groups::ShardBase<Shard, Draft> {
 public:
  Shard(StreamsGroups& plugin, sdk::ShardHost host);

  void replay(const sdk::Replayed& replayed, sdk::Directory& directory);

  void on_loaded(sdk::Decision& decision) const;
  void decide(const sdk::Request& request, sdk::Decision& decision) const;
  void on_reply(std::uint64_t token, const sdk::Reply& reply, sdk::Decision& decision) const;
  void on_metadata(const sdk::Metadata& metadata, sdk::TopicChanges changes,
                   sdk::Decision& decision) const;
  void on_owner(std::string_view group, bool mine, sdk::Decision& decision) const;
  void digest(sdk::Digest part, sdk::BytesSink& out) const;

  void check_commit(const sdk::Commit& commit, std::span<std::int16_t> errors,
                    sdk::Decision& decision) const;
  std::int16_t check_fetch(const sdk::Fetcher& who) const;
  bool subscribes(std::string_view group, std::string_view topic) const;
  std::int16_t remove(std::string_view group, sdk::Decision& decision) const;
  void report(std::string_view id, sdk::BytesSink& out) const;

 private:
  friend ShardBase;

  [[nodiscard]] Context context() const {
    return {{host_, shard_, rebalances_}, state_, settings_, configured_, memory_};
  }
  // Drops what is kept of a group outside the state.
  void forget(std::string_view group) const;
  void arm_timers(std::string_view id, const Group& group, sdk::Decision& decision) const;
  void write_view(const groups::OffloadKey& key, const Group& group, sdk::InputSink& out) const;
  static void on_group_timer(Draft& draft, const TimerKey& key, sdk::Decision& decision);

  const Settings& settings_;
  const sdk::Host& host_;
  const sdk::Metric& rebalances_;
  sdk::ShardHost shard_;
  State state_;
  // Memory of what was worked out, and room for the next answer; no state.
  mutable ConfiguredTopologies configured_;
  mutable ShardMemory memory_;
  mutable protocol::Buffer body_;
};

}  // namespace muster::streams
