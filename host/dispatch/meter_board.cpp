#include "dispatch/meter_board.hpp"

#include <algorithm>
#include <utility>

namespace muster::host {

void MeterBoard::open(std::string first_result) {
  const std::lock_guard lock(mutex_);
  first_result_ = std::move(first_result);
}

std::string MeterBoard::ask(std::string_view id, std::string_view type, std::int64_t now_ms) {
  const std::lock_guard lock(mutex_);
  if (first_result_.empty()) return {};
  if (!entries_.contains(id) && entries_.size() == max_groups) {
    entries_.erase(std::ranges::min_element(entries_, {},
                                            [](const auto& one) { return one.second.asked_ms; }));
  }
  Entry& entry = entries_[std::string(id)];
  entry.type = type;
  entry.asked_ms = now_ms;
  return entry.result.empty() ? first_result_ : entry.result;
}

std::vector<MeterBoard::Wanted> MeterBoard::wanted(std::int64_t now_ms) {
  const std::lock_guard lock(mutex_);
  std::erase_if(entries_,
                [&](const auto& one) { return now_ms - one.second.asked_ms > interest_ms; });
  std::vector<Wanted> all;
  all.reserve(entries_.size());
  for (const auto& [id, entry] : entries_) all.emplace_back(id, entry.type);
  return all;
}

void MeterBoard::post(std::string_view id, std::string result) {
  const std::lock_guard lock(mutex_);
  if (const auto found = entries_.find(id); found != entries_.end()) {
    found->second.result = std::move(result);
  }
}

void MeterBoard::post_autoscaled(AutoscaledGroups all) {
  const std::lock_guard lock(mutex_);
  autoscaled_.swap(all);
}

std::optional<MeterBoard::Autoscaled> MeterBoard::autoscaled(std::string_view id) {
  const std::lock_guard lock(mutex_);
  const auto found = autoscaled_.find(id);
  return found == autoscaled_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace muster::host
