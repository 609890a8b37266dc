// One shard: a serial queue over the state of its groups (docs/architecture.md, "the runtime").
//
// Threads: the public part is [any]. Everything else runs in the shard's turn: by the thread that
// brought an event if the shard was free, else by the thread inside. No lock is held while a plugin
// runs. Only a worker runs a slow event: any other thread that meets one hands the turn over.
#pragma once

#include <deque>
#include <mutex>
#include <unordered_set>

#include "runtime/due_times.hpp"
#include "runtime/group_reading.hpp"
#include "runtime/kafka_error.hpp"
#include "runtime/life.hpp"
#include "runtime/log_throttle.hpp"
#include "runtime/offload.hpp"
#include "runtime/stored_request.hpp"

namespace muster::host {

class Shard {
 public:
  Shard(const SpaceContext& space, std::uint32_t index);
  ~Shard();
  Shard(const Shard&) = delete;
  Shard& operator=(const Shard&) = delete;

  void submit(const muster_request& request, const ApiClaimants& api, ReplyTo to);
  // Responds with the error, without entering the shard. In a shared space, an error that says that
  // the shard is unavailable is replaced by whatever makes the request's client try again.
  void refuse(const PendingRequest& pending, const ApiClaimants& api, Error error,
              std::string_view why) const;
  void gained(std::uint64_t epoch);
  void lost();
  void metadata_changed(std::shared_ptr<const MetadataChange> change);
  void disconnected(std::uint64_t connection);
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
  bool stalled() const { return stalled_.load(std::memory_order_relaxed); }
  std::uint32_t offloads_waiting() const { return offloads_waiting_; }
  bool active() const { return state_.load(std::memory_order_acquire) == State::active; }
  // Whether it is active or draining, so that a request would gain nothing by waiting.
  bool settled() const {
    const State state = state_.load(std::memory_order_acquire);
    return state == State::active || state == State::draining;
  }
  std::uint64_t epoch() const { return epoch_.load(std::memory_order_acquire); }

  // What a group's owner tells of it, and how many groups there are; `then` is called in the
  // shard's turn, with nothing where the id is not known here or the shard does not serve.
  void read_group(std::string group, std::function<void(std::optional<GroupReading>)> then);
  void count_groups(std::function<void(GroupCounts)> then);

  // Text of the digest part of every protocol, for tests and for the load check. In the shard's
  // turn or when idle.
  Buffer digest(std::int32_t part);

 private:
  enum class State : std::uint8_t { absent, loading, active, waiting, draining };
  enum class Lane : std::uint8_t { urgent, ordinary };
  enum class Pace : std::uint8_t { quick, slow };
  struct Event {
    Task task;
    Pace pace;
  };
  enum class Next : std::uint8_t { nothing, task, worker };

  // A busy shard must not starve the connections of the thread that happens to be inside.
  static constexpr int events_per_turn = 64;

  // A token of a plugin: a parked request, an outstanding call or a running offload.
  enum class TokenKind : std::uint8_t { parked, call, offload };
  struct TokenKey {
    TokenKind kind;
    std::uint32_t plugin;
    std::uint64_t token;
    bool operator==(const TokenKey&) const = default;
  };
  struct TokenHash {
    std::size_t operator()(const TokenKey& key) const {
      return (key.token * 0x9E3779B97F4A7C15u) ^ (key.plugin * 4 + static_cast<unsigned>(key.kind));
    }
  };
  struct TimerKey {
    std::uint32_t plugin;
    std::string key;
  };
  struct TimerRef {
    std::uint32_t plugin;
    std::string_view key;
    TimerRef(std::uint32_t its_plugin, std::string_view its_key)
        : plugin(its_plugin), key(its_key) {}
    TimerRef(const TimerKey& timer) : plugin(timer.plugin), key(timer.key) {}  // NOLINT: a view
    explicit operator TimerKey() const { return {plugin, std::string(key)}; }
  };
  struct TimerHash {
    using is_transparent = void;
    std::size_t operator()(const TimerRef& timer) const {
      return TextHash{}(timer.key) * 31 + timer.plugin;
    }
  };
  struct TimerEqual {
    using is_transparent = void;
    bool operator()(const TimerRef& a, const TimerRef& b) const {
      return a.plugin == b.plugin && a.key == b.key;
    }
  };

