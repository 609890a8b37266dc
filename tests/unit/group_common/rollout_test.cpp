// The scheduler of consumer, share and streams groups while the hosts' assignors differ. The
// group's target was made by the assignor "old".
#include <common/scheduler.hpp>
#include <muster/testing/rig_host.hpp>

#include <gmock/gmock.h>

#include <array>

namespace muster::groups::rollout_test {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

constexpr std::array<muster_option, 15> declared_options{
    sdk::int_option("group.t.max.size").by_default("9"),
    sdk::int_option("assignor.wait.ms").by_default("0"),
    sdk::int_option("t.session.timeout.ms").by_default("1"),
    sdk::int_option("t.heartbeat.interval.ms").by_default("1"),
    sdk::int_option("t.assignment.interval.ms").by_default("0"),
    sdk::int_option("group.t.min.heartbeat.interval.ms").by_default("1"),
    sdk::int_option("group.t.min.assignment.interval.ms").by_default("0"),
    timing_option,
    disconnect_option("t.disconnect.timeout.ms"),
    sdk::list_option("group.t.assignors").by_default("new"),
    sdk::string_option("t.assignor.name").per_group(),
    shadow_option("t.assignor.shadow", "kind"),
    period_option("t.assignor.period.ms"),
    on_failure_option("t.assignor.on.failure"),
    member_tags_option("t.member.tags").per_group()};

class Group : public DraftCore {
 public:
  Group(const CallbackContext& context, const GroupSettings& settings, AssignmentState state,
        std::int32_t epoch)
      : DraftCore(context, settings, "g", std::move(state)), options_(settings), epoch_(epoch) {}

  using DraftCore::effects;
  using DraftCore::next;
  std::uint64_t leaders = 0;

  [[nodiscard]] std::int32_t epoch() const override { return epoch_; }
  [[nodiscard]] std::string_view wanted_assignor() const override {
    const std::string_view configured = options_.configured_assignor(group_id);
    return configured.empty() ? options_.assignors().front() : configured;
  }
  [[nodiscard]] std::size_t member_count() const override { return 1; }
  [[nodiscard]] bool is_assignable() const override { return true; }
  [[nodiscard]] bool may_describe_topics(const sdk::Principal&) const override { return true; }
  [[nodiscard]] const Steering& steering() const override { return steering_; }
  [[nodiscard]] std::vector<SteeredMember> steered_members() const override { return {}; }
  [[nodiscard]] std::vector<std::string_view> topics_of(std::string_view) const override {
    return {};
  }
  [[nodiscard]] std::vector<NamedPartition> held_by(std::string_view) const override { return {}; }
  [[nodiscard]] std::vector<NamedPartition> unassigned() const override { return {}; }
  void remove_member(std::string_view) override {}
  void note_removal(std::string_view, std::string_view) const override {}
  void log_expulsion(std::string_view, std::string_view) const override {}

 private:
  // No run ends in these tests.
  void bump_epoch() override {}
  [[nodiscard]] std::uint64_t leader_racks_hash() const override { return leaders; }
  [[nodiscard]] bool is_reconciled() const override { return true; }
  [[nodiscard]] std::uint64_t incarnation() const override { return 0; }
  void write_targets(const sdk::TaskResult&) override {}
  [[nodiscard]] bool has_new_targets() const override { return false; }
  void write_target_metadata() override {}
  void release_waiting(std::int32_t) override {}

  const GroupSettings& options_;
  std::int32_t epoch_;
  Steering steering_;
};

class RollOut : public ::testing::Test {
 protected:
  RollOut() {
    shard_.struct_size = sizeof shard_;
    shard_.self = this;
    shard_.now_ms = [](void* self) { return static_cast<RollOut*>(self)->host.now_ms; };
    shard_.find_assignor = [](void* self, muster_str kind, muster_str) {
      const auto& loaded = static_cast<RollOut*>(self)->assignors;
      const auto found = loaded.find(assignor_of(sdk::to_view(kind)));
      return found == loaded.end() ? nullptr : &found->second;
    };
    for (const std::string_view name : {"new", "other"}) {
      assignors[name] = {sizeof(muster_assignor_info), 0, sdk::to_str(name), {}, 0, {}, {}};
    }
    state.made_by = Provenance{"old", "", 0, ""};
    host.assignors_differ = true;
  }

