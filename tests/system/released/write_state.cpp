// write_released_state PORT [access]: fills the host on that port, for capture.sh.
#include <gtest/gtest.h>

#include <cstdlib>

#include "access.hpp"
#include "state.hpp"

int main(int argc, char** argv) {
  if (argc != 2 && argc != 3) return 2;
  const auto port = static_cast<std::uint16_t>(std::atoi(argv[1]));
  if (argc == 3) {
    muster::sockets::released::write_access(port);
    muster::sockets::released::expect_access(port);
  } else {
    muster::sockets::released::write_state(port);
    muster::sockets::released::expect_state(port);
  }
  return ::testing::Test::HasFailure() ? 1 : 0;
}
