// Finds the topics in the text of an action that has no list of them: one that 0.3.0 stored, or
// that a plugin older than ABI 0.11 recorded. The results point into the text. A word that may be
// a topic counts as one. [pure]
#pragma once

#include <algorithm>
#include <optional>
#include <ranges>
#include <string_view>
#include <vector>

namespace muster::host {

// Returns nothing for a kind of action whose subject is no list of topics.
inline std::optional<std::vector<std::string_view>> topics_in_action(std::string_view kind,
                                                                     std::string_view subject) {
  const bool has_offsets = kind == "reset" || kind == "skip" || kind == "skip-undo";
  const bool has_configs = kind == "topology-configs";
  const bool is_selection = kind == "pause" || kind == "resume";
  if (!has_offsets && !has_configs && !is_selection && kind != "pause-ended" &&
      kind != "topology-orphans") {
    return std::nullopt;
  }
  std::vector<std::string_view> topics;
  if (is_selection && subject == "all") return topics;
  for (const auto part : std::views::split(subject, ' ')) {
    const std::string_view word(part.begin(), part.end());
    // The forms are "orders-0 offset 7", "orders: name=value" and "orders:0,1 payments".
    if (word.empty() || (has_offsets && !word.contains('-')) ||
        (has_configs && !word.ends_with(':')))
      continue;
    topics.push_back(word.substr(0, has_offsets ? word.rfind('-') : word.find_first_of(":,")));
  }
  return topics;
}

}  // namespace muster::host
