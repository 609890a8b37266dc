// Classic members under a server-side assignor. Their own assignor gives the leader everything and
// the server's balances, so the sizes of the assignments tell who made them.
#include "heartbeats.hpp"
#include "served.hpp"
#include "topics.hpp"

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/alter_configs_request.hpp>
#include <muster/protocol/messages/alter_configs_response.hpp>
#include <muster/protocol/messages/consumer_protocol_assignment.hpp>
#include <muster/protocol/messages/consumer_protocol_subscription.hpp>
#include <muster/protocol/messages/create_partitions_request.hpp>
#include <muster/protocol/messages/create_partitions_response.hpp>
#include <muster/protocol/messages/describe_assignor_request.hpp>
#include <muster/protocol/messages/describe_assignor_response.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/leave_group_request.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>

#include <gmock/gmock.h>

#include <algorithm>
#include <future>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

namespace muster::sockets {
namespace {

using namespace std::chrono_literals;
using protocol::Error;
using ::testing::HasSubstr;
using Numbers = std::vector<std::int32_t>;
using Sizes = std::multiset<std::size_t>;

constexpr const char* for_all_groups = "group.consumer.assignor.classic.enable=true";

template <class Message>
Buffer embedded(const Message& message, std::int16_t version) {
  Buffer bytes{0, static_cast<std::uint8_t>(version)};
  protocol::encode(message, version, bytes);
  return bytes;
}

std::map<std::string, Numbers> topics_in(Bytes bytes) {
  std::map<std::string, Numbers> topics;
  if (bytes.empty()) return topics;
  const auto read = protocol::decode<protocol::ConsumerProtocolAssignment>(bytes.subspan(2), 0);
  for (const auto& one : read.value().assigned_partitions)
    topics.emplace(one.topic, one.partitions);
  return topics;
}

Numbers partitions_in(Bytes bytes) { return topics_in(bytes)["t"]; }

struct Kind {
  std::vector<std::string> protocols = {"range"};  // "sticky" and "stateful" assign user data
  std::string protocol_type = "consumer";
  std::int16_t version = 5;  // of JoinGroup and SyncGroup
  bool cooperative = false;
  bool overstates_version = false;  // of its subscription, as kafka-go does
  bool broadcasts = false;          // as the leader, it gives every member everything
  std::optional<std::string> instance_id = std::nullopt;
  std::vector<std::string> topics = {"t"};
};

// A member of group "g". Being fenced fails the test.
class ClassicMember {
 public:
  ClassicMember(Kind kind, std::uint16_t port) : kind_(std::move(kind)) { connect(port); }

  void connect(std::uint16_t port) { client_.emplace(port); }

  // Takes a step without waiting for other members. Returns whether the member is at rest.
  bool poll() {
    if (rebalance_.valid()) {
      if (rebalance_.wait_for(0s) != std::future_status::ready) return false;
      const auto assigned = rebalance_.get();
      must_join_ = !assigned || !std::ranges::includes(*assigned, owned);
      if (assigned) owned = *assigned;
    } else if (must_join_ || !heartbeat()) {
      if (!kind_.cooperative) owned.clear();
      rebalance_ = std::async(std::launch::async, [this] { return rebalance(); });
    } else {
      return true;
    }
    return false;
  }

  void subscribe(std::vector<std::string> topics) {
    kind_.topics = std::move(topics);
    must_join_ = true;
  }

  void leave() {
    protocol::LeaveGroupRequest request;
    request.group_id = "g";
    request.member_id = id;
    EXPECT_EQ(client_->ask<protocol::LeaveGroupResponse>(request, 0).message.error_code, 0);
  }

  std::string id;
  std::int32_t generation = -1;
  Numbers owned;
  std::map<std::string, Numbers> by_topic;  // the last assignment
  int assignments = 0;
  int assignments_by_leader = 0;

 private:
  static bool succeeded(std::int16_t error) {
    EXPECT_THAT(error, ::testing::AnyOf(0, code(Error::rebalance_in_progress),
                                        code(Error::member_id_required)));
    return error == 0;
  }

  template <class Request>
  Request identified() const {
    Request request;
    request.group_id = "g";
    request.member_id = id;
    request.group_instance_id = kind_.instance_id;
    return request;
  }

  bool heartbeat() {
    auto request = identified<protocol::HeartbeatRequest>();
    request.generation_id = generation;
    return succeeded(client_->ask<protocol::HeartbeatResponse>(request, 3).message.error_code);
  }

