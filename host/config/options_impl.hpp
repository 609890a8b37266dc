// The inside of Options, shared by its lookups (options.cpp), its making (options_build.cpp) and
// the judging of group values (options_group.cpp). Owner: host/config.
#pragma once

#include "config/group_tables.hpp"
#include "config/group_values.hpp"
#include "config/option_value.hpp"
#include "config/options.hpp"

#include <atomic>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

// What one plugin gets: a table whose `find` knows only its own options.
struct PluginOptions {
  muster_options table{};
  const Options::Impl* owner = nullptr;
  std::map<std::string, std::int32_t, std::less<>> handles;
};

struct OptionState {
  const muster_option* declaration = nullptr;
  std::int32_t handle = -1;
  std::vector<std::int32_t> namesakes;  // of a name's first declaration: all of them, itself first
  bool configured = false;
  Origin origin;
  OptionValue standard;  // the declared default; group scope: what default_of supplies
  OptionValue value;     // host scope: what is in force; group scope: as standard
  // Handles of the options that the declaration names, or -1.
  std::int32_t default_of = -1;
  std::int32_t min_of = -1;
  std::int32_t max_of = -1;
  std::int32_t above = -1;
  // An option that is called like a feature is how the plugin learns the feature's level.
  const std::atomic<std::int16_t>* feature = nullptr;
};

// The configs of [[group]] tables, parsed for the lookups by handle.
struct TableValues {
  std::shared_ptr<const GroupTables> tables;
  std::vector<std::map<std::size_t, OptionValue>> by_handle;  // and by the table's index

  // Returns null if no table gives the group this option.
  [[nodiscard]] const OptionValue* find(std::int32_t handle, std::string_view group) const;
};

struct Options::Impl {
  std::vector<OptionState> states;  // by handle
  std::vector<OptionInfo> infos;
  std::size_t name_count = 0;  // The first handles ascend with names. Further namesakes follow.
  std::vector<std::string> warnings;
  std::unique_ptr<FeatureLevels> features;
  std::map<std::string, PluginOptions, std::less<>> plugins;
  ExportNames exports;  // for the options whose values name one
  bool check_names = true;
  GroupValues groups;
  std::shared_ptr<const GroupTables> tables;
  std::vector<std::shared_ptr<const void>> declaration_owners;

  // By handle: the state's value, or one of `reloaded`. Readers take no lock, so none is ever
  // freed.
  std::vector<std::atomic<const OptionValue*>> in_force;
  std::deque<OptionValue> reloaded;
  // Null without tables, or else one of `parsed_tables`, which are likewise never freed.
  std::atomic<const TableValues*> table_values{nullptr};
  std::deque<TableValues> parsed_tables;
  mutable std::mutex successor_mutex;  // guards successor
  std::shared_ptr<const Options> successor;

  // Text, range, legal values and named exports. The error is a reason.
  [[nodiscard]] std::expected<OptionValue, std::string> parse(const OptionState& state,
                                                              std::string_view text,
                                                              bool was_stored = false) const;
  [[nodiscard]] std::string ambiguity(const OptionState& state, std::string_view text) const;
  [[nodiscard]] OptionValue clamp(const OptionState& state, OptionValue value,
                                  GroupLimits limits) const;
  [[nodiscard]] std::int32_t handle_of(std::string_view name) const;
  [[nodiscard]] std::int32_t handle_of(std::string_view name, std::string_view definition) const;
  [[nodiscard]] std::span<const std::int32_t> namesakes(std::string_view name) const;
  [[nodiscard]] const OptionInfo& info(std::int32_t handle) const {
    return infos[static_cast<std::size_t>(handle)];
  }
  [[nodiscard]] std::string shown(const OptionState& state, std::string_view value) const;
  [[nodiscard]] std::vector<std::string> chosen_plugins(const Overrides& overrides) const;

  [[nodiscard]] std::int64_t int64(std::int32_t handle, std::string_view group) const;

  // [control] Puts the tables of `declared` in force, as its declarations read them.
  void adopt_tables(const Impl& declared);
  [[nodiscard]] const OptionValue* table_value(std::int32_t handle, std::string_view group) const {
    const TableValues* const values = table_values.load(std::memory_order_acquire);
    return values == nullptr ? nullptr : values->find(handle, group);
  }

  // Calls use(const OptionValue&) with what is in force.
  template <class Use>
  void with(std::int32_t handle, std::string_view group, Use&& use) const {
    if (handle < 0 || static_cast<std::size_t>(handle) >= states.size()) return;
    const OptionState& state = states[static_cast<std::size_t>(handle)];
    if (!group.empty() && state.declaration->scope == MUSTER_OPTION_GROUP) {
      const OptionValue* const of_table = table_value(handle, group);
      if (groups.with(group, handle, /*takes_copy=*/of_table == nullptr, use)) return;
      if (of_table != nullptr) return use(*of_table);
    }
    use(*in_force[static_cast<std::size_t>(handle)].load(std::memory_order_acquire));
  }
};

[[nodiscard]] PluginOptions make_plugin_options(const Options::Impl& owner);

}  // namespace muster::host
