// Options: judging, setting and clamping what single groups override, in Kafka's words.
#include "config/options_impl.hpp"

#include <base/ascii.hpp>
#include <base/clauses.hpp>
#include <base/export_name.hpp>
#include <base/secrets.hpp>

#include <algorithm>
#include <utility>

namespace muster::host {
namespace {

using Verdict = std::expected<void, std::string>;

// An option that names no exports leaves its values to its plugin, so a bare one fits any prefix.
bool is_same_export(const ExportNames& exports, const muster_option& option, std::string_view a,
                    std::string_view b) {
  if (const auto* meant = option.names == nullptr ? nullptr : exports.find(option.names, a)) {
    return meant == exports.find(option.names, b);
  }
  const bool both_tell = a.contains('/') && b.contains('/');
  return both_tell ? a == b : base::bare_name(a) == base::bare_name(b);
}

}  // namespace

const ExportNames& Options::export_names() const { return impl_->exports; }

std::string Options::Impl::ambiguity(const OptionState& state, std::string_view text) const {
  if (state.declaration->names == nullptr || info(state.handle).is_secret) return {};
  std::string all;
  for (const std::string& name : split_list(text))
    base::add_clause(all, exports.ambiguity(state.declaration->names, name));
  return all;
}

std::string Options::ambiguity(std::string_view name, std::string_view value) const {
  const std::int32_t handle = impl_->handle_of(name);
  return handle < 0 ? "" : impl_->ambiguity(impl_->states[static_cast<std::size_t>(handle)], value);
}

std::vector<std::string> Options::Impl::chosen_plugins(const Overrides& overrides) const {
  std::vector<std::string> named;
  std::vector<std::string> by_default;
  for (const OptionState& state : states) {
    const char* const interface_id = state.declaration->names;
    if (interface_id == nullptr) continue;
    const auto add = [&](std::vector<std::string>& chosen, std::string_view assignor) {
      if (const auto* entry = exports.find(interface_id, assignor))
        chosen.emplace_back(base::plugin_in(entry->name));
    };
    const std::string_view name = state.declaration->name;
    if (const auto own = overrides.find(name);
        own != overrides.end() && name.ends_with(".assignor.name")) {
      add(named, base::trim(own->second));
    } else if (name.ends_with(".assignors") && !state.value.items.empty()) {
      add(by_default, state.value.items.front());
    }
  }
  return named.empty() ? by_default : named;
}

std::expected<OptionValue, std::string> Options::Impl::parse(const OptionState& state,
                                                             std::string_view text,
                                                             bool was_stored) const {
  const muster_option& option = *state.declaration;
  auto value = parse_option(option, text);
  const OptionInfo& about = info(state.handle);
  if (about.is_secret) {
    if (!was_stored && text.contains(base::hidden_value)) {
      return std::unexpected("[hidden] only stands for a secret; give the whole value");
    }
    // The reason might quote an entry.
    if (!value && option.one_of != nullptr)
      return std::unexpected(std::string("The value must match ") + option.one_of);
    // Every value passes here before a plugin gets it.
    for (const std::string& plugin : about.declared_by) {
      if (value) base::remember_secret(plugin, value->text, option.scope == MUSTER_OPTION_GROUP);
    }
  }
  if (!value || option.names == nullptr || !check_names) return value;
  const bool is_list = option.type == MUSTER_OPTION_LIST;
  std::vector<std::string> names = is_list ? value->items : std::vector{value->text};
  for (std::string& name : names) {
    auto resolved = exports.resolve(option.names, name);
    if (!resolved)
      return std::unexpected(about.is_secret ? "no loaded plugin exports it" : resolved.error());
    name = std::move(*resolved);
  }
  if (is_list) return list_value(std::move(names));
  value->text = names.front();
  return value;
}

OptionValue Options::Impl::clamp(const OptionState& state, OptionValue value,
                                 GroupLimits limits) const {
  const muster_option& option = *state.declaration;
  if (!is_number(option)) return value;
  const auto applies = [&](std::int32_t bound) {
    return bound >= 0 &&
           (limits == GroupLimits::all || states[static_cast<std::size_t>(bound)].configured);
  };
  if (applies(state.min_of)) {
    const OptionValue& low = states[static_cast<std::size_t>(state.min_of)].value;
    if (compare_numbers(option, value, low) < 0) value = low.copy();
  }
  if (applies(state.max_of)) {
    const OptionValue& high = states[static_cast<std::size_t>(state.max_of)].value;
    if (compare_numbers(option, value, high) > 0) value = high.copy();
  }
  return value;
}

namespace {

// The declarations of `name` with this scope: those of `plugins`, or all if these have none.
std::vector<std::int32_t> declarations_for(const Options::Impl& options, std::string_view name,
                                           std::int32_t scope,
                                           const std::vector<std::string>& plugins) {
  std::vector<std::int32_t> own;
  std::vector<std::int32_t> others;
  for (const std::int32_t handle : options.namesakes(name)) {
    const OptionInfo& option = options.info(handle);
    if (option.declaration->scope != scope) continue;
    (std::ranges::count(plugins, option.declared_by.front()) != 0 ? own : others).push_back(handle);
  }
  return own.empty() ? others : own;
}

// Says whose declaration a message is about, if there are several.
std::string plugin_suffix(const Options::Impl& options, std::int32_t handle) {
  const OptionInfo& option = options.info(handle);
  if (options.namesakes(option.declaration->name).size() == 1) return {};
  return " (plugin '" + option.declared_by.front() + "')";
}

// One group's overrides on the way to a verdict: what they say, and what else is in force.
class GroupCheck {
 public:
  GroupCheck(const Options::Impl& options, const Overrides& overrides,
             const std::vector<std::string>& plugins)
      : options_(options), overrides_(overrides), plugins_(plugins) {}

