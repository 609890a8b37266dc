// The name of a deployment of several hosts, and the names on the upstream that follow from it.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include <base/ascii.hpp>
#include <base/names.hpp>
#include <muster/sdk/options.hpp>

namespace muster::upstream {

inline constexpr sdk::DeclaredOption cluster_name_option =
    sdk::string_option("cluster.name")
        .doc(
            "Hosts with the same name share their groups, and keep them in the upstream's topic "
            "__muster_NAME.")
        .since("0.1.0");

inline constexpr std::size_t cluster_name_size_max = 100;

// Returns an empty string if the option is not set. Throws sdk::Failure if the name cannot be part
// of a topic's name.
inline std::string cluster_name(const sdk::Options& options) {
  const std::string_view name = sdk::StringOption(options, "cluster.name")();
  const auto is_legal = [](char c) {
    return base::is_letter_or_digit(c) || c == '.' || c == '_' || c == '-';
  };
  if (name.size() <= cluster_name_size_max && std::ranges::all_of(name, is_legal)) {
    return std::string(name);
  }
  throw sdk::Failure(
      MUSTER_INVALID_ARGUMENT,
      sdk::text("cluster.name '", name, "' cannot be part of a topic's name; use up to ",
                cluster_name_size_max, " ASCII letters, digits, '.', '_' and '-'"));
}

// The name of both the topic and the hosts' group of a space: __muster_NAME for `groups`, and
// __muster-SPACE_NAME for any other. SPACE is escaped, so no two pairs have the same name.
inline std::string state_name(std::string_view cluster, std::string_view space) {
  std::string name = "__muster";
  if (space != "groups") {
    name += '-';
    for (const char c : space) {
      name += base::is_letter_or_digit(c) ? sdk::text(c)
                                          : '-' + base::hex_byte(static_cast<std::uint8_t>(c));
    }
  }
  return sdk::text(name, '_', cluster);
}

using base::is_state_name;

}  // namespace muster::upstream
