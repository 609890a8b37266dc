// Changing the assignor of a running group. The group "g" has members "a" and "b" and reads four
// partitions.
#include "served.hpp"
#include "support/eventually.hpp"
#include "support/paths.hpp"
#include "topics.hpp"

#include <muster/protocol/messages/consumer_group_describe_request.hpp>
#include <muster/protocol/messages/consumer_group_describe_response.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/describe_assignor_request.hpp>
#include <muster/protocol/messages/describe_assignor_response.hpp>
#include <muster/protocol/messages/incremental_alter_configs_request.hpp>
#include <muster/protocol/messages/incremental_alter_configs_response.hpp>
#include <muster/protocol/messages/rebalance_group_request.hpp>
#include <muster/protocol/messages/rebalance_group_response.hpp>
#include <muster/protocol/messages/share_group_describe_request.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <muster/protocol/messages/share_group_heartbeat_request.hpp>
#include <muster/protocol/messages/share_group_heartbeat_response.hpp>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_request.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>

#include <gmock/gmock.h>

#include <csignal>
#include <cstdlib>
#include <fstream>
#include <functional>

namespace muster::sockets {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

struct Member {
  std::string id;
  std::string client_id = id;
  std::optional<std::string> assignor = {};
  std::int32_t epoch = 0;
  std::vector<std::int32_t> owned = {};
};

class Swapping : public ::testing::TestWithParam<std::string> {
 protected:
  void TearDown() override { script("a"); }  // ends a hanging run

  void start(const std::string& assignors) {
    host.reset();
    write_config(assignors);
    const std::string prefix = "group." + type;
    host.emplace(std::vector<std::string>{"offsets.topic.num.partitions=1",
                                          "host.data_dir=" + path("data"), "assignor.wait.ms=20000",
                                          "group.streams.initial.rebalance.delay.ms=0",
                                          prefix + ".assignment.interval.ms=0",
                                          prefix + ".assignor.period.ms=0"},
                 path("muster.toml"));
    client.emplace(host->port());
    if (a.epoch == 0) topic = create_topic(*client, "t", 4);
    find_loaded_coordinator(*client, "g");
  }
  void start_balanced() {
    script("a");
    start(built_in + ",scripted");
    settle(2, 2);
  }
  void reload(const std::string& assignors) {
    write_config(assignors);
    ASSERT_EQ(::kill(host->pid(), SIGHUP), 0);
  }
  void script(const std::string& word) const {
    std::ofstream(path("next")) << word;
    std::filesystem::rename(path("next"), path("script"));
  }
  void configure(const std::string& name, const std::string& value) {
    protocol::IncrementalAlterConfigsRequest alter;
    alter.resources.push_back({32, "g", {{name, 0, value}}});
    const auto altered = client->ask<protocol::IncrementalAlterConfigsResponse>(alter, 1);
    EXPECT_EQ(altered.message.responses.at(0).error_code, 0) << name;
  }

  void wait_until(const std::function<bool()>& holds) {
    ASSERT_TRUE(testing::eventually([&] { return HasFailure() || holds(); })) << host->log();
  }
  void wait_for_log(const std::string& text) {
    wait_until([&] { return host->log().contains(text); });
  }
  // Sends heartbeats until the members are at the group's epoch and own so many partitions.
  void settle(std::size_t of_a, std::size_t of_b) {
    wait_until([&] {
      heartbeat(a);
      heartbeat(b);
      return a.owned.size() == of_a && b.owned.size() == of_b && a.epoch == b.epoch &&
             a.epoch == describe().epoch;
    });
  }
  double metric(const std::string& name) {
    return host->metric("muster_assignor_" + name + "_total{assignor=\"scripted\",type=\"" + type +
                        "\"}");
  }

