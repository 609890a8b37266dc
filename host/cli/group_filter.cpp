#include "cli/group_filter.hpp"

#include "admin/inspect/group_reading.hpp"
#include "config/name_list.hpp"
#include "config/nearest_name.hpp"
#include "config/option_value.hpp"

#include <base/ascii.hpp>

#include <algorithm>

namespace muster::host {
namespace {

struct FilterNames {
  std::vector<std::string> states{"Assigning", "CompletingRebalance", "Dead",        "Empty",
                                  "NotReady",  "PreparingRebalance",  "Reconciling", "Stable"};
  std::vector<std::string> types{"classic", "consumer", "share", "streams"};
};

// The host ignores case and surrounding blanks in a filter.
std::string filter_form(const std::string& name) { return base::upper_case(base::trim(name)); }

bool is_filter_name(const std::vector<std::string>& valid, const std::string& name) {
  return std::ranges::find(valid, filter_form(name), filter_form) != valid.end();
}

std::optional<std::string> first_unknown(const std::string& what,
                                         const std::vector<std::string>& given,
                                         const std::vector<std::string>& valid) {
  const auto unknown =
      std::ranges::find_if(given, [&](const auto& name) { return !is_filter_name(valid, name); });
  if (unknown == given.end()) return std::nullopt;
  return "unknown group " + what + " '" + *unknown + "' (the " + what + "s are " + listed(valid) +
         ")" + did_you_mean(*unknown, valid);
}

std::optional<std::string> first_unknown(const GroupFilter& filter, const FilterNames& valid) {
  if (auto message = first_unknown("state", filter.states, valid.states)) return message;
  return first_unknown("type", filter.types, valid.types);
}

}  // namespace

std::optional<std::string> unknown_filter_name(Client& client, const GroupFilter& filter) {
  FilterNames valid;
  if (!first_unknown(filter, valid)) return std::nullopt;
  // The caller's own request reports a failure of this one.
  for (const GroupRow& group : read_groups(client, {}).value_or(std::vector<GroupRow>{})) {
    if (!is_filter_name(valid.states, group.state)) valid.states.push_back(group.state);
    if (!is_filter_name(valid.types, group.type)) valid.types.push_back(group.type);
  }
  return first_unknown(filter, valid);
}

}  // namespace muster::host
