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
};

struct ImportConsent {
  bool replace = false;  // the store may have records
  bool partial = false;  // the file may lack shards, which are then empty
};

// Changes no record unless the whole file is intact and fits the store. If it fails after that,
// hosts refuse the unfinished shards.
[[nodiscard]] Result<Imported> import_state(const HostConfig& config,
                                            const Composition& composition,
                                            const std::filesystem::path& file,
                                            ImportConsent consent);

// Replaces damaged shards of groups with those of the file, or with empty ones. Hosts may be
// running. `report` gets each shard's number of records, or why it was not replaced.
[[nodiscard]] Result<> restore_shards(
    const HostConfig& config, const Composition& composition,
    const std::optional<std::filesystem::path>& file, const std::vector<std::uint32_t>& shards,
    const std::function<void(std::uint32_t shard, const Result<std::size_t>&)>& report);

}  // namespace muster::host::state
