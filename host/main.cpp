// The process: only wires.
#include "cli/cli.hpp"

int main(int argc, char** argv) {
  return muster::host::run_cli(argc, argv, {&muster::host::serve});
}
