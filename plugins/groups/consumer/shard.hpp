// One shard of the consumer protocol: its slots, each handing on to what its name says. Owner: the
// host's shard; every slot but replay only reads. [shard]
#pragma once

#include <common/shard_base.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <span>
#include <string_view>

#include "classic/previews.hpp"
#include "context.hpp"
#include "draft.hpp"
#include "membership/heartbeat.hpp"
#include "state.hpp"

namespace muster::consumer {

class ConsumerGroups;

class Shard : public groups::ShardBase<Shard, Draft> {
 public:
  Shard(ConsumerGroups& plugin, sdk::ShardHost host);

  void replay(const sdk::Replayed& replayed, sdk::Directory& directory);

  void on_loaded(sdk::Decision& decision) const;
  void on_reconfigured(std::string_view group, sdk::Decision& decision) const;
  void on_timer(std::string_view text, sdk::Decision& decision) const;
  void decide(const sdk::Request& request, sdk::Decision& decision) const;
  void task_input(const sdk::Task& task, sdk::InputSink& out) const;
  void on_task(const sdk::Task& task, const sdk::TaskResult& result, sdk::Decision& decision) const;
  void on_metadata(const sdk::Metadata& metadata, sdk::TopicChanges changes,
                   sdk::Decision& decision) const;
  void on_reply(std::uint64_t token, const sdk::Reply& reply, sdk::Decision& decision) const {
    on_steering_reply(token, reply, decision);
  }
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
  static constexpr bool speaks_for_others = true;

  [[nodiscard]] Context context() const {
    return {{host_, shard_, rebalances_}, state_, settings_};
  }
  // Defined in steering.cpp.
  void steer(const sdk::Request& request, sdk::Decision& decision) const;
  void arm_timers(std::string_view id, const Group& group, sdk::Decision& decision) const;
  static bool needs_outlook(const Group& group);
  void write_view(const groups::OffloadKey& key, const Group& group, sdk::InputSink& out) const;
  static void on_group_timer(Draft& draft, const TimerKey& key, sdk::Decision& decision);
  void on_matches(const sdk::TaskResult& result, Draft& draft) const;

  const Settings& settings_;
  const sdk::Host& host_;
  const sdk::Metric& rebalances_;
  sdk::ShardHost shard_;
  State state_;
  mutable ClassicPreviews classic_previews_{previews};
  // Room for the next answer, so that steady heartbeats allocate nothing; no state.
  mutable protocol::Buffer body_;
};

}  // namespace muster::consumer
