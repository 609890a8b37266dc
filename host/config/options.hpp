// Every option and feature that is declared by a loaded plugin or by the host, with its values:
// host scope from TOML, group scope set at run time or by [[group]] tables. Owner: host/config.
//
// A group's value is the one set at run time, or else that of the first table that sets it, or else
// a copy from the upstream, or else the host's. The tables' values are never stored with a group.
//
// A reload builds another Options and hands it to `supersede` of the one that the host started
// with. That first one keeps its tables and handles for the running plugins, takes over the new
// values, and goes on storing the groups' overrides. The declarations in force are those of
// `latest()`.
//
// Assignor plugins may declare one name differently, as two builds do. Each then has its own
// OptionInfo, and reads the common value by it.
//
// Threads: build once, then everything [any]. Lookups take no lock while no group has overrides of
// its own, and a shared lock of one of 64 stripes otherwise.
#pragma once

#include "config/export_names.hpp"
#include "config/feature_levels.hpp"
#include "config/host_config.hpp"
#include "config/option_value.hpp"

#include <muster/abi/plugin.h>

#include <cstdint>
#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

class GroupTables;

// What one loaded plugin brings. The muster_ arrays must outlive the Options.
struct OptionDeclarer {
  std::string definition;  // [[plugin]] name; unique
  std::vector<const muster_export*> exports;
  std::shared_ptr<const void> owner = nullptr;  // keeps the exports alive, if they are not static
  Provider provider = Provider::user;
};

[[nodiscard]] ExportNames export_names_of(std::span<const OptionDeclarer> declarers);

struct OptionsInput {
  std::vector<OptionDeclarer> declarers;
  std::vector<ConfiguredValue> values;
  std::map<std::string, FeatureSetting> features;
  // One plugin without the others: what it says about them cannot be checked, and is not.
  bool alone = false;
  std::vector<GroupTable> group_tables = {};
};

// One declared option, for describing.
struct OptionInfo {
  std::int32_t handle = -1;
  const muster_option* declaration = nullptr;
  std::vector<std::string> declared_by;  // definitions; "host" for the host's own
  bool is_secret = false;  // also if a namesake, or an option that shares its default, is
};

// Whether the declaration alone makes the option secret.
[[nodiscard]] bool declares_secret(const muster_option& option);

// Group overrides as text, by option name.
using Overrides = std::map<std::string, std::string, std::less<>>;

// Which of the host options that bound a group's value apply to it.
enum class GroupLimits : std::uint8_t { all, configured };

class Options {
 public:
  struct Impl;

  [[nodiscard]] static std::expected<std::unique_ptr<Options>, ConfigErrors> build(
      const OptionsInput& input);
  ~Options();
  Options(const Options&) = delete;
  Options& operator=(const Options&) = delete;

  // The table for one plugin's create; finds only what that plugin declared. Lives as long as this.
  [[nodiscard]] const muster_options* table_for(std::string_view definition) const;

  // The first declaration of each option, by ascending name.
  [[nodiscard]] std::span<const OptionInfo> all() const;
  [[nodiscard]] const OptionInfo* find(std::string_view name) const;
  // Prefers the declaration of this plugin.
  [[nodiscard]] const OptionInfo* find(std::string_view name, std::string_view definition) const;
  // A declaration with this scope, preferably by the assignor of a group with these overrides.
  [[nodiscard]] const OptionInfo* find_in_scope(std::string_view name, std::int32_t scope,
                                                const Overrides& overrides = {}) const;
  // The exports of the plugins that these options were built for.
  [[nodiscard]] const ExportNames& export_names() const;
  // The plugins of the assignors that these overrides name, or else of the default ones.
  [[nodiscard]] std::vector<std::string> chosen_plugins(const Overrides& overrides) const;
  // Returns `value`, or "[hidden]" if the option is secret. One that is no longer declared may
  // have been.
  [[nodiscard]] std::string_view shown(std::string_view name, std::string_view value) const;
  // A warning if this value of the option has a bare name that several plugins export.
  [[nodiscard]] std::string ambiguity(std::string_view name, std::string_view value) const;
  // About the values that are ambiguous, or that only some of the plugins accept.
  [[nodiscard]] const std::vector<std::string>& warnings() const;

  // Values of any option; `group` empty is host scope. The option must exist with that type.
  [[nodiscard]] bool boolean(std::string_view name, std::string_view group = {}) const;
  [[nodiscard]] std::int64_t int64(std::string_view name, std::string_view group = {}) const;
  [[nodiscard]] std::string string(std::string_view name, std::string_view group = {}) const;
  [[nodiscard]] std::vector<std::string> list(std::string_view name,
                                              std::string_view group = {}) const;

  // The value in force as text in Kafka's notation; nullopt is "none".
  [[nodiscard]] std::optional<std::string> text(const OptionInfo& option,
                                                std::string_view group = {}) const;
  [[nodiscard]] std::optional<std::string> default_text(const OptionInfo& option) const;
  [[nodiscard]] bool is_configured(const OptionInfo& option) const;
  // Whether any group or [[group]] table has a value for this group config.
  [[nodiscard]] bool is_set_for_any_group(std::string_view name) const;
  // As muster_sessions_v1::is_default.
  [[nodiscard]] bool is_default(std::int32_t handle, std::string_view group) const;

  // Group scope. check_group judges the whole set of overrides that a group would have.
  // It ignores an entry of `kept` whose option or value the loaded plugins no longer accept.
  // A value must suit `plugin`, or else the chosen ones; if those lack the option, any plugin.
  [[nodiscard]] std::expected<void, std::string> check_group(const Overrides& overrides,
                                                             const Overrides& kept = {},
                                                             std::string_view plugin = {}) const;
  // For people: why the value is not in force as it was written, e.g. since a bound has changed.
  // Empty: it is.
  std::string set_group(std::string_view group, std::string_view name,
                        const std::optional<std::string>& value,
                        GroupLimits limits = GroupLimits::all, bool is_copy = false);
  // Whether a group can have this value, at least once it is clamped.
  [[nodiscard]] bool can_apply(const std::string& name, const std::string& value) const;
  // Whether each value that must exceed another does so without being clamped.
  [[nodiscard]] bool are_in_order(const Overrides& overrides) const;
  // What was written, as it is shown: without blanks around it, in the declared spelling.
  [[nodiscard]] std::string canonical_text(const OptionInfo& option,
                                           const std::string& written) const;
  // Those in force, from any source and as written, including those that no loaded plugin accepts.
  [[nodiscard]] Overrides group_overrides(std::string_view group) const;
  // The same if `tables` were in force.
  [[nodiscard]] Overrides group_overrides(std::string_view group, const GroupTables& tables) const;
  // The tables that these options were built with. Never null.
  [[nodiscard]] const std::shared_ptr<const GroupTables>& group_tables() const;
  // The value for a group that has these overrides.
  [[nodiscard]] OptionValue evaluate(const OptionInfo& option, const Overrides& overrides) const;

  // [control] Puts the values of `next` in force. Each group's overrides must then be set again.
  void supersede(std::shared_ptr<const Options> next);
  // The last argument of `supersede`, or else this object, which the result then does not own.
  [[nodiscard]] std::shared_ptr<const Options> latest() const;

  [[nodiscard]] const FeatureLevels& features() const;
  [[nodiscard]] FeatureLevels& features();

 private:
  friend class OptionsBuilder;
  explicit Options(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

// The options that the host itself declares: node.id, socket.request.max.bytes, ...
[[nodiscard]] std::span<const muster_option> host_options();

}  // namespace muster::host
