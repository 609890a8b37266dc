// What a protocol learns about assignors, what a replacement changes, and the loads of a view.
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/testing/share_view_builder.hpp>
#include <muster/testing/task_view_builder.hpp>

#include <functional>
#include <memory>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "runtime/assignors/base_assignor.hpp"
#include "runtime/assignors/loads.hpp"
#include "unit/runtime/runtime_rig.hpp"

namespace muster::testing {
namespace assignor_job_test {

using host::from_abi;
using host::to_abi;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

std::string text_of(const muster_assignor_info* info) {
  if (info == nullptr) return "none";
  return std::string(from_abi(info->name)) + " " + std::string(from_abi(info->version)) + " " +
         std::string(from_abi(info->options));
}

std::string text_of(const muster_load* loads, std::size_t count) {
  if (loads == nullptr) return "none";
  std::ostringstream out;
  for (const muster_load& load : std::span(loads, count)) {
    out << load.committed_offset << ' ' << load.end_offset << ' ' << load.produce_rate << ';';
  }
  return out.str();
}

// A protocol that offloads a group of one member and the partitions t-0 and t-1. Its assignor
// assigns nothing.
class AssignorJob : public ::testing::Test, public RuntimeRig {
 public:
  struct Pinned : host::PinnedOptions {
    const std::string& text() const override { return values; }
    void while_pinned(const std::function<void()>& call) const override {
      test->pinned = values;
      call();
      test->pinned.clear();
    }
    std::string values;
  };

  AssignorJob() {
    test = this;
    group.topic("t", 2).id("g").member({.id = "a", .topics = {"t"}});
    table.struct_size = sizeof table;
    table.flags = MUSTER_ASSIGNOR_LEAVES_UNASSIGNED;
    table.assign = [](void*, const muster_partition_assignor_view* view,
                      const muster_partition_sink*, const muster_error_sink*) {
      test->seen = test->pinned + " " + text_of(view->loads, 2);
      return test->code;
    };
    shard_open = a.table()->shard_open;
    a.table()->shard_open = [](void* self, const muster_shard* shard,
                               const muster_error_sink* error) {
      test->place = shard;
      return test->shard_open(self, shard, error);
    };
    a.table()->task_input = [](void*, muster_str, std::uint64_t, muster_str,
                               const muster_input_sink* out) {
      test->give(*out);
      return muster_code{MUSTER_OK};
    };
    a.table()->on_task = [](void*, muster_str, std::uint64_t, muster_str, muster_code, muster_bytes,
                            const muster_decision*, const muster_error_sink*) {
      const muster_assignor_outcome& got = *test->place->assignor_outcome(test->place->self);
      test->events.push_back(text_of(got.assignor) + ": " + std::string(from_abi(got.fault)));
      return muster_code{MUSTER_OK};
    };
    a.table()->on_reconfigured = [](void*, muster_str id, const muster_decision*,
                                    const muster_error_sink*) {
      const muster_shard& shard = *test->place;
      EXPECT_EQ(shard.assignor_outcome(shard.self), nullptr);
      test->events.push_back(text_of(shard.find_assignor(shard.self, to_abi(test->kind), id)));
      return muster_code{MUSTER_OK};
    };
    open();
  }

  std::weak_ptr<host::Assignor> load(const char* version, std::int64_t deadline_ms = 0) {
    auto assignor = std::make_shared<host::Assignor>();
    assignor->interface_id = MUSTER_IFACE_PARTITION_ASSIGNOR;
    assignor->name = "plugin/mine";
    assignor->table = &table;
    assignor->version = version;
    assignor->deadline_ms = deadline_ms;
    assignor->pin_options = [this](std::string_view id) {
      auto copy = std::make_shared<Pinned>();
      copy->values = std::string(id) + "=" + option;
      return copy;
    };
    assignor->propose_options = [](std::string_view,
                                   const host::RunOptions& values) -> host::ProposedOptions {
      if (!values.contains("x")) return std::unexpected("unknown option");
      auto copy = std::make_shared<Pinned>();
      copy->values = "x=" + values.at("x");
      return copy;
    };
    assignors.replace({assignor});
    return assignor;
  }
  void offload() {
    caller.calls.clear();
    ask("offload key 1 " + kind + "\nrespond ok");
    executor.run_posted();
  }
  template <class Response>
  void respond(const Response& response) {
    for (const auto& [call, to] : caller.calls) {
      if (call.api_key != Response::api_key) continue;
      host::Buffer body;
      protocol::encode(response, call.version, body);
      to.body(body);
    }
    executor.settle();
  }
  void respond_ends(std::int64_t first, std::int64_t second) {
    respond(
        protocol::ListOffsetsResponse{.topics = {{"t", {{0, 0, -1, first}, {1, 0, -1, second}}}}});
  }

