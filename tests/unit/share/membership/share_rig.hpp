// A shard of the share protocol with a host run by hand: heartbeats in and out, and assignors when
// the test says so. Tests only.
#pragma once

#include <muster/testing/protocol_rig.hpp>
#include <muster/testing/share_result.hpp>

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "beat.hpp"
#include "runtime/assignors/view_copy.hpp"
#include "support/door.hpp"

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

class ShareRig : public testing::ProtocolRig {
 public:
  // Without an interval between assignments, unless the test sets one before it opens the rig.
  explicit ShareRig(Door door, bool opened = true);
  ~ShareRig();

  std::deque<std::unique_ptr<AssignorRun>> runs;  // assignors asked for
  std::map<std::uint64_t, std::int16_t> parked;
  testing::Outcome last;  // what the newest slot did

  // A topic with this many partitions, told to the shard at once.
  void topic(std::string_view name, std::uint32_t partitions);
  void remove_topic(std::string_view name);
  void deny(std::int32_t operation, std::int32_t resource_type, std::string_view resource);
  void set(const std::string& option, const std::string& value, const std::string& group = {});

  testing::RequestSpec spec_of(const Beat& beat);
  // One heartbeat and nothing else. Returns its answer; nothing if it is parked.
  std::optional<Answer> send(const Beat& beat);
  // A heartbeat, the run of the assignor it asked for, and what comes of itself within a moment.
  Answer beat(const Beat& beat);
  // Ends the oldest run: partitions go round among those who may have them.
  Answers finish();
  Answers fail();
  // The oldest waiting heartbeat has waited long enough.
  Answer expire();
  // Lets every timer due within this time fire.
  void pass(std::int64_t ms);

  // What the newest slot stored: types of records, "-11" is a tombstone.
  [[nodiscard]] std::string stored() const;
  // The newest record 15 that was stored: "initializing a:0 / initialized b:0,1 / deleting c".
  [[nodiscard]] std::string state_partitions() const;
  [[nodiscard]] std::string listed(std::string_view group = "g");
  std::int16_t remove_group(std::string_view group = "g");
  void take(testing::Outcome outcome);

 private:
  Answer parse(const testing::Buffer& body) const;
  Answers completions();

  std::uint64_t next_id_ = 1;
  std::string state_partitions_;
  std::map<std::string, std::string> names_;  // topic id in text -> name
};

}  // namespace muster::share
