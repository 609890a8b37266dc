// Edit distance over short names.
#include "config/nearest_name.hpp"

#include <base/ascii.hpp>

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <vector>

namespace muster::host {
namespace {

// Stops early, and returns at least `limit`, once the distance cannot be below `limit`.
std::size_t edit_distance(std::string_view a, std::string_view b, std::size_t limit) {
  if (std::max(a.size(), b.size()) - std::min(a.size(), b.size()) >= limit) return limit;
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t i = 0; i < a.size(); ++i) {
    std::size_t diagonal = row[0];
    row[0] = i + 1;
    for (std::size_t j = 0; j < b.size(); ++j) {
      const std::size_t replaced = diagonal + (a[i] == b[j] ? 0 : 1);
      diagonal = row[j + 1];
      row[j + 1] = std::min({replaced, diagonal + 1, row[j] + 1});
    }
    if (std::ranges::min(row) >= limit) return limit;
  }
  return row.back();
}

}  // namespace

std::string nearest_name(std::string_view mistyped, std::span<const std::string> known,
                         std::size_t max_edits) {
  // Beyond a third of the name a suggestion is a guess that misleads.
  std::size_t best = std::min(std::max<std::size_t>(2, mistyped.size() / 3), max_edits) + 1;
  std::string nearest;
  for (const std::string& name : known) {
    const std::size_t distance = edit_distance(mistyped, name, best);
    if (distance < best) {
      best = distance;
      nearest = name;
    }
  }
  return nearest;
}

std::string did_you_mean(std::string_view mistyped, std::span<const std::string> known) {
  const std::string nearest = nearest_name(mistyped, known);
  return nearest.empty() ? std::string() : "; did you mean '" + nearest + "'?";
}

std::string suggestion_and_choices(std::string_view mistyped, std::span<const std::string> known,
                                   std::string_view choices) {
  const std::string suggestion = did_you_mean(mistyped, known);
  if (suggestion.empty()) return "; " + std::string(choices);
  return suggestion + " " + base::upper_case(choices.substr(0, 1)) + std::string(choices.substr(1));
}

}  // namespace muster::host
