// `muster manual`: writes the man page, in roff, from the grammar.
#include "cli/completion.hpp"
#include "cli/grammar.hpp"
#include "service/version.hpp"

#include <ostream>

namespace muster::host {
namespace {

constexpr const char* manual_start = R"roff(
.nh
.ad l
.SH NAME
muster \- Kafka group coordinator composed from plugins
.SH SYNOPSIS
.B muster
.I COMMAND
.RI [ ARGUMENT ...]
.br
.B muster \-\-version
.SH DESCRIPTION
Muster coordinates Kafka's groups with protocols and assignors that are plugins.
It runs in front of a Kafka cluster, or alone with an embedded broker.
The same program manages a running host and tests plugins.
Every command accepts
.BR \-\-help .
.SH COMMANDS
)roff";

constexpr const char* manual_end = R"roff(.SH ENVIRONMENT
.TP
.BI MUSTER_ NAME
Overrides the configuration file, and is overridden by the command line.
NAME is the name for \-\-set in capitals, with _ for each dot or dash, as in MUSTER_HOST_DATA_DIR.
.TP
.B XDG_CACHE_HOME
Muster notes in its subdirectory muster which plugin libraries it has tried.
The default is \(ti/.cache.
.SH FILES
.TP
.I /etc/muster/muster.toml
The configuration of the systemd service. A command reads it only if it is named.
.TP
.I data/muster.sock
The socket in the data directory, through which commands reach a host on this machine.
.TP
.I /usr/lib/muster/plugins
The installed plugins.
.TP
.I /usr/share/muster/config
The built-in defaults, and example configurations.
.SH EXIT STATUS
.IP 0
Success.
.IP 1
The operation failed.
.IP 2
The command line or the input of muster assign or muster simulate is invalid.
.IP 3
The configuration is invalid.
.IP 4
A plugin was rejected.
.IP 5
No host could be reached.
.SH SEE ALSO
.BR systemctl (1),
and the manual, which starts at
.IR /usr/share/doc/muster/README.md .
)roff";

// Text that roff prints as it is, also at the start of a line.
std::string roff_text(std::string_view text) {
  std::string escaped = "\\&";
  for (const char c : text) {
    switch (c) {
      case '\\': escaped += "\\e"; break;
      case '-': escaped += "\\-"; break;
      case '\'': escaped += "\\(aq"; break;
      case '`': escaped += "\\(ga"; break;
      default: escaped += c;
    }
  }
  return escaped;
}

void write_manual_entry(const CLI::App& command, std::string usage, std::ostream& out) {
  const std::vector<std::string> names = command_names(command);
  for (const std::string& name : names) {
    write_manual_entry(*command.get_subcommand(name), usage + " " + name, out);
  }
  if (!names.empty()) return;
  const CLI::Formatter help;
  std::string entries;
  for (const CLI::Option* option : command.get_options(is_offered)) {
    if (option->get_positional()) usage += " " + help.make_option_usage(option);
    if (option == command.get_help_ptr() || option->get_description().empty()) continue;
    entries += ".TP\n\\fB" + roff_text(help.make_option_name(option, option->get_positional())) +
               "\\fR" + roff_text(help.make_option_opts(option)) + "\n" +
               roff_text(option->get_description()) + "\n";
  }
  out << ".SS \"" << roff_text(usage) << "\"\n"
      << roff_text(command.get_description()) << ".\n"
      << entries;
}

}  // namespace

void add_manual_command(Grammar& grammar) {
  CLI::App& app = grammar.app();
  grammar.on(
      *app.add_subcommand("manual", "Print the man page, in roff"), [&app](const Streams& streams) {
        streams.out << R"(.TH MUSTER 1 "" "muster )" << build_version() << '"' << manual_start;
        write_manual_entry(app, app.get_name(), streams.out);
        streams.out << manual_end;
        return ExitCode::ok;
      });
}

}  // namespace muster::host
