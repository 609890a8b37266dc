// Notes, offload keys and the stored provenance.
#include <common/keys.hpp>
#include <common/note_codec.hpp>
#include <common/schedule.hpp>
#include <muster/protocol/codec.hpp>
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
