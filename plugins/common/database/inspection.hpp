// Finds and removes damage in the files of a closed RocksDB. RocksDB itself silently accepts a
// missing or truncated log, a truncated manifest, and zeroes in the middle of a log.
#pragma once

#include <rocksdb/options.h>

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include <database/ledger.hpp>
#include <muster/sdk/storage.hpp>

namespace muster::database {

std::optional<std::int64_t> wal_number(const std::filesystem::path& path);
std::optional<std::int64_t> manifest_number(const std::filesystem::path& path);
std::filesystem::path wal_path(const std::filesystem::path& folder, std::int64_t number);

struct Inspection {
  bool exists = false;
  std::vector<std::string> damage;  // each names a file
  std::vector<std::string> notes;
  std::optional<std::int64_t> first_damaged_wal;
  bool torn = false;  // a log ends in an incomplete write
  bool unclean_stop = false;
  Ledger ledger;  // to continue with
};

// Checks everything but the tables, and changes nothing.
Inspection inspect_files(const std::filesystem::path& folder, const std::string& boot_id);
std::vector<std::filesystem::path> damaged_tables(const std::filesystem::path& folder,
                                                  const rocksdb::Options& options);
// Copies the files to a backup directory, then rebuilds the database from what is readable.
void salvage(const std::filesystem::path& folder, const rocksdb::Options& options,
             const Inspection& found, const sdk::Findings& out);

}  // namespace muster::database
