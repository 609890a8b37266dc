// An assignor that starts from another one, and a run that keeps the current owners.
#include "runtime/assignors/base_assignor.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <muster/sdk/base_assignor.hpp>
#include <muster/testing/share_view_builder.hpp>
#include <muster/testing/task_view_builder.hpp>

#include <algorithm>
#include <functional>
#include <memory>
#include <random>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "runtime/assignors/view_arrays.hpp"
#include "runtime/assignors/view_part.hpp"
#include "runtime/offload.hpp"
#include "support/manual_world.hpp"

namespace muster::testing {
namespace base_assignor_test {

using host::from_abi;
using host::Selected;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::ThrowsMessage;
constexpr std::uint32_t none = MUSTER_NONE;

// Writes every array of a view.
struct Dump {
  void operator()(muster_str text) { out << from_abi(text) << ' '; }
  void operator()(const muster_load& load) { out << load.end_offset << ' '; }
  void operator()(const muster_progress& progress) { out << progress.age_ms << ' '; }
  void operator()(const muster_uuid&) {}  // The builders number the topics that they are given.
  void operator()(std::int64_t number) { out << number << ' '; }
  template <class T>
  void operator()(const T* array, std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) (*this)(array[i]);
    out << '\n';
  }
  std::ostringstream out;
};

template <class View>
std::string dump(View view) {
  Dump visitor;
  host::each_array(view, visitor);
  return visitor.out.str();
}

// A random group of 3 topics or sub-topologies with 4 units each, and 5 members.
class RandomGroup {
 public:
  static constexpr std::uint32_t sources = 3;
  static constexpr std::uint32_t width = 4;

  explicit RandomGroup(std::uint32_t seed) : seed_(seed) {
    std::mt19937 random(seed);
    for (std::uint32_t i = 0; i < 5; ++i) add(all.members, part.members, i, random);
    for (std::uint32_t i = 0; i < sources * width; ++i) add(all.units, part.units, i, random);
  }

  // These build a view of only what is selected, without the code under test.
  void build(const host::ViewPart& of, PartitionViewBuilder& group) const {
    for (const auto& [name, units] : by_source(of)) {
      group.topic(name, static_cast<std::uint32_t>(units.size())).loads(name, loads(units));
    }
    for (const std::uint32_t m : of.members) {
      ViewMember member{.id = id(m), .topics = {}, .owns = held(of, m, 0), .client_id = id(m + 9)};
      if (pick(m, 2) == 0) member.instance = id(9 - m);
      for (const auto& [name, units] : by_source(of)) {
        if (takes(m, units[0] / width)) member.topics.push_back(name);
      }
      group.member(member);
    }
  }

  void build(const host::ViewPart& of, TaskViewBuilder& group) const {
    for (const auto& [name, units] : by_source(of)) {
      const auto count = static_cast<std::uint32_t>(units.size());
      name == "s1" ? group.stateless(name, count) : group.stateful(name, count);
      group.loads(name, loads(units)).source_topics(name, {name + "-in"});
    }
    for (const std::uint32_t m : of.members) {
      TaskMember member{.id = id(m), .process = id(pick(m, 3)), .client_host = id(m + 9)};
      member.active = held(of, m, 0);
      member.standby = held(of, m, 1);
      for (const auto& [name, numbers] : held(of, m, 2)) {
        for (const std::uint32_t n : numbers) member.task_offsets[name][n] = by_source(of)[name][n];
      }
      group.member(member);
    }
  }

  [[nodiscard]] bool takes(std::uint32_t member, std::uint32_t source) const {
    return member == source || pick(100 + member * sources + source, 2) == 0;
  }

  host::ViewPart all;
  host::ViewPart part;

