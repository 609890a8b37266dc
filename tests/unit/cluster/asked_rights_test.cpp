// Rights that are asked for on the client's connection. Clients connect to x, which owns shard 0,
// and each test runs for that shard and for y's.
#include "dispatch/cluster/link_messages.hpp"
#include "unit/cluster/linked_hosts.hpp"

#include <gmock/gmock.h>

#include <random>

namespace muster::testing::asked_rights_test {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::SizeIs;

constexpr std::uint32_t lifetime_ms = 14'000;
constexpr auto unavailable = "refused 15";

// The upstream, as one connection reaches it.
struct Prober : host::VerdictSource {
  void ask(std::vector<host::Question> questions, bool, host::VerdictsDone its_done) override {
    EXPECT_FALSE(done) << "two batches are in flight";
    verdicts.clear();
    std::string& names = batches.emplace_back();
    for (const host::Question& one : questions) {
      names += one.resource;
      verdicts.push_back(denied.contains(one.resource) ? MUSTER_DENIED : MUSTER_ALLOWED);
    }
    done = std::move(its_done);
    if (is_prompt) respond();
  }
  void respond() { std::exchange(done, nullptr)(verdicts, lifetime_ms); }

  std::string denied;  // a letter for each resource
  bool is_prompt = true;
  std::vector<std::string> batches;
  host::VerdictList verdicts;
  host::VerdictsDone done;
};

class AskedRights : public ::testing::TestWithParam<std::uint32_t> {
 public:
  AskedRights() {
    self = this;
    script = *x.groups.table();
    for (LinkedHost* one : {&x, &y}) {
      guard(*one->groups.table());
      guard(*one->records.table());
      one->authorize.allowed = [](void*, muster_str, muster_str, std::int32_t, std::int32_t,
                                  muster_str) -> std::int32_t { return self->may("G"); };
      one->assign(1, "xy", "xy");
    }
    network.listeners = {{"x", &*x.router}, {"y", &*y.router}};
    x.load(0, 5);
    y.load(1, 7);
    x.principal = host::make_handle("x-1");
    muster_request request{};
    request.principal = host::to_abi(std::string_view(x.principal));
    x.verdicts.open(request, prober);
    settle();
  }

  // The callbacks require READ on each letter of `needed`: a capital is a group, else a topic.
  static void guard(muster_group_protocol_v1& table) {
    table.decide = [](void* shard, const muster_request* request, const muster_decision* out,
                      const muster_error_sink* error) {
      self->seen = host::from_abi(request->principal);
      if (self->may(self->needed)) return script.decide(shard, request, out, error);
      out->respond(out->self, host::to_abi(protocol::as_bytes("denied")));
      return muster_code{MUSTER_OK};
    };
    table.on_reply = [](void*, std::uint64_t, const muster_reply*, const muster_decision* out,
                        const muster_error_sink*) {
      const std::string_view text = self->may(self->needed_later) ? "all" : "filtered";
      out->complete(out->self, 1, host::to_abi(protocol::as_bytes(text)));
      return muster_code{MUSTER_OK};
    };
    table.work = [](void*, muster_str, muster_bytes, const muster_bytes_sink* out,
                    const muster_error_sink*) {
      const std::string_view text = self->may(self->needed_later) ? "all" : "filtered";
      out->bytes(out->self, host::to_abi(protocol::as_bytes(text)));
      return muster_code{MUSTER_OK};
    };
    table.on_task = [](void*, muster_str, std::uint64_t, muster_str, muster_code code,
                       muster_bytes result, const muster_decision* out, const muster_error_sink*) {
      out->complete(out->self, 1,
                    code == MUSTER_OK ? result : host::to_abi(protocol::as_bytes("failed")));
      return muster_code{MUSTER_OK};
    };
  }
  bool may(std::string_view names) {
    const bool may_all = std::ranges::all_of(names, [&](const char& name) {
      const std::int32_t acl = name < 'a' ? host::group_acl : host::topic_acl;
      return owner().verdicts.allows(x.principal, {host::read_operation, acl, {&name, 1}});
    });
    if (may_all && !base::is_plugin_muted) ++audible_runs;
    return may_all;
  }

