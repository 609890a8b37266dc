// muster.shared_store/1 in C++. The class of the store also has
//   void share(const Peer& own, const SharingEvents&);                        // [control]
//   void update(const Peer& own);                                             // [any]
//   void unreachable(std::string_view id);                                    // [any]
//   void read(const ShardId&, std::uint32_t shards, RecordSink&);             // [control]
//   void reload();                                                            // [control] optional
//   std::uint64_t batch_limit() const;                                        // [any] optional
//   static constexpr const char* batch_limit_name;                            // with batch_limit
//   std::vector<Peer> peers(std::string_view space);                          // [control] optional
//   void replace(const ShardId&, std::uint32_t shards, const Records&);       // [control] optional
// and is exported a second time: MUSTER_SHARED_STORE(Class, "name").
#pragma once

#include <muster/abi/shared_store.h>

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include <muster/sdk/store.hpp>

namespace muster::sdk {

// A copy of a muster_peer.
struct Peer {
  std::string id;
  std::string address;
  std::string requirements;
  std::vector<std::uint8_t> details;
  std::uint32_t flags = 0;

  friend bool operator==(const Peer&, const Peer&) = default;
};

inline Peer to_peer(const muster_peer& peer) {
  const Bytes details = to_span(peer.details);
  return {std::string(to_view(peer.id)),
          std::string(to_view(peer.address)),
          std::string(to_view(peer.requirements)),
          {details.begin(), details.end()},
          peer.flags};
}

// Valid as long as `peer`.
inline muster_peer to_table(const Peer& peer) {
  return {sizeof(muster_peer),       peer.flags,
          to_str(peer.id),           to_str(peer.address),
          to_str(peer.requirements), to_bytes(peer.details)};
}

// Valid until the store is destroyed. Any thread may use it, but only one at a time.
class SharingEvents {
 public:
  explicit SharingEvents(const muster_sharing_events* table) : table_(table) {}

  // `owners` has, for each shard, an index into `peers` or MUSTER_NO_OWNER.
  void assigned(std::string_view space, std::uint64_t generation, std::span<const Peer> peers,
                std::span<const std::int32_t> owners) const {
    std::vector<muster_peer> views;
    std::vector<const muster_peer*> pointers;
    views.reserve(peers.size());
    pointers.reserve(peers.size());
    for (const Peer& peer : peers) pointers.push_back(&views.emplace_back(to_table(peer)));
    const muster_ownership ownership{sizeof(muster_ownership),
                                     to_str(space),
                                     generation,
                                     pointers.data(),
                                     static_cast<std::uint32_t>(pointers.size()),
                                     owners.data(),
                                     static_cast<std::uint32_t>(owners.size())};
    offered(table_, &muster_sharing_events::assigned)(table_->self, &ownership);
  }
  void refused(std::string_view why) const {
    offered(table_, &muster_sharing_events::refused)(table_->self, to_str(why));
  }
  void leased(const ShardId& id, std::int64_t until_us, std::int64_t earlier_until_us) const {
    table_->leased(table_->self, to_str(id.space), id.shard, until_us, earlier_until_us);
  }
  void damaged(const ShardId& id, bool is_damaged) const {
    table_->damaged(table_->self, to_str(id.space), id.shard, is_damaged ? 1 : 0);
  }
  void cut_off(std::string_view why) const { table_->cut_off(table_->self, to_str(why)); }
  void contacts(std::span<const muster_broker_contact> brokers, std::uint32_t flags) const {
    table_->contacts(table_->self, brokers.data(), static_cast<std::uint32_t>(brokers.size()),
                     flags);
  }

 private:
  const muster_sharing_events* table_;
};

template <class Store>
struct SharedStoreSlots {
  using Self = Instance<Store>;

  static muster_code share(void* self, const muster_peer* own, const muster_sharing_events* events,
                           const muster_error_sink* error) noexcept {
    return guarded_code(Complaint{error},
                        [&] { return Self::of(self).share(to_peer(*own), SharingEvents{events}); });
  }

