// Random steps beside a reference that knows one record at a time: nothing is held twice, nothing
// comes again that was settled, and everything that was not is delivered in the end. With
// MUSTER_SHARE_SEEDS=n that many seeds, each ten times as long.
#include <gmock/gmock.h>
#include <muster/protocol/reader.hpp>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <random>
#include <set>

#include "held.hpp"

namespace muster::share {
namespace {

struct Record {
  DeliveryState state = DeliveryState::available;
  std::int16_t count = 0;
  std::string member;
  std::int64_t until_ms = 0;

  [[nodiscard]] bool is_terminal() const {
    return state == DeliveryState::acknowledged || state == DeliveryState::archived;
  }
  friend bool operator==(const Record&, const Record&) = default;
};

class Walk {
 public:
  explicit Walk(std::uint64_t seed) : random_(seed) {
    has_letters_ = chance(3);
    held_.rules.has_dead_letter_queue = has_letters_;
    held_.limits.max_record_locks = 20 + pick(40);
    set_limit(1 + pick(6));
  }

  void step();
  void drain();

 private:
  std::int32_t pick(std::int32_t below) {
    return static_cast<std::int32_t>(random_() % static_cast<std::uint64_t>(below));
  }
  bool chance(int in) { return pick(in) == 0; }
  std::string member() { return std::string(1, static_cast<char>('a' + pick(3))); }
  void set_limit(std::int32_t limit) {
    held_.limits.delivery_count_limit = held_.rules.delivery_count_limit = limit;
  }

  void produce();
  void compact();
  void fetch(const std::string& who, bool all);
  void acknowledge();
  void give_back(Record& record);
  void expire();
  void close();
  void move_log_start();
  void send_letters();
  void crash();

  void store();
  void check();

