// Measures the groups that the host's MeterBoard wants and those that are autoscaled, on a thread
// of low priority. It posts their assessments on the board as JSON. Threads: [any].
#pragma once

#include "admin/api/context.hpp"

#include <map>
#include <mutex>
#include <string>
#include <thread>

namespace muster::host {

class MeterBoard;
class Options;
class ShardLister;

// Make the calls of the clients and the lister fail before it is destroyed.
class GroupMeters {
 public:
  // The arguments outlive it.
  GroupMeters(const ApiContext& context, MeterBoard& board, ShardLister& lister,
              const Options& options);

  // muster_group_members_needed for the groups of this host, in the Prometheus text format.
  [[nodiscard]] std::string metrics_text();

 private:
  ShardLister& lister_;
  std::mutex mutex_;                            // guards needed_
  std::map<std::string, std::int64_t> needed_;  // by group
  std::jthread thread_;
};

}  // namespace muster::host
