// The highest lag and produce rate that any member has, before and after an assignment. Previews,
// shadows and `muster assign` all measure and print them this way.
#pragma once

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace muster::base {

// The index of a partition or active task, and that of a member that has it.
using Holding = std::pair<std::uint32_t, std::uint32_t>;

struct Peak {
  double before = -1;  // negative if it is unknown
  double after = -1;
  bool partial = false;  // some partitions are unknown, so these are lower bounds

  [[nodiscard]] bool is_known() const { return before >= 0 || after >= 0; }
};

// The two peaks may be those of different members.
struct Busiest {
  Peak lag;   // offsets
  Peak rate;  // offsets per second

  [[nodiscard]] bool is_known() const { return lag.is_known() || rate.is_known(); }
};

// Converts between Peak and the messages' structs with the same fields.
void copy_peak(const auto& from, auto& to) { to = {from.before, from.after, from.partial}; }

// `values` is by partition or task, and negative where unknown. Members that share a partition get
// equal parts of it. The figures are rounded to multiples of 1 / `scale`.
inline Peak peak_of(std::span<const double> values, std::span<const Holding> before,
                    std::span<const Holding> after, double scale) {
  constexpr double largest = 9e18;  // fits an int64
  Peak peak;
  const auto highest = [&](std::span<const Holding> holdings) {
    std::vector<std::uint32_t> sharers(values.size());
    for (const auto& [unit, member] : holdings) ++sharers[unit];
    std::vector<double> sums;
    double most = 0;
    bool partial = false;
    for (const auto& [unit, member] : holdings) {
      if (member >= sums.size()) sums.resize(std::size_t{member} + 1);
      partial = partial || values[unit] < 0;
      sums[member] += std::max(values[unit], 0.0) / sharers[unit];
      most = std::max(most, sums[member]);
    }
    most = std::round(std::min(most, largest) * scale) / scale;
    if (holdings.empty() || (partial && most == 0)) return -1.0;
    peak.partial = peak.partial || partial;
    return most;
  };
  peak.before = highest(before);
  peak.after = highest(after);
  return peak;
}

// `loads` has a muster_load for each partition or task, or is empty.
Busiest busiest_of(const auto& loads, std::span<const Holding> before,
                   std::span<const Holding> after) {
  if (loads.empty()) return {};
  std::vector<double> lags(loads.size(), -1);
  std::vector<double> rates(loads.size());
  for (std::size_t unit = 0; unit < loads.size(); ++unit) {
    const auto [committed, end, rate] = loads[unit];
    if (end == 0) lags[unit] = 0;  // An empty partition needs no commit.
    if (end > 0 && committed >= 0) lags[unit] = static_cast<double>(end - std::min(committed, end));
    rates[unit] = rate;
  }
  return {peak_of(lags, before, after, 1), peak_of(rates, before, after, 100)};
}

// "905/s (before: 1800/s)", "at least 7 (before: unknown)" or "unknown"
inline std::string peak_text(const Peak& peak, const char* unit = "") {
  const auto text = [&](double value) -> std::string {
    if (value < 0) return "unknown";
    std::array<char, 32> digits{};
    std::to_chars(digits.data(), &digits.back(), value < 10 ? value : std::round(value),
                  std::chars_format::fixed);
    return std::string(peak.partial ? "at least " : "") + digits.data() + unit;
  };
  return peak.is_known() ? text(peak.after) + " (before: " + text(peak.before) + ")" : "unknown";
}

inline std::string busiest_text(const Busiest& busiest) {
  return "lag " + peak_text(busiest.lag) + ", rate " + peak_text(busiest.rate, "/s");
}

}  // namespace muster::base
