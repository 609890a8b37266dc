// `muster state export` and `muster state import`.
#pragma once

#include "cli/commands.hpp"

namespace muster::host {

[[nodiscard]] ExitCode state_export_command(const ConfigSource& source,
                                            const std::filesystem::path& file,
                                            const Streams& streams);
[[nodiscard]] ExitCode state_import_command(const ConfigSource& source,
                                            const std::filesystem::path& file, bool replace,
                                            const Streams& streams);

}  // namespace muster::host
