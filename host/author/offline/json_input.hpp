// Reads JSON that people write. Every error names its place, and is thrown as an InputError.
#pragma once

#include <nlohmann/json.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::host::offline {

struct InputError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Allows comments. Refuses repeated keys, deep nesting and too many values.
[[nodiscard]] nlohmann::json parse_json(std::string_view text);

// A value and the path to it, such as `members[2].rack`. The document must outlive it.
class JsonInput {
 public:
  explicit JsonInput(const nlohmann::json& value, std::string path = {})
      : value_(&value), path_(std::make_shared<const std::string>(std::move(path))) {}

  [[nodiscard]] const nlohmann::json& value() const { return *value_; }
  [[noreturn]] void fail(const std::string& why) const;
  // Fails with "expected WHAT, but found VALUE".
  [[noreturn]] void expected(const std::string& what) const;

  [[nodiscard]] std::string text() const;
  [[nodiscard]] bool boolean() const;
  [[nodiscard]] std::int64_t integer(std::int64_t least, std::int64_t most) const;
  [[nodiscard]] double number(double least, double most) const;
  [[nodiscard]] std::vector<JsonInput> items() const;
  [[nodiscard]] std::vector<std::pair<std::string, JsonInput>> entries() const;

  // Fails unless this is an object with no other keys. `what` describes it: "a member".
  void allow_keys(const std::string& what, const std::vector<std::string>& keys) const;
  // A null value counts as missing.
  [[nodiscard]] std::optional<JsonInput> find(const std::string& key) const;
  [[nodiscard]] JsonInput at(const std::string& key) const;

 private:
  [[nodiscard]] std::string path() const;
  [[nodiscard]] std::string path_to(const std::string& key) const;

  const nlohmann::json* value_;
  std::shared_ptr<const std::string> path_;  // The items of a list share that of the list.
  std::optional<std::uint32_t> index_;       // of an item
};

}  // namespace muster::host::offline
