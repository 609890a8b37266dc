// Random scenarios of a share group with delays and order by key. The model knows only what was
// produced and what the consumers sent and received. For other seeds, run the executable with
// --gtest_shuffle and --gtest_repeat.
#include <gmock/gmock.h>

#include <muster/protocol/codec.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/share_fetch_response.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "fetching/delivery_keys.hpp"
#include "queue_fixture.hpp"

namespace muster::share::key_order_model_test {

constexpr int partition_count = 2;
constexpr int lock_ms = 15'000;
constexpr std::string_view members = "mnop";
constexpr int accepts = 1, releases = 2, rejects = 3, renews = 4;

// One offset of a log.
struct Entry {
  char key = '-';
  bool is_settled = false;  // or never to be delivered
  bool is_removed = false;  // from the log, so it is delivered only if it was read before
  bool is_unknown = false;  // whether its latest delivery has counted
  std::int64_t purged_ms = INT64_MAX;
  bool is_due = false;  // it was deliverable at the last check of progress, and has not come since
  int ended_deliveries = 0;
  int count = 0;  // of its latest delivery
  std::int64_t delayed_until_ms = 0;

  char worker = 0;
  std::int64_t locked_until_ms = 0;
  bool is_covered = false;    // the order has been on since the delivery
  bool is_forgotten = false;  // the shard has been loaded since the delivery
};

class Scenario {
 public:
  explicit Scenario(unsigned seed) : random_(seed) {
    group_.on_completion = [this](const testing::Completion& done) { receive(done); };
    group_.configure("share.ordering", "key");
    group_.configure("share.record.lock.duration.ms", std::to_string(lock_ms));
    group_.configure("share.partition.max.record.locks", "100");
    group_.configure("share.delivery.count.limit", std::to_string(limit_));
    if (reads_committed_) group_.configure("share.isolation.level", "read_committed");
    group_.broker.letters.add("dlq.g", 1, {});
    if (below(2) == 0) group_.configure("errors.deadletterqueue.topic.name", "dlq.g");
    if (below(2) == 0) group_.node = 1;
    change_backoff();
  }

  void step() {
    const char member = members[static_cast<std::size_t>(below(std::ssize(members)))];
    const int choice = below(100);
    if (choice < 40) return fetch(member);
    if (choice < 60) return acknowledge(member);
    if (choice < 70) return produce(below(partition_count));
    if (choice < 80) return pass(below(below(8) == 0 ? lock_ms : 600));
    if (choice < 81) return expect_progress();
    if (choice < 85) return expect_no_lost_wake_up();
    if (choice < 89) return heal();
    disturb(member, below(partition_count));
  }

  void drain() {
    heal();
    is_draining_ = true;
    for (int partition = 0; partition < partition_count; ++partition) {
      end_transaction(partition);
      append(partition, {"a"});
    }
    for (int idle = 0; idle < 20 && !::testing::Test::HasFailure(); ++idle) {
      const int before = acquired_;
      for (const char member : members) {
        acknowledge(member);
        fetch(member);
      }
      if (acquired_ > before) idle = 0;
      pass(idle == 0 ? 10 : 1000);
    }
    each_entry([&](Entry& entry, int partition, std::int64_t offset) {
      EXPECT_TRUE(entry.is_settled || is_optional(entry)) << "lost " << partition << '@' << offset;
    });
    const std::string report = group_.report();
    for (int partition = 0; partition < partition_count; ++partition) {
      EXPECT_THAT(report, ::testing::HasSubstr(sdk::text(
                              "partition:", partition, ",start_offset:", log(partition).end, ',')));
    }
    EXPECT_THAT(report, ::testing::Not(::testing::ContainsRegex(
                            "(cached_bytes|blocked|delayed):[^0]|problem:[^}]")));
  }

  int ordered_deliveries = 0;
  int due_records = 0;

 private:
  struct Partition {
    std::map<std::int64_t, Entry> entries;
    std::map<std::int64_t, KeyedBatch> batches;
    bool will_abort = false;  // the open transaction, whose producer id is its first offset
  };

