// Reads and writes the file of `muster state export`, one record at a time. docs/storage-formats.md
// has the layout. It is a released format: a change needs a new version, and old versions stay
// readable.
#pragma once

#include <cstdint>
#include <expected>
#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host::state {

// The error is a message for the user.
template <class Value = void>
using Result = std::expected<Value, std::string>;

inline constexpr std::string_view file_magic = "MUSTERST";

struct FileHeader {
  std::int64_t created_ms = 0;
  std::uint32_t shards = 0;  // of each space
  std::vector<std::string> spaces;
  // The shards that could not be read, by their ascending positions in the file. They are empty.
  std::vector<std::uint32_t> missing = {};

  friend bool operator==(const FileHeader&, const FileHeader&) = default;
};

struct Record {
  std::string key;
  std::string value;

  friend bool operator==(const Record&, const Record&) = default;
};

// The caller writes every shard of every space, in order, and checks the stream for errors.
class FileWriter {
 public:
  FileWriter(std::ostream& out, const FileHeader& header);

  // Fails if the format cannot hold the record.
  [[nodiscard]] Result<> add(std::string_view key, std::string_view value);
  void end_shard();

 private:
  void put(std::string_view bytes);
  void put_number(std::uint64_t value, int bytes);
  void put_checksum();

  std::ostream& out_;
  std::uint32_t checksum_ = 0;
};

// Returns only what has passed its checksum. An error completes a sentence that starts with the
// file's name; do not read on after one.
class FileReader {
 public:
  [[nodiscard]] static Result<FileReader> open(std::istream& in);

  [[nodiscard]] const FileHeader& header() const { return header_; }
  // Reads the current shard's next record. Returns false at its end, and moves to the next shard.
  [[nodiscard]] Result<bool> next(Record& record);
  // Call it after the last shard. Fails if the file goes on.
  [[nodiscard]] Result<> finish();

 private:
  explicit FileReader(std::istream& in) : in_(&in) {}

  // These do nothing once `error_` is set.
  void take(std::string& bytes, std::size_t size);
  std::uint64_t take_number(int bytes);
  void verify_checksum();
  void report_damage(std::string_view what);

  std::istream* in_;
  FileHeader header_;
  std::uint32_t checksum_ = 0;
  std::uint64_t position_ = 0;
  std::string error_;
};

}  // namespace muster::host::state
