#include "owned_shards.hpp"

#include <algorithm>
#include <random>

#include "topic/stored_id.hpp"
#include "topic/topic_partition.hpp"

namespace muster::kafka_store {
namespace {

constexpr std::chrono::milliseconds first_retake_pause{100};
constexpr std::chrono::milliseconds longest_retake_pause{2'000};
// For faults that need an operator. Each attempt may read the whole log.
constexpr std::chrono::milliseconds fault_retake_pause{5'000};
// A host that stops waits so long for the last check of a log, and for its repair.
constexpr std::chrono::seconds last_check_wait{1};
constexpr std::chrono::seconds last_repair_wait{10};
constexpr std::chrono::seconds steady_ownership{10};
constexpr std::int64_t failure_log_pause_ms = 30'000;
constexpr std::uint64_t ticks_per_start_poll = 3;
constexpr std::uint64_t ticks_per_scrub = 60;

}  // namespace

std::string unique_claimant(std::string_view who) {
  std::random_device random;
  return sdk::text(who, " #", std::uniform_int_distribution<std::uint64_t>()(random));
}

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
  if (wanted) return;
  if (!shard.log) abandon_repair(index);
  shard.copy.reset();
  set_damaged(index, false);
  if (shard.log && !std::exchange(shard.releasing, true)) shard.log->release();
}

void OwnedShards::abandon_repair(std::uint32_t index) {
  if (shards_[index].is_at_risk()) {
    metrics_.abandoned_repairs.add(1);
    host_.error("gave shard ", index, " up before its log in the topic ", topic_.name(),
                " was repaired, so its state may be lost; restore a backup if groups are missing");
  }
  shards_[index].is_harmed = false;
}

void OwnedShards::retire(std::uint32_t index) {
  shards_[index].gained = false;
  if (std::exchange(shards_[index].is_served, false)) hooks_.lost(index);
  if (!is_closing_) host_.info("released shard=", index);
}

void OwnedShards::release_all(client::Cluster::Task done) {
  is_closing_ = true;
  for (std::uint32_t index = 0; index < shards_.size(); ++index) {
    Shard& shard = shards_[index];
    if (std::exchange(shard.is_damaged, false)) shard.is_harmed = false;
    shard.gained = shard.is_served = false;
    want(index, false);
  }
  await_releases(Partition::Clock::now(), std::move(done));
}

void OwnedShards::await_releases(Lease::Time since, client::Cluster::Task done) {
  const auto is_awaited = [waited = Partition::Clock::now() - since](const Shard& shard) {
    return shard.log && waited < (shard.is_at_risk() ? last_repair_wait : last_check_wait);
  };
  const bool is_appending =
      releases_in_flight_ > 0 && Partition::Clock::now() - since < last_check_wait;
  if (is_appending || std::ranges::any_of(shards_, is_awaited)) {
    return topic_.cluster().after(std::chrono::milliseconds(2),
                                  [this, since, done = std::move(done)]() mutable {
                                    await_releases(since, std::move(done));
                                  });
  }
  for (std::uint32_t index = 0; index < shards_.size(); ++index) abandon_repair(index);
  close();
  done();
}

void OwnedShards::renew(Lease::Time at, Lease::Time table_at) {
  for (std::uint32_t index = 0; index < shards_.size(); ++index) {
    if (!shards_[index].wanted || !shards_[index].gained) continue;
    Lease& lease = shards_[index].lease;
    const Lease::Time earlier_end = lease.end_of_earlier_leases();
    lease.group_confirms(at, table_at);
    if (lease.end_of_earlier_leases() != earlier_end) follow_earlier_leases(index);
    follow_lease(index);
  }
}

void OwnedShards::repair_all(std::string_view harm) {
  for (const Shard& shard : shards_) {
    if (shard.log) shard.log->repair(harm);
  }
}

void OwnedShards::retake_all(const std::string& why) {
  for (Shard& shard : shards_) {
    shard.is_harmed = shard.wanted;
    if (shard.log) shard.log->interrupt({LossCause::claimed, why});
  }
}

void OwnedShards::close() {
  for (Shard& shard : shards_) {
    shard.wanted = shard.gained = shard.is_served = false;
    ++shard.turn;
    shard.log.reset();
  }
}

void OwnedShards::take(std::uint32_t index) {
  Shard& shard = shards_[index];
  LogSettings settings = settings_;
  settings.claimant = unique_claimant(settings.claimant);
  shard.releasing = false;
  shard.lease = Lease(settings.lease);
  shard.log = std::make_unique<ShardLog>(open_partition(topic_, index), std::move(settings),
                                         events_of(index), std::exchange(shard.copy, std::nullopt));
}

LogEvents OwnedShards::events_of(std::uint32_t index) {
  const std::string partition = sdk::text("partition ", index, " of the topic ", topic_.name());
  return {
      .gained = [this, index](std::uint64_t epoch,
                              LogEvents::Duration elapsed) { gained(index, epoch, elapsed); },
      .lost = [this, index](const Loss& loss) { lost(index, loss); },
      .committed = [this](LogEvents::Duration latency) { metrics_.commits.observe(latency); },
      .wrote =
          [this](std::uint64_t bytes) { metrics_.written_bytes.add(static_cast<double>(bytes)); },
      .trimmed = [this] { metrics_.trims.add(1); },
      .warning = [this,
                  partition](std::string_view message) { host_.warn(partition, ": ", message); },
      .unchallenged = [this, index](Lease::Time at) { shards_[index].lease.log_confirms(at); },
      .repairing =
          [this, index, partition](std::string_view harm) {
            shards_[index].is_harmed = true;
            host_.error("writing ", partition, " again from this host's memory: ", harm);
          },
      .repaired =
          [this, index, partition] {
            shards_[index].is_harmed = false;
            metrics_.repairs.add(1);
            host_.info("repaired ", partition);
          },
      .confirm = hooks_.confirm,
      .retired = [this, index] { retire(index); },
      .relieved =
          [this, index](Lease::Time at) {
            shards_[index].lease.relieved(at);
            if (settings_.leases)
              host_.info("the previous owner has given up its lease of shard=", index);
            if (shards_[index].gained) follow_earlier_leases(index);
          }};
}

void OwnedShards::gained(std::uint32_t index, std::uint64_t epoch, LogEvents::Duration elapsed) {
  Shard& shard = shards_[index];
  shard.gained = true;
  shard.is_harmed = shard.log->is_repairing();
  shard.tenure = {static_cast<std::int64_t>(epoch) - 1, host_.wall_ms(), shard.is_harmed};
  shard.gained_at = Partition::Clock::now();
  shard.lease.claimed(shard.gained_at);
  if (epoch == 1) shard.lease.relieved(shard.gained_at);  // it is the first owner
  follow_earlier_leases(index);
  metrics_.takes.observe(elapsed);
  const LogSizes sizes = shard.log->sizes();
  host_.info("took shard=", index, " epoch=", epoch, " keys=", sizes.keys,
             " log_bytes=", sizes.log_bytes,
             " ms=", std::chrono::ceil<std::chrono::milliseconds>(elapsed).count());
  set_damaged(index, false);
  follow_lease(index);
}

// The host hears of it with the next renewal. Its clock is read last, so that a pause between the
// two readings makes it wait longer.
void OwnedShards::follow_earlier_leases(std::uint32_t index) {
  const auto rest = shards_[index].lease.end_of_earlier_leases() - Partition::Clock::now();
  shards_[index].earlier_until_us =
      host_.monotonic_us() + std::chrono::ceil<std::chrono::microseconds>(rest).count();
}

// If the one attempt fails, the successor waits until the lease has run out.
void OwnedShards::give_lease_up(std::uint32_t index, const StateCopy& last) {
  const auto rest = shards_[index].lease.rest_of_earlier_leases(Partition::Clock::now());
  const auto partition = open_partition(topic_, index);
  if (!settings_.leases || !rest || partition->origin().topic != last.state.topic) return;
  // Unlike `lost`, this takes effect before it returns. A host that closes serves nothing.
  if (!is_closing_) hooks_.leased(index, 0, shards_[index].earlier_until_us);
  ++releases_in_flight_;
  partition->append(std::make_shared<const protocol::Buffer>(encode_release({last.next, *rest})),
                    [this, partition](const auto&) { --releases_in_flight_; });
}

void OwnedShards::follow_lease(std::uint32_t index) {
  Shard& shard = shards_[index];
  // The host's clock is read first, so that a pause between the two readings shortens the lease.
  const std::int64_t now_us = host_.monotonic_us();
  const auto now = Partition::Clock::now();
  const auto to_host_time = [&](Lease::Time time) {
    return now_us + std::chrono::floor<std::chrono::microseconds>(time - now).count();
  };
  const bool is_leased = !settings_.leases || now < shard.lease.end();
  if (settings_.leases) {
    hooks_.leased(index, to_host_time(shard.lease.end()), shard.earlier_until_us);
  }
  if (std::exchange(shard.is_served, is_leased) == is_leased) return;
  if (is_leased) return hooks_.gained(index, shard.log->epoch());
  metrics_.expired_leases.add(1);
  host_.warn("closed shard ", index, ": for ", settings_.lease.count(),
             " ms, neither its log nor the hosts' group has confirmed that this host owns it");
  hooks_.lost(index);
}

void OwnedShards::lost(std::uint32_t index, const Loss& loss) {
  Shard& shard = shards_[index];
  const std::optional<StateCopy> last = shard.log->take_copy();
  if (shard.wanted) shard.copy = last;
  // The log still has to fail its commits with the code of the loss.
  topic_.cluster().post([ended = std::move(shard.log)] {});
  const bool was_gained = std::exchange(shard.gained, false);
  const auto now = Partition::Clock::now();
  if (was_gained && now - shard.gained_at >= steady_ownership) shard.pause = {};
  metrics_.losses[static_cast<std::size_t>(loss.cause)].add(1);
  if (std::exchange(shard.is_served, false)) hooks_.lost(index);
  shard.is_harmed |= loss.cause == LossCause::corrupt;
  if (!shard.wanted) {
    abandon_repair(index);
  } else if (loss.cause == LossCause::corrupt) {
    set_damaged(index, !shard.copy);
  }
  if (last && !shard.wanted && loss.code() == MUSTER_FENCED) give_lease_up(index, *last);
  report_loss(index, loss, was_gained);
  if (shard.wanted) retake(index, loss.cause);
}

void OwnedShards::report_loss(std::uint32_t index, const Loss& loss, bool was_gained) {
  const Shard& shard = shards_[index];
  if (!shard.wanted || loss.cause == LossCause::released) {
    if (was_gained) host_.info("released shard=", index);
    return;
  }
  std::string fault = sdk::text(was_gained ? "lost shard " : "cannot take shard ", index,
                                " in the topic ", topic_.name(), ": ", loss.message);
  if (shard.is_damaged && loss.is_topic_lost) {
    fault += sdk::text("; ", lost_topic_advice);
  } else if (shard.is_damaged) {
    fault += sdk::text("; restore it with `muster state import FILE --shard ", index,
                       "`, or give it up with `muster state discard --shard ", index, "`");
  }
  // In an outage every attempt fails, for every shard. A lost or damaged shard is always logged.
  if (was_gained || shard.is_damaged) failure_logs_.erase(loss.cause);
  auto& throttle = failure_logs_.try_emplace(loss.cause, 1, failure_log_pause_ms).first->second;
  if (throttle.allows(host_.monotonic_us() / 1000)) {
    host_.log(loss.cause == LossCause::claimed ? MUSTER_LOG_WARN : MUSTER_LOG_ERROR, fault);
  }
  hooks_.failed(sdk::Failure(loss.code(), fault));
}

void OwnedShards::set_damaged(std::uint32_t index, bool is_damaged) {
  if (std::exchange(shards_[index].is_damaged, is_damaged) != is_damaged) {
    hooks_.damaged(index, is_damaged);
  }
}

void OwnedShards::retake(std::uint32_t index, LossCause cause) {
  Shard& shard = shards_[index];
  if (shard.is_damaged) return await_replacement(index);
  const bool may_pass = cause == LossCause::released || cause == LossCause::claimed ||
                        cause == LossCause::timeout || cause == LossCause::corrupt;
  const auto pause = std::exchange(
      shard.pause, std::clamp(shard.pause * 2, first_retake_pause, longest_retake_pause));
  topic_.cluster().after(may_pass ? pause : fault_retake_pause, [this, index, turn = shard.turn] {
    if (shards_[index].turn != turn) return;
    hooks_.confirm([this, index, turn] {
      if (shards_[index].turn == turn) take(index);
    });
  });
}

// A claim would interrupt the command that replaces the shard, or the last owner's repair.
void OwnedShards::await_replacement(std::uint32_t index) {
  auto& pause = shards_[index].pause;
  pause = std::clamp(pause * 2, first_retake_pause, fault_retake_pause);
  topic_.cluster().after(pause, [this, index, turn = shards_[index].turn] {
    if (shards_[index].turn != turn) return;
    read_state(open_partition(topic_, index), settings_, [this, index, turn](const auto& state) {
      if (shards_[index].turn != turn) return;
      if (state) {
        shards_[index].pause = {};
        shards_[index].is_harmed = false;
        set_damaged(index, false);
      }
      retake(index, LossCause::corrupt);
    });
  });
}

void OwnedShards::tick() {
  LogSizes total;
  int at_risk = 0;
  for (std::uint32_t index = 0; index < shards_.size(); ++index) {
    const Shard& shard = shards_[index];
    if (shard.is_at_risk()) ++at_risk;
    if (!shard.gained) continue;
    follow_lease(index);
    const LogSizes sizes = shard.log->sizes();
    total.state_bytes += sizes.state_bytes;
    total.log_bytes += sizes.log_bytes;
  }
  metrics_.repairing.set(at_risk);
  metrics_.state_bytes.set(static_cast<double>(total.state_bytes));
  metrics_.log_bytes.set(static_cast<double>(total.log_bytes));
  poll(Partition::Edge::end);
  if (++ticks_ % ticks_per_start_poll == 0) poll(Partition::Edge::start);
  if (ticks_ % ticks_per_scrub == 0) scrub();
}

void OwnedShards::poll(Partition::Edge edge) {
  std::map<std::int32_t, std::vector<std::uint32_t>> by_leader;
  for (std::uint32_t index = 0; index < shards_.size(); ++index) {
    if (shards_[index].gained) by_leader[topic_.leader(index).node].push_back(index);
  }
  for (const auto& [leader, partitions] : by_leader) {
    if (!polls_.emplace(leader, edge).second) continue;
    const auto observe = [this, edge, node = leader, asked = Partition::Clock::now()](
                             const std::vector<PartitionOffset>& listed) {
      polls_.erase({node, edge});
      for (const auto& [index, offset] : listed) {
        const Shard& shard = shards_[index];
        if (!offset || !shard.gained || shard.gained_at > asked) continue;
        if (edge == Partition::Edge::start) {
          shard.log->observe_start(*offset);
          continue;
        }
        shard.log->observe_end(*offset, Partition::Clock::now() - asked);
        if (shard.gained) follow_lease(index);
      }
    };
    list_offsets(topic_, partitions, edge, observe);
  }
}

// Reads the next owned shard as a successor would. That finds harm which moves neither end of the
// log, such as compaction.
void OwnedShards::scrub() {
  for (std::size_t left = shards_.size(); left > 0; --left) {
    scrubbed_ = static_cast<std::uint32_t>((scrubbed_ + 1) % shards_.size());
    if (!shards_[scrubbed_].gained || shards_[scrubbed_].log->is_repairing()) continue;
    return read_state(
        open_partition(topic_, scrubbed_), settings_,
        [this, index = scrubbed_](const auto& state) {
          const auto& log = shards_[index].log;
          if (state || state.error().cause != LossCause::corrupt) return;
          if (log && !log->is_repairing()) log->repair(state.error().message);
        },
        shards_[scrubbed_].log->sizes().last_write);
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

Tenures OwnedShards::tenures() const {
  Tenures served;
  for (std::int32_t index = 0; const Shard& shard : shards_) {
    if (shard.is_served && !shard.is_at_risk()) {
      served[index] = shard.tenure;
      served[index].last_write = shard.log->sizes().last_write;
    }
    ++index;
  }
  return served;
}

bool OwnedShards::serves_none_of_its_own() const {
  return std::ranges::any_of(shards_, &Shard::wanted) &&
         std::ranges::none_of(shards_, &Shard::is_served);
}

bool OwnedShards::serves_all() const { return std::ranges::all_of(shards_, &Shard::is_served); }

}  // namespace muster::kafka_store