  int below(std::int64_t end) { return static_cast<int>(random_() % static_cast<unsigned>(end)); }
  [[nodiscard]] std::int64_t now_ms() const { return group_.host.now_ms; }
  FakeLog& log(int partition) { return group_.broker.log("a", partition); }
  bool has_session(char member) { return group_.consumers[member].epoch > 0; }
  [[nodiscard]] bool is_optional(const Entry& entry) const {
    return entry.is_removed || (entry.is_unknown && entry.count >= limit_);
  }
  [[nodiscard]] int delay_ms(const Entry& entry) const {
    return backoff_ < 2 ? backoff_ * 1000 : 500 << entry.count;
  }
  template <class Visit>
  void each_entry(const Visit& visit) {
    for (auto& [index, partition] : partitions_) {
      for (auto& [offset, entry] : partition.entries) visit(entry, index, offset);
    }
  }

  void receive(const testing::Completion& done) {
    expire();
    const auto consumer = std::ranges::find(group_.consumers, done.token,
                                            [](const auto& one) { return one.second.fetch; });
    const auto response = protocol::decode<protocol::ShareFetchResponse>(done.body, 2).value();
    ASSERT_EQ(response.error_code, 0);
    for (const auto& topic : response.responses) {
      for (const auto& one : topic.partitions) {
        EXPECT_THAT(one.error_code,
                    ::testing::AnyOf(0, protocol::code(protocol::Error::kafka_storage_error)));
        EXPECT_EQ(one.acknowledge_error_code, 0);
        Partition& partition = partitions_[one.partition_index];
        std::set<std::int64_t> sent = decode(one.records, partition);
        for (const auto& range : one.acquired_records) {
          for (std::int64_t offset = range.first_offset; offset <= range.last_offset; ++offset) {
            SCOPED_TRACE(sdk::text("delivery of ", one.partition_index, '@', offset));
            const bool has_record = sent.erase(offset) == 1;
            if (has_record) check(partition.entries.at(offset), range.delivery_count);
            if (is_ordered_) check_order(partition, offset);
            EXPECT_TRUE(has_record || !is_ordered_);
            lock(partition.entries.at(offset), consumer->first, range.delivery_count);
          }
        }
        EXPECT_TRUE(sent.empty() || !is_ordered_);
      }
    }
  }

  [[nodiscard]] std::set<std::int64_t> decode(protocol::Bytes records,
                                              const Partition& partition) const {
    std::set<std::int64_t> offsets;
    for (const protocol::RecordBatchView& batch : protocol::Batches(records)) {
      EXPECT_TRUE(batch.validate());
      if (batch.is_control() || batch.record_count() == 0) continue;
      const protocol::Buffer block = codecs::unpack(batch, 1 << 20).value();
      protocol::RecordReader reader(block, batch.record_count());
      for (protocol::Record record; reader.next(record);) {
        const std::int64_t offset = batch.offset_of(record);
        EXPECT_TRUE(offsets.empty() || offset > *offsets.rbegin());
        EXPECT_EQ(protocol::as_text(record.value.value()),
                  std::to_string(offset).append(padding_, ' '));
        EXPECT_EQ(record.key ? protocol::as_text(*record.key).at(0) : '-',
                  partition.entries.at(offset).key);
        offsets.insert(offset);
      }
      EXPECT_TRUE(reader.ok());
    }
    return offsets;
  }

  void check(const Entry& entry, int count) const {
    EXPECT_FALSE(entry.is_settled);
    EXPECT_EQ(entry.worker, 0);
    EXPECT_GE(now_ms(), entry.delayed_until_ms);
    EXPECT_TRUE(group_.broker.is_paused ||
                now_ms() - 500 <= std::max(entry.purged_ms, broker_failed_ms_))
        << "it is deleted";
    EXPECT_TRUE(entry.is_unknown || count == entry.ended_deliveries + 1) << count;
  }

  void check_order(Partition& partition, std::int64_t offset) {
    const char key = partition.entries.at(offset).key;
    if (key == '-') return;
    ++ordered_deliveries;
    for (auto& [at, other] : partition.entries) {
      if (other.key != key) continue;
      EXPECT_FALSE(other.worker != 0 && other.is_covered) << "it overlaps with " << at;
      if (at >= offset) continue;
      EXPECT_TRUE(other.is_settled || is_optional(other)) << "it overtakes " << at;
      other.is_settled = true;
    }
  }