  struct Described {
    std::string assignor;
    std::int32_t epoch;
  };
  Described describe() {
    if (type == "share") {
      return describe<protocol::ShareGroupDescribeRequest, protocol::ShareGroupDescribeResponse>();
    }
    if (type == "streams") {
      return describe<protocol::StreamsGroupDescribeRequest,
                      protocol::StreamsGroupDescribeResponse>();
    }
    return describe<protocol::ConsumerGroupDescribeRequest,
                    protocol::ConsumerGroupDescribeResponse>();
  }
  auto status() {
    return client->ask<protocol::DescribeAssignorResponse>(protocol::DescribeAssignorRequest{"g"},
                                                           0);
  }
  auto rebalance(std::string_view assignor, bool dry_run, std::string_view group = "g") {
    return client->ask<protocol::RebalanceGroupResponse>(
        protocol::RebalanceGroupRequest{group, assignor, dry_run}, 0);
  }

  void heartbeat(Member& member) {
    const auto own = [&](const auto& lists) {
      member.owned = lists.empty() ? std::vector<std::int32_t>() : lists[0].partitions;
    };
    if (type == "streams") {
      protocol::StreamsGroupHeartbeatRequest beat;
      beat.rebalance_timeout_ms = 60'000;
      beat.process_id = member.id;
      beat.active_tasks = beat.standby_tasks = beat.warmup_tasks.emplace();
      if (!member.owned.empty()) beat.active_tasks->push_back({"0", member.owned});
      if (member.epoch == 0) {
        auto& subtopology = beat.topology.emplace().subtopologies.emplace_back();
        subtopology.subtopology_id = "0";
        subtopology.source_topics = {"t"};
      }
      const auto got = send<protocol::StreamsGroupHeartbeatResponse>(member, beat);
      if (got.message.active_tasks) own(*got.message.active_tasks);
    } else if (type == "share") {
      protocol::ShareGroupHeartbeatRequest beat;
      if (member.epoch == 0) beat.subscribed_topic_names.emplace(1, "t");
      const auto got = send<protocol::ShareGroupHeartbeatResponse>(member, beat);
      if (got.message.assignment) own(got.message.assignment->topic_partitions);
    } else {
      protocol::ConsumerGroupHeartbeatRequest beat;
      beat.rebalance_timeout_ms = 60'000;
      beat.server_assignor = member.assignor;
      if (member.epoch == 0) beat.subscribed_topic_names.emplace(1, "t");
      beat.topic_partitions.emplace();
      if (!member.owned.empty()) beat.topic_partitions->push_back({topic, member.owned});
      const auto got = send<protocol::ConsumerGroupHeartbeatResponse>(member, beat);
      if (got.message.assignment) own(got.message.assignment->topic_partitions);
    }
    if (type == "share") return;
    for (const std::int32_t one : a.owned) EXPECT_THAT(b.owned, Not(::testing::Contains(one)));
  }

  [[nodiscard]] std::string path(const char* name) const { return folder.path() / name; }

  const std::string type = GetParam();
  const std::string built_in = type == "consumer" ? "uniform"
                               : type == "share"  ? "simple"
                                                  : "sticky";
  ScratchFolder folder;
  std::optional<Served> host;
  std::optional<Client> client;
  protocol::Uuid topic;
  Member a{"a"};
  Member b{"b"};

