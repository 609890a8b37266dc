#include "owned_shards.hpp"

#include <algorithm>

#include "topic/topic_partition.hpp"

namespace muster::kafka_store {
namespace {

constexpr std::chrono::milliseconds first_retake_pause{100};
constexpr std::chrono::milliseconds longest_retake_pause{2'000};
// For faults that need an operator. Each attempt appends a claim and may read the whole log.
constexpr std::chrono::milliseconds fault_retake_pause{10'000};
constexpr std::chrono::seconds steady_ownership{10};
constexpr std::int64_t failure_log_pause_ms = 30'000;

}  // namespace

OwnedShards::OwnedShards(const sdk::Host& host, StateTopic& topic, std::uint32_t count,
                         LogSettings settings, Hooks hooks)
    : host_(host),
      topic_(topic),
      settings_(std::move(settings)),
      hooks_(std::move(hooks)),
      metrics_(host),
      shards_(count) {}

void OwnedShards::want(std::uint32_t index, bool wanted) {
  Shard& shard = shards_[index];
  if (std::exchange(shard.wanted, wanted) == wanted) return;
  ++shard.turn;
  // A shard that is wanted again while it is being released is retaken after its `lost`.
  if (wanted && !shard.log) take(index);
  if (!wanted && shard.log && !std::exchange(shard.releasing, true)) shard.log->release();
}

void OwnedShards::close() {
  for (Shard& shard : shards_) {
    shard.wanted = shard.gained = false;
    ++shard.turn;
    shard.log.reset();
  }
}

void OwnedShards::take(std::uint32_t index) {
  LogEvents events{
      .gained = [this, index](std::uint64_t epoch,
                              LogEvents::Duration elapsed) { gained(index, epoch, elapsed); },
      .lost = [this, index](const Loss& loss) { lost(index, loss); },
      .committed = [this](LogEvents::Duration latency) { metrics_.commits.observe(latency); },
      .wrote =
          [this](std::uint64_t bytes) { metrics_.written_bytes.add(static_cast<double>(bytes)); },
      .trimmed = [this] { metrics_.trims.add(1); },
      .warning =
          [this, index](std::string_view message) {
            host_.warn("partition ", index, " of the topic ", topic_.name(), ": ", message);
          }};
  shards_[index].releasing = false;
  shards_[index].log =
      std::make_unique<ShardLog>(open_partition(topic_, index), settings_, std::move(events));
}

void OwnedShards::gained(std::uint32_t index, std::uint64_t epoch, LogEvents::Duration elapsed) {
  Shard& shard = shards_[index];
  shard.gained = true;
  shard.gained_at = Partition::Clock::now();
  metrics_.takes.observe(elapsed);
  const LogSizes sizes = shard.log->sizes();
  host_.info("took shard=", index, " epoch=", epoch, " keys=", sizes.keys,
             " log_bytes=", sizes.log_bytes,
             " ms=", std::chrono::ceil<std::chrono::milliseconds>(elapsed).count());
  hooks_.gained(index, epoch);
}

void OwnedShards::lost(std::uint32_t index, const Loss& loss) {
  Shard& shard = shards_[index];
  // The log still has to fail its commits with the code of the loss.
  topic_.cluster().post([ended = std::move(shard.log)] {});
  const bool was_gained = std::exchange(shard.gained, false);
  const auto now = Partition::Clock::now();
  if (was_gained && now - shard.gained_at >= steady_ownership) shard.pause = {};
  metrics_.losses[static_cast<std::size_t>(loss.cause)].add(1);
  if (was_gained) hooks_.lost(index);

  if (!shard.wanted || loss.cause == LossCause::released) {
    if (was_gained) host_.info("released shard=", index);
  } else {
    const std::string fault = sdk::text(was_gained ? "lost shard " : "cannot take shard ", index,
                                        " in the topic ", topic_.name(), ": ", loss.message);
    // In an outage every attempt fails, for every shard. A lost shard is always logged.
    if (was_gained) failure_logs_.erase(loss.cause);
    auto& throttle = failure_logs_.try_emplace(loss.cause, 1, failure_log_pause_ms).first->second;
    if (throttle.allows(host_.monotonic_us() / 1000)) {
      host_.log(loss.cause == LossCause::claimed ? MUSTER_LOG_WARN : MUSTER_LOG_ERROR, fault);
    }
    hooks_.failed(sdk::Failure(loss.code(), fault));
  }
  if (shard.wanted) retake(index, loss.cause);
}

void OwnedShards::retake(std::uint32_t index, LossCause cause) {
  Shard& shard = shards_[index];
  const bool may_pass =
      cause == LossCause::released || cause == LossCause::claimed || cause == LossCause::timeout;
  const auto pause = std::exchange(
      shard.pause, std::clamp(shard.pause * 2, first_retake_pause, longest_retake_pause));
  topic_.cluster().after(may_pass ? pause : fault_retake_pause, [this, index, turn = shard.turn] {
    if (shards_[index].turn != turn) return;
    hooks_.confirm([this, index, turn] {
      if (shards_[index].turn == turn) take(index);
    });
  });
}

void OwnedShards::tick() {
  std::map<std::int32_t, std::vector<std::uint32_t>> by_leader;
  LogSizes total;
  for (std::uint32_t index = 0; index < shards_.size(); ++index) {
    if (!shards_[index].gained) continue;
    by_leader[topic_.leader(index).node].push_back(index);
    const LogSizes sizes = shards_[index].log->sizes();
    total.state_bytes += sizes.state_bytes;
    total.log_bytes += sizes.log_bytes;
  }
  metrics_.state_bytes.set(static_cast<double>(total.state_bytes));
  metrics_.log_bytes.set(static_cast<double>(total.log_bytes));
  for (const auto& [leader, partitions] : by_leader) {
    if (!polled_leaders_.insert(leader).second) continue;
    list_offsets(topic_, partitions, Partition::Edge::end,
                 [this, node = leader](const std::vector<PartitionOffset>& ends) {
                   polled_leaders_.erase(node);
                   for (const auto& [index, end] : ends) {
                     if (end && shards_[index].log) shards_[index].log->observe_end(*end);
                   }
                 });
  }
}

void OwnedShards::commit(std::uint32_t shard, std::uint64_t epoch, EncodedCommit commit,
                         CommitCallback done) {
  if (!shards_[shard].log) return done(MUSTER_FENCED);
  shards_[shard].log->commit(epoch, std::move(commit), std::move(done));
}

void OwnedShards::load(std::uint32_t shard, std::uint64_t epoch, StateCallback done) {
  if (shards_[shard].log) return shards_[shard].log->load(epoch, std::move(done));
  done(std::unexpected(Loss{LossCause::released, "this host does not own the shard"}));
}

bool OwnedShards::owns_all() const { return std::ranges::all_of(shards_, &Shard::gained); }

}  // namespace muster::kafka_store