  static inline AssignorJob* test = nullptr;
  decltype(muster_group_protocol_v1::shard_open) shard_open = nullptr;
  const muster_shard* place = nullptr;
  ShareViewBuilder group;
  std::function<void(const muster_input_sink&)> give = [this](const muster_input_sink& out) {
    out.partitions(out.self, group.build().group);
  };
  std::string kind = MUSTER_IFACE_PARTITION_ASSIGNOR " mine";
  muster_partition_assignor_v1 table{};
  muster_code code = MUSTER_OK;
  std::string option = "old";
  std::string pinned;
  std::string seen;
  std::vector<std::string> events;
};

TEST_F(AssignorJob, ARunKeepsTheAssignorAndOptionsThatItStartedWith) {
  const auto first = load("1");
  offload();
  load("2");
  option = "new";
  EXPECT_FALSE(first.expired());
  executor.settle();
  EXPECT_TRUE(first.expired());
  EXPECT_EQ(seen, "g=old none");
  EXPECT_THAT(caller.calls, IsEmpty());
  space->reconfigured("g");
  EXPECT_THAT(events, ElementsAre("mine 1 g=old: ", "mine 2 g=new"));
}

TEST_F(AssignorJob, ADryRunUsesItsOwnOptionsAndBadOnesAreNoFaultOfTheAssignor) {
  load("1");
  table.assign = [](void*, const muster_partition_assignor_view*, const muster_partition_sink*,
                    const muster_error_sink*) {
    const host::RunScope& scope = *host::RunScope::current();
    test->seen += test->pinned + " " + std::string(scope.group_id()) + " " +
                  std::string(host::purpose_name(scope.purpose()));
    return muster_code{MUSTER_OK};
  };
  table.validate_options = [](void*, muster_str, const muster_error_sink*) -> muster_code {
    return test->pinned == "x=bad" ? MUSTER_INVALID_ARGUMENT : MUSTER_OK;
  };
  for (const auto& set : {std::pair("x", "2"), std::pair("x", "bad"), std::pair("y", "2")}) {
    give = [&](const muster_input_sink& out) {
      const muster_str name = to_abi(std::string_view(set.first));
      const muster_str value = to_abi(std::string_view(set.second));
      const muster_run_settings settings{sizeof settings, MUSTER_RUN_DRY, 0,       1,
                                         &name,           &value,         nullptr, 0};
      out.run_settings(out.self, &settings);
      out.partitions(out.self, group.build().group);
    };
    offload();
    executor.settle();
  }
  EXPECT_EQ(seen, "x=2 g dry");
  EXPECT_THAT(
      events,
      ElementsAre("mine 1 x=2: ",
                  "mine 1 x=bad: assignor 'plugin/mine' rejects its options: it gave no reason",
                  "mine 1 g=old: unknown option"));
  EXPECT_THAT(observer.faults, IsEmpty());
}

TEST_F(AssignorJob, ARetiredAssignorIsReleasedAndNotFound) {
  const auto retired = load("1");
  space->reconfigured("");
  assignors.replace({});
  EXPECT_TRUE(retired.expired());
  space->reconfigured("");
  offload();
  EXPECT_THAT(events,
              ElementsAre("mine 1 =old", "none", "none: no assignor named 'mine' is loaded"));
}

TEST_F(AssignorJob, EveryFailureHasAKindAndAReason) {
  load("1");
  table.flags = 0;
  for (const muster_code next :
       {muster_code{MUSTER_OK}, muster_code{MUSTER_UNAVAILABLE}, host::process_died}) {
    code = next;
    offload();
    executor.settle();
  }
  EXPECT_THAT(observer.faults,
              ElementsAre("mine invalid_result: t-0 has subscribers but no owner",
                          "mine error: assign returned code 2 without a message",
                          "mine crash: assign returned code -101 without a message"));
}

TEST_F(AssignorJob, ItsOwnDeadlineStartsWithTheRun) {
  load("1", 100);
  offload();
  advance(60);
  static_cast<host::OffloadJob&>(*executor.jobs.at(0)).take();
  advance(99);
  EXPECT_THAT(events, IsEmpty());
  advance(1);
  EXPECT_THAT(events, ElementsAre("mine 1 g=old: the task timed out after 100 ms"));
}

TEST_F(AssignorJob, AGroupIsSuspectFromATimeoutUntilItsNextSuccess) {
  load("1");
  code = host::process_timed_out;
  for (const bool is_suspect : {false, true, false}) {
    offload();
    EXPECT_EQ(executor.jobs.at(0)->lane().is_suspect, is_suspect);
    executor.settle();
    code = MUSTER_OK;
  }
}

TEST_F(AssignorJob, AForgottenGroupIsNoSuspect) {
  assignors.set_suspect("gone", 1, true);
  assignors.set_suspect("other", 1, true);
  assignors.forget_suspects("gone");
  EXPECT_FALSE(assignors.is_suspect("gone", 1));
  EXPECT_TRUE(assignors.is_suspect("other", 1));
}

TEST_F(AssignorJob, ReassignmentsAreSpacedAndIdleTimeIsNotSavedUp) {
  assignors.set_reassignments_per_second(50);
  for (int round = 0; round < 2; ++round) {
    for (const unsigned ms : {0U, 20U, 40U})
      EXPECT_EQ(place->reserve_reassignment(place->self), ms);
    advance(5000);
  }
}

TEST_F(AssignorJob, LoadsHaveOffsetsAtOnceAndRatesFromTheSecondRun) {
  load("1");
  table.flags |= MUSTER_ASSIGNOR_WANTS_LOADS;
  const protocol::OffsetFetchResponse committed{
      .topics = {{"t", {{1, 7}, {2, 8}, {-1, 9}}}, {"other", {{0, 1}}}}};
  offload();
  respond(committed);
  EXPECT_EQ(seen, "");
  respond_ends(10, 20);
  EXPECT_EQ(seen, "g=old -1 10 -1;7 20 -1;");
  advance(2000);
  offload();
  respond_ends(10, 220);
  respond(committed);
  EXPECT_EQ(seen, "g=old -1 10 0;7 220 100;");
}

TEST_F(AssignorJob, LateLoadsAreUnknownAndDoNotUseUpTheDeadline) {
  load("1", 100);
  table.flags |= MUSTER_ASSIGNOR_WANTS_LOADS;
  offload();
  respond_ends(10, 20);
  advance(199);
  EXPECT_THAT(executor.jobs, IsEmpty());
  advance(1);
  EXPECT_THAT(executor.jobs, SizeIs(1));
  respond(protocol::OffsetFetchResponse{.topics = {{"t", {{1, 7}}}}});
  EXPECT_EQ(seen, "g=old -1 10 -1;-1 20 -1;");
  EXPECT_THAT(events, ElementsAre("mine 1 g=old: "));
}

TEST_F(AssignorJob, AShareAssignorSeesStartOffsetsAndMayLeavePartitions) {
  muster_share_assignor_v1 shares{};
  shares.struct_size = sizeof shares;
  shares.flags = MUSTER_ASSIGNOR_WANTS_LOADS | MUSTER_ASSIGNOR_LEAVES_UNASSIGNED;
  shares.assign = [](void*, const muster_share_assignor_view* view, const muster_partition_sink*,
                     const muster_error_sink*) {
    test->seen = text_of(view->group->loads, 2);
    return muster_code{MUSTER_OK};
  };
  assignors.add(MUSTER_IFACE_SHARE_ASSIGNOR, "mine", &shares, nullptr);
  kind = MUSTER_IFACE_SHARE_ASSIGNOR " mine";
  give = [this](const muster_input_sink& out) { out.shares(out.self, &group.build()); };
  offload();
  respond_ends(10, 20);
  respond(protocol::DescribeShareGroupOffsetsResponse{
      .groups = {{"g", {{"t", {}, {{0, 4}, {1, 5, 0, -1, 15}}}}}}});
  EXPECT_EQ(seen, "4 10 -1;-1 20 -1;");
  EXPECT_THAT(observer.faults, IsEmpty());
}

TEST_F(AssignorJob, ATasksLoadSumsTheSourcePartitionsThatExist) {
  muster_task_assignor_v1 tasks{};
  tasks.struct_size = sizeof tasks;
  tasks.flags = MUSTER_ASSIGNOR_WANTS_LOADS;
  tasks.assign = [](void*, const muster_task_assignor_view* view, const muster_task_sink*,
                    const muster_error_sink*) {
    EXPECT_EQ(view->client_ids, nullptr);
    test->seen = text_of(view->loads, 5);
    return muster_code{MUSTER_OK};
  };
  assignors.add(MUSTER_IFACE_TASK_ASSIGNOR, "mine", &tasks, nullptr);
  kind = MUSTER_IFACE_TASK_ASSIGNOR " mine";
  give = [](const muster_input_sink& out) {
    TaskViewBuilder builder;
    muster_task_assignor_view view = builder.stateless("0", 4).stateless("1", 1).build();
    const std::uint32_t first[] = {0, 2, 3};
    const muster_str topics[] = {{"t", 1}, {"u", 1}, {"t", 1}};
    view.client_ids = nullptr;
    view.source_first = first;
    view.source_topics = topics;
    out.tasks(out.self, &view);
  };
  offload();
  const host::InternalCall& call = caller.calls.at(1).first;
  EXPECT_THAT(protocol::decode<protocol::ListOffsetsRequest>(call.body, call.version)->topics,
              SizeIs(2));
  respond(protocol::OffsetFetchResponse{
      .topics = {{"t", {{0, 1}, {1, 2}, {2, 3}, {3, 4}}}, {"u", {{0, 5}}}}});
  // u-1 is empty, u-2 has no commit, and u-3 does not exist.
  respond(protocol::ListOffsetsResponse{
      .topics = {{"t", {{0, 0, -1, 10}, {1, 0, -1, 20}, {2, 0, -1, 30}, {3, 0, -1, 40}}},
                 {"u", {{0, 0, -1, 7}, {1, 0, -1, 0}, {2, 0, -1, 9}, {3, 3}}}}});
  EXPECT_EQ(seen, "6 17 -1;2 20 -1;-1 39 -1;4 40 -1;1 10 -1;");
}

double rate_at(host::ProduceRates& rates, std::int64_t now_ms, std::int64_t end_offset) {
  muster_load load{-1, end_offset, -1};
  rates.sample("t", {&load, 1}, now_ms);
  return load.produce_rate;
}

TEST(ProduceRates, AreSmoothedAndStartAgainWhenTheOffsetFalls) {
  host::ProduceRates rates;
  EXPECT_EQ(rate_at(rates, 0, 500), -1);
  EXPECT_EQ(rate_at(rates, 10'000, 1500), 100);
  EXPECT_EQ(rate_at(rates, 10'001, 2500), 100);
  EXPECT_EQ(rate_at(rates, 9'000, 1400), 100);
  EXPECT_EQ(rate_at(rates, 20'000, 4500), 200);
  EXPECT_EQ(rate_at(rates, 21'000, 0), -1);
  EXPECT_EQ(rate_at(rates, 22'000, 5), 5);
}

TEST(ProduceRates, AtTheLimitANewTopicHasNoRateUntilAnIdleOneIsForgotten) {
  host::ProduceRates rates;
  std::vector<muster_load> all(host::ProduceRates::max_partitions);
  rates.sample("big", all, 0);
  rate_at(rates, 0, 0);
  EXPECT_EQ(rate_at(rates, 1000, 5), -1);
  rate_at(rates, host::ProduceRates::retention_ms + 1000, 5);
  EXPECT_EQ(rate_at(rates, host::ProduceRates::retention_ms + 2000, 10), 5);
}

}  // namespace assignor_job_test
}  // namespace muster::testing
