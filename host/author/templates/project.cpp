#include "author/templates/project.hpp"

#include "author/templates/project_name.hpp"
#include "config/host_config.hpp"

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <fstream>
#include <map>
#include <sstream>

namespace muster::host {
namespace {

using TextByName = std::map<std::string, std::string>;

// Returns the project's templates by their path in the project.
TextByName templates_of(const ProjectRequest& request) {
  const std::vector<ProjectFile> all = template_files();
  TextByName selected;
  for (const std::string& folder : {std::string("common/"), request.language + "/common/",
                                    request.language + "/" + request.kind + "/"}) {
    for (const ProjectFile& file : all) {
      if (file.path.starts_with(folder)) selected[file.path.substr(folder.size())] = file.text;
    }
  }
  return selected;
}

// Whether `identifier` is a word of `source`, outside its line comments.
bool uses_identifier(const std::string& source, const std::string& identifier) {
  std::istringstream lines(source);
  for (std::string line; std::getline(lines, line);) {
    line.resize(std::min({line.size(), line.find("//"), line.find("# ")}));
    std::ranges::replace_if(
        line, [](unsigned char c) { return std::isalnum(c) == 0 && c != '_'; }, ' ');
    if ((" " + line + " ").contains(" " + identifier + " ")) return true;
  }
  return false;
}

std::string library_of(const ProjectRequest& request) {
  const std::string snake = snake_name(request.name);
  if (request.language == "python") return snake + ".py";
  if (request.language == "java") return "target/" + request.name + ".jar";
  if (request.language == "rust") return "target/release/lib" + snake + ".so";
  return "build/plugins/" + snake + "/" + snake + ".so";
}

// A host would rename such a library, and `bind.store` would select the default plugin.
bool is_default_plugin(const std::string& name) {
  const HostConfig defaults = load_config({}).value();
  return name == "unknown" ||
         std::ranges::count(defaults.plugins, name, &PluginDefinition::name) != 0;
}

TextByName placeholders_of(const ProjectRequest& request, const SdkSource& sdk) {
  std::string commands;
  for (const std::string& command : project_commands(request, sdk)) {
    commands += (commands.empty() ? "" : "\n") + command;
  }
  return {{"NAME", request.name},
          {"SNAKE", snake_name(request.name)},
          {"CAMEL", camel_name(request.name)},
          {"ID", "org.example." + request.name},
          {"KIND", request.kind},
          {"OPTION", "group." + request.kind + ".assignors"},
          {"CMAKE_SDK", sdk.cmake_commands},
          {"CARGO_SDK", sdk.cargo_keys},
          {"MUSTER_JAR", sdk.jar_in_xml},
          {"LIBRARY", library_of(request)},
          {"COMMANDS", commands}};
}

// Values are not searched again, so a path or URL may contain anything.
std::string fill_in(const std::string& text, const TextByName& placeholders) {
  std::string filled;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::size_t end = text[at] == '@' ? text.find('@', at + 1) : std::string::npos;
    const auto found = end == std::string::npos
                           ? placeholders.end()
                           : placeholders.find(text.substr(at + 1, end - at - 1));
    if (found == placeholders.end()) {
      filled += text[at];
    } else {
      filled += found->second;
      at = end;
    }
  }
  return filled;
}

std::error_code write_project_file(const std::filesystem::path& path, const std::string& text) {
  std::error_code error;
  std::filesystem::create_directories(path.parent_path(), error);
  if (error) return error;
  std::ofstream out(path, std::ios::binary);
  out << text;
  out.close();
  return out ? std::error_code() : std::error_code(errno, std::generic_category());
}

}  // namespace

std::expected<void, std::string> check_project(const ProjectRequest& request) {
  if (auto checked = check_project_name(request.name); !checked) return checked;
  if (!request.is_assignor() && request.language != "cpp") {
    return std::unexpected("the template of a " + request.kind + " is in C++; omit --lang");
  }
  if (!request.is_assignor() && is_default_plugin(snake_name(request.name))) {
    return std::unexpected("'" + request.name +
                           "' is the name of a built-in plugin; choose another name, such as my-" +
                           request.name);
  }
  const std::string type = camel_name(request.name);
  if (request.language == "python" && type == "None") {
    return std::unexpected(
        "'none' would name its type None, a Python keyword; choose another name");
  }
  for (const auto& [path, text] : templates_of(request)) {
    const bool has_types = path.ends_with("pp") || path.ends_with(".rs") || path == "@SNAKE@.py" ||
                           path.ends_with(".java");
    if (has_types && uses_identifier(text, type)) {
      return std::unexpected("'" + request.name + "' would name its type " + type + ", which " +
                             path + " already uses; choose another name");
    }
  }
  return {};
}

std::vector<std::string> project_commands(const ProjectRequest& request, const SdkSource& sdk) {
  std::vector<std::string> commands{"cmake -B build", "cmake --build build",
                                    "ctest --test-dir build --output-on-failure"};
  if (request.language == "rust") commands = {"cargo build --release", "cargo test"};
  if (request.language == "python") commands = sdk.python_test_commands;
  if (request.language == "java") commands = {"mvn package"};
  commands.push_back("muster plugin check " + library_of(request));
  commands.push_back("muster serve --plugin " + library_of(request));
  if (request.kind == "store") commands.back() += " --set bind.store=" + snake_name(request.name);
  return commands;
}

std::expected<void, std::string> write_project(const ProjectRequest& request,
                                               const SdkSource& sdk) {
  namespace fs = std::filesystem;
  const fs::path folder = request.name;
  std::error_code error;
  const bool existed = fs::exists(fs::symlink_status(folder, error));
  if (existed && !(fs::is_directory(folder, error) && fs::is_empty(folder, error))) {
    return std::unexpected("'" + request.name +
                           "' exists and is not an empty directory; choose another name");
  }
  const TextByName placeholders = placeholders_of(request, sdk);
  for (const auto& [path, text] : templates_of(request)) {
    const fs::path file = folder / fill_in(path, placeholders);
    if (const std::error_code failure = write_project_file(file, fill_in(text, placeholders))) {
      if (!existed) fs::remove_all(folder, error);
      return std::unexpected("cannot write '" + file.string() + "': " + failure.message());
    }
  }
  return {};
}

}  // namespace muster::host
