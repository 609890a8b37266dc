// Topics by name and by id, for publishing as snapshots: copy the current index in O(1), change the
// copy in O(log n) per topic, and publish it. Const methods may be called from any thread.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <functional>
#include <memory>
#include <mutex>
#include <string_view>
#include <utility>
#include <vector>

#include <muster/sdk/hash_trie.hpp>

namespace muster::sdk {

// `NameOf` and `IdOf` are members of T. An id is any type that holds 16 `bytes`. Pointers and
// references that the index returns are valid until it is changed or destroyed.
template <class T, auto NameOf, auto IdOf>
class TopicIndex {
 public:
  using Pointer = std::shared_ptr<const T>;

  std::size_t size() const { return size_; }

  // These three return null if there is no such topic.
  const T* by_name(std::string_view name) const {
    const Pointer* found = find(name);
    return found == nullptr ? nullptr : found->get();
  }
  template <class Id>
  const T* by_id(const Id& id) const {
    const Halves wanted = halves(id);
    const T* const* found =
        ids_.find(hash(wanted), [&](const T* topic) { return id_of(*topic) == wanted; });
    return found == nullptr ? nullptr : *found;
  }
  Pointer share(std::string_view name) const {
    const Pointer* found = find(name);
    return found == nullptr ? nullptr : *found;
  }

  // Ascending by name. The first call after a change sorts the topics.
  const std::vector<Pointer>& all() const {
    std::call_once(sorted_->once, [this] {
      std::vector<std::pair<std::string_view, const Pointer*>> order;
      order.reserve(size_);
      names_.for_each([&](const Pointer& topic) { order.emplace_back(name_of(*topic), &topic); });
      std::sort(order.begin(), order.end());
      sorted_->topics.reserve(size_);
      for (const auto& entry : order) sorted_->topics.push_back(*entry.second);
    });
    return sorted_->topics;
  }

  // Adds the topic, or replaces the one with the same name.
  void put(Pointer topic) {
    erase(name_of(*topic));
    names_.insert(hash(name_of(*topic)), topic);
    ids_.insert(hash(id_of(*topic)), topic.get());
    ++size_;
    sorted_ = std::make_shared<Sorted>();
  }

  void erase(std::string_view name) {
    const Pointer topic = share(name);
    if (topic == nullptr) return;
    ids_.erase(hash(id_of(*topic)), topic.get());
    names_.erase(hash(name), topic);
    --size_;
    sorted_ = std::make_shared<Sorted>();
  }

 private:
  using Halves = std::array<std::uint64_t, 2>;
  struct Sorted {
    std::once_flag once;
    std::vector<Pointer> topics;
  };
  // Multiplying by it spreads every bit into the high bits.
  static constexpr std::uint64_t golden_ratio = 0x9E3779B97F4A7C15U;

  template <class Id>
  static Halves halves(const Id& id) {
    static_assert(sizeof(Id) == 16);
    Halves out{};
    std::memcpy(out.data(), &id.bytes, sizeof(Id));
    return out;
  }
  static std::string_view name_of(const T& topic) { return std::invoke(NameOf, topic); }
  static Halves id_of(const T& topic) { return halves(std::invoke(IdOf, topic)); }
  static std::uint64_t hash(std::string_view name) {
    return std::hash<std::string_view>{}(name)*golden_ratio;
  }
  static std::uint64_t hash(const Halves& id) {
    return (id[0] ^ (id[1] * golden_ratio)) * golden_ratio;
  }

  const Pointer* find(std::string_view name) const {
    return names_.find(hash(name), [&](const Pointer& topic) { return name_of(*topic) == name; });
  }

  HashTrie<Pointer> names_;
  HashTrie<const T*> ids_;  // owned by names_
  std::size_t size_ = 0;
  std::shared_ptr<Sorted> sorted_ = std::make_shared<Sorted>();  // shared by unchanged copies
};

}  // namespace muster::sdk
