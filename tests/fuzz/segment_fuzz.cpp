// libFuzzer target: a segment and its index, damaged as the input says. Every batch before the
// first damaged byte must be found, and nothing outside the file.
#include <algorithm>
#include <array>
#include <cstdlib>

#include "log/segment_reader.hpp"
#include "support/scratch_folder.hpp"

namespace {

using muster::embedded::SegmentReader;
using muster::protocol::Buffer;
using Files = std::array<Buffer, 2>;  // The log and the index.

constexpr std::int64_t batches = 3;
constexpr std::int64_t no_limit = 1 << 20;

SegmentReader reader_of(const Files& files) {
  static const muster::testing::ScratchFolder folder;
  const std::string base(20, '0');
  folder.write(base + ".log", {files[0].begin(), files[0].end()});
  folder.write(base + ".index", {files[1].begin(), files[1].end()});
  return {folder.path(), {}};
}

Files intact_files() {
  Files files;
  for (std::int64_t offset = 0; offset < batches; ++offset) {
    muster::protocol::BatchBuilder builder({.base_offset = offset, .partition_leader_epoch = 0});
    builder.add({.timestamp = 1});
    builder.finish(files[0]);
  }
  reader_of(files).scan(no_limit, {}, [&](const muster::embedded::IndexEntry& entry) {
    std::ranges::copy(to_bytes(entry), std::back_inserter(files[1]));
  });
  return files;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const Files intact = intact_files();
  Files files = intact;
  // Three bytes per edit: the file and the kind of edit, the position, the new value.
  for (; size >= 3; data += 3, size -= 3) {
    Buffer& file = files[data[0] % 2];
    if (data[0] >= 250) file.resize(data[1]);
    if (data[1] < file.size()) file[data[1]] = data[2];
  }
  const auto undamaged = std::ranges::mismatch(files[0], intact[0]).in1 - files[0].begin();
  SegmentReader reader = reader_of(files);
  const SegmentReader::Run run = reader.scan(no_limit, {});
  if (run.bytes > reader.log_bytes() || run.entries < undamaged * batches / std::ssize(intact[0]))
    std::abort();
  if (const auto skimmed = reader.skim(); skimmed && skimmed->bytes > reader.log_bytes())
    std::abort();
  return 0;
}
