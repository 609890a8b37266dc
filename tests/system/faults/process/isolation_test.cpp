// Isolated assignors with real child processes, called through their proxy tables.
#include "plugins/isolation/isolation.hpp"

#include <gmock/gmock.h>

#include <muster/testing/assignor_rig.hpp>
#include <muster/testing/partition_view_builder.hpp>
#include <muster/testing/share_assignor_rig.hpp>
#include <muster/testing/share_view_builder.hpp>
#include <muster/testing/task_assignor_rig.hpp>
#include <muster/testing/task_view_builder.hpp>

#include <unistd.h>

#include <fstream>
#include <future>
#include <mutex>

#include "children.hpp"
#include "plugins/isolation/child_pool.hpp"
#include "plugins/library.hpp"
#include "runtime/assignors/assignor.hpp"
#include "support/paths.hpp"
#include "support/scratch_folder.hpp"

namespace muster::testing::isolation_test {

using std::chrono::milliseconds;
using ::testing::HasSubstr;

host::ProcessSettings settings_for(const std::string& library) {
  host::ProcessSettings settings;
  settings.executable = program_path("muster");
  settings.library = library;
  settings.memory_mb = child_memory_mb;
  return settings;
}

// Guards what the services of a RigHost use. It is made for one thread, but each child's
// supervisor calls it too.
std::mutex services_mutex;

template <class Table, auto callback>
void lock_during(RigHost& services, const char* id) {
  auto& table =
      *static_cast<Table*>(const_cast<void*>(services.table()->get_service(&services, to_str(id))));
  static const auto unlocked = table.*callback;
  table.*callback = [](auto... arguments) {
    const std::lock_guard lock(services_mutex);
    return unlocked(arguments...);
  };
}

// An isolated instance of a library's first export. `Kind` is that of the SDK's rig.
template <class Rig>
struct Isolated;
template <class Kind>
struct Isolated<AssignorRigOf<Kind>> {
  explicit Isolated(const std::string& library) : settings(settings_for(library)) {
    services.data_folder = folder.path();
    lock_during<muster_log_v1, &muster_log_v1::write>(services, MUSTER_SERVICE_LOG);
    lock_during<muster_authorize_v1, &muster_authorize_v1::allowed>(services,
                                                                    MUSTER_SERVICE_AUTHORIZE);
    lock_during<muster_metadata_v1, &muster_metadata_v1::acquire>(services,
                                                                  MUSTER_SERVICE_METADATA);
  }

  auto create() {
    return host::create_isolated(settings, plugin->exports[0], *services.table(), *options.table());
  }
  const typename Kind::Table& table() {
    if (!assignor.self) assignor = create().value();
    return *static_cast<const typename Kind::Table*>(assignor.table);
  }
  typename Kind::Result assign(const typename Kind::View& view) {
    typename Kind::Result result;
    typename Kind::Collector sink(view, &result);
    ErrorText error;
    const auto callback = table().assign;
    result.code = callback(assignor.self.get(), &view, sink.table(), error.table());
    result.error = error.text;
    if (result.code == MUSTER_OK) sink.check();
    return result;
  }