  std::mt19937_64 random_;
  Held held_;
  bool has_letters_ = false;
  std::map<std::int64_t, FetchedBatch> log_;  // by base offset
  std::int64_t log_start_ = 0;
  std::int64_t log_end_ = 0;
  std::map<std::int64_t, Record> records_;  // of the log, whether in flight or not
  std::map<std::int64_t, StateBatch> stored_;
  std::int64_t stored_start_ = 0;
  std::set<std::int64_t> accepted_;
  std::set<std::int64_t> aborted_;
};

void Walk::produce() {
  if (log_end_ > 400) return;
  const FetchedBatch batch{log_end_, log_end_ + pick(8), chance(10)};
  log_.emplace(batch.base_offset, batch);
  for (std::int64_t at = batch.base_offset; at <= batch.last_offset; ++at) {
    if (batch.is_aborted) {
      aborted_.insert(at);
    } else {
      records_[at] = {};
    }
  }
  log_end_ = batch.last_offset + 1;
  if (chance(10)) log_end_ += pick(4);
}

void Walk::compact() {
  if (log_.size() < 2) return;
  auto batch = std::next(log_.begin(), pick(static_cast<std::int32_t>(log_.size()) - 1));
  for (std::int64_t at = batch->second.base_offset; at <= batch->second.last_offset; ++at) {
    records_.erase(at);
    aborted_.erase(at);
  }
  log_.erase(batch);
}

void Walk::fetch(const std::string& who, bool all) {
  std::vector<FetchedBatch> fetched;
  const std::int64_t from = held_.partition.next_fetch_offset();
  std::int32_t most = all ? 100 : 1 + pick(6);
  for (const auto& [base, batch] : log_) {
    if (batch.last_offset >= from && most-- > 0) fetched.push_back(batch);
  }
  held_.limits.exact = !all && chance(2);
  held_.limits.max_records = all ? 500 : 1 + pick(12);
  held_.limits.batch_size = all ? 500 : 1 + pick(6);
  const std::string before = held_.text();
  const bool can_acquire = held_.partition.can_acquire(held_.limits.max_record_locks);
  held_.acquire(who, fetched);
  std::int64_t given = 0;
  for (const AcquiredRecords& one : held_.acquisition.records) {
    for (std::int64_t at = one.first_offset; at <= one.last_offset; ++at, ++given) {
      ASSERT_FALSE(accepted_.contains(at)) << at;
      ASSERT_FALSE(aborted_.contains(at)) << at;
      const auto known = records_.find(at);
      if (known == records_.end()) continue;  // a hole of the log: clients report it as a gap
      ASSERT_EQ(known->second.state, DeliveryState::available) << at;
      ASSERT_EQ(known->second.count + 1, one.delivery_count) << at;
      known->second = {DeliveryState::acquired, one.delivery_count, who,
                       held_.limits.locked_until_ms};
    }
  }
  ASSERT_EQ(given, held_.acquisition.record_count);
  if (held_.limits.exact) {
    ASSERT_LE(given, held_.limits.max_records);
  }
  if (can_acquire && !fetched.empty()) {
    ASSERT_NE(held_.text(), before) << "a fetch that could give something gave nothing";
  }
}

void Walk::give_back(Record& record) {
  record = {DeliveryState::available, record.count, "", 0};
  if (record.count < held_.rules.delivery_count_limit) return;
  record.state = has_letters_ ? DeliveryState::archiving : DeliveryState::archived;
}

void Walk::acknowledge() {
  const std::string who = member();
  const std::int64_t start = held_.partition.start_offset();
  const std::int64_t first = std::max<std::int64_t>(0, start - 2 + pick(20));
  const std::int64_t last = first + pick(8);
  std::vector<std::int8_t> types(1, static_cast<std::int8_t>(pick(5)));
  if (chance(2)) {
    types.resize(static_cast<std::size_t>(last - first + 1));
    for (auto& type : types) type = static_cast<std::int8_t>(pick(5));
  }
  bool all_held = true;
  std::int64_t known = 0;
  for (auto at = records_.lower_bound(std::max(first, start));
       at != records_.end() && at->first <= last; ++at) {
    ++known;
    all_held &= at->second.state == DeliveryState::acquired && at->second.member == who;
  }
  const std::string error = held_.acknowledge(who, {{first, last, types}});
  if (!all_held) {
    ASSERT_NE(error, "");
  }
  if (all_held && known == last - std::max(first, start) + 1) {
    ASSERT_EQ(error, "");
  }
  if (!error.empty()) return;
  store();
  for (auto at = records_.lower_bound(std::max(first, start));
       at != records_.end() && at->first <= last; ++at) {
    Record& record = at->second;
    const std::int8_t type =
        types[types.size() == 1 ? 0 : static_cast<std::size_t>(at->first - first)];
    switch (type) {
      case acknowledge_renew: record.until_ms = held_.rules.locked_until_ms; break;
      case acknowledge_release: give_back(record); break;
      case acknowledge_accept:
        accepted_.insert(at->first);
        record = {DeliveryState::acknowledged, record.count, "", 0};
        break;
      default: {
        const bool is_letter = has_letters_ && type == acknowledge_reject;
        record = {is_letter ? DeliveryState::archiving : DeliveryState::archived, record.count, "",
                  0};
      }
    }
  }
}

void Walk::expire() {
  held_.now_ms += 1 + pick(20000);
  held_.expire(held_.now_ms);
  store();
  for (auto& [offset, record] : records_) {
    const bool is_due = record.state == DeliveryState::acquired && record.until_ms <= held_.now_ms;
    if (is_due) give_back(record);
  }
}

void Walk::close() {
  const std::string who = member();
  held_.release(who);
  store();
  for (auto& [offset, record] : records_) {
    if (record.state == DeliveryState::acquired && record.member == who) give_back(record);
  }
  ASSERT_EQ(held_.partition.held_by(who), 0);
}

void Walk::move_log_start() {
  log_start_ =
      std::min(log_end_, std::max(log_start_, held_.partition.start_offset() - 3 + pick(10)));
  while (!log_.empty() && log_.begin()->second.last_offset < log_start_) log_.erase(log_.begin());
  records_.erase(records_.begin(), records_.lower_bound(log_start_));
  held_.move_log_start(log_start_);
}

void Walk::send_letters() {
  held_.letters_sent(0, log_end_);
  store();
  for (auto& [offset, record] : records_) {
    if (record.state == DeliveryState::archiving) record.state = DeliveryState::archived;
  }
}

void Walk::store() {
  const StateWrite& write = held_.outcome.write;
  if (write.batches.empty()) return;
  stored_start_ = std::max(stored_start_, write.start_offset);
  for (const StateBatch& batch : write.batches) {
    for (std::int64_t at = batch.first_offset; at <= batch.last_offset; ++at) {
      stored_[at] = {at, at, batch.delivery_state, batch.delivery_count};
    }
  }
  stored_.erase(stored_.begin(), stored_.lower_bound(stored_start_));
}

void Walk::crash() {
  std::vector<StateBatch> batches;
  for (const auto& [at, one] : stored_) {
    const bool joins = !batches.empty() && batches.back().last_offset + 1 == at &&
                       compare_delivery(batches.back(), one) == 0 && !chance(4);
    if (joins) {
      batches.back().last_offset = at;
    } else {
      batches.push_back(one);
    }
  }
  held_.partition = SharePartition::load(stored_start_, batches).value();
  held_.move_log_start(log_start_);
  for (auto& [offset, record] : records_) {
    if (offset < stored_start_) continue;  // settled before it was stored
    const auto stored = stored_.find(offset);
    record = {};
    if (stored == stored_.end()) continue;
    record.state = stored->second.delivery_state;
    record.count = stored->second.delivery_count;
  }
}

// Record by record.
void Walk::check() {
  protocol::Buffer bytes;
  {
    protocol::Writer out(bytes);
    held_.partition.write(out);
  }
  protocol::Reader in(bytes);
  const std::int64_t start = in.read_int64();
  const std::int64_t end = in.read_int64();
  const std::int64_t next_lock_ms = in.read_int64();
  std::map<std::int64_t, Record> mine;
  for (std::int32_t batches = in.read_count(true, 1); batches > 0; --batches) {
    in.read_int64();
    const std::int64_t last = in.read_int64();
    in.read_bool();
    std::int64_t from = -1;
    Record of;
    for (std::int32_t runs = in.read_count(true, 1); runs > 0; --runs) {
      const std::int64_t first = in.read_int64();
      for (; from >= 0 && from < first; ++from) mine[from] = of;
      from = first;
      of = {static_cast<DeliveryState>(in.read_int8()), in.read_int16(), "", 0};
      if (of.state != DeliveryState::acquired) continue;
      of.until_ms = in.read_int64();
      of.member = in.read_string(true);
      in.read_int32();  // the node of its session
      ASSERT_LE(next_lock_ms, of.until_ms);
    }
    for (; from <= last; ++from) mine[from] = of;
  }
  std::int64_t complete = 0;
  for (const auto& [at, record] : mine) {
    if (at >= start && record.is_terminal()) ++complete;
    if (!aborted_.contains(at)) continue;
    ASSERT_TRUE(record.state == DeliveryState::available || record.is_terminal()) << at;
    ASSERT_NE(record.state, DeliveryState::acknowledged) << at;
  }
  ASSERT_EQ(held_.partition.delivery_complete_count(), complete);
  ASSERT_FALSE(mine.contains(start) && mine[start].is_terminal());
  for (const auto& [at, record] : records_) {
    if (at < start) {
      ASSERT_TRUE(record.is_terminal()) << "the start passed " << at;
      continue;
    }
    const auto found = mine.find(at);
    const Record is = found == mine.end() ? Record{} : found->second;
    if (record.is_terminal()) {
      ASSERT_TRUE(is.is_terminal()) << at;
    } else {
      ASSERT_EQ(is.state, record.state) << at;
      ASSERT_EQ(is.count, record.count) << at;
      ASSERT_EQ(is.member, record.member) << at;
      ASSERT_EQ(is.until_ms, record.until_ms) << at;
    }
  }
  ASSERT_TRUE(mine.empty() ? end == start : end == mine.rbegin()->first);
}

void Walk::step() {
  switch (pick(14)) {
    case 0:
    case 1: produce(); break;
    case 2:
    case 3:
    case 4: fetch(member(), false); break;
    case 5:
    case 6:
    case 7:
    case 8: acknowledge(); break;
    case 9: expire(); break;
    case 10: close(); break;
    case 11: chance(3) ? move_log_start() : send_letters(); break;
    case 12: chance(3) ? compact() : produce(); break;
    default:
      if (chance(3))
        crash();
      else if (chance(3))
        set_limit(1 + pick(6));
      else if (chance(2))
        held_.limits.max_record_locks = 10 + pick(50);
  }
  if (!testing::Test::HasFatalFailure()) check();
}

// Whoever asks long enough gets everything that is left, once.
void Walk::drain() {
  for (int round = 0; round < 2000 && !testing::Test::HasFatalFailure(); ++round) {
    held_.now_ms += 100000;
    held_.expire(held_.now_ms);
    store();
    for (auto& [offset, record] : records_) {
      if (record.state == DeliveryState::acquired) give_back(record);
    }
    send_letters();
    const bool is_done =
        std::ranges::all_of(records_, [](const auto& one) { return one.second.is_terminal(); });
    if (is_done) return;
    fetch("z", true);
    const std::vector<AcquiredRecords> given = held_.acquisition.records;
    for (const AcquiredRecords& one : given) {
      ASSERT_EQ(held_.acknowledge("z", {{one.first_offset, one.last_offset, {acknowledge_accept}}}),
                "");
      store();
      for (std::int64_t at = one.first_offset; at <= one.last_offset; ++at) {
        if (records_.contains(at))
          records_[at] = {DeliveryState::acknowledged, one.delivery_count, "", 0};
      }
    }
    check();
  }
  FAIL() << "records are left that nobody gets: " << held_.text();
}

TEST(ShareModel, EveryRecordIsHeldByOneAndDeliveredUntilItIsSettled) {
  const char* const asked = std::getenv("MUSTER_SHARE_SEEDS");
  const std::uint64_t seeds = asked == nullptr ? 2000 : std::strtoull(asked, nullptr, 10);
  const int steps = asked == nullptr ? 60 : 600;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    SCOPED_TRACE(seed);
    Walk walk(seed);
    for (int at = 0; at < steps && !HasFatalFailure(); ++at) walk.step();
    if (!HasFatalFailure()) walk.drain();
    if (HasFatalFailure()) return;
  }
}

}  // namespace
}  // namespace muster::share
