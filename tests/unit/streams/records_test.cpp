// Records: Kafka's order and bytes, replay in any order, tombstones, what is refused.
#include <gmock/gmock.h>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/records/streams_group_current_member_assignment_key.hpp>
#include <muster/protocol/records/streams_group_current_member_assignment_value.hpp>
#include <muster/protocol/records/streams_group_member_metadata_key.hpp>
#include <muster/protocol/records/streams_group_metadata_key.hpp>
#include <muster/protocol/records/streams_group_metadata_value.hpp>
#include <muster/protocol/records/streams_group_target_assignment_member_key.hpp>
#include <muster/protocol/records/streams_group_target_assignment_metadata_key.hpp>
#include <muster/protocol/records/streams_group_target_assignment_metadata_value.hpp>
#include <muster/protocol/records/streams_group_topology_key.hpp>

#include <algorithm>

#include "kept_records.hpp"
#include "notation.hpp"
#include "shapes.hpp"

namespace muster::streams {
namespace {

using protocol::Buffer;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;

using CurrentKey = protocol::StreamsGroupCurrentMemberAssignmentKey;
using CurrentValue = protocol::StreamsGroupCurrentMemberAssignmentValue;
using GroupKey = protocol::StreamsGroupMetadataKey;
using GroupValue = protocol::StreamsGroupMetadataValue;
using MemberKey = protocol::StreamsGroupMemberMetadataKey;
using TargetKey = protocol::StreamsGroupTargetAssignmentMemberKey;
using TargetMetadataKey = protocol::StreamsGroupTargetAssignmentMetadataKey;
using TopologyKey = protocol::StreamsGroupTopologyKey;

MemberMetadata metadata_of(std::string process) {
  MemberMetadata metadata;
  metadata.instance_id = "i-" + process;
  metadata.rack_id = "rack";
  metadata.client_id = "app-StreamThread-1-consumer";
  metadata.client_host = "/127.0.0.1";
  metadata.rebalance_timeout_ms = 300000;
  metadata.topology_epoch = 4;
  metadata.process_id = std::move(process);
  metadata.user_endpoint = UserEndpoint{"localhost", 65535};
  metadata.client_tags = {{"cluster", "k"}, {"zone", "z"}};
  return metadata;
}

class StreamsGroupRecords : public ::testing::Test {
 protected:
  // Two members of which one revokes, in a group with everything that a group may have.
  RecordBatch everything() const {
    RecordBatch batch("g");
    batch.member_metadata("m1", metadata_of("p1"));
    batch.member_metadata("m2", metadata_of("p2"));
    batch.topology({4,
                    {Shape("1").reads({"a"}).keeps({"c", 0, 1, {{"k", "v"}}}).joins({0}, {}),
                     Shape("0").reads({"b"}).writes("r").reads_repartition("r")}});
    batch.group_metadata({7, 99, 4, {{"num.standby.replicas", "1"}}, 4, 3});
    batch.target("m1", tasks("A0:0 S1:0"));
    batch.target("m2", tasks("A0:1 W1:1"));
    batch.target_metadata(7, 1234);
    batch.current("m1", {6, 5, MemberState::unrevoked_tasks, held("A0:0@3 S1:0 W1:1"),
                         held("A0:1@4 S0:2 W0:3")});
    batch.current("m2", {7, 6, MemberState::unreleased_tasks, held(""), held("")});
    return batch;
  }
  const Group& group() const { return *records.state.find("g"); }
  muster_code refusal_of(const Buffer& key, const std::optional<Buffer>& value) {
    try {
      records.apply(key, value);
    } catch (const sdk::Failure& failure) {
      return failure.code();
    }
    return MUSTER_OK;
  }
  template <class Key>
  void remove(const Key& key) {
    records.apply(protocol::encode_key(key), std::nullopt);
  }

