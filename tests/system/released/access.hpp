// The ACLs and credentials of a release's fixture. The host must let anybody change them.
#pragma once

#include <cstdint>

namespace muster::sockets::released {

void write_access(std::uint16_t port);
void expect_access(std::uint16_t port);

}  // namespace muster::sockets::released
