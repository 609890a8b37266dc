// Fields that take the size of a pointer, since a host may have a million members. Values.
#pragma once

#include <boost/smart_ptr/intrusive_ptr.hpp>

#include <atomic>
#include <concepts>
#include <cstdint>
#include <memory>
#include <new>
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

// A string that is only replaced as a whole, so copies share it. An empty one allocates nothing.
class CompactText {
 public:
  CompactText() = default;
  explicit CompactText(std::string_view text) {
    if (text.empty()) return;
    auto* const bytes = static_cast<char*>(::operator new(sizeof(Header) + text.size()));
    text.copy(bytes + sizeof(Header), text.size());
    header_ = new (bytes) Header{{0}, static_cast<std::uint32_t>(text.size())};
  }
  CompactText& operator=(std::string_view text) {
    if (text != std::string_view(*this)) *this = CompactText(text);
    return *this;
  }

  operator std::string_view() const {
    if (!header_) return "";
    return {reinterpret_cast<const char*>(header_.get() + 1), header_->size};
  }
  friend bool operator==(const CompactText& a, const CompactText& b) {
    return std::string_view(a) == std::string_view(b);
  }

 private:
  // The text follows it.
  struct Header {
    friend void intrusive_ptr_add_ref(Header* header) { ++header->users; }
    friend void intrusive_ptr_release(Header* header) {
      if (--header->users == 0) ::operator delete(header);
    }

    std::atomic<std::uint32_t> users;
    std::uint32_t size;
  };

  boost::intrusive_ptr<Header> header_;
};

}  // namespace muster::consumer
