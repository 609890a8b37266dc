#include "author/templates/sdk_source.hpp"

#include <algorithm>
#include <string_view>

namespace muster::host {
namespace {

std::string quote_escaping(const std::string& text, std::string_view special) {
  std::string quoted = "\"";
  for (const char c : text) {
    if (special.contains(c)) quoted += '\\';
    quoted += c;
  }
  return quoted + '"';
}

std::string cmake_string(const std::string& text) { return quote_escaping(text, "\"\\$"); }
std::string cargo_string(const std::string& text) { return quote_escaping(text, "\"\\"); }

std::string shell_string(const std::string& text) { return quote_escaping(text, "\"\\$`"); }

// The Python package is part of the bridge plugin, so it needs no muster-sdk.
std::expected<SdkSource, std::string> python_at_prefix(const std::filesystem::path& prefix) {
  const std::filesystem::path installed = prefix / "lib/muster/plugins/bridge/python";
  for (const std::filesystem::path& folder : {installed, prefix / "plugins/bridge/python"}) {
    std::error_code error;
    if (!std::filesystem::exists(folder / "muster_assignor", error)) continue;
    return SdkSource{
        .python_test_commands = {"PYTHONPATH=" + shell_string(folder) + " python3 -m unittest"}};
  }
  return std::unexpected("cannot find the Python package: '" + installed.string() +
                         "' is missing; pass --sdk PREFIX or --git URL");
}

// So is the Java API.
std::expected<SdkSource, std::string> java_at_prefix(const std::filesystem::path& prefix) {
  const std::filesystem::path installed = prefix / "lib/muster/plugins/bridge/muster-assignor.jar";
  for (const auto& jar : {installed, prefix / "plugins/bridge/muster-assignor.jar"}) {
    std::error_code error;
    if (!std::filesystem::exists(jar, error)) continue;
    std::string xml;
    for (const char c : jar.string()) {
      xml += std::string_view("&<>").contains(c) ? "&#" + std::to_string(int{c}) + ";"
                                                 : std::string(1, c);
    }
    return SdkSource{.jar_in_xml = xml};
  }
  return std::unexpected(
      "cannot find the Java API: '" + installed.string() +
      "' is missing; build Muster with a JDK (./dev build), or pass --sdk PREFIX");
}

// CMake splits a value at a semicolon however it is quoted.
std::expected<void, std::string> check_quotable(const std::string& text) {
  if (std::ranges::none_of(text, [](unsigned char c) { return c < ' ' || c == ';'; })) return {};
  return std::unexpected("cannot write '" + text +
                         "' into a build file: it has a semicolon or a control character");
}

// Cargo takes only URLs, while Git also takes a path or USER@HOST:PATH.
std::expected<std::string, std::string> as_git_url(const std::string& location) {
  if (location.contains("://")) return location;
  std::error_code error;
  const std::filesystem::path path = std::filesystem::canonical(location, error);
  if (!error) return "file://" + path.string();
  return std::unexpected("'" + location +
                         "' is neither a directory nor a URL such as ssh://git@HOST/muster.git");
}

}  // namespace

std::expected<SdkSource, std::string> sdk_at_prefix(std::filesystem::path prefix,
                                                    const std::string& language) {
  namespace fs = std::filesystem;
  std::error_code error;
  prefix = prefix.empty() ? fs::read_symlink("/proc/self/exe", error).parent_path().parent_path()
                          : fs::weakly_canonical(fs::absolute(prefix, error), error);
  if (language == "python") return python_at_prefix(prefix);
  if (language == "java") return java_at_prefix(prefix);
  const fs::path crate = prefix / "share/muster_sdk/rust";
  const fs::path needed = language == "rust"
                              ? crate / "Cargo.toml"
                              : prefix / "share/cmake/muster_sdk/muster_sdk-config.cmake";
  if (!fs::exists(needed, error)) {
    return std::unexpected("cannot find the SDK: '" + needed.string() +
                           "' is missing; install muster-sdk, or pass --sdk PREFIX or --git URL");
  }
  if (const auto checked = check_quotable(prefix); !checked)
    return std::unexpected(checked.error());
  return SdkSource{.cmake_commands =
                       "# -DCMAKE_PREFIX_PATH=PREFIX takes precedence over the hint.\n"
                       "find_package(muster_sdk " MUSTER_SDK_VERSION " REQUIRED HINTS " +
                       cmake_string(prefix) + ")",
                   .cargo_keys = "path = " + cargo_string(fs::weakly_canonical(crate, error))};
}

std::expected<SdkSource, std::string> sdk_in_git(const std::string& location,
                                                 const std::string& revision) {
  const auto url = as_git_url(location);
  if (!url) return std::unexpected(url.error());
  for (const std::string& text : {*url, revision}) {
    if (const auto checked = check_quotable(text); !checked)
      return std::unexpected(checked.error());
  }
  return SdkSource{
      .cmake_commands = "include(FetchContent)\nFetchContent_Declare(muster\n  GIT_REPOSITORY " +
                        cmake_string(*url) + "\n  GIT_TAG " +
                        cmake_string(revision.empty() ? "HEAD" : revision) +
                        ")\nFetchContent_MakeAvailable(muster)",
      .cargo_keys = "git = " + cargo_string(*url) +
                    (revision.empty() ? "" : ", rev = " + cargo_string(revision)),
      .python_test_commands = {
          "python3 -m venv .venv",
          ".venv/bin/pip install " +
              shell_string("git+" + *url + (revision.empty() ? "" : "@" + revision) +
                           "#subdirectory=sdk/python"),
          ".venv/bin/python -m unittest"}};
}

}  // namespace muster::host
