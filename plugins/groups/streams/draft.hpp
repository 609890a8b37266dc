// What a decision makes of one group, as far as it got. Nothing leaves before emit, so that whoever
// finds a reason to refuse leaves no trace. Owner: one slot. [shard]
#pragma once

#include <common/group_draft.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "context.hpp"
#include "record_batch.hpp"

namespace muster::streams {

class Draft final : public groups::GroupDraft<Context, Group, RecordBatch> {
 public:
  using GroupDraft::GroupDraft;

  GroupMetadata metadata = group.metadata;  // as it will be

  [[nodiscard]] std::int32_t epoch() const override { return metadata.epoch; }
  // The group is not there yet.
  [[nodiscard]] bool makes_group() const { return &group == &context.state.not_yet(); }
  // The group epoch moves on: a new assignment is due.
  void bump();

  // Has the endpoints sent again, after a change that Kafka does not announce.
  void outdate_endpoints() {
    const bool is_expected = !context.settings.imitates_kafka() || group.classic_members() > 0;
    if (is_expected && (group.has_endpoints() || !group.waiting_instances.empty()))
      ++notes.endpoint_epoch;
  }

  void cancel_timers(std::string_view member);
  using GroupDraft::start_session;
  // A classic member's session lasts as long as it asked for, the others' as the group says.
  void start_session(std::string_view member, const MemberMetadata& of);
  void put_progress(std::string_view member, ClassicProgress progress) {
    note(Notes::encode(group_id, ProgressNote{member, progress}));
  }
  void put_silence(std::string_view member, std::optional<std::int64_t> since_ms) {
    note(Notes::encode(group_id, SilenceNote{member, since_ms}));
  }
  void put_offsets(std::string_view member, TaskOffsets offsets);
  // As they will be. A large group can have many, so they are copied only for a change.
  [[nodiscard]] const HeldBackTasks& held_back() const {
    return held_back_ ? *held_back_ : group.held_back;
  }
  HeldBackTasks& edit_held_back() {
    return held_back_ ? *held_back_ : held_back_.emplace(group.held_back);
  }
  void put_held_back(HeldBackTasks tasks) {
    if (!tasks.empty() || !held_back().empty()) held_back_ = std::move(tasks);
  }
  void put_instance(std::string_view member, std::optional<WaitingInstance> instance) {
    note(Notes::encode(group_id, InstanceNote{member, std::move(instance)}));
  }
  void put_configured(TopicCounts counts) {
    note(Notes::encode(group_id, ConfiguredNote{std::move(counts)}));
  }
  // Nothing: it is over.
  void put_creation(std::string_view topic, std::optional<Creation> creation);
  // What the group will know of a topic's creation; NULL: nothing.
  [[nodiscard]] const Creation* creation(std::string_view topic) const;
  // A request in the host's name that counts against the quota of `client_id`, if any.
  struct Call {
    std::uint64_t token;
    std::int16_t api_key;
    std::int16_t version;
    protocol::Buffer body;
    std::optional<std::string> client_id;
  };
  void call(Call call) { calls_.push_back(std::move(call)); }
  void emit(sdk::Decision& decision) const;
  void answer(std::uint64_t token) override;
  [[nodiscard]] std::string_view wanted_assignor() const override;
  [[nodiscard]] bool may_select(std::string_view assignor) const override {
    return !context.settings.listed_assignor(assignor).empty();
  }
  [[nodiscard]] bool is_assignable() const override;
  [[nodiscard]] groups::FirstStep first_step(const sdk::TaskResult& result) const override;

  // These are defined in steering.cpp.
  [[nodiscard]] std::vector<std::string_view> topics_of(std::string_view member) const override;
  [[nodiscard]] std::vector<groups::NamedPartition> held_by(std::string_view member) const override;
  [[nodiscard]] std::vector<groups::NamedPartition> unassigned() const override;
  void remove_member(std::string_view member) override;
  [[nodiscard]] std::string reset_obstacle(std::string_view topic, bool rewinds) const override;
  [[nodiscard]] std::string skip_obstacle(std::string_view topic) const override;

 private:
  void bump_epoch() override { bump(); }
  // These are defined in assignment/target.cpp.
  [[nodiscard]] bool fits(std::int32_t run_epoch, const sdk::TaskResult& result) const override;
  void write_targets(const sdk::TaskResult& result) override;
  void check_metadata_hash(const sdk::TaskResult& result) override;
  void correct_moves(const sdk::TaskResult& result, groups::Comparison& comparison) const override;

  std::map<std::string, std::optional<Creation>, std::less<>> creations_;
  std::vector<Call> calls_;
  std::optional<HeldBackTasks> held_back_;
};

// Returns the part of `target` that its member may have, which is `target` itself or in `room`. A
// task is withheld if any of its input partitions is.
const TasksByRole& steered_tasks(const groups::Steering& steering, const Group& group,
                                 const TasksByRole& target, TasksByRole& room);

}  // namespace muster::streams
