// Setting and listing; lookups are in the header.
#include "config/group_values.hpp"

#include <algorithm>

namespace muster::host {

void GroupValues::set(std::string_view group, const std::string& name,
                      std::optional<std::string> written, std::int32_t option,
                      std::optional<OptionValue> effective, bool is_copy) {
  Stripe& stripe = stripes_[stripe_of(group)];
  const std::unique_lock lock(stripe.mutex);
  const auto [at, is_new] = stripe.groups.try_emplace(std::string(group));
  if (is_new) groups_.fetch_add(1, std::memory_order_release);
  OfGroup& own = at->second;
  own.written.erase(name);
  own.copied.erase(name);
  own.effective.erase(option);
  if (written) (is_copy ? own.copied : own.written).emplace(name, std::move(*written));
  if (effective) own.effective.emplace(option, Effective{std::move(*effective), is_copy});
  if (own.written.empty() && own.copied.empty()) {
    stripe.groups.erase(at);
    groups_.fetch_sub(1, std::memory_order_release);
  }
}

bool GroupValues::has_any(std::int32_t option) const {
  return std::ranges::any_of(stripes_, [&](const Stripe& stripe) {
    const std::shared_lock lock(stripe.mutex);
    return std::ranges::any_of(
        stripe.groups, [&](const auto& group) { return group.second.effective.contains(option); });
  });
}

GroupValues::Written GroupValues::written(std::string_view group, Written of_tables) const {
  if (groups_.load(std::memory_order_acquire) == 0) return of_tables;
  const Stripe& stripe = stripes_[stripe_of(group)];
  const std::shared_lock lock(stripe.mutex);
  const auto at = stripe.groups.find(group);
  if (at == stripe.groups.end()) return of_tables;
  Written all = at->second.written;
  all.merge(of_tables);
  all.insert(at->second.copied.begin(), at->second.copied.end());
  return all;
}

}  // namespace muster::host
