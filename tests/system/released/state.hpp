// The state that the data fixtures hold.
#pragma once

#include <cstdint>

namespace muster::sockets::released {

// Fills an empty host.
void write_state(std::uint16_t port);
// Expects everything that write_state stored. Can be repeated.
void expect_state(std::uint16_t port);

}  // namespace muster::sockets::released
