// Creating the internal topics that a topology needs, and what came of it. As in Kafka a heartbeat
// starts it and does not wait; errors are told by later ones. Reads only; what changes goes into
// the draft. [shard]
#pragma once

#include <muster/sdk/host.hpp>
#include <muster/sdk/shard.hpp>

#include <cstdint>
#include <vector>

#include "draft.hpp"

namespace muster::streams {

struct TopicCreation {
  const std::vector<InternalTopic>& topics;
  sdk::Principal asked_by;
  std::uint64_t token;  // of the call
  std::string_view client_id;
};

// Asks for as many topics that nobody has been asked for as fit one request, unless the caller may
// not create all of them, and adds to the statuses what is known of their creation.
void create_topics(Draft& draft, const TopicCreation& creation, std::vector<Status>& statuses);

// Those of the topics that the caller may not create.
std::vector<std::string_view> forbidden_topics(const Draft& draft, const TopicCreation& creation);

// Asks whether the topics could be created, for the waiting instance that has this token. It asks
// about as many as fit one request.
void validate_topics(Draft& draft, const TopicCreation& creation);

// Whether the group waits for this call.
bool waits_for(const Group& group, std::uint64_t token);

// Throws Failure(MUSTER_CORRUPT) for an answer that cannot be read.
void note_created(Draft& draft, std::uint64_t token, const sdk::Reply& reply);

}  // namespace muster::streams
