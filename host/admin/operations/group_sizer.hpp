// Tells an autoscaler how many members a group needs, from its meter.
//
// A member shows its speed only while it is behind. So the sizer remembers the last speed that it
// has seen, and sizes the group for that. Without a speed that it trusts, it probes: it asks for
// fewer members until one falls behind. docs/decisions/autoscaling.md has the reasons. Pure.
#pragma once

#include "admin/operations/group_verdict.hpp"

#include <deque>

namespace muster::host {

// The members that keep partitions with these loads at most `busy`. A load of 1 fills a member.
// No partition counts for more than one member, and none can be split.
[[nodiscard]] std::int64_t members_for(std::span<const double> loads, double busy);
// The same for a group that must work off a backlog too, and may be wholly busy meanwhile.
[[nodiscard]] std::int64_t members_to_catch_up(std::span<const double> loads,
                                               std::span<const double> backlogs_s);

class GroupSizer {
 public:
  // The share of a member's time for which the group grows, is sized, and must have room to shrink.
  static constexpr double grow_busy = 0.85;
  static constexpr double aim_busy = 0.75;
  static constexpr double shrink_busy = 0.70;

  struct Group {
    const GroupMeter& meter;
    std::span<const MemberFigures> members;  // of the meter's assessment
    // Owners that were read for an earlier sample may get the credit for others' commits.
    bool has_fresh_owners = true;
    bool is_lag_aware = false;
    std::string_view hindrance = {};  // With one, such as "it is paused", it keeps its size.
  };

  // Call it after each sample of the meter.
  void update(const Group& group);

  [[nodiscard]] std::int64_t needed() const { return needed_; }
  [[nodiscard]] const std::string& why() const { return why_; }

 private:
  using Mix = std::map<std::string, double, std::less<>>;  // each topic's share of the records

  struct Totals {
    std::int64_t at_ms = 0;
    std::int64_t arrived = 0;
    std::int64_t done = 0;
  };
  struct Member {
    std::int64_t joined_ms = 0;
    std::optional<double> slow_speed = {};  // if it has proved slower than the others
  };
  struct Capacity {
    double speed = 0;
    double error = 0;  // of a rough speed, and otherwise 0
    std::int64_t measured_ms = 0;
    bool is_warm = false;
    Mix mix = {};
    double least_per_record = 0;  // the members that uneven partitions have proved to need
  };
  // The group when most members had become slower, before it got more of them.
  struct Trial {
    double count = 0;
    double speed = 0;  // Both are less their errors, so that no rough speed proves a limit.
    double former_speed = 0;
    std::optional<std::int64_t> limit = {};  // the members that a shared limit keeps busy
  };

  void follow_members(std::span<const MemberFigures> members);
  [[nodiscard]] double trusted_speed() const {
    return capacity_ && !is_probing_ ? capacity_->speed : 0;
  }
  void follow_commits(const Group& group);
  void follow_traffic(const GroupMeter& meter);
  [[nodiscard]] double rate(std::int64_t Totals::* of, std::int64_t length_ms,
                            std::int64_t ago_ms = 0) const;
  [[nodiscard]] bool is_steady() const;
  [[nodiscard]] bool is_warm(const MemberFigures& member) const;
  [[nodiscard]] std::vector<double> speeds_in(const Group& group, bool is_of_few);
  void refine(std::span<const MemberFigures> members);
  void measure(const Group& group);
  // Returns false if the speed is that of a shared limit, and not of the members.
  bool try_more_members(double speed, double error, bool is_of_most);
  void plan_probe(const GroupMeter& meter, bool is_calm);
  [[nodiscard]] std::int64_t wish_for(const Group& group, bool is_calm);
  void explain_stragglers(const Group& group);
  void size(const Group& group, bool is_calm);
  [[nodiscard]] bool has_stopped();
  void probe(std::span<const MemberFigures> members);
  void hold(std::string why, bool may_be_zero);

  std::int64_t now_ms_ = 0;
  std::deque<Totals> totals_;  // of the last five minutes
  std::size_t partition_count_ = 0;
  std::int64_t commit_gap_ms_ = 0;
  std::int64_t poll_ms_ = 0;  // of Java members that are behind; their usual gap follows it late
  double most_done_ = 0;      // by the average member, in offsets a second

  std::map<std::string, Member> members_;  // by id
  std::int64_t present_ = 0;               // their number, or needed_ while that changes
  std::optional<std::int64_t> joined_ms_, left_ms_, deploy_ms_;

  std::optional<Capacity> capacity_;
  std::optional<Trial> trial_;
  std::optional<std::int64_t> outage_ms_;   // when it last had one
  std::optional<std::int64_t> dropped_ms_;  // since when the members have seemed slower
  bool is_probing_ = false;
  std::int64_t probe_from_ = 0;  // the members before the probe's last step, and after it
  std::int64_t probe_to_ = 0;
  std::int64_t probe_ms_ = 0;  // when it next asks for fewer members
  std::int64_t rest_ms_ = 0;   // from a measurement to the next probe

  std::int64_t needed_ = 0;
  std::int64_t raised_ms_ = INT64_MIN;
  std::int64_t wanted_ms_ = 0;     // when the group last seemed to need that many
  std::int64_t lower_needed_ = 0;  // the most that it has seemed to need since
  std::string why_;
};

}  // namespace muster::host
