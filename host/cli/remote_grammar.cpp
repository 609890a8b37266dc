// The flags of every command that talks to a running host.
#include "cli/grammar.hpp"

#include "cli/remote_scope.hpp"

namespace muster::host {

void add_remote_options(CLI::App& command, RemoteScope& remote, const char* file_flags) {
  const auto add = [&](CLI::Option* option, const char* value) {
    return option->option_text(value)->group("Connection options");
  };
  CLI::Option* server = add(command.add_option("--server,--bootstrap-server", remote.server,
                                               "Address of the host's Kafka listener"),
                            "HOST:PORT");
  CLI::Option* folder =
      add(command.add_option("--data-dir", remote.data_dir,
                             "Data directory of a host on this machine (default: data)"),
          "FOLDER");
  CLI::Option* file =
      add(add_config_file(command, file_flags, remote.config_file,
                          "Configuration file that names the host's data directory"),
          "FILE");
  add(command.add_option("--command-config", remote.command_config,
                         "Kafka client properties with the TLS and SASL settings for --server"),
      "FILE")
      ->excludes(folder)
      ->excludes(file);
  add(command
          .add_option("--timeout", remote.timeout_s, "Time to wait for a response (default: 15)")
          ->check(CLI::Range(1, 3600)),
      "SECONDS");
  server->excludes(folder)->excludes(file);
  folder->excludes(file);
  command.add_flag("--json", remote.json, "Print JSON");
}

}  // namespace muster::host
