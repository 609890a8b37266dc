// What is on its way to dead-letter topics, as its notes say.
#include <gtest/gtest.h>
#include <muster/sdk/failure.hpp>

#include <random>

#include "dead_letters/outboxes.hpp"

namespace muster::share {
namespace {

const OutboxPlace place{"g", TopicPartition{{}, 3}};

void replay(Outboxes& boxes, const LetterChange& change) {
  const groups::NoteBytes note = letter_note(place, change);
  boxes.replay(note.key, *note.value);
}

TEST(ShareOutboxes, KeepWhatWasGivenUpInOrderUntilItIsDone) {
  Outboxes boxes;
  replay(boxes, LettersGivenUp{{{5, 7, 1, true}}});
  replay(boxes, LettersGivenUp{{{2, 2, 5, false}}});
  replay(boxes, LettersDone{2});
  const Outbox* box = boxes.find(place);
  ASSERT_NE(box, nullptr);
  EXPECT_EQ(box->first(10), (std::vector<DeadLetters>{{7, 7, 1, true}, {2, 2, 5, false}}));
  EXPECT_EQ(box->first(1), (std::vector<DeadLetters>{{7, 7, 1, true}}));
  replay(boxes, LettersDone{2});
  EXPECT_EQ(boxes.find(place), nullptr);
}

TEST(ShareOutboxes, KnowTheirCallUntilItIsAnswered) {
  Outboxes boxes;
  const std::uint64_t token = boxes.next_call();
  EXPECT_TRUE(is_letter_call(token));
  replay(boxes, LettersGivenUp{{{0, 9, 1, true}}});
  replay(boxes, LettersMoved{{LetterCall::letters, token, 4, 1, 1000}});
  ASSERT_NE(boxes.place_of_call(token), nullptr);
  EXPECT_EQ(*boxes.place_of_call(token), place);
  EXPECT_NE(boxes.next_call(), token);
  EXPECT_EQ(boxes.find(place)->sending, (Sending{LetterCall::letters, token, 4, 1, 1000}));
  replay(boxes, LettersDone{4});
  EXPECT_EQ(boxes.place_of_call(token), nullptr);
  EXPECT_EQ(boxes.find(place)->sending, Sending{});
  EXPECT_EQ(boxes.find(place)->record_count(), 6);
}

TEST(ShareOutboxes, RefuseGarbage) {
  std::mt19937 random(20260101);
  const groups::NoteBytes good = letter_note(place, LettersGivenUp{{{5, 7, 1, true}}});
  int refused = 0;
  for (int i = 0; i < 20'000; ++i) {
    groups::NoteBytes note = good;
    protocol::Buffer& changed = random() % 2 == 0 ? note.key : *note.value;
    changed[random() % changed.size()] = static_cast<std::uint8_t>(random());
    if (random() % 2 == 0) changed.resize(random() % changed.size());
    Outboxes boxes;
    try {
      boxes.replay(note.key, *note.value);
      EXPECT_TRUE(is_letter_note(note.key));
    } catch (const sdk::Failure&) {
      ++refused;
    }
  }
  EXPECT_GT(refused, 10'000);
  Outboxes boxes;
  EXPECT_THROW(replay(boxes, LettersMoved{{static_cast<LetterCall>(99)}}), sdk::Failure);
  EXPECT_THROW(replay(boxes, LettersGivenUp{{{7, 5, 1, true}}}), sdk::Failure);
  for (std::size_t size = 0; size < good.value->size(); ++size) {
    EXPECT_THROW(Outboxes().replay(good.key, protocol::Bytes(*good.value).first(size)),
                 sdk::Failure);
  }
}

}  // namespace
}  // namespace muster::share
