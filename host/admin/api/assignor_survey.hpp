// Keeps a census of the groups' assignors for the lists of groups and plugins.
//
// A census is taken only when someone asks, and takes a small share of the time. It runs on a
// thread of its own, so that a silent host or upstream does not hold up the routes.
//
// Threads: [any].
#pragma once

#include "admin/api/list_catalog.hpp"
#include "admin/operations/assignor_census.hpp"

#include <condition_variable>
#include <memory>
#include <mutex>
#include <thread>

namespace muster::host {

// Make the clients' calls fail before it is destroyed.
class AssignorSurvey {
 public:
  // Both outlive it.
  AssignorSurvey(const ApiContext& context, GroupCatalog& catalog)
      : context_(context), catalog_(catalog) {}

  // Covers the groups of every host, and is never null. A caller that has a current list of all
  // groups passes it.
  [[nodiscard]] std::shared_ptr<const AssignorCensus> get(
      const std::shared_ptr<const GroupListing>& listing = nullptr);

 private:
  AssignorCensus take(const std::shared_ptr<const GroupListing>& known);
  void run(const std::shared_ptr<const GroupListing>& listing);

  const ApiContext& context_;
  GroupCatalog& catalog_;

  std::mutex mutex_;  // guards the members below
  std::condition_variable ended_;
  Pace pace_;
  bool is_running_ = false;
  Pace::Clock::time_point begun_at_;
  Pace::Clock::time_point ended_at_;
  std::shared_ptr<const AssignorCensus> last_;
  std::jthread thread_;
};

}  // namespace muster::host
