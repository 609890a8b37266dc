// The names by which a deployment's placeholder members are recognized on the upstream.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include <base/ascii.hpp>
#include <muster/sdk/options.hpp>
#include <upstream/client_ids.hpp>
#include <upstream/deployment.hpp>

namespace muster::upstream {

inline constexpr std::string_view placeholder_instance = "muster";
// The deployment's name follows it.
inline constexpr std::string_view placeholder_protocol_prefix = "muster-";
// The file in which the offsets plugin keeps a name that it has generated.
inline constexpr std::string_view generated_name_file = "name";

inline constexpr sdk::DeclaredOption deployment_name_option =
    sdk::string_option("upstream.offsets.name")
        .by_default("")
        .doc(
            "Name of this deployment in its placeholder members. If empty, it is cluster.name, "
            "or else a name that is generated once and kept in the data directory.");

inline constexpr std::string_view deployment_name_rule =
    "1 to 200 ASCII letters, digits, '.', '_' or '-'";

inline bool is_deployment_name(std::string_view name) {
  const auto allowed = [](char c) {
    return base::is_letter_or_digit(c) || c == '.' || c == '_' || c == '-';
  };
  return !name.empty() && name.size() <= 200 && std::ranges::all_of(name, allowed);
}

// For a group of a DescribeGroups response. Returns nothing unless its only member is a
// placeholder, and an empty name during a rebalance, in which Kafka names no protocol.
std::optional<std::string_view> placeholder_of(const auto& group) {
  if (group.members.size() != 1) return std::nullopt;
  const auto& member = group.members.front();
  if (member.group_instance_id != placeholder_instance) return std::nullopt;
  if (group.protocol_data.empty()) {
    return member.client_id == gateway_client_id ? std::optional{group.protocol_data}
                                                 : std::nullopt;
  }
  // A placeholder's metadata is empty, or has the version -1.
  const bool is_real = !member.member_metadata.empty() && member.member_metadata.front() != 0xff;
  if (is_real || !group.protocol_data.starts_with(placeholder_protocol_prefix)) return std::nullopt;
  return group.protocol_data.substr(placeholder_protocol_prefix.size());
}

// Returns an empty string if the name is a generated one. Throws sdk::Failure.
inline std::string configured_deployment_name(const sdk::Options& options) {
  const std::string_view given = sdk::StringOption{options, "upstream.offsets.name"}();
  if (given.empty()) return cluster_name(options);
  if (is_deployment_name(given)) return std::string{given};
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                     sdk::text("upstream.offsets.name must be ", deployment_name_rule));
}

}  // namespace muster::upstream
