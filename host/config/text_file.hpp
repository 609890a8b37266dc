// The reader of users' files, under the name by which `muster reload` calls it.
#pragma once

#include <base/text_file.hpp>

namespace muster::host {

using base::read_text_file;

}  // namespace muster::host
