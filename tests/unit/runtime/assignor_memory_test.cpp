// What a group's runs find of the earlier ones: memos and progress, also for bases.
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/testing/partition_view_builder.hpp>

#include <base/secrets.hpp>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "runtime/assignors/base_assignor.hpp"
#include "unit/runtime/runtime_rig.hpp"

namespace muster::testing {
namespace assignor_memory_test {

using host::from_abi;
using host::RunScope;
using host::to_abi;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using View = muster_partition_assignor_view;

host::Bytes bytes_of(std::string_view text) {
  return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}
std::string memo_of(const View& view) { return std::string(host::text_from_abi(view.memo)); }
void remember(const std::string& memo) { RunScope::remember(to_abi(bytes_of(memo))); }

// The group "g" has one member and the partitions t-0 and t-1. Its assignors "mine" and "base"
// assign nothing, and add a letter to their memos.
class Remembered : public ::testing::Test, public RuntimeRig {
 public:
  struct Script {
    muster_partition_assignor_v1 table{};
    std::function<void(const View&)> assign;
  };

  Remembered() {
    test = this;
    group.topic("t", 2).id("g").member({.id = "a", .topics = {"t"}});
    for (Script* script : {&mine, &base}) {
      script->table.struct_size = sizeof script->table;
      script->table.flags = MUSTER_ASSIGNOR_LEAVES_UNASSIGNED;
      script->table.assign = [](void* self, const View* view, const muster_partition_sink*,
                                const muster_error_sink*) {
        static_cast<Script*>(self)->assign(*view);
        return muster_code{MUSTER_OK};
      };
      script->assign = [this](const View& view) {
        seen += "(" + memo_of(view) + ")";
        remember(memo_of(view) + letter);
      };
    }
    shard_open = a.table()->shard_open;
    a.table()->shard_open = [](void* self, const muster_shard* shard,
                               const muster_error_sink* error) {
      test->place = shard;
      return test->shard_open(self, shard, error);
    };
    a.table()->task_input = [](void*, muster_str, std::uint64_t, muster_str,
                               const muster_input_sink* out) {
      View view = test->group.build();
      view.progress = test->pauses;
      out->partitions(out->self, &view);
      out->run_settings(out->self, &test->settings);
      return muster_code{MUSTER_OK};
    };
    a.table()->on_task = [](void*, muster_str, std::uint64_t, muster_str, muster_code, muster_bytes,
                            const muster_decision*, const muster_error_sink*) {
      const muster_assignor_outcome& got = *test->place->assignor_outcome(test->place->self);
      test->reasons.clear();
      for (const muster_reason& one : std::span(got.reasons, got.reason_count)) {
        test->reasons.push_back(std::to_string(one.unit) + " " + std::string(from_abi(one.text)));
      }
      if (test->accepts && got.accept != nullptr) got.accept(got.run);
      return muster_code{MUSTER_OK};
    };
    settings.struct_size = sizeof settings;
    load(1, 1);
    open();
    ask("record own 1\nrespond ok");
  }

  void load(std::uint64_t my_build, std::uint64_t base_build) {
    const auto loaded = [](const char* name, Script& script, std::uint64_t build) {
      auto assignor = std::make_shared<host::Assignor>();
      assignor->interface_id = MUSTER_IFACE_PARTITION_ASSIGNOR;
      assignor->name = name;
      assignor->table = &script.table;
      assignor->self = {&script, [](void*) {}};
      assignor->build = build;
      return assignor;
    };
    assignors.replace(
        {loaded("remembered/mine", mine, my_build), loaded("b/base", base, base_build)});
  }
  void start(const std::string& key = "key", const std::string& name = "mine") {
    caller.calls.clear();
    ask("offload " + key + " 1 " MUSTER_IFACE_PARTITION_ASSIGNOR " " + name + "\nrespond ok");
    executor.run_posted();
  }
  // Returns what the assignors have seen. If they want loads, both partitions have these offsets.
  std::string run(std::uint32_t purpose = MUSTER_RUN_REAL, const std::string& name = "mine") {
    settings.purpose = purpose;
    seen.clear();
    start("key", name);
    respond(protocol::OffsetFetchResponse{.topics = {{"t", {{0, committed}, {1, committed}}}}});
    respond(protocol::ListOffsetsResponse{.topics = {{"t", {{0, 0, -1, end}, {1, 0, -1, end}}}}});
    executor.settle();
    return seen;
  }
  template <class Response>
  void respond(const Response& response) {
    for (const auto& [call, to] : caller.calls) {
      if (call.api_key == Response::api_key) to.body(encode_message(response, call.version));
    }
  }
  static void call_base(std::string_view units = "\1\1") {
    EXPECT_TRUE(RunScope::run_base(false, "base", {{}, to_abi(bytes_of(units))}));
  }
  void show_ages(const View& view) {
    if (view.progress == nullptr) seen += "none;";
    for (std::uint32_t p = 0; view.progress != nullptr && p < view.topic_first[1]; ++p) {
      seen += std::to_string(view.progress[p].age_ms) +
              ((view.progress[p].flags & MUSTER_PROGRESS_PAUSED) != 0 ? " paused;" : ";");
    }
  }

