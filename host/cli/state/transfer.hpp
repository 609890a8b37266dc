// Copies the state of a configuration's store to a file and back. See docs/backup.md.
// Both functions throw std::system_error if they cannot create a temporary directory.
#pragma once

#include "cli/state/state_file.hpp"
#include "plugins/registry.hpp"

#include <filesystem>
#include <map>

namespace muster::host::state {

struct Transfer {
  FileHeader header;
  std::uint64_t records = 0;
  // Of an import: how many records of each type no bound plugin reads.
  std::map<std::int16_t, std::uint64_t> unclaimed = {};
};

// Replaces `file` only if it is an earlier export, and only with a complete one.
[[nodiscard]] Result<Transfer> export_state(const HostConfig& config,
                                            const Composition& composition,
                                            const std::filesystem::path& file);

// Changes no record unless the whole file is intact and fits the store. If it fails after that,
// hosts refuse the unfinished shards.
[[nodiscard]] Result<Transfer> import_state(const HostConfig& config,
                                            const Composition& composition,
                                            const std::filesystem::path& file, bool replace);

}  // namespace muster::host::state