  ScratchFolder folder;
  host::ProcessSettings settings;
  std::shared_ptr<const muster_plugin> plugin = host::describe_isolated(settings).value();
  FakeMetadata metadata;
  RigHost services{&metadata};
  RigOptions options{plugin->exports[0]};
  host::IsolatedAssignor assignor;
};

// The sizes make the shared memory grow, and the result span several batches.
template <class Rig, class Builder>
void expect_same_results(const std::string& plugin, void (*fill)(Builder&, std::uint32_t size)) {
  Isolated<Rig> isolated(plugin_path(plugin));
  Rig direct(&host::Library::load(plugin_path(plugin)).value().descriptor());
  for (const std::uint32_t size : {3U, 20'000U, 50U}) {
    Builder group;
    fill(group, size);
    const auto& view = group.build();
    const auto expected = direct.assign(view);
    EXPECT_EQ(expected.problem, "");
    EXPECT_TRUE(isolated.assign(view) == expected) << size;
  }
}

TEST(Isolation, APartitionAssignorGivesTheSameResult) {
  for (const char* plugin : {"uniform", "range"}) {
    expect_same_results<AssignorRig, PartitionViewBuilder>(plugin, [](auto& group, auto size) {
      group.topic("a", size).topic("b", 2, {{"r"}, {"s"}});
      group.member({.id = "m", .topics = {"a"}, .owns = {{"a", {2}}}});
      group.member({.id = "n", .topics = {"a", "b"}, .instance = "i", .rack = "r"});
    });
  }
}

TEST(Isolation, AShareAssignorGivesTheSameResult) {
  expect_same_results<ShareAssignorRig, ShareViewBuilder>(
      "share-simple", [](auto& group, auto size) {
        group.topic("a", size).topic("b", 2, {1});
        for (const char* id : {"m", "n", "o", "p", "q"})
          group.member({.id = id, .topics = {"a", "b"}});
      });
}

TEST(Isolation, ATaskAssignorGivesTheSameResult) {
  expect_same_results<TaskAssignorRig, TaskViewBuilder>("sticky", [](auto& group, auto size) {
    group.stateful("0", size).stateless("1", 2).configs({.num_standby_replicas = 1});
    for (const char* id : {"m", "n", "o"}) group.member({.id = id, .process = id});
  });
}

TEST(SharedView, KeepsNullEmptyAndAdjacentStringsApart) {
  PartitionViewBuilder group;
  group.id("g").topic("t", 1).loads("t", {{1, 2, 3}});
  for (const char* id : {"a", "b", "c", "d", "e"}) group.member({.id = id, .topics = {"t"}});
  muster_partition_assignor_view view = group.build();
  const char* const text = "onetwo";
  const muster_str ids[] = {{text, 3}, {}, {text + 3, 3}, {text, 0}, {text + 1, 3}};
  view.client_ids = ids;
  view.client_hosts = nullptr;

  host::isolation::SharedView writer;
  host::isolation::SharedView reader(base::Descriptor(::dup(writer.fd())));
  const std::size_t size = writer.write(&view, 0);
  writer.grow(size);
  reader.grow(size);
  ASSERT_EQ(writer.write(&view, reinterpret_cast<std::uintptr_t>(reader.memory().data())), size);
  const auto& copy = *reinterpret_cast<const decltype(view)*>(reader.memory().data());
  for (std::size_t m = 0; m < std::size(ids); ++m) {
    EXPECT_EQ(sdk::to_view(copy.client_ids[m]), sdk::to_view(ids[m]));
    EXPECT_EQ(copy.client_ids[m].data == nullptr, m == 1);
  }
  EXPECT_EQ(copy.client_hosts, nullptr);
  EXPECT_EQ(copy.loads[0].end_offset, 2);
}

TEST(BackOff, StartsAtTheSecondFaultAndDoublesUpToALimit) {
  host::isolation::BackOff back_off;
  const auto now = host::isolation::SteadyClock::now();
  for (const int delay : {0, 100, 200, 400, 800, 1600, 3200, 5000, 5000}) {
    back_off.record({host::process_died, "why"}, now);
    EXPECT_TRUE(back_off.refusal(now + milliseconds(delay - 1)));
    EXPECT_FALSE(back_off.refusal(now + milliseconds(delay)));
  }
}

TEST(Isolation, ALibraryThatCannotBeDescribedIsRefusedWithTheCause) {
  const auto why = [](const host::ProcessSettings& settings) {
    const auto described = host::describe_isolated(settings);
    return described ? "" : described.error();
  };
  EXPECT_THAT(why(settings_for(bad_plugin_path("entry_crashes"))), HasSubstr("killed by SIG"));
  EXPECT_THAT(why(settings_for(bad_plugin_path("not_a_library"))), HasSubstr("cannot load"));
  auto settings = settings_for(bad_plugin_path("entry_hangs"));
  settings.start_deadline = milliseconds(100);
  EXPECT_THAT(why(settings), HasSubstr("did not start within 100 ms"));
  settings.executable = program_path("missing");
  EXPECT_THAT(why(settings), HasSubstr("missing: No such file"));
}

class Misbehaving : public ::testing::Test, public Isolated<AssignorRig> {
 protected:
  Misbehaving() : Isolated(bad_plugin_path("assign_misbehaves")) {}

  AssignorRig::Result run(const std::string& group_id) {
    PartitionViewBuilder group;
    return assign(group.id(group_id).topic("t", 2).member({.id = "m", .topics = {"t"}}).build());
  }
  void expect_fault(const std::string& group, muster_code code, const std::string& text) {
    const auto result = run(group);
    EXPECT_EQ(result.code, code) << group;
    EXPECT_THAT(result.error, HasSubstr(text));
    EXPECT_TRUE(eventually([&] { return run("healthy").code == MUSTER_OK; }));
  }
  auto take_log() {
    const std::lock_guard lock(services_mutex);
    return std::exchange(services.log_lines, {});
  }
  void touch(const char* file) const { std::ofstream(folder.path() / file).put('x'); }
  void remove(const char* file) const { std::filesystem::remove(folder.path() / file); }
  static bool await_children(std::size_t count) {
    return eventually([&] { return children_of(::getpid()).size() == count; });
  }
};

TEST_F(Misbehaving, TheDescriptorIsCopied) {
  EXPECT_STREQ(plugin->id, "org.example.bad.assign_misbehaves");
  ASSERT_EQ(plugin->exports[0].option_count, 5U);
  EXPECT_STREQ(plugin->exports[0].options[0].doc, "Must not be 'typo'.");
  EXPECT_EQ(plugin->exports[0].options[0].min, nullptr);
  EXPECT_EQ(table().flags, MUSTER_ASSIGNOR_LEAVES_UNASSIGNED);
}

TEST_F(Misbehaving, EachFaultIsNamed) {
  expect_fault("crash", host::process_died, "killed by SIGSEGV");
  EXPECT_EQ(take_log().at(0).second, "about to crash");
  expect_fault("abort", host::process_died, "killed by SIGABRT");
  expect_fault("exit", host::process_died, "exited with status 3");
  expect_fault("scribble", host::process_died, "malformed message");
  expect_fault("hoard", host::process_out_of_memory, memory_limit_text());
  expect_fault("flood", host::process_out_of_memory, "the assignment exceeds");
  EXPECT_THAT(run("overflow").problem, HasSubstr("does not exist"));
  EXPECT_EQ(services.metrics.at("bad_starts_total"), 7);
  EXPECT_EQ(services.metrics.at("bad_instances"), 1);
}

TEST_F(Misbehaving, TheDeadlineHoldsWhateverTheChildDoes) {
  settings.deadline = milliseconds(200);
  for (const char* group : {"hang", "stop", "chatter"}) {
    expect_fault(group, host::process_timed_out, "did not return within 200 ms");
  }
}

TEST_F(Misbehaving, ASlowLeakFailsNoRun) {
  for (int i = 0; i < child_memory_mb / 5; ++i) EXPECT_EQ(run("leak").error, "");
  EXPECT_GE(services.metrics.at("bad_starts_total"), 3);
}

TEST_F(Misbehaving, TheMemoryLimitHoldsBetweenRuns) {
  run("hoard_later");
  EXPECT_TRUE(await_children(0));
  EXPECT_EQ(run("healthy").error, "");
}

TEST_F(Misbehaving, OnlyTheFaultyGroupBacksOff) {
  EXPECT_TRUE(eventually([&] { return run("exit").error.starts_with("backing off"); }));
  EXPECT_EQ(run("healthy").error, "");
  touch("cured");
  EXPECT_TRUE(eventually([&] { return run("exit").code == MUSTER_OK; }));
}

TEST_F(Misbehaving, ChangingAnOptionEndsTheBackOff) {
  EXPECT_TRUE(eventually([&] { return run("exit").error.starts_with("backing off"); }));
  touch("cured");
  options.set("bad.text", "corrected", "exit");
  EXPECT_EQ(run("exit").error, "");
}

TEST_F(Misbehaving, FailedStartsBackOffUntilOneSucceeds) {
  run("exit");
  touch("broken");
  EXPECT_EQ(create().error(), "broken on purpose");
  EXPECT_TRUE(eventually([&] { return run("healthy").error.starts_with("backing off"); }));
  remove("broken");
  EXPECT_TRUE(eventually([&] { return run("healthy").code == MUSTER_OK; }));
}

TEST_F(Misbehaving, AStartMayTakeLongerThanTheDeadline) {
  settings.deadline = milliseconds(200);
  run("exit");
  touch("hold");
  EXPECT_EQ(run("healthy").error, "the assignor process is still starting");
  ASSERT_TRUE(await_children(1));
  const auto starting = children_of(::getpid());
  remove("hold");
  EXPECT_TRUE(eventually([&] { return run("healthy").code == MUSTER_OK; }));
  EXPECT_EQ(children_of(::getpid()), starting);
}

TEST_F(Misbehaving, ServicesWorkOnEveryThreadAndFollowChanges) {
  // The line of the plugin's own thread can overtake the one that the run starts with.
  const auto report_of = [&](const std::string& group) {
    take_log();
    EXPECT_EQ(run(group).error, "");
    std::string report;
    for (const auto& [level, line] : take_log()) {
      if (line.starts_with("text=")) report += line;
    }
    return report;
  };
  for (const std::string group : {"services", "thread"}) {
    metadata.put("t", {.partitions = 2, .racks = {{"x"}, {"y", "z"}}});
    EXPECT_EQ(report_of(group),
              "text=plain list=b long=-7 double=0.500000 bool=1 partitions=2 racks=yz allowed=1 "
              "clock_and_random=1");
    metadata.put("t", {.partitions = 3});
    options.set("bad.text", "new", group);
    services.denied.push_back({3, 3, group});
    EXPECT_THAT(report_of(group),
                ::testing::MatchesRegex("text=new .* partitions=3 racks= allowed=0 .*"));
  }
}

TEST_F(Misbehaving, OptionsAreValidated) {
  options.set("bad.text", "typo", "g");
  const auto validate = table().validate_options;
  ErrorText error;
  EXPECT_EQ(validate(assignor.self.get(), to_str("h"), error.table()), MUSTER_OK);
  EXPECT_EQ(validate(assignor.self.get(), to_str("g"), error.table()), MUSTER_INVALID_ARGUMENT);
  EXPECT_EQ(error.text, "bad.text is misspelled");
}

TEST_F(Misbehaving, AChildOutlivesTheThreadThatNeededIt) {
  EXPECT_EQ(std::async(std::launch::async, [&] { return run("healthy").error; }).get(), "");
  EXPECT_EQ(run("healthy").error, "");
  EXPECT_EQ(services.metrics.at("bad_starts_total"), 1);
}

TEST_F(Misbehaving, ReleasingItCallsDestroyAndLeavesNothingBehind) {
  const auto before = open_files_of(::getpid());
  for (const char* group : {"exit-1", "exit-2", "exit-3", "healthy"}) run(group);
  touch("until_destroy");
  assignor = {};
  EXPECT_TRUE(await_children(0));
  EXPECT_FALSE(std::filesystem::exists(folder.path() / "until_destroy"));
  EXPECT_TRUE(eventually([&] { return open_files_of(::getpid()) <= before; }));
}

}  // namespace muster::testing::isolation_test
