// The serial queue of a shard, and the ways into it.
#include "runtime/shard.hpp"

#include <algorithm>
#include <thread>
#include <utility>

namespace muster::host {

Shard::Shard(const SpaceContext& space, std::uint32_t index) : space_(space), index_(index) {}
Shard::~Shard() = default;

// The way in and out without a lock: nobody is inside and nothing is queued. (A stalled shard has
// ordinary events queued while nobody is inside: then a new one must go behind them.)
bool Shard::enter() {
  Turn free = Turn::idle;
  if (stalled_.load(std::memory_order_relaxed) ||
      !turn_.compare_exchange_strong(free, Turn::inside, std::memory_order_acq_rel)) {
    return false;
  }
  // It may have stalled between the two; whoever left it so is seen from here on.
  if (!stalled_.load(std::memory_order_relaxed)) return true;
  leave();
  return false;
}

void Shard::leave() {
  Turn alone = Turn::inside;
  if (!turn_.compare_exchange_strong(alone, Turn::idle, std::memory_order_acq_rel)) run_queue();
}

void Shard::enqueue(Lane lane, Task task, Pace pace) {
  {
    const std::lock_guard lock(mutex_);
    if (closed_) return;
    (lane == Lane::urgent ? urgent_ : ordinary_).push_back({std::move(task), pace});
    // Whoever is inside sees it on the way out; if nobody is, this thread goes in.
    if (turn_.exchange(Turn::queued, std::memory_order_acq_rel) != Turn::idle) return;
  }
  run_queue();
}

bool Shard::needs_worker(Pace pace) const {
  return (pace == Pace::slow || has_large_state_.load(std::memory_order_relaxed)) &&
         !space_.executor->is_worker();
}

void Shard::update_large_state() {
  has_large_state_.store(!large_senders_.empty() || (life_ && life_->has_large_records()),
                         std::memory_order_relaxed);
}

Shard::Next Shard::take(Task& task) {
  const std::lock_guard lock(mutex_);
  auto& lane = !urgent_.empty() ? urgent_ : ordinary_;
  if (lane.empty() || (&lane == &ordinary_ && stalled_.load(std::memory_order_relaxed))) {
    turn_.store(Turn::idle, std::memory_order_release);
    return Next::nothing;
  }
  if (needs_worker(lane.front().pace)) return Next::worker;
  task = std::move(lane.front().task);
  lane.pop_front();
  return Next::task;
}

void Shard::run_queue() {
  Task task;
  Next next = Next::task;
  for (int events = 0; events < events_per_turn; ++events) {
    next = take(task);
    if (next == Next::nothing) return;
    if (next == Next::worker) break;
    task();
    task = nullptr;
  }
  turn_posted_ = true;
  const auto go_on = [this] {
    turn_posted_ = false;
    run_queue();
  };
  if (next == Next::worker) return space_.executor->post_slow(SlowLane::shard, go_on);
  space_.executor->post(go_on);
}

void Shard::close() {
  std::deque<Event> urgent;
  std::deque<Event> ordinary;
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(closed_, true)) return;
    urgent.swap(urgent_);
    ordinary.swap(ordinary_);
  }
  // The turn is taken for good.
  for (Turn free = Turn::idle; !turn_posted_ && !turn_.compare_exchange_strong(free, Turn::queued);
       free = Turn::idle) {
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  state_ = State::draining;
  urgent.clear();
  ordinary.clear();
  held_.clear();
  jobs_.clear();
  awaiting_load_.clear();
  parked_.clear();
  life_.reset();
}

void Shard::submit(const muster_request& request, const ApiClaimants& api, ReplyTo to) {
  const Pace pace = request.body.size >= large_request_bytes ? Pace::slow : Pace::quick;
  if (!needs_worker(pace) && enter()) {
    handle({&request, nullptr, std::move(to)}, api);
    leave();
    return;
  }
  PendingRequest kept{&request, nullptr, std::move(to)};
  kept.keep();
  enqueue(
      Lane::ordinary,
      [this, &api, pending = std::move(kept)]() mutable { handle(std::move(pending), api); }, pace);
}

void Shard::gained(std::uint64_t epoch) {
  enqueue(Lane::urgent, [this, epoch] {
    if (state_ == State::draining) return;
    epoch_ = epoch;
    start_load();
  });
}

void Shard::lost() {
  enqueue(Lane::urgent, [this] {
    reload_after_ms_ = 0;
    if (life_) {
      log(MUSTER_LOG_INFO, "closed: the shard moved to another owner");
      unload(MUSTER_FENCED);
    } else if (state_ != State::draining) {
      ++life_number_;  // a load that is under way is no longer ours
      reload_at_ = no_deadline;
      state_ = State::absent;
      epoch_ = 0;
      handle_awaiting_load();
    }
  });
}

template <class Callback, class... Arguments>
void Shard::notify_protocols(Callback muster_group_protocol_v1::* callback, const char* name,
                             Arguments... arguments) {
  if (state_ != State::active) return;
  const std::uint64_t number = life_->number;
  for (std::size_t i = 0; life_ && life_->number == number && i < life_->protocols.size(); ++i) {
    ProtocolShard& by = *life_->protocols[i];
    if (!offers(by.protocol.table, callback)) continue;
    run_slot(by, name, [&](const muster_decision* decision, const muster_error_sink* error) {
      return (by.protocol.table->*callback)(by.object, arguments..., decision, error);
    });
  }
}

void Shard::metadata_changed(std::shared_ptr<const MetadataChange> change) {
  enqueue(Lane::ordinary, [this, kept = std::move(change)] {
    if (state_ != State::active ||
        kept->snapshot->view()->version <= life_->snapshot->view()->version) {
      return;
    }
    life_->snapshot = kept->snapshot;
    notify_protocols(&muster_group_protocol_v1::on_metadata, "on_metadata", kept->snapshot->view(),
                     kept->changes.data(), static_cast<std::uint32_t>(kept->changes.size()));
  });
}

void Shard::reconfigured(std::string_view group) {
  enqueue(Lane::ordinary, [this, kept = std::string(group)] {
    notify_protocols(&muster_group_protocol_v1::on_reconfigured, "on_reconfigured", to_abi(kept));
  });
}

void Shard::disconnected(std::uint64_t connection) {
  enqueue(Lane::ordinary, [this, connection] {
    // Served after the load, they would leave behind what lasts as long as their connection.
    const auto gone = std::ranges::stable_partition(awaiting_load_, [&](const Parked& one) {
      return one.request.request->connection != connection;
    });
    const auto [refusal, why] = state_refusal();
    for (const Parked& one : gone) refuse(one.request, *one.api, refusal, why);
    awaiting_load_.erase(gone.begin(), gone.end());
    notify_protocols(&muster_group_protocol_v1::on_disconnect, "on_disconnect", connection);
    if (large_senders_.erase(connection) != 0) update_large_state();
  });
}

void Shard::wake() {
  enqueue(Lane::ordinary, [this] { fire_due(); });
}

void Shard::paused(std::int64_t by_ms) {
  enqueue(Lane::urgent, [this, by_ms] { timers_.push_back(by_ms); });
}

void Shard::drain() {
  enqueue(Lane::urgent, [this] {
    state_ = State::draining;
    for (auto& [key, parked] : parked_) {
      refuse(parked.request, *parked.api, Error::coordinator_not_available,
             "the coordinator is shutting down");
    }
    parked_.clear();
    handle_awaiting_load();
    if (space_.on_settled) space_.on_settled(index_);
  });
}

}  // namespace muster::host
