// Random stories of a streams group: members come, go, lose answers, change processes; assignors
// fail, topics change, the shard is loaded anew. No task runs twice, and once all is well every
// group becomes stable.
#include <gmock/gmock.h>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>

#include <map>
#include <random>
#include <set>

#include "shapes.hpp"
#include "streams_rig.hpp"

namespace muster::streams {
namespace {

using Describe = protocol::StreamsGroupDescribeRequest;
using Described = protocol::StreamsGroupDescribeResponse;

// What a client knows of itself.
struct Client {
  std::int32_t epoch = 0;
  std::string tasks;
  bool is_static = false;
  std::string process = "p";
};

class StreamsGroupWalk : public ::testing::TestWithParam<Door> {
 protected:
  static constexpr int clients_count = 5;

  void start(std::uint32_t seed) {
    random.seed(seed);
    rig.topic("a", 3);
    rig.topic("b", 2);
    rig.set("streams.num.standby.replicas", std::to_string(seed % 2), "g");
  }
  std::uint32_t any(std::uint32_t below) { return random() % below; }
  std::string id_of(int number) const {
    std::string id = "m";
    id += std::to_string(number);
    return id;
  }
  // Every other version of the application has one part more.
  Topology topology() const {
    Topology out{epoch_, {Shape("0").reads({"a"}), Shape("1").reads({"b"}).keeps("log")}};
    if (epoch_ % 2 == 1) out.subtopologies.push_back(Shape("2").reads({"a"}).keeps("log2"));
    return out;
  }
  std::size_t tasks_of_topology() const { return epoch_ % 2 == 1 ? 8 : 5; }

  Beat beat_of(int number) {
    Client& client = clients[number];
    Beat beat = client.epoch == 0 ? joins(id_of(number), topology())
                                  : beats(id_of(number), client.epoch).owns(client.tasks);
    if (client.is_static) beat.instance = "i" + id_of(number);
    // Some tell what state they have, and come nearer with time.
    if (number % 2 == 0 && any(2) == 0) {
      const std::int64_t lag = any(20'000);
      beat.offsets = {{"1:0", 0}, {"1:1", 0}};
      beat.end_offsets = {{"1:0", lag}, {"1:1", lag}};
    }
    beat.process = client.process;
    return beat;
  }
  void learn(const Answer& answer) {
    if (answer.member.empty()) return;
    Client& client = clients[std::stoi(answer.member.substr(1))];
    client.epoch = answer.epoch;
    if (answer.tasks) client.tasks = *answer.tasks;
  }
  void send(int number, bool answer_is_lost) {
    const bool joins = clients[number].epoch == 0;
    const auto answer = rig.send(beat_of(number));
    const bool is_admitted = !answer || (answer->error == 0 && answer->text() != "1 [] 0");
    if (joins && is_admitted) is_known_ = true;
    if (!answer) return;
    if (answer->error != 0) {
      // Whoever is not known, or is behind, starts anew.
      clients[number].epoch = 0;
      clients[number].tasks.clear();
    } else if (!answer_is_lost) {
      learn(*answer);
    }
  }
  void leave(int number) {
    if (clients[number].epoch == 0) return;
    Beat beat = leaves(id_of(number));
    if (clients[number].is_static) {
      beat.instance = "i" + id_of(number);
      beat.epoch = any(2) == 0 ? -1 : -2;
    }
    rig.send(beat);
    clients[number].epoch = 0;
    clients[number].tasks.clear();
  }
  void end_runs(bool may_fail) {
    while (!rig.runs.empty()) {
      const Answers answers = may_fail && any(5) == 0 ? rig.fail() : rig.finish();
      for (const Answer& answer : answers) {
        if (answer.error == 0) learn(answer);
      }
    }
  }
  void end_calls(bool may_fail) {
    while (!rig.calls.empty()) may_fail&& any(3) == 0 ? rig.fail_topics(38) : rig.create_topics();
    if (!may_fail) rig.list_offsets({{"log", {0, 0}}, {"log2", {0, 0}}});
  }
  void step() {
    const int who = static_cast<int>(any(clients_count));
    switch (any(14)) {
      case 0: leave(who); break;
      case 1: rig.pass(any(2000)); break;
      case 2: rig.topic("a", 2 + any(3)); break;
      case 3: any(4) == 0 ? rig.remove_topic("b") : rig.topic("b", 2); break;
      case 4: clients[who].process = "p" + std::to_string(any(3)); break;
      case 5: end_calls(true); break;
      case 6:
        if (any(6) == 0) reload();
        break;
      case 8:
        if (any(4) == 0 && is_known_) {
          ++epoch_;
          is_known_ = false;
        }
        if (!clients[who].is_static) clients[who].epoch = 0;
        send(who, false);
        break;
      case 7:
        if (clients[who].epoch == 0) clients[who].is_static = any(3) == 0;
        break;
      default: send(who, any(6) == 0);
    }
    if (any(3) != 0) end_runs(true);
  }
  void reload() {
    rig.runs.clear();
    rig.calls.clear();
    rig.parked.clear();
    rig.reload();
  }
  Described describe() {
    Describe request;
    request.group_ids = {"g"};
    return rig.answer_to<Described>(rig.spec_of_request(request, 1, "g"));
  }
  // How many tasks run; a task that runs twice is a failure.
  std::size_t check_tasks() {
    const Described response = describe();
    std::set<std::pair<std::string, std::int32_t>> running;
    for (const auto& member : response.groups[0].members) {
      for (const auto& of : member.assignment.active_tasks) {
        for (const std::int32_t partition : of.partitions) {
          EXPECT_TRUE(running.emplace(of.subtopology_id, partition).second)
              << of.subtopology_id << "_" << partition << " runs twice";
        }
      }
    }
    return running.size();
  }
  // Longer than a session: static members that do not come back go.
  void settle() {
    rig.topic("a", 3);
    rig.topic("b", 2);
    rig.topic("log", 2);
    rig.topic("log2", 3);
    for (auto& [number, client] : clients) client.epoch = 0;  // all are of one version
    for (int round = 0; round < 60; ++round) {
      for (int number = 0; number < clients_count; ++number) {
        send(number, false);
        end_runs(false);
        end_calls(false);
      }
      rig.pass(1300);
    }
  }

  std::int32_t epoch_ = 0;  // of the newest topology
  bool is_known_ = false;   // to the group
  std::mt19937 random;
  std::map<int, Client> clients;
  StreamsRig rig{GetParam()};
};
BOTH_DOORS(StreamsGroupWalk);

TEST_P(StreamsGroupWalk, NoTaskRunsTwiceAndInTheEndAllRun) {
  for (std::uint32_t seed = 1; seed <= 60 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    start(seed);
    for (int i = 0; i < 150 && !HasFailure(); ++i) {
      step();
      check_tasks();
    }
    settle();
    EXPECT_EQ(rig.state(), "Stable");
    EXPECT_EQ(check_tasks(), tasks_of_topology());
    rig.reload();
  }
}

}  // namespace
}  // namespace muster::streams
