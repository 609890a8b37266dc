#include "runtime/assignors/run_output.hpp"

#include <base/secrets.hpp>

#include <algorithm>

#include "runtime/text_prefix.hpp"

namespace muster::host {

Memos::Memos(Bytes own) {
  if (!own.empty()) by_caller_[""] = std::make_shared<const Buffer>(own.begin(), own.end());
}

Bytes Memos::own() const {
  const auto found = by_caller_.find("");
  return found == by_caller_.end() ? Bytes() : Bytes(*found->second);
}

std::size_t Memos::bytes() const {
  constexpr std::size_t node_bytes = 160;
  std::size_t total = 0;
  for (const auto& [key, memo] : by_caller_) total += node_bytes + key.size() + memo->size();
  return total;
}

std::optional<std::string> RunOutput::check() const {
  const auto too_long = [](const std::string& what, std::size_t size, std::size_t limit) {
    return what + " " + std::to_string(size) + " bytes, but the limit is " + std::to_string(limit);
  };
  if (own_size_ > MUSTER_MEMO_MAX) return too_long("the memo has", own_size_, MUSTER_MEMO_MAX);
  if (const std::size_t total = memos_.bytes(); total > Memos::max_bytes) {
    return too_long("the memos of the assignor and its bases take", total, Memos::max_bytes);
  }
  return std::nullopt;
}

void RunOutput::remember(muster_bytes memo) {
  own_size_ = memo.size;
  memos_.by_caller_.erase("");
  if (memo.size > MUSTER_MEMO_MAX || memo.data == nullptr) return;
  memos_.by_caller_.merge(Memos(from_abi(memo)).by_caller_);
}

void RunOutput::explain(std::uint32_t unit, std::string_view text, std::string_view assignor) {
  if (text.empty()) return;
  auto place = std::ranges::find(reasons_, unit, &Reason::unit);
  if (place == reasons_.end()) {
    if (reasons_.size() == MUSTER_REASONS_MAX) return;
    place = reasons_.emplace(place);
  } else if (!place->is_from_base) {
    return;
  }
  // A secret that was cut first would not be recognized.
  const std::string hidden = base::hide_secrets(assignor, text);
  *place = {unit, std::string(text_prefix(hidden, MUSTER_REASON_SIZE_MAX))};
}

void RunOutput::spread_reasons(std::span<const std::uint32_t> part_units) {
  std::vector<Reason> given = std::exchange(reasons_, {});
  if (given.empty()) return;
  std::ranges::sort(given, {}, &Reason::unit);
  for (std::uint32_t unit = 0; unit < part_units.size(); ++unit) {
    const auto found = std::ranges::lower_bound(given, part_units[unit], {}, &Reason::unit);
    if (found == given.end() || found->unit != part_units[unit]) continue;
    reasons_.push_back({unit, found->text, found->is_from_base});
    if (reasons_.size() == MUSTER_REASONS_MAX) return;
  }
}

// The name has the base's build, so that new code starts without a memo.
RunOutput RunOutput::start_base(const Assignor& base) {
  RunOutput output;
  const std::string& name = output.call_name_ = base.name + ' ' + std::to_string(base.build) + ' ' +
                                                std::to_string(base_calls_[base.name]++) + '\n';
  const auto& all = given_.by_caller_;
  for (auto at = all.lower_bound(name); at != all.end() && at->first.starts_with(name); ++at) {
    output.given_.by_caller_.emplace(at->first.substr(name.size()), at->second);
  }
  return output;
}

void RunOutput::finish_base(const RunOutput& base, std::span<const std::uint32_t> units) {
  for (const auto& [key, memo] : base.memos_.by_caller_) {
    memos_.by_caller_.emplace(base.call_name_ + key, memo);
  }
  for (const Reason& reason : base.reasons_) {
    const std::uint32_t unit = units[reason.unit];
    if (reasons_.size() == MUSTER_REASONS_MAX) return;
    if (std::ranges::count(reasons_, unit, &Reason::unit) == 0) {
      reasons_.push_back({unit, reason.text, true});
    }
  }
}

}  // namespace muster::host
