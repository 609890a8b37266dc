// A project's name, which also names its assignor, its type and its CMake target or crate.
#pragma once

#include <expected>
#include <string>

namespace muster::host {

[[nodiscard]] std::expected<void, std::string> check_project_name(const std::string& name);

// For "my-assignor", these return "my_assignor" and "MyAssignor".
[[nodiscard]] std::string snake_name(std::string name);
[[nodiscard]] std::string camel_name(const std::string& name);

}  // namespace muster::host
