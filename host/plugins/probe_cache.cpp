// ProbeCache: one hash a line; appended, never rewritten.
#include "plugins/probe.hpp"

#include <base/ascii.hpp>

#include <xxhash.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <memory>
#include <vector>

namespace muster::host {
namespace {

constexpr std::size_t block_size = std::size_t{1} << 18;

// A new border means a new look at everything.
constexpr const char* cache_name = "probed-plugins-0.1";

}  // namespace

ProbeCache::ProbeCache(std::filesystem::path folder) {
  if (!folder.empty()) file_ = std::move(folder) / cache_name;
}

bool ProbeCache::knows(std::uint64_t content_hash) const {
  std::ifstream in(file_);
  const std::string wanted = base::hex_number(content_hash);
  for (std::string line; std::getline(in, line);) {
    if (line == wanted) return true;
  }
  return false;
}

void ProbeCache::add(std::uint64_t content_hash) {
  if (file_.empty()) return;
  std::error_code ignored;
  std::filesystem::create_directories(file_.parent_path(), ignored);
  std::ofstream(file_, std::ios::app) << base::hex_number(content_hash) + "\n";
}

std::expected<std::uint64_t, std::string> content_hash(
    const std::filesystem::path& file, const std::function<void(std::string_view)>& each_block) {
  std::ifstream in(file, std::ios::binary);
  if (!in) {
    const std::string why = std::strerror(errno);
    return std::unexpected(file.string() + ": cannot read the " +
                           (file.extension() == ".so" ? "library: " : "file: ") + why);
  }
  // Block by block: every start does this for every plugin.
  const std::unique_ptr<XXH3_state_t, decltype(&XXH3_freeState)> state(XXH3_createState(),
                                                                       XXH3_freeState);
  XXH3_64bits_reset(state.get());
  std::vector<char> block(block_size);
  while (in) {
    in.read(block.data(), static_cast<std::streamsize>(block.size()));
    XXH3_64bits_update(state.get(), block.data(), static_cast<std::size_t>(in.gcount()));
    if (each_block) each_block({block.data(), static_cast<std::size_t>(in.gcount())});
  }
  return XXH3_64bits_digest(state.get());
}

}  // namespace muster::host
