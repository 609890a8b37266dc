// Tells the observer of the responses that fence a member, refuse its request or change its epoch
// or assignment. It reads them as a client would, so it covers every protocol for Kafka's group
// APIs.
#pragma once

#include "runtime/answer.hpp"
#include "runtime/kafka_error.hpp"
#include "runtime/life.hpp"

#include <optional>

namespace muster::host {

// Returns nothing unless the API is one that keeps a member in its group.
[[nodiscard]] std::optional<Error> membership_error(const muster_request& request, Bytes response);

// Whether the response tells a member that its id, epoch or instance id is not valid.
[[nodiscard]] bool rejects_member(const SpaceContext& space, const muster_request& request,
                                  Bytes response);

// `is_steady` says that the decision has changed nothing. `life` is null if the host itself
// refuses.
void log_member_response(const SpaceContext& space, const Life* life, const muster_request& request,
                         const Answer& answer, bool is_steady = false);

}  // namespace muster::host