 private:
  // The plugin is loaded only if the list names it. Its deadline is longer than the test's.
  void write_config(const std::string& assignors) const {
    std::ifstream in(testing::source_path("config/embedded.toml"));
    std::ofstream out(path("muster.toml"));
    for (std::string line; std::getline(in, line);) {
      if (line.starts_with("group.consumer.assignors")) {
        line = "group." + type + ".assignors = [\"";
        for (const char c : assignors) line += c == ',' ? "\", \"" : std::string(1, c);
        line += "\"]";
        if (assignors.contains("scripted")) line += "\nscripted.file = \"" + path("script") + '"';
      }
      out << line << '\n';
    }
    if (!assignors.contains("scripted")) return;
    out << "[[plugin]]\nname = \"mine\"\ndeadline_ms = 50000\npath = \""
        << testing::build_path("tests/system/faults/swapping/scripted_assignor.so") << "\"\n";
  }
  template <class Request, class Response>
  Described describe() {
    Request asked;
    asked.group_ids = {"g"};
    const auto got = client->ask<Response>(asked, Request::max_version);
    const std::optional<std::string_view> name = got.message.groups.at(0).assignor_name;
    return {std::string(name.value_or("")), got.message.groups.at(0).group_epoch};
  }
  template <class Response, class Request>
  Answered<Response> send(Member& member, Request& beat) {
    beat.group_id = "g";
    beat.member_id = member.id;
    beat.member_epoch = member.epoch;
    Buffer body;
    protocol::encode(beat, 1, body);
    client->send(request_of({Request::api_key, 1, 7, true, member.client_id}, body));
    auto got = client->receive_as<Response>(1, 7);
    EXPECT_EQ(got.message.error_code, 0);
    member.epoch = got.message.member_epoch;
    return got;
  }
};

TEST_P(Swapping, AGroupConfigOrAnOptionReassignsWithoutAHeartbeat) {
  start_balanced();
  wait_for_log("rebalanced group=g epoch=2 cause=join member=a assignor=" + built_in);
  configure(type + ".assignment.interval.ms", "15000");
  configure(type + ".assignor.name", "scripted");
  wait_for_log("cause=assignor-change member=- assignor=scripted moves=2 ms=");
  EXPECT_EQ(describe().assignor, "scripted");
  EXPECT_EQ(describe().epoch, a.epoch + 1);
  settle(4, 0);
  configure("scripted.owner", "b");
  settle(0, 4);
  EXPECT_EQ(metric("moves"), 6);
  EXPECT_EQ(status().message.plugin_version, "1.2.3");
  EXPECT_THAT(status().message.options, HasSubstr("scripted.owner=b"));
}

TEST_P(Swapping, ARestartOrReloadReassignsOnlyIfTheAssignorChanged) {
  start_balanced();
  const std::int32_t epoch = a.epoch;
  start("scripted");
  settle(4, 0);
  script("b");
  start("scripted");
  EXPECT_EQ(rebalance("", true).message.move_count, 4);
  EXPECT_EQ(describe().epoch, epoch + 1);
  reload(built_in);
  settle(2, 2);
  EXPECT_EQ(a.epoch, epoch + 2);
  EXPECT_EQ(describe().assignor, built_in);
}

TEST_P(Swapping, TheFallbackServesTheGroupUntilTheAssignorWorks) {
  script("fail");
  start("scripted");
  heartbeat(a);
  EXPECT_EQ(a.epoch, 2) << "the parked heartbeat waits for the fallback";
  settle(2, 2);
  EXPECT_EQ(describe().assignor, built_in);
  EXPECT_EQ(status().message.wanted, "scripted");
  EXPECT_THAT(status().message.fault, HasSubstr("told to fail"));
  EXPECT_THAT(rebalance("", false).message.error_message, HasSubstr("told to fail"));
  script("b");
  wait_for_log("cause=recovery");
  settle(0, 4);
  EXPECT_EQ(status().message.fault, "");
  EXPECT_EQ(metric("fallbacks"), 1);
}

TEST_P(Swapping, ASwapDoesNotWaitForAHangingAssignor) {
  start_balanced();
  script("hang");
  configure(type + ".assignor.name", "scripted");
  wait_until([&] { return std::filesystem::exists(path("script.hanging")); });
  EXPECT_EQ(describe().assignor, built_in);
  configure("scripted.owner", "b");
  settle(0, 4);
}

TEST_P(Swapping, APeriodicRunBumpsTheEpochOnlyIfItMovesSomething) {
  script("a");
  start("scripted");
  settle(4, 0);
  const double runs = metric("runs");
  configure(type + ".assignor.period.ms", "10");
  wait_until([&] { return metric("runs") >= runs + 3; });
  EXPECT_EQ(describe().epoch, a.epoch);
  EXPECT_THAT(host->log(), Not(HasSubstr("cause=load")));
  script("b");
  wait_for_log("cause=load");
  settle(0, 4);
}

TEST_P(Swapping, ANewClientIdReachesTheAssignor) {
  script("a");
  start("scripted");
  settle(4, 0);
  script("renamed");
  b.client_id = "renamed";
  settle(0, 4);
  wait_for_log("cause=member-change member=b");
}

TEST_P(Swapping, ADryRunAndAShadowChangeNothingButARebalanceDoes) {
  start_balanced();
  const auto preview = rebalance("scripted", true);
  ASSERT_EQ(preview.message.moves.size(), 2U);
  const auto& move = preview.message.moves[0];
  EXPECT_EQ(move.topic, type == "streams" ? "0" : "t");
  EXPECT_EQ(std::tuple(move.partition, move.from, move.to), std::tuple(b.owned.at(0), 1, 0));
  const auto& member = preview.message.members.at(0);
  EXPECT_EQ(std::tuple(member.client_id, member.before, member.after), std::tuple("a", 2, 4));
  EXPECT_THAT(rebalance("scripted", false).message.error_message, HasSubstr(".assignor.name"));
  EXPECT_THAT(rebalance("typo", true).message.error_message, HasSubstr("No assignor 'typo'"));
  EXPECT_EQ(rebalance("", true, "h").message.error_message, "Group h not found.");
  configure(type + ".assignor.shadow", "scripted");
  wait_for_log("by 'scripted' (shadow): moves 2");
  EXPECT_EQ(describe().epoch, a.epoch);
  EXPECT_EQ(rebalance("", false).message.epoch, a.epoch + 1);
  wait_for_log("cause=operator");
}

INSTANTIATE_TEST_SUITE_P(AllTypes, Swapping, ::testing::Values("consumer", "share", "streams"));

class SwappingPartitions : public Swapping {};

TEST_P(SwappingPartitions, UnassignedPartitionsCauseNoFurtherRebalances) {
  start_balanced();
  script("nobody");
  configure(type + ".assignor.name", "scripted");
  const std::int32_t epoch = a.epoch;
  settle(0, 0);
  settle(0, 0);
  EXPECT_EQ(a.epoch, epoch + 1);
  EXPECT_EQ(rebalance("", true).message.unassigned, 4);
}

INSTANTIATE_TEST_SUITE_P(BothTypes, SwappingPartitions, ::testing::Values("consumer", "share"));

class SwappingVotes : public Swapping {};

TEST_P(SwappingVotes, TheOperatorOverridesMembersAndARetiredChoiceFencesNobody) {
  script("a");
  a.assignor = b.assignor = "scripted";
  start("uniform,scripted");
  settle(4, 0);
  configure("consumer.assignor.name", "range");
  settle(2, 2);
  configure("consumer.assignor.name", "scripted");
  settle(4, 0);
  reload("uniform");
  wait_until([&] { return host->log().contains("reload failed"); });
  const std::string forced =
      testing::program_path("muster") + " reload --force --data-dir " + path("data");
  ASSERT_EQ(std::system(forced.c_str()), 0);  // NOLINT(concurrency-mt-unsafe): one thread.
  settle(2, 2);
  EXPECT_EQ(describe().assignor, "uniform");
}

TEST_P(SwappingVotes, TheFallbackIsTheNextOfTheListAndFailedProbesChangeNothing) {
  script("fail");
  a.assignor = "scripted";
  start("uniform,scripted,range");
  settle(2, 2);
  const double runs = metric("runs");
  wait_until([&] { return metric("runs") > runs; });
  EXPECT_EQ(describe().assignor, "range");
  EXPECT_EQ(describe().epoch, a.epoch);
}

INSTANTIATE_TEST_SUITE_P(Consumer, SwappingVotes, ::testing::Values("consumer"));

}  // namespace
}  // namespace muster::sockets
