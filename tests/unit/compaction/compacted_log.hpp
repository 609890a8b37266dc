// A partition that a test writes to, compacts step by step, and reads as a consumer does.
#pragma once

#include <gtest/gtest.h>

#include <codecs/codec.hpp>
#include <map>
#include <set>

#include <muster/sdk/text.hpp>

#include "compaction/schedule.hpp"
#include "kit.hpp"
#include "log/disk_storage.hpp"
#include "log/memory_log.hpp"

namespace muster::embedded::test {

struct Entry {
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::int64_t timestamp = start_ms;
  std::int64_t offset = -1;

  friend bool operator==(const Entry&, const Entry&) = default;
  friend std::ostream& operator<<(std::ostream& out, const Entry& entry) {
    return out << entry.offset << ':' << entry.key.value_or("null") << '='
               << entry.value.value_or("null").substr(0, 20) << '@' << entry.timestamp;
  }
};

// Each record gets one header, whose key is the record's key.
inline Buffer batch_of(const std::vector<Entry>& entries,
                       const protocol::BatchOptions& options = {},
                       protocol::Compression codec = protocol::Compression::none) {
  protocol::BatchBuilder builder(options);
  for (const Entry& entry : entries) {
    const std::string name = entry.key.value_or("");
    const std::array headers{protocol::RecordHeader{name}};
    protocol::NewRecord record{.timestamp = entry.timestamp, .headers = headers};
    if (entry.key) record.key = protocol::as_bytes(*entry.key);
    if (entry.value) record.value = protocol::as_bytes(*entry.value);
    builder.add(record);
  }
  Buffer plain;
  builder.finish(plain);
  return compressed(plain, codec);
}

inline std::vector<Entry> entries_of(const protocol::RecordBatchView& batch) {
  EXPECT_TRUE(batch.validate());
  Buffer block;
  const auto source =
      codecs::open_stream(static_cast<std::uint8_t>(batch.compression()), batch.records());
  for (Bytes piece = source->next().value(); !piece.empty(); piece = source->next().value()) {
    block.insert(block.end(), piece.begin(), piece.end());
  }
  std::vector<Entry> entries;
  protocol::RecordReader reader(block, batch.record_count());
  for (protocol::Record record; reader.next(record);) {
    Entry entry{{}, {}, batch.timestamp_of(record), batch.offset_of(record)};
    if (record.key) entry.key = protocol::as_text(*record.key);
    if (record.value) entry.value = protocol::as_text(*record.value);
    if (!batch.is_control()) {
      EXPECT_EQ(record.headers.at(0).key, entry.key.value_or(""));
    }
    entries.push_back(std::move(entry));
  }
  EXPECT_TRUE(reader.ok()) << reader.error();
  if (!entries.empty()) {
    EXPECT_EQ(std::ranges::max(entries, {}, &Entry::timestamp).timestamp, batch.max_timestamp());
  }
  return entries;
}

class CompactedLog {
 public:
  static constexpr std::int64_t producer_expiration_ms = 86'400'000;

  explicit CompactedLog(bool durable) : durable_(durable) {
    configure({});
    open();
  }

  // Unless `overrides` say otherwise, each batch gets a segment, and any dirty segment is cleaned.
  void configure(ConfigOverrides overrides) {
    overrides.insert({{"cleanup.policy", "compact"},
                      {"internal.segment.bytes", "1"},
                      {"min.cleanable.dirty.ratio", "0"},
                      {"delete.retention.ms", "1000"}});
    config_ = TopicConfig::make(std::move(overrides), {}).value();
  }
  void restart() {
    schedule_ = {};
    if (durable_) open();
  }

  // Returns the base offset.
  std::int64_t append(const Buffer& bytes) {
    const auto owner = std::make_shared<Buffer>(bytes);
    const CheckedBatch batch{{owner, owner->data()}, owner->size()};
    AppendTerms with_guard = terms();
    if (batch.view().is_transactional()) {
      with_guard.guard = partition->start_verification(batch, false, now_ms);
    }
    const Appended appended = partition->append(batch, with_guard);
    EXPECT_EQ(appended.error, Error::none) << appended.fault;
    return appended.base_offset;
  }
  void end_transaction(std::int64_t producer_id, bool commit, std::int16_t epoch = 0) {
    Marker marker;
    marker.producer_id = producer_id;
    marker.producer_epoch = epoch;
    marker.coordinator_epoch = 0;
    marker.commit = commit;
    EXPECT_EQ(partition->append_marker(marker, terms()).error, Error::none);
  }

