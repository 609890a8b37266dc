// No text before a topic in a report hides it from the check of rights.
#include "dispatch/report_topics.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using muster::host::topics_in_report;
  const std::string text(data, data + size);
  if (topics_in_report(text).has_value() != (text.empty() || nlohmann::json::accept(text)))
    std::abort();
  // As a value, neither any JSON nor any string hides the fields after it.
  const std::string quoted =
      nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  for (const std::string& value : {text, quoted}) {
    if (!nlohmann::json::accept("[" + value + ",0]") || !nlohmann::json::accept(value)) continue;
    const auto found = topics_in_report(R"({"topic": )" + value +
                                        R"(, "in": [{"t\u006fpic" : "a-1", "topic": 0}],
        "holds" : {"b": )" + value + R"(, "a-1": [1]}})");
    if (!found || std::ranges::count(found->named, "a-1") == 0 ||
        std::ranges::count(found->held, "a-1") == 0)
      std::abort();
  }
  return 0;
}