  struct Parked {
    PendingRequest request;
    const ApiClaimants* api;
  };
  struct Call {
    std::uint32_t plugin;
    std::uint64_t token;
    InternalCall request;
  };
  // Which call a reply belongs to.
  struct CallId {
    std::uint64_t life;
    std::uint32_t plugin;
    std::uint64_t token;
  };
  // What waits for a batch: an answer, or a call.
  struct Held {
    std::uint64_t batch;
    Parked answered;
    OwnedAnswer answer;
    std::optional<Call> call;
    std::uint64_t close_connection = 0;
  };
  struct OffloadState {
    std::uint64_t id = 0;
    std::optional<OffloadRequest> again;
  };
  // A batch that is not durable yet, or is and waits for those before it.
  struct Uncommitted {
    std::int64_t started_ms = 0;
    std::size_t bytes = 0;
    std::vector<MirrorRecord> mirrored;
    bool is_done = false;
    bool awaits_mirror = false;
  };
  struct CommitToken;
  using SlotCall = muster_code (*)(const void*, const muster_decision*, const muster_error_sink*);

  // The queue (shard_queue.cpp).
  bool enter();
  void leave();
  void enqueue(Lane lane, Task task, Pace pace = Pace::quick);
  void run_queue();
  Next take(Task& task);
  bool needs_worker(Pace pace) const;
  void update_large_state();
  // Runs an optional callback of every protocol, as long as the shard stays loaded.
  template <class Callback, class... Arguments>
  void notify_protocols(Callback muster_group_protocol_v1::* callback, const char* name,
                        Arguments... arguments);

  // One event (shard_decide.cpp).
  void handle(PendingRequest pending, const ApiClaimants& api);
  // Runs one slot that has no request and applies what it decided. False: it failed, or the shard
  // did.
  template <class Slot>
  bool run_slot(ProtocolShard& by, const char* name, const Slot& slot) {
    const SlotCall call = [](const void* context, const muster_decision* decision,
                             const muster_error_sink* error) {
      return (*static_cast<const Slot*>(context))(decision, error);
    };
    return run_slot(by, name, &slot, call);
  }
  bool run_slot(ProtocolShard& by, const char* name, const void* context, SlotCall call);
  muster_code call_slot(ProtocolShard& by, const char* name, const void* context, SlotCall call);
  void decide(ProtocolShard& by, PendingRequest pending, const ApiClaimants& api);
  // `owner` owns the id but has not served this request. It may be GroupDirectory::nobody.
  void decide_for_owner(std::size_t by, PendingRequest pending, const ApiClaimants& api, int owner);
  // If the decision does not fit in one batch of the store, logs and returns a message.
  std::optional<std::string> oversize_batch(const ProtocolShard& by, const char* slot);
  bool acceptable(const ProtocolShard& by, const char* slot);
  bool apply();
  bool replay_decision();
  bool hand_over();
  std::pair<Error, std::string_view> state_refusal() const;
  void misbehaved(const ProtocolShard& by, std::string_view slot, std::string_view why);

  // What a decision starts (shard_effects.cpp).
  void start_effects(const muster_request* caller);
  void start_timers();
  void park(ProtocolShard& by, PendingRequest pending, const ApiClaimants& api);
  void renew_parks();
  void complete_parked();
  void start_calls(const muster_request* caller);
  void send_call(Call call);
  void close_connections();
  void on_reply(const CallId& id, OwnedAnswer answer, Error error);
  void fire_due();
  void fire_token(const TokenKey& key);
  void ask_for_wake();

