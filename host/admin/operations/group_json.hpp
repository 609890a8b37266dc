// The JSON of groups that the command line and the admin API share. Released fields must stay.
#pragma once

#include "admin/operations/descriptions.hpp"

#include <nlohmann/json_fwd.hpp>

namespace muster::host {

// An empty string is null.
[[nodiscard]] nlohmann::ordered_json json_or_null(const std::string& text);
[[nodiscard]] nlohmann::ordered_json json_or_null(const std::optional<std::string>& text);
[[nodiscard]] nlohmann::ordered_json json_or_null(std::optional<std::int64_t> number);

// nlohmann-json calls these when such a value is converted.
void to_json(nlohmann::ordered_json& json, const GroupRow& group);
void to_json(nlohmann::ordered_json& json, const TaskRows& tasks);
void to_json(nlohmann::ordered_json& json, const MemberRow& member);
void to_json(nlohmann::ordered_json& json, const OffsetRow& row);
void to_json(nlohmann::ordered_json& json, const RebalanceReport& report);

// Null without a shadow assignor.
[[nodiscard]] nlohmann::ordered_json shadow_json(const std::optional<ShadowResult>& shadow);
[[nodiscard]] nlohmann::ordered_json seconds_or_null(std::optional<std::int64_t> ms);
[[nodiscard]] nlohmann::ordered_json configs_json(const GroupConfigs& group);
[[nodiscard]] nlohmann::ordered_json busiest_json(const base::Busiest& busiest);
// The fields about each topic, and what the figures of `busiest` assume.
[[nodiscard]] nlohmann::ordered_json topics_json(const base::TopicBalances& topics,
                                                 const base::Busiest& busiest);

}  // namespace muster::host