  std::optional<Numbers> rebalance() {
    protocol::ConsumerProtocolSubscription subscription;
    subscription.topics.assign(kind_.topics.begin(), kind_.topics.end());
    if (!owned.empty()) subscription.owned_partitions.push_back({"t", owned});
    Buffer metadata = embedded(subscription, kind_.cooperative ? 1 : 0);
    if (kind_.overstates_version) metadata[1] = 1;
    auto request = identified<protocol::JoinGroupRequest>();
    request.session_timeout_ms = request.rebalance_timeout_ms = 60000;
    request.protocol_type = kind_.protocol_type;
    for (const auto& name : kind_.protocols) request.protocols.push_back({name, metadata});
    const auto joined = client_->ask<protocol::JoinGroupResponse>(request, kind_.version);
    if (!joined.message.member_id.empty()) id = joined.message.member_id;
    if (joined.message.error_code == code(Error::coordinator_load_in_progress)) return std::nullopt;
    if (!succeeded(joined.message.error_code)) return std::nullopt;
    generation = joined.message.generation_id;
    return sync(joined.message);
  }

  std::optional<Numbers> sync(const protocol::JoinGroupResponse& joined) {
    const Buffer user_data{7};
    protocol::ConsumerProtocolAssignment assignment;
    if (joined.protocol_name == "sticky" || joined.protocol_name == "stateful")
      assignment.user_data = Bytes(user_data);
    assignment.assigned_partitions.push_back({"t", not_owned_by_others(joined)});
    const Buffer all = embedded(assignment, 0);
    auto request = identified<protocol::SyncGroupRequest>();
    request.generation_id = generation;
    request.protocol_type = kind_.protocol_type;
    request.protocol_name = joined.protocol_name;
    for (const auto& member : joined.members) {
      if (member.member_id == id || kind_.broadcasts)
        request.assignments.push_back({member.member_id, all});
    }
    const auto synced = client_->ask<protocol::SyncGroupResponse>(request, kind_.version);
    if (!succeeded(synced.message.error_code)) return std::nullopt;
    if (joined.leader == id) ++assignments_by_leader;
    ++assignments;
    by_topic = topics_in(synced.message.assignment);
    return partitions_in(synced.message.assignment);
  }

  Numbers not_owned_by_others(const protocol::JoinGroupResponse& joined) const {
    Numbers free{0, 1, 2, 3, 4, 5};
    for (const auto& member : joined.members) {
      if (!kind_.cooperative || member.member_id == id) continue;
      const auto read =
          protocol::decode<protocol::ConsumerProtocolSubscription>(member.metadata.subspan(2), 1);
      for (const auto& topic : read.value().owned_partitions) {
        for (const std::int32_t partition : topic.partitions) std::erase(free, partition);
      }
    }
    return free;
  }

  Kind kind_;
  std::optional<Client> client_;
  bool must_join_ = true;
  std::future<std::optional<Numbers>> rebalance_;
};

class ServerAssignment : public ::testing::Test {
 protected:
  // Starts the host, or restarts it on the same data.
  void start(std::vector<std::string> sets = {}) {
    const bool is_first = !host;
    sets.insert(sets.begin(),
                {"host.data_dir=" + data.path().string(), "group.initial.rebalance.delay.ms=0",
                 "group.consumer.assignment.interval.ms=50"});
    admin.reset();
    host.emplace(sets);
    admin.emplace(host->port());
    if (is_first) create_topic(*admin, "t", 6);
    find_loaded_coordinator(*admin, "g");
    for (ClassicMember& member : members) member.connect(host->port());
  }

  ClassicMember& add(const Kind& kind = {}) { return members.emplace_back(kind, host->port()); }

  void remove_last() {
    members.back().leave();
    members.pop_back();
  }

  void select(std::optional<std::string_view> assignor) { EXPECT_EQ(configure(assignor), 0); }
  std::int16_t configure(std::optional<std::string_view> assignor,
                         std::optional<std::string_view> co_partitioned = {}) {
    protocol::AlterConfigsRequest request;
    request.resources.push_back({32, "g", {}});
    auto& configs = request.resources[0].configs;
    if (assignor) configs.push_back({"consumer.assignor.name", assignor});
    if (co_partitioned) configs.push_back({"consumer.assignor.co.partitioned", co_partitioned});
    return admin->ask<protocol::AlterConfigsResponse>(request, 2)
        .message.responses.at(0)
        .error_code;
  }

