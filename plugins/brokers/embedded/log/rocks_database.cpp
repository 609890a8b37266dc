// See rocks_database.hpp. RocksDB's own defaults are made for machines that do nothing else; these
// settings keep a process small that is idle most of the time.
#include "log/rocks_database.hpp"

#include <utility>

#include <rocksdb/cache.h>
#include <rocksdb/options.h>
#include <rocksdb/table.h>

#include <muster/sdk/text.hpp>

namespace muster::embedded {
namespace {

constexpr std::size_t mib = std::size_t{1} << 20;

rocksdb::Options database_options() {
  rocksdb::Options options;
  options.max_background_jobs = 2;
  options.max_open_files = 64;
  // What is read again at a start after a kill.
  options.max_total_wal_size = 4 * mib;
  options.skip_stats_update_on_db_open = true;
  options.write_buffer_size = mib;
  options.max_write_buffer_number = 2;
  options.compression = rocksdb::kNoCompression;
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = rocksdb::NewLRUCache(mib, 0);
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return options;
}

}  // namespace

RocksDatabase::RocksDatabase(const std::filesystem::path& folder, std::string boot_id,
                             database::Logger log)
    : folder_(folder),
      log_(std::move(log)),
      files_(folder, database_options(), log_, std::move(boot_id)) {}

Stored<void> RocksDatabase::write(rocksdb::WriteBatch& batch, bool sync) {
  const rocksdb::Status status = files_.write(batch, sync);
  if (status.ok()) return {};
  return std::unexpected(StorageError{
      sdk::text("the log in ", folder_.string(), " could not be written: ", status.ToString())});
}

Stored<void> RocksDatabase::put(const std::string& key, const std::string& value, bool sync) {
  rocksdb::WriteBatch batch;
  batch.Put(key, value).PermitUncheckedError();
  return write(batch, sync);
}

Stored<std::optional<std::string>> RocksDatabase::get(const std::string& key) {
  std::string value;
  const rocksdb::Status status = files_.get(key, value);
  if (status.IsNotFound()) return std::nullopt;
  if (!status.ok()) return std::unexpected(unreadable(status.ToString()));
  return value;
}

StorageError RocksDatabase::unreadable(const std::string& why) const {
  return {sdk::text("the log in ", folder_.string(), " could not be read: ", why)};
}

Stored<void> RocksDatabase::scan(std::string_view first, std::string_view last,
                                 const database::Database::Visit& visit) {
  const rocksdb::Status status = files_.scan(first, last, visit);
  if (!status.ok()) return std::unexpected(unreadable(status.ToString()));
  return {};
}

Stored<void> RocksDatabase::scan_while(std::string_view first, std::string_view last,
                                       const database::Database::VisitWhile& visit) {
  const rocksdb::Status status = files_.scan_while(first, last, visit);
  if (!status.ok()) return std::unexpected(unreadable(status.ToString()));
  return {};
}

}  // namespace muster::embedded
