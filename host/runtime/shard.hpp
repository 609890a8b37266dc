// One shard: the state of its groups behind a serial queue (docs/architecture.md, "The runtime").
// This class turns what happens outside into events and keeps the life cycle. Its parts in shard/
// do the rest, and know it only as a ShardCore.
//
//   absent    Another host owns the shard. `gained` starts a load.
//   loading   A worker replays the store into a new Life (ShardLoader), and on_loaded follows.
//   active    Requests, timers, replies and offload results become decisions (Decider).
//   waiting   A load, replay or commit has failed. The Life is gone with all that it had in flight,
//             and the next load starts after a back-off.
//   draining  The host shuts down. Commits finish, no callback decides, and no other state follows.
//
// `lost`, or a store that fences the shard, leads back to absent.
//
// Threads: the public part is [any]. Everything else runs in the shard's turn (SerialQueue).
#pragma once

#include "runtime/group_reading.hpp"
#include "runtime/shard/decider.hpp"
#include "runtime/shard/shard_loader.hpp"

namespace muster::host {

class Shard final : private ShardCore {
 public:
  Shard(const SpaceContext& its_space, std::uint32_t its_index);

  void submit(const muster_request& request, const ApiClaimants& api, ReplyTo to);
  // Responds with the error, without entering the shard. In a shared space, an error that says that
  // the shard is unavailable is replaced by whatever makes the request's client try again.
  void refuse(const PendingRequest& pending, const ApiClaimants& api, Error error,
              std::string_view why) const;
  void gained(std::uint64_t epoch);
  void lost();
  // As muster_sharing_events::leased, in milliseconds.
  void leased(std::int64_t until_ms, std::int64_t earlier_until_ms);
  void set_damaged(bool is_damaged) { is_damaged_ = is_damaged; }
  bool is_damaged() const { return is_damaged_; }
  std::int64_t restored_ms() const { return restored_ms_; }  // as in Life
  void metadata_changed(std::shared_ptr<const MetadataChange> change);
  void disconnected(std::uint64_t connection, ClosedBy closed_by = ClosedBy::host);
  // The client has sent another request, which must not wait behind its held heartbeat.
  void release_heartbeat(std::uint64_t connection);
  void reconfigured(std::string_view group);
  void wake();                      // the time asked for by Executor::wake_at has come
  void paused(std::int64_t by_ms);  // the process was stopped that long: sessions did not run
  void drain();                     // refuses everything that waits; new requests are refused too
  // [control] Requires a stopped executor. Waits for the thread in the shard, releases all that
  // belongs to plugins and ignores every later event. A store or broker may complete its work
  // until it is destroyed, so the closed shard must outlive both.
  void close();
  // [any] For the metrics: whether its limit of uncommitted batches holds its queue back; offloads
  // that wait for the running one of their key.
  bool stalled() const { return queue.stalled(); }
  std::uint32_t offloads_waiting() const { return decider_.offloads_waiting(); }
  bool active() const { return state_.load(std::memory_order_acquire) == State::active; }
  // Whether it is active or draining, so that a request would gain nothing by waiting.
  bool settled() const {
    const State state = state_.load(std::memory_order_acquire);
    return state == State::active || state == State::draining;
  }
  std::uint64_t epoch() const { return epoch_.load(std::memory_order_acquire); }

  // `then` runs in the shard's turn after all that is queued now. It gets null if it is not active.
  void visit(std::function<void(Life*)> then);

  // Text of the digest part of every protocol, for tests. In the shard's turn or when idle.
  Buffer digest(std::int32_t part);

 private:
  enum class State : std::uint8_t { absent, loading, active, waiting, draining };

  Life* serving() const override { return active() ? life_.get() : nullptr; }
  bool carry_out(ProtocolShard& by, const char* callback) override {
    return decider_.carry_out(by, callback);
  }
  void refuse(const ShardRequest& request, Error error, std::string_view why) const override {
    refuse(request.pending, *request.api, error, why);
  }
  void fail(muster_code code, std::string_view why) override;
  void recover() override;

  void handle(ShardRequest request);
  void refuse_for_state(const ShardRequest& request) const;
  // Runs an optional callback of every protocol, as long as the shard is active.
  template <class Callback, class... Arguments>
  void notify_protocols(Callback callback, const char* name, Arguments... arguments);
  void start_load();
  void loaded(std::unique_ptr<Life> life, const LoadResult& result);
  void stop_loading(State next);
  void handle_awaiting_load();
  void unload(muster_code code);
  void close_life(Error error, std::string_view why);
  void log(int level, std::string_view what) const;

  std::atomic<State> state_{State::absent};
  std::atomic<std::uint64_t> epoch_{0};
  std::atomic<bool> is_damaged_{false};
  std::atomic<std::int64_t> restored_ms_{-1};
  std::unique_ptr<Life> life_;
  std::int64_t reload_after_ms_ = 0;
  // Of resources (group configs), which Kafka keeps apart from its coordinators: its admin clients
  // do not ask again when they are told that one loads.
  std::vector<ShardRequest> awaiting_load_;
  ShardLoader loader_;
  Decider decider_{*this};
};

}  // namespace muster::host
