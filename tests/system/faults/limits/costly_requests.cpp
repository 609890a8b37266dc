#include "costly_requests.hpp"

#include <muster/protocol/writer.hpp>

#include <algorithm>
#include <string>

namespace muster::limits {
namespace {

using protocol::Buffer;
using protocol::FieldLayout;
using protocol::Writer;
using Kind = FieldLayout::Kind;
using Path = std::span<const FieldLayout* const>;

bool holds_bytes(const FieldLayout& field) {
  return field.kind == Kind::bytes || field.kind == Kind::records;
}

template <class Write>
Buffer written(const Write& write) {
  Buffer bytes;
  {
    Writer out(bytes);
    write(out);
  }
  return bytes;
}

class Generator {
 public:
  explicit Generator(const Recipe& recipe) : recipe_(recipe) {}

  void write_struct(const protocol::StructLayout& layout, Path path, Writer& out) {
    const FieldLayout* const next = path.empty() ? nullptr : path.front();
    for (const FieldLayout& field : layout.fields) {
      if (field.tag >= 0 || !field.versions.contains(recipe_.version)) continue;
      write_field(field, &field == next ? path : Path{}, out);
    }
    if (!layout.flexible.contains(recipe_.version)) return;
    if (next == nullptr || next->tag < 0) return out.write_uvarint(0);
    const Buffer tagged = written([&](Writer& to) { write_field(*next, path, to); });
    out.write_uvarint(1);
    out.write_tag(static_cast<std::uint32_t>(next->tag), tagged.size());
    out.write_raw(tagged);
  }

 private:
  [[nodiscard]] bool compact(const FieldLayout& field) const {
    return field.flexible.contains(recipe_.version);
  }

  // `path` is empty or starts with `field`.
  void write_field(const FieldLayout& field, Path path, Writer& out) {
    if (holds_bytes(field)) {
      return out.write_bytes(Buffer(path.empty() ? 0 : recipe_.max_bytes), compact(field));
    }
    if (path.size() == 1) return write_large_array(field, out);
    const bool nullable = field.nullable.contains(recipe_.version);
    if (field.array) {
      // Null asks for all topics.
      if (path.empty() && nullable && field.name == "Topics")
        return out.write_null_count(compact(field));
      const bool one =
          !path.empty() || field.name == "Partitions" || field.name == "SubscribedTopicNames";
      out.write_count(one ? 1 : 0, compact(field));
      if (!one) return;
    } else if (field.kind == Kind::structure && nullable) {
      out.write_presence(true, field.tag >= 0);
    }
    write_value(field, path.empty() ? path : path.subspan(1), out);
  }

  void write_large_array(const FieldLayout& field, Writer& out) {
    index_ = 0;
    Buffer all = written([&](Writer& to) { write_value(field, {}, to); });
    const std::size_t size = all.size();
    const bool nests =
        field.structure != nullptr &&
        std::ranges::count(field.structure->fields, "Partitions", &FieldLayout::name) != 0;
    const std::size_t count =
        std::min(recipe_.max_elements / (nests ? 2 : 1), recipe_.max_bytes / size);
    if (recipe_.names == Names::distinct || recipe_.names == Names::longest) {
      Writer to(all);
      for (index_ = 1; *index_ < count; ++*index_) write_value(field, {}, to);
    } else {
      all.resize(count * size);
      for (std::size_t done = size; done < all.size(); done *= 2) {
        std::memcpy(all.data() + done, all.data(), std::min(done, all.size() - done));
      }
    }
    index_.reset();
    out.write_count(count, compact(field));
    out.write_raw(all);
  }

  void write_value(const FieldLayout& field, Path path, Writer& out) {
    if (field.kind == Kind::structure) return write_struct(*field.structure, path, out);
    if (field.name == "ServerAssignor") return out.write_nullable_string({}, compact(field));
    if (field.kind == Kind::string) return out.write_string(text(field.name), compact(field));
    if (field.width == 16 && !varies()) return out.write_uuid(recipe_.topic_id);
    const std::int64_t value = number(field.name);
    for (int i = field.width - 1; i >= 0; --i) {
      out.write_int8(static_cast<std::int8_t>(value >> (8 * (i % 8))));
    }
  }

  [[nodiscard]] bool varies() const { return index_ && recipe_.names == Names::distinct; }

  [[nodiscard]] std::string text(std::string_view field) const {
    const bool longest = recipe_.names == (index_ ? Names::longest : Names::enclosing);
    if (!longest && !varies()) return field.contains("Group") ? "g" : "t";
    std::string name = std::to_string(index_.value_or(0));
    name.resize(longest ? protocol::max_string_size : 6, 'x');
    return name;
  }

  // These values get a request past validation, so that its elements are processed.
  [[nodiscard]] std::int64_t number(std::string_view field) const {
    if (field == "ResourceType") return varies() ? 32 : 2;
    if (field == "GenerationIdOrMemberEpoch" || field == "ReplicaId") return -1;
    if (field == "SessionTimeoutMs") return 6000;
    if (field.ends_with("MaxBytes")) return INT32_MAX;
    if (field == "Acks" || field == "MaxRecords" || field == "NumPartitions" ||
        field == "ReplicationFactor" || field == "RebalanceTimeoutMs" ||
        field.starts_with("Include")) {
      return 1;
    }
    return varies() ? static_cast<std::int64_t>(*index_) : 0;
  }

  const Recipe& recipe_;
  std::optional<std::size_t> index_;  // set while an element of the large array is written
};

}  // namespace

std::vector<FieldPath> growable_fields(const protocol::StructLayout& layout, std::int16_t version) {
  std::vector<FieldPath> paths;
  for (const FieldLayout& field : layout.fields) {
    if (!field.versions.contains(version)) continue;
    if (field.array || holds_bytes(field)) paths.push_back({&field});
    if (field.structure == nullptr) continue;
    for (FieldPath& path : growable_fields(*field.structure, version)) {
      path.insert(path.begin(), &field);
      paths.push_back(std::move(path));
    }
  }
  return paths;
}

Buffer costly_body(const Recipe& recipe) {
  Buffer body = written(
      [&](Writer& out) { Generator(recipe).write_struct(*recipe.layout, recipe.path, out); });
  if (recipe.path.empty()) body.resize(std::max(body.size(), recipe.max_bytes));
  return body;
}

}  // namespace muster::limits
