#!/bin/bash
# A project that fetches this repository gets the SDK and nothing else of Muster's build.
. "$(dirname "$0")/common.sh"
commit_checkout repository

# project FOLDER DECLARATION: a C project without a C++ compiler that checks what it was given.
project() {
  mkdir "$1"
  cp "$checkout/sdk/examples/assignor-c/round_robin.c" "$1"
  echo 'int main(void) { return 0; }' >"$1/tool.c"
  cat >"$1/CMakeLists.txt" <<END
cmake_minimum_required(VERSION 4.4)
project(author LANGUAGES C)
enable_testing()
include(FetchContent)
FetchContent_Declare(muster GIT_REPOSITORY "file://$work/repository" GIT_TAG main $2)
FetchContent_MakeAvailable(muster)
muster_add_plugin(mine ID org.example.mine VERSION 1.0.0 SOURCES round_robin.c)
add_executable(tool tool.c)
END
  CXX=false CFLAGS='' cmake -S "$1" -B "$1/build" -DCMAKE_EXPORT_COMPILE_COMMANDS=ON >/dev/null
  cmake --build "$1/build" >/dev/null

  has_text "$1/build/plugins/mine/plugin.toml" 'license = "NOASSERTION"'
  [ -x "$1/build/tool" ] || fail "$1: the output directory changed"
  ! grep -E ' -(W|std=|ffile-prefix-map)' "$1/build/compile_commands.json" || fail "$1: Muster's flags leak"
  ! grep -E '^(MUSTER_|CMAKE_INSTALL_[A-Z]*DIR|CPACK_|[A-Za-z0-9_]*_DIR:PATH=/usr)' "$1/build/CMakeCache.txt" ||
    fail "$1: Muster's settings or dependencies leak"
  ctest --test-dir "$1/build" --show-only >"$1/tests"
  has_text "$1/tests" "Total Tests: 0"
  cmake --install "$1/build" --prefix "$1/prefix" >/dev/null
  [ "$(find "$1/prefix" -type f -printf '%f\n' | sort | xargs)" = "mine.so plugin.toml" ] ||
    fail "$1: installs more than its plugin: $(find "$1/prefix" -type f)"
}
project whole ""
project part "SOURCE_SUBDIR sdk"

# The C++ macros have the same default without muster_add_plugin.
c++ -std=c++20 -I "$checkout/sdk/include" -fsyntax-only -x c++ - <<'END'
#include <muster/sdk/plugin.hpp>
static_assert(std::string_view(MUSTER_PLUGIN_LICENSE) == "NOASSERTION");
END
