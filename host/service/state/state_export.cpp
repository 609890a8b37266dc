// `muster state export`.
#include "service/state/state_export.hpp"

#include "runtime/import_mark.hpp"
#include "service/data_folder.hpp"
#include "service/state/offline_store.hpp"
#include "service/storage.hpp"

#include <base/durable_file.hpp>
#include <base/temporary_directory.hpp>

#include <algorithm>
#include <chrono>
#include <fstream>

namespace muster::host::state {
namespace {

// With the arguments swapped, FILE is the configuration. An empty file may come from mktemp.
bool may_overwrite(const std::filesystem::path& file) {
  std::error_code unreadable;
  if (!std::filesystem::exists(std::filesystem::symlink_status(file, unreadable))) return true;
  if (!std::filesystem::is_regular_file(std::filesystem::symlink_status(file, unreadable))) {
    return false;
  }
  std::string start(file_magic.size(), '\0');
  std::ifstream(file, std::ios::binary).read(start.data(), std::ssize(start));
  return start == file_magic || std::filesystem::is_empty(file, unreadable);
}

Result<> start_file(const std::filesystem::path& file, std::optional<base::PendingFile>& pending) {
  if (!may_overwrite(file)) {
    return std::unexpected(file.string() +
                           " exists and is not an earlier export; choose another name");
  }
  return pending.emplace(file).create(base::PendingFile::Place::any_directory);
}

// Writes all shards but the missing ones. It adds those that it finds damaged to them, and the file
// must then be written again.
Result<> write_shards(OfflineStore& store, bool is_shared, Exported& done, base::PendingFile& file,
                      const std::stop_token& stop) {
  FileWriter writer(file.stream(), done.header);
  done.records = 0;
  const auto add = [&](std::string_view key, std::string_view value) -> Result<> {
    if (key == import_mark_key) return std::unexpected(std::string(unfinished_import));
    if (key == restored_mark_key || key == relay_mark_key) return {};
    ++done.records;
    const Result<> added = writer.add(key, value);
    return added ? file.check() : added;
  };
  std::vector<std::uint32_t>& missing = done.header.missing;
  const std::vector<ShardId> shards = shards_of(done.header.spaces, done.header.shards);
  for (std::uint32_t position = 0; position < shards.size(); ++position) {
    if (stop.stop_requested()) return std::unexpected("the host is shutting down");
    const auto place = std::ranges::lower_bound(missing, position);
    if (place == missing.end() || *place != position) {
      Result<> read =
          is_shared ? store.read_shared(shards[position], add) : store.load(shards[position], add);
      if (!read && (!is_shared || !store.found_damage() || missing.size() + 1 == shards.size()))
        return read;
      if (!read) {
        missing.insert(place, position);
        done.gaps.push_back(read.error());
      }
    }
    writer.end_shard();
    if (Result<> written = file.check(); !written) return written;
  }
  return {};
}

}  // namespace

std::optional<FileHeader> header_of(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  const auto reader = FileReader::open(in);
  return reader ? std::optional(reader->header()) : std::nullopt;
}

bool is_empty_export(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  auto reader = FileReader::open(in);
  if (!reader) return false;
  Record record;
  for (auto left = reader->header().shards * reader->header().spaces.size(); left > 0; --left) {
    if (reader->next(record).value_or(true)) return false;
  }
  return true;
}

Result<Exported> export_state(const HostConfig& config, const Composition& composition,
                              const std::filesystem::path& file, const std::stop_token& stop) {
  std::optional<base::PendingFile> pending;
  if (const Result<> started = start_file(file, pending); !started)
    return std::unexpected(started.error());

  const Registry& registry = *composition.registry;
  const std::string& name = registry.bound_store().definition;
  const bool is_shared = shared_store_of(registry) != nullptr;
  DataFolder own(config.data_dir);
  own.protect({name, registry.bound_broker().definition});
  std::error_code absent;
  if (!is_shared && std::filesystem::exists(config.data_dir, absent)) {
    if (std::string why = own.claim(); !why.empty()) return std::unexpected(std::move(why));
  }
  // A running host has locked the directory of a shared store, and an export creates none.
  const bool uses_own = !is_shared && std::filesystem::exists(config.data_dir / name, absent);
  const base::TemporaryDirectory scratch("muster-export");
  DataFolder substitute(scratch.path());
  OfflineStore store(config, composition, uses_own ? own : substitute, stop.stop_possible());
  if (const Result<> made = store.create(); !made) return std::unexpected(made.error());
  if (!is_shared && std::filesystem::exists(scratch.path() / name, absent)) {
    return std::unexpected("the store '" + name + "' has no state in " + config.data_dir.string() +
                           "; give the configuration and flags with which the host runs");
  }

  const auto now = std::chrono::system_clock::now().time_since_epoch();
  const FileHeader header{std::chrono::duration_cast<std::chrono::milliseconds>(now).count(),
                          config.shard_count, spaces_of(registry)};
  if (!is_shared) {
    if (const Result<> open = store.open(header.spaces); !open)
      return std::unexpected(open.error());
  }
  Exported done{header, file};
  Result<> result = write_shards(store, is_shared, done, *pending, stop);
  if (result && !done.gaps.empty()) {
    const std::optional<FileHeader> earlier = header_of(file);
    if (stop.stop_possible() || (earlier && earlier->missing.empty()))
      done.file += incomplete_suffix;
  }
  for (std::size_t known = 0;
       result && std::exchange(known, done.gaps.size()) != done.gaps.size();) {
    result = start_file(done.file, pending);
    if (result) result = write_shards(store, is_shared, done, *pending, stop);
  }
  if (result && done.records == 0 && header_of(done.file) && !is_empty_export(done.file)) {
    return std::unexpected(
        "the store is empty, so " + done.file.string() +
        ", which has records, was not replaced; delete it or choose another name");
  }
  if (result) result = pending->publish();
  if (!result) return std::unexpected(result.error());
  return done;
}

}  // namespace muster::host::state
