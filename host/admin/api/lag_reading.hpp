// Reads the lag and the member count of many groups in a few requests. One thread for each client.
#pragma once

#include "admin/api/list_catalog.hpp"
#include "admin/operations/group_verdict.hpp"

#include <optional>
#include <span>

namespace muster::host {

struct GroupFigures {
  const ListedGroup* group = nullptr;
  std::optional<std::int64_t> lag = {};  // empty if no partition's lag is known
  std::int64_t max_lag = 0;
  std::vector<std::pair<std::string, std::int64_t>> topic_lags = {};
  std::optional<std::int64_t> members = {};
  std::int64_t partitions = 0;              // with a lag, even of 0
  std::optional<std::int64_t> lag_ms = {};  // the largest that is known
  std::int64_t stuck = 0;                   // partitions
  std::int64_t blocked = 0;                 // partitions, by an open transaction
  std::int64_t unread = 0;                  // partitions with records and no owner
  std::int64_t untimed = 0;                 // partitions whose lag in seconds is unknown
  std::int64_t deleted = 0;                 // records
  std::int64_t given_up = 0;                // records of a share group
  std::map<std::string_view, std::int64_t> stuck_by_reason = {};
  std::string client_assignor = {};  // of a classic group
  std::vector<MemberFigures> member_figures = {};
  bool runs_upstream = false;  // Muster then does not watch for standstills.
};

struct BatchResult {
  std::size_t items = 0;  // a measure of the work, for Pace::capped
  std::string problem;    // why the first figure that is missing or too low is so

  void note(std::string why) {
    if (problem.empty()) problem = std::move(why);
  }
  void add(BatchResult other) {
    items += other.items;
    note(std::move(other.problem));
  }
};

// The dispatcher serves this many groups of a request without changing threads.
inline constexpr std::size_t groups_per_batch = 64;

// Calls `read` with one batch after the other, until it returns false. Returns whether none did.
template <class Read>
bool each_batch(std::span<GroupFigures> groups, Read read) {
  for (std::size_t at = 0; at < groups.size(); at += groups_per_batch) {
    if (!read(groups.subspan(at, std::min(groups_per_batch, groups.size() - at)))) return false;
  }
  return true;
}

// Sets all but `members`. Deleted partitions do not count. Without `timing`, it leaves out what
// costs more: lag in seconds, standstills, and partitions without a commit.
[[nodiscard]] BatchResult read_lags(Client& client, std::span<GroupFigures> batch,
                                    const ApiContext* timing);
// Sets `runs_upstream`, `given_up`, and `members` unless the group's protocol does not report it.
[[nodiscard]] BatchResult read_member_counts(Client& client, std::span<GroupFigures> batch);
// Sets `member_figures` in at most 100 of the groups with members, for at most 1,000 members in
// all. Of more groups, it takes those that are furthest behind.
void read_member_figures(Client& client, std::span<GroupFigures> groups);
// Sets `client_assignor` of the stable classic groups.
BatchResult read_client_assignors(Client& client, std::span<GroupFigures> batch);

}  // namespace muster::host
