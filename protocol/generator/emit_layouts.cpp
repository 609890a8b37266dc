// Generates the tables that muster/protocol/layout.hpp declares.
#include "emit.hpp"
#include "expressions.hpp"

namespace muster::generator {
namespace {

std::string range_literal(Versions versions) {
  return "{" + std::to_string(versions.first) + ", " + std::to_string(versions.last) + "}";
}

std::string layout_kind(Field element) {
  element.array = false;
  if (const auto width = fixed_size(element)) return "fixed, " + std::to_string(*width);
  if (element.kind == Kind::structure) return "structure, 0";
  if (element.kind == Kind::string) return "string, 0";
  return element.name == "Records" ? "records, 0" : "bytes, 0";
}

std::string field_row(const Message& message, const Field& field) {
  const bool nested = field.kind == Kind::structure;
  return "{\"" + field.name + "\", FieldLayout::Kind::" + layout_kind(field) +
         (field.array ? ", true, " : ", false, ") + range_literal(field.versions) + ", " +
         range_literal(field.nullable) + ", " + range_literal(field.flexible) + ", " +
         (field.tag ? std::to_string(*field.tag) : "-1") + ", " +
         (nested ? "&" + message.file + "_" + field.struct_name : "nullptr") + "},\n";
}

std::string struct_table(const Message& message, const Struct& s) {
  const std::string name = message.file + "_" + s.name;
  std::string out;
  if (!s.fields.empty()) {
    out += "constexpr FieldLayout " + name + "_fields[] = {\n";
    for (const Field& field : s.fields) out += field_row(message, field);
    out += "};\n";
  }
  return out + "constexpr StructLayout " + name + "{" + range_literal(s.versions) + ", " +
         range_literal(s.flexible) + ", " + (s.fields.empty() ? "{}" : name + "_fields") + "};\n";
}

std::string layouts_of_type(const std::vector<Message>& messages, const std::string& type) {
  std::string tables;
  std::string cases;
  for (const Message& message : messages) {
    if (message.type != type) continue;
    for (const Struct& s : message.structs) tables += struct_table(message, s);
    cases += "case " + std::to_string(message.api_key.value()) + ": return &" + message.file + "_" +
             message.name + ";\n";
  }
  return tables + "\nconst StructLayout* " + type +
         "_layout(std::int16_t api_key) {\nswitch (api_key) {\n" + cases +
         "default: return nullptr;\n}\n}\n\n";
}

}  // namespace

std::string emit_layouts(const std::vector<Message>& messages) {
  return indented(
      "// Generated from the schemas.\n#include <muster/protocol/layout.hpp>\n\n"
      "namespace muster::protocol {\n\n" +
      layouts_of_type(messages, "request") + layouts_of_type(messages, "response") +
      "}  // namespace muster::protocol\n");
}

}  // namespace muster::generator
