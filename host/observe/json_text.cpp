// JSON by nlohmann-json.
#include "observe/json_text.hpp"

#include "observe/valid_text.hpp"

#include <nlohmann/json.hpp>

namespace muster::host {

std::string json_string(std::string_view text) {
  return printable_lines(
      nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
}

nlohmann::ordered_json json_object(std::initializer_list<JsonField> texts, const JsonField& json) {
  nlohmann::ordered_json out;
  for (const JsonField& text : texts) out[text.name] = text.value;
  if (!json.value.empty()) {
    // Printing recurses, so unlimited nesting would overflow the stack.
    constexpr int max_depth = 100;
    bool too_deep = false;
    const auto check_depth = [&](int depth, auto, auto&) {
      too_deep = too_deep || depth > max_depth;
      return !too_deep;
    };
    auto parsed = nlohmann::ordered_json::parse(json.value, check_depth, false);
    out[json.name] =
        too_deep || parsed.is_discarded() ? nlohmann::ordered_json(json.value) : std::move(parsed);
  }
  return out;
}

}  // namespace muster::host
