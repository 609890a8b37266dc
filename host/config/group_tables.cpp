#include "config/group_tables.hpp"

#include <algorithm>
#include <utility>

namespace muster::host {

Overrides configs_in(const GroupTable& table) {
  Overrides configs;
  for (const ConfiguredValue& config : table.configs) configs.emplace(config.name, config.text);
  return configs;
}

GroupTables::GroupTables(std::vector<GroupTable> tables) : tables_(std::move(tables)) {
  for (std::size_t table = 0; table < tables_.size(); ++table) {
    for (const std::string_view pattern : tables_[table].match) {
      const std::string_view prefix = pattern.substr(0, pattern.find('*'));
      const std::string_view suffix = pattern.substr(pattern.rfind('*') + 1);
      const bool is_by_suffix = suffix.size() > prefix.size();
      Index& index = is_by_suffix ? by_suffix_ : by_prefix_;
      const std::string_view key = is_by_suffix ? suffix : prefix;
      index.patterns[key].push_back({pattern, table});
      if (!std::ranges::contains(index.key_sizes, key.size()))
        index.key_sizes.push_back(key.size());
    }
  }
}

std::vector<std::size_t> GroupTables::matching(std::string_view group) const {
  std::vector<std::size_t> tables;
  each_match(group, [&](std::size_t table) { tables.push_back(table); });
  std::ranges::sort(tables);
  return tables;
}

const ConfiguredValue* GroupTables::find(std::string_view group, std::string_view name) const {
  for (const std::size_t table : matching(group)) {
    const auto& configs = tables_[table].configs;
    const auto found = std::ranges::find(configs, name, &ConfiguredValue::name);
    if (found != configs.end()) return &*found;
  }
  return nullptr;
}

Overrides GroupTables::configs_of(std::string_view group) const {
  Overrides configs;
  for (const std::size_t table : matching(group)) configs.merge(configs_in(tables_[table]));
  return configs;
}

bool GroupTables::operator==(const GroupTables& other) const {
  return std::ranges::equal(tables_, other.tables_, [](const GroupTable& a, const GroupTable& b) {
    return a.match == b.match && configs_in(a) == configs_in(b);
  });
}

}  // namespace muster::host
