// Notes of the delivery, and the keys of its timers: they read what they wrote, and refuse the
// rest.
#include <gtest/gtest.h>

#include <random>

#include "fetching/delivery_keys.hpp"
#include "fetching/delivery_notes.hpp"

namespace muster::share {
namespace notes_test {

using protocol::Buffer;
using protocol::Error;

TopicPartition at(std::int32_t partition) {
  protocol::Uuid topic;
  topic.bytes[0] = 7;
  return {topic, partition};
}

WaitingFetch some_fetch() {
  WaitingFetch fetch;
  fetch.session = {"m", 1001};
  fetch.connection = 3;
  fetch.principal = "User:bob";
  fetch.client_host = "/10.0.0.1";
  fetch.version = 2;
  fetch.session_epoch = 9;
  fetch.limits = {1'700'000'000'000, 1, 2, 3, 4, true};
  fetch.partitions = {at(1), at(0)};
  fetch.failed = {{at(2), Error::unknown_topic_id}};
  fetch.acknowledged = {{at(1), Error::invalid_record_state}, {at(0), Error::none}};
  return fetch;
}

std::vector<DeliveryChange> one_of_each() {
  static const Buffer changes{1, 2, 3};
  return {SessionOpened{{"m", 2}, 5, {at(0), at(1)}},
          SessionMoved{{"m", 2}, 2, {at(0)}, {at(1), at(2)}},
          SessionNoted{{"m", 2}, {{at(0)}, {at(1)}, {at(2)}}},
          SessionClosed{{"m", 2}},
          ConnectionGone{5},
          FetchWaits{17, some_fetch()},
          FetchFailed{17, {{at(0), Error::offset_not_available}}},
          FetchDone{17},
          CallMade{18, {CallKind::log_start, 17, {{at(0), 100}}}},
          CallDone{18},
          LeaderMade{at(3), 12},
          LeaderChanged{at(3), changes},
          LeaderMeasured{at(3), 110},
          LeaderDropped{at(3)}};
}

TEST(ShareDeliveryNotes, EachReadsWhatItWrote) {
  for (const DeliveryChange& change : one_of_each()) {
    const auto bytes = to_bytes("g", change);
    ASSERT_TRUE(is_delivery_note(bytes.key));
    const auto note = read_delivery_note(bytes.key, *bytes.value);
    ASSERT_TRUE(note) << change.index();
    EXPECT_EQ(note->group, "g");
    EXPECT_EQ(note->change.index(), change.index());
    EXPECT_EQ(*to_bytes("g", note->change).value, *bytes.value) << change.index();
  }
}

TEST(ShareDeliveryNotes, AWaitingFetchComesBackAsItWas) {
  const auto bytes = to_bytes("g", FetchWaits{17, some_fetch()});
  const auto note = read_delivery_note(bytes.key, *bytes.value);
  EXPECT_EQ(std::get<FetchWaits>(note->change).fetch, some_fetch());
}

TEST(ShareDeliveryNotes, CutAndChangedBytesAreRefusedOrReadAsSomethingElse) {
  std::mt19937 random{7};
  for (const DeliveryChange& change : one_of_each()) {
    const auto bytes = to_bytes("some group", change);
    for (std::size_t size = 0; size < bytes.value->size(); ++size) {
      Buffer cut(bytes.value->begin(), bytes.value->begin() + static_cast<std::ptrdiff_t>(size));
      EXPECT_FALSE(read_delivery_note(bytes.key, cut)) << change.index() << ' ' << size;
    }
    for (int i = 0; i < 300; ++i) {
      Buffer value = *bytes.value;
      Buffer key = bytes.key;
      if (!value.empty()) value[random() % value.size()] = static_cast<std::uint8_t>(random());
      if (i % 3 == 0) key[random() % key.size()] = static_cast<std::uint8_t>(random());
      read_delivery_note(key, value);
    }
  }
}

TEST(ShareDeliveryKeys, TimersAreToldApart) {
  // A parsed timer points into its key.
  const std::string of_wake = wake_key("my group");
  const auto wake = parse_delivery_timer(of_wake);
  ASSERT_TRUE(wake);
  EXPECT_EQ(wake->group, "my group");
  EXPECT_FALSE(wake->locks_of);

  const std::string of_locks = locks_key("wake 3 g", at(12));
  const auto locks = parse_delivery_timer(of_locks);
  ASSERT_TRUE(locks);
  EXPECT_EQ(locks->group, "wake 3 g");
  EXPECT_EQ(locks->locks_of, at(12));

  const std::string of_letters = letters_key("letters 3 g", at(12));
  const auto letters = parse_letters_timer(of_letters);
  ASSERT_TRUE(letters);
  EXPECT_EQ(letters->group, "letters 3 g");
  EXPECT_EQ(letters->id, at(12));
  EXPECT_FALSE(parse_letters_timer(locks_key("g", at(12))));
  EXPECT_FALSE(parse_delivery_timer(letters_key("g", at(12))));

  for (const char* other : {"", "session 1 g m", "locks", "locks x", "locks AAAAAAAAAAAAAAAAAAAAAA",
                            "locks AAAAAAAAAAAAAAAAAAAAAA x g", "waken"}) {
    EXPECT_FALSE(parse_delivery_timer(other)) << other;
  }
}

}  // namespace notes_test
}  // namespace muster::share
