#include "runtime/space.hpp"

#include "runtime/shard.hpp"
#include "runtime/shard_of.hpp"

namespace muster::host {

Space::Space(SpaceContext context) : context_(std::move(context)) {
  for (std::uint32_t i = 0; i < context_.shard_count; ++i) {
    shards_.push_back(std::make_unique<Shard>(context_, i));
  }
  if (context_.awaits_metadata) held_.emplace();
  events_.struct_size = sizeof events_;
  events_.self = this;
  events_.gained = [](void* self, muster_str space, std::uint32_t shard, std::uint64_t epoch) {
    auto& own = *static_cast<Space*>(self);
    if (from_abi(space) == own.context_.name && shard < own.size()) own.gained(shard, epoch);
  };
  events_.lost = [](void* self, muster_str space, std::uint32_t shard) {
    auto& own = *static_cast<Space*>(self);
    if (from_abi(space) == own.context_.name && shard < own.size()) own.lost(shard);
  };
}

Space::~Space() = default;

void Space::gained(std::uint32_t index, std::uint64_t epoch) {
  if (const std::lock_guard lock(held_mutex_); held_) {
    (*held_)[index] = epoch;
    return;
  }
  shard(index).gained(epoch);
}

void Space::lost(std::uint32_t index) {
  if (const std::lock_guard lock(held_mutex_); held_) held_->erase(index);
  shard(index).lost();
}

std::string Space::open() {
  ErrorText error;
  const muster_code code =
      context_.store->open(context_.store_self, to_abi(std::string_view(context_.name)),
                           context_.shard_count, &events_, error.sink());
  if (code == MUSTER_OK) return {};
  if (code == MUSTER_INVALID_ARGUMENT && !error.text().empty()) {
    return error.text() +
           "; set offsets.topic.num.partitions to the value that the store was created with";
  }
  return error.text().empty() ? "the store refused to open '" + context_.name + "'" : error.text();
}

void Space::metadata_changed(const std::shared_ptr<const MetadataChange>& change) {
  for (auto& shard : shards_) shard->metadata_changed(change);
  // Under the lock, so that no later event of the store overtakes these.
  const std::lock_guard lock(held_mutex_);
  if (!held_) return;
  for (const auto& [index, epoch] : *held_) shard(index).gained(epoch);
  held_.reset();
}

void Space::reconfigured(std::string_view group) {
  if (!group.empty()) return shard(shard_of(group, size())).reconfigured(group);
  for (auto& shard : shards_) shard->reconfigured(group);
}

Shard* find_shard(std::span<const std::unique_ptr<Space>> spaces, std::string_view space,
                  std::uint32_t index) {
  for (const auto& own : spaces) {
    if (own->context().name == space && index < own->size()) return &own->shard(index);
  }
  return nullptr;
}

template <class Of>
std::uint32_t Space::sum(Of of) const {
  std::uint32_t sum = 0;
  for (const auto& shard : shards_) sum += of(*shard);
  return sum;
}

std::uint32_t Space::active() const {
  return sum([](const Shard& shard) { return shard.active() ? 1U : 0U; });
}

std::uint32_t Space::stalled() const {
  return sum([](const Shard& shard) { return shard.stalled() ? 1U : 0U; });
}

std::uint32_t Space::offloads_waiting() const {
  return sum([](const Shard& shard) { return shard.offloads_waiting(); });
}

BatchLimit batch_limit(const SpaceContext& space) {
  const std::uint64_t most = space.store->max_batch_bytes;
  const muster_shared_store_v1* const shared = space.shared_store;
  if (shared == nullptr || !offers(shared, &muster_shared_store_v1::batch_limit)) return {most};
  const std::uint64_t now = shared->batch_limit(space.store_self);
  return now < most ? BatchLimit{now, shared->batch_limit_name} : BatchLimit{most};
}

}  // namespace muster::host
