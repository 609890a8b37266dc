// Values that groups have of their own, by group id. Owner: host/config.
//
// Threads: [any]. While no group has any, a lookup is one relaxed load; otherwise it takes a shared
// lock of one stripe. Text that `with` hands out stays until the same group is set again, which
// only its own shard does.
#pragma once

#include "config/option_value.hpp"

#include <array>
#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <unordered_map>

namespace muster::host {

class GroupValues {
 public:
  using Written = std::map<std::string, std::string, std::less<>>;

  // Calls use(const OptionValue&) and returns true if the group has that option set. A copy from
  // the upstream counts only with `takes_copy`.
  template <class Use>
  bool with(std::string_view group, std::int32_t option, bool takes_copy, Use&& use) const {
    if (groups_.load(std::memory_order_acquire) == 0) return false;
    const Stripe& stripe = stripes_[stripe_of(group)];
    const std::shared_lock lock(stripe.mutex);
    const auto at = stripe.groups.find(group);
    if (at == stripe.groups.end()) return false;
    const auto own = at->second.effective.find(option);
    if (own == at->second.effective.end() || (own->second.is_copy && !takes_copy)) return false;
    use(own->second.value);
    return true;
  }

  // `option` is the handle of `name`. Without `effective`, lookups return the default. Without
  // `written`, the override is removed.
  void set(std::string_view group, const std::string& name, std::optional<std::string> written,
           std::int32_t option, std::optional<OptionValue> effective, bool is_copy);
  [[nodiscard]] bool has_any(std::int32_t option) const;
  // Returns what is set on the group, then what `of_tables` adds, then the remaining copies.
  [[nodiscard]] Written written(std::string_view group, Written of_tables) const;

 private:
  struct TextHash {
    using is_transparent = void;
    std::size_t operator()(std::string_view text) const noexcept {
      return std::hash<std::string_view>{}(text);
    }
  };
  struct Effective {
    OptionValue value;  // clamped to the host's bounds
    bool is_copy = false;
  };
  struct OfGroup {
    Written written;
    Written copied;
    std::map<std::int32_t, Effective> effective;
  };
  struct alignas(64) Stripe {
    mutable std::shared_mutex mutex;
    std::unordered_map<std::string, OfGroup, TextHash, std::equal_to<>> groups;
  };
  static constexpr std::size_t stripe_count = 64;

  [[nodiscard]] static std::size_t stripe_of(std::string_view group) {
    return TextHash{}(group) % stripe_count;
  }

  std::array<Stripe, stripe_count> stripes_;
  std::atomic<std::uint32_t> groups_{0};
};

}  // namespace muster::host