  KeptRecords records;
};

TEST_F(StreamsGroupRecords, ReplayYieldsWhatWasWritten) {
  records.apply(everything());
  EXPECT_THAT(records.owned, ElementsAre("g"));
  EXPECT_EQ(group().find_member("m1")->metadata, metadata_of("p1"));
  EXPECT_EQ(to_text(group().find_member("m1")->current),
            "6<-5 UNREVOKED [A0:0@3 S1:0 W1:1] revokes [A0:1@4 S0:2 W0:3]");
  EXPECT_EQ(to_text(group().find_member("m2")->current), "7<-6 UNRELEASED []");
  EXPECT_EQ(to_text(group().target_of("m2")), "A0:1 W1:1");
  EXPECT_EQ(group().metadata, (GroupMetadata{7, 99, 4, {{"num.standby.replicas", "1"}}, 4, 3}));
  EXPECT_EQ(group().assignment_epoch, 7);
  EXPECT_EQ(group().assignment_timestamp_ms, 1234);
  ASSERT_NE(group().topology, nullptr);
  EXPECT_EQ(group().topology->epoch, 4);
  EXPECT_EQ(group().topology->subtopologies.front().id, "1");
  EXPECT_EQ(*group().static_member("i-p2"), "m2");
}

TEST_F(StreamsGroupRecords, LiveRecordsLoadInAnyOrder) {
  records.apply(everything());
  const auto written = records.written("g");
  std::vector<std::pair<Buffer, Buffer>> all(records.kept.begin(), records.kept.end());
  ASSERT_EQ(all.size(), 9U);
  for (int turn = 0; turn < 18; ++turn) {
    std::ranges::rotate(all, all.begin() + 1);
    if (turn == 9) std::ranges::reverse(all);
    KeptRecords loaded;
    for (const auto& [key, value] : all) loaded.apply(key, value);
    EXPECT_EQ(loaded.written("g"), written);
    EXPECT_TRUE(loaded.state.find("g")->owners().runs(task("0:1"), "p1"));
    EXPECT_TRUE(loaded.state.find("g")->owners().warms_up(task("0:3"), "p1"));
    EXPECT_EQ(*loaded.state.find("g")->static_member("i-p1"), "m1");
  }
}

TEST_F(StreamsGroupRecords, AWholeGroupIsWrittenInTheOrderOfAHeartbeat) {
  records.apply(everything());
  RecordBatch batch("g");
  batch.whole_group(group());
  std::vector<int> types;
  for (const auto& entry : batch.entries()) types.push_back(*protocol::record_type(entry.key));
  EXPECT_THAT(types, ElementsAre(19, 19, 23, 17, 21, 21, 20, 22, 22));
}

TEST_F(StreamsGroupRecords, ActiveTasksCarryTheirEpochsAndOthersCarryNone) {
  RecordBatch batch("g");
  batch.current("m1", {6, 5, MemberState::stable, held("A1:0@5 A0:2@3 A0:1@4 S0:0"), {}});
  const Buffer bytes = *batch.entries().front().value;
  const auto value = protocol::decode_value<CurrentValue>(bytes);
  ASSERT_TRUE(value);
  EXPECT_EQ(value->state, 1);
  ASSERT_EQ(value->active_tasks.size(), 2U);
  EXPECT_EQ(value->active_tasks[0].subtopology_id, "0");
  EXPECT_THAT(value->active_tasks[0].partitions, ElementsAre(1, 2));
  EXPECT_THAT(*value->active_tasks[0].assignment_epochs, ElementsAre(4, 3));
  ASSERT_EQ(value->standby_tasks.size(), 1U);
  EXPECT_EQ(value->standby_tasks[0].assignment_epochs, std::nullopt);
  EXPECT_THAT(value->warmup_tasks, IsEmpty());
}

TEST_F(StreamsGroupRecords, AnAssignmentConfigListIsWrittenEvenIfItIsEmpty) {
  RecordBatch batch("g");
  batch.group_metadata({});
  const Buffer bytes = *batch.entries().front().value;
  const auto value = protocol::decode_value<GroupValue>(bytes);
  ASSERT_TRUE(value);
  ASSERT_TRUE(value->last_assignment_configs);
  EXPECT_THAT(*value->last_assignment_configs, IsEmpty());
}

TEST_F(StreamsGroupRecords, OfAnOlderKafkaHaveTheDefaultsOfWhatTheyLack) {
  CurrentValue current;
  current.member_epoch = 5;
  current.state = 1;
  current.active_tasks.push_back({"0", {0, 1}, std::nullopt});
  current.active_tasks.push_back({"1", {0, 1}, std::vector<std::int32_t>{3}});
  records.apply(protocol::encode_key(CurrentKey{"g", "m1"}), protocol::encode_value(current));
  EXPECT_EQ(to_text(group().find_member("m1")->current.assigned), "A0:0@5 A0:1@5 A1:0@5 A1:1@5");
  GroupValue value;
  value.epoch = 3;
  value.last_assignment_configs.reset();
  records.apply(protocol::encode_key(GroupKey{"g"}), protocol::encode_value(value));
  EXPECT_EQ(group().metadata, (GroupMetadata{3, 0, -1, {}, -1, -1}));
  protocol::StreamsGroupTargetAssignmentMetadataValue target;
  target.assignment_epoch = 3;
  records.apply(protocol::encode_key(TargetMetadataKey{"g"}), protocol::encode_value(target));
  EXPECT_EQ(group().assignment_timestamp_ms, 0);
}

TEST_F(StreamsGroupRecords, AStateOfANewerVersionIsUnknown) {
  CurrentValue value;
  for (const std::int8_t state : {std::int8_t{0}, std::int8_t{4}, std::int8_t{-1}}) {
    value.state = state;
    records.apply(protocol::encode_key(CurrentKey{"g", "m1"}), protocol::encode_value(value));
    EXPECT_EQ(group().find_member("m1")->current.state, MemberState::unknown);
  }
}

TEST_F(StreamsGroupRecords, ThePartitionMetadataOfAnOlderKafkaAreIgnored) {
  const Buffer key{0, 18, 0, 1, 'g'};
  records.apply(key, Buffer{0, 0});
  records.apply(key, std::nullopt);
  EXPECT_THAT(records.state.groups(), IsEmpty());
  EXPECT_THAT(records.owned, IsEmpty());
}

TEST_F(StreamsGroupRecords, OfUnknownTypesAndVersionsAreCorrupt) {
  EXPECT_EQ(refusal_of(Buffer{0, 24, 0, 1, 'g'}, Buffer{0, 0}), MUSTER_CORRUPT);
  EXPECT_EQ(refusal_of(Buffer{0}, std::nullopt), MUSTER_CORRUPT);
  EXPECT_EQ(refusal_of(protocol::encode_key(GroupKey{"g"}), Buffer{0, 1}), MUSTER_CORRUPT);
  EXPECT_EQ(refusal_of(protocol::encode_key(GroupKey{"g"}), Buffer{0, 0}), MUSTER_CORRUPT);
  EXPECT_EQ(refusal_of(protocol::encode_key(GroupKey{"g"}), Buffer{}), MUSTER_CORRUPT);
  EXPECT_EQ(refusal_of(Buffer{0, 17, 0, 9}, std::nullopt), MUSTER_CORRUPT);
}

TEST_F(StreamsGroupRecords, AGroupOfAnotherOwnerIsNotTaken) {
  records.foreign = "g";
  EXPECT_EQ(refusal_of(protocol::encode_key(GroupKey{"g"}), protocol::encode_value(GroupValue{})),
            MUSTER_INVALID_ARGUMENT);
}

TEST_F(StreamsGroupRecords, TombstonesOfWhatIsNotThereAreIgnoredInAnyOrder) {
  const auto all_of = [this](std::string_view id) {
    remove(GroupKey{id});
    remove(MemberKey{id, "m9"});
    remove(TargetMetadataKey{id});
    remove(TargetKey{id, "m9"});
    remove(CurrentKey{id, "m9"});
    remove(TopologyKey{id});
  };
  all_of("nobody");
  EXPECT_THAT(records.state.groups(), IsEmpty());
  EXPECT_THAT(records.owned, IsEmpty());
  records.apply(everything());
  const auto before = records.written("g");
  remove(MemberKey{"g", "m9"});
  remove(TargetKey{"g", "m9"});
  remove(CurrentKey{"g", "m9"});
  EXPECT_EQ(records.written("g"), before);
}

TEST_F(StreamsGroupRecords, AMemberGoesByThreeTombstones) {
  records.apply(everything());
  RecordBatch batch("g");
  batch.remove_member("m1");
  std::vector<int> types;
  for (const auto& entry : batch.entries()) types.push_back(*protocol::record_type(entry.key));
  EXPECT_THAT(types, ElementsAre(22, 21, 19));
  records.apply(batch);
  EXPECT_EQ(group().find_member("m1"), nullptr);
  EXPECT_EQ(group().static_member("i-p1"), nullptr);
  EXPECT_FALSE(group().targets().contains("m1"));
  EXPECT_EQ(group().owners().runs(task("0:0")), nullptr);
}

TEST_F(StreamsGroupRecords, AMemberThatStillHasAnAssignmentCannotGo) {
  records.apply(everything());
  const Buffer key = protocol::encode_key(MemberKey{"g", "m1"});
  EXPECT_EQ(refusal_of(key, std::nullopt), MUSTER_CORRUPT);
  remove(CurrentKey{"g", "m1"});
  EXPECT_EQ(group().find_member("m1")->current.epoch, -1);
  EXPECT_EQ(refusal_of(key, std::nullopt), MUSTER_CORRUPT);
  remove(TargetKey{"g", "m1"});
  EXPECT_EQ(refusal_of(key, std::nullopt), MUSTER_OK);
}

TEST_F(StreamsGroupRecords, AWholeGroupGoesInKafkasOrder) {
  records.apply(everything());
  RecordBatch batch("g");
  batch.remove_whole_group(group());
  std::vector<int> types;
  for (const auto& entry : batch.entries()) types.push_back(*protocol::record_type(entry.key));
  EXPECT_THAT(types, ElementsAre(22, 22, 21, 21, 20, 19, 19, 17, 23));
  records.apply(batch);
  EXPECT_EQ(records.state.find("g"), nullptr);
  EXPECT_THAT(records.owned, IsEmpty());
  EXPECT_THAT(records.kept, IsEmpty());
  EXPECT_EQ(records.state.groups_by_topic().find("a"), nullptr);
}

TEST_F(StreamsGroupRecords, AGroupWithMembersOrAnAssignmentCannotGo) {
  records.apply(everything());
  const Buffer key = protocol::encode_key(GroupKey{"g"});
  EXPECT_EQ(refusal_of(key, std::nullopt), MUSTER_CORRUPT);
  EXPECT_EQ(refusal_of(protocol::encode_key(TargetMetadataKey{"g"}), std::nullopt), MUSTER_CORRUPT);
  RecordBatch batch("g");
  batch.remove_member("m1");
  batch.remove_member("m2");
  records.apply(batch);
  EXPECT_EQ(refusal_of(key, std::nullopt), MUSTER_CORRUPT);
  remove(TargetMetadataKey{"g"});
  EXPECT_EQ(refusal_of(key, std::nullopt), MUSTER_OK);
}

TEST_F(StreamsGroupRecords, GroupsAreFoundByTheTopicsTheirTopologyRequires) {
  records.apply(everything());
  RecordBatch other("h");
  other.topology({0, {Shape("0").reads({"a"})}});
  records.apply(other);
  EXPECT_THAT(*records.state.groups_by_topic().find("a"), ElementsAre("g", "h"));
  EXPECT_THAT(*records.state.groups_by_topic().find("c"), ElementsAre("g"));
  EXPECT_THAT(*records.state.groups_by_topic().find("r"), ElementsAre("g"));
  EXPECT_EQ(records.state.groups_by_topic().find("z"), nullptr);
  RecordBatch next("g");
  next.topology({5, {Shape("0").reads({"z"})}});
  records.apply(next);
  EXPECT_THAT(*records.state.groups_by_topic().find("a"), ElementsAre("h"));
  EXPECT_EQ(records.state.groups_by_topic().find("c"), nullptr);
  EXPECT_THAT(*records.state.groups_by_topic().find("z"), ElementsAre("g"));
}

TEST_F(StreamsGroupRecords, AnInstanceThatChangesOwnersIsFoundAtTheNewOne) {
  RecordBatch batch("g");
  batch.member_metadata("old", metadata_of("p"));
  batch.remove_member("old");
  batch.member_metadata("new", metadata_of("p"));
  records.apply(batch);
  EXPECT_EQ(*group().static_member("i-p"), "new");
}

class StreamsGroupState : public StreamsGroupRecords {};

TEST_F(StreamsGroupState, FollowsMembersTopologyEpochsAndReconciliation) {
  RecordBatch start("g");
  start.group_metadata({2, 0, -1, {}, -1, -1});
  records.apply(start);
  EXPECT_EQ(state_of(group()), GroupState::empty);
  RecordBatch joined("g");
  joined.member_metadata("m1", metadata_of("p1"));
  records.apply(joined);
  EXPECT_EQ(state_of(group()), GroupState::not_ready);
  RecordBatch with_topology("g");
  with_topology.topology({4, {}});
  records.apply(with_topology);
  EXPECT_EQ(state_of(group()), GroupState::not_ready);
  RecordBatch validated("g");
  validated.group_metadata({3, 0, 4, {}, -1, -1});
  records.apply(validated);
  EXPECT_EQ(state_of(group()), GroupState::assigning);
  RecordBatch assigned("g");
  assigned.target_metadata(3, 1);
  records.apply(assigned);
  EXPECT_EQ(state_of(group()), GroupState::reconciling);
  RecordBatch reconciled("g");
  reconciled.current("m1", {3, 0, MemberState::stable, {}, {}});
  records.apply(reconciled);
  EXPECT_EQ(state_of(group()), GroupState::stable);
  RecordBatch waiting("g");
  waiting.current("m1", {3, 3, MemberState::unreleased_tasks, {}, {}});
  records.apply(waiting);
  EXPECT_EQ(state_of(group()), GroupState::reconciling);
}

TEST_F(StreamsGroupState, WithATopologyOfEpochZeroIsNotReadyBeforeItIsValidated) {
  RecordBatch batch("g");
  batch.member_metadata("m1", metadata_of("p1"));
  batch.topology({0, {}});
  records.apply(batch);
  EXPECT_EQ(state_of(group()), GroupState::not_ready);
}

TEST_F(StreamsGroupState, IsCalledAsInKafka) {
  EXPECT_EQ(to_text(GroupState::not_ready), "NotReady");
  EXPECT_EQ(to_text(GroupState::stable), "Stable");
}

}  // namespace
}  // namespace muster::streams
