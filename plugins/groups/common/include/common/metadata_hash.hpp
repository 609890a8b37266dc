// Kafka's metadata hash of a group: a change of any of its topics changes it. Pure, any thread.
#pragma once

#include <muster/sdk/metadata.hpp>

#include <cstdint>
#include <span>
#include <string_view>

namespace muster::groups {

// Stands for no state of the topics, so the next refresh bumps the group epoch.
inline constexpr std::uint64_t stale_metadata_hash = UINT64_MAX;

// Of topic hashes in topic-name order; 0 for none.
std::uint64_t hash_of_topics(std::span<const std::uint64_t> topic_hashes);

// Of those topics that exist. `names` ascending.
std::uint64_t metadata_hash(std::span<const std::string_view> names, const sdk::Metadata& metadata);

}  // namespace muster::groups
