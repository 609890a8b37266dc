// Notes, offload keys the stored provenance and join time, and member tags.
#include <common/keys.hpp>
#include <common/member_tags.hpp>
#include <common/note_codec.hpp>
#include <common/schedule.hpp>
#include <common/tagged_fields.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/records/consumer_group_member_metadata_value.hpp>
#include <muster/protocol/records/share_group_target_assignment_metadata_value.hpp>

#include <gtest/gtest.h>

#include <random>

namespace muster::groups::codecs_test {

using Value = protocol::ShareGroupTargetAssignmentMetadataValue;
using Codec = NoteCodec<std::variant<Trigger, Schedule>, 1>;

TEST(StoredProvenance, HasAFixedFormat) {
  protocol::Buffer value = protocol::encode_value(Value{7, 0});
  EXPECT_FALSE(read_provenance(value));
  append_provenance({"n", "v", 9, "o"}, value);
  EXPECT_EQ(value, (protocol::Buffer{0, 0,   0, 0, 0, 7, 1, 0xBC, 0xFF, 1, 15, 2,   'n',
                                     2, 'v', 0, 0, 0, 0, 0, 0,    0,    9, 2,  'o', 0}));
}

TEST(StoredProvenance, KeepsLongOptionsAndIsSkippedByKafkasSchema) {
  const Provenance made_by{"mine", "1.0.0", UINT64_MAX, std::string(40'000, 'x')};
  protocol::Buffer value = protocol::encode_value(Value{7, 1234});
  append_provenance(made_by, value);
  EXPECT_EQ(read_provenance(value), made_by);
  EXPECT_EQ(protocol::decode_value<Value>(value).value().assignment_timestamp, 1234);
}

TEST(StoredProvenance, KeepsTheHashOfTheTags) {
  protocol::Buffer value = protocol::encode_value(Value{7, 0});
  append_provenance({"n", "v", 9, "o", UINT64_MAX}, value);
  EXPECT_EQ(read_provenance(value).value().member_tags, UINT64_MAX);
}

TEST(StoredJoinTime, FollowsKafkasOwnTaggedFieldAndIsSkippedByItsSchema) {
  using Member = protocol::ConsumerGroupMemberMetadataValue;
  Member classic;
  classic.classic_member_metadata.emplace().session_timeout_ms = 5;
  Member plain;
  plain.classic_member_metadata.reset();
  for (const Member& member : {classic, plain, Member{}}) {
    const protocol::Buffer before = protocol::encode_value(member);
    EXPECT_EQ(read_join_time(member, before), 0);
    protocol::Buffer after = before;
    append_join_time(258, member, after);
    EXPECT_EQ(protocol::Buffer(after.end() - 12, after.end()),
              (protocol::Buffer{0xBD, 0xFF, 1, 8, 0, 0, 0, 0, 0, 0, 1, 2}));
    EXPECT_EQ(read_join_time(member, after), 258);
    EXPECT_EQ(protocol::encode_value(protocol::decode_value<Member>(after).value()), before);
  }
}

TEST(MemberTagEntries, EachKeyTakesAnExactNameOrElseItsFirstMatch) {
  const muster_str entries[] = {sdk::to_str("web-*:tier=web"), sdk::to_str("*:tier=other"),
                                sdk::to_str("web-1 : tier = canary"),
                                sdk::to_str("web-1:tier=late"), sdk::to_str("/0:0:*:zone=a:1")};
  const MemberTags tags({entries, std::size(entries)});
  EXPECT_EQ(tags.of({"web-1", "c", "/0:0:1"}), (Tags{{"tier", "canary"}, {"zone", "a:1"}}));
  EXPECT_EQ(tags.of({"", "web-2", "/10.0.0.1"}), (Tags{{"tier", "web"}}));
  EXPECT_EQ(tags.of({"", "", ""}), (Tags{{"tier", "other"}}));
}

TEST(GroupCodecs, ATargetKeepsItsAssignorsFlagAndItsRuleForPairs) {
  for (const PairRule pairs : {PairRule::none, PairRule::requested, PairRule::given}) {
    const bool leaves_unassigned = pairs != PairRule::requested;
    protocol::Buffer record = protocol::encode_value(Value{7, 1234});
    append_provenance({"mine", "1.0.0", 5, "", 0, "own", leaves_unassigned, pairs}, record);
    const Provenance read = read_provenance(record).value();
    EXPECT_EQ(read.leaves_unassigned, leaves_unassigned);
    EXPECT_EQ(read.pairs, pairs);
  }
}

TEST(GroupCodecs, MutatedBytesAreRefusedOrReadConsistently) {
  const Provenance made_by{"mine", "1.0.0", 5, "a=1"};
  protocol::Buffer record = protocol::encode_value(Value{7, 1234});
  append_provenance(made_by, record);
  Schedule schedule;
  schedule.fallback = {made_by, {{made_by, "crashed"}}, 3, 4};
  const NoteBytes note = Codec::encode("g", schedule);
  EXPECT_EQ(std::get<Schedule>(Codec::decode(note.key, *note.value).value().change), schedule);
  std::mt19937 random(1);
  const auto mutated = [&](protocol::Buffer bytes) {
    bytes[random() % bytes.size()] = static_cast<std::uint8_t>(random());
    if (random() % 4 == 0) bytes.resize(random() % bytes.size());
    return bytes;
  };
  int refused = 0;
  for (int round = 0; round < 5000; ++round) {
    if (const auto read = Codec::decode(note.key, mutated(*note.value))) {
      const NoteBytes again = Codec::encode("g", read->change);
      EXPECT_EQ(Codec::decode(again.key, *again.value).value().change, read->change);
    }
    try {
      static_cast<void>(read_provenance(mutated(record)));
    } catch (const sdk::Failure&) {
      ++refused;
    }
  }
  EXPECT_GT(refused, 1000);
}

TEST(OffloadKeys, KeepAnIdApartFromAGroupThatLooksLikeOne) {
  for (const std::uint64_t id : {std::uint64_t{0}, UINT64_MAX}) {
    const std::string text = to_text(OffloadKey{Offload::trial, "7 g", id});
    EXPECT_EQ(parse_offload_key(text).group, "7 g");
    EXPECT_EQ(parse_offload_key(text).id, id);
  }
  EXPECT_THROW(parse_offload_key("trial7"), sdk::Failure);
}

}  // namespace muster::groups::codecs_test
