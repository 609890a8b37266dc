#include "service/state/state_file.hpp"

#include <muster/protocol/crc32c.hpp>

#include <algorithm>
#include <istream>
#include <ostream>
#include <set>

namespace muster::host::state {
namespace {

constexpr std::uint64_t complete_version = 1;
// An older release must not take such a file for the whole state.
constexpr std::uint64_t partial_version = 2;
constexpr std::size_t min_key_bytes = 2;  // Its record type. A size of 0 ends a shard.
constexpr std::size_t max_record_bytes = std::size_t{1} << 30;

std::uint32_t extend(std::uint32_t checksum, std::string_view bytes) {
  return protocol::crc32c({reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()},
                          checksum);
}

bool is_valid(const FileHeader& header) {
  const std::set<std::string> distinct(header.spaces.begin(), header.spaces.end());
  return header.shards != 0 && distinct.size() == header.spaces.size() && !distinct.contains("") &&
         std::ranges::adjacent_find(header.missing, std::greater_equal()) == header.missing.end() &&
         (header.missing.empty() || header.missing.back() / header.shards < header.spaces.size());
}

}  // namespace

FileWriter::FileWriter(std::ostream& out, const FileHeader& header) : out_(out) {
  put(file_magic);
  put_number(header.missing.empty() ? complete_version : partial_version, 2);
  put_number(static_cast<std::uint64_t>(header.created_ms), 8);
  put_number(header.shards, 4);
  put_number(header.spaces.size(), 1);
  for (const std::string& space : header.spaces) {
    put_number(space.size(), 1);
    put(space);
  }
  if (!header.missing.empty()) put_number(header.missing.size(), 4);
  for (const std::uint32_t position : header.missing) put_number(position, 4);
  put_checksum();
}

Result<> FileWriter::add(std::string_view key, std::string_view value) {
  if (key.size() < min_key_bytes) return std::unexpected("a key has fewer than 2 bytes");
  if (key.size() + value.size() > max_record_bytes) {
    return std::unexpected("a record is larger than 1 GiB");
  }
  put_number(key.size(), 4);
  put_number(value.size(), 4);
  put(key);
  put(value);
  put_checksum();
  return {};
}

void FileWriter::end_shard() {
  put_number(0, 4);
  put_checksum();
}

void FileWriter::put(std::string_view bytes) {
  checksum_ = extend(checksum_, bytes);
  out_.write(bytes.data(), static_cast<std::streamsize>(bytes.size()));
}

void FileWriter::put_number(std::uint64_t value, int bytes) {
  std::string text;
  while (bytes-- > 0) text += static_cast<char>(value >> (8 * bytes));
  put(text);
}

// A checksum covers no earlier checksum. A CRC over its own value is a constant, which would hide
// missing and reordered records.
void FileWriter::put_checksum() {
  const std::uint32_t checksum = checksum_;
  put_number(checksum, 4);
  checksum_ = checksum;
}

Result<FileReader> FileReader::open(std::istream& in) {
  FileReader reader(in);
  std::string magic;
  reader.take(magic, file_magic.size());
  if (!in.bad() && (!reader.error_.empty() || magic != file_magic)) {
    return std::unexpected("was not written by `muster state export`");
  }
  const std::uint64_t version = reader.take_number(2);
  if (reader.error_.empty() && version != complete_version && version != partial_version) {
    return std::unexpected("has format version " + std::to_string(version) +
                           ", but this release reads versions 1 and 2; upgrade Muster");
  }
  FileHeader& header = reader.header_;
  header.created_ms = static_cast<std::int64_t>(reader.take_number(8));
  header.shards = static_cast<std::uint32_t>(reader.take_number(4));
  header.spaces.resize(reader.take_number(1));
  for (std::string& space : header.spaces) reader.take(space, reader.take_number(1));
  const std::uint64_t missing = version == partial_version ? reader.take_number(4) : 0;
  while (header.missing.size() < missing && reader.error_.empty()) {
    header.missing.push_back(static_cast<std::uint32_t>(reader.take_number(4)));
  }
  reader.verify_checksum();
  if (!is_valid(header) || (version == partial_version && missing == 0))
    reader.report_damage("an invalid header");
  if (!reader.error_.empty()) return std::unexpected(reader.error_);
  return reader;
}

Result<bool> FileReader::next(Record& record) {
  const std::uint64_t key_size = take_number(4);
  if (key_size != 0) {
    const std::uint64_t value_size = take_number(4);
    if (key_size < min_key_bytes || key_size + value_size > max_record_bytes) {
      report_damage("an invalid record size");
    }
    take(record.key, key_size);
    take(record.value, value_size);
  }
  verify_checksum();
  if (!error_.empty()) return std::unexpected(error_);
  return key_size != 0;
}

Result<> FileReader::finish() {
  if (in_->peek() != std::istream::traits_type::eof()) report_damage("data after the last shard");
  if (!error_.empty()) return std::unexpected(error_);
  return {};
}

void FileReader::take(std::string& bytes, std::size_t size) {
  // The size is not verified yet, so memory grows only as bytes arrive.
  constexpr std::size_t step = std::size_t{1} << 20;
  bytes.clear();
  while (error_.empty() && bytes.size() < size) {
    const std::size_t at = bytes.size();
    bytes.resize(std::min(size, at + step));
    in_->read(bytes.data() + at, static_cast<std::streamsize>(bytes.size() - at));
    position_ += static_cast<std::uint64_t>(in_->gcount());
    if (!*in_) {
      error_ = (in_->bad() ? "cannot be read after " : "is incomplete: it ends after ") +
               std::to_string(position_) + " bytes";
    }
  }
  checksum_ = extend(checksum_, bytes);
}

std::uint64_t FileReader::take_number(int bytes) {
  std::string text;
  take(text, static_cast<std::size_t>(bytes));
  std::uint64_t value = 0;
  for (const char byte : text) value = value << 8 | static_cast<std::uint8_t>(byte);
  return error_.empty() ? value : 0;
}

void FileReader::verify_checksum() {
  const std::uint32_t expected = checksum_;
  if (take_number(4) != expected) report_damage("a wrong checksum");
  checksum_ = expected;
}

void FileReader::report_damage(std::string_view what) {
  if (!error_.empty()) return;
  error_ = "is damaged: it has " + std::string(what) + " at byte " + std::to_string(position_);
}

}  // namespace muster::host::state
