// Which plugins leave their name to a user's library.
#pragma once

#include "config/host_config.hpp"

namespace muster::host {

// An optional plugin of the defaults was added after a release, so an existing configuration may
// already use its name, or that of its export, for a library of its own.
inline bool gives_way(const Origin& origin, bool optional) {
  return optional && origin.layer() == Layer::defaults;
}

}  // namespace muster::host
