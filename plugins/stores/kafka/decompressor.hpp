// Rewrites logs with compressed writes whose shards are assigned to hosts that cannot read them.
//
// An owner does that itself before it releases a shard, but it may die first. So a few seconds
// after each table, the first host that can read such writes checks the logs of the hosts that
// cannot, one at a time. It claims only a log with a compressed write, and never serves its shard.
//
// Only the store's thread may use this, and it must outlive that thread.
#pragma once

#include <deque>
#include <memory>

#include <muster/sdk/host.hpp>

#include "hosts/table.hpp"
#include "log/shard_log.hpp"
#include "topic/state_topic.hpp"

namespace muster::kafka_store {

class Decompressor {
 public:
  Decompressor(const sdk::Host& host, StateTopic& topic, LogSettings settings);

  // Replaces the work for earlier tables. An empty table stops it.
  void follow(const Table& table, std::string_view own_id);

 private:
  void continue_after(std::chrono::milliseconds pause);
  void finish(std::uint32_t shard, const Loss& loss);

  const sdk::Host host_;
  StateTopic& topic_;
  const LogSettings settings_;
  std::deque<std::uint32_t> unchecked_;
  std::unique_ptr<ShardLog> log_;
  std::uint64_t tables_ = 0;
};

}  // namespace muster::kafka_store
