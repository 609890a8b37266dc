// Finds the topics that a group's report names. [pure]
#pragma once

#include <nlohmann/json.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

struct ReportTopics {
  std::vector<std::string> named;  // the strings of the fields "topic", at any depth
  // The keys of the objects "holds": what members still revoke, perhaps after they unsubscribed.
  std::vector<std::string> held;
};

// Returns nothing if the report is neither empty nor JSON. A repeated key counts each time.
inline std::optional<ReportTopics> topics_in_report(std::string_view report) {
  using Event = nlohmann::json::parse_event_t;
  ReportTopics topics;
  if (report.empty()) return topics;
  std::vector<std::string> path;  // the keys that lead to the current value; "" for an array
  const auto visit = [&](int depth, Event event, const nlohmann::json& parsed) {
    path.resize(static_cast<std::size_t>(depth));
    if (event == Event::key) {
      path.back() = parsed.get_ref<const std::string&>();
      if (depth > 1 && path.at(path.size() - 2) == "holds") topics.held.push_back(path.back());
    } else if (event == Event::value && parsed.is_string() && depth > 0 && path.back() == "topic") {
      topics.named.push_back(parsed.get<std::string>());
    }
    // Keeping the values would make the parser search an array after each of its objects.
    return event == Event::key || event == Event::object_start || event == Event::array_start;
  };
  if (nlohmann::json::parse(report, visit, /*allow_exceptions=*/false).is_discarded())
    return std::nullopt;
  return topics;
}

}  // namespace muster::host
