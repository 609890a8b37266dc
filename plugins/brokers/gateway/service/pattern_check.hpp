// Warns of patterns in upstream.groups that may be misspelt.
#pragma once

#include <base/names.hpp>
#include <muster/sdk/selection.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <string>
#include <vector>

#include "service/rights_check.hpp"

namespace muster::gateway {

// It blocks, and throws sdk::Failure if a call fails.
inline void check_patterns(const sdk::Host& host, Upstream& upstream,
                           const client::Topology& topology, const sdk::Findings& findings) {
  const std::vector<std::string> patterns = sdk::Selection(host).patterns();
  if (patterns.empty()) return;
  const auto groups = list_groups(upstream, topology);
  for (const std::string& pattern : patterns) {
    const auto matches = [&](const auto& one) { return base::matches_pattern(pattern, one.first); };
    if (pattern == "*" || std::ranges::any_of(groups, matches)) continue;
    findings.note(sdk::text("upstream.groups: the pattern '", pattern,
                            "' matches no group that the upstream lists; only * is special"));
  }
}

}  // namespace muster::gateway
