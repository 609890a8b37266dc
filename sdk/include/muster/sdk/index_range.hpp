// Consecutive indexes of an assignor's view, such as the partitions of one topic. It replaces
// std::views::iota, whose header would slow the build of every plugin. Any thread.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <span>
#include <utility>

namespace muster::sdk::detail {

class IndexRange {
 public:
  class Iterator {
   public:
    using value_type = std::uint32_t;
    using difference_type = std::ptrdiff_t;
    using iterator_category = std::input_iterator_tag;
    using iterator_concept = std::forward_iterator_tag;
    using pointer = void;
    using reference = std::uint32_t;
    constexpr Iterator() = default;
    constexpr explicit Iterator(std::uint32_t index) : index_(index) {}
    constexpr std::uint32_t operator*() const { return index_; }
    constexpr Iterator& operator++() { return ++index_, *this; }
    constexpr Iterator operator++(int) { return Iterator{index_++}; }
    friend constexpr bool operator==(Iterator, Iterator) = default;

   private:
    std::uint32_t index_ = 0;
  };
  using value_type = std::uint32_t;
  using const_iterator = Iterator;

  // Range `index` of those that `first` delimits, as topic_first() does.
  constexpr IndexRange(std::span<const std::uint32_t> first, std::uint32_t index)
      : begin_(first[index]), end_(first[index + 1]) {}

  constexpr std::uint32_t size() const { return end_ - begin_; }
  constexpr bool empty() const { return begin_ == end_; }
  constexpr std::uint32_t operator[](std::uint32_t position) const { return begin_ + position; }
  constexpr Iterator begin() const { return Iterator{begin_}; }
  constexpr Iterator end() const { return Iterator{end_}; }

 private:
  std::uint32_t begin_;
  std::uint32_t end_;
};

// Returns which of the ranges that `first` delimits contains `item`, and the item's position in it.
constexpr std::pair<std::uint32_t, std::uint32_t> locate(std::span<const std::uint32_t> first,
                                                         std::uint32_t item) {
  const auto start = std::upper_bound(first.begin(), first.end(), item) - 1;
  return {static_cast<std::uint32_t>(start - first.begin()), item - *start};
}

}  // namespace muster::sdk::detail
