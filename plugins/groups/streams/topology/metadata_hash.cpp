// Over the required topics in the order of their names. Pure, any thread.
#include "topology/metadata_hash.hpp"

#include <common/metadata_hash.hpp>

#include <algorithm>
#include <string_view>
#include <vector>

namespace muster::streams {

std::uint64_t metadata_hash(const Topology& topology, const sdk::Metadata& metadata) {
  std::vector<std::string_view> names = required_topics(topology);
  std::ranges::sort(names);
  return groups::metadata_hash(names, metadata);
}

}  // namespace muster::streams
