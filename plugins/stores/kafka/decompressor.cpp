#include "decompressor.hpp"

#include <algorithm>

#include "owned_shards.hpp"
#include "topic/topic_partition.hpp"

namespace muster::kafka_store {
namespace {

// Living owners get this long to rewrite their own logs.
constexpr std::chrono::milliseconds decompressor_pause{3'000};

}  // namespace

Decompressor::Decompressor(const sdk::Host& host, StateTopic& topic, LogSettings settings)
    : host_(host), topic_(topic), settings_(std::move(settings)) {}

void Decompressor::follow(const Table& table, std::string_view own_id) {
  ++tables_;
  log_.reset();
  unchecked_.clear();
  const auto first = std::ranges::find_if(table.hosts, &Host::reads_compressed);
  if (first == table.hosts.end() || first->id != own_id) return;
  for (std::uint32_t shard = 0; shard < table.owners.size(); ++shard) {
    const std::int32_t owner = table.owners[shard];
    if (owner >= 0 && !table.hosts[static_cast<std::size_t>(owner)].reads_compressed())
      unchecked_.push_back(shard);
  }
  continue_after(decompressor_pause);
}

void Decompressor::continue_after(std::chrono::milliseconds pause) {
  topic_.cluster().after(pause, [this, table = tables_] {
    if (table != tables_) return;
    log_.reset();
    if (unchecked_.empty()) return;
    const std::uint32_t shard = unchecked_.front();
    unchecked_.pop_front();
    LogSettings settings = settings_;
    settings.claimant = unique_claimant(settings.claimant);
    settings.takes_only_compressed = true;
    const auto gained = [this, shard](std::uint64_t, LogEvents::Duration) {
      host_.info("writing shard ", shard,
                 " again without compression, for the host that is to own it");
      log_->release();
    };
    log_ = std::make_unique<ShardLog>(
        open_partition(topic_, shard), std::move(settings),
        LogEvents{.gained = gained,
                  .lost = [this, shard](const Loss& loss) { finish(shard, loss); }});
  });
}

// The shard's owner reports the failures that last.
void Decompressor::finish(std::uint32_t shard, const Loss& loss) {
  const bool may_pass = loss.cause == LossCause::timeout || loss.cause == LossCause::claimed;
  if (may_pass) unchecked_.push_back(shard);
  continue_after(may_pass ? decompressor_pause : std::chrono::milliseconds(0));
}

}  // namespace muster::kafka_store
