// Over the required topics in the order of their names. Pure, any thread.
#include "topology/metadata_hash.hpp"

#include <common/metadata_hash.hpp>

namespace muster::streams {

std::uint64_t metadata_hash(const Topology& topology, const sdk::Metadata& metadata) {
  return groups::metadata_hash(sorted_required_topics(topology), metadata);
}

}  // namespace muster::streams
