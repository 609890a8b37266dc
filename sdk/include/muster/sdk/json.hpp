// Writes compact JSON, such as a facet's report. Any thread.
#pragma once

#include <concepts>
#include <cstddef>
#include <string>
#include <string_view>

#include <muster/sdk/text.hpp>

namespace muster::sdk {

// The writer places commas and escapes text. The caller closes what it opens, and gives each value
// in an object a key:
//   json.begin_object().field("id",
//   id).key("sizes").begin_array().value(1).end_array().end_object()
class JsonWriter {
 public:
  // Longer texts are cut and end in an ellipsis, since clients choose the length of their ids.
  static constexpr std::size_t max_text_bytes = 1024;

  JsonWriter& begin_object() { return open('{'); }
  JsonWriter& end_object() { return close('}'); }
  JsonWriter& begin_array() { return open('['); }
  JsonWriter& end_array() { return close(']'); }

  JsonWriter& key(std::string_view name) {
    value(name);
    out_ += ':';
    needs_comma_ = false;
    return *this;
  }
  template <class Value>
  JsonWriter& field(std::string_view name, const Value& of) {
    return key(name).value(of);
  }

  // Takes any bytes. Each sequence that is not UTF-8 becomes U+FFFD.
  JsonWriter& value(std::string_view text) {
    separate();
    out_ += '"';
    std::size_t at = 0;
    while (at < text.size() && at < max_text_bytes) at += append_character(text.substr(at));
    if (at < text.size()) out_ += "\xE2\x80\xA6";
    out_ += '"';
    return *this;
  }
  template <std::integral Number>
    requires(!std::same_as<Number, char>)
  JsonWriter& value(Number number) {
    separate();
    append_text(out_, number);
    return *this;
  }

  [[nodiscard]] const std::string& text() const { return out_; }

 private:
  void separate() {
    if (needs_comma_) out_ += ',';
    needs_comma_ = true;
  }
  JsonWriter& open(char bracket) {
    separate();
    out_ += bracket;
    needs_comma_ = false;
    return *this;
  }
  JsonWriter& close(char bracket) {
    out_ += bracket;
    needs_comma_ = true;
    return *this;
  }

  // Appends the first character of `text`, and returns the number of bytes that it took.
  std::size_t append_character(std::string_view text) {
    const auto first = static_cast<unsigned char>(text.front());
    if (first >= 0x80) return append_multibyte(text);
    if (first < 0x20) {
      out_ += first < 0x10 ? "\\u000" : "\\u001";
      out_ += "0123456789abcdef"[first & 0xF];
    } else {
      if (first == '"' || first == '\\') out_ += '\\';
      out_ += text.front();
    }
    return 1;
  }
  // The narrower ranges of the second byte exclude overlong forms, surrogates and values above
  // U+10FFFF.
  std::size_t append_multibyte(std::string_view text) {
    const auto first = static_cast<unsigned char>(text.front());
    const std::size_t size = first < 0xC2 || first > 0xF4 ? 0
                             : first < 0xE0               ? 2
                             : first < 0xF0               ? 3
                                                          : 4;
    unsigned low = first == 0xE0 ? 0xA0 : first == 0xF0 ? 0x90 : 0x80;
    unsigned high = first == 0xED ? 0x9F : first == 0xF4 ? 0x8F : 0xBF;
    std::size_t valid = 1;
    for (; valid < size && valid < text.size(); ++valid, low = 0x80, high = 0xBF) {
      const auto next = static_cast<unsigned char>(text[valid]);
      if (next < low || next > high) break;
    }
    out_ += valid == size ? text.substr(0, size) : "\xEF\xBF\xBD";
    return valid;
  }

  std::string out_;
  bool needs_comma_ = false;
};

}  // namespace muster::sdk
