// A shard of the share protocol with a host run by hand: heartbeats in and out, and assignors when
// the test says so. Tests only.
#pragma once

#include <muster/testing/share_result.hpp>

#include <map>
#include <string>
#include <vector>

#include "beat.hpp"
#include "runtime/assignors/view_copy.hpp"
#include "support/door.hpp"
#include "support/group_fixture.hpp"

namespace muster::share {

using muster::testing::Door;
using Answers = std::vector<Answer>;

// As Kafka numbers them.
inline constexpr std::int32_t read_operation = 3;
inline constexpr std::int32_t describe_operation = 8;
inline constexpr std::int32_t of_topics = 2;
inline constexpr std::int32_t of_groups = 3;

// An assignor that was asked for, with a copy of the group it was told.
class AssignorRun {
 public:
  AssignorRun(testing::Offload of, const muster_share_assignor_view& view);
  AssignorRun(AssignorRun&&) = delete;  // table_ points to group_.

  testing::Offload task;
  [[nodiscard]] const muster_share_assignor_view& view() const { return table_; }
  // "a:0,1 b:0": topics by name with their partitions, assignable ones only.
  [[nodiscard]] std::string assignable() const;
  // What a member was last meant to have.
  [[nodiscard]] std::string current(std::string_view member) const;

 private:
  [[nodiscard]] std::string to_text(const std::vector<std::uint32_t>& partitions) const;

  muster_partition_assignor_view group_{};
  muster_share_assignor_view table_{};
  host::ViewCopy copy_;
};

class ShareRig : public testing::GroupFixture<Beat, Answer, AssignorRun> {
 public:
  // Without an interval between assignments, unless the test sets one before it opens the rig.
  explicit ShareRig(Door door, bool opened = true);
  ~ShareRig() override;

  // A topic with this many partitions, told to the shard at once.
  void topic(std::string_view name, std::uint32_t partitions);

  testing::RequestSpec spec_of(const Beat& beat) override;
  // A heartbeat, the run of the assignor it asked for, and what comes of itself within a moment.
  Answer beat(const Beat& beat);
  // Ends the oldest run: partitions go round among those who may have them.
  Answers finish();

  // What the newest slot stored: types of records, "-11" is a tombstone.
  [[nodiscard]] std::string stored() const;
  // The newest record 15 that was stored: "initializing a:0 / initialized b:0,1 / deleting c".
  [[nodiscard]] std::string state_partitions() const;
  std::int16_t remove_group(std::string_view group = "g");

 private:
  void collect() override;
  Answer parse(const testing::Buffer& body, std::int16_t version) const override;

  std::uint64_t next_id_ = 1;
  std::string state_partitions_;
  std::map<std::string, std::string> names_;  // topic id in text -> name
};

}  // namespace muster::share

extern template class muster::testing::GroupFixture<muster::share::Beat, muster::share::Answer,
                                                    muster::share::AssignorRun>;
