// libFuzzer target: the reader of state files. The input is read as it is, and as edits of a valid
// file, which get past the checksums before them. Whatever is accepted must be written back
// byte for byte.
#include <cstdlib>
#include <sstream>

#include "service/state/state_file.hpp"

namespace {

using muster::host::state::FileReader;
using muster::host::state::FileWriter;

bool is_accepted(const std::string& bytes) {
  std::istringstream in(bytes);
  auto reader = FileReader::open(in);
  if (!reader) return false;
  std::ostringstream out;
  FileWriter writer(out, reader->header());
  muster::host::state::Record record;
  for (std::size_t left = reader->header().shards * reader->header().spaces.size(); left > 0;) {
    const auto more = reader->next(record);
    if (!more) return false;
    if (!*more) {
      writer.end_shard();
      --left;
    } else if (!writer.add(record.key, record.value)) {
      std::abort();
    }
  }
  if (!reader->finish()) return false;
  if (out.str() != bytes) std::abort();
  return true;
}

std::string valid_file() {
  std::ostringstream out;
  FileWriter writer(out, {1, 2, {"groups", "transactions"}, {0}});
  for (std::size_t shard = 0; shard < 4; ++shard) {
    for (std::size_t size = 0; size < shard; ++size)
      (void)writer.add("key", std::string(size, 'v'));
    writer.end_shard();
  }
  if (!is_accepted(out.str())) std::abort();
  return out.str();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const std::string valid = valid_file();
  is_accepted({reinterpret_cast<const char*>(data), size});
  std::string edited = valid;
  // Three bytes per edit: its kind, the position and the new value.
  for (; size >= 3 && !edited.empty(); data += 3, size -= 3) {
    const std::size_t at = data[1] % edited.size();
    if (data[0] < 200) edited[at] = static_cast<char>(data[2]);
    if (data[0] >= 200 && data[0] < 228) edited.erase(at, data[2]);
    if (data[0] >= 228) edited.insert(at, valid, data[2] % valid.size(), data[0] - 227U);
  }
  is_accepted(edited);
  return 0;
}
