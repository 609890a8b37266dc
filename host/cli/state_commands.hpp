// `muster state export` and `muster state import`.
#pragma once

#include "cli/commands.hpp"
#include "cli/state_import.hpp"

namespace muster::host {

[[nodiscard]] ExitCode state_export_command(const ConfigSource& source,
                                            const std::filesystem::path& file,
                                            const Streams& streams);
[[nodiscard]] ExitCode state_import_command(const ConfigSource& source,
                                            const std::filesystem::path& file,
                                            state::ImportConsent consent, const Streams& streams);
[[nodiscard]] ExitCode state_restore_command(const ConfigSource& source,
                                             const state::RestoreOrder& order,
                                             const Streams& streams);

}  // namespace muster::host
