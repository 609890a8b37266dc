#include "service/state/offline_store.hpp"

#include "runtime/protocol_set.hpp"
#include "service/data_folder.hpp"
#include "service/offline_services.hpp"
#include "service/storage.hpp"

#include <set>

namespace muster::host::state {
namespace {

constexpr std::chrono::seconds grant_timeout{60};

muster_bytes bytes_of(const std::string& text) {
  return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

// The record sink and error sink of one `load` or `read`.
struct Reading {
  explicit Reading(const OfflineStore::Visit& its_visit) : visit(its_visit) {}

  static void take(void* self, std::uint64_t sequence, muster_bytes key, muster_bytes value) {
    auto& reading = *static_cast<Reading*>(self);
    reading.next_sequence = sequence + 1;
    if (reading.result) reading.result = reading.visit(text_from_abi(key), text_from_abi(value));
  }

  const OfflineStore::Visit& visit;
  muster_record_sink sink{sizeof sink, this, &take};
  ErrorText error;
  Result<> result;
  std::uint64_t next_sequence = 0;
};

std::vector<muster_record> records_of(const std::vector<Change>& changes) {
  std::vector<muster_record> records;
  records.reserve(changes.size());
  for (const auto& [key, value] : changes) {
    records.push_back({bytes_of(key), value ? bytes_of(*value) : muster_bytes{}});
  }
  return records;
}

LogSettings warnings_only(bool is_silent) {
  LogSettings settings;
  if (is_silent) settings.sink = [](std::string_view) {};
  settings.least = Severity::warn;
  return settings;
}

}  // namespace

std::vector<ShardId> shards_of(const std::vector<std::string>& spaces, std::uint32_t count) {
  std::vector<ShardId> shards;
  for (const std::string& space : spaces) {
    for (std::uint32_t index = 0; index < count; ++index) shards.push_back({space, index});
  }
  return shards;
}

std::vector<std::string> spaces_of(const Registry& registry) {
  std::set<std::string> spaces{"groups"};  // Group configs are there even without a plugin.
  for (const Export& bound : registry.bound_groups()) {
    spaces.insert(static_cast<const muster_group_protocol_v1*>(bound.table)->shard_space);
  }
  return {spaces.begin(), spaces.end()};
}

OfflineStore::OfflineStore(const HostConfig& config, const Composition& composition,
                           DataFolder& folder, bool is_silent)
    : config_(config),
      composition_(composition),
      folder_(folder),
      table_(*static_cast<const muster_store_v1*>(composition.registry->bound_store().table)),
      services_(
          std::make_unique<OfflineServices>(config.node_id, folder, warnings_only(is_silent))),
      // A shard that is lost fails its next commit.
      events_{sizeof events_, this, &gained, [](void*, muster_str, std::uint32_t) {}} {}

OfflineStore::~OfflineStore() {
  if (instance_) destroy_instance(*instance_);
}

Result<> OfflineStore::create() {
  const Export& store = composition_.registry->bound_store();
  const std::filesystem::path own = config_.data_dir / store.definition;
  if (std::error_code absent;
      shared_store_of(*composition_.registry) != nullptr && std::filesystem::exists(own, absent)) {
    if (const auto given = folder_.folder_of(store.definition)) copy_id_files(own, *given);
  }
  auto made = create_instance(store, *services_->services.host_for(store.definition),
                              *composition_.options->table_for(store.definition));
  // The plugin knows only that it got no directory.
  if (!made) return std::unexpected(folder_.fault().empty() ? made.error() : folder_.fault());
  instance_ = std::move(*made);
  return {};
}

Result<> OfflineStore::open(const std::vector<std::string>& spaces) {
  for (const std::string& space : spaces) {
    ErrorText error;
    last_code_ =
        table_.open(instance_->self, to_abi(space), config_.shard_count, &events_, error.sink());
    if (last_code_ != MUSTER_OK) {
      return failure("open '" + space + "'", error.text());
    }
  }
  return {};
}

Result<> OfflineStore::load(const ShardId& shard, const Visit& visit) {
  std::unique_lock lock(mutex_);
  if (!changed_.wait_for(lock, grant_timeout, [&] { return epochs_.contains(shard); })) {
    return failure("take " + shard.text(), "it did not grant the shard within 60 s");
  }
  const std::uint64_t epoch = epochs_.at(shard);
  lock.unlock();
  Reading reading(visit);
  if (table_.load(instance_->self, to_abi(shard.space), shard.index, epoch, &reading.sink,
                  reading.error.sink()) != MUSTER_OK) {
    return failure("load " + shard.text(), reading.error.text());
  }
  loaded_[shard] = {epoch, reading.next_sequence};
  return reading.result;
}

Result<> OfflineStore::read_shared(const ShardId& shard, const Visit& visit) {
  Reading reading(visit);
  last_code_ = shared_store_of(*composition_.registry)
                   ->read(instance_->self, to_abi(shard.space), config_.shard_count, shard.index,
                          &reading.sink, reading.error.sink());
  if (last_code_ != MUSTER_OK) {
    return failure("read " + shard.text(), reading.error.text());
  }
  return reading.result;
}

Result<> OfflineStore::can_replace() const {
  const muster_shared_store_v1* const shared = shared_store_of(*composition_.registry);
  if (shared == nullptr || !offers(shared, &muster_shared_store_v1::replace)) {
    return failure("replace one shard", "stop the host and use `muster data repair`");
  }
  return {};
}

Result<> OfflineStore::replace(const ShardId& shard, const std::vector<Change>& records) {
  if (Result<> able = can_replace(); !able) return able;
  const muster_shared_store_v1* const shared = shared_store_of(*composition_.registry);
  const std::vector<muster_record> views = records_of(records);
  ErrorText error;
  if (shared->replace(instance_->self, to_abi(shard.space), config_.shard_count, shard.index,
                      views.data(), static_cast<std::uint32_t>(views.size()),
                      error.sink()) == MUSTER_OK) {
    return {};
  }
  return failure("replace " + shard.text(), error.text());
}

Result<> OfflineStore::commit(const ShardId& shard, const std::vector<Change>& changes) {
  const std::vector<muster_record> records = records_of(changes);
  Position& position = loaded_.at(shard);
  table_.commit(instance_->self, to_abi(shard.space), shard.index, position.epoch,
                position.next_sequence, records.data(), static_cast<std::uint32_t>(records.size()),
                &committed, this);
  position.next_sequence += records.size();
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [&] { return commit_result_.has_value(); });
  const muster_code code = std::exchange(commit_result_, std::nullopt).value();
  if (code == MUSTER_OK) return {};
  return failure("write to " + shard.text(), code == MUSTER_FENCED
                                                 ? "another process has taken the shard"
                                                 : "error code " + std::to_string(code));
}

void OfflineStore::gained(void* self, muster_str space, std::uint32_t shard, std::uint64_t epoch) {
  auto& store = *static_cast<OfflineStore*>(self);
  const std::lock_guard lock(store.mutex_);
  store.epochs_[{std::string(from_abi(space)), shard}] = epoch;
  store.changed_.notify_all();
}

void OfflineStore::committed(void* self, muster_code code) {
  auto& store = *static_cast<OfflineStore*>(self);
  const std::lock_guard lock(store.mutex_);
  store.commit_result_ = code;
  store.changed_.notify_all();
}

std::unexpected<std::string> OfflineStore::failure(const std::string& action,
                                                   const std::string& why) const {
  return std::unexpected("the store '" + instance_->exported.definition + "' cannot " + action +
                         (why.empty() ? "" : ": " + why));
}

}  // namespace muster::host::state
