// Members grouped by something that they share: a subscription, a host or a rack.
#pragma once

#include <cstdint>
#include <numeric>
#include <span>
#include <utility>
#include <vector>

namespace muster::spread {

class Grouping {
 public:
  // `keys` has a number below `count` for each member.
  Grouping(std::vector<std::uint32_t> keys, std::uint32_t count)
      : keys_(std::move(keys)), first_(count + 1), members_(keys_.size()) {
    for (const std::uint32_t key : keys_) ++first_[key + 1];
    std::partial_sum(first_.begin(), first_.end(), first_.begin());
    std::vector<std::uint32_t> next = first_;
    for (std::uint32_t m = 0; m < keys_.size(); ++m) members_[next[keys_[m]]++] = m;
  }

  std::uint32_t count() const { return static_cast<std::uint32_t>(first_.size() - 1); }
  std::uint32_t of(std::uint32_t member) const { return keys_[member]; }
  // All members, ordered by key. Those of a key are at first(key) .. first(key + 1).
  std::span<const std::uint32_t> members() const { return members_; }
  std::uint32_t first(std::uint32_t key) const { return first_[key]; }
  std::uint32_t size(std::uint32_t key) const { return first_[key + 1] - first_[key]; }
  std::span<const std::uint32_t> members(std::uint32_t key) const {
    return members().subspan(first(key), size(key));
  }

 private:
  std::vector<std::uint32_t> keys_;
  std::vector<std::uint32_t> first_;
  std::vector<std::uint32_t> members_;
};

}  // namespace muster::spread
