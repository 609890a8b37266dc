// Drives the state machine of a move from a seed: members are busy, idle or die,
// responses are lost, and the shard's owner crashes.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "moves/move.hpp"
#include "simulation/random.hpp"

namespace muster::upstream_offsets::move_simulation {

using Kind = MemberEvent::Kind;

constexpr std::int32_t group_epoch = 7;

// Like the Java consumer, it sends heartbeats in the background, and joins or changes what it owns
// only when the application polls.
struct Client {
  std::string id;
  GroupProtocol speaks;
  bool is_eager;
  bool is_assigned;
  bool owns;
  bool target = is_assigned;
  std::optional<bool> reported = owns;
  Kind next = Kind::heartbeat;
  bool is_waiting = false;
  std::int64_t due_ms = 0;
  std::int64_t busy_until_ms = 0;
  std::int64_t died_ms = -1;
};

class World {
 public:
  explicit World(std::uint64_t seed) : random_(seed) {
    for (auto count = random_.between(1, 6); count > 0; --count) {
      const auto speaks = static_cast<GroupProtocol>(random_.below(3));
      const bool is_assigned = random_.chance(750);
      const bool lags = speaks != GroupProtocol::classic && random_.chance(200);
      clients.push_back({"m" + std::to_string(count), speaks, random_.chance(500), is_assigned,
                         is_assigned && !lags});
      if (random_.chance(300)) clients.back().busy_until_ms = random_.between(0, 70'000);
    }
  }

  // Returns true once the move is closed.
  bool run(std::string_view direct_member = {}) {
    for (; now_ms_ < 200'000; now_ms_ += 100) {
      if (has_fault(5)) move = Move{move.phase(), move.generation()};
      for (Client& client : clients) {
        if (client.id != direct_member && client.died_ms < 0) step(client);
      }
      if (now_ms_ % 500 != 0) continue;
      describe();
      if (!move.may_end_phase()) continue;
      if (move.phase() == MovePhase::revoking) return true;
      move.enter(MovePhase::revoking);
    }
    return false;
  }

  // Calls the move off after `after_ms` of revoking. Returns true once that is carried out.
  bool call_off(std::int64_t after_ms) {
    std::optional<std::int64_t> due_ms;
    for (std::int64_t since_ms = 0; now_ms_ < 300'000; now_ms_ += 100) {
      if (has_fault(5)) {
        move = Move{move.phase(), move.generation()};
        since_ms = now_ms_;
      }
      gives_back_ = due_ms && now_ms_ >= *due_ms;
      if (gives_back_) move.give_back();
      for (Client& client : clients) {
        if (client.died_ms < 0) step(client);
      }
      if (now_ms_ % 500 != 0) continue;
      describe();
      if (!move.may_end_phase()) continue;
      if (gives_back_ && now_ms_ >= std::max(since_ms, *due_ms) + 5000) return true;
      if (due_ms) continue;
      move.enter(MovePhase::revoking);
      due_ms = now_ms_ + after_ms;
    }
    return false;
  }

  std::vector<Client> clients;
  Move move{MovePhase::watching, -1};

 private:
  bool has_fault(std::size_t in_a_thousand) {
    return now_ms_ < 100'000 && random_.chance(in_a_thousand);
  }

  void describe() {
    std::erase_if(clients, [&](const Client& client) {
      return client.died_ms >= 0 && now_ms_ > client.died_ms + 45'000;
    });
    Description group;
    for (const Client& client : clients) {
      group.members[client.id] =
          client.speaks == GroupProtocol::classic
              ? ListedMember{}
              : ListedMember{client.speaks, {}, {}, group_epoch, client.is_assigned};
    }
    move.describe(group, now_ms_);
  }

  void step(Client& client) {
    const bool is_classic = client.speaks == GroupProtocol::classic;
    const bool polls = now_ms_ >= client.busy_until_ms;
    if (polls && client.is_eager && client.next == Kind::join) client.target = false;
    if (polls) client.owns = client.target;
    if (now_ms_ < client.due_ms) return;
    client.due_ms = now_ms_ + random_.between(100, 3000);
    if (has_fault(5)) client.died_ms = now_ms_;
    MemberEvent event{polls ? client.next : Kind::heartbeat, client.speaks, client.id};
    event.is_waiting = client.is_waiting;
    if (event.kind != Kind::join) event.epoch = group_epoch;
    if (is_classic ? event.kind == Kind::join : client.reported != client.owns) {
      client.reported = event.owns = client.owns;
    }
    const Advice advice = move.hear(event, now_ms_);
    EXPECT_NE(advice, Advice::fence);
    if (has_fault(100) || advice == Advice::report || advice == Advice::retry) {
      return client.reported.reset();
    }
    if (advice == Advice::restore) {
      client.is_waiting = false;
      if (is_classic) client.next = Kind::sync;
      if (!is_classic) client.target = client.is_assigned;
      return;
    }
    if (advice == Advice::pass && gives_back_ && event.kind == Kind::sync) {
      client.target = client.is_assigned;
      client.next = Kind::heartbeat;
    }
    if (advice == Advice::pass) return;
    client.is_waiting = advice == Advice::wait;
    if (!is_classic || event.kind == Kind::sync) client.target = false;
    if (is_classic) client.next = event.kind == Kind::join ? Kind::sync : Kind::join;
    if (client.is_waiting) client.next = Kind::heartbeat;
    if (client.next == Kind::sync) {
      EXPECT_EQ(move.find(client.id)->epoch, group_epoch) << "its commit would be refused";
    }
  }

  simulation::Random random_;
  std::int64_t now_ms_ = 0;
  bool gives_back_ = false;
};

TEST(MoveSimulation, ItClosesAndByThenNoMemberOwnsAnything) {
  for (std::uint64_t seed = 1; seed <= 2000 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    World world{seed};
    EXPECT_TRUE(world.run()) << world.move.waits_for();
    for (const Client& client : world.clients) {
      EXPECT_FALSE(client.died_ms < 0 && client.owns) << client.id;
    }
  }
}

// A classic member that is left behind joins again, but nothing would tell any other its
// assignment.
TEST(MoveSimulation, CallingOffEndsAndByThenEachMemberWithAnEpochHasItsAssignment) {
  for (std::uint64_t seed = 1; seed <= 2000 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    World world{seed};
    EXPECT_TRUE(world.call_off(static_cast<std::int64_t>(seed % 100) * 100))
        << world.move.waits_for();
    for (const Client& client : world.clients) {
      if (client.died_ms >= 0 || client.speaks == GroupProtocol::classic) continue;
      EXPECT_FALSE(client.is_waiting) << client.id;
      EXPECT_EQ(client.target, client.is_assigned) << client.id;
    }
  }
}

TEST(MoveSimulation, CallingOffDoesNotWaitForAStaticMemberThatHasLeft) {
  Move move{MovePhase::revoking, -1};
  move.give_back();
  move.describe({true, {{"m", {GroupProtocol::consumer, "pod", {}, -2}}}}, 0);
  EXPECT_EQ(move.waits_for(), "");
}

TEST(MoveSimulation, BesideADirectMemberNobodyRevokes) {
  for (std::uint64_t seed = 1; seed <= 50 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    World world{seed};
    EXPECT_FALSE(world.run("m1"));
    EXPECT_EQ(world.move.waits_for(), "a heartbeat through Muster from m1 ()");
    for (const Client& client : world.clients) EXPECT_EQ(client.target, client.is_assigned);
  }
}

}  // namespace muster::upstream_offsets::move_simulation
