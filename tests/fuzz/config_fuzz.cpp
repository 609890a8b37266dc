// Reads any bytes as a TOML configuration, as a server.properties, and as --set and environment
// lines. The result must be an error with a message, or a configuration that a host can use.
#include "config/host_config.hpp"
#include "config/options.hpp"
#include "config/properties.hpp"
#include "support/scratch_folder.hpp"

#include <cstdint>
#include <cstdlib>

namespace {

void require_usable_or_explained(const muster::host::ConfigSource& source) {
  const auto config = muster::host::load_config(source);
  const bool good = config ? !config->listeners.empty() && !config->bind.store.name.empty() &&
                                 !config->data_dir.empty() && config->threads > 0
                           : !config.error().to_string().empty();
  if (!good) std::abort();
  if (!config || config->group_tables.empty()) return;
  const auto options = muster::host::Options::build({{}, {}, {}, false, config->group_tables});
  if (options ? (*options)->int64("lag.stuck.timeout.ms", "a-1") < 0
              : options.error().errors.empty())
    std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const muster::testing::ScratchFolder folder;
  const std::string text(data, data + size);
  for (const char* name : {"fuzz.toml", "fuzz.properties"}) {
    require_usable_or_explained({folder.write(name, text), {}});
  }
  muster::host::ConfigSource source;
  for (const muster::host::Property& property : muster::host::parse_properties(text)) {
    const bool is_variable = property.name.starts_with("MUSTER_");
    (is_variable ? source.environment : source.sets)
        .push_back(property.name + "=" + property.value);
  }
  require_usable_or_explained(source);
  return 0;
}
