// Prints the host's settings and options as TOML for option_tables.py, with the keys of a plugin
// manifest. The host has no manifest of its own.
#include "config/host_config.hpp"
#include "config/host_settings.hpp"
#include "config/options.hpp"

#include <iomanip>
#include <iostream>
#include <string>
#include <string_view>

namespace {

void print_key(std::string_view key, std::string_view value) {
  std::cout << key << " = " << std::quoted(value) << '\n';
}

void print_if_set(std::string_view key, const char* value) {
  if (value != nullptr) print_key(key, value);
}

}  // namespace

int main() {
  // The built-in configuration file overrides the defaults of some settings, such as admin.bind.
  const auto defaults = muster::host::load_config({});
  if (!defaults) {
    std::cerr << defaults.error().to_string() << '\n';
    return 1;
  }
  for (const muster::host::Setting& setting : muster::host::host_settings()) {
    std::cout << "[[settings]]\n";
    print_key("name", setting.name);
    print_key("default", muster::host::setting_text(*defaults, setting));
    print_key("doc", setting.doc);
    if (setting.type == muster::host::SettingType::integer) {
      print_key("min", std::to_string(setting.min));
      print_key("max", std::to_string(setting.max));
    }
  }
  for (const muster_option& option : muster::host::host_options()) {
    std::cout << "[[options]]\n";
    print_key("name", option.name);
    print_if_set("default", option.default_value);
    print_if_set("doc", option.doc);
    print_if_set("min", option.min);
    print_if_set("max", option.max);
    print_if_set("one_of", option.one_of);
    print_if_set("above", option.above);
    if (option.type == MUSTER_OPTION_BOOL) print_key("type", "bool");
  }
}
