// What the records that were given up say, from the batches that a Fetch brought: for groups whose
// dead letters are copies. One thread.
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/protocol/record_batch.hpp>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "partition/outcome.hpp"

namespace muster::share {

// Views into the batches that were fetched, or into what they were unpacked to.
struct RecordContent {
  std::optional<protocol::Bytes> key;
  std::optional<protocol::Bytes> value;
};

class SourceRecords {
 public:
  // wanted: ascending, not empty. The batches are those at its first offset.
  SourceRecords(protocol::Bytes batches, std::span<const DeadLetters> wanted, std::size_t max_bytes,
                protocol::Error read_error = protocol::Error::none);

  // NULL: there is no such record (any more), or its batch cannot be decoded.
  [[nodiscard]] const RecordContent* find(std::int64_t offset) const;
  [[nodiscard]] std::string why_missing(std::int64_t offset) const;
  // The last offset of which find() tells; what lies behind takes another Fetch.
  [[nodiscard]] std::int64_t known_to() const { return known_to_; }

 private:
  // False: there is no room for more.
  bool collect(const protocol::RecordBatchView& batch);
  bool collect(const protocol::RecordBatchView& batch, const protocol::Record& record);
  [[nodiscard]] bool is_wanted(std::int64_t offset);

  std::span<const DeadLetters> wanted_;  // that are still to come
  std::size_t max_bytes_;
  std::size_t bytes_ = 0;
  std::size_t unpacked_bytes_ = 0;
  std::int64_t known_to_;
  protocol::Error read_error_;
  std::vector<protocol::RecordBatchView> undecoded_;
  std::map<std::int64_t, RecordContent> records_;
  std::deque<protocol::Buffer> unpacked_;
};

}  // namespace muster::share