  // Runs the pass that is due, and returns whether there was one.
  bool pass(const std::function<bool(std::int64_t)>& proceed = [](std::int64_t) { return true; }) {
    const auto due = schedule_.check(*partition, *config_, now_ms).value();
    if (!due) return false;
    const auto result =
        run_pass(partition->log_to_compact(), {.dirty = due->dirty,
                                               .producers = partition->producer_entries(now_ms),
                                               .now_ms = now_ms,
                                               .delete_retention_ms = config_->delete_retention_ms,
                                               .segment_bytes = merged_bytes,
                                               .map_bytes = map_bytes,
                                               .map_load_factor = 0.9,
                                               .proceed = proceed});
    if (!result) throw std::runtime_error(result.error().what);
    if (result->completed) schedule_.completed(*due, *result);
    return true;
  }
  // Returns the number of passes until none is due.
  int clean() {
    int passes = 0;
    while (pass()) {
      if (++passes > 10'000) throw std::runtime_error("compaction does not end");
    }
    return passes;
  }
  int close_and_clean() {
    EXPECT_TRUE(partition->close_segment());
    return clean();
  }

  // One fetch, filtered as a consumer filters it. Advances `position`.
  std::vector<Entry> fetch(std::int64_t& position, bool read_committed,
                           std::int64_t max_bytes) const {
    const PartitionOffsets offsets = partition->offsets();
    const std::int64_t end = offsets.readable_end(read_committed);
    position = std::max(position, offsets.start);
    if (position >= end) return {};
    const Buffer bytes = bytes_of(partition->log().read({position, end, max_bytes, true}));
    if (bytes.empty()) throw std::runtime_error("a consumer is stuck");
    auto ranges = partition->log().aborted(position, end).value();
    std::set<std::int64_t> aborting;
    std::vector<Entry> found;
    for (const auto& batch : protocol::Batches(bytes)) {
      std::erase_if(ranges, [&](const AbortedRange& range) {
        if (range.first_offset > batch.last_offset()) return false;
        aborting.insert(range.producer_id);
        return true;
      });
      for (Entry& entry : entries_of(batch)) {
        if (batch.is_control()) {
          const auto type = protocol::control_type(protocol::as_bytes(entry.key.value()));
          if (type == protocol::ControlType::abort) aborting.erase(batch.producer_id());
        } else if (entry.offset >= position && !(read_committed && batch.is_transactional() &&
                                                 aborting.contains(batch.producer_id()))) {
          found.push_back(std::move(entry));
        }
      }
      position = batch.next_offset();
    }
    return found;
  }
  [[nodiscard]] std::vector<Entry> read(bool read_committed,
                                        std::int64_t max_bytes = 1 << 20) const {
    std::vector<Entry> all;
    for (std::int64_t at = 0; at < partition->offsets().readable_end(read_committed);) {
      std::ranges::move(fetch(at, read_committed, max_bytes), std::back_inserter(all));
    }
    return all;
  }

  // The batches, such as "0:a=1,1:b=null | commit 7 | empty 7", without those that pad a segment.
  [[nodiscard]] std::string text() const {
    std::string out;
    const Buffer bytes = all_bytes();
    for (const auto& batch : protocol::Batches(bytes)) {
      std::string one;
      for (const Entry& entry : entries_of(batch)) {
        one += batch.is_control()
                   ? sdk::text(entry.key->back() == 0 ? "abort " : "commit ", batch.producer_id())
                   : sdk::text(one.empty() ? "" : ",", entry.offset, ":",
                               entry.key.value_or("null"), "=", entry.value.value_or("null"));
      }
      if (one.empty() && batch.has_producer_id()) one = sdk::text("empty ", batch.producer_id());
      if (!one.empty()) out += (out.empty() ? "" : " | ") + one;
    }
    return out;
  }
  [[nodiscard]] Buffer all_bytes() const {
    Buffer all;
    const PartitionOffsets offsets = partition->offsets();
    for (std::int64_t at = offsets.start; at < offsets.end;) {
      const StoredBatch read = copy_batches(partition->log(), at, offsets.end, 1 << 20).value();
      if (read.bytes.empty()) throw std::runtime_error("the log ends early");
      for (const auto& batch : protocol::Batches(read.bytes)) at = batch.next_offset();
      all.insert(all.end(), read.bytes.begin(), read.bytes.end());
    }
    return all;
  }

 private:
  void open() {
    partition.reset();
    storage_.reset();
    if (durable_) {
      storage_ = DiskStorage::open(folder_.path(), id_of(9)).value();
    } else {
      storage_ = std::make_shared<MemoryLogs>();
    }
    partition.emplace(storage_->open(id_of(1), 0, now_ms - producer_expiration_ms).value(),
                      producer_expiration_ms);
  }
  [[nodiscard]] AppendTerms terms() const {
    return {.now = now_ms, .segment_bytes = config_->roll_bytes};
  }

  bool durable_;
  ScratchFolder folder_;
  std::shared_ptr<LogStorage> storage_;
  std::optional<TopicConfig> config_;
  CompactionSchedule schedule_;

 public:
  std::int64_t now_ms = start_ms;
  std::size_t map_bytes = 1 << 20;
  std::int64_t merged_bytes = 1 << 20;
  std::optional<Partition> partition;
};

}  // namespace muster::embedded::test
