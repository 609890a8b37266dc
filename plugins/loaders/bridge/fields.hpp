// Writes and reads the named fields of a message. docs/bridge.md has the encoding.
#pragma once

#include <muster/abi/types.h>
#include <muster/sdk/failure.hpp>
#include <muster/sdk/types.hpp>

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::bridge {

static_assert(std::endian::native == std::endian::little);

class FieldWriter {
 public:
  FieldWriter& text(std::string_view name, std::string_view value) {
    begin(name, value.size());
    bytes_ += value;
    return *this;
  }

  // Writes nothing if `items` is null.
  template <class Item>
  FieldWriter& array(std::string_view name, const Item* items, std::size_t count) {
    if (items == nullptr) return *this;
    return text(name, {reinterpret_cast<const char*>(items), count * sizeof(Item)});
  }

  FieldWriter& array(std::string_view name, const muster_str* items, std::size_t count) {
    if (items == nullptr) return *this;
    FieldWriter value;
    value.put_size(count);
    for (std::size_t i = 0; i < count; ++i) {
      value.put_size(items[i].data == nullptr ? MUSTER_NONE : items[i].size);
    }
    for (std::size_t i = 0; i < count; ++i) value.bytes_ += sdk::to_view(items[i]);
    return text(name, value.bytes_);
  }

  template <class Number>
  FieldWriter& number(std::string_view name, Number value) {
    return array(name, &value, 1);
  }

  [[nodiscard]] const std::string& bytes() const { return bytes_; }

 private:
  void begin(std::string_view name, std::size_t size) {
    put_size(name.size());
    bytes_ += name;
    put_size(size);
  }

  void put_size(std::size_t size) {
    const auto narrow = static_cast<std::uint32_t>(size);
    bytes_.append(reinterpret_cast<const char*>(&narrow), sizeof narrow);
  }

  std::string bytes_;
};

// Points into the bytes that it was given. Each function throws sdk::Failure if they are malformed.
class Fields {
 public:
  explicit Fields(std::string_view bytes) {
    while (!bytes.empty()) {
      const std::string_view name = take(bytes, take_size(bytes));
      fields_.emplace_back(name, take(bytes, take_size(bytes)));
    }
  }

  [[nodiscard]] std::vector<std::string_view> all(std::string_view name) const {
    std::vector<std::string_view> values;
    for (const auto& [key, value] : fields_) {
      if (key == name) values.push_back(value);
    }
    return values;
  }

  [[nodiscard]] std::optional<std::string_view> find(std::string_view name) const {
    const std::vector<std::string_view> values = all(name);
    return values.empty() ? std::nullopt : std::optional(values.front());
  }

  // An absent field reads as empty, or as 0.
  [[nodiscard]] std::string_view text(std::string_view name) const {
    return find(name).value_or("");
  }

  [[nodiscard]] std::vector<std::uint32_t> numbers(std::string_view name) const {
    std::string_view bytes = text(name);
    std::vector<std::uint32_t> values(bytes.size() / sizeof(std::uint32_t));
    for (std::uint32_t& value : values) value = take_size(bytes);
    if (!bytes.empty()) throw malformed();
    return values;
  }

  [[nodiscard]] std::int32_t number(std::string_view name) const {
    const std::vector<std::uint32_t> values = numbers(name);
    return values.empty() ? 0 : static_cast<std::int32_t>(values.front());
  }

  [[nodiscard]] std::vector<std::string_view> strings(std::string_view name) const {
    std::string_view bytes = text(name);
    if (bytes.empty()) return {};
    std::string_view sizes = take(bytes, take_size(bytes) * sizeof(std::uint32_t));
    std::vector<std::string_view> values;
    while (!sizes.empty()) values.push_back(take(bytes, take_size(sizes)));
    return values;
  }

  static sdk::Failure malformed() {
    return {MUSTER_CORRUPT, "the runtime sent a malformed message"};
  }

 private:
  static std::string_view take(std::string_view& bytes, std::size_t size) {
    if (size > bytes.size()) throw malformed();
    const std::string_view taken = bytes.substr(0, size);
    bytes.remove_prefix(size);
    return taken;
  }

  static std::uint32_t take_size(std::string_view& bytes) {
    std::uint32_t size = 0;
    const std::string_view taken = take(bytes, sizeof size);
    std::memcpy(&size, taken.data(), taken.size());
    return size;
  }

  std::vector<std::pair<std::string_view, std::string_view>> fields_;
};

}  // namespace muster::bridge