  // Kafka's order: all names, all values, all bounds, then what relates two of them.
  Verdict run() {
    if (Verdict good = read(); !good) return good;
    for (const auto& [handle, value] : values_) {
      if (Verdict good = check_bounds(state(handle), value); !good) return good;
      if (Verdict good = check_choice(state(handle), value); !good) return good;
    }
    for (const OptionInfo& info : options_.infos) {
      if (Verdict good = check_above(info); !good) return good;
    }
    return {};
  }

  // Whether the options exist, and whatever the values name is loaded and offered.
  bool is_applicable() {
    return read() && std::ranges::all_of(values_, [&](const auto& entry) {
             return check_choice(state(entry.first), entry.second).has_value();
           });
  }

  // Ignores the values that cannot be read.
  bool is_in_order() {
    for (const auto& [name, text] : overrides_) {
      if (declarations_for(options_, name, MUSTER_OPTION_GROUP, plugins_).empty()) continue;
      (void)read_value(name, text);
    }
    return std::ranges::all_of(
        options_.infos, [&](const OptionInfo& info) { return check_above(info).has_value(); });
  }

 private:
  const OptionState& state(std::int32_t handle) const {
    return options_.states[static_cast<std::size_t>(handle)];
  }

  Verdict read() {
    for (const auto& [name, text] : overrides_) {
      if (declarations_for(options_, name, MUSTER_OPTION_GROUP, plugins_).empty()) {
        return std::unexpected("Unknown group config name: " + name);
      }
    }
    for (const auto& [name, text] : overrides_) {
      if (Verdict good = read_value(name, text); !good) return good;
    }
    return {};
  }

  Verdict read_value(const std::string& name, const std::string& text) {
    const auto handles = declarations_for(options_, name, MUSTER_OPTION_GROUP, plugins_);
    std::string why;
    for (const std::int32_t handle : handles) {
      auto value = options_.parse(state(handle), text);
      if (value && (handle == handles.back() || check_bounds(state(handle), *value))) {
        values_.emplace(handle, std::move(*value));
        return {};
      }
      if (!value) why = value.error() + plugin_suffix(options_, handle);
    }
    return std::unexpected("Invalid value " + options_.shown(state(handles.front()), text) +
                           " for configuration " + name + ": " + why);
  }

  Verdict check_bounds(const OptionState& option, const OptionValue& value) const {
    const muster_option& declared = *option.declaration;
    if (!is_number(declared)) return {};
    const OptionValue* low = option.min_of < 0 ? nullptr : &state(option.min_of).value;
    const OptionValue* high = option.max_of < 0 ? nullptr : &state(option.max_of).value;
    const bool below = low != nullptr && compare_numbers(declared, value, *low) < 0;
    const bool above = high != nullptr && compare_numbers(declared, value, *high) > 0;
    if (!below && !above) return {};
    const std::string must = std::string(declared.name) + " must be ";
    if (low == nullptr) return std::unexpected(must + "less than or equal to " + high->text);
    if (high == nullptr) return std::unexpected(must + "greater than or equal to " + low->text);
    return std::unexpected(must + "in the range " + low->text + " to " + high->text +
                           " inclusive.");
  }

  // Where the first of the host's list is the default, a group may choose another one of it.
  Verdict check_choice(const OptionState& option, const OptionValue& value) const {
    const muster_option& declared = *option.declaration;
    if (option.default_of < 0 || declared.type != MUSTER_OPTION_STRING) return {};
    const OptionState& from = state(option.default_of);
    if (from.declaration->type != MUSTER_OPTION_LIST) return {};
    if (declared.names != nullptr && !from.configured) return {};  // any loaded export
    const bool is_offered = std::ranges::any_of(from.value.items, [&](const std::string& item) {
      return is_same_export(options_.exports, declared, item, value.text);
    });
    if (is_offered) return {};
    return std::unexpected(std::string(declared.name) + " '" + options_.shown(option, value.text) +
                           "' is not one of " + from.declaration->name + ": " +
                           options_.shown(from, from.value.text));
  }

  const OptionValue& in_force(std::int32_t handle) const {
    const auto own = values_.find(handle);
    return own == values_.end() ? state(handle).value : own->second;
  }

