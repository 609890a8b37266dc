// Seeded histories of writes, transactions, trims, restarts and interrupted passes, compared with a
// model that forgets nothing. Fetches, writes and trims also run in the middle of passes.
#include <random>

#include "compacted_log.hpp"

namespace muster::embedded::test::model_test {

constexpr std::int64_t delete_retention_ms = 1000;

class History {
 public:
  History(unsigned seed, bool durable) : random_(seed), log_(durable) {
    log_.configure({{"internal.segment.bytes", std::to_string(200 + below(1500))},
                    {"segment.ms", "2000"},
                    {"min.cleanable.dirty.ratio", below(2) == 0 ? "0" : "0.3"}});
    log_.map_bytes = below(2) == 0 ? 160 : 10'000;
    log_.merged_bytes = 1 + below(3000);
  }

  void run(int steps) {
    for (int i = 0; i < steps && !::testing::Test::HasFailure(); ++i) {
      const int choice = below(100);
      if (choice < 88) {
        act();
      } else if (choice < 99) {
        log_.pass([this](std::int64_t) { return during_pass(); });
        check();
      } else {
        log_.restart();
        check();
      }
    }
    settle();
  }

 private:
  enum class Fate : std::uint8_t { committed, open, aborted };
  struct Written {
    Entry entry;
    Fate fate;
    std::int64_t producer;
    std::int64_t at_ms;
  };
  struct ProducerModel {
    std::int16_t epoch = 0;
    std::int32_t sequence = 0;
  };
  static constexpr int transactional_producers = 3;

  int below(int end) { return static_cast<int>(random_() % static_cast<unsigned>(end)); }

  void act() {
    const int choice = below(100);
    if (choice < 60) return write(below(transactional_producers + 3) - 2);
    if (choice < 85) return end_transaction(below(transactional_producers));
    if (choice < 99) {
      log_.now_ms += below(600);
      return;
    }
    const PartitionOffsets offsets = log_.partition->offsets();
    const int most = static_cast<int>(offsets.stable - offsets.start);
    EXPECT_EQ(log_.partition->trim(offsets.start + below(most / 2 + 1)).error, Error::none);
  }

  bool during_pass() {
    if (below(3) == 0) act();
    for (const Entry& entry : log_.fetch(follower_, true, 1 + below(400))) expect_committed(entry);
    if (follower_ >= log_.partition->last_stable_offset()) follower_ = 0;
    if (below(8) == 0) check();
    return below(25) != 0;
  }

  // A negative producer has no id, and the last one is only idempotent.
  void write(std::int64_t producer) {
    std::vector<Entry> entries(static_cast<std::size_t>(1 + below(8)));
    for (Entry& entry : entries) {
      entry.key = std::to_string(below(below(4) == 0 ? 60 : 8));
      if (below(5) != 0) entry.value = std::to_string(random_());
      entry.timestamp = log_.now_ms - below(300);
    }
    protocol::BatchOptions options;
    if (producer >= 0) {
      ProducerModel& model = producers_[producer];
      options = {.producer_id = producer,
                 .producer_epoch = model.epoch,
                 .base_sequence = model.sequence,
                 .transactional = producer < transactional_producers};
      model.sequence += static_cast<std::int32_t>(entries.size());
    }
    std::int64_t offset =
        log_.append(batch_of(entries, options, static_cast<protocol::Compression>(below(5))));
    for (Entry& entry : entries) {
      entry.offset = offset++;
      written_[entry.offset] = {entry, options.transactional ? Fate::open : Fate::committed,
                                producer, log_.now_ms};
    }
  }

  void end_transaction(std::int64_t producer) {
    const bool commit = below(3) != 0;
    ProducerModel& model = producers_[producer];
    if (below(2) == 0) model = {static_cast<std::int16_t>(model.epoch + 1), 0};
    log_.end_transaction(producer, commit, model.epoch);
    for (auto& [offset, record] : written_) {
      if (record.producer == producer && record.fate == Fate::open) {
        record.fate = commit ? Fate::committed : Fate::aborted;
      }
    }
  }

  void expect_committed(const Entry& entry) const {
    EXPECT_EQ(entry, written_.at(entry.offset).entry);
    EXPECT_EQ(written_.at(entry.offset).fate, Fate::committed) << entry;
  }

  // The last committed record of each key between the log's start and its last stable offset.
  [[nodiscard]] std::map<std::string, Written> latest() const {
    const PartitionOffsets offsets = log_.partition->offsets();
    std::map<std::string, Written> found;
    for (const auto& [offset, record] : written_) {
      if (offset >= offsets.start && offset < offsets.stable && record.fate == Fate::committed) {
        found[record.entry.key.value()] = record;
      }
    }
    return found;
  }

  void check() {
    std::map<std::string, Entry> seen;
    std::int64_t previous = -1;
    for (const Entry& entry : log_.read(true, 1 + below(4000))) {
      EXPECT_LT(std::exchange(previous, entry.offset), entry.offset);
      expect_committed(entry);
      seen[entry.key.value()] = entry;
    }
    for (const auto& [key, record] : latest()) {
      const bool may_be_gone =
          !record.entry.value && log_.now_ms - record.at_ms >= delete_retention_ms;
      if (may_be_gone && !seen.contains(key)) continue;
      EXPECT_EQ(seen[key], record.entry);
    }
    std::vector<Entry> unstable;
    std::int64_t stable = log_.partition->offsets().end;
    for (const auto& [offset, record] : written_) {
      if (record.fate == Fate::open) stable = std::min(stable, offset);
      if (offset >= stable) unstable.push_back(record.entry);
    }
    EXPECT_EQ(log_.partition->last_stable_offset(), stable);
    std::vector<Entry> tail;
    while (stable < log_.partition->offsets().end) {
      std::ranges::move(log_.fetch(stable, false, 1 << 20), std::back_inserter(tail));
    }
    EXPECT_EQ(tail, unstable);
  }

  // In the end, nothing is left but one value per key.
  void settle() {
    for (int producer = 0; producer < transactional_producers; ++producer)
      end_transaction(producer);
    log_.configure({});
    log_.now_ms += CompactedLog::producer_expiration_ms;
    write(-1);
    for (int i = 0; i < 3; ++i) {
      log_.close_and_clean();
      log_.now_ms += delete_retention_ms;
    }
    log_.restart();
    check();
    std::vector<Entry> expected;
    for (const auto& [key, record] : latest()) {
      if (record.entry.value) expected.push_back(record.entry);
    }
    std::ranges::sort(expected, {}, &Entry::offset);
    EXPECT_EQ(log_.read(false), expected);
    EXPECT_EQ(log_.text().find("abort"), std::string::npos);
    EXPECT_TRUE(log_.partition->log().aborted(0, log_.partition->offsets().end).value().empty());
  }

  std::mt19937 random_;
  CompactedLog log_;
  std::map<std::int64_t, Written> written_;
  std::map<std::int64_t, ProducerModel> producers_;
  std::int64_t follower_ = 0;
};

// --gtest_random_seed=N selects other histories.
void run_histories(unsigned count, bool durable) {
  const unsigned first = static_cast<unsigned>(GTEST_FLAG_GET(random_seed)) * count;
  for (unsigned seed = first; seed < first + count && !::testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(sdk::text("seed ", seed));
    History(seed, durable).run(250);
  }
}

TEST(CompactionModel, HoldsInMemory) { run_histories(20, false); }
TEST(CompactionModel, HoldsOnDisk) { run_histories(4, true); }

}  // namespace muster::embedded::test::model_test