  Answered<protocol::DescribeGroupsResponse> describe(std::int16_t version) {
    protocol::DescribeGroupsRequest request;
    request.groups = {"g"};
    return admin->ask<protocol::DescribeGroupsResponse>(request, version);
  }

  // Polls until the members rest with these sizes and the host has logged `logged`.
  void settle(const Sizes& wanted, std::string_view logged = {}) {
    const auto deadline = std::chrono::steady_clock::now() + patience;
    while (!HasFailure()) {
      bool rests = logged.empty() || host->log().contains(logged);
      for (ClassicMember& member : members) rests = member.poll() && rests;
      Sizes sizes;
      std::set<std::int32_t> owned;
      for (const ClassicMember& member : members) {
        sizes.insert(member.owned.size());
        for (const std::int32_t partition : member.owned) {
          ASSERT_TRUE(owned.insert(partition).second || may_overlap)
              << partition << " has two owners";
        }
      }
      if (rests && sizes == wanted && describe(0).message.groups.at(0).group_state == "Stable")
        return;
      ASSERT_TRUE(std::chrono::steady_clock::now() < deadline)
          << ::testing::PrintToString(sizes) << " instead of " << ::testing::PrintToString(wanted)
          << '\n'
          << host->log();
      std::this_thread::sleep_for(5ms);
    }
  }

  // Adds three members of the topics t and u, one by one. Returns whether each has the same
  // partitions of both.
  bool joins_topics(Kind kind) {
    create_topic(*admin, "u", 6);
    kind.topics = {"t", "u"};
    for (int i = 0; i < 3; ++i) {
      add(kind);
      settle_on(12);
    }
    return is_co_partitioned();
  }
  bool is_co_partitioned() {
    return std::ranges::all_of(members, [](ClassicMember& member) {
      return member.by_topic["t"] == member.by_topic["u"];
    });
  }
  // Polls until the members rest with equal shares of this many partitions.
  void settle_on(std::size_t partitions) {
    const auto deadline = std::chrono::steady_clock::now() + patience;
    for (bool rests = false; !rests && !HasFailure(); std::this_thread::sleep_for(5ms)) {
      ASSERT_LT(std::chrono::steady_clock::now(), deadline) << host->log();
      rests = true;
      for (ClassicMember& member : members) rests = member.poll() && rests;
      rests = rests && std::ranges::all_of(members, [&](const ClassicMember& member) {
                std::size_t count = 0;
                for (const auto& [topic, numbers] : member.by_topic) count += numbers.size();
                return count * members.size() == partitions;
              });
    }
  }
  Answered<protocol::DescribeAssignorResponse> describe_assignor() {
    return admin->ask<protocol::DescribeAssignorResponse>(protocol::DescribeAssignorRequest{"g"},
                                                          0);
  }

  void turn_on_and_off(const Kind& kind) {
    start();
    add(kind);
    add(kind);
    settle({0, 6});
    select("range");
    settle({3, 3}, "cause=assignor-change member=- assignor=range");
    add(kind);
    settle({2, 2, 2});
    remove_last();
    settle({3, 3});
    select(std::nullopt);
    settle({0, 6});
    EXPECT_THAT(host->log(), ::testing::Not(HasSubstr("assignor=uniform")));
  }

  // Both when the option is set and at the next rebalance.
  void expect_left_alone(const Kind& kind, std::string_view reason) {
    const std::size_t others = kind.broadcasts ? 6 : 0;
    may_overlap = kind.broadcasts;
    add(kind);
    add(kind);
    settle({others, 6});
    const std::int32_t generation = members.front().generation;
    select("uniform");
    settle({others, 6}, reason);
    EXPECT_EQ(members.front().generation, generation);
    add(kind);
    settle({others, others, 6});
    EXPECT_THAT(host->log(), ::testing::Not(HasSubstr("upgraded")));
  }

