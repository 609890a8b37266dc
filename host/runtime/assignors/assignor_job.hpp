// Runs the one assignor that an offload names, and reports how it went. The group protocol decides
// which assignor that is, and what follows a failure.
#pragma once

#include <memory>

#include "runtime/offload.hpp"

namespace muster::host {

std::shared_ptr<OffloadJob> assignor_job(const SpaceContext& space, OffloadRequest request);

}  // namespace muster::host
