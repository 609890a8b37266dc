#include "admin/operations/plugin_report.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace muster::host {
namespace plugin_report {
namespace {

using Json = nlohmann::ordered_json;

// Null unless `object` is an object with this field.
const Json& field(const Json& object, const char* name) {
  static const Json none;
  const auto at = object.find(name);
  return at == object.end() ? none : *at;
}

template <class Integer>
std::optional<Integer> natural(const Json& value) {
  if (!value.is_number_unsigned()) return std::nullopt;
  const auto number = value.get<std::uint64_t>();
  return std::in_range<Integer>(number) ? std::optional(static_cast<Integer>(number))
                                        : std::nullopt;
}

void add_revocation(const Json& blocker, ReportFields& fields) {
  const Json& member = field(blocker, "member");
  const Json& holds = field(blocker, "holds");
  if (field(blocker, "reason") != "revoking" || !member.is_string() || !holds.is_object()) return;
  PartitionsByTopic& held = fields.revoking[member.get<std::string>()];
  for (const auto& [name, numbers] : holds.get_ref<const Json::object_t&>()) {
    if (!numbers.is_array()) continue;
    for (const Json& number : numbers) {
      if (const auto partition = natural<std::int32_t>(number)) held[name].push_back(*partition);
    }
  }
}

bool is_needed(int depth, Json::parse_event_t event, const Json& value) {
  constexpr int depth_of_partitions = 5;
  if (depth != 1 || event != Json::parse_event_t::key) return depth <= depth_of_partitions;
  const auto& name = value.get_ref<const std::string&>();
  return name == "member_count" || name == "share_partition_count" || name == "blockers" ||
         name == "given_up";
}

}  // namespace
}  // namespace plugin_report

ReportFields fields_of(const nlohmann::ordered_json& report) {
  using plugin_report::field;
  using plugin_report::natural;
  ReportFields fields{natural<std::int64_t>(field(report, "member_count")),
                      natural<std::int64_t>(field(report, "share_partition_count")),
                      {}};
  if (const auto& blockers = field(report, "blockers"); blockers.is_array()) {
    for (const auto& blocker : blockers) plugin_report::add_revocation(blocker, fields);
  }
  if (const auto& causes = field(report, "given_up"); causes.is_object()) {
    for (const auto& count : causes) {
      fields.given_up +=
          std::min(natural<std::int64_t>(count).value_or(0), INT64_MAX - fields.given_up);
    }
  }
  return fields;
}

ReportFields parse_fields(std::string_view report) {
  return fields_of(
      nlohmann::ordered_json::parse(report, plugin_report::is_needed, /*allow_exceptions=*/false));
}

}  // namespace muster::host