  void callback(const std::function<void(Scheduler&)>& event) {
    const sdk::Host services(host.table());
    const sdk::ShardHost shard(&shard_);
    const sdk::Metric rebalances;
    const CallbackContext context{services, shard, rebalances};
    const GroupSettings settings(services, sdk::Options(options.table()), {"t", "kind", "other"});
    Group group(context, settings, state, epoch);
    group.leaders = leaders;
    Scheduler scheduler(group);
    event(scheduler);
    state = group.next;
    testing::Outcome outcome;
    testing::FakeDecision fake("t", &outcome);
    sdk::Decision decision(fake.table());
    group.effects.emit(decision, epoch);
    for (const auto& timer : outcome.timers) timer_ms_ = timer.after_ms;
    for (const auto& offload : outcome.offloads) runs_.emplace_back(assignor_of(offload.kind));
  }
  void load() {
    state.schedule = {};
    callback([](Scheduler& scheduler) { scheduler.on_loaded(); });
  }
  void reconfigure(bool is_group_config) {
    callback([&](Scheduler& scheduler) { scheduler.on_reconfigured(is_group_config); });
  }
  // Lets the group's timer fire, and returns the assignors that have started since the last call.
  std::vector<std::string> runs() {
    if (const auto after_ms = std::exchange(timer_ms_, std::nullopt)) {
      host.now_ms += *after_ms;
      callback([](Scheduler& scheduler) { scheduler.on_timer(Timer::review); });
    }
    return std::exchange(runs_, {});
  }

  testing::RigHost host{nullptr};
  testing::RigOptions options{
      {"", "", nullptr, declared_options.data(), declared_options.size(), nullptr, 0}};
  std::map<std::string_view, muster_assignor_info> assignors;
  AssignmentState state;
  std::int32_t epoch = 1;
  std::uint64_t leaders = 1;

