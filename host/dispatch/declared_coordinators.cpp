#include "dispatch/declared_coordinators.hpp"

#include "runtime/bytes.hpp"

#include <algorithm>

namespace muster::host {

const muster_coordinators_v1* DeclaredCoordinators::service_for(std::string plugin,
                                                                std::string space) {
  Declarer& declarer =
      declarers_.emplace_back(Declarer{this, std::move(plugin), std::move(space), {}});
  declarer.service = {
      sizeof declarer.service, &declarer, [](void* self, const muster_coordinator* declared) {
        const auto& by = *static_cast<const Declarer*>(self);
        const auto done = by.owner->declare(by, declared);
        if (done || !by.owner->mistake_.empty()) return;
        by.owner->mistake_ = "plugin '" + by.plugin + "' declares a coordinator " + done.error();
      }};
  return &declarer.service;
}

std::expected<void, std::string> DeclaredCoordinators::declare(const Declarer& by,
                                                               const muster_coordinator* declared) {
  if (declared == nullptr ||
      declared->struct_size < offsetof(muster_coordinator, flags) + sizeof declared->flags) {
    return std::unexpected("that is NULL or has too small a struct_size");
  }
  const std::string of_type = "of key type " + std::to_string(declared->key_type);
  if (declared->key_type < group_key_type || declared->key_type > share_key_type) {
    return std::unexpected(of_type + ", which FindCoordinator does not have");
  }
  if (declared->topic.size == 0) return std::unexpected(of_type + " without a topic");
  const CoordinatorKind kind{static_cast<std::int8_t>(declared->key_type),
                             by.space,
                             shards_,
                             std::string(from_abi(declared->topic)),
                             declared->partitions == 0 ? shards_ : declared->partitions,
                             (declared->flags & MUSTER_COORDINATOR_COMPACTED) != 0};
  const auto known = std::ranges::find(kinds_, kind.key_type, &CoordinatorKind::key_type);
  if (known == kinds_.end()) {
    kinds_.push_back(kind);
  } else if (*known != kind) {
    return std::unexpected(of_type +
                           " that differs from an earlier declaration, which has the topic '" +
                           known->topic + "' and the shard space '" + known->space + "'");
  }
  return {};
}

// Plugins built before ABI 0.6 declare nothing, and rely on what earlier hosts assumed.
void DeclaredCoordinators::add_undeclared(const Options& options) {
  const auto assume = [this](CoordinatorKind kind) {
    if (std::ranges::count(kinds_, kind.key_type, &CoordinatorKind::key_type) != 0) return;
    kinds_.push_back(std::move(kind));
  };
  assume({group_key_type, "groups", shards_, "__consumer_offsets", shards_});
  if (std::ranges::count(declarers_, "transactions", &Declarer::space) != 0) {
    assume({transaction_key_type, "transactions", shards_, "__transaction_state", shards_});
  }
  constexpr std::string_view share_partitions = "share.coordinator.state.topic.num.partitions";
  if (options.find(share_partitions) != nullptr) {
    assume({share_key_type, "groups", shards_, "__share_group_state",
            static_cast<std::uint32_t>(options.int64(share_partitions)), false});
  }
}

std::expected<void, std::string> DeclaredCoordinators::finish(const Options& options) {
  add_undeclared(options);
  std::ranges::sort(kinds_, {}, &CoordinatorKind::key_type);
  if (mistake_.empty()) return {};
  return std::unexpected(mistake_);
}

const CoordinatorKind* DeclaredCoordinators::of_space(std::string_view space) const {
  const auto found = std::ranges::find(kinds_, space, &CoordinatorKind::space);
  return found == kinds_.end() ? nullptr : &*found;
}

}  // namespace muster::host
