// Makes a plugin project from the templates. sdk/templates/README.md has their conventions.
#pragma once

#include "author/templates/sdk_source.hpp"

#include <expected>
#include <filesystem>
#include <string>
#include <vector>

namespace muster::host {

struct ProjectFile {
  std::string path;
  std::string text;
};

struct ProjectRequest {
  std::string name;
  std::string language;  // cpp, c, rust, python or java
  std::string kind;      // consumer, share, streams, store or protocol

  [[nodiscard]] bool is_assignor() const { return kind != "store" && kind != "protocol"; }
};

// The files of sdk/templates, without the suffix .in.
[[nodiscard]] std::vector<ProjectFile> template_files();

// Fails if the name cannot be used for this project.
[[nodiscard]] std::expected<void, std::string> check_project(const ProjectRequest& request);

// The commands that build, test and serve the project from its directory.
[[nodiscard]] std::vector<std::string> project_commands(const ProjectRequest& request,
                                                        const SdkSource& sdk);

// Writes a checked project into the directory `request.name`, which must be missing or empty.
[[nodiscard]] std::expected<void, std::string> write_project(const ProjectRequest& request,
                                                             const SdkSource& sdk);

}  // namespace muster::host
