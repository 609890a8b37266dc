// What a decision makes of one group, as far as it got. Nothing leaves before emit, so that whoever
// finds a reason to refuse leaves no trace. Owner: one slot. [shard]
#pragma once

#include <common/group_draft.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "context.hpp"
#include "record_batch.hpp"

namespace muster::share {

class Draft final : public groups::GroupDraft<Context, Group, RecordBatch> {
 public:
  using GroupDraft::GroupDraft;

  [[nodiscard]] std::int32_t epoch() const override { return epoch_; }
  // The group epoch moves on: a new assignment is due.
  void bump(std::uint64_t metadata_hash);
  // The hash if the group subscribed to this.
  [[nodiscard]] std::uint64_t hash_after(const groups::SubscriptionChange& change) const;

  // An ordered group may be waiting for a member that is now gone.
  void wake_delivery();
  void answer(std::uint64_t token) override;
  [[nodiscard]] std::string_view wanted_assignor() const override;

  // These are defined in steering.cpp.
  [[nodiscard]] groups::SubscriptionKey subscription_of(std::string_view member) const override;
  [[nodiscard]] std::vector<std::string_view> topics_of(std::string_view member) const override;
  [[nodiscard]] std::vector<groups::NamedPartition> held_by(std::string_view member) const override;
  void remove_member(std::string_view member) override;
  void release_work_of(std::string_view member, sdk::Decision& decision) override;
  [[nodiscard]] bool has_own_offsets() const override { return true; }
  [[nodiscard]] bool would_start_at_end(const groups::NamedPartition& at) const override;
  [[nodiscard]] std::int64_t first_read_from_ms(std::int64_t at_ms) const override;
  [[nodiscard]] std::optional<std::int64_t> own_offset(
      const groups::NamedPartition& at) const override;
  [[nodiscard]] std::string choose_skip(groups::Steering::ResetPartition& skip) const override;
  bool skip_at_once(groups::Steering::ResetPartition& skip, sdk::Decision& decision) override;
  void write_own_offsets(std::span<const groups::Steering::ResetPartition> partitions,
                         sdk::Decision& decision) override;

 private:
  void bump_epoch() override { bump(group.metadata_hash); }
  // These are defined in membership/target.cpp.
  void write_targets(const sdk::TaskResult& result) override;

  std::int32_t epoch_ = group.epoch;
  // The partitions of which each member holds records. The first held_by() finds them for all.
  mutable std::optional<std::unordered_map<std::string_view, groups::Partitions>> locked_by_;
};

}  // namespace muster::share
