#include "inspection.hpp"

#include <rocksdb/convenience.h>
#include <rocksdb/db.h>

#include <algorithm>
#include <charconv>

#include <database/faults.hpp>
#include <database/files.hpp>
#include <database/wal_scan.hpp>
#include <muster/protocol/crc32c.hpp>

namespace muster::database {

namespace fs = std::filesystem;

namespace {

std::optional<std::int64_t> file_number(std::string_view digits) {
  std::int64_t number = 0;
  const auto [rest, error] = std::from_chars(digits.begin(), digits.end(), number);
  if (error != std::errc() || rest != digits.end()) return std::nullopt;
  return number;
}

class Inspector {
 public:
  Inspector(fs::path folder, const std::string& boot_id) : folder_(std::move(folder)) {
    found_.ledger.boot = protocol::crc32c(protocol::as_bytes(boot_id));
  }

  Inspection run() && {
    // RocksDB writes these files after CURRENT, so an interrupted creation has none of them.
    bool was_opened = false;
    for (const fs::path& path : list(folder_)) {
      if (const auto number = wal_number(path)) wals_[*number] = {};
      was_opened |= path.extension() == ".sst" || path.filename().string().starts_with("OPTIONS-");
    }
    found_.exists = was_opened || !wals_.empty() || fs::exists(folder_ / "CURRENT");
    if (!found_.exists) return std::move(found_);
    read_ledger();
    check_manifest();
    if (!stored_ && was_opened && wals_.empty()) {
      damage(folder_ / "*.log", "(the write-ahead log) is missing");
    }
    check_wals();
    return std::move(found_);
  }

 private:
  void damage(const fs::path& path, const std::string& what) {
    found_.damage.push_back(sdk::text(path.string(), " ", what));
  }

  void read_ledger() {
    const fs::path path = folder_ / Ledger::file_name;
    if (!fs::exists(path)) return;
    stored_ = decode_ledger(File(path).read_all());
    if (!stored_) found_.notes.push_back(path.string() + " is unreadable and will be rebuilt");
  }

  void check_manifest() {
    const fs::path current = folder_ / "CURRENT";
    if (!fs::exists(current)) return damage(current, "is missing");
    const std::string line(protocol::as_text(File(current).read_all()));
    const fs::path path = folder_ / line.substr(0, line.size() - 1);
    const auto number = manifest_number(path);
    if (!number || !line.ends_with('\n')) return damage(current, "is corrupt");
    if (!fs::exists(path))
      return damage(path, "is missing, or " + current.string() + " is corrupt");
    // Every open starts a manifest. An unknown one comes from a release that keeps no ledger.
    if (stored_ && !stored_->files.contains(*number)) stored_.reset();
    if (stored_) found_.ledger.files[*number] = stored_->files[*number];
    check_records(path, stored_ ? stored_->files[*number].synced : 1);
  }

  void check_wals() {
    if (stored_) {
      found_.unclean_stop = !stored_->clean_stop;
      const bool same_boot = stored_->boot != 0 && stored_->boot == found_.ledger.boot;
      for (auto [number, entry] : stored_->files) {
        if (!same_boot) entry.written = entry.synced;
        if (!entry.manifest && entry.written > 0)
          wals_[number] = found_.ledger.files[number] = entry;
      }
    }
    for (const auto& [number, entry] : wals_) {
      const fs::path path = wal_path(folder_, number);
      const auto scan = check_records(path, entry.written);
      if (!scan) {
        if (!found_.first_damaged_wal) found_.first_damaged_wal = number;
        continue;
      }
      // RocksDB judges a torn log that later writes follow: it may be obsolete.
      if (scan->has_writes) found_.torn = false;
      if (scan->state != WalState::torn) continue;
      found_.torn = true;
      found_.notes.push_back(sdk::text("the last write to ", path.string(),
                                       " was torn and is discarded, from byte ",
                                       scan->intact_bytes));
    }
  }

  // Returns nothing if the file is damaged.
  std::optional<WalScan> check_records(const fs::path& path, std::int64_t acknowledged) {
    if (!fs::exists(path)) {
      damage(path, "is missing");
      return std::nullopt;
    }
    const WalScan scan = scan_wal(File(path).read_all());
    if (scan.state != WalState::lost && scan.intact_bytes >= acknowledged) return scan;
    damage(path, sdk::text("is corrupt or truncated at byte ", scan.intact_bytes));
    return std::nullopt;
  }

  const fs::path folder_;
  std::optional<Ledger> stored_;
  std::map<std::int64_t, Ledger::Entry> wals_;
  Inspection found_;
};

void back_up_files(const fs::path& folder, const sdk::Findings& out) {
  const fs::path backup = create_backup_folder(folder);
  for (const fs::path& path : list(folder)) {
    if (!fs::is_regular_file(path)) continue;
    fs::copy_file(path, backup / path.filename());
    File(backup / path.filename()).sync();
  }
  File(backup).sync();
  out.note("the original database files are in " + backup.string());
}

// Later writes may depend on the lost ones, so they go too.
void cut_wals(const fs::path& folder, std::int64_t first, const sdk::Findings& out) {
  const fs::path damaged = wal_path(folder, first);
  for (const fs::path& path : list(folder)) {
    if (wal_number(path) > first) fs::remove(path);
  }
  const File file(damaged, File::Mode::write);
  const std::int64_t intact = scan_wal(file.read_all()).intact_bytes;
  file.truncate(intact);
  out.loss(sdk::text("all changes made since byte ", intact, " of ", damaged.string()));
}

}  // namespace

std::optional<std::int64_t> wal_number(const fs::path& path) {
  return path.extension() == ".log" ? file_number(path.stem().string()) : std::nullopt;
}

std::optional<std::int64_t> manifest_number(const fs::path& path) {
  constexpr std::string_view prefix = "MANIFEST-";
  const std::string name = path.filename().string();
  return name.starts_with(prefix) ? file_number(name.substr(prefix.size())) : std::nullopt;
}

fs::path wal_path(const fs::path& folder, std::int64_t number) {
  constexpr std::size_t width = 6;
  const std::string digits = std::to_string(number);
  return folder / (std::string(width - std::min(width, digits.size()), '0') + digits + ".log");
}

Inspection inspect_files(const fs::path& folder, const std::string& boot_id) {
  return Inspector(folder, boot_id).run();
}

std::vector<fs::path> damaged_tables(const fs::path& folder, const rocksdb::Options& options) {
  std::vector<fs::path> damaged;
  for (const fs::path& path : list(folder)) {
    if (path.extension() != ".sst") continue;
    const File readable(path);  // a file that cannot be opened is not damaged
    if (!rocksdb::VerifySstFileChecksum(options, rocksdb::EnvOptions(), path.string()).ok())
      damaged.push_back(path);
  }
  return damaged;
}

void salvage(const fs::path& folder, const rocksdb::Options& options, const Inspection& found,
             const sdk::Findings& out) {
  back_up_files(folder, out);
  if (found.first_damaged_wal) cut_wals(folder, *found.first_damaged_wal, out);
  const std::vector<fs::path> tables = damaged_tables(folder, options);
  for (const fs::path& table : tables) {
    out.loss(sdk::text("the changes in ", table.string(),
                       "; its keys are lost or return to older values"));
    fs::remove(table);
  }
  if (tables.empty() && !found.first_damaged_wal) {
    out.loss("the changes in any .sst or .log file that is missing from " + folder.string());
  }
  fs::remove(folder / Ledger::file_name);
  require(rocksdb::RepairDB(folder.string(), options), folder.string());
}

}  // namespace muster::database
