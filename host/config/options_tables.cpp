// Options: checks the configs of [[group]] tables against the declarations, and parses them for
// the lookups.
#include "config/nearest_name.hpp"
#include "config/options_builder.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace muster::host {
namespace options_tables {
namespace {

// A string of Kafka's protocol has to carry it.
constexpr std::size_t most_value_bytes = INT16_MAX;

std::string unknown_config_text(const Options& options, const std::string& name) {
  std::vector<std::string> known;
  for (const OptionInfo& option : options.all()) {
    const char* const other = option.declaration->name;
    if (options.find_in_scope(other, MUSTER_OPTION_GROUP) != nullptr) known.emplace_back(other);
    const char* const default_of = option.declaration->default_of;
    if (default_of != nullptr && name == default_of) {
      return "'" + name + "' is a host option; the group config is '" + other + "'";
    }
  }
  if (options.find(name) != nullptr)
    return "'" + name + "' is a host option; put it under [options]";
  return "unknown group config '" + name + "'" + did_you_mean(name, known);
}

bool have_same_effect(const TableValues& a, const TableValues& b) {
  const auto same_value = [](const auto& x, const auto& y) {
    return x.first == y.first && x.second.text == y.second.text;
  };
  return *a.tables == *b.tables &&
         std::ranges::equal(a.by_handle, b.by_handle, [&](const auto& x, const auto& y) {
           return std::ranges::equal(x, y, same_value);
         });
}

}  // namespace
}  // namespace options_tables

std::expected<void, std::string> OptionsBuilder::check_name_and_kind(const Options& options,
                                                                     const ConfiguredValue& config,
                                                                     const Overrides& of_table) {
  const OptionInfo* option = options.find_in_scope(config.name, MUSTER_OPTION_GROUP, of_table);
  if (option == nullptr) {
    return std::unexpected(options_tables::unknown_config_text(options, config.name));
  }
  const std::string subject = "group config '" + config.name + "'";
  if (!kind_fits(*option->declaration, config)) {
    return std::unexpected(subject + " must be " + type_text(*option->declaration) + ", but is " +
                           std::string(to_string(config.kind)));
  }
  if (config.text.size() <= options_tables::most_value_bytes) return {};
  return std::unexpected("the value of " + subject + " exceeds " +
                         std::to_string(options_tables::most_value_bytes) + " bytes");
}

// A table must be valid by itself, because a future group may match no other.
void OptionsBuilder::check_table(Options& options, const GroupTable& table) {
  const Overrides all = configs_in(table);
  const auto as_whole = options.check_group(all);
  // The table's assignor decides which of several declarations a value must suit.
  Overrides choice = all;
  std::erase_if(choice, [&](const auto& config) {
    return !config.first.ends_with(".assignor.name") ||
           !options.can_apply(config.first, config.second);
  });
  const std::size_t earlier_errors = errors_.errors.size();
  for (const ConfiguredValue& config : table.configs) {
    auto good = check_name_and_kind(options, config, all);
    if (good && !as_whole) {
      Overrides one = choice;
      one.emplace(config.name, config.text);
      good = options.check_group(one);
    }
    if (!good) {
      fail(config.origin, good.error());
    } else if (const auto warning = options.ambiguity(config.name, config.text); !warning.empty()) {
      options.impl_->warnings.push_back(config.origin.to_string() + ": " + warning);
    }
  }
  if (!as_whole && errors_.errors.size() == earlier_errors) fail(table.origin, as_whole.error());
}

const OptionValue* TableValues::find(std::int32_t handle, std::string_view group) const {
  const auto& values = by_handle[static_cast<std::size_t>(handle)];
  if (values.empty()) return nullptr;
  std::size_t first = SIZE_MAX;
  const OptionValue* found = nullptr;
  tables->each_match(group, [&](std::size_t table) {
    const auto value = table < first ? values.find(table) : values.end();
    if (value == values.end()) return;
    first = table;
    found = &value->second;
  });
  return found;
}

void Options::Impl::adopt_tables(const Impl& declared) {
  const std::span<const GroupTable> all = declared.tables->all();
  if (all.empty()) return table_values.store(nullptr);
  TableValues next{declared.tables, decltype(TableValues::by_handle)(states.size())};
  for (std::size_t table = 0; table < all.size(); ++table) {
    for (const ConfiguredValue& config : all[table].configs) {
      for (const std::int32_t handle : namesakes(config.name)) {
        const std::int32_t newest =
            declared.handle_of(config.name, info(handle).declared_by.front());
        auto value = declared.parse(declared.states[static_cast<std::size_t>(newest)], config.text);
        // Another build of an assignor may not accept it, and then uses its default.
        if (!value) continue;
        next.by_handle[static_cast<std::size_t>(handle)].emplace(table, std::move(*value));
      }
    }
  }
  auto known = std::ranges::find_if(parsed_tables, [&](const TableValues& earlier) {
    return options_tables::have_same_effect(earlier, next);
  });
  table_values =
      known != parsed_tables.end() ? &*known : &parsed_tables.emplace_back(std::move(next));
}

const std::shared_ptr<const GroupTables>& Options::group_tables() const { return impl_->tables; }

}  // namespace muster::host