  // Offloads (shard_offload.cpp).
  void start_offloads();
  void start_offload(OffloadRequest request);
  void finish_offload(std::uint64_t id, const OffloadOutcome& outcome);
  void offload_due(std::uint64_t id);
  static TokenKey offload_token(std::uint64_t id) { return {TokenKind::offload, 0, id}; }
  void leave_offloads();

  // Durability (shard_commit.cpp).
  bool durable() const { return durable_batch_ == queued_batch_; }
  void commit();
  std::vector<MirrorRecord> mirrored() const;
  void mirror_stored();
  void mirror_done(std::uint64_t batch, bool written);
  void release_durable();
  static void commit_done(void* owner, muster_code code);
  void committed(std::unique_ptr<CommitToken> token);
  void answer(PendingRequest pending, const ApiClaimants& api, Answer answer);
  void release_held();
  void fail(muster_code code, std::string_view why);
  void unload(muster_code code);
  void log(int level, std::string_view what) const;

  // Loading (shard_load.cpp).
  void start_load();
  void run_load();
  void loaded(std::shared_ptr<Life> life, const LoadResult& result);
  void close_life(Error error, std::string_view why);
  void handle_awaiting_load();

  const SpaceContext& space_;
  const std::uint32_t index_;

  std::mutex mutex_;
  std::deque<Event> urgent_;
  std::deque<Event> ordinary_;
  bool closed_ = false;                   // guarded by mutex_, like the queues
  std::atomic<bool> turn_posted_{false};  // the turn waits in the executor
  // Whether a thread is inside, and whether it must look into the queues before it leaves.
  enum class Turn : std::uint8_t { idle, inside, queued };
  std::atomic<Turn> turn_{Turn::idle};
  std::atomic<bool> stalled_{false};  // too much uncommitted: ordinary events wait
  // Every event is slow while the shard has a large record or one of `large_senders_`.
  std::atomic<bool> has_large_state_{false};
  // Open connections that have sent large_state_bytes at once, which parked requests, sessions and
  // members that are not stored yet may still hold.
  std::unordered_set<std::uint64_t> large_senders_;

  std::atomic<State> state_{State::absent};
  std::atomic<std::uint64_t> epoch_{0};
  std::uint64_t life_number_ = 0;
  std::shared_ptr<Life> life_;
  bool is_load_running_ = false;  // on a worker, perhaps for an incarnation that has ended
  std::int64_t load_started_us_ = 0;
  std::int64_t reload_at_ = no_deadline;
  std::int64_t reload_after_ms_ = 0;

  DueTimes<TimerKey, TimerHash, TimerEqual> timers_;
  DueTimes<TokenKey, TokenHash, std::equal_to<>> tokens_;
  std::int64_t wake_asked_ = no_deadline;
  std::unordered_map<TokenKey, Parked, TokenHash> parked_;
  std::unordered_set<TokenKey, TokenHash> calls_;
  // Of resources (group configs), which Kafka keeps apart from its coordinators: its admin clients
  // do not ask again when they are told that one loads.
  std::vector<Parked> awaiting_load_;
  LogThrottle oversize_log_;
  std::map<std::pair<std::uint32_t, std::string>, OffloadState> offloads_;
  std::map<std::uint64_t, std::shared_ptr<OffloadJob>> jobs_;  // by id, also of closed lives
  std::uint64_t offload_id_ = 0;
  std::atomic<std::uint32_t> offloads_waiting_{0};

  std::deque<Held> held_;
  std::vector<muster_record> batch_;
  std::uint64_t queued_batch_ = 0;
  std::uint64_t durable_batch_ = 0;
  std::uint64_t mirrored_batch_ = 0;  // the last one that was handed to the mirror
  std::size_t uncommitted_bytes_ = 0;
  std::deque<Uncommitted> uncommitted_;  // from durable_batch_ + 1 to queued_batch_
};

}  // namespace muster::host
