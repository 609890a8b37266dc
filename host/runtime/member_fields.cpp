#include "runtime/member_fields.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/protocol/consumer_protocol.hpp>

#include <bit>

namespace muster::host {
namespace {

using protocol::FieldLayout;

class MemberFieldsReader {
 public:
  MemberFieldsReader(std::int16_t version, Bytes body, const MetadataSnapshot& topics)
      : version_(version), in_(body), topics_(topics) {}

  MemberFields found;

  // NOLINTNEXTLINE(misc-no-recursion): the schema bounds the depth
  void read(const protocol::StructLayout& layout, bool in_assignment) {
    for (const FieldLayout& field : layout.fields) {
      if (field.tag >= 0 || !field.versions.contains(version_)) continue;
      const bool is_role = field.name == "ActiveTasks" || field.name == "StandbyTasks" ||
                           field.name == "WarmupTasks";
      const std::int32_t count = count_of(field);
      if (is_role && count >= 0) write("; ", field.name);
      for (std::int32_t i = 0; i < count && in_.ok(); ++i) {
        read(field, in_assignment || is_role || field.name == "Assignment");
      }
    }
    if (layout.flexible.contains(version_)) in_.skip_tagged_fields();
  }

 private:
  // Returns -1 for null.
  std::int32_t count_of(const FieldLayout& field) {
    if (field.array) return in_.read_nullable_count(field.flexible.contains(version_), 1);
    const bool is_optional =
        field.kind == FieldLayout::Kind::structure && field.nullable.contains(version_);
    return !is_optional || in_.read_presence(false) ? 1 : -1;
  }
  // NOLINTNEXTLINE(misc-no-recursion): as above
  void read(const FieldLayout& field, bool in_assignment) {
    const bool compact = field.flexible.contains(version_);
    if (in_assignment && !found.assignment) found.assignment.emplace();
    if (field.kind == FieldLayout::Kind::structure) {
      read(*field.structure, in_assignment);
    } else if (field.kind == FieldLayout::Kind::fixed) {
      read_fixed(field, in_assignment);
    } else if (field.kind == FieldLayout::Kind::string) {
      const std::string_view text = in_.read_nullable_string(compact).value_or("");
      if (in_assignment) write(" ", text, ":");
      if (field.name == "MemberId" && !found.member) found.member = text;
      if (field.name.ends_with("ErrorMessage") && found.error_message.empty()) {
        found.error_message = text;
      }
    } else if (const auto bytes = in_.read_nullable_bytes(compact); bytes && in_assignment) {
      write_classic(*bytes);
    }
  }
  void read_fixed(const FieldLayout& field, bool in_assignment) {
    if (field.width == sizeof(muster_uuid) && in_assignment) {
      const auto* topic = topics_.topics().by_id(std::bit_cast<muster_uuid>(in_.read_uuid()));
      write("; ", topic == nullptr ? "(deleted)" : topic->name());
    } else if (field.width == sizeof(std::int32_t)) {
      const std::int32_t value = in_.read_int32();
      if (in_assignment) write(" ", std::to_string(value));
      const bool is_epoch = field.name == "MemberEpoch" || field.name.starts_with("GenerationId");
      if (is_epoch && !found.epoch) found.epoch = value;
    } else if (field.name.ends_with("ErrorCode") && found.error == 0) {
      found.error = in_.read_int16();
    } else {
      in_.read_raw(field.width);
    }
  }
  void write_classic(Bytes bytes) {
    const auto decoded = protocol::read_assignment(bytes);
    if (!decoded) return write(" ", std::to_string(bytes.size()), " bytes");
    for (const auto& topic : decoded->assigned_partitions) {
      write("; ", topic.topic);
      for (const std::int32_t partition : topic.partitions) write(" ", std::to_string(partition));
    }
  }
  void write(std::string_view separator, std::string_view word, std::string_view suffix = {}) {
    std::string& text = found.assignment ? *found.assignment : found.assignment.emplace();
    if (text.size() >= MemberFields::max_assignment_bytes) return;
    if (!text.empty()) text += separator;
    text.append(word).append(suffix);
    if (text.size() >= MemberFields::max_assignment_bytes) {
      text.replace(MemberFields::max_assignment_bytes, std::string::npos, "...");
    }
  }

  std::int16_t version_;
  protocol::Reader in_;
  const MetadataSnapshot& topics_;
};

}  // namespace

MemberFields read_member_fields(const protocol::StructLayout& layout, std::int16_t version,
                                Bytes body, const MetadataSnapshot& topics) {
  MemberFieldsReader reader(version, body, topics);
  reader.read(layout, false);
  return std::move(reader.found);
}

}  // namespace muster::host