  static host::RouterParts parts(std::string id) {
    host::RouterParts made;
    made.id = std::move(id);
    return made;
  }
  LinkedHost& owner() { return GetParam() == 0 ? x : y; }
  void settle() {
    do {
      network.run();
      for (LinkedHost* one : {&x, &y}) one->executor.settle();
    } while (!network.events.empty());
  }
  void advance(std::int64_t ms) {
    for (settle(); ms > 0; ms -= host::Verdicts::tick_ms) {
      clock.now_ms += host::Verdicts::tick_ms;
      for (LinkedHost* one : {&x, &y}) {
        one->router->tick();
        one->verdicts.tick();
        one->executor.wake_due(clock.now_ms);
      }
      settle();
    }
  }
  std::uint64_t send(const std::string& commands, std::int16_t api = LinkedHost::group_api) {
    const std::uint64_t slot = x.send(GetParam(), commands, 1, api);
    settle();
    return slot;
  }
  std::string ask(const std::string& commands = "respond ok") { return x.response(send(commands)); }
  std::string response(std::uint64_t slot) {
    settle();
    return x.response(slot);
  }
  void hold_joins() {
    owner().groups.table()->check_join = [](void*, muster_str, std::int16_t* error,
                                            const muster_decision*, const muster_error_sink*) {
      *error = self->join_error;
      return muster_code{MUSTER_OK};
    };
  }