  static inline Remembered* test = nullptr;
  decltype(muster_group_protocol_v1::shard_open) shard_open = nullptr;
  const muster_shard* place = nullptr;
  PartitionViewBuilder group;
  const muster_progress* pauses = nullptr;
  muster_run_settings settings{};
  Script mine, base;
  bool accepts = true;
  char letter = 'x';
  std::int64_t committed = 0;
  std::int64_t end = 9;
  std::string seen;
  std::vector<std::string> reasons;
};

TEST_F(Remembered, OnlyAnAcceptedRealRunReplacesTheMemo) {
  EXPECT_EQ(run(), "()");
  EXPECT_EQ(run(MUSTER_RUN_DRY | MUSTER_RUN_OUTLOOK), "(x)(xx)(xx)");
  accepts = false;
  EXPECT_EQ(run(), "(x)");
  accepts = true;
  settings.keeps_owners = 1;
  EXPECT_EQ(run(), "(x)");
  settings.keeps_owners = 0;
  EXPECT_EQ(run(), "(x)");
  EXPECT_EQ(run(), "(xx)");
}

TEST_F(Remembered, AShadowHasItsOwnMemo) {
  run();
  letter = 's';
  EXPECT_EQ(run(MUSTER_RUN_SHADOW), "()");
  EXPECT_EQ(run(MUSTER_RUN_SHADOW), "(s)");
  EXPECT_EQ(run(), "(x)");
}

TEST_F(Remembered, OtherCodeGetsNoMemo) {
  run();
  EXPECT_EQ(run(MUSTER_RUN_DRY, "base"), "()");
  load(1, 2);
  EXPECT_EQ(run(), "(x)");
  load(2, 2);
  EXPECT_EQ(run(), "()");
  EXPECT_EQ(run(MUSTER_RUN_REAL, "base"), "()");
  EXPECT_EQ(run(), "()");
}

TEST_F(Remembered, TheMemoEndsWithTheGroupTheLoadOfItsShardAndAnIdleHour) {
  const std::vector<std::function<void()>> endings{
      [&] {
        start();  // This run ends after the group was recreated.
        ask("tombstone own\nrespond ok");
        ask("record own 1\nrespond ok");
      },
      [&] {
        ask("record k poison\nrespond ok");
        advance(1000);
      },
      [&] { advance(host::MemoryPool::retention_ms + 1); }};
  run();
  for (const auto& ending : endings) {
    EXPECT_EQ(run(), "(x)");
    ending();
    executor.settle();
    EXPECT_EQ(run(MUSTER_RUN_DRY), "()");
    EXPECT_EQ(assignors.memory_pool()->memo_bytes.used(), 0U);
    run();
  }
}

TEST_F(Remembered, AnOlderRunDoesNotOverwriteANewerMemo) {
  start("old");
  const auto older = std::exchange(executor.jobs, {});
  letter = 'n';
  run();
  letter = 'o';
  executor.jobs = older;
  executor.settle();
  EXPECT_EQ(seen, "()()");
  EXPECT_EQ(run(), "(n)");
}

TEST_F(Remembered, AMemoOverTheLimitFailsTheRunUnlessALaterCallReplacesIt) {
  bool corrects = true;
  mine.assign = [&](const View& view) {
    seen = memo_of(view);
    remember(std::string(MUSTER_MEMO_MAX + 1, 'x'));
    if (corrects) remember("short");
  };
  run();
  corrects = false;
  run();
  EXPECT_THAT(
      observer.faults,
      ElementsAre("mine invalid_result: the memo has 4194305 bytes, but the limit is 4194304"));
  EXPECT_EQ(run(), "short");
}

TEST_F(Remembered, TheMemosOfAllBasesHaveOneLimit) {
  base.assign = [](const View&) { remember(std::string(MUSTER_MEMO_MAX, 'x')); };
  mine.assign = [](const View&) {
    for (int i = 0; i < 4; ++i) call_base();
  };
  run();
  EXPECT_THAT(observer.faults, ElementsAre(HasSubstr("and its bases take")));
}

TEST_F(Remembered, AFullHostDropsTheMemoAndLogsThatOnce) {
  std::size_t others = 0;
  host::MemoryPool& pool = *assignors.memory_pool();
  ASSERT_TRUE(pool.memo_bytes.resize(others, host::MemoryPool::max_memo_bytes));
  observer.lines.clear();
  run();
  EXPECT_EQ(run(), "()");
  EXPECT_THAT(observer.lines, ElementsAre(HasSubstr("at most 256 MiB of memos")));
  EXPECT_THAT(observer.faults, IsEmpty());
  pool.memo_bytes.resize(others, 0);
  run();
  EXPECT_EQ(run(), "(x)");
}

TEST_F(Remembered, EachCallOfABaseHasItsOwnMemoUntilTheBaseChanges) {
  std::string first_units("\1\0", 2);
  mine.assign = [&](const View& view) {
    remember(memo_of(view) + 'm');
    letter = '1';
    call_base(first_units);
    letter = '2';
    call_base();
    seen += memo_of(view);
  };
  run();
  EXPECT_EQ(run(), "(1)(2)m");
  first_units[0] = 0;
  EXPECT_EQ(run(), "(22)mm");
  load(1, 2);
  EXPECT_EQ(run(), "()mmm");
}

TEST_F(Remembered, ReasonsOfABaseGetTheCallersIndexesAndYieldToItsOwn) {
  base.assign = [](const View&) {
    RunScope::explain(0, "first");
    RunScope::explain(0, "second");
    RunScope::explain(1, "no such partition");
  };
  mine.assign = [](const View&) { call_base({"\0\1", 2}); };
  run();
  EXPECT_THAT(reasons, ElementsAre("1 first"));
  mine.assign = [](const View&) {
    call_base({"\0\1", 2});
    RunScope::explain(1, "mine");
  };
  run();
  EXPECT_THAT(reasons, ElementsAre("1 mine"));
}

TEST_F(Remembered, ReasonsLoseSecretsAndAreCutBetweenCharacters) {
  muster::base::remember_secret("remembered", "open-sesame-4711", false);
  const std::string padding(MUSTER_REASON_SIZE_MAX - 8, '.');
  mine.assign = [&](const View&) {
    RunScope::explain(0, padding + "open-sesame-4711");
    RunScope::explain(1, padding + "\u20ac\u20ac\u20ac");
  };
  run();
  EXPECT_THAT(reasons, ElementsAre("0 " + padding + "[hidden]", "1 " + padding + "\u20ac\u20ac"));
}

TEST_F(Remembered, ProgressComesFromRealRunsAndOnlyForAnAssignorThatWantsIt) {
  const std::vector<muster_progress> reported{{7, 7, 7, 0, 0},
                                              {7, 7, 7, MUSTER_PROGRESS_PAUSED, 0}};
  pauses = reported.data();
  mine.assign = [&](const View& view) { show_ages(view); };
  mine.table.flags |= MUSTER_ASSIGNOR_WANTS_LOADS;
  EXPECT_EQ(run(), "none;");
  EXPECT_EQ(assignors.memory_pool()->partitions.used(), 0U);
  mine.table.flags |= MUSTER_ASSIGNOR_WANTS_PROGRESS;
  run(MUSTER_RUN_DRY);
  advance(1000);
  EXPECT_EQ(run(), "0;0 paused;");
  advance(1000);
  EXPECT_EQ(run(MUSTER_RUN_DRY), "1000;1000 paused;");
  EXPECT_EQ(assignors.memory_pool()->partitions.used(), 2U);
  ask("tombstone own\nrespond ok");
  EXPECT_EQ(assignors.memory_pool()->partitions.used(), 0U);
}

TEST_F(Remembered, ABaseGetsProgressFromTheRunAfterItFirstAsked) {
  mine.table.flags |= MUSTER_ASSIGNOR_WANTS_LOADS;
  base.table.flags |= MUSTER_ASSIGNOR_WANTS_PROGRESS;
  base.assign = [&](const View& view) { show_ages(view); };
  mine.assign = [&](const View& view) {
    show_ages(view);
    call_base({"\0\1", 2});
  };
  EXPECT_EQ(run(), "none;-1;");
  run();
  advance(1000);
  EXPECT_EQ(run(), "none;1000;");
}

TEST(MemoryPool, AnIdleGroupMakesRoomForAnother) {
  const auto pool = std::make_shared<host::MemoryPool>(3, 1000);
  const auto idle = std::make_shared<host::AssignorMemory>(pool);
  const auto busy = std::make_shared<host::AssignorMemory>(pool);
  const muster_str topic{"t", 1};
  host::OffsetSample sample({{{&topic, 1}, 2}});
  host::ProduceRates rates;
  const host::Memos memos(bytes_of(std::string(600, 'x')));
  const auto fits = [&](host::AssignorMemory& memory) {
    return std::pair(memory.sample(sample, rates).has_value(),
                     memory.keep(memory.start_run(sample.monotonic_ms), {}, memos));
  };
  EXPECT_EQ(fits(*idle), std::pair(true, true));
  EXPECT_EQ(fits(*busy), std::pair(false, false));
  sample.monotonic_ms = host::MemoryPool::retention_ms + 1;
  pool->sweep(sample.monotonic_ms);
  EXPECT_EQ(fits(*busy), std::pair(true, true));
}

TEST(RunOutput, AReasonForJoinedTopicsHoldsForEachOfThem) {
  host::RunOutput output;
  output.explain(1, "why", "plugin");
  output.spread_reasons(std::vector<std::uint32_t>{0, 1, MUSTER_NONE, 0, 1});
  ASSERT_EQ(output.reasons().size(), 2U);
  EXPECT_EQ(output.reasons()[0].unit, 1U);
  EXPECT_EQ(output.reasons()[1].unit, 4U);
}

}  // namespace assignor_memory_test
}  // namespace muster::testing
