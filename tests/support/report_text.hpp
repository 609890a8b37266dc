// A group's report in a form that is short to compare. Tests only.
#pragma once

#include <muster/testing/rig_core.hpp>

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

namespace muster::testing {

// The JSON without its quotes, and with deadlines relative to now: {epoch:2,deadline_ms:5000}.
inline std::string report_text(RigCore& rig, std::string_view group = "g") {
  ByteCollector out;
  if (rig.table()->facet->report(rig.shard_object(), to_str(group), out.table()) != MUSTER_OK) {
    throw std::logic_error("the report failed");
  }
  std::string text(out.bytes.begin(), out.bytes.end());
  std::erase(text, '"');
  constexpr std::string_view key = "deadline_ms:";
  for (std::size_t at = text.find(key); at != std::string::npos; at = text.find(key, at)) {
    at += key.size();
    std::size_t digits = 0;
    const std::int64_t ms = std::stoll(text.substr(at, 20), &digits);
    text.replace(at, digits, std::to_string(ms - rig.host.now_ms));
  }
  return text;
}

// The list that is the value of `field` in report_text(), without its brackets.
inline std::string reported_list(RigCore& rig, std::string_view field) {
  const std::string text = report_text(rig);
  const std::string rest =
      text.substr(text.find(std::string(field) + ":[")).substr(field.size() + 2);
  std::size_t end = 0;
  for (int depth = 0; rest.at(end) != ']' || depth > 0; ++end) {
    depth += static_cast<int>(rest[end] == '[') - static_cast<int>(rest[end] == ']');
  }
  return rest.substr(0, end);
}

}  // namespace muster::testing
