// Reads the file of --command-config: the client properties of Kafka's Java client or librdkafka.
// Properties that do not concern the connection are ignored.
#pragma once

#include <client/settings.hpp>

namespace muster::host {

struct CommandConfig {
  client::ClientSettings settings;
  std::string bootstrap_servers;
};

// Opens none of the files that the text names. An error starts with `file` and the line, and never
// quotes a secret.
[[nodiscard]] std::expected<CommandConfig, std::string> parse_command_config(
    std::string_view text, const std::string& file);

}  // namespace muster::host
