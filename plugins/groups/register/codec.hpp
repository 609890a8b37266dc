// Kafka's non-flexible encoding for structs that list their fields once, for both directions:
//   static void fields(auto& io, auto& self) { io(self.group, self.generation); }
// A decoded string_view points into the input.
#pragma once

#include <muster/protocol/arrays.hpp>

#include <concepts>
#include <limits>
#include <map>
#include <string>
#include <vector>

namespace muster::registration {

using protocol::Buffer;
using protocol::Bytes;

class Encoder {
 public:
  Encoder(Buffer& out, std::int16_t message_version) : version(message_version), out_(out) {}

  void operator()(const auto&... values) { (write(values), ...); }

  const std::int16_t version;

 private:
  template <class T>
  void write(const T& value) {
    if constexpr (std::integral<T>) {
      protocol::write_element(out_, value);
    } else if constexpr (std::convertible_to<T, std::string_view>) {
      out_.write_string(value, false);
    } else if constexpr (std::same_as<T, protocol::Uuid>) {
      out_.write_uuid(value);
    } else if constexpr (requires { value.second; }) {
      (*this)(value.first, value.second);
    } else if constexpr (std::ranges::range<T>) {
      out_.write_count(value.size(), false);
      for (const auto& element : value) write(element);
    } else {
      T::fields(*this, value);
    }
  }

  protocol::Writer out_;
};

class Decoder {
 public:
  Decoder(Bytes in, std::int16_t message_version, std::int32_t max_elements)
      : version(message_version), in_(in), max_elements_(max_elements) {}

  void operator()(auto&... values) { (read(values), ...); }
  [[nodiscard]] bool ok() const { return in_.ok(); }

  const std::int16_t version;

 private:
  std::int32_t read_count() {
    const std::int32_t count = in_.read_count(false, 1);
    if (count > max_elements_) in_.fail("too many elements");
    return count;
  }
  template <class T>
  void read(std::vector<T>& values) {
    for (auto left = read_count(); left > 0 && ok(); --left) read(values.emplace_back());
  }
  template <class T>
  void read(std::map<std::string, T, std::less<>>& values) {
    for (auto left = read_count(); left > 0 && ok(); --left) {
      read(values[std::string(in_.read_string(false))]);
    }
  }
  template <class T>
  void read(T& value) {
    if constexpr (std::integral<T>) {
      value = protocol::read_element<T>(in_);
    } else if constexpr (std::convertible_to<T, std::string_view>) {
      value = in_.read_string(false);
    } else if constexpr (std::same_as<T, protocol::Uuid>) {
      value = in_.read_uuid();
    } else {
      T::fields(*this, value);
    }
  }

  protocol::Reader in_;
  std::int32_t max_elements_;
};

// Encodes the values one after another.
Buffer pack(std::int16_t version, const auto&... values) {
  Buffer out;
  Encoder(out, version)(values...);
  return out;
}

// Returns nothing if the bytes are malformed or an array has more than `max_elements`. As in Kafka,
// trailing bytes are ignored.
template <class T>
std::optional<T> unpack(Bytes in, std::int16_t version = 0,
                        std::int32_t max_elements = std::numeric_limits<std::int32_t>::max()) {
  Decoder decoder(in, version, max_elements);
  T value{};
  decoder(value);
  if (!decoder.ok()) return std::nullopt;
  return value;
}

}  // namespace muster::registration