  static void update(void* self, const muster_peer* own) noexcept {
    guarded_void(Self::complaint(self, "update"), [&] { Self::of(self).update(to_peer(*own)); });
  }

  static void unreachable(void* self, muster_str id) noexcept {
    guarded_void(Self::complaint(self, "unreachable"),
                 [&] { Self::of(self).unreachable(to_view(id)); });
  }

  static muster_code read(void* self, muster_str space, std::uint32_t shards, std::uint32_t shard,
                          const muster_record_sink* out, const muster_error_sink* error) noexcept {
    return guarded_code(Complaint{error}, [&] {
      RecordSink sink{out};
      return Self::of(self).read(ShardId{to_view(space), shard}, shards, sink);
    });
  }

  static constexpr decltype(muster_shared_store_v1::reload) reload() {
    if constexpr (requires(Store& store) { store.reload(); }) {
      return [](void* self, const muster_error_sink* error) noexcept {
        return guarded_code(Complaint{error}, [&] { return Self::of(self).reload(); });
      };
    } else {
      return nullptr;
    }
  }

  static constexpr decltype(muster_shared_store_v1::peers) peers() {
    if constexpr (requires(Store& store) { store.peers(std::string_view()); }) {
      return [](void* self, muster_str space, void* arg, void (*visit)(void*, const muster_peer*),
                const muster_error_sink* error) noexcept {
        return guarded_code(Complaint{error}, [&] {
          for (const Peer& peer : Self::of(self).peers(to_view(space))) {
            const muster_peer table = to_table(peer);
            visit(arg, &table);
          }
        });
      };
    } else {
      return nullptr;
    }
  }

  static constexpr decltype(muster_shared_store_v1::replace) replace() {
    if constexpr (requires(Store& store, const ShardId& id, const Records& records) {
                    store.replace(id, 0U, records);
                  }) {
      return [](void* self, muster_str space, std::uint32_t shards, std::uint32_t shard,
                const muster_record* records, std::uint32_t count,
                const muster_error_sink* error) noexcept {
        return guarded_code(Complaint{error}, [&] {
          return Self::of(self).replace(ShardId{to_view(space), shard}, shards,
                                        Records{records, count});
        });
      };
    } else {
      return nullptr;
    }
  }

  static constexpr muster_shared_store_v1 with_batch_limit(muster_shared_store_v1 table) {
    if constexpr (requires(const Store& store) { store.batch_limit(); }) {
      table.batch_limit = [](void* self) noexcept {
        return guarded(
            Self::complaint(self, "batch_limit"),
            [&]() -> std::uint64_t { return Self::of(self).batch_limit(); },
            [](muster_code) -> std::uint64_t { return Store::max_batch_bytes; });
      };
      table.batch_limit_name = Store::batch_limit_name;
    }
    return table;
  }
};

template <class Store>
inline constexpr muster_shared_store_v1 shared_store_table =
    SharedStoreSlots<Store>::with_batch_limit({
        .struct_size = sizeof(muster_shared_store_v1),
        .share = &SharedStoreSlots<Store>::share,
        .update = &SharedStoreSlots<Store>::update,
        .unreachable = &SharedStoreSlots<Store>::unreachable,
        .read = &SharedStoreSlots<Store>::read,
        .reload = SharedStoreSlots<Store>::reload(),
        .batch_limit = nullptr,
        .batch_limit_name = nullptr,
        .peers = SharedStoreSlots<Store>::peers(),
        .replace = SharedStoreSlots<Store>::replace(),
    });

}  // namespace muster::sdk

#define MUSTER_SHARED_STORE(Class, name)                                                     \
  (muster_export{MUSTER_IFACE_SHARED_STORE, name, &::muster::sdk::shared_store_table<Class>, \
                 nullptr, 0, nullptr, 0})