 private:
  static void add(Selected& to_all, Selected& to_part, std::uint32_t i, std::mt19937& random) {
    to_all.push_back(i);
    if (to_part.empty() || random() % 2 == 0) to_part.push_back(i);
  }
  static std::string id(std::uint32_t number) { return "m" + std::to_string(number); }
  static NamedTasks by_source(const host::ViewPart& of) {
    NamedTasks units;
    for (const std::uint32_t u : of.units) units["s" + std::to_string(u / width)].push_back(u);
    return units;
  }
  static std::vector<muster_load> loads(const Selected& units) {
    std::vector<muster_load> result;
    for (const std::uint32_t unit : units) result.push_back({0, unit, 0});
    return result;
  }
  [[nodiscard]] std::uint32_t pick(std::uint32_t key, std::uint32_t count) const {
    return static_cast<std::uint32_t>(std::minstd_rand(seed_ * 1000 + key)() / 7 % count);
  }
  [[nodiscard]] NamedTasks held(const host::ViewPart& of, std::uint32_t member,
                                std::uint32_t role) const {
    NamedTasks numbers;
    for (const auto& [name, units] : by_source(of)) {
      for (std::uint32_t n = 0; n < units.size(); ++n) {
        if (pick(200 + 20 * role + units[n], 6) == member) numbers[name].push_back(n);
      }
    }
    return numbers;
  }

  std::uint32_t seed_;
};

TEST(ViewPart, IsTheViewOfTheSmallerConsumerGroup) {
  for (std::uint32_t seed = 1; seed <= 300; ++seed) {
    RandomGroup group(seed);
    Selected subscribed = group.part.units;
    std::erase_if(subscribed, [&](std::uint32_t unit) {
      return std::ranges::none_of(group.part.members, [&](std::uint32_t member) {
        return group.takes(member, unit / RandomGroup::width);
      });
    });
    PartitionViewBuilder whole;
    group.build(group.all, whole);
    const std::string got = dump(group.part.of(whole.build()));
    ASSERT_EQ(group.part.units, subscribed) << "seed " << seed;
    PartitionViewBuilder smaller;
    group.build(group.part, smaller);
    ASSERT_EQ(got, dump(smaller.build())) << "seed " << seed;
  }
}

TEST(ViewPart, IsTheViewOfTheSmallerStreamsGroup) {
  for (std::uint32_t seed = 1; seed <= 300; ++seed) {
    RandomGroup group(seed);
    TaskViewBuilder whole;
    TaskViewBuilder smaller;
    group.build(group.all, whole);
    group.build(group.part, smaller);
    ASSERT_EQ(dump(group.part.of(whole.build())), dump(smaller.build())) << "seed " << seed;
  }
}

// An assignor whose `assign` is a function of the test.
template <class Table, class View, class Sink>
struct Scripted : host::Assignor {
  using Script = std::function<void(View, Sink&)>;

  Scripted(const char* its_name, Script its_script) : script(std::move(its_script)) {
    name = its_name;
    table = &slots;
    self = {this, [](void*) {}};
    slots.struct_size = sizeof slots;
    slots.assign = [](void* own, auto view, auto out, const muster_error_sink*) -> muster_code {
      Sink sink(out);
      static_cast<Scripted*>(own)->script(View(view), sink);
      return MUSTER_OK;
    };
  }

  Script script;
  Table slots{};
};
using Consumer = Scripted<muster_partition_assignor_v1, sdk::PartitionView, sdk::PartitionSink>;
using Share = Scripted<muster_share_assignor_v1, sdk::ShareView, sdk::PartitionSink>;
using Streams = Scripted<muster_task_assignor_v1, sdk::TaskView, sdk::TaskSink>;

// Gives every partition to the last member.
constexpr auto to_last = [](const auto& view, sdk::PartitionSink& out) {
  out.assign(0, std::vector(view.partition_count(), view.member_count() - 1));
};
constexpr auto tasks_to_last = [](sdk::TaskView view, sdk::TaskSink& out) {
  for (std::uint32_t task = 0; task < view.task_count(); ++task) {
    out.active(task, view.member_count() - 1);
    out.standby(task, 0);
  }
};

class BaseAssignor : public ::testing::Test {
 public:
  BaseAssignor() {
    caller.name = "mine/mine";
    group.topic("t", 3).topic("u", 1);
    group.member({.id = "a", .topics = {"t"}, .owns = {{"t", {0}}, {"u", {0}}}});
    group.member({.id = "b", .topics = {"t"}}).member({.id = "c", .topics = {"t", "u"}});
    view = &group.build();
    run = host::partition_assignor_run(*view);
    tasks.stateful("0", 3).configs({.num_standby_replicas = 1});
    tasks.member({.id = "a", .active = {{"0", {0}}}})
        .member({.id = "b", .standby = {{"0", {0, 1}}}});
    tasks.member({.id = "c"});
    shares.topic("t", 3).member({.id = "a", .topics = {"t"}, .owns = {{"t", {1}}}});
    shares.member({.id = "b", .topics = {"t"}, .owns = {{"t", {1}}}}).member({"c", {"t"}});
  }

