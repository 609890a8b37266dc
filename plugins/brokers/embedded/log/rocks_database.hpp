// The database of the durable log: cluster id, topics, producer ids, where logs start and end.
// Any thread.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <database/database.hpp>

#include "log/log.hpp"

namespace muster::embedded {

class RocksDatabase {
 public:
  // Locks the directory or throws. The caller inspects and activates files().
  RocksDatabase(const std::filesystem::path& folder, std::string boot_id,
                database::Logger log = {});

  const std::filesystem::path& folder() const { return folder_; }
  database::Database& files() { return files_; }
  void log(std::int32_t level, const std::string& message) const {
    if (log_) log_(level, message);
  }

  // After a failure, all calls fail until the database has reopened itself.
  Stored<void> write(rocksdb::WriteBatch& batch, bool sync);
  Stored<void> put(const std::string& key, const std::string& value, bool sync);
  // Nothing: there is no such key.
  Stored<std::optional<std::string>> get(const std::string& key);
  Stored<void> scan(std::string_view first, std::string_view last,
                    const database::Database::Visit& visit);
  Stored<void> scan_while(std::string_view first, std::string_view last,
                          const database::Database::VisitWhile& visit);
  StorageError unreadable(const std::string& why) const;

 private:
  const std::filesystem::path folder_;
  const database::Logger log_;
  database::Database files_;
};

}  // namespace muster::embedded
