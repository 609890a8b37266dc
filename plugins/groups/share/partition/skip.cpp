// An operator's skip of one record in a partition that is being consumed.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "partition/share_partition.hpp"

namespace muster::share {

void SharePartition::skip(std::int64_t offset, Outcome& out) const {
  begin_write(out);
  const Delivery delivery = offset < window_end() ? delivery_at(offset) : Delivery{};
  if (offset < start_offset_ || delivery.is_terminal()) return;
  if (offset > window_end()) {
    out.changes.runs.push_back(
        {RunChange::Kind::gap, DeliveryState::available, 0, window_end(), offset - 1, 0});
  }
  settle({offset, offset, delivery}, DeliveryState::archived, out);
  const bool is_unread = offset >= window_end() || find(offset)->is_gap();
  out.changes.runs.back().kind = is_unread ? RunChange::Kind::add : RunChange::Kind::take;
}

void SharePartition::remember_holder(std::int64_t offset) {
  constexpr std::size_t max_taken = 100;
  const std::int32_t holder = delivery_at(offset).member;
  if (holder == Delivery::nobody) return;
  if (taken_.size() == max_taken) taken_.erase(taken_.begin());
  taken_.emplace_back(offset, members_[static_cast<std::size_t>(holder)].id);
}

std::int64_t SharePartition::taken_from(std::string_view member, std::int64_t first,
                                        std::int64_t last) const {
  return std::ranges::count_if(taken_, [&](const auto& one) {
    return one.first >= first && one.first <= last && one.second == member;
  });
}

}  // namespace muster::share
