// Finds the items of a vector by key without scanning a long vector for each lookup, which would
// be quadratic in the size of a request. Short vectors are scanned, so they cost no allocation.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <type_traits>
#include <unordered_map>
#include <utility>

namespace muster::share {

// While the index is in use, the vector may change only by appending.
template <class Vector, class KeyOf = std::identity>
class ListIndex {
 public:
  using Key = std::remove_cvref_t<std::invoke_result_t<KeyOf, typename Vector::const_reference>>;

  explicit ListIndex(Vector& items, KeyOf key_of = {}) : items_(items), key_of_(key_of) {}

  // Returns an iterator to the first item with this key, or the vector's end.
  auto find(const Key& key) {
    if (items_.size() <= few || ++lookups_ <= few) return std::ranges::find(items_, key, key_of_);
    for (; indexed_ < items_.size(); ++indexed_) {
      positions_.emplace(std::invoke(key_of_, items_[indexed_]),
                         static_cast<std::ptrdiff_t>(indexed_));
    }
    const auto found = positions_.find(key);
    return found == positions_.end() ? items_.end() : items_.begin() + found->second;
  }
  bool contains(const Key& key) { return find(key) != items_.end(); }

 private:
  static constexpr std::size_t few = 128;

  Vector& items_;
  KeyOf key_of_;
  std::unordered_map<Key, std::ptrdiff_t> positions_;
  std::size_t indexed_ = 0;
  std::size_t lookups_ = 0;
};

}  // namespace muster::share
