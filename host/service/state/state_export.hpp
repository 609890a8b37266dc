// Copies the state of a configuration's store to a file. See docs/backup.md.
#pragma once

#include "plugins/registry.hpp"
#include "service/state/state_file.hpp"

#include <filesystem>
#include <optional>
#include <stop_token>

namespace muster::host::state {

inline constexpr std::string_view incomplete_suffix = ".incomplete";

struct Exported {
  FileHeader header;
  std::filesystem::path file = {};
  std::uint64_t records = 0;
  std::vector<std::string> gaps = {};  // why each missing shard could not be read
};

// Replaces `file` only if it is an earlier export, and never one with records by one without. An
// export that lacks damaged shards of a shared store gets `incomplete_suffix` if `file` is a
// complete one. A running host passes `stop`; its exports log nothing and always get that suffix.
// Throws std::system_error if it cannot create a temporary directory.
[[nodiscard]] Result<Exported> export_state(const HostConfig& config,
                                            const Composition& composition,
                                            const std::filesystem::path& file,
                                            const std::stop_token& stop = {});

// Whether the file is an intact export without a record.
[[nodiscard]] bool is_empty_export(const std::filesystem::path& file);

// Returns nothing unless the file begins like an export.
[[nodiscard]] std::optional<FileHeader> header_of(const std::filesystem::path& file);

}  // namespace muster::host::state