  void lock(Entry& entry, char member, int count) {
    ++acquired_;
    entry.worker = member;
    entry.count = count;
    entry.ended_deliveries = count - 1;
    entry.locked_until_ms = now_ms() + lock_ms;
    entry.is_covered = is_ordered_;
    entry.is_forgotten = entry.is_unknown = entry.is_due = false;
  }

  void unlock(Entry& entry) const {
    entry.worker = 0;
    if (entry.is_forgotten) return;
    entry.ended_deliveries = entry.count;
    entry.is_settled |= entry.count >= limit_;
  }

  void stop_work(char member) {
    each_entry([&](Entry& entry, auto...) {
      if (entry.worker == member) unlock(entry);
    });
  }

  void expire() {
    each_entry([&](Entry& entry, auto...) {
      if (entry.worker != 0 && entry.locked_until_ms <= now_ms()) unlock(entry);
    });
  }

  void pass(int ms) {
    group_.pass(ms);
    expire();
  }

  Acks choose_acknowledgements(char member, bool may_renew) {
    constexpr std::array types{accepts, accepts, accepts, releases, releases, rejects, renews, 0};
    Acks acks;
    each_entry([&](Entry& entry, int partition, std::int64_t offset) {
      if (entry.worker != member) return;
      const int type = is_draining_ ? accepts : types.at(random_() % types.size());
      if (type == 0 || (type == renews && !may_renew)) return;
      acks.push_back(sdk::text("a:", partition, ' ', offset, '-', offset, ' ', type));
      entry.locked_until_ms = now_ms() + lock_ms;
      if (type == renews) return;
      unlock(entry);
      entry.is_settled |= type != releases;
      entry.delayed_until_ms = now_ms() + delay_ms(entry);
    });
    return acks;
  }

  void fetch(char member) {
    if (group_.parked.contains(group_.consumers[member].fetch)) return;
    if (!has_session(member)) stop_work(member);
    group_.poll(member, {.acks = choose_acknowledgements(member, false),
                         .max_wait_ms = below(3) * 500,
                         .max_bytes = below(8) == 0 ? 200 : 100'000,
                         .max_records = 1 + below(20),
                         .mode = static_cast<std::int8_t>(below(2))});
  }

  void acknowledge(char member) {
    if (!has_session(member)) return;
    EXPECT_THAT(group_.settle(member, choose_acknowledgements(member, true)),
                ::testing::AnyOf("", "a:0 0", "a:1 0", "a:0 0; a:1 0"));
  }

  void expect_no_lost_wake_up() {
    if (!is_ordered_) return;
    group_.serve();
    const int before = acquired_;
    group_.take(group_.on_timer(wake_key("g")));
    group_.serve();
    EXPECT_EQ(acquired_, before) << "a fetch was waiting for deliverable records";
  }

  // Marks the records for which the manual knows no reason to wait.
  void mark_due(int index) {
    const auto record_bytes = static_cast<std::int64_t>(padding_) + 350;
    std::int64_t cache_left = cache_bytes_ / 8 * 7 / partition_count;
    int locks_left = 100;
    std::set<char> blocked;
    for (auto& [offset, entry] : partitions_[index].entries) {
      if (entry.worker != 0) cache_left -= record_bytes;
      if (entry.worker != 0 || entry.is_unknown) --locks_left;
    }
    for (auto& [offset, entry] : partitions_[index].entries) {
      if (reads_committed_ && offset >= log(index).open_from) return;
      if (entry.worker == 0 &&
          (entry.is_settled || (offset < log(index).start && !entry.is_unknown)))
        continue;
      const bool is_first = entry.key == '-' || blocked.insert(entry.key).second;
      cache_left -= record_bytes;
      if (is_first) --locks_left;
      entry.is_due = is_first && cache_left > 0 && locks_left >= 0 && entry.worker == 0 &&
                     !entry.is_removed && !entry.is_unknown && entry.delayed_until_ms <= now_ms();
      if (entry.is_due) ++due_records;
    }
  }

