#include <client/throttle_time.hpp>

#include <algorithm>

#include <muster/protocol/layout.hpp>
#include <muster/protocol/reader.hpp>

namespace muster::client {
namespace {

using protocol::FieldLayout;

void skip_field(const FieldLayout& field, std::int16_t version, protocol::Reader& in);

void skip_value(const FieldLayout& field, std::int16_t version, protocol::Reader& in) {
  const bool compact = field.flexible.contains(version);
  switch (field.kind) {
    case FieldLayout::Kind::fixed: in.read_raw(field.width); return;
    case FieldLayout::Kind::string: in.read_nullable_string(compact); return;
    case FieldLayout::Kind::bytes:
    case FieldLayout::Kind::records: in.read_nullable_bytes(compact); return;
    case FieldLayout::Kind::structure: break;
  }
  if (!field.array && field.nullable.contains(version) && !in.read_presence(false)) return;
  for (const FieldLayout& inner : field.structure->fields) skip_field(inner, version, in);
  if (field.structure->flexible.contains(version)) in.skip_tagged_fields();
}

void skip_field(const FieldLayout& field, std::int16_t version, protocol::Reader& in) {
  if (field.tag >= 0 || !field.versions.contains(version)) return;
  std::int32_t count =
      field.array ? in.read_nullable_count(field.flexible.contains(version), 1) : 1;
  for (; count > 0 && in.ok(); --count) skip_value(field, version, in);
}

}  // namespace

std::chrono::milliseconds throttle_time(std::int16_t api_key, std::int16_t version,
                                        protocol::Bytes body) {
  const protocol::StructLayout* const layout = protocol::response_layout(api_key);
  if (layout == nullptr || !layout->versions.contains(version)) return {};
  const auto found =
      std::ranges::find(layout->fields, std::string_view("ThrottleTimeMs"), &FieldLayout::name);
  if (found == layout->fields.end() || !found->versions.contains(version)) return {};
  protocol::Reader in(body);
  for (auto field = layout->fields.begin(); field != found; ++field)
    skip_field(*field, version, in);
  const std::int32_t time_ms = in.read_int32();
  return std::chrono::milliseconds(in.ok() ? std::max(time_ms, 0) : 0);
}

}  // namespace muster::client
