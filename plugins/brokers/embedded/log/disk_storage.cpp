// See disk_storage.hpp.
#include "log/disk_storage.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <set>
#include <system_error>
#include <utility>

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>
#include <muster/sdk/text.hpp>

#include "log/access_file.hpp"
#include "log/disk_log.hpp"

namespace muster::embedded {
namespace {

using protocol::Reader;
using protocol::Writer;

// Topics are 't' and their id, 'x' where their segments are not removed yet; what logs have begins
// with 'b', 'e', 'k', 'r', 's' and 'v'.
constexpr std::string_view format_key = "format";
constexpr std::string_view cluster_id_key = "cluster.id";
constexpr std::string_view producer_ids_key = "producer.ids";
constexpr std::int64_t format = 4;
// Format 4 reads the files of format 3 as they are, so the upgrade only changes the number.
constexpr std::int64_t oldest_format = 3;
// A release of format 4 would take a batch with a leader epoch above 0 for a torn write, and cut
// it.
constexpr std::int64_t format_with_epochs = 5;
constexpr bool flexible = true;

// In the database's folder: a folder a topic, in it one a partition.
constexpr const char* segments_folder = "segments";

std::string topic_key(const protocol::Uuid& id) { return 't' + keys_of(id).first; }
std::string removal_key(const protocol::Uuid& id) { return 'x' + keys_of(id).first; }

std::string to_value(const StoredTopic& topic) {
  protocol::Buffer buffer;
  {
    Writer out(buffer);
    out.write_string(topic.name, flexible);
    out.write_int32(topic.partition_count);
    out.write_count(topic.configs.size(), flexible);
    for (const auto& [name, value] : topic.configs) {
      out.write_string(name, flexible);
      out.write_bytes(protocol::as_bytes(value), flexible);
    }
  }
  return std::string(protocol::as_text(buffer));
}

std::optional<StoredTopic> topic_of(std::string_view key, std::string_view value) {
  Reader id(protocol::as_bytes(key.substr(1)));
  Reader in(protocol::as_bytes(value));
  StoredTopic topic;
  topic.id = id.read_uuid();
  topic.name = in.read_string(flexible);
  topic.partition_count = in.read_int32();
  for (auto left = in.read_count(flexible, 2); left > 0 && in.ok(); --left) {
    std::string name(in.read_string(flexible));
    topic.configs.emplace(std::move(name), protocol::as_text(in.read_bytes(flexible)));
  }
  if (!id.ok() || !in.ok()) return std::nullopt;
  return topic;
}

}  // namespace

Stored<std::shared_ptr<DiskStorage>> DiskStorage::open(const std::filesystem::path& folder,
                                                       const protocol::Uuid& new_cluster_id,
                                                       std::string boot_id,
                                                       const database::Logger& log) {
  return catch_storage_error([&] {
    auto database = std::make_shared<RocksDatabase>(folder, boot_id, log);
    std::shared_ptr<DiskStorage> storage(new DiskStorage(database, std::move(boot_id)));
    storage->inspect();
    database->files().activate();
    value_or_throw(storage->begin(new_cluster_id));
    storage->begin_run();
    value_or_throw(storage->remove_segments(value_or_throw(storage->removals())));
    return storage;
  });
}

std::string DiskStorage::not_ready() const {
  const std::string reason = database_->files().not_ready();
  return reason.empty() ? volume_->not_ready() : reason;
}

// Empty where the system does not tell: then every start may be one after a loss of power.
std::string DiskStorage::this_boot() { return database::boot_id(); }

std::filesystem::path DiskStorage::segments_root() const {
  return database_->folder() / segments_folder;
}

std::filesystem::path DiskStorage::segments_of(const protocol::Uuid& topic) const {
  return segments_root() / topic.to_string();
}

Stored<std::vector<protocol::Uuid>> DiskStorage::removals() const {
  std::vector<protocol::Uuid> removed;
  const auto done = database_->scan("x", "y", [&](std::string_view key, std::string_view) {
    removed.push_back(protocol::Reader(protocol::as_bytes(key.substr(1))).read_uuid());
  });
  if (!done) return std::unexpected(done.error());
  return removed;
}

Stored<void> DiskStorage::remove_segments(const std::vector<protocol::Uuid>& topics) {
  rocksdb::WriteBatch batch;
  for (const protocol::Uuid& id : topics) {
    files_->remove_folder(segments_of(id));
    // The next start retries what could not be deleted.
    if (std::error_code error; std::filesystem::exists(segments_of(id), error) || error) continue;
    batch.Delete(removal_key(id)).PermitUncheckedError();
  }
  if (batch.Count() == 0) return {};
  return catch_storage_error([&] {
    if (std::filesystem::exists(segments_root())) database::File(segments_root()).sync();
    value_or_throw(database_->write(batch, false));
  });
}

Stored<std::optional<std::int64_t>> DiskStorage::check_format() const {
  const auto stored_format = database_->get(std::string(format_key));
  if (!stored_format) return std::unexpected(stored_format.error());
  if (!*stored_format) return std::nullopt;
  const std::int64_t version = number_value(**stored_format).value_or(0);
  if (version >= oldest_format && version <= format_with_epochs) return version;
  return std::unexpected(StorageError{
      sdk::text("the log in ", database_->folder().string(),
                " has a format version that this release does not support: it has version ",
                version, ", and this release reads ", oldest_format, " to ", format_with_epochs)});
}

Stored<void> DiskStorage::begin(const protocol::Uuid& new_cluster_id) {
  const auto stored_format = check_format();
  if (!stored_format) return std::unexpected(stored_format.error());
  auto stored_id = database_->get(std::string(cluster_id_key));
  if (!stored_id) return std::unexpected(std::move(stored_id.error()));
  const bool known = *stored_format && *stored_id;
  cluster_id_ = known ? **std::move(stored_id) : new_cluster_id.to_string();
  if (known && *stored_format >= format) return {};
  if (known) {
    database_->log(MUSTER_LOG_INFO,
                   sdk::text("upgrading the log in ", database_->folder().string(), " to format ",
                             format, ", which earlier releases cannot open"));
  }
  rocksdb::WriteBatch batch;
  batch.Put(std::string(format_key), embedded::to_value(format)).PermitUncheckedError();
  batch.Put(std::string(cluster_id_key), cluster_id_).PermitUncheckedError();
  return database_->write(batch, true);
}

void DiskStorage::begin_run() {
  std::set<std::string> unsynced;
  std::int32_t seen_epoch = 0;
  for (const auto& [folder, found] : surveys_) {
    if (found.segments.empty()) continue;
    seen_epoch = std::max(seen_epoch, found.segments.back().run.last->leader_epoch);
    if (found.end() <= found.record.synced_end) continue;
    // Older segments are synced.
    for (const auto& segment : found.segments | std::views::reverse | std::views::take(2)) {
      unsynced.insert(segment_path(folder, segment.name, ".log"));
      unsynced.insert(segment_path(folder, segment.name.base, ".producers"));
    }
    unsynced.insert({folder, std::filesystem::path(folder).parent_path(), segments_root(),
                     database_->folder()});
  }
  rocksdb::WriteBatch batch;
  leader_epoch_ = volume_->begin_run(unsynced, seen_epoch, batch);
  if (leader_epoch_ > 0)
    batch.Put(std::string(format_key), embedded::to_value(format_with_epochs))
        .PermitUncheckedError();
  value_or_throw(database_->write(batch, true));
  volume_->run_stored();
}

Stored<OpenedLog> DiskStorage::open(const protocol::Uuid& topic, std::int32_t partition,
                                    std::int64_t producers_since_ms) {
  const auto found = catch_storage_error([&] { return take_survey(topic, partition); });
  if (!found) return std::unexpected(found.error());
  return DiskLog::open({database_, files_, folder_of(topic, partition),
                        PartitionKeys(topic, partition), boot_id_, volume_, leader_epoch_},
                       *found, producers_since_ms);
}

StoragePlace DiskStorage::place() const {
  std::error_code error;
  StoragePlace place{.folder = std::filesystem::absolute(database_->folder(), error).string()};
  const auto space = std::filesystem::space(database_->folder(), error);
  if (error) return place;
  place.total_bytes = static_cast<std::int64_t>(space.capacity);
  place.usable_bytes = static_cast<std::int64_t>(space.available);
  return place;
}

Stored<std::vector<StoredTopic>> DiskStorage::topics() const {
  std::vector<StoredTopic> topics;
  bool valid = true;
  const auto done = database_->scan("t", "u", [&](std::string_view key, std::string_view value) {
    auto topic = topic_of(key, value);
    valid = valid && topic;
    if (topic) topics.push_back(*std::move(topic));
  });
  if (!done) return std::unexpected(done.error());
  if (!valid) return std::unexpected(database_->unreadable("invalid topic metadata"));
  return topics;
}

Stored<void> DiskStorage::apply(const StoredChange& change) {
  rocksdb::WriteBatch batch;
  for (const protocol::Uuid& id : change.removed) {
    const KeyRange range = keys_of(id);
    batch.Delete(topic_key(id)).PermitUncheckedError();
    batch.Put(removal_key(id), "").PermitUncheckedError();
    for (const char kind : {'b', 'e', 'k', 'r', 's', 'v'}) {
      // Not DeleteRange: after each one, the next read sorts all range tombstones again.
      auto listed = database_->scan(kind + range.first, kind + range.last,
                                    [&](std::string_view key, std::string_view) {
                                      batch.Delete(key).PermitUncheckedError();
                                    });
      if (!listed) return listed;
    }
  }
  for (const StoredTopic& topic : change.put) {
    batch.Put(topic_key(topic.id), to_value(topic)).PermitUncheckedError();
  }
  if (auto done = database_->write(batch, true); !done) return done;
  // The change is committed, whatever happens to the files.
  if (auto done = remove_segments(change.removed); !done)
    database_->log(MUSTER_LOG_WARN, done.error().what);
  return {};
}

Stored<std::int64_t> DiskStorage::reserve_producer_ids(std::int64_t count) {
  const std::lock_guard lock(producer_ids_mutex_);
  const auto stored = database_->get(std::string(producer_ids_key));
  if (!stored) return std::unexpected(stored.error());
  const std::int64_t first = *stored ? number_value(**stored).value_or(0) : 0;
  auto done =
      database_->put(std::string(producer_ids_key), embedded::to_value(first + count), true);
  if (!done) return std::unexpected(std::move(done.error()));
  return first;
}

Stored<AccessState> DiskStorage::access() const {
  return catch_storage_error([&] {
    AccessFile::Contents found = AccessFile(*database_).read();
    if (!found.damage.empty()) throw std::runtime_error(found.damage);
    return std::move(found.state);
  });
}

Stored<void> DiskStorage::store_access(const AccessState& state) {
  return catch_storage_error([&] { AccessFile(*database_).write(state); });
}

}  // namespace muster::embedded
