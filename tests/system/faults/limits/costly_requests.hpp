// Generates request bodies from the schemas. In each body, one field is as large as allowed.
#pragma once

#include <muster/protocol/layout.hpp>
#include <muster/protocol/types.hpp>

#include <vector>

namespace muster::limits {

// The fields that lead from the message to an array or a bytes field.
using FieldPath = std::vector<const protocol::FieldLayout*>;

enum class Names {
  existing,  // always group "g", topic "t" and partition 0
  distinct,  // different in each element of the large array
  longest,   // 32,767 bytes, in the elements of the large array
  enclosing  // 32,767 bytes, outside the large array
};

struct Recipe {
  const protocol::StructLayout* layout = nullptr;
  std::int16_t version = 0;
  FieldPath path;
  Names names = Names::existing;
  std::size_t max_bytes = 0;  // of the large field
  std::size_t max_elements = SIZE_MAX;
  protocol::Uuid topic_id{};
};

std::vector<FieldPath> growable_fields(const protocol::StructLayout& layout, std::int16_t version);

// With an empty path, the body is padded to `max_bytes`.
protocol::Buffer costly_body(const Recipe& recipe);

}  // namespace muster::limits
