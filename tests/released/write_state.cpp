// write_released_state PORT: fills the host on that port, for capture.sh.
#include <gtest/gtest.h>

#include <cstdlib>

#include "state.hpp"

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const auto port = static_cast<std::uint16_t>(std::atoi(argv[1]));
  muster::sockets::released::write_state(port);
  muster::sockets::released::expect_state(port);
  return ::testing::Test::HasFailure() ? 1 : 0;
}
