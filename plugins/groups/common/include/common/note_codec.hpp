// The codec for notes. A note is an alternative of a std::variant, and a struct in it lists its
// members in `static auto fields(auto& self)`. Notes never leave the process, so the format may
// change freely. Any thread.
#pragma once

#include <common/note_bytes.hpp>
#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

namespace muster::groups {
namespace note_codec {

template <class T, class... Types>
concept OneOf = (std::is_same_v<T, Types> || ...);
template <class T>
concept Scalar = std::is_integral_v<T> || std::is_enum_v<T> || OneOf<T, protocol::Uuid>;

template <class T>
void write(protocol::Writer& out, const T& value) {
  if constexpr (Scalar<T>) {
    out.write_raw({reinterpret_cast<const std::uint8_t*>(&value), sizeof value});
  } else if constexpr (OneOf<T, std::string, std::string_view>) {
    out.write_bytes(sdk::as_bytes(value), true);
  } else if constexpr (OneOf<T, protocol::Bytes, protocol::Buffer>) {
    out.write_bytes(value, true);
  } else if constexpr (requires { *value; }) {
    out.write_bool(static_cast<bool>(value));
    if (value) note_codec::write(out, *value);
  } else if constexpr (requires { value.second; }) {
    note_codec::write(out, value.first);
    note_codec::write(out, value.second);
  } else if constexpr (requires { value.begin(); }) {
    out.write_count(value.size(), true);
    for (const auto& element : value) note_codec::write(out, element);
  } else if constexpr (!std::is_empty_v<T>) {
    std::apply([&](const auto&... field) { (note_codec::write(out, field), ...); },
               T::fields(value));
  }
}

template <class T>
void read(protocol::Reader& in, T& value) {
  if constexpr (OneOf<T, bool>) {
    value = in.read_bool();
  } else if constexpr (Scalar<T>) {
    const protocol::Bytes raw = in.read_raw(sizeof value);
    if (!raw.empty()) std::memcpy(&value, raw.data(), sizeof value);
  } else if constexpr (OneOf<T, std::string, std::string_view>) {
    value = sdk::as_text(in.read_bytes(true));
  } else if constexpr (OneOf<T, protocol::Bytes, protocol::Buffer>) {
    const protocol::Bytes bytes = in.read_bytes(true);
    value = T(bytes.begin(), bytes.end());
  } else if constexpr (requires { value.has_value(); }) {
    if (in.read_bool()) note_codec::read(in, value.emplace());
  } else if constexpr (requires { value.use_count(); }) {
    if (!in.read_bool()) return;
    auto pointee = std::make_shared<std::remove_const_t<typename T::element_type>>();
    note_codec::read(in, *pointee);
    value = std::move(pointee);
  } else if constexpr (requires { value.begin(); }) {
    for (std::int32_t left = in.read_count(true, 1); left > 0 && in.ok(); --left) {
      if constexpr (requires { typename T::key_type; }) {
        typename T::key_type key{};
        note_codec::read(in, key);
        note_codec::read(in, value[key]);
      } else {
        note_codec::read(in, value.emplace_back());
      }
    }
  } else if constexpr (!std::is_empty_v<T>) {
    std::apply([&](auto&... field) { (note_codec::read(in, field), ...); }, T::fields(value));
  }
}

}  // namespace note_codec

// The key is one byte for the kind, `FirstKind` plus the alternative's index, and the group id.
// The codecs of one plugin must use disjoint kinds.
template <class Variant, std::uint8_t FirstKind>
class NoteCodec {
 public:
  // It holds views into the decoded bytes.
  struct Decoded {
    std::string_view group;
    Variant change;
  };

  static NoteBytes encode(std::string_view group, const Variant& change) {
    NoteBytes bytes;
    bytes.key.resize(1 + group.size(), static_cast<std::uint8_t>(FirstKind + change.index()));
    std::ranges::copy(sdk::as_bytes(group), bytes.key.begin() + 1);
    std::visit(
        [&](const auto& one) {
          protocol::Writer out(bytes.value.emplace());
          note_codec::write(out, one);
        },
        change);
    return bytes;
  }

  static bool claims(protocol::Bytes key) {
    return !key.empty() && key[0] >= FirstKind && key[0] < FirstKind + kinds;
  }

  // Returns nothing for a malformed note or a note of another kind.
  static std::optional<Decoded> decode(protocol::Bytes key, std::optional<protocol::Bytes> value) {
    if (!claims(key) || !value) return std::nullopt;
    protocol::Reader in(*value);
    Decoded note{sdk::as_text(key.subspan(1)), read_kind(key[0], in)};
    if (!in.ok() || in.remaining() != 0) return std::nullopt;
    return note;
  }

 private:
  static constexpr std::size_t kinds = std::variant_size_v<Variant>;

  template <std::size_t Index = 0>
  static Variant read_kind(std::size_t kind, protocol::Reader& in) {
    if constexpr (Index + 1 < kinds) {
      if (kind != FirstKind + Index) return read_kind<Index + 1>(kind, in);
    }
    std::variant_alternative_t<Index, Variant> change;
    note_codec::read(in, change);
    return change;
  }
};

}  // namespace muster::groups
