// A table of bits, for searching sets of members 64 at a time.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace muster::spread {

class BitRows {
 public:
  explicit BitRows(std::uint32_t columns) : width_((columns / 64) + 1) {}

  std::uint32_t count() const { return static_cast<std::uint32_t>(words_.size() / width_); }
  // Replaces all rows.
  void assign(std::uint32_t rows, bool value) { words_.assign(rows * width_, value ? ~0ULL : 0); }
  // Appends an empty row and returns its number.
  std::uint32_t add() {
    words_.resize(words_.size() + width_);
    return count() - 1;
  }

  // Valid until rows are added or replaced.
  const std::uint64_t* operator[](std::uint32_t row) const { return &words_[row * width_]; }
  void set(std::uint32_t row, std::uint32_t column) { word(row, column) |= 1ULL << column % 64; }
  void clear(std::uint32_t row, std::uint32_t column) {
    word(row, column) &= ~(1ULL << column % 64);
  }

  // Returns the first column in first .. end that is set in all the rows, or `end`.
  template <class... Rows>
  static std::uint32_t find(std::uint32_t first, std::uint32_t end, Rows... rows) {
    for (; first < end; first = (first | 63) + 1) {
      const std::uint64_t bits = (rows[first / 64] & ...) >> first % 64;
      if (bits != 0) return std::min<std::uint32_t>(first + std::countr_zero(bits), end);
    }
    return end;
  }

  static std::uint32_t count_set(std::uint32_t first, std::uint32_t end, const std::uint64_t* row) {
    std::uint32_t count = 0;
    for (; first < end; first = (first | 63) + 1) {
      const std::uint64_t bits = row[first / 64] >> first % 64;
      count += std::popcount(end - first < 64 ? bits << (64 - (end - first)) : bits);
    }
    return count;
  }

 private:
  std::uint64_t& word(std::uint32_t row, std::uint32_t column) {
    return words_[(row * width_) + (column / 64)];
  }

  std::size_t width_;
  std::vector<std::uint64_t> words_;
};

}  // namespace muster::spread
