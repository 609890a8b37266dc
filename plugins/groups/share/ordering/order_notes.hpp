// The notes that change a partition's KeyOrder. Values, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "ordering/key_order.hpp"
#include "topic_partition.hpp"

namespace muster::share {

// Drops the cache and abandons the read in flight. A new order reads the window again.
struct OrderSet {
  TopicPartition id;
  bool is_on = false;
  bool is_read_committed = false;
  static auto fields(auto& self) { return std::tie(self.id, self.is_on, self.is_read_committed); }
};

struct BatchesRead {
  TopicPartition id;
  std::vector<protocol::Bytes> batches;
  ReadPosition next;
  static auto fields(auto& self) { return std::tie(self.id, self.batches, self.next); }
};

struct SplitStarted {
  TopicPartition id;
  std::uint64_t run = 0;
  static auto fields(auto& self) { return std::tie(self.id, self.run); }
};

struct RecordsSplit {
  TopicPartition id;
  SplitRecords split;
  std::int64_t retry_at_ms = 0;
  static auto fields(auto& self) { return std::tie(self.id, self.split, self.retry_at_ms); }
};

struct RecordsAdmitted {
  TopicPartition id;
  std::int64_t up_to = 0;
  static auto fields(auto& self) { return std::tie(self.id, self.up_to); }
};

struct LogStartChecked {
  TopicPartition id;
  std::int64_t offset = 0;  // 0 if the broker did not give it
  std::int64_t at_ms = 0;
  static auto fields(auto& self) { return std::tie(self.id, self.offset, self.at_ms); }
};

struct CacheTrimmed {
  TopicPartition id;
  std::int64_t from = 0;
  static auto fields(auto& self) { return std::tie(self.id, self.from); }
};

// The group delivers nothing until these have opened a session or left.
struct MembersAwaited {
  std::vector<std::string> members;
  std::int64_t until_ms = 0;
  static auto fields(auto& self) { return std::tie(self.members, self.until_ms); }
};

}  // namespace muster::share
