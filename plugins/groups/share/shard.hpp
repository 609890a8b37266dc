// One shard of the share group protocol: its slots, each handing on to what its name says. Owner:
// the host's shard; every slot but replay only reads. [shard]
#pragma once

#include <common/shard_base.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <set>
#include <span>
#include <string_view>

#include "context.hpp"
#include "draft.hpp"
#include "fetching/delivery_context.hpp"
#include "state.hpp"

namespace muster::share {

class ShareGroups;

class Shard : public groups::ShardBase<Shard, Draft> {
 public:
  Shard(ShareGroups& plugin, sdk::ShardHost host);

  void replay(const sdk::Replayed& replayed, sdk::Directory& directory);

  void on_loaded(sdk::Decision& decision) const;
  void decide(const sdk::Request& request, sdk::Decision& decision) const;
  void on_timer(std::string_view key, sdk::Decision& decision) const;
  void on_expired(std::uint64_t token, sdk::Decision& decision) const;
  void on_reply(std::uint64_t token, const sdk::Reply& reply, sdk::Decision& decision) const;
  void on_reconfigured(std::string_view id, sdk::Decision& decision) const;
  void task_input(const sdk::Task& task, sdk::InputSink& out) const;
  void on_task(const sdk::Task& task, const sdk::TaskResult& result, sdk::Decision& decision) const;
  void on_disconnect(std::uint64_t connection, sdk::Decision& decision) const;
  void on_metadata(const sdk::Metadata& metadata, sdk::TopicChanges changes,
                   sdk::Decision& decision) const;
  void digest(sdk::Digest part, sdk::BytesSink& out) const;

  void check_commit(const sdk::Commit& commit, std::span<std::int16_t> errors,
                    sdk::Decision& decision) const;
  std::int16_t check_fetch(const sdk::Fetcher& who) const;
  bool subscribes(std::string_view group, std::string_view topic) const;
  std::int16_t remove(std::string_view group, sdk::Decision& decision) const;
  sdk::Expiry expires(std::string_view group) const;
  void report(std::string_view id, sdk::BytesSink& out) const;

  [[nodiscard]] DeliveryContext delivery() const;

 private:
  friend ShardBase;

  [[nodiscard]] Context context() const {
    return {{host_, shard_, rebalances_}, state_, settings_, *this};
  }
  [[nodiscard]] std::set<protocol::Uuid> topics_with_state() const;
  // The groups in `stale` look at their topics again, and `deleted` topics lose all their state.
  void refresh(std::set<std::string_view> stale, std::span<const groups::TopicId> deleted,
               sdk::Decision& decision) const;
  void write_view(const groups::OffloadKey& key, const Group& group, sdk::InputSink& out) const;
  static void on_group_timer(Draft& draft, const TimerKey& key, sdk::Decision& decision);

  const Settings& settings_;
  const sdk::Host& host_;
  const sdk::Metric& rebalances_;
  const SessionCount& sessions_;
  sdk::ShardHost shard_;
  State state_;
  // Room for the next answer, so that steady heartbeats allocate nothing; no state.
  mutable protocol::Buffer body_;
  mutable DeliveryScratch scratch_;
  mutable TopicMetrics topic_metrics_{host_};
};

}  // namespace muster::share
