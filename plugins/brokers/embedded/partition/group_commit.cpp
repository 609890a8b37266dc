// See group_commit.hpp.
#include "partition/group_commit.hpp"

#include <cassert>
#include <limits>
#include <stdexcept>
#include <utility>

#include <base/survival.hpp>

namespace muster::embedded {
namespace {

// A disk serves several syncs at once almost as fast as one.
constexpr std::size_t sync_threads = 8;

}  // namespace

// Collects the rounds of one request. As in Kafka, fetches are woken after the last, so that one
// fetch response has the records of all its partitions.
class GroupCommit::Request {
 public:
  Request(std::size_t partitions, Done done)
      : done_(std::move(done)), errors_(partitions), missing_(partitions) {}

  void settle(std::size_t place, protocol::Error error, const Wakeups& wakeups) {
    {
      const std::lock_guard lock(mutex_);
      assert(missing_ > 0);
      errors_[place] = error;
      wakeups_.insert(wakeups.begin(), wakeups.end());
      if (--missing_ > 0) return;
    }
    wake(wakeups_);
    done_(errors_);
  }

 private:
  Done done_;
  std::mutex mutex_;  // guards the rest, until nothing is missing
  std::vector<protocol::Error> errors_;
  std::size_t missing_;
  Wakeups wakeups_;
};

GroupCommit::GroupCommit(const sdk::Host& host, bool durable)
    : host_(host), threads_(durable ? sync_threads : 0, std::numeric_limits<std::size_t>::max()) {}

GroupCommit::~GroupCommit() {
  outage_.stop();
  threads_.stop();
}

void GroupCommit::await(const Partitions& partitions, Done done) {
  if (partitions.empty()) return done({});
  const auto request = std::make_shared<Request>(partitions.size(), std::move(done));
  const std::lock_guard lock(mutex_);
  for (std::size_t place = 0; place < partitions.size(); ++place)
    next_round(partitions[place]).push_back({request, place});
}

std::vector<GroupCommit::Waiter>& GroupCommit::next_round(
    const std::shared_ptr<Partition>& partition) {
  if (const auto known = waiters_.find(partition.get()); known != waiters_.end())
    return known->second;
  // The entry comes second, so that an exception leaves none without a round.
  (void)threads_.post([this, partition] { run_round(partition); });
  return waiters_[partition.get()];
}

void GroupCommit::run_round(const std::shared_ptr<Partition>& partition) {
  std::unique_lock lock(mutex_);
  const std::vector<Waiter> served = std::exchange(waiters_.at(partition.get()), {});
  lock.unlock();
  Stored<Wakeups> synced = std::unexpected(StorageError{});
  base::survive("a sync of the log", [&] { synced = partition->sync(); });
  // The files of a deleted topic are gone, which is no failure of the disk.
  const protocol::Error error = synced                ? protocol::Error::none
                                : partition->closed() ? protocol::Error::unknown_topic_or_partition
                                                      : protocol::Error::kafka_storage_error;
  lock.lock();
  // The next round begins while this one responds.
  auto later = waiters_.extract(partition.get());
  if (!later.mapped().empty()) next_round(partition) = std::move(later.mapped());
  failed_.erase(partition);
  if (error == protocol::Error::kafka_storage_error) {
    failed_.insert(partition);
    failure_ = "cannot sync the log: " + synced.error().what;
    if (outage_.begin(failure_)) host_.error(failure_);
  }
  lock.unlock();
  const Wakeups wakeups = std::move(synced).value_or(Wakeups());
  if (served.empty()) wake(wakeups);
  for (const Waiter& waiter : served) waiter.request->settle(waiter.place, error, wakeups);
}

void GroupCommit::retry_failed() {
  const std::lock_guard lock(mutex_);
  if (failed_.empty()) return host_.info("the log can be synced again");
  for (const auto& partition : failed_) next_round(partition);
  throw std::runtime_error(failure_);
}

}  // namespace muster::embedded
