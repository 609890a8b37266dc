// One reading of a group's members, offsets and topology, with the sums and orders that the routes
// need. It is immutable, so any number of requests can page through it.
#pragma once

#include "admin/operations/descriptions.hpp"
#include "admin/operations/failure.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace muster::host {

class Client;
class RecordTimes;

// A sum of lags is unknown only if all of its terms are.
void add_known_lag(std::optional<std::int64_t>& sum, std::optional<std::int64_t> lag);

struct GroupView {
  // A partition of a topic, or a task of a sub-topology.
  using Unit = std::pair<std::string, std::int32_t>;

  GroupDescription description;
  std::int64_t read_ms = 0;

  std::optional<std::int64_t> lag;
  std::optional<std::int64_t> max_lag;  // of a unit
  std::string lag_unknown;              // why some or all lag is missing
  // Has each unit with an offset or a lag. A task has the lag of its input partitions.
  std::map<Unit, std::optional<std::int64_t>> unit_lags;
  std::vector<std::optional<std::int64_t>> member_lags;  // in the order of description.members
  struct Delay {
    std::optional<std::int64_t> lag_ms;  // the largest
    std::int64_t stuck = 0;              // partitions

    void add(const Delay& other) {
      lag_ms = std::max(lag_ms, other.lag_ms);
      stuck += other.stuck;
    }
  };
  Delay delay;
  std::map<Unit, Delay> unit_delays;
  std::vector<Unit> unowned;                        // no member has them or is gaining them
  std::map<std::string, std::int32_t> task_counts;  // of sub-topologies whose inputs exist

  // Indexes into the description's rows, with the largest lag first.
  std::vector<std::size_t> members_by_lag;
  std::vector<std::size_t> offsets_by_lag;

  // Paced limits the cost that it charges for a reading by this size.
  [[nodiscard]] std::size_t items() const { return members_by_lag.size() + offsets_by_lag.size(); }
  [[nodiscard]] Delay delay_of(const Unit& unit) const {
    const auto found = unit_delays.find(unit);
    return found == unit_delays.end() ? Delay{} : found->second;
  }
  [[nodiscard]] std::optional<std::int64_t> lag_of(const Unit& unit) const;
  [[nodiscard]] std::optional<std::int64_t> lag_of(const PartitionsByTopic& units) const;
};

// Fails only if the group cannot be found. The description says why a part is missing.
[[nodiscard]] Outcome<GroupView> read_group_view(Client& client, RecordTimes& times,
                                                 const std::string& id, std::int64_t now_ms);

// The lag of a member's target before and after a rebalance.
struct LagShift {
  std::optional<std::int64_t> before;
  std::optional<std::int64_t> after;
};

// Returns one entry for each member of `report`. A lag is unknown if the view does not agree with
// the report, because the group has changed between the two. `view` gives the members' targets,
// and `lags`, which may be an older reading, the lag of each unit.
[[nodiscard]] std::vector<LagShift> lag_shifts(const GroupView& view, const GroupView& lags,
                                               const RebalanceReport& report);

}  // namespace muster::host
