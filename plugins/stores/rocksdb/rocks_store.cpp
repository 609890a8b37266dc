// Opening, loading and spaces; see rocks_store.hpp.
#include "rocks_store.hpp"

#include <algorithm>
#include <mutex>
#include <string_view>

#include <database/faults.hpp>
#include <muster/sdk/text.hpp>

#include "database.hpp"

namespace muster::rocks_store {
namespace {

using database::require;

// One record of a load: where its key and value lie in the text of all of them.
struct Loaded {
  std::uint64_t sequence;
  std::size_t key, value, end;
};

// Returns false if no version is stored yet.
bool check_format(const database::Database& stored, const std::string& folder) {
  if (!stored.exists()) return false;
  std::string found;
  const rocksdb::Status status = stored.get(format_key, found);
  if (status.IsNotFound()) return false;
  require(status, folder);
  const auto version = read_format(found);
  if (version == format_version) return true;
  if (!version) {
    throw sdk::Failure(MUSTER_CORRUPT, sdk::text("the format version in ", folder, " is damaged"));
  }
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                     sdk::text(folder, " has format version ", *version,
                               "; this store supports version ", format_version, " only"));
}

}  // namespace

RocksStore::RocksStore(const sdk::Host& host, const sdk::Options& values)
    : folder_(host.data_folder()), database_(folder_, database_options(), database::log_to(host)) {
  database_.inspect();
  check_format(database_, folder_);
  // Existing files change only in open(), after the broker has accepted its data too.
  if (!database_.exists()) activate();
  const bool sync = sdk::StringOption(values, "store.sync")() == "always";
  commits_ = std::make_unique<CommitQueue>(database_, CommitSettings{sync, max_batch_bytes});
}

void RocksStore::activate() {
  if (active_) return;
  database_.activate();
  active_ = true;
  if (check_format(database_, folder_)) return;
  require(database_.put(format_key, format_value(), true), folder_);
}

void RocksStore::verify(const sdk::Host& host, const sdk::Options&, const sdk::Findings& out) {
  database::Database stored(host.data_folder(), database_options(), {});
  if (stored.verify(out)) check_format(stored, host.data_folder());
}

void RocksStore::repair(const sdk::Host& host, const sdk::Options&, const sdk::Findings& out) {
  database::Database stored(host.data_folder(), database_options(), {});
  if (!stored.verify(out)) stored.repair(out);
  check_format(stored, host.data_folder());
}

std::optional<SpaceInfo> RocksStore::read_info(std::string_view space) const {
  std::string found;
  const rocksdb::Status status = database_.get(space_key(space), found);
  if (status.IsNotFound()) return std::nullopt;
  require(status, folder_);
  const auto info = read_space(found);
  if (!info) {
    throw sdk::Failure(MUSTER_CORRUPT, sdk::text("the metadata in ", folder_, " for shard space ",
                                                 space, " is damaged"));
  }
  return info;
}

void RocksStore::open(const sdk::OpenSpace& request) {
  if (request.shards == 0)
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "a shard space must have at least one shard");
  const SpaceInfo known = read_info(request.space).value_or(SpaceInfo{request.shards, 0});
  if (known.shards != request.shards) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                       sdk::text("shard space ", request.space, " was created with ", known.shards,
                                 " shards and cannot be opened with ", request.shards));
  }
  activate();
  const std::uint64_t epoch = known.epoch + 1;
  require(database_.put(space_key(request.space), space_value({known.shards, epoch}), true),
          folder_);
  Space& opened = space(request.space, request.shards);
  for (std::uint32_t i = 0; i < request.shards; ++i) {
    commits_->start_life(opened[i], epoch);
    request.events.gained({{request.space, i}, epoch});
  }
}

RocksStore::Space& RocksStore::space(std::string_view name, std::uint32_t shards) {
  const std::unique_lock lock(mutex_);
  const auto known = spaces_.find(name);
  if (known != spaces_.end()) return *known->second;
  auto made = std::make_unique<Space>(shards);
  for (std::uint32_t i = 0; i < shards; ++i) (*made)[i].prefix = shard_prefix(name, i);
  return *spaces_.emplace(std::string(name), std::move(made)).first->second;
}

// Sorted here and not by key, because a key that is written again moves behind all the others.
void RocksStore::load(const sdk::ShardLife& life, sdk::RecordSink& out) {
  CommitState& shard = this->shard(life.id);
  if (const muster_code code = commits_->begin_load(shard, life.epoch); code != MUSTER_OK) {
    throw sdk::Failure(code, code == MUSTER_FENCED ? "the shard has a newer owner"
                                                   : "the store never granted this epoch");
  }
  std::string text;
  std::vector<Loaded> records;
  const auto add = [&](std::string_view key, std::string_view value) {
    key.remove_prefix(shard.prefix.size());
    const auto sequence = read_sequence(value);
    if (!sequence) {
      throw sdk::Failure(MUSTER_CORRUPT, sdk::text("a record in ", folder_, " is damaged"));
    }
    const std::size_t begin = text.size();
    text.append(key).append(value.substr(sequence_size));
    records.push_back({*sequence, begin, begin + key.size(), text.size()});
  };
  require(database_.scan(shard.prefix, shard_end(life.id.space, life.id.shard), add), folder_);

  std::ranges::sort(records, {}, &Loaded::sequence);
  const std::string_view all = text;
  for (const Loaded& record : records) {
    out.record(record.sequence, sdk::as_bytes(all.substr(record.key, record.value - record.key)),
               sdk::as_bytes(all.substr(record.value, record.end - record.value)));
  }
  // What was deleted last may have had a later one, but nobody can see that any more.
  commits_->end_load(shard, life.epoch, records.empty() ? 0 : records.back().sequence + 1);
}

void RocksStore::commit(const sdk::Batch& batch, sdk::CommitDone done) {
  commits_->add(shard(batch.life.id), batch, std::move(done));
}

void RocksStore::owner(const sdk::ShardId& id, sdk::BytesSink&) const { shard(id); }

CommitState& RocksStore::shard(const sdk::ShardId& id) const {
  const std::shared_lock lock(mutex_);
  const auto space = spaces_.find(id.space);
  if (space == spaces_.end() || id.shard >= space->second->size()) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                       sdk::text("there is no shard ", id.shard, " in space ", id.space));
  }
  return (*space->second)[id.shard];
}

}  // namespace muster::rocks_store
