// `muster plugin new`: writes a plugin project.
#include "author/templates/project.hpp"
#include "cli/grammar.hpp"
#include "cli/text_table.hpp"

#include <ostream>

namespace muster::host {
namespace {

struct NewProjectArguments {
  ProjectRequest request{.name = {}, .language = "cpp", .kind = "consumer"};
  std::string sdk_prefix;
  std::string git_url;
  std::string revision;
};

ExitCode new_project_command(const NewProjectArguments& args, const Streams& streams) {
  const auto refuse = [&](const std::string& message, ExitCode code) {
    streams.err << printable(message) << "\n";
    return code;
  };
  const ProjectRequest& request = args.request;
  if (const auto checked = check_project(request); !checked) {
    return refuse(checked.error(), ExitCode::usage);
  }
  if (request.language == "java" && !args.git_url.empty()) {
    return refuse("a Java project builds against an installed Muster; omit --git", ExitCode::usage);
  }
  const auto sdk = args.git_url.empty() ? sdk_at_prefix(args.sdk_prefix, request.language)
                                        : sdk_in_git(args.git_url, args.revision);
  if (!sdk) return refuse(sdk.error(), ExitCode::failed);
  if (const auto written = write_project(request, *sdk); !written) {
    return refuse(written.error(), ExitCode::failed);
  }
  streams.out << "Created the " << request.kind << (request.is_assignor() ? " assignor " : " ")
              << request.name << ". Next:\n\n  cd " << request.name << "\n";
  for (const std::string& command : project_commands(request, *sdk)) {
    streams.out << "  " << command << "\n";
  }
  if (request.kind == "protocol") streams.out << "\nREADME.md shows how to send it a request.\n";
  return ExitCode::ok;
}

}  // namespace

void add_plugin_new_command(Grammar& grammar) {
  auto& args = grammar.arguments<NewProjectArguments>();
  CLI::App* command = grammar.app().get_subcommand("plugin")->add_subcommand(
      "new", "Write a plugin project into a new directory");
  command->add_option("NAME", args.request.name, "Name of the plugin and of its directory")
      ->required();
  command->add_option("--lang", args.request.language, "Language of the project")
      ->check(CLI::IsMember({"cpp", "c", "rust", "python", "java"}))
      ->capture_default_str();
  command
      ->add_option("--kind", args.request.kind,
                   "An assignor for this type of group, a store or a group protocol")
      ->check(CLI::IsMember({"consumer", "share", "streams", "store", "protocol"}))
      ->capture_default_str();
  CLI::Option* git =
      command->add_option("--git", args.git_url, "Fetch the SDK from this Git repository of Muster")
          ->type_name("URL");
  command->add_option("--rev", args.revision, "Tag or commit to fetch")->needs(git);
  command->add_option("--sdk", args.sdk_prefix, "Prefix of the SDK, if it is not this program's")
      ->type_name("PREFIX")
      ->excludes(git);
  grammar.on(*command,
             [&args](const Streams& streams) { return new_project_command(args, streams); });
}

}  // namespace muster::host
