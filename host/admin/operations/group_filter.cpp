#include "admin/operations/group_filter.hpp"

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

std::optional<UnknownName> first_unknown(const std::string& what,
                                         const std::vector<std::string>& given,
                                         const std::vector<std::string>& valid) {
  const auto unknown =
      std::ranges::find_if(given, [&](const auto& name) { return !is_filter_name(valid, name); });
  if (unknown == given.end()) return std::nullopt;
  const std::string advice = did_you_mean(*unknown, valid);
  return UnknownName{
      "unknown group " + what + " '" + *unknown + "'" +
          suggestion_and_choices(*unknown, valid, "the " + what + "s are " + listed(valid)),
      advice, advice.empty()};
}

std::optional<UnknownName> first_unknown(const GroupFilter& filter, const FilterNames& valid) {
  if (auto message = first_unknown("state", filter.states, valid.states)) return message;
  return first_unknown("type", filter.types, valid.types);
}

}  // namespace

std::optional<UnknownName> unknown_filter_name(Client& client, const GroupFilter& filter) {
  if (!first_unknown(filter, FilterNames{})) return std::nullopt;
  // The caller's own request reports a failure of this one.
  return unknown_filter_name(client, filter,
                             read_groups(client, {}).value_or(std::vector<GroupRow>{}));
}

std::optional<UnknownName> unknown_filter_name(const Client& client, const GroupFilter& filter,
                                               const std::vector<GroupRow>& groups) {
  FilterNames valid;
  for (const GroupRow& group : groups) {
    if (!is_filter_name(valid.states, group.state)) valid.states.push_back(group.state);
    if (!is_filter_name(valid.types, group.type)) valid.types.push_back(group.type);
  }
  auto unknown = first_unknown(filter, valid);
  if (unknown && !client.has_third_party_apis()) unknown->may_be_valid = false;
  return unknown;
}

std::optional<UnknownName> unknown_config(const std::vector<ConfigRow>& configs,
                                          const std::string& name) {
  if (std::ranges::count(configs, name, &ConfigRow::name) != 0) return std::nullopt;
  std::vector<std::string> known;
  known.reserve(configs.size());
  for (const ConfigRow& row : configs) known.push_back(row.name);
  const std::string advice = did_you_mean(name, known);
  constexpr std::size_t slip_edits = 3;
  return UnknownName{"there is no group config '" + name + "'" + advice, advice,
                     nearest_name(name, known, slip_edits).empty()};
}

}  // namespace muster::host
