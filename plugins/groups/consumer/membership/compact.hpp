// Fields that take the size of a pointer, since a host may have a million members. Values.
#pragma once

#include <concepts>
#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace muster::consumer {

// Like std::optional, for a value that few members have.
template <class Value>
class Boxed {
 public:
  Boxed() = default;
  Boxed(const Boxed& other) : value_(other ? std::make_unique<Value>(*other) : nullptr) {}
  Boxed(Boxed&&) noexcept = default;
  Boxed& operator=(const Boxed& other) {
    if (this != &other) *this = Boxed(other);
    return *this;
  }
  Boxed& operator=(Boxed&&) noexcept = default;
  Boxed& operator=(std::optional<Value> value) {
    value_ = value ? std::make_unique<Value>(*std::move(value)) : nullptr;
    return *this;
  }

  void reset() { value_.reset(); }
  [[nodiscard]] bool has_value() const { return value_ != nullptr; }
  explicit operator bool() const { return has_value(); }
  const Value& operator*() const { return *value_; }
  const Value* operator->() const { return value_.get(); }
  operator std::optional<std::string_view>() const
    requires std::same_as<Value, std::string>
  {
    if (!value_) return std::nullopt;
    return *value_;
  }
  friend bool operator==(const Boxed& a, const Boxed& b) { return a && b ? *a == *b : !a && !b; }

 private:
  std::unique_ptr<Value> value_;
};

// A string that is only replaced as a whole. An empty one allocates nothing.
class CompactText {
 public:
  CompactText() = default;
  explicit CompactText(std::string_view text) {
    if (text.empty()) return;
    const auto size = static_cast<std::uint32_t>(text.size());
    bytes_ = std::make_unique_for_overwrite<char[]>(sizeof size + size);
    std::memcpy(bytes_.get(), &size, sizeof size);
    text.copy(bytes_.get() + sizeof size, size);
  }
  CompactText(const CompactText& other) : CompactText(std::string_view(other)) {}
  CompactText(CompactText&&) noexcept = default;
  CompactText& operator=(const CompactText& other) {
    if (this != &other) *this = CompactText(other);
    return *this;
  }
  CompactText& operator=(CompactText&&) noexcept = default;
  CompactText& operator=(std::string_view text) { return *this = CompactText(text); }

  operator std::string_view() const {
    if (!bytes_) return "";
    std::uint32_t size = 0;
    std::memcpy(&size, bytes_.get(), sizeof size);
    return {bytes_.get() + sizeof size, size};
  }
  friend bool operator==(const CompactText& a, const CompactText& b) {
    return std::string_view(a) == std::string_view(b);
  }

 private:
  std::unique_ptr<char[]> bytes_;  // the size, and then the text
};

}  // namespace muster::consumer
