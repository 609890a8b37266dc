// Connects the admin listener and the routes of the API to the parts of a host. [control]
#pragma once

#include "service/admin_plane.hpp"

namespace muster::host {

[[nodiscard]] std::expected<std::unique_ptr<AdminPlane>, std::string> start_admin_service(
    const AdminPlane::Parts& parts);

}  // namespace muster::host
