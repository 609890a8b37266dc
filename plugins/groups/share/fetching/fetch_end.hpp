// How a fetch ends: with what was found, with an error, or because its time is up. [shard]
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "fetching/delivery_step.hpp"
#include "fetching/fetch_answer.hpp"

namespace muster::share {

// Who asked, and what is answered besides records.
struct AnsweredFetch {
  const SessionId& id;
  std::int16_t version = 0;
  std::int32_t session_epoch = 0;
  const Session* session = nullptr;  // as it will be; NULL: there is none any more
  std::span<const PartitionResult> acknowledged;
  std::int32_t throttle_ms = 0;
};

// What of the results goes out, as Kafka has it: a new session's first answer names all of them,
// later ones only what is new. The session notes what it was told.
FetchAnswer to_answer(DeliveryStep& step, const AnsweredFetch& of,
                      std::vector<PartitionAnswer> results);

// For the metrics. call: that read for it; NULL: none could.
void count_ended(const DeliveryStep& step, const WaitingFetch& fetch, const DeliveryCall* call);

// With the errors that are known, and no records.
void end_empty(DeliveryStep& step, std::uint64_t token, const WaitingFetch& fetch);
void end_with_error(DeliveryStep& step, std::uint64_t token, const WaitingFetch& fetch,
                    protocol::Error error);

// A request over this connection has moved the session on: nobody waits for the answers to its
// earlier ones over others. Those of the same connection go on, as Kafka would have served them
// first.
void end_overtaken_fetches(DeliveryStep& step, const SessionId& id, std::uint64_t connection);
// It has closed the session, or opened it anew: those of the same connection end without records.
void end_fetches(DeliveryStep& step, const SessionId& id, std::uint64_t connection);

std::vector<PartitionAnswer> to_answers(std::span<const PartitionResult> results);

}  // namespace muster::share