  // Calls the service as the assignor of `run` would.
  template <class View>
  auto start_from(const host::Assignor& base, const View& of,
                  const sdk::Selection& selection = {}) {
    const auto find = [&](std::string_view) {
      return std::shared_ptr<const host::Assignor>(std::shared_ptr<void>(), &base);
    };
    ManualClock clock;
    const host::RunSetup setup{caller, settings.purpose, find, clock};
    host::RunOutput output;
    const host::RunScope scope(setup, *run, output);
    return service.assign("base", of, selection);
  }
  std::vector<std::uint32_t> start_from(const Consumer& base,
                                        const sdk::Selection& selection = {}) {
    return start_from(base, sdk::PartitionView(view), selection);
  }

  // "UNIT>MEMBER" for each owner and "UNIT~MEMBER" for each standby.
  std::string keeping_owners(const host::Assignor& fallback) {
    EXPECT_EQ(run->assign(fallback, nullptr), MUSTER_OK);
    EXPECT_EQ(run->check(), std::nullopt);
    run->keep_owners();
    EXPECT_EQ(run->check(), std::nullopt);
    std::string text;
    for (const auto& [role, unit, member] : run->grants()) {
      text += sdk::text(unit, role == host::Grant::Role::active ? '>' : '~', member, ' ');
    }
    return text;
  }

