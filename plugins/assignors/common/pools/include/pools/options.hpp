// Declares a setting as a host option, `group.NAME`, and a group config, `NAME`, that overrides it.
#pragma once

#include <muster/sdk/options.hpp>

#include <string_view>

namespace muster::pools {

// The name of `option` must start with "group.".
constexpr muster_option group_override(muster_option option) {
  option.scope = MUSTER_OPTION_GROUP;
  option.default_value = nullptr;
  option.default_of = option.name;
  option.name += std::string_view("group.").size();
  return option;
}

}  // namespace muster::pools
