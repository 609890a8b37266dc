#include "service/table_changes.hpp"

#include "config/name_list.hpp"
#include "observe/valid_text.hpp"
#include "runtime/life.hpp"
#include "runtime/shard.hpp"
#include "service/list_shards.hpp"
#include "service/shard_waits.hpp"

#include <base/clauses.hpp>

#include <algorithm>
#include <chrono>
#include <future>
#include <memory>
#include <optional>
#include <set>
#include <utility>

namespace muster::host {
namespace table_changes {
namespace {

using Ids = std::vector<std::string>;

constexpr std::chrono::seconds shard_patience{3};

// The live check warns of the shards that do not respond.
std::set<std::string> own_groups(const ReloadScope& scope) {
  Space& space = *scope.dispatcher.spaces().front();
  std::vector<std::future<Ids>> shards;
  for (std::uint32_t i = 0; i < space.size(); ++i) {
    if (!space.shard(i).active()) continue;
    const auto result = std::make_shared<std::promise<Ids>>();
    shards.push_back(result->get_future());
    space.shard(i).visit([result](const Life* life) {
      Ids ids;
      if (life != nullptr) {
        for (const auto& [id, owner] : life->directory.unsorted()) ids.push_back(id);
      }
      result->set_value(std::move(ids));
    });
  }
  std::set<std::string> all;
  const auto until = std::chrono::steady_clock::now() + shard_patience;
  for (auto& shard : shards)
    all.insert_range(await_shard(std::move(shard), until, scope.stopped).value_or(Ids()));
  return all;
}

std::optional<std::string> value_in(const Overrides& configs, const std::string& name) {
  const auto found = configs.find(name);
  return found == configs.end() ? std::nullopt : std::optional(found->second);
}

void compare_group(const ReloadScope& scope, const std::string& group, TableChanges& out) {
  const Options& options = scope.after.options;
  const Overrides former_table = scope.before.options.group_tables()->configs_of(group);
  const Overrides next_table = options.group_tables()->configs_of(group);
  if (former_table == next_table) return;
  const Overrides before = scope.configs_of(group, scope.before);
  const Overrides after = scope.configs_of(group, scope.after);
  const auto shown = [&](const std::string& name, const std::optional<std::string>& value) {
    // The new configuration may lack the plugin that declares it.
    const Options& declaring = options.find(name) != nullptr ? options : scope.before.options;
    return value ? std::string(declaring.shown(name, *value)) : "(default)";
  };
  Overrides of_either = next_table;
  of_either.insert(former_table.begin(), former_table.end());
  std::string changed;
  std::string overridden;
  for (const auto& [name, text] : of_either) {
    const auto former = value_in(before, name);
    const auto next = value_in(after, name);
    const auto of_table = value_in(next_table, name);
    if (former != next) {
      base::add_clause(changed, name + " from " + shown(name, former) + " to " + shown(name, next));
    } else if (of_table != value_in(former_table, name) && of_table != next) {
      base::add_clause(overridden, name + " = " + shown(name, next));
    }
  }
  const auto line = [&](const std::string& text) {
    return printable("group '" + group + "': " + text);
  };
  if (!changed.empty()) out.changed.push_back(line(changed));
  if (!overridden.empty()) out.overridden.push_back(line(overridden));
  if (options.are_in_order(before) && !options.are_in_order(after)) {
    out.invalid.push_back(line(options.check_group(after, after).error_or("")));
  }
}

// Returns nothing if a shard cannot be listed, since a group of that one might match.
std::vector<std::string> unmatched_tables(const ReloadScope& scope,
                                          const std::set<std::string>& own) {
  const GroupTables& tables = *scope.after.options.group_tables();
  std::set<std::size_t> matched;
  const auto match = [&](const std::string& group) {
    tables.each_match(group, [&](std::size_t table) { matched.insert(table); });
  };
  std::ranges::for_each(own, match);
  ShardLister lister(scope.dispatcher, /*is_shared=*/false, /*relays=*/false);
  const std::uint32_t shard_count = scope.dispatcher.spaces().front()->size();
  for (std::uint32_t shard = 0; shard < shard_count && matched.size() < tables.all().size();
       ++shard) {
    const auto groups = lister.group_types(shard);
    if (!groups) return {};
    for (const auto& [group, type] : *groups) match(group);
  }
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < tables.all().size(); ++i) {
    const GroupTable& table = tables.all()[i];
    if (!matched.contains(i))
      lines.push_back(printable(table.origin.to_string() + ": " + listed(table.match)));
  }
  return lines;
}

}  // namespace
}  // namespace table_changes

TableChanges find_table_changes(const ReloadScope& scope) {
  if (!scope.changes_tables && scope.after.options.group_tables()->all().empty()) return {};
  TableChanges found;
  const std::set<std::string> groups = table_changes::own_groups(scope);
  for (const std::string& group : groups) table_changes::compare_group(scope, group, found);
  found.unmatched = table_changes::unmatched_tables(scope, groups);
  return found;
}

std::vector<std::string> find_released_groups(const ReloadScope& scope) {
  if (!scope.changes_tables) return {};
  const Options& options = scope.before.options;
  std::vector<std::string> released;
  for (const std::string& group : table_changes::own_groups(scope)) {
    const Overrides after = scope.configs_of(group, scope.after);
    const auto is_released = [&](const auto& config) {
      const auto& [name, value] = config;
      if (!name.ends_with(".assignor.name") || after.contains(name)) return false;
      const char* const interface_id = options.find(name)->declaration->names;
      const auto former =
          interface_id == nullptr
              ? nullptr
              : scope.before.find(interface_id, options.canonical_text(*options.find(name), value));
      return former && !find_namesake(scope.after.assignors, *former) &&
             (assignor_flags(*former) & MUSTER_ASSIGNOR_LEAVES_UNASSIGNED) != 0;
    };
    if (std::ranges::any_of(options.group_tables()->configs_of(group), is_released))
      released.push_back(group);
  }
  return released;
}

}  // namespace muster::host
