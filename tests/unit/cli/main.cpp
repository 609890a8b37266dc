// Runs the tests, or, called as the host calls itself to try a plugin, that command.
#include "cli/cli.hpp"
#include "plugins/isolation/isolation.hpp"

#include <gmock/gmock.h>

#include <cstdlib>
#include <string_view>

int main(int argc, char** argv) {
  // No folder: what these tests try is not remembered for the user.
  ::setenv("XDG_CACHE_HOME", "/dev/null/none", 1);
  const std::string_view command = argc > 1 ? argv[1] : "";
  if (command == "plugin" || command == muster::host::isolated_child_flag) {
    return muster::host::run_cli(argc, argv, {});
  }
  ::testing::InitGoogleMock(&argc, argv);
  return RUN_ALL_TESTS();
}
