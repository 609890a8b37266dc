// What a decision makes of one group, as far as it got. Nothing leaves before emit, so that whoever
// finds a reason to refuse leaves no trace. Owner: one slot. [shard]
#pragma once

#include <common/group_draft.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "context.hpp"
#include "record_batch.hpp"

namespace muster::consumer {

class Draft final : public groups::GroupDraft<Context, Group, RecordBatch> {
 public:
  using GroupDraft::GroupDraft;

  // The members' choice of assignor, if this decision changes a vote.
  std::string_view voted_assignor;
  // The group is a copy of a classic one, for a preview. Such a draft is never emitted.
  bool is_of_copy = false;

  [[nodiscard]] std::int32_t epoch() const override { return epoch_; }
  [[nodiscard]] std::uint64_t metadata_hash() const { return metadata_hash_; }
  // The group epoch moves on: a new assignment is due.
  void bump(std::uint64_t metadata_hash);
  // The hash if the group subscribed to this.
  [[nodiscard]] std::uint64_t hash_after(const SubscriptionChange& change) const;

  void cancel_timers(std::string_view member);
  // A classic member's session lasts as long as it said, others' as the group says.
  void start_session(std::string_view member, const MemberMetadata& metadata);
  // The classic member must rejoin within its rebalance timeout, which runs from the first time.
  void ask_to_rejoin(std::string_view member, const MemberMetadata& metadata);
  // It has rejoined, or is a classic member no more.
  void end_rejoin(std::string_view member);
  void answer(std::uint64_t token) override;
  [[nodiscard]] std::string_view wanted_assignor() const override;
  [[nodiscard]] std::string_view preferred_of(
      const std::vector<std::string_view>& listed) const override;
  [[nodiscard]] sdk::Bytes user_data(std::string_view member) const override;
  // A group on its way back to client-side assignment does not swap to the default assignor first.
  [[nodiscard]] bool is_assignable() const override;
  [[nodiscard]] std::string warning(const sdk::TaskResult* result) const override;
  [[nodiscard]] std::string_view unconfigured_assignor() const override;

  // These are defined in assignment/successors.cpp. The first two return whether the target
  // stays current, so that the caller need not bump the epoch. `hash` is that after the leave.
  [[nodiscard]] bool wait_as_successor(std::string_view member, const MemberMetadata& metadata);
  [[nodiscard]] bool hand_to_successors(const groups::LeavingMembers& leaving, std::uint64_t hash);
  void end_successor_wait(std::string_view member);
  [[nodiscard]] bool has_waiting_successors() const override {
    return !notes.successors.waiting.empty();
  }

  // These are defined in classic/co_partitioning.cpp.
  [[nodiscard]] groups::PairRule pair_rule(const groups::Provenance& assignor) const override;
  [[nodiscard]] bool guards_pairs(const groups::Provenance& assignor) const override;
  [[nodiscard]] std::string pair_refusal(const groups::Provenance& assignor,
                                         const sdk::TaskResult& result) const override;

  // These are defined in steering.cpp.
  [[nodiscard]] groups::SubscriptionKey subscription_of(std::string_view member) const override;
  [[nodiscard]] std::vector<std::string_view> topics_of(std::string_view member) const override;
  [[nodiscard]] std::vector<groups::NamedPartition> held_by(std::string_view member) const override;
  void remove_member(std::string_view member) override;
  void on_steered() override;
  [[nodiscard]] bool would_be_classic() const override;

 private:
  void bump_epoch() override { bump(metadata_hash_); }
  [[nodiscard]] bool has_current_target() const;
  // These are defined in assignment/target.cpp.
  void write_targets(const sdk::TaskResult& result) override;
  void check_metadata_hash(const sdk::TaskResult& result) override;

  std::int32_t epoch_ = group.epoch;
  std::uint64_t metadata_hash_ = group.metadata_hash;
};

}  // namespace muster::consumer