 private:
  muster_shard shard_{};
  std::optional<std::uint32_t> timer_ms_;
  std::vector<std::string> runs_;
};

TEST_F(RollOut, AGroupSwapsOnlyWhenTheHostsAgree) {
  load();
  EXPECT_THAT(runs(), IsEmpty());
  options.set("group.t.assignors", "other");
  reconfigure(false);
  EXPECT_THAT(runs(), IsEmpty());
  host.assignors_differ = false;
  reconfigure(false);
  EXPECT_THAT(runs(), ElementsAre("other"));
}

TEST_F(RollOut, AnAssignorFollowsLeadersOnceTheyHaveRestedForSixPeriods) {
  assignors["new"].flags = MUSTER_ASSIGNOR_FOLLOWS_LEADERS;
  state.made_by = Provenance{"new", "", 0, ""};
  load();
  for (int change = 0; change < 3; ++change) {
    ++leaders;
    for (int period = 0; period < 6; ++period) EXPECT_THAT(runs(), IsEmpty());
  }
  EXPECT_THAT(runs(), ElementsAre("new"));
  state.schedule.trial = {};
  reconfigure(false);
  for (int period = 0; period < 20; ++period) EXPECT_THAT(runs(), IsEmpty());
}

TEST_F(RollOut, ASwapThatWasPlannedBeforeTheHostsDifferedWaits) {
  host.assignors_differ = false;
  load();
  host.assignors_differ = true;
  EXPECT_THAT(runs(), IsEmpty());
}

TEST_F(RollOut, PeriodicRunsGoOnOnlyForTheAssignorThatMadeTheTarget) {
  assignors["new"].flags = MUSTER_ASSIGNOR_WANTS_LOADS;
  load();
  EXPECT_THAT(runs(), IsEmpty());
  state.made_by->name = "new";
  load();
  EXPECT_THAT(runs(), ElementsAre("new"));
}

TEST_F(RollOut, ANewGroupEpochIsAssigned) {
  load();
  ++epoch;
  callback([](Scheduler& scheduler) { EXPECT_TRUE(scheduler.request()); });
  EXPECT_THAT(runs(), ElementsAre("new"));
}

TEST_F(RollOut, AGroupConfigSwapsOnlyIfItChangesTheAssignor) {
  load();
  reconfigure(true);
  EXPECT_THAT(runs(), IsEmpty());
  options.set("t.assignor.name", "other", "g");
  callback([](Scheduler& scheduler) { scheduler.review(); });  // an event that comes first
  reconfigure(true);
  EXPECT_THAT(runs(), ElementsAre("other"));
}

TEST_F(RollOut, AReloadIsNotTakenForALaterGroupConfig) {
  load();
  options.set("group.t.assignors", "other");
  reconfigure(false);
  reconfigure(true);
  EXPECT_THAT(runs(), IsEmpty());
}

TEST_F(RollOut, AGroupWhoseAssignorIsMissingKeepsItsTargetAndFallsBackForANewEpoch) {
  options.set("t.assignor.name", "old", "g");
  load();
  EXPECT_THAT(runs(), IsEmpty());
  ++epoch;
  callback([](Scheduler& scheduler) { EXPECT_TRUE(scheduler.request()); });
  EXPECT_THAT(runs(), ElementsAre("new"));
}

// After a load, the host announces the configs that all hosts see.
TEST_F(RollOut, AGroupGetsTheAssignorOfItsConfigBackButNoOtherBuildOfIt) {
  options.set("t.assignor.name", "other", "g");
  load();
  reconfigure(true);
  EXPECT_THAT(runs(), ElementsAre("other"));
  state.made_by = Provenance{"other", "", 7, ""};
  load();
  reconfigure(true);
  EXPECT_THAT(runs(), IsEmpty());
}

TEST_F(RollOut, AnAssignorFromTheHostsFileWaitsUntilTheHostsAgree) {
  options.set("t.assignor.name", "other", "g");
  load();
  reconfigure(false);
  EXPECT_THAT(runs(), IsEmpty());
  host.assignors_differ = false;
  reconfigure(false);
  EXPECT_THAT(runs(), ElementsAre("other"));
}

TEST_F(RollOut, NewTagsWaitUnlessTheyAreAnnouncedForTheGroup) {
  state.made_by = Provenance{"new", "", 0, ""};
  options.set("t.member.tags", "*:tier=canary", "g");
  load();
  EXPECT_THAT(runs(), IsEmpty());
  reconfigure(true);
  EXPECT_THAT(runs(), ElementsAre("new"));
}

// The group's target was made by the third-party assignor "new", which it still wants.
class NewUserData : public RollOut {
 protected:
  NewUserData() {
    assignors["new"].build = 7;
    state.made_by = Provenance{"new", "", 7, ""};
    load();
  }
  std::vector<std::string> runs_after_rejoin(bool was_asked) {
    callback([&](Scheduler& scheduler) { scheduler.on_user_data("m", was_asked); });
    return runs();
  }
};

TEST_F(NewUserData, StartsARun) { EXPECT_THAT(runs_after_rejoin(true), ElementsAre("new")); }

TEST_F(NewUserData, StartsNoRunIfItOnlyFollowsTheResultOfSuchARun) {
  state.schedule.last_cause = Cause::user_data;
  EXPECT_THAT(runs_after_rejoin(true), IsEmpty());
  EXPECT_THAT(runs_after_rejoin(false), ElementsAre("new"));
}

TEST_F(NewUserData, StartsNoRunOfABuiltInAssignor) {
  assignors["new"].build = state.made_by->build = 0;
  EXPECT_THAT(runs_after_rejoin(false), IsEmpty());
}

}  // namespace
}  // namespace muster::groups::rollout_test
