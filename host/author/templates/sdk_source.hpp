// Where a new project takes the SDK from, as text for its build file.
#pragma once

#include <expected>
#include <filesystem>
#include <string>
#include <vector>

namespace muster::host {

struct SdkSource {
  std::string cmake_commands = {};
  std::string cargo_keys = {};
  std::vector<std::string> python_test_commands = {};
  std::string jar_in_xml = {};
};

// The SDK under `prefix`, which is an installation or a build tree. An empty `prefix` stands for
// that of this executable. Fails if the SDK for `language` is not there.
[[nodiscard]] std::expected<SdkSource, std::string> sdk_at_prefix(std::filesystem::path prefix,
                                                                  const std::string& language);

// The SDK in a Git repository. `revision` is a tag or a commit, or empty for the default branch.
[[nodiscard]] std::expected<SdkSource, std::string> sdk_in_git(const std::string& location,
                                                               const std::string& revision);

}  // namespace muster::host
