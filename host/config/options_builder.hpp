// Makes Options of declarations and configured values, and finds everything wrong with both.
// Owner: host/config. Used once, by Options::build.
#pragma once

#include "config/options_impl.hpp"

#include <map>
#include <string>
#include <vector>

namespace muster::host {

class OptionsBuilder {
 public:
  explicit OptionsBuilder(const OptionsInput& input);
  [[nodiscard]] std::expected<std::unique_ptr<Options>, ConfigErrors> build();

 private:
  struct Declared {
    const muster_option* option = nullptr;
    std::string by;
    bool of_assignor = false;
  };

  void collect_declarations();
  void collect_features();
  void declare_feature(const std::string& definition, const muster_feature& feature);
  void make_states();
  void add_state(const Declared& declared, std::int32_t first);
  void share_state(const Declared& declared, std::int32_t handle);
  void mark_secrets();
  void make_plugin_tables();
  void apply_defaults();
  void check_defaults();
  void warn_of_ambiguities();
  void apply_feature_levels();
  void apply_values();
  void apply_value(const ConfiguredValue& configured);
  std::expected<void, std::string> assign(OptionState& state, const ConfiguredValue& configured,
                                          const Origin& origin);
  void resolve_references();
  void resolve_reference(OptionState& state, const char* name, std::int32_t& handle);
  void apply_group_defaults();
  void check_bounds();
  void check_bounds_of(const OptionState& state);
  void check_table(Options& options, const GroupTable& table);
  [[nodiscard]] static std::expected<void, std::string> check_name_and_kind(
      const Options& options, const ConfiguredValue& config, const Overrides& of_table);
  [[nodiscard]] static bool kind_fits(const muster_option& option,
                                      const ConfiguredValue& configured);

  void fail(const Origin& origin, std::string message);
  [[nodiscard]] const OptionState& at(std::int32_t handle) const;
  [[nodiscard]] std::vector<std::string> option_names() const;
  [[nodiscard]] std::string declarers_of(const OptionState& state) const;

  const OptionsInput& input_;
  std::map<std::string, std::vector<Declared>, std::less<>> declared_;
  std::map<std::string, FeatureLevel, std::less<>> features_;
  std::map<const OptionState*, std::string> bad_defaults_;
  std::unique_ptr<Options::Impl> impl_;
  ConfigErrors errors_;
};

}  // namespace muster::host
