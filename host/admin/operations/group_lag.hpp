// Completes the lag of groups with what their coordinators remember: the backlog of partitions
// without a commit, and which partitions are stuck. docs/metrics.md has the definitions.
#pragma once

#include "admin/operations/descriptions.hpp"

#include <span>

namespace muster::host {

class Client;
class RecordTimes;

struct LagFindings {
  std::string problem;    // why the first figure that could not be read is missing
  std::size_t items = 0;  // a measure of the work, for Pace::capped
};

// For groups whose `offsets` have their log ranges. It adds the rows of partitions that have a
// backlog but no commit, and reads a group's members only if its coordinator needs them.
[[nodiscard]] LagFindings read_group_lags(Client& client, RecordTimes& times,
                                          std::span<GroupDescription* const> groups,
                                          std::int64_t now_ms);

// The same after read_members() and read_offsets(). It sets `lag_times_unknown`.
void read_lag_times(Client& client, RecordTimes& times, GroupDescription& description,
                    std::int64_t now_ms);

}  // namespace muster::host
