// A hash table of pointers or numbers whose keys are kept elsewhere. It takes one allocation and no
// copy of any key, which matters for tables with an entry for each member. Not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <new>
#include <string_view>
#include <vector>

namespace muster::base {

inline std::uint32_t hash_of(std::string_view text) {
  return static_cast<std::uint32_t>(std::hash<std::string_view>{}(text));
}

// `absent` is a value that is never inserted.
template <class Value, Value absent = Value{}>
class HashIndex {
 public:
  // Returns the value with this hash that `matches` accepts, or `absent`.
  template <class Matches>
  [[nodiscard]] Value find(std::uint32_t hash, const Matches& matches) const {
    if (size_ == 0) return absent;
    for (std::size_t at = home(hash);; at = wrap(at + 1)) {
      const Value value = buckets_[at].value;
      if (value == absent || (buckets_[at].hash == hash && matches(value))) return value;
    }
  }

  // The value's key must be new.
  void insert(std::uint32_t hash, Value value) {
    if (5 * (size_ + 1) > 4 * buckets_.size()) {
      const std::size_t count = buckets_.empty() ? 1 : buckets_.size();
      resize(count < 16'384 ? 2 * count : count + count / 4);
    }
    place({hash, value});
    ++size_;
  }

  // The value must be present. Each later bucket whose probe passed through it moves back.
  void erase(std::uint32_t hash, Value value) {
    std::size_t hole = home(hash);
    while (buckets_[hole].value != value) hole = wrap(hole + 1);
    for (std::size_t at = wrap(hole + 1); buckets_[at].value != absent; at = wrap(at + 1)) {
      if (distance(home(buckets_[at].hash), at) < distance(hole, at)) continue;
      buckets_[hole] = buckets_[at];
      hole = at;
    }
    buckets_[hole] = {};
    --size_;
    if (buckets_.size() > 64 && 16 * size_ < buckets_.size()) shrink();
  }

  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] std::size_t bucket_count() const { return buckets_.size(); }

 private:
  struct [[gnu::packed]] Bucket {
    std::uint32_t hash = 0;
    Value value = absent;
  };

  [[nodiscard]] std::size_t home(std::uint32_t hash) const {
    return std::uint64_t{hash} * buckets_.size() >> 32;
  }
  [[nodiscard]] std::size_t wrap(std::size_t at) const {
    return at < buckets_.size() ? at : at - buckets_.size();
  }
  [[nodiscard]] std::size_t distance(std::size_t from, std::size_t to) const {
    return wrap(to + buckets_.size() - from);
  }
  void place(const Bucket& bucket) {
    std::size_t at = home(bucket.hash);
    while (buckets_[at].value != absent) at = wrap(at + 1);
    buckets_[at] = bucket;
  }
  void resize(std::size_t count) {
    std::vector<Bucket> former(count);
    former.swap(buckets_);
    for (const Bucket& bucket : former) {
      if (bucket.value != absent) place(bucket);
    }
  }
  // Erasing must not fail, so without memory the table keeps its size.
  void shrink() noexcept {
    try {
      resize(buckets_.size() / 4);
    } catch (const std::bad_alloc&) {
      return;
    }
  }

  std::vector<Bucket> buckets_;  // for linear probing
  std::size_t size_ = 0;
};

}  // namespace muster::base
