// No text before a topic in an action's subject or in a report hides it from the check of rights.
#include "dispatch/named_topics.hpp"

#include <cstdint>
#include <cstdlib>
#include <string>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using muster::host::topics_in_action;
  using muster::host::topics_in_report;
  const std::string text(data, data + size);
  const auto require_found = [](const std::vector<std::string_view>& topics) {
    if (std::ranges::count(topics, "a-1") == 0) std::abort();
  };
  require_found(topics_in_action("pause", text + " a-1:0,1 " + text).value());
  require_found(topics_in_action("reset", text + " a-1-0 " + text).value());
  require_found(topics_in_action("topology-orphans", text + ", a-1, " + text).value());
  require_found(topics_in_action("topology-configs", text + ", a-1: " + text).value());
  require_found(topics_in_report(text + R"({"topic":"a-1")" + text));
  require_found(muster::host::held_in_report(text + R"(,"holds":{"b":[0],"a-1":[1]})" + text));
  return 0;
}
