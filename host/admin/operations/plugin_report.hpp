// The only reader of the fields in a plugin's report of a group. They are a contract with plugins:
// see "Group reports" in docs/plugin-abi.md. Pure.
#pragma once

#include "admin/operations/descriptions.hpp"

#include <nlohmann/json_fwd.hpp>

namespace muster::host {

// Whatever is missing from the report or has another type is left out.
struct ReportFields {
  std::optional<std::int64_t> member_count;
  std::optional<std::int64_t> share_partition_count;
  std::map<std::string, PartitionsByTopic> revoking;  // by member id
  std::int64_t given_up = 0;                          // records, for all causes
};

[[nodiscard]] ReportFields fields_of(const nlohmann::ordered_json& report);
// Takes any text, and does not build the parts of a large report that it has no use for.
[[nodiscard]] ReportFields parse_fields(std::string_view report);

}  // namespace muster::host
