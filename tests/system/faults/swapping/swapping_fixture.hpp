// A live host with the scripted assignor, for the group type that the parameter names. The group
// "g" has members "a" and "b" and reads four partitions.
#pragma once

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
#include <fstream>
#include <functional>

namespace muster::sockets {

struct ScriptedMember {
  std::string id;
  std::string client_id = id;
  std::optional<std::string> assignor = {};
  std::optional<std::string> instance_id = {};
  std::string process_id = id;
  std::int32_t epoch = 0;
  std::vector<std::int32_t> owned = {};
  std::vector<std::int32_t> warming = {};
  std::vector<std::int32_t> stored = {};  // the tasks whose state it reports
};

class SwappingFixture : public ::testing::TestWithParam<std::string> {
 protected:
  void TearDown() override { script("a"); }  // ends a hanging run

  void start(const std::string& assignors, const std::string& setting = {}) {
    host.reset();
    write_config(assignors);
    const std::string prefix = "group." + type;
    std::vector<std::string> settings{"offsets.topic.num.partitions=1",
                                      "host.data_dir=" + path("data"),
                                      "assignor.wait.ms=20000",
                                      "group.streams.initial.rebalance.delay.ms=0",
                                      prefix + ".assignment.interval.ms=0",
                                      prefix + ".assignor.period.ms=0"};
    if (!setting.empty()) settings.push_back(setting);
    host.emplace(settings, path("muster.toml"));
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

  void heartbeat(ScriptedMember& member) {
    const auto first_of = [](const auto& lists) {
      return lists.empty() ? std::vector<std::int32_t>() : lists[0].partitions;
    };
    const auto own = [&](const auto& lists) { member.owned = first_of(lists); };
    if (type == "streams") {
      protocol::StreamsGroupHeartbeatRequest beat;
      beat.rebalance_timeout_ms = 60'000;
      beat.process_id = member.process_id;
      beat.instance_id = member.instance_id;
      beat.active_tasks = beat.standby_tasks = beat.warmup_tasks.emplace();
      if (!member.owned.empty()) beat.active_tasks->push_back({"0", member.owned});
      if (!member.warming.empty()) beat.warmup_tasks->push_back({"0", member.warming});
      if (is_stateful) beat.task_offsets = beat.task_end_offsets.emplace();
      for (const std::int32_t task : member.stored) beat.task_offsets->push_back({"0", task, 1});
      if (member.epoch == 0) {
        auto& subtopology = beat.topology.emplace().subtopologies.emplace_back();
        subtopology.subtopology_id = "0";
        subtopology.source_topics = {"t"};
        if (is_stateful) subtopology.state_changelog_topics.emplace_back().name = "log";
      }
      const auto got = send<protocol::StreamsGroupHeartbeatResponse>(member, beat);
      if (got.message.active_tasks) own(*got.message.active_tasks);
      if (got.message.warmup_tasks) member.warming = first_of(*got.message.warmup_tasks);
    } else if (type == "share") {
      protocol::ShareGroupHeartbeatRequest beat;
      if (member.epoch == 0) beat.subscribed_topic_names.emplace(1, "t");
      const auto got = send<protocol::ShareGroupHeartbeatResponse>(member, beat);
      if (got.message.assignment) own(got.message.assignment->topic_partitions);
    } else {
      protocol::ConsumerGroupHeartbeatRequest beat;
      beat.rebalance_timeout_ms = 60'000;
      beat.server_assignor = member.assignor;
      beat.instance_id = member.instance_id;
      if (member.epoch == 0) beat.subscribed_topic_names.emplace(1, "t");
      beat.topic_partitions.emplace();
      if (!member.owned.empty()) beat.topic_partitions->push_back({topic, member.owned});
      const auto got = send<protocol::ConsumerGroupHeartbeatResponse>(member, beat);
      if (got.message.assignment) own(got.message.assignment->topic_partitions);
    }
    if (type == "share") return;
    for (const std::int32_t one : a.owned)
      EXPECT_THAT(b.owned, ::testing::Not(::testing::Contains(one)));
  }

  [[nodiscard]] std::string path(const char* name) const { return folder.path() / name; }

  const std::string type = GetParam();
  const std::string built_in = type == "consumer" ? "uniform"
                               : type == "share"  ? "simple"
                                                  : "sticky";
  bool is_stateful = false;  // for streams groups
  ScratchFolder folder;
  std::optional<Served> host;
  std::optional<Client> client;
  protocol::Uuid topic;
  ScriptedMember a{"a"};
  ScriptedMember b{"b"};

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
  Answered<Response> send(ScriptedMember& member, Request& beat) {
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

}  // namespace muster::sockets