  ScratchFolder data;
  std::optional<Served> host;
  std::optional<Client> admin;
  std::list<ClassicMember> members;
  bool may_overlap = false;
};

TEST_F(ServerAssignment, TurnsOnAndOffUnderCooperativeMembers) {
  turn_on_and_off({.protocols = {"cooperative-sticky"}, .cooperative = true});
}

TEST_F(ServerAssignment, TurnsOnAndOffUnderEagerMembersWithStickyUserData) {
  turn_on_and_off({.protocols = {"sticky"}});
}

TEST_F(ServerAssignment, TurnsOnAndOffUnderOldClientsWithACustomAssignor) {
  turn_on_and_off({.protocols = {"custom"}, .version = 0, .overstates_version = true});
}

TEST_F(ServerAssignment, ALeaveFencesNobodyWhileTheDowngradeWaitsForARebalance) {
  start();
  select("range");
  for (int i = 0; i < 3; ++i) add();
  settle({2, 2, 2});
  select("uniform");
  const auto deadline = std::chrono::steady_clock::now() + patience;
  while (describe(0).message.groups.at(0).protocol_data != "uniform") {
    ASSERT_LT(std::chrono::steady_clock::now(), deadline);
  }
  select(std::nullopt);
  remove_last();
  settle({0, 6});
}

TEST_F(ServerAssignment, ANewOrEmptiedGroupNeverGetsTheLeadersAssignment) {
  start({for_all_groups});
  for (int round = 0; round < 2; ++round) {
    add({.protocols = {"range", "roundrobin"}});
    add({.protocols = {"roundrobin", "range"}});
    settle({3, 3});
    for (const ClassicMember& member : members) EXPECT_EQ(member.assignments_by_leader, 0);
    remove_last();
    remove_last();
    EXPECT_EQ(describe(6).message.groups.at(0).group_state, "Empty");
  }
}

TEST_F(ServerAssignment, NewPartitionsAreAssignedWithoutALeader) {
  start({for_all_groups});
  add();
  settle({6});
  protocol::CreatePartitionsRequest request;
  request.topics.push_back({"t", 8, std::nullopt});
  admin->ask<protocol::CreatePartitionsResponse>(request, 2);
  settle({8}, "cause=metadata");
}

TEST_F(ServerAssignment, RestartsFollowTheOptionsAndOtherwiseMoveNothing) {
  start();
  add();
  add();
  settle({0, 6});
  start({for_all_groups});
  settle({3, 3});
  start();
  settle({0, 6});
  select("range");
  settle({3, 3});
  const std::int32_t generation = members.front().generation;
  start();
  settle({3, 3});
  EXPECT_EQ(members.front().generation, generation);
}

TEST_F(ServerAssignment, AStaticMemberReturnsToItsPartitionsWithoutARebalance) {
  start({for_all_groups});
  add({.instance_id = "a"});
  add({.instance_id = "b"});
  settle({3, 3});
  const std::int32_t generation = members.front().generation;
  const Numbers owned = members.back().owned;
  members.pop_back();
  add({.instance_id = "b"});
  settle({3, 3});
  EXPECT_EQ(members.back().owned, owned);
  EXPECT_EQ(members.front().generation, generation);
}

TEST_F(ServerAssignment, PausesWhileAMemberNeedsItsOwnAssignor) {
  start({for_all_groups});
  add({.protocols = {"range", "roundrobin"}});
  add({.protocols = {"range", "roundrobin"}});
  settle({3, 3});
  add({.protocols = {"stateful", "roundrobin"}});
  settle({0, 0, 6}, "prefers the assignor 'stateful'");
  remove_last();
  settle({3, 3});
}

TEST_F(ServerAssignment, MembersThatPreferRangeKeepCoPartitionedTopicsTogether) {
  start({for_all_groups});
  EXPECT_TRUE(joins_topics({.protocols = {"range", "cooperative-sticky"}}));
  EXPECT_EQ(describe_assignor().message.name, "range");
  EXPECT_EQ(describe_assignor().message.warning, "");
  EXPECT_THAT(host->log(), ::testing::Not(HasSubstr("assignor=uniform")));
}

TEST_F(ServerAssignment, RangeNeedNotBeListedAndEndsWithItsLastMember) {
  start({for_all_groups, "group.consumer.assignors=uniform"});
  add({.protocols = {"roundrobin", "range"}});
  settle({6}, "assignor=uniform");
  add();
  settle({3, 3}, "assignor=range");
  remove_last();
  settle({6});
  EXPECT_EQ(describe_assignor().message.wanted, "uniform");
}

TEST_F(ServerAssignment, AnotherDefaultWinsOverRange) {
  start({for_all_groups, "group.consumer.assignors=failover,uniform,range"});
  add();
  add();
  settle({0, 6}, "assignor=failover");
}

TEST_F(ServerAssignment, ANewGroupKeepsRangeAndSaysWhyUntilItsPairsAreDecided) {
  start({for_all_groups});
  select("uniform");
  ASSERT_TRUE(joins_topics({}));
  EXPECT_EQ(describe_assignor().message.name, "range");
  EXPECT_THAT(host->log(), HasSubstr("of 6 co-partitioned pairs"));
  EXPECT_THAT(describe_assignor().message.fault, HasSubstr("of 6 co-partitioned pairs"));
  ASSERT_EQ(configure("uniform", "false"), 0);
  settle({2, 2, 2}, "cause=assignor-change member=- assignor=uniform");
  EXPECT_EQ(describe_assignor().message.fault, "");
}

// Without the config, such a group is stored as one that 0.4.0 has assigned.
TEST_F(ServerAssignment, AGroupThatSplitsPairsAlreadyKeepsItsAssignorThroughRestarts) {
  start();
  ASSERT_EQ(configure("uniform", "false"), 0);
  ASSERT_FALSE(joins_topics({}));
  select("uniform");
  start();
  settle_on(12);
  EXPECT_THAT(describe_assignor().message.warning, HasSubstr("of 6 co-partitioned pairs"));
  while (!members.empty()) remove_last();
  for (int i = 0; i < 3; ++i) {
    add({.topics = {"t", "u"}});
    settle_on(12);
  }
  EXPECT_EQ(describe_assignor().message.name, "uniform");
  EXPECT_EQ(describe_assignor().message.fault, "");
}

TEST_F(ServerAssignment, AChangedSubscriptionTakesOneRebalanceWhateverTheAssignmentInterval) {
  start({for_all_groups, "group.consumer.assignment.interval.ms=15000"});
  create_topic(*admin, "u", 6);
  ClassicMember& member = add();
  settle({6});
  member.subscribe({"t", "u"});
  settle_on(12);
  EXPECT_EQ(member.assignments, 2);
}

TEST_F(ServerAssignment, ANewGroupDoesNotWaitForMoreMembers) {
  start({for_all_groups, "group.initial.rebalance.delay.ms=600000"});
  add();
  settle({6});
}

TEST_F(ServerAssignment, StockAssignorsNeedNotAgreeUntilTheServerStopsAssigning) {
  start();
  select("uniform");
  add({.protocols = {"range"}});
  add({.protocols = {"range"}});
  add({.protocols = {"cooperative-sticky"}, .cooperative = true});
  settle({2, 2, 2});
  select(std::nullopt);
  add({.protocols = {"roundrobin"}});
  settle({1, 1, 2, 2});
  remove_last();
  settle({2, 2, 2});
  remove_last();
  settle({0, 6}, "is downgraded");
}

TEST_F(ServerAssignment, LeavesOtherProtocolTypesAlone) {
  start();
  expect_left_alone({.protocol_type = "connect"}, "its protocol type is 'connect'");
}

TEST_F(ServerAssignment, LeavesAssignmentsWithUserDataAlone) {
  start();
  expect_left_alone({.protocols = {"stateful"}}, "'stateful' puts user data");
}

TEST_F(ServerAssignment, LeavesOverlappingAssignmentsAlone) {
  start();
  expect_left_alone({.broadcasts = true}, "two members have the same partition");
}

TEST_F(ServerAssignment, NeedsAMigrationPolicyThatCanUndoIt) {
  start({"group.consumer.migration.policy=upgrade"});
  expect_left_alone({}, "group.consumer.migration.policy");
}

TEST_F(ServerAssignment, DescribeGroupsShowsTheMembersAndTheAssignor) {
  start();
  select("uniform");
  add();
  add();
  settle({3, 3});
  select("range");
  settle({3, 3}, "assignor=range");
  const auto described = describe(6);
  const auto& group = described.message.groups.at(0);
  EXPECT_EQ(group.protocol_type, "consumer");
  EXPECT_EQ(group.protocol_data, "range");
  ASSERT_EQ(group.members.size(), 2U);
  for (const auto& shown : group.members) {
    const auto member = std::ranges::find(members, shown.member_id, &ClassicMember::id);
    ASSERT_NE(member, members.end());
    EXPECT_EQ(partitions_in(shown.member_assignment), member->owned);
    const auto subscription = protocol::decode<protocol::ConsumerProtocolSubscription>(
        shown.member_metadata.subspan(2), 0);
    EXPECT_THAT(subscription.value().topics, ::testing::ElementsAre("t"));
  }
}

TEST_F(ServerAssignment, DescribeGroupsDoesNotShowAGroupWithoutClassicMembers) {
  start({for_all_groups});
  ASSERT_EQ(Beating(host->port(), "g", "uniform").join().message.error_code, 0);
  EXPECT_EQ(describe(6).message.groups.at(0).error_code, code(Error::group_id_not_found));
}

}  // namespace
}  // namespace muster::sockets
