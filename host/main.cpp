// The process: only wires.
#include "cli/cli.hpp"
#include "isolation/isolation.hpp"
#include "plugins/library.hpp"
#include "service/host.hpp"

namespace {

std::expected<const muster_plugin*, std::string> load_library(const std::filesystem::path& file) {
  const auto library = muster::host::Library::load(file);
  if (!library) return std::unexpected(library.error());
  return &library->descriptor();
}

}  // namespace

int main(int argc, char** argv) {
  if (argc > 1 && std::string_view(argv[1]) == muster::host::isolated_child_flag) {
    return muster::host::run_isolated_child(load_library);
  }
  return muster::host::run_cli(argc, argv, {&muster::host::serve});
}