  // Nobody acknowledges meanwhile, so a record must come without the help of another.
  void expect_progress() {
    if (!is_ordered_) return;
    heal();
    for (const char member : members) fetch(member);
    for (int partition = 0; partition < partition_count; ++partition) mark_due(partition);
    const auto first_due = [&] {
      std::string place;
      each_entry([&](Entry& entry, int partition, std::int64_t offset) {
        if (entry.is_due && place.empty()) place = sdk::text(partition, '@', offset);
      });
      return place;
    };
    // A failed split is repeated after 5 s.
    const std::int64_t deadline_ms = std::max(now_ms(), split_failed_ms_ + 5000) + 2000;
    while (!first_due().empty() && now_ms() < deadline_ms) {
      group_.parked.contains(group_.consumers['m'].fetch) ? pass(100) : void(group_.poll('m'));
    }
    EXPECT_EQ(first_due(), "") << "a deliverable record waits: " << group_.report();
  }

  void skip(int partition) {
    auto& entries = partitions_[partition].entries;
    const auto open = std::ranges::find_if(entries, [&](const auto& one) {
      return !one.second.is_settled && !one.second.is_removed && below(4) == 0;
    });
    if (open == entries.end()) return;
    open->second.is_settled = true;
    open->second.worker = 0;
    group_.skip(open->first, partition);
  }

  void append(int index, KeyedBatch batch) {
    batch.padding = padding_;
    Partition& partition = partitions_[index];
    std::int64_t offset = group_.append(batch, index).base_offset;
    partition.batches[offset] = batch;
    const bool is_hidden = batch.producer >= 0 && partition.will_abort && reads_committed_;
    for (const char key : batch.keys) partition.entries[offset++] = {key, is_hidden};
    group_.serve();
  }

  void produce(int partition) {
    KeyedBatch batch{{}, static_cast<codecs::Codec>(below(5))};
    for (int left = below(below(20) == 0 ? 250 : 8); left >= 0; --left) {
      batch.keys += below(10) == 0 ? '-' : static_cast<char>('a' + below(keys_));
    }
    FakeLog& to = log(partition);
    if (below(3) == 0) {
      if (to.open_from == INT64_MAX) partitions_[partition].will_abort = below(2) == 0;
      batch.producer = to.open_from = std::min(to.open_from, to.end);
    }
    append(partition, batch);
    if (below(2) == 0) end_transaction(partition);
  }

  void end_transaction(int partition) {
    FakeLog& to = log(partition);
    if (to.open_from == INT64_MAX) return;
    const bool aborts = partitions_[partition].will_abort;
    if (aborts) to.aborted.push_back({to.open_from, to.open_from});
    partitions_[partition].entries[to.end].is_settled = true;
    group_.broker.mark("a", partition, to.open_from, !aborts);
    to.open_from = INT64_MAX;
    group_.serve();
  }

  // Removes records from one of the latest batches, but like Kafka not from the last.
  void compact(int index) {
    auto& batches = log(index).batches;
    const auto back = static_cast<std::size_t>(below(4)) + 2;
    if (back > batches.size()) return;
    FakeLog::Batch& stored = batches[batches.size() - back];
    Partition& partition = partitions_[index];
    if (!partition.batches.contains(stored.base_offset)) return;
    KeyedBatch& batch = partition.batches[stored.base_offset];
    const bool is_whole = below(2) == 0;
    for (std::int64_t offset = stored.base_offset; offset <= stored.last_offset; ++offset) {
      if (!is_whole && below(2) == 0) continue;
      batch.keys[static_cast<std::size_t>(offset - stored.base_offset)] = '.';
      partition.entries[offset].is_removed = true;
    }
    stored.bytes = batch.bytes(stored.base_offset);
    if (is_whole) group_.broker.compact("a", index, stored.base_offset);
  }

  void apply_retention(int partition) {
    FakeLog& of = log(partition);
    of.start = std::min(of.open_from, of.start + below(of.end - of.start + 1));
    std::erase_if(of.batches, [&](const auto& batch) { return batch.last_offset < of.start; });
    for (auto& [offset, entry] : partitions_[partition].entries) {
      if (offset >= of.start) break;
      entry.is_removed = true;
      entry.purged_ms = std::min(entry.purged_ms, now_ms());
    }
  }

  void change_backoff() {
    backoff_ = below(3);
    each_entry([&](Entry& entry, auto...) {
      if (entry.delayed_until_ms > now_ms() + delay_ms(entry)) entry.delayed_until_ms = 0;
    });
    constexpr std::array modes{"off", "fixed", "exponential"};
    group_.configure("share.release.backoff.mode", modes.at(static_cast<std::size_t>(backoff_)));
  }

