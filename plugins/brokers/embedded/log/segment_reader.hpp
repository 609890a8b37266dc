// Reads a segment's files without trusting them. Never writes. I/O errors are thrown; a missing
// file reads as an empty one.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <vector>

#include <database/files.hpp>
#include <muster/protocol/record_batch.hpp>

#include "log/index_entry.hpp"
#include "log/segment_name.hpp"

namespace muster::embedded {

// Turns an exception of `body` into a StorageError.
template <class Body>
auto catch_storage_error(const Body& body) -> Stored<decltype(body())> {
  try {
    if constexpr (std::is_void_v<decltype(body())>) {
      body();
      return {};
    } else {
      return body();
    }
  } catch (const std::exception& error) {
    return std::unexpected(StorageError{error.what()});
  }
}

// The reverse of catch_storage_error.
template <class T>
T value_or_throw(Stored<T> result) {
  if (!result) throw std::runtime_error(result.error().what);
  if constexpr (!std::is_void_v<T>) return *std::move(result);
}

// The producers at `position`, or nothing if that snapshot is missing or damaged.
std::optional<std::vector<ProducerEntry>> read_snapshot(const std::string& folder,
                                                        std::int64_t position);

class SegmentReader {
 public:
  // The leading batches that are intact and have consecutive offsets. In a cleaned segment the
  // offsets only have to ascend within the range of its name.
  struct Run {
    std::int64_t bytes = 0;
    std::int64_t entries = 0;
    std::optional<IndexEntry> first, last;
    bool index_matches = true;
    bool has_empty_batch = false;  // only scan() finds out
  };

  SegmentReader(const std::string& folder, const SegmentName& name);

  bool has_log() const { return log_.exists(); }
  bool has_index() const { return index_.exists(); }
  std::int64_t log_bytes() const { return log_.size(); }
  std::int64_t index_bytes() const { return index_.size(); }
  std::int64_t index_entries() const { return index_bytes() / std::int64_t{index_entry_size}; }

  // Each returns nothing where the bytes are missing or damaged.
  std::optional<IndexEntry> entry(std::int64_t number);
  std::optional<IndexEntry> last_valid_entry();
  // The view is valid until the next call.
  std::optional<protocol::RecordBatchView> batch_at(std::int64_t byte);

  // The entry of a batch, not yet placed. The file's modification time replaces the write time.
  IndexEntry derive_entry(const protocol::RecordBatchView& batch) const;
  // Takes the run from the ends of the index, if they fit the log's size.
  std::optional<Run> skim();
  // Checks every batch that starts before byte `limit`. `previous` ends the preceding segment.
  Run scan(std::int64_t limit, std::optional<IndexEntry> previous,
           const std::function<void(const IndexEntry&)>& visit = {});

 private:
  class BufferedFile {
   public:
    BufferedFile(const std::string& path, std::int64_t read_ahead);
    bool exists() const { return file_.has_value(); }
    std::int64_t size() const { return size_; }
    // Empty unless the whole range is in the file.
    protocol::Bytes read(std::int64_t at, std::int64_t count);

   private:
    const std::int64_t read_ahead_;
    std::optional<database::File> file_;
    std::int64_t size_ = 0;
    std::int64_t buffered_at_ = 0;
    protocol::Buffer buffer_;
  };

  const SegmentName name_;
  BufferedFile log_, index_;
  std::int64_t modified_ms_ = 0;
};

}  // namespace muster::embedded
