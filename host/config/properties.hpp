// Java's .properties format, in which Kafka's server.properties is written.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

struct Property {
  std::string name;
  std::string value;
  int line = 0;  // where it begins
};

// In file order. Every text is valid; a malformed \u escape is kept as it is written.
[[nodiscard]] std::vector<Property> parse_properties(std::string_view text);

}  // namespace muster::host
