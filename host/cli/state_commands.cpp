#include "cli/state_commands.hpp"

#include "cli/config_loading.hpp"
#include "cli/state_import.hpp"
#include "service/data_folder.hpp"
#include "service/state/state_export.hpp"
#include "service/storage.hpp"

#include <ctime>
#include <iomanip>
#include <ostream>
#include <system_error>

namespace muster::host {
namespace {

// Loads the configuration and calls `run`, which prints its own summary.
template <class Run>
ExitCode run_transfer(const ConfigSource& source, const Streams& streams, Run run) {
  const auto loaded = load_and_compose(source, streams);
  if (!loaded) return loaded.error();
  try {
    const state::Result<> result = run(*loaded);
    if (result) return ExitCode::ok;
    streams.err << result.error() << "\n";
  } catch (const std::system_error& error) {
    streams.err << error.what() << "\n";
  }
  return ExitCode::failed;
}

std::string transfer_counts(const auto& transfer) {
  return std::to_string(transfer.records) + " records in " +
         std::to_string(transfer.header.shards * transfer.header.spaces.size() -
                        transfer.header.missing.size()) +
         " shards";
}

}  // namespace

ExitCode state_export_command(const ConfigSource& source, const std::filesystem::path& file,
                              const Streams& streams) {
  return run_transfer(source, streams, [&](const LoadedConfig& loaded) -> state::Result<> {
    const auto done = state::export_state(loaded.config, loaded.composition, file);
    if (!done) return std::unexpected(done.error());
    const std::string& store = loaded.composition.registry->bound_store().definition;
    streams.out << "exported " << transfer_counts(*done) << " from the store '" << store << "' to "
                << done->file.string() << "\n";
    for (const std::string& gap : done->gaps)
      streams.err << "warning: the export is incomplete: " << gap << "\n";
    if (done->file != file)
      return std::unexpected(file.string() + " is complete, and was not replaced");
    if (done->records == 0) {
      streams.err << "warning: the store is empty; check that this is the host's configuration\n";
    }
    return {};
  });
}

ExitCode state_import_command(const ConfigSource& source, const std::filesystem::path& file,
                              state::ImportConsent consent, const Streams& streams) {
  return run_transfer(source, streams, [&](const LoadedConfig& loaded) -> state::Result<> {
    const auto done = state::import_state(loaded.config, loaded.composition, file, consent);
    if (!done) return std::unexpected(done.error());
    const std::time_t created = done->header.created_ms / 1000;
    std::tm utc{};
    ::gmtime_r(&created, &utc);
    streams.out << (consent.dry_run ? "would import " : "imported ") << transfer_counts(*done)
                << ", exported at " << std::put_time(&utc, "%FT%TZ") << ", into the store '"
                << loaded.composition.registry->bound_store().definition << "'\n";
    for (const std::string& change : done->changes) streams.out << change << "\n";
    for (const auto& [type, count] : done->unclaimed) {
      streams.err << "warning: no plugin of this configuration reads the " << count
                  << " records of type " << type << "; bind the plugin that wrote them\n";
    }
    if (!consent.dry_run) return {};
    if (is_used_by_a_host(loaded.config.data_dir).value_or(false)) {
      streams.err << "warning: the import would be refused, because a host is running in "
                  << loaded.config.data_dir.string() << "; stop all hosts first\n";
    } else if (shared_store_of(*loaded.composition.registry) != nullptr) {
      streams.err << "warning: the import would be refused while any host of the deployment runs, "
                     "which a dry run cannot tell\n";
    }
    return {};
  });
}

ExitCode state_restore_command(const ConfigSource& source, const state::RestoreOrder& order,
                               const Streams& streams) {
  bool is_complete = true;
  const auto report = [&](std::uint32_t shard, const state::Result<state::Imported>& done) {
    is_complete = is_complete && done;
    if (!done) {
      streams.err << done.error() << "\n";
    } else if (order.file) {
      streams.out << (order.dry_run ? "would restore shard " : "restored shard ") << shard
                  << " with " << done->records << " records\n";
      for (const std::string& change : done->changes) streams.out << change << "\n";
    } else {
      streams.out << "gave up the groups of shard " << shard << "\n";
    }
  };
  const ExitCode code = run_transfer(source, streams, [&](const LoadedConfig& loaded) {
    return state::restore_shards(loaded.config, loaded.composition, order, report);
  });
  return is_complete ? code : ExitCode::failed;
}

}  // namespace muster::host