  const muster_host table{sizeof table, 0, 8, "", nullptr, [](void*, muster_str id) -> const void* {
                            return from_abi(id) == MUSTER_SERVICE_BASE_ASSIGNOR
                                       ? &host::base_assignor_service
                                       : nullptr;
                          }};
  const sdk::BaseAssignor service{sdk::Host(&table)};
  host::Assignor caller;
  host::RunSettings settings;
  Consumer own{"own", to_last};
  PartitionViewBuilder group;
  ShareViewBuilder shares;
  TaskViewBuilder tasks;
  const muster_partition_assignor_view* view;
  std::unique_ptr<host::AssignorRun> run;
};

TEST_F(BaseAssignor, TheResultHasTheIndexesOfTheCaller) {
  EXPECT_THAT(start_from(own), ElementsAre(2, 2, 2, 2));
  EXPECT_THAT(start_from(own, {.members = {{0, 1}}}), ElementsAre(1, 1, 1, none));
  EXPECT_THAT(start_from(own, {.units = {{1, 3}}}), ElementsAre(none, 2, none, 2));
}

TEST_F(BaseAssignor, ARunAndItsBaseHaveOneOfTheThreePurposesThatLoadersKnow) {
  std::vector<std::uint32_t> seen;
  own.script = [&](sdk::PartitionView inner, sdk::PartitionSink& out) {
    seen.push_back(host::abi_purpose(host::RunScope::current()->purpose()));
    to_last(inner, out);
  };
  constexpr std::uint32_t later_bit = 0x10000;
  for (const std::uint32_t purpose :
       {MUSTER_RUN_REAL, MUSTER_RUN_OUTLOOK, MUSTER_RUN_SHADOW | MUSTER_RUN_OUTLOOK,
        MUSTER_RUN_SHADOW | later_bit, MUSTER_RUN_DRY | later_bit, 3U}) {
    settings.read({sizeof(muster_run_settings), purpose, 0, 0, nullptr, nullptr, nullptr, 0});
    start_from(own);
  }
  for (const host::Purpose purpose : {host::Purpose::outlook, host::Purpose::reload}) {
    settings.purpose = purpose;
    start_from(own);
  }
  EXPECT_THAT(seen,
              ElementsAre(MUSTER_RUN_REAL, MUSTER_RUN_REAL, MUSTER_RUN_SHADOW, MUSTER_RUN_SHADOW,
                          MUSTER_RUN_DRY, MUSTER_RUN_REAL, MUSTER_RUN_DRY, MUSTER_RUN_DRY));
}

TEST_F(BaseAssignor, AnEmptySelectionRunsNothing) {
  own.script = [](auto, auto&) { FAIL(); };
  for (const sdk::Selection& selection :
       {sdk::Selection{.members = Selected()}, sdk::Selection{.units = Selected()},
        sdk::Selection{.members = {{0}}, .units = {{3}}}}) {
    EXPECT_THAT(start_from(own, selection), ElementsAre(none, none, none, none));
  }
}

TEST_F(BaseAssignor, ShareAndStreamsGroupsGetAllRoles) {
  const sdk::ShareView share_view(&shares.build());
  run = host::share_assignor_run(*share_view.table());
  const Share share("share", [](sdk::ShareView part, sdk::PartitionSink& out) {
    EXPECT_THAT(part.current(0), ElementsAre(0));
    out.assign(0, 0);
    out.assign(0, 1);
  });
  EXPECT_EQ(start_from(share, share_view, {.members = {{1, 2}}, .units = {{1}}}),
            (sdk::MembersByUnit{{}, {1, 2}, {}}));

  const sdk::TaskView task_view(&tasks.build());
  run = host::task_assignor_run(*task_view.table());
  const sdk::TaskPlan plan = start_from(Streams("streams", tasks_to_last), task_view,
                                        {.members = {{1, 2}}, .units = {{2}}});
  EXPECT_THAT(plan.active, ElementsAre(none, none, 2));
  EXPECT_EQ(plan.standby, (sdk::MembersByUnit{{}, {}, {1}}));
}

TEST_F(BaseAssignor, EachMistakeIsNamed) {
  const auto fails_with = [](const char* text) {
    return ThrowsMessage<sdk::Failure>(HasSubstr(text));
  };
  const auto start = [&] { start_from(own); };
  EXPECT_THAT([&] { (void)service.assign("own", sdk::PartitionView(view)); },
              fails_with("only during assign"));
  EXPECT_THAT([&] { start_from(own, {.members = {{3}}}); }, fails_with("index 3 of 3"));
  EXPECT_THAT([&] { start_from(own, sdk::TaskView(&tasks.build())); },
              fails_with("is for task assignors"));
  own.script = [](auto, auto&) {};
  EXPECT_THAT(start, fails_with("assignor 'base' failed: t-0 has subscribers but no owner"));
  own.script = [&](sdk::PartitionView inner, auto&) { (void)service.assign("base", inner); };
  EXPECT_THAT(start, fails_with("cannot start from itself"));
  own.slots.flags = MUSTER_ASSIGNOR_WANTS_LOADS;
  const Consumer plain("plain", to_last);
  caller.table = plain.table;
  EXPECT_THAT(start, fails_with("must also declare that it wants loads"));
}

using KeepOwners = BaseAssignor;

TEST_F(KeepOwners, APartitionStaysWithAnOwnerThatStillSubscribes) {
  EXPECT_EQ(keeping_owners(own), "0>0 1>2 2>2 3>2 ");
}

TEST_F(KeepOwners, ASharedPartitionKeepsAllItsMembersAndGetsNoMore) {
  run = host::share_assignor_run(shares.build());
  EXPECT_EQ(keeping_owners(Share("share", to_last)), "0>2 1>0 1>1 2>2 ");
}

TEST_F(KeepOwners, TasksAndStandbysStayAndTheMissingOnesArePlaced) {
  run = host::task_assignor_run(tasks.build());
  EXPECT_EQ(keeping_owners(Streams("streams", tasks_to_last)), "0>0 1>2 2>2 0~1 1~1 2~0 ");
}

}  // namespace base_assignor_test
}  // namespace muster::testing