  void change_ordering() {
    is_ordered_ = !is_ordered_;
    each_entry([&](Entry& entry, auto...) {
      entry.is_covered = false;
      // An unordered group promises nothing about the locks of a lost session.
      if (entry.worker == 0 || has_session(entry.worker)) return;
      entry.worker = 0;
      entry.is_unknown = true;
    });
    group_.configure("share.ordering", is_ordered_ ? "key" : "none");
  }

  void restart() {
    each_entry([&](Entry& entry, auto...) {
      entry.is_forgotten = true;
      entry.delayed_until_ms = 0;
      if (!is_ordered_) entry.worker = 0;
    });
    group_.restart();
  }

  void cut_connection(char member) {
    if (!is_ordered_) stop_work(member);
    group_.cut_connection(member);
  }

  void disturb(char member, int partition) {
    switch (below(16)) {
      case 0: return cut_connection(member);
      case 1:
        cut_connection(member);
        stop_work(member);
        return group_.leave(member);
      case 2:
        if (!has_session(member)) return;
        stop_work(member);
        return group_.close_session(member);
      case 3: return restart();
      case 4: return change_ordering();
      case 5: return change_backoff();
      case 6: return compact(partition);
      case 7: return apply_retention(partition);
      case 8: log(partition).error = protocol::code(protocol::Error::kafka_storage_error); return;
      case 9: group_.are_workers_paused = true; return;
      case 10: group_.broker.is_paused = true; return;
      case 11:
        broker_failed_ms_ = now_ms();
        if (!group_.broker.pending.empty()) group_.lose_call(7);
        return;
      case 12: return skip(partition);
      case 13:
        if (!group_.consumers[member].is_member) return;
        stop_work(member);
        return group_.remove(member);
      default:
        if (!is_ordered_) return change_ordering();
        if (group_.worked.empty()) return;
        split_failed_ms_ = now_ms();
        group_.take(group_.on_task(group_.worked.front().first, MUSTER_UNAVAILABLE, {}));
        group_.worked.pop_front();
    }
  }

  void heal() {
    if (group_.broker.is_paused) broker_failed_ms_ = now_ms();
    group_.are_workers_paused = group_.broker.is_paused = false;
    for (int partition = 0; partition < partition_count; ++partition) log(partition).error = 0;
    group_.serve();
  }

  std::mt19937 random_;
  const int limit_ = 2 + below(4);
  const int keys_ = 2 + below(24);
  const bool reads_committed_ = below(3) != 0;
  const std::int64_t cache_bytes_ = std::array{8000, 200'000, 1 << 20}.at(random_() % 3);
  const std::size_t padding_ = cache_bytes_ == 200'000 ? 3000 : 0;  // so that the cache overflows
  QueueFixture group_{partition_count, cache_bytes_};
  std::int64_t broker_failed_ms_ = 0;
  std::int64_t split_failed_ms_ = 0;
  std::map<int, Partition> partitions_;
  int backoff_ = 0;
  int acquired_ = 0;
  bool is_ordered_ = true;
  bool is_draining_ = false;
};

TEST(ShareKeyOrderModel, KeysStayInOrderAndNoDeliverableRecordWaits) {
  constexpr int seeds = 30;
  const int first =
      GTEST_FLAG_GET(shuffle) ? ::testing::UnitTest::GetInstance()->random_seed() * seeds : 0;
  int deliveries = 0;
  int due_records = 0;
  for (int seed = first; seed < first + seeds && !HasFailure(); ++seed) {
    SCOPED_TRACE(sdk::text("seed ", seed));
    Scenario scenario(static_cast<unsigned>(seed));
    for (int step = 0; step < 600 && !HasFailure(); ++step) ASSERT_NO_THROW(scenario.step());
    deliveries += scenario.ordered_deliveries;
    due_records += scenario.due_records;
    if (HasFailure()) return;
    ASSERT_NO_THROW(scenario.drain());
  }
  EXPECT_GT(deliveries, seeds * 100);
  EXPECT_GT(due_records, seeds * 5);
}

}  // namespace muster::share::key_order_model_test
