// The schemas of requests and responses as tables, for code that treats every API alike.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace muster::protocol {

// Inclusive. Empty if first > last.
struct VersionRange {
  std::int16_t first = 0;
  std::int16_t last = -1;

  [[nodiscard]] constexpr bool contains(std::int16_t version) const {
    return first <= version && version <= last;
  }
};

struct StructLayout;

struct FieldLayout {
  enum class Kind : std::uint8_t { fixed, string, bytes, records, structure };

  std::string_view name;    // as in the schema
  Kind kind = Kind::fixed;  // of an element, if this is an array
  std::uint8_t width = 0;   // in bytes, for Kind::fixed
  bool array = false;
  VersionRange versions;
  VersionRange nullable;
  VersionRange flexible;
  std::int32_t tag = -1;                    // -1 if the field is not tagged
  const StructLayout* structure = nullptr;  // for Kind::structure
};

struct StructLayout {
  VersionRange versions;
  VersionRange flexible;
  std::span<const FieldLayout> fields;
};

// These return null for an API that Kafka does not define.
const StructLayout* request_layout(std::int16_t api_key);
const StructLayout* response_layout(std::int16_t api_key);

}  // namespace muster::protocol