  Verdict check_above(const OptionInfo& info) const {
    const OptionState& option = state(info.handle);
    if (info.declaration->scope != MUSTER_OPTION_GROUP || option.above < 0) return {};
    if (!values_.contains(info.handle) && !values_.contains(option.above)) return {};
    if (compare_numbers(*info.declaration, in_force(info.handle), in_force(option.above)) > 0) {
      return {};
    }
    return std::unexpected(std::string(info.declaration->name) + " must be greater than " +
                           info.declaration->above);
  }

  const Options::Impl& options_;
  const Overrides& overrides_;
  const std::vector<std::string>& plugins_;
  std::map<std::int32_t, OptionValue> values_;
};

struct StoredOverride {
  std::optional<OptionValue> effective;  // none: the default is in force
  std::string why;                       // why it is not in force as written
};

// The override may have been stored under other plugins or other bounds.
StoredOverride read_override(const Options::Impl& options, std::int32_t handle,
                             std::string_view written, GroupLimits limits) {
  if (handle < 0) return {};
  const OptionState& state = options.states[static_cast<std::size_t>(handle)];
  if (state.declaration->scope != MUSTER_OPTION_GROUP) return {std::nullopt, "not a group option"};
  auto parsed = options.parse(state, written, /*was_stored=*/true);
  if (!parsed) return {std::nullopt, "using the default: " + parsed.error()};
  const std::string read = parsed->text;
  OptionValue effective = options.clamp(state, std::move(*parsed), limits);
  std::string why;
  if (effective.text != read) why = "out of range, " + effective.text + " is used instead";
  if (why.empty()) why = options.ambiguity(state, written);
  return {std::move(effective), why};
}

}  // namespace

std::expected<void, std::string> Options::check_group(const Overrides& overrides,
                                                      const Overrides& kept,
                                                      std::string_view plugin) const {
  const auto plugins =
      plugin.empty() ? chosen_plugins(overrides) : std::vector{std::string(plugin)};
  Overrides checked = overrides;
  for (const auto& entry : kept) {
    if (!GroupCheck(*impl_, Overrides{entry}, plugins).is_applicable()) checked.erase(entry.first);
  }
  return GroupCheck(*impl_, checked, plugins).run();
}

bool Options::can_apply(const std::string& name, const std::string& value) const {
  const Overrides one{{name, value}};
  return GroupCheck(*impl_, one, chosen_plugins(one)).is_applicable();
}

bool Options::are_in_order(const Overrides& overrides) const {
  return GroupCheck(*impl_, overrides, chosen_plugins(overrides)).is_in_order();
}

std::vector<std::string> Options::chosen_plugins(const Overrides& overrides) const {
  return impl_->chosen_plugins(overrides);
}

const OptionInfo* Options::find_in_scope(std::string_view name, std::int32_t scope,
                                         const Overrides& overrides) const {
  auto handles = declarations_for(*impl_, name, scope, {});
  if (handles.size() > 1)
    handles = declarations_for(*impl_, name, scope, chosen_plugins(overrides));
  return handles.empty() ? nullptr : &impl_->info(handles.front());
}

std::string Options::set_group(std::string_view group, std::string_view name,
                               const std::optional<std::string>& value, GroupLimits limits,
                               bool is_copy) {
  const auto newest = latest();
  const Impl& declared = *newest->impl_;
  const auto handles = impl_->namesakes(name);
  if (handles.empty())
    impl_->groups.set(group, std::string(name), value, -1, std::nullopt, is_copy);
  for (const std::int32_t handle : handles) {
    StoredOverride stored;
    if (value)
      stored =
          read_override(declared, declared.handle_of(name, impl_->info(handle).declared_by.front()),
                        *value, limits);
    impl_->groups.set(group, std::string(name), value, handle, std::move(stored.effective),
                      is_copy);
  }
  if (!value) return {};
  if (declared.namesakes(name).empty()) return "no loaded plugin declares this option";
  std::string all;
  for (const std::int32_t handle : declared.namesakes(name)) {
    const std::string why = read_override(declared, handle, *value, limits).why;
    if (!why.empty())
      all.append(all.empty() ? "" : "; ").append(why + plugin_suffix(declared, handle));
  }
  return all;
}

OptionValue Options::evaluate(const OptionInfo& option, const Overrides& overrides) const {
  if (const auto own = overrides.find(option.declaration->name); own != overrides.end()) {
    StoredOverride stored = read_override(*impl_, option.handle, own->second, GroupLimits::all);
    if (stored.effective) return std::move(*stored.effective);
  }
  return impl_->states[static_cast<std::size_t>(option.handle)].value.copy();
}

std::string Options::canonical_text(const OptionInfo& option, const std::string& written) const {
  const OptionState& state = impl_->states[static_cast<std::size_t>(option.handle)];
  const auto value = impl_->parse(state, written, /*was_stored=*/true);
  return value ? value->text : written;
}

Overrides Options::group_overrides(std::string_view group) const {
  const TableValues* const values = impl_->table_values.load(std::memory_order_acquire);
  return values == nullptr ? impl_->groups.written(group, {})
                           : group_overrides(group, *values->tables);
}

Overrides Options::group_overrides(std::string_view group, const GroupTables& tables) const {
  return impl_->groups.written(group, tables.configs_of(group));
}

}  // namespace muster::host