  static inline AskedRights* self = nullptr;
  static inline muster_group_protocol_v1 script{};
  std::string needed = "Gab", needed_later = "c", seen;
  std::int16_t join_error = 0;
  int audible_runs = 0;
  ManualClock clock;
  FakeNetwork network;
  LinkedHost x{parts("x"), network, clock};
  LinkedHost y{parts("y"), network, clock};
  std::shared_ptr<Prober> prober = std::make_shared<Prober>();
};

INSTANTIATE_TEST_SUITE_P(OnTheOwner, AskedRights, ::testing::Values(0U, 1U));

TEST_P(AskedRights, TopicsAreAskedForTogetherAndOnlyTheLastRunCounts) {
  x.has_acls = y.has_acls = false;
  EXPECT_EQ(ask(), "ok");
  EXPECT_THAT(prober->batches, ElementsAre("G", "ab"));
  EXPECT_EQ(audible_runs, 1);
}

TEST_P(AskedRights, AGuessLeavesNoRecord) {
  prober->denied = "b";
  EXPECT_EQ(ask("record k v\nrespond ok"), "denied");
  needed = "";
  EXPECT_THAT(ask("state"), Not(HasSubstr("k=v")));
}

TEST_P(AskedRights, ASteadyClientNeverWaitsAndIsProbedOnceInTenSeconds) {
  ASSERT_EQ(ask(), "ok");
  const std::uint64_t waits = owner().verdicts.counters().waits;
  prober->batches.clear();
  for (int second = 0; second < 105; second += 5) {
    advance(5000);
    EXPECT_EQ(ask(), "ok");
  }
  EXPECT_EQ(owner().verdicts.counters().waits, waits);
  EXPECT_EQ(prober->batches, std::vector<std::string>(10, "abG"));

  advance(90'000);
  EXPECT_THAT(prober->batches, SizeIs(::testing::Le(16U)));
  EXPECT_EQ(x.verdicts.counters().bytes + y.verdicts.counters().bytes, 0U);
}

TEST_P(AskedRights, ARevocationAppliesWithTheRefreshAndAGrantWithinASecond) {
  ASSERT_EQ(ask(), "ok");
  prober->denied = "a";
  advance(10'250);
  EXPECT_EQ(ask(), "denied");
  prober->denied = "";
  advance(1000);
  EXPECT_EQ(ask(), "ok");
}

TEST_P(AskedRights, AClientThatFetchesRecordsNeverWaitsAndIsProbedOnceInASecond) {
  const auto fetch = [&] { return x.response(send("respond ok", LinkedHost::records_api)); };
  ASSERT_EQ(fetch(), "ok");
  const std::uint64_t waits = owner().verdicts.counters().waits;
  prober->batches.clear();
  for (int fetches = 0; fetches < 40; ++fetches) {
    advance(250);
    EXPECT_EQ(fetch(), "ok");
  }
  EXPECT_EQ(owner().verdicts.counters().waits, waits);
  EXPECT_EQ(prober->batches, std::vector<std::string>(10, "abG"));
}

TEST_P(AskedRights, RecordsAreNeverGrantedByAVerdictOfTwoSecondsAgo) {
  const auto fetch = [&] { return x.response(send("respond ok", LinkedHost::records_api)); };
  ASSERT_EQ(ask(), "ok");
  prober->denied = "a";
  advance(2000);
  EXPECT_EQ(fetch(), "denied");
  prober->denied = "";
  advance(1000);
  ASSERT_EQ(fetch(), "ok");
  prober->is_prompt = false;
  advance(2000);
  EXPECT_FALSE(may("G"));  // as for a parked request
}

TEST_P(AskedRights, ANewLoginDropsTheVerdicts) {
  ASSERT_EQ(ask(), "ok");
  prober->denied = "G";
  for (int logins = 0; logins < 10; ++logins) host::renew_handle(x.principal);
  EXPECT_THAT(x.principal, ::testing::EndsWith("#0000000010"));
  EXPECT_EQ(ask(), "denied");
}

TEST_P(AskedRights, LaterRequestsOfTheConnectionWaitTheirTurn) {
  prober->is_prompt = false;
  const auto first = send("note k 1\nrespond ok");
  needed = "";
  const auto second = send("state");
  EXPECT_EQ(response(second), "-");
  prober->respond();
  EXPECT_EQ(response(first), "ok");
  EXPECT_THAT(response(second), HasSubstr("k=1"));
}

TEST_P(AskedRights, WithoutAVerdictTheErrorIsRetriable) {
  prober->is_prompt = false;
  const auto unknown = send("respond ok");
  prober->verdicts = {7};
  prober->respond();
  EXPECT_EQ(response(unknown), unavailable);
  EXPECT_THAT(owner().observer.lines, Contains(HasSubstr("no verdict on operation 3 on 'G'")));

  const auto dropped = send("respond ok");
  const auto behind = send("respond ok");
  advance(9750);
  EXPECT_EQ(response(dropped), "-");
  advance(250);
  EXPECT_EQ(response(dropped), unavailable);
  EXPECT_EQ(response(behind), unavailable);
}

TEST_P(AskedRights, ACallbackThatKeepsFindingQuestionsIsGivenUp) {
  needed = "ABCDE";
  EXPECT_EQ(ask(), "ok");
  needed = "FGHIJK";
  EXPECT_EQ(ask(), unavailable);
}

TEST_P(AskedRights, AHeldRequestOfAClientThatHasGoneIsNotServed) {
  prober->is_prompt = false;
  needed = "G";
  send("record k v\nrespond ok");
  x.disconnect(1);
  settle();
  prober->respond();
  prober.reset();
  advance(500);
  EXPECT_EQ(x.verdicts.counters().bytes + y.verdicts.counters().bytes, 0U);
  needed = "";
  EXPECT_THAT(ask("state"), Not(HasSubstr("k=v")));
}

TEST_P(AskedRights, RepliesAndWorkRunAgainAndNeverShowAGuess) {
  needed = "";
  const std::string call = "park 1 0\ncall 5 899 0 nobody serves this";
  const std::string work = "park 1 0\noffload k 1 work/w";
  prober->denied = "df";
  for (const auto& [name, commands, expected] : {std::tuple{"c", call, "all"},
                                                 {"d", call, "filtered"},
                                                 {"e", work, "all"},
                                                 {"f", work, "filtered"}}) {
    needed_later = name;
    EXPECT_EQ(ask(commands), expected) << name;
  }
  prober->is_prompt = false;
  needed_later = "g";
  for (const auto& [commands, expected] : {std::pair{call, unavailable}, {work, "failed"}}) {
    const auto slot = send(commands);
    advance(host::Verdicts::longest_wait_ms);
    EXPECT_EQ(response(slot), expected);
  }
}

TEST_P(AskedRights, ACallbackThatCannotWaitIsDeniedOnceAndRefuseIsNot) {
  needed = "";
  ASSERT_EQ(ask(), "ok");
  {
    const host::Inquiry::Scope refusing(nullptr);
    EXPECT_TRUE(may("G"));
  }
  EXPECT_FALSE(may("a"));
  EXPECT_THAT(owner().observer.lines, Contains(HasSubstr("callback that cannot wait")));
  settle();
  EXPECT_TRUE(may("a"));
}

TEST_P(AskedRights, AGroupThatTheUpstreamLeavesUndecidedIsOmittedFromAListButNotDenied) {
  needed = "";
  ASSERT_EQ(ask(), "ok");
  prober->is_prompt = false;
  const auto sees = [&](std::int32_t acl, std::string_view name) {
    return owner().verdicts.allows(x.principal, {host::describe_operation, acl, name});
  };
  // The second list finds the cluster's verdict kept.
  for (const bool lists : {true, true, false}) {
    const auto visible = [&] {
      const bool all = lists && sees(host::cluster_acl, host::cluster_name);
      return std::vector{all, sees(host::group_acl, "A"), sees(host::group_acl, "B")};
    };
    prober->denied = host::cluster_name;
    host::Inquiry first, settled;
    first.run(visible);
    host::Inquiry::settle(std::move(first), [&](host::Inquiry one) { settled = std::move(one); });
    settle();
    prober->verdicts.at(0) = MUSTER_ASK;
    prober->respond();
    settle();
    EXPECT_EQ(settled.failed().empty(), lists);
    EXPECT_THAT(settled.run(visible), ElementsAre(false, false, true));
    EXPECT_FALSE(settled.has_misses());
  }
  EXPECT_THAT(owner().observer.lines, Contains(HasSubstr("no verdict on operation 8 on 'A'")));
}

TEST_P(AskedRights, AJoinWaitsForTheProtocolThatChecksIt) {
  hold_joins();
  needed = needed_later = "";
  join_error = 14;
  const auto late = send("respond joined", LinkedHost::join_api);
  advance(1750);
  EXPECT_EQ(response(late), "-");
  advance(250);
  EXPECT_EQ(response(late), "refused 14");

  const auto held = send("respond joined", LinkedHost::join_api);
  join_error = 0;
  x.send(GetParam(), "call 5 899 0 nobody serves this\nrespond ok", 2);
  EXPECT_EQ(response(held), "joined");

  join_error = 15;
  EXPECT_EQ(response(send("respond joined", LinkedHost::join_api)), unavailable);
  prober->denied = "G";
  host::renew_handle(x.principal);
  EXPECT_EQ(response(send("respond its own refusal", LinkedHost::join_api)), "its own refusal");
}

TEST_P(AskedRights, NobodyGainsARightFromProbesThatAreLateLostOrGarbled) {
  std::mt19937 random(GetParam());
  prober->is_prompt = false;
  needed = "Ga";
  std::int64_t allowed_until_ms[] = {0, 0};    // the last moment of each right
  std::map<std::uint64_t, std::int64_t> open;  // slots, and when they were sent
  std::map<std::string, int> outcomes;
  for (int step = 0; step < 20'000; ++step) {
    if (random() % 100 == 0) prober->denied = std::array{"", "", "G", "a"}[random() % 4];
    for (std::size_t i = 0; i < needed.size(); ++i) {
      if (!prober->denied.contains(needed[i])) allowed_until_ms[i] = clock.now_ms + 250;
    }
    if (random() % 4 == 0) open.emplace(send("respond ok"), clock.now_ms);
    if (prober->done && random() % (step % 1000 < 800 ? 2 : 80) == 0) {
      if (random() % 8 == 0)
        prober->verdicts.front() = static_cast<std::uint8_t>(2 + random() % 254);
      if (random() % 8 == 0) prober->verdicts.push_back(MUSTER_ALLOWED);
      prober->respond();
    }
    if (random() % 500 == 0) {
      for (FakeNetwork::End* end : network.open_to("y")) end->other->close();
    }
    advance(250);
    std::erase_if(open, [&](const auto& sent) {
      const std::string got = x.response(sent.first);
      if (got == "-") {
        EXPECT_LE(clock.now_ms - sent.second, 15'000) << step;
        return false;
      }
      ++outcomes[got];
      if (got == "ok") {
        EXPECT_LE(sent.second - std::ranges::min(allowed_until_ms), lifetime_ms) << step;
      }
      return true;
    });
  }
  for (const char* outcome : {"ok", "denied", unavailable}) EXPECT_GT(outcomes[outcome], 100);
}

}  // namespace
}  // namespace muster::testing::asked_rights_test
