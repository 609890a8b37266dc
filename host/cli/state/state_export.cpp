// `muster state export`.
#include "cli/state/transfer.hpp"

#include "cli/state/offline_store.hpp"
#include "runtime/import_mark.hpp"
#include "service/data_folder.hpp"
#include "service/storage.hpp"

#include <base/durable_file.hpp>
#include <base/temporary_directory.hpp>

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

Result<Transfer> write_file(OfflineStore& store, bool is_shared, const FileHeader& header,
                            base::PendingFile& file) {
  Transfer done{header};
  FileWriter writer(file.stream(), header);
  const auto add = [&](std::string_view key, std::string_view value) -> Result<> {
    if (key == import_mark_key) return std::unexpected(std::string(unfinished_import));
    ++done.records;
    const Result<> added = writer.add(key, value);
    return added ? file.check() : added;
  };
  for (const ShardId& shard : shards_of(header.spaces, header.shards)) {
    const Result<> read = is_shared ? store.read_shared(shard, add) : store.load(shard, add);
    if (!read) return std::unexpected(read.error());
    writer.end_shard();
    if (const Result<> written = file.check(); !written) return std::unexpected(written.error());
  }
  if (const Result<> published = file.publish(); !published) {
    return std::unexpected(published.error());
  }
  return done;
}

}  // namespace

Result<Transfer> export_state(const HostConfig& config, const Composition& composition,
                              const std::filesystem::path& file) {
  if (!may_overwrite(file)) {
    return std::unexpected(file.string() +
                           " exists and is not an earlier export; choose another name");
  }
  base::PendingFile pending(file);
  const Result<> created = pending.create(base::PendingFile::Place::any_directory);
  if (!created) return std::unexpected(created.error());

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
  OfflineStore store(config, composition, uses_own ? own : substitute);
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
  return write_file(store, is_shared, header, pending);
}

}  // namespace muster::host::state
