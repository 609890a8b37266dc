// Says in words whether a group keeps up, and why not, from its meter. docs/advice.md has the
// meaning of each figure and verdict, and docs/decisions/meter.md the reasons. Pure.
#pragma once

#include "admin/operations/descriptions.hpp"
#include "runtime/meter/group_meter.hpp"

#include <set>

namespace muster::host {

// The worst comes first.
enum class Verdict : std::uint8_t {
  stuck,
  too_few_members,
  slow_member,
  hot_partition,
  not_known,
  catching_up,
  keeps_up
};
[[nodiscard]] std::string_view name_of(Verdict verdict);

// Rates are in offsets a second.
struct MemberFigures {
  enum class Trend : std::uint8_t { stuck, falls_behind, not_known, catches_up, keeps_up };

  std::string id;  // empty for the partitions that no member has
  std::string name;
  std::int32_t partitions = 0;
  std::int64_t backlog = 0;
  double unprocessed = 0;  // the backlog, less what it has probably done since its last commit
  std::optional<double> rate_in = {};
  double surge = 0;  // the offsets that came at once, which `rate_in` leaves out
  std::optional<double> rate_done = {};
  std::optional<double> speed = {};
  double speed_error = 0;  // the most by which uneven commits may have changed it
  bool is_rough = false;   // More commits may well change its speed or its trend.
  std::optional<std::int64_t> wait_ms = {};
  bool is_wait_estimated = false;
  std::optional<std::int64_t> catch_up_ms = {};
  std::optional<std::int64_t> commit_interval_ms = {};
  std::string busiest = {};  // the partition with the highest rate in
  double busiest_rate = 0;
  // If it falls behind in a partition while most others keep up: that one, and its rate done.
  std::string straggler = {};
  std::optional<double> straggler_speed = {};
  Trend trend = Trend::keeps_up;
  std::string why = {};  // the evidence for the trend, if the figures do not give it
};

struct Assessment {
  Verdict verdict = Verdict::not_known;
  std::string evidence;
  std::string culprit;  // the member or partition that is slow, hot or stuck
  // Whether more samples would hardly change the verdict.
  bool is_settled = false;
  std::optional<std::int64_t> wait_ms;
  bool is_wait_estimated = false;
  std::optional<std::int64_t> catch_up_ms;
  std::optional<std::int64_t> members_needed;
  std::string autoscaling;        // of an autoscaled group: why it needs that many
  bool needs_partitions = false;  // It has too few for that many members.
  // The hot partition delays no other, so it may have a worker of its own, and no move would help.
  bool may_have_workers = false;
  std::vector<MemberFigures> members;
};

// It takes this long to tell a member that is stuck from one that commits rarely.
inline constexpr std::int64_t patience_for_commit_ms = 170'000;

using PartitionName = std::pair<std::string, std::int32_t>;

// `members` are those whose owner_number() the meter has got. A partition that is `paused` is not
// stuck, but keeps the group from being called healthy.
[[nodiscard]] Assessment assess(const GroupMeter& meter, std::span<const MemberRow> members,
                                const std::set<PartitionName>& paused = {});

// Both round as a person would say it: "63 s", "12 min", and "0.25", "2.5", "250".
[[nodiscard]] std::string wait_text(std::int64_t ms);
[[nodiscard]] std::string rate_text(double rate);

}  // namespace muster::host
