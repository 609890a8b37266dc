#include "service/startup_log.hpp"

#include "service/version.hpp"

namespace muster::host {

// One line names the built-in plugins, and each of the others gets its own.
void log_startup(Log& log, const HostConfig& config, const Composition& composition) {
  log.info("host", "starting Muster",
           {{"version", build_version()},
            {"commit", *build_commit() == 0 ? "unknown" : build_commit()},
            {"config", config.source}});
  std::vector<std::string> built_in;
  for (const RegistryEntry& plugin : composition.registry->entries()) {
    const PluginStatus& status = plugin.status;
    if (status.state != LoadState::loaded) continue;
    if (status.built_in() && plugin.origin.layer() != Layer::command_line) {
      built_in.push_back(status.definition);
    } else {
      log.info("host", "loaded plugin",
               {{"plugin", status.definition},
                {"id", status.id},
                {"version", status.version},
                {"file", status.file.string()}});
    }
  }
  log.info("host", "loaded built-in plugins", {{"plugins", join_list(built_in)}});
  std::vector<std::string> groups_bound;
  for (const Export& bound : composition.registry->bound_groups()) {
    groups_bound.push_back(bound.definition);
  }
  log.info("host", "bound plugins",
           {{"groups", join_list(groups_bound)},
            {"store", composition.registry->bound_store().definition},
            {"broker", composition.registry->bound_broker().definition}});
  for (const std::string& note : composition.configured.notes) log.info("host", note);
  for (const std::string& warning : composition.configured.warnings) log.warn("host", warning);
}

}  // namespace muster::host
