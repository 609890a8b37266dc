// Fills a configuration's store from a file. See docs/backup.md.
// Both functions throw std::system_error if they cannot create a temporary directory.
#pragma once

#include "plugins/registry.hpp"
#include "service/state/state_file.hpp"

#include <filesystem>
#include <functional>
#include <map>
#include <optional>

namespace muster::host::state {

struct Imported {
  FileHeader header;
  std::uint64_t records = 0;
  // How many records of each type no bound plugin reads.
  std::map<std::int16_t, std::uint64_t> unclaimed = {};
  std::vector<std::string> changes = {};  // of steering and group configs, one line each
};

struct ImportConsent {
  bool replace = false;  // the store may have records
  bool partial = false;  // the file may lack shards, which are then empty
  bool dry_run = false;  // no record is written, and the hosts of a shared store may run
};

// Changes no record unless the whole file is intact and fits the store. If it fails after that,
// hosts refuse the unfinished shards.
[[nodiscard]] Result<Imported> import_state(const HostConfig& config,
                                            const Composition& composition,
                                            const std::filesystem::path& file,
                                            ImportConsent consent);

struct RestoreOrder {
  std::optional<std::filesystem::path> file;  // without one, the shards become empty
  std::vector<std::uint32_t> shards;          // empty for all that are damaged
  bool dry_run = false;
};

// Replaces damaged shards of groups. Hosts may be running. `report` gets each shard's records and
// changes, or why it was not replaced.
[[nodiscard]] Result<> restore_shards(
    const HostConfig& config, const Composition& composition, const RestoreOrder& order,
    const std::function<void(std::uint32_t shard, const Result<Imported>&)>& report);

}  // namespace muster::host::state
