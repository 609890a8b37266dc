// What the parts of the router share: one mutex, and the work that must wait until it is released.
#pragma once

#include "dispatch/cluster/link_messages.hpp"
#include "dispatch/cluster/router.hpp"
#include "runtime/shard.hpp"

#include <atomic>
#include <map>
#include <mutex>

namespace muster::host {

struct ShardPlace;

// A link that has ended, and the shards behind it that have therefore taken a client for gone.
struct FormerLink {
  std::string peer_id;
  LinkLane lane = LinkLane::groups;
  std::vector<const ShardPlace*> places;
};

struct HeardReach {
  Reach reach;
  std::int64_t age_ms = 0;
};

struct RouterContext {
  explicit RouterContext(RouterParts its_parts) : parts(std::move(its_parts)) {}

  const RouterParts parts;
  std::atomic<std::uint64_t> owed{0};  // responses to other hosts
  // Guards the members below, and all state of host/dispatch/cluster that is not atomic or
  // constant.
  std::mutex mutex;
  RouterCounters counters;
  bool is_closed = false;
  // By connection id, and kept until that connection ends: a host may leave the table and return
  // with its shards still loaded.
  std::map<std::uint64_t, std::vector<FormerLink>> former_users;
  std::map<std::string, HeardReach> reaches;                // by host id
  std::map<std::string, std::string, std::less<>> too_old;  // RouterParts::why_too_old, by host id
};

// Holds the router's mutex. A function that takes one requires the mutex.
class RouterLock {
 public:
  explicit RouterLock(RouterContext& context) : lock_(context.mutex) {}
  RouterLock(const RouterLock&) = delete;
  RouterLock& operator=(const RouterLock&) = delete;
  ~RouterLock() {
    lock_.unlock();
    for (Task& task : tasks_) task();
  }

  // Runs the task on this thread once the mutex is released. Shards, plugins, clients and the store
  // may call the router, so they are only ever called this way.
  void afterwards(Task task) { tasks_.push_back(std::move(task)); }

 private:
  std::unique_lock<std::mutex> lock_;
  std::vector<Task> tasks_;
};

class Peer;

// A shard, and its owner in the current table.
struct ShardPlace {
  Space* space = nullptr;
  std::uint32_t index = 0;
  std::optional<std::uint64_t> generation;  // empty before the first table
  bool is_here = false;
  Peer* owner = nullptr;  // if it is another host

  [[nodiscard]] Shard& shard() const { return space->shard(index); }
  [[nodiscard]] const std::string& space_name() const { return space->context().name; }
};

struct RoutedRequest {
  const ShardPlace* place = nullptr;
  const ApiClaimants* api = nullptr;
  PendingRequest pending;

  [[nodiscard]] std::uint64_t connection() const { return pending.request->connection; }
};

// `why` must be a literal.
inline void refuse_routed(RouterLock& lock, RoutedRequest request, Error error,
                          std::string_view why) {
  lock.afterwards([refused = std::move(request), error, why] {
    refused.place->shard().refuse(refused.pending, *refused.api, error, why);
  });
}

}  // namespace muster::host
