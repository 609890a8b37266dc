// Text as JSON, as people are shown it.
#include "observe/json_text.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace muster::host {
namespace {

std::string printed(std::initializer_list<JsonField> texts, const JsonField& json) {
  return json_object(texts, json)
             .dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) +
         "\n";
}

TEST(JsonObject, TextsComeInOrderAndTheJsonBehindThem) {
  EXPECT_EQ(printed({{"b", "x\"y"}, {"a", ""}}, {"more", R"({"z":1,"y":[true]})"}),
            "{\n  \"b\": \"x\\\"y\",\n  \"a\": \"\",\n  \"more\": {\n    \"z\": 1,\n"
            "    \"y\": [\n      true\n    ]\n  }\n}\n");
}

TEST(JsonObject, NothingIsLeftOutAndWhatIsNoJsonIsShownAsText) {
  EXPECT_EQ(printed({{"a", "b"}}, {"more", ""}), "{\n  \"a\": \"b\"\n}\n");
  EXPECT_EQ(printed({{"a", "b"}}, {"more", "{oops"}),
            "{\n  \"a\": \"b\",\n  \"more\": \"{oops\"\n}\n");
}

TEST(JsonObject, BytesThatAreNoTextAreReplaced) {
  EXPECT_EQ(printed({{"a", "\xff"}}, {"", ""}), "{\n  \"a\": \"\xEF\xBF\xBD\"\n}\n");
}

}  // namespace
}  // namespace muster::host
