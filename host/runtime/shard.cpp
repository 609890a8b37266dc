#include "runtime/shard.hpp"

#include <algorithm>
#include <cassert>

#include "runtime/api_kinds.hpp"
#include "runtime/shard/member_log.hpp"

namespace muster::host {

Shard::Shard(const SpaceContext& its_space, std::uint32_t its_index)
    : ShardCore(its_space, its_index, *this),
      loader_(*this, [this](std::unique_ptr<Life> life, const LoadResult& result) {
        loaded(std::move(life), result);
        handle_awaiting_load();
      }) {}

void Shard::submit(const muster_request& request, const ApiClaimants& api, ReplyTo to) {
  const bool is_slow =
      request.body.size >= large_request_bytes || walks_whole_group(request.api_key);
  const Pace pace = is_slow ? Pace::slow : Pace::quick;
  if (queue.enter(pace)) {
    queue.attempt([&] { handle({{&request, nullptr, std::move(to)}, &api}); });
    return queue.leave();
  }
  ShardRequest copy{{&request, nullptr, std::move(to)}, &api};
  copy.pending.keep();
  queue.push(
      Lane::ordinary, [this, kept = std::move(copy)]() mutable { handle(std::move(kept)); }, pace);
}

void Shard::handle(ShardRequest request) {
  const muster_request& frame = *request.pending.request;
  if (frame.body.size >= large_state_bytes && frame.connection != 0) {
    queue.set_large_sender(frame.connection, true);
  }
  decider_.release_heartbeat(frame.connection);
  if (active()) return decider_.serve(std::move(request));
  if (state_ != State::loading || request.api->claim.scope != MUSTER_SCOPE_RESOURCE) {
    return refuse_for_state(request);
  }
  request.pending.keep();
  awaiting_load_.push_back(std::move(request));
}

void Shard::refuse_for_state(const ShardRequest& request) const {
  switch (state_) {
    case State::absent:
      return refuse(request, Error::not_coordinator, "this host does not own the group's shard");
    case State::draining:
      return refuse(request, Error::coordinator_not_available, "the coordinator is shutting down");
    default:
      return refuse(request, Error::coordinator_load_in_progress, "the group's shard is loading");
  }
}

void Shard::refuse(const PendingRequest& pending, const ApiClaimants& api, Error error,
                   std::string_view why) const {
  // A protocol may take a load for proof that a member's session is safe.
  if (error == Error::coordinator_load_in_progress && !has_lease()) {
    error = Error::coordinator_not_available;
  }
  const bool is_unavailable = error == Error::not_coordinator ||
                              error == Error::coordinator_not_available ||
                              error == Error::coordinator_load_in_progress;
  if (is_unavailable && space.is_shared()) {
    const muster_request& request = *pending.request;
    // Admin clients repeat a config request after a disconnect, but after none of these errors.
    if (api.claim.scope == MUSTER_SCOPE_RESOURCE && request.connection != 0 &&
        from_abi(request.principal) != MUSTER_HOST_PRINCIPAL) {
      return pending.to.deliver({AnswerKind::close, {}, {}});
    }
    // A request that goes to every shard has no key, and no coordinator to look up again.
    if (error == Error::not_coordinator && request.key.data == nullptr) {
      error = Error::coordinator_not_available;
    }
  }
  const Protocol& protocol = space.protocols->at(api.creator);
  BytesCollector body;
  const muster_code code = guarded(site(protocol.name, "refuse"), nullptr, [&] {
    const Inquiry::Scope lenient(nullptr);
    return protocol.table->refuse(protocol.self, pending.request, code_of(error), to_abi(why),
                                  body.sink());
  });
  if (code != MUSTER_OK) return pending.to.deliver({AnswerKind::close, {}, {}});
  log_member_response(space, nullptr, *pending.request, {AnswerKind::body, body.buffer(), {}});
  pending.to.body(body.buffer());
}

template <class Callback, class... Arguments>
void Shard::notify_protocols(Callback callback, const char* name, Arguments... arguments) {
  for (std::size_t i = 0; active() && i < life_->protocols.size(); ++i) {
    run(*life_->protocols[i], callback, name, arguments...);
  }
}

void Shard::metadata_changed(std::shared_ptr<const MetadataChange> change) {
  queue.push(Lane::ordinary, [this, kept = std::move(change)] {
    if (!active() || kept->snapshot->view()->version <= life_->snapshot->view()->version) return;
    life_->lag_watch.see(*life_->snapshot, *kept, space.clock->wall_ms());
    life_->snapshot = kept->snapshot;
    if (kept->changes.empty() && kept->snapshot->view()->version > 1) return;
    deadlines.end_repeats();
    notify_protocols(&muster_group_protocol_v1::on_metadata, "on_metadata", kept->snapshot->view(),
                     kept->changes.data(), static_cast<std::uint32_t>(kept->changes.size()));
  });
}

void Shard::reconfigured(std::string_view group) {
  queue.push(Lane::ordinary, [this, kept = std::string(group)] {
    deadlines.end_repeats();
    decider_.reconfigured(kept);
    notify_protocols(&muster_group_protocol_v1::on_reconfigured, "on_reconfigured", to_abi(kept));
  });
}

void Shard::release_heartbeat(std::uint64_t connection) {
  queue.push(Lane::ordinary, [this, connection] { decider_.release_heartbeat(connection); });
}

void Shard::disconnected(std::uint64_t connection, ClosedBy closed_by) {
  queue.push(Lane::ordinary, [this, connection, closed_by] {
    // Served after the load, they would leave behind what lasts as long as their connection.
    const auto gone = std::ranges::stable_partition(awaiting_load_, [&](const ShardRequest& one) {
      return one.pending.request->connection != connection;
    });
    for (const ShardRequest& one : gone) refuse_for_state(one);
    awaiting_load_.erase(gone.begin(), gone.end());
    decider_.disconnected(connection, closed_by);
    notify_protocols(&muster_group_protocol_v1::on_disconnect, "on_disconnect", connection);
    queue.set_large_sender(connection, false);
  });
}

// The event handles only what was due when it was queued. A later deadline may have been met by a
// heartbeat that waits behind it.
void Shard::wake() {
  queue.push(Lane::ordinary, [this, now = space.clock->monotonic_ms()] {
    if (!deadlines.accept_wake(now)) return;
    if (deadlines.is_reload_due(now)) start_load();
    // What is left of a full turn is due again at once, behind what else is queued.
    int left = SerialQueue::events_per_turn;
    for (std::optional<ShardToken> token; left > 0 && (token = deadlines.pop_token(now)); --left) {
      decider_.on_due(*token);
    }
    for (std::optional<Deadlines::Timer> due; left > 0 && (due = deadlines.pop_timer(now));
         --left) {
      assert(active());
      decider_.on_timer(*due);
    }
    deadlines.ask_for_wake();
  });
}

void Shard::paused(std::int64_t by_ms) {
  queue.push(Lane::urgent, [this, by_ms] { deadlines.postpone_timers(by_ms); });
}

void Shard::visit(std::function<void(Life*)> then) {
  queue.push(Lane::ordinary, [this, tell = std::move(then)] { tell(serving()); });
}

Buffer Shard::digest(std::int32_t part) {
  BytesCollector out;
  if (!life_) return {};
  for (const auto& by : life_->protocols) {
    if (!offers(by->protocol.table, &muster_group_protocol_v1::digest)) continue;
    by->protocol.table->digest(by->object, part, out.sink());
  }
  return std::move(out.buffer());
}

void Shard::gained(std::uint64_t epoch) {
  queue.push(Lane::urgent, [this, epoch] {
    if (state_ == State::draining) return;
    epoch_ = epoch;
    start_load();
  });
}

void Shard::lost() {
  queue.push(Lane::urgent, [this] {
    reload_after_ms_ = 0;
    if (life_) {
      log(MUSTER_LOG_INFO, "closed: the shard moved to another owner");
      unload(MUSTER_FENCED);
    } else if (state_ != State::draining) {
      stop_loading(State::absent);
      epoch_ = 0;
      handle_awaiting_load();
    }
  });
}

void Shard::leased(std::int64_t until_ms, std::int64_t earlier_until_ms) {
  deadlines.start_timeouts_from(earlier_until_ms);
  leased_until_ms = until_ms;
}

void Shard::drain() {
  queue.push(Lane::urgent, [this] {
    stop_loading(State::draining);
    deadlines.clear_timers();
    decider_.refuse_waiting(Error::coordinator_not_available, "the coordinator is shutting down");
    handle_awaiting_load();
    if (space.on_settled) space.on_settled(index);
  });
}

void Shard::close() {
  if (!queue.close()) return;
  state_ = State::draining;
  deadlines.end_repeats();
  decider_.discard();
  awaiting_load_.clear();
  life_.reset();
}

void Shard::start_load() {
  assert(state_ != State::draining);
  if (life_) close_life(Error::coordinator_load_in_progress, "the group's shard is loading");
  state_ = State::loading;
  deadlines.set_reload(no_deadline);
  loader_.start(epoch_);
}

void Shard::stop_loading(State next) {
  loader_.cancel();
  deadlines.set_reload(no_deadline);
  state_ = next;
}

void Shard::loaded(std::unique_ptr<Life> life, const LoadResult& result) {
  assert(state_ == State::loading && !life_);
  life_ = std::move(life);
  queue.set_large_records(life_->has_large_records());
  if (result.code != MUSTER_OK) return fail(result.code, result.why);
  if (life_->unknown_records != 0) {
    std::string types;  // They tell the operator which plugin is missing.
    for (const std::int16_t type : life_->unknown_types) {
      types += (types.empty() ? " (" : ", ") + std::to_string(type);
    }
    log(MUSTER_LOG_WARN, "keeps " + std::to_string(life_->unknown_records) + " records of types" +
                             (types.empty() ? "" : types + ")") + " that no loaded plugin claims");
  }
  restored_ms_ = life_->restored_ms;
  life_->snapshot = space.metadata->current();
  life_->timer_remaining_ms = [this](std::uint32_t plugin, std::string_view key) {
    return deadlines.timer_remaining_ms(plugin, key);
  };
  decider_.on_loaded(*life_);
  if (space.judge_relay_mark) {
    const auto wanted = space.judge_relay_mark(life_->has_relay_mark);
    if (!wanted) return fail(MUSTER_UNAVAILABLE, wanted.error());
    if (*wanted != life_->has_relay_mark && !decider_.store_relay_mark(*life_, *wanted)) return;
  }
  for (const auto& by : life_->protocols) {
    if (!run(*by, &muster_group_protocol_v1::on_loaded, "on_loaded")) {
      return fail(MUSTER_INTERNAL, "a protocol could not finish loading");
    }
    const auto is_session = [&](const Decision::Timer& timer) {
      return timer.plugin == by->index && timer.after_ms >= space.limits.shortest_timeout_ms;
    };
    space.pace->expect_members(space.clock->monotonic_ms(),
                               std::ranges::count_if(life_->decision.timers, is_session));
  }
  reload_after_ms_ = 0;
  state_ = State::active;
  space.observer->shard_loaded(space.name, index, loader_.elapsed_us());
  if (space.on_settled) space.on_settled(index);
}

void Shard::handle_awaiting_load() {
  assert(state_ != State::loading);
  for (ShardRequest& request : std::exchange(awaiting_load_, {})) handle(std::move(request));
}

void Shard::fail(muster_code code, std::string_view why) {
  if (!life_) return;
  // Among several hosts, the store may fence a commit or a load before it reports `lost`.
  const bool has_moved = code == MUSTER_FENCED && space.is_shared();
  log(has_moved ? MUSTER_LOG_INFO : MUSTER_LOG_ERROR,
      (has_moved ? "closed, because it moved to another owner: " : "closed: ") + std::string(why));
  unload(code);
}

void Shard::recover() {
  if (!life_ && state_ != State::loading) return;
  log(MUSTER_LOG_ERROR, "closed after an unexpected exception");
  loader_.cancel();
  unload(MUSTER_INTERNAL);
  handle_awaiting_load();
}

void Shard::unload(muster_code code) {
  close_life(error_after_unload(code), "the group's shard was closed");
  if (state_ == State::draining) return;
  if (code == MUSTER_FENCED) {
    state_ = State::absent;
    epoch_ = 0;
    return;
  }
  state_ = State::waiting;
  reload_after_ms_ =
      std::clamp(reload_after_ms_ * 2, space.limits.reload_min_ms, space.limits.reload_max_ms);
  deadlines.set_reload(space.clock->monotonic_ms() + reload_after_ms_);
  deadlines.ask_for_wake();
}

void Shard::close_life(Error error, std::string_view why) {
  decider_.abort(error, why);
  life_.reset();
  queue.set_large_records(false);
}

void Shard::log(int level, std::string_view what) const {
  space.observer->log(
      level, "shard " + space.name + "/" + std::to_string(index) + " " + std::string(what));
}

}  // namespace muster::host
