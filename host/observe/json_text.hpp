// Text as JSON. Owner: host/observe. Pure.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <initializer_list>
#include <string>
#include <string_view>

namespace muster::host {

// With its quotes; bytes that are not UTF-8 become replacement characters.
[[nodiscard]] std::string json_string(std::string_view text);

struct JsonField {
  std::string_view name;
  std::string_view value;
};
// An object of texts, and behind them one field whose value is JSON already. Empty: it
// is left out; no JSON: it is shown as the text it is.
[[nodiscard]] nlohmann::ordered_json json_object(std::initializer_list<JsonField> texts,
                                                 const JsonField& json);

}  // namespace muster::host
