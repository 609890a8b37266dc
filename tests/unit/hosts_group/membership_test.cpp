// Members of the hosts' group against the coordinator at KAFKA_UPSTREAM, with sessions of
// SESSION_MS.
#include <gmock/gmock.h>
#include <unistd.h>

#include <algorithm>
#include <future>
#include <list>

#include <muster/abi/shared_store.h>

#include "hosts/membership.hpp"
#include "support/eventually.hpp"

namespace muster::kafka_store::membership_test {
namespace {

using std::chrono::milliseconds;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using Owners = std::vector<std::string>;

constexpr milliseconds patience{40'000};
// A member with this session is removed within a test's patience only by a LeaveGroup, and one
// with this heartbeat interval never learns of a rebalance from a heartbeat.
constexpr milliseconds never{300'000};

std::string environment(const char* name) {
  const char* const value = ::secure_getenv(name);
  if (value == nullptr) throw std::runtime_error(std::string(name) + " is not set");
  return value;
}

[[nodiscard]] bool eventually(const std::function<bool()>& holds) {
  return testing::eventually(holds, patience);
}

struct Upstream {
  ~Upstream() { cluster.stop(); }

  const std::string servers = environment("KAFKA_UPSTREAM");
  const client::Address first = client::parse_address(servers.substr(0, servers.find(','))).value();
  client::Cluster cluster{{std::vector{first}}};
  client::Routes routes{cluster, {}};
};

// One host, and all that it has been told.
class Process {
 public:
  struct Told {
    std::vector<Table> tables;
    std::string refusal;
    std::string trouble;
    int confirmations = 0;
  };

  Process(const MembershipConfig& config, const Host& host) {
    const MembershipEvents events{
        [this](const Table& table) { tell([&](Told& told) { told.tables.push_back(table); }); },
        [this](const std::string& why) { tell([&](Told& told) { told.refusal = why; }); },
        [this](const std::string& why) { tell([&](Told& told) { told.trouble = why; }); }};
    run([&] { member_.emplace(upstream_.cluster, upstream_.routes, config, host, events); });
  }
  ~Process() { kill(); }

  void kill() { upstream_.cluster.stop(); }
  // Until `resume` is set, the host does nothing.
  void pause(std::promise<void>& resume) {
    upstream_.cluster.post([resumed = resume.get_future()] { resumed.wait_for(patience); });
  }
  // No connection can be made with a login that the upstream does not expect.
  void cut_off(bool cut) {
    using enum client::SecurityProtocol;
    upstream_.cluster.set_credentials(
        {{.protocol = cut ? sasl_plaintext : plaintext, .user = "u", .password = "p"}});
  }
  void update(const Host& host) {
    run([&] { member_->update(host); });
  }
  void unreachable(const std::string& id) {
    run([&] { member_->unreachable(id); });
  }
  void confirm() {
    run([&] { member_->confirm([this] { tell([](Told& told) { ++told.confirmations; }); }); });
  }
  void leave() {
    std::promise<void> left;
    run([&] { member_->leave([&] { left.set_value(); }); });
    left.get_future().wait();
  }

  Told told() {
    const std::lock_guard lock(mutex_);
    return told_;
  }
  Table table() {
    const Told now = told();
    return now.tables.empty() ? Table{} : now.tables.back();
  }

 private:
  void run(const std::function<void()>& task) {
    std::promise<void> ran;
    upstream_.cluster.post([&] {
      task();
      ran.set_value();
    });
    ran.get_future().wait();
  }
  void tell(const std::function<void(Told&)>& change) {
    const std::lock_guard lock(mutex_);
    change(told_);
  }

  std::mutex mutex_;  // guards told_
  Told told_;
  Upstream upstream_;
  std::optional<Membership> member_;
};

Owners owners_of(const Table& table) {
  Owners owners;
  owners.reserve(table.owners.size());
  for (const std::int32_t owner : table.owners) {
    owners.push_back(owner < 0 ? "" : table.hosts.at(static_cast<std::size_t>(owner)).id);
  }
  return owners;
}

class HostsGroup : public ::testing::Test {
 protected:
  Process& start(const std::string& id, const std::string& address = "",
                 const std::string& requirements = "n=1") {
    return processes.emplace_back(
        config, Host{id, address.empty() ? id + ":1" : address, 0, requirements, "of " + id});
  }

  // Waits until the processes have the same table, which lists just as many hosts.
  static Owners agree(const std::vector<Process*>& all, std::uint64_t after = 0) {
    Table table;
    if (!eventually([&] {
          table = all.front()->table();
          return table.generation > after && table.hosts.size() == all.size() &&
                 std::ranges::all_of(all, [&](Process* each) { return each->table() == table; });
        })) {
      throw std::runtime_error("the hosts did not agree: " + all.back()->told().refusal +
                               all.back()->told().trouble);
    }
    return owners_of(table);
  }

  std::vector<std::string> members() {
    std::promise<client::Result<std::vector<Host>>> listed;
    list_members(observer.cluster, observer.routes, config.group, patience,
                 [&](auto names) { listed.set_value(std::move(names)); });
    const std::vector<Host> hosts = listed.get_future().get().value();
    std::vector<std::string> addresses;
    std::ranges::transform(hosts, std::back_inserter(addresses), &Host::address);
    return addresses;
  }

  const milliseconds short_session{std::stoi(environment("SESSION_MS"))};
  MembershipConfig config{"membership-" + std::to_string(::getpid()) + "-" +
                              ::testing::UnitTest::GetInstance()->current_test_info()->name(),
                          6, never, milliseconds(30)};
  Upstream observer;
  std::list<Process> processes;
};

TEST_F(HostsGroup, ALeavingHostHandsOverItsShardsAndThenLeaves) {
  EXPECT_THAT(members(), IsEmpty());
  Process& a = start("a");
  Process& b = start("b");
  Process& c = start("c");
  const Owners before = agree({&a, &b, &c});
  EXPECT_EQ(std::ranges::count(before, "a"), 2);
  EXPECT_EQ(a.table().hosts.at(1), (Host{"b", "b:1", 0, "n=1", "of b"}));
  EXPECT_THAT(members(), ElementsAre("a:1", "b:1", "c:1"));

  const std::uint64_t generation = a.table().generation;
  a.update({.flags = MUSTER_PEER_LEAVING, .details = "new"});
  const Owners handed = agree({&a, &b, &c}, generation);
  EXPECT_EQ(b.table().hosts.at(0), (Host{"a", "a:1", MUSTER_PEER_LEAVING, "n=1", "new"}));
  for (std::size_t shard = 0; shard < before.size(); ++shard) {
    EXPECT_EQ(handed[shard] == before[shard], before[shard] != "a");
  }
  a.leave();
  EXPECT_EQ(agree({&b, &c}), handed);
  b.leave();
  c.leave();
  EXPECT_THAT(members(), IsEmpty());
}

TEST_F(HostsGroup, AHostThatIsRemovedAfterItsHandOverDoesNotJoinAgain) {
  Process& a = start("a");
  Process& b = start("b");
  agree({&a, &b});
  b.update({.flags = MUSTER_PEER_LEAVING});
  ASSERT_TRUE(eventually([&] { return agree({&a, &b}) == Owners(6, "a"); }));
  a.unreachable("b");
  for (int heartbeats = 1; heartbeats <= 10; ++heartbeats) {
    a.confirm();
    ASSERT_TRUE(eventually([&] { return a.told().confirmations == heartbeats; }));
  }
  EXPECT_THAT(members(), ElementsAre("a:1"));
  b.leave();
}

TEST_F(HostsGroup, AnUpdateDuringAJoinIsPublished) {
  Process& a = start("a");
  agree({&a});
  std::promise<void> resume;
  a.pause(resume);
  Process& b = start("b");
  ASSERT_TRUE(eventually([&] { return members().size() == 2; }));
  b.update({.details = "new"});
  resume.set_value();
  EXPECT_TRUE(eventually([&] { return a.table().hosts.back().details == "new"; }));
}

TEST_F(HostsGroup, AHostThatLeavesAtOnceDoesNotHoldUpTheOthers) {
  Process& a = start("a");
  agree({&a});
  for (const char* const id : {"x", "y", "z"}) start(id).leave();
  Process& b = start("b");
  EXPECT_EQ(std::ranges::count(agree({&a, &b}), "b"), 3);
}

TEST_F(HostsGroup, AnUnreachableHostIsReplacedWithoutASessionTimeoutOrAHeartbeat) {
  Process& b = start("b");
  Process& c = start("c");
  agree({&b, &c});
  config.heartbeat_interval = never;
  Process& a = start("a");
  agree({&a, &b, &c});
  c.kill();
  a.unreachable("c");
  EXPECT_EQ(std::ranges::count(agree({&a, &b}), "a"), 3);
}

TEST_F(HostsGroup, AHostThatWasRemovedKeepsItsTableUntilItHasReturned) {
  Process& a = start("a");
  Process& b = start("b");
  const Owners before = agree({&a, &b});
  const std::size_t tables = b.told().tables.size();
  std::promise<void> resume;
  b.pause(resume);
  a.unreachable("b");
  EXPECT_EQ(agree({&a}), Owners(6, "a"));
  resume.set_value();
  EXPECT_EQ(agree({&a, &b}), before);
  const std::vector<Table> all = b.told().tables;
  for (const Table& table : std::span(all).subspan(tables)) EXPECT_EQ(owners_of(table), before);
}

TEST_F(HostsGroup, AfterAnOutageTheFirstHostWaitsOneSessionForTheOthers) {
  config.session_timeout = 2 * short_session;
  Process& a = start("a");
  Process& b = start("b");
  const Owners before = agree({&a, &b});
  const auto cut_off_both = [&] {
    for (Process* const each : {&a, &b}) {
      ASSERT_TRUE(eventually([&] {
        each->cut_off(true);
        return !each->told().trouble.empty();
      }));
    }
    ASSERT_TRUE(eventually([&] { return members().empty(); }));
  };
  cut_off_both();
  const std::size_t tables = a.told().tables.size();
  a.cut_off(false);
  ASSERT_TRUE(eventually([&] { return a.told().trouble.empty(); }));
  b.cut_off(false);
  ASSERT_TRUE(eventually([&] { return a.told().tables.size() > tables; }));
  EXPECT_EQ(owners_of(a.told().tables.at(tables)), before);

  cut_off_both();
  a.cut_off(false);
  EXPECT_EQ(agree({&a}), Owners(6, "a"));
}

TEST_F(HostsGroup, TablesLastThroughAnOutageAndAreConfirmedOnlyAfterIt) {
  config.session_timeout = short_session;
  Process& b = start("b");
  agree({&b});
  Process& a = start("a");
  const Owners before = agree({&a, &b});
  a.confirm();
  ASSERT_TRUE(eventually([&] { return a.told().confirmations == 1; }));

  // A connection that is in use at that moment survives.
  for (Process* const each : {&a, &b}) {
    ASSERT_TRUE(eventually([&] {
      each->cut_off(true);
      return !each->told().trouble.empty();
    }));
  }
  a.confirm();
  ASSERT_TRUE(eventually([&] { return members().empty(); }));
  EXPECT_EQ(agree({&a, &b}), before);
  EXPECT_EQ(a.told().confirmations, 1);

  const std::uint64_t generation = a.table().generation;
  a.cut_off(false);
  b.cut_off(false);
  ASSERT_TRUE(eventually([&] { return a.told().confirmations == 2; }));
  EXPECT_EQ(a.told().trouble, "");
  ASSERT_TRUE(eventually([&] { return b.table().generation != generation; }));
  EXPECT_EQ(agree({&a, &b}), before);
}

TEST_F(HostsGroup, RefusedHostsAreToldWhyAndMoveNoShard) {
  Process& m = start("m");
  Process& n = start("n");
  const Owners before = agree({&m, &n});
  const std::size_t tables = m.told().tables.size();
  Process& different = start("a", "", "n=2");
  Process& twin = start("b", "n:1");
  ASSERT_TRUE(eventually(
      [&] { return !different.told().refusal.empty() && !twin.told().refusal.empty(); }));
  EXPECT_THAT(different.told().refusal, HasSubstr("has n=2, but the running host m:1 has n=1"));
  EXPECT_THAT(twin.told().refusal, HasSubstr("another running host has the peer address n:1"));
  EXPECT_THAT(different.told().tables, IsEmpty());
  EXPECT_EQ(members().size(), 2U);
  const std::vector<Table> all = m.told().tables;
  for (const Table& table : std::span(all).subspan(tables)) EXPECT_EQ(owners_of(table), before);
}

TEST_F(HostsGroup, AHostRestartsAtTheAddressOfOneThatDiedDuringItsJoin) {
  Process& a = start("a");
  agree({&a});
  std::promise<void> resume;
  a.pause(resume);
  Process& dead = start("b", "same:1");
  ASSERT_TRUE(eventually([&] { return members().size() == 2; }));
  dead.kill();
  Process& restarted = start("c", "same:1");
  ASSERT_TRUE(eventually([&] { return members().size() == 3; }));
  resume.set_value();
  ASSERT_TRUE(eventually([&] { return a.table().hosts.back().id == "b"; }));
  a.unreachable("b");
  EXPECT_EQ(std::ranges::count(agree({&a, &restarted}), "c"), 3);
  EXPECT_EQ(restarted.told().refusal, "");
}

TEST_F(HostsGroup, ASessionThatTheBrokersDoNotAllowIsRefusedWithTheirOption) {
  config.session_timeout = milliseconds(2'000'000);
  Process& a = start("a");
  ASSERT_TRUE(eventually([&] { return !a.told().refusal.empty(); }));
  EXPECT_THAT(a.told().refusal, HasSubstr("group.max.session.timeout.ms must allow 2000000 ms"));
}

}  // namespace
}  // namespace muster::kafka_store::membership_test
