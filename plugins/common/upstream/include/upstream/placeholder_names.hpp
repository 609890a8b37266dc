// The names by which a deployment's placeholder members are recognized on the upstream.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include <base/ascii.hpp>
#include <muster/sdk/options.hpp>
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

// Returns an empty string if the name is a generated one. Throws sdk::Failure.
inline std::string configured_deployment_name(const sdk::Options& options) {
  const std::string_view given = sdk::StringOption{options, "upstream.offsets.name"}();
  if (given.empty()) return cluster_name(options);
  if (is_deployment_name(given)) return std::string{given};
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                     sdk::text("upstream.offsets.name must be ", deployment_name_rule));
}

}  // namespace muster::upstream
