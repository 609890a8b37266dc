// A shard space: the shards of one kind ("groups"), the protocols that live in them, and what they
// all share.
//
// Built at start, then immutable but for the shards themselves, which guard themselves.
#pragma once

#include <atomic>
#include <expected>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <muster/abi/host.h>
#include <muster/abi/shared_store.h>
#include "runtime/assignors/assignor_set.hpp"
#include "runtime/heartbeat_pace.hpp"
#include "runtime/metadata.hpp"
#include "runtime/mirror.hpp"
#include "runtime/ports.hpp"
#include "runtime/protocol_set.hpp"

namespace muster::host {

class Shard;

struct ShardLimits {
  std::size_t uncommitted_bytes = 4u << 20;
  std::int64_t uncommitted_ms = 5000;
  std::int64_t assignor_deadline_ms = 30000;
  std::int64_t call_timeout_ms = 30000;
  std::int64_t reload_min_ms = 100;
  std::int64_t reload_max_ms = 10000;
  // A timer that is at least this long may be one that expels a member.
  std::int64_t shortest_timeout_ms = 6000;
};

// What the shards of a space share. Everything outlives them.
struct SpaceContext {
  std::string name;
  std::uint32_t shard_count = 0;
  const ProtocolSet* protocols = nullptr;
  const muster_store_v1* store = nullptr;
  const muster_shared_store_v1* shared_store = nullptr;  // null unless the store has that export
  void* store_self = nullptr;
  std::string store_name;
  Clock* clock = nullptr;
  Executor* executor = nullptr;
  Caller* caller = nullptr;
  Observer* observer = nullptr;
  Metadata* metadata = nullptr;
  AssignorSet* assignors = nullptr;
  std::string internal_topic;  // Kafka's topic for this space
  Mirror* mirror = nullptr;    // NULL: commits are not shown anywhere
  std::atomic<std::uint64_t>* request_ids = nullptr;
  const muster_authorize_v1* authorize = nullptr;  // null: everything is allowed
  ShardLimits limits;
  std::shared_ptr<HeartbeatPace> pace = std::make_shared<HeartbeatPace>();
  // As muster_sessions_v1::is_default. If it is empty, every option counts as set.
  std::function<bool(std::int32_t option, std::string_view group)> is_default;
  // Whether the operator traces a group's members. It is empty in a space without groups.
  std::function<bool(std::string_view group)> is_traced;
  // The name of an interface's default assignor, or "". If it is empty, there is none.
  std::function<std::string(std::string_view interface_id)> default_assignor;
  // Called after a load, before any protocol decides. Returns whether the shard is to have the
  // relay mark, or why this host must not serve it. If it is empty, the mark stays as it is.
  std::function<std::expected<bool, std::string>(bool is_marked)> judge_relay_mark;
  // Shards load only after the first metadata, since without it every topic would look deleted.
  bool awaits_metadata = false;
  // Set if other hosts share the space. Called in a shard's turn when it has become `settled`.
  std::function<void(std::uint32_t shard)> on_settled;

  [[nodiscard]] bool is_shared() const { return static_cast<bool>(on_settled); }
};

class Space {
 public:
  explicit Space(SpaceContext context);
  ~Space();
  Space(const Space&) = delete;
  Space& operator=(const Space&) = delete;

  const SpaceContext& context() const { return context_; }
  Shard& shard(std::uint32_t index) { return *shards_[index]; }
  std::uint32_t size() const { return context_.shard_count; }
  // [control] Before `open`. Declares that shards move between this host and others.
  void share(std::function<void(std::uint32_t shard)> on_settled) {
    context_.on_settled = std::move(on_settled);
  }
  // [control] Opens the store's space; shards load as the store hands them over. Empty: fine, else
  // why not.
  [[nodiscard]] std::string open();
  void metadata_changed(const std::shared_ptr<const MetadataChange>& change);
  // [any] Queues on_reconfigured in the group's shard, or in all shards if `group` is empty. A
  // shard that is not loaded skips it, because on_loaded sees the new configuration.
  void reconfigured(std::string_view group);
  // How many shards serve right now, or are held back by their limit of uncommitted batches.
  std::uint32_t active() const;
  std::uint32_t stalled() const;
  std::uint32_t offloads_waiting() const;

 private:
  template <class Of>
  std::uint32_t sum(Of of) const;
  void gained(std::uint32_t index, std::uint64_t epoch);
  void lost(std::uint32_t index);

  SpaceContext context_;
  std::vector<std::unique_ptr<Shard>> shards_;
  muster_store_events events_{};
  std::mutex held_mutex_;  // guards `held_`
  // While the first metadata is awaited: the epochs of the shards that were gained.
  std::optional<std::map<std::uint32_t, std::uint64_t>> held_;
};

// Returns null if there is no such shard.
[[nodiscard]] Shard* find_shard(std::span<const std::unique_ptr<Space>> spaces,
                                std::string_view space, std::uint32_t index);

struct BatchLimit {
  std::uint64_t bytes;         // 0: none
  const char* name = nullptr;  // of the shared store's setting, if that is the lower one
};

[[nodiscard]] BatchLimit batch_limit(const SpaceContext& space);

}  // namespace muster::host
