// Group commit: syncs partitions on threads of its own, and tells the requests that wait for that.
//
// A partition has one round at a time. The requests that arrive during a round share the next one.
// A partition whose sync has failed is tried again in the background until it passes, and the
// broker is not ready meanwhile. Any thread.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <span>
#include <string>
#include <vector>

#include <base/threads.hpp>
#include <database/outage.hpp>
#include <muster/sdk/host.hpp>

#include "partition/partition.hpp"

namespace muster::embedded {

// Its destructor drops the callbacks that still wait.
class GroupCommit {
 public:
  using Partitions = std::vector<std::shared_ptr<Partition>>;
  // Gets an error for each partition, in order. `none` means that its batches are confirmed.
  using Done = std::move_only_function<void(std::span<const protocol::Error>)>;

  // Logs that are not `durable` never await a sync, so they get no threads.
  GroupCommit(const sdk::Host& host, bool durable);
  ~GroupCommit();
  GroupCommit(const GroupCommit&) = delete;
  GroupCommit& operator=(const GroupCommit&) = delete;

  // Call it after every append that awaits a sync. It syncs the partitions, wakes their fetches and
  // then calls `done`, without a lock and on any thread. Without partitions, that happens at once.
  void await(const Partitions& partitions, Done done);
  // Why syncs currently fail, or empty.
  [[nodiscard]] std::string not_ready() const { return outage_.reason(); }

 private:
  class Request;
  struct Waiter {
    std::shared_ptr<Request> request;
    std::size_t place = 0;  // of the partition in that request
  };

  // Posts a round unless the partition has one. Requires mutex_.
  std::vector<Waiter>& next_round(const std::shared_ptr<Partition>& partition);
  void run_round(const std::shared_ptr<Partition>& partition);
  // Starts a round for each partition that has failed, and throws if there is one.
  void retry_failed();

  const sdk::Host& host_;
  std::mutex mutex_;  // guards the next three
  // Those for each partition's next round. A partition is here while a round is posted or runs.
  std::map<const Partition*, std::vector<Waiter>> waiters_;
  std::set<std::shared_ptr<Partition>> failed_;  // in their last round
  std::string failure_;                          // the latest
  database::Outage outage_{[this] { retry_failed(); }};
  base::TaskQueue threads_;
};

}  // namespace muster::embedded
