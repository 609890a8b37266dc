// What happens to the records of one share partition: acquired, acknowledged, let go. Each is
// remembered as a note; what must survive is written to the stored state. [shard]
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/share_fetch_response.hpp>

#include <cstdint>
#include <span>
#include <vector>

#include "acknowledging/check_batches.hpp"
#include "fetching/delivery_step.hpp"
#include "fetching/read_call.hpp"

namespace muster::share {

// It is held here from now on, as its stored state has it. since_ms: when it was first wanted.
void lead(DeliveryStep& step, const TopicPartition& id, std::int64_t start_offset,
          std::int64_t since_ms);

// Whether another fetch could get anything of it.
bool has_room(const DeliveryStep& step, const TopicPartition& id, const SharePartition& partition);

// By how much the window of a group with delays or order may grow. Settled records and those that
// wait for their key count only against its span, so that one record that waits does not stop the
// partition.
struct WindowRoom {
  std::int64_t records = 0;
  std::int64_t offsets = 0;
};
WindowRoom window_room(const DeliveryContext& context, std::string_view group,
                       const TopicPartition& id, const SharePartition& partition);

// Notes the changes, stores what must survive, and sends the dead letters.
void put_outcome(DeliveryStep& step, const TopicPartition& id, const Outcome& outcome);
void watch_lock(DeliveryStep& step, const TopicPartition& id, const SharePartition& before,
                std::int64_t until_ms);

struct AcquireFor {
  const SessionId& session;
  std::int64_t fetch_offset = 0;  // that was asked for
  std::int32_t max_records = 0;
  std::int32_t batch_size = 0;
  bool exact = false;
};
struct AcquiredFromRead {
  protocol::Bytes records;  // the batches that have them
  std::vector<protocol::ShareFetchResponse::AcquiredRecords> acquired;
  std::int32_t count = 0;
};
// id: a share partition that is held here.
AcquiredFromRead acquire(DeliveryStep& step, const TopicPartition& id, const AcquireFor& for_whom,
                         const ReadResult& read);

// All of them, or none and Kafka's error. A record that an operator has skipped gives an error too,
// but the others are applied, so that they do not wait for their locks to expire.
protocol::Error apply_acknowledgements(DeliveryStep& step, const TopicPartition& id,
                                       const SessionId& session,
                                       std::span<const AcknowledgeBatch> batches);

// The partition is held here, and has nothing to deliver from `from` up to the record.
void skip_record(DeliveryStep& step, const TopicPartition& id, std::int64_t from,
                 std::int64_t offset);

// What the session holds of it. Nothing if the share partition is not held here.
void release_all(DeliveryStep& step, const TopicPartition& id, const SessionId& session);

// Locks that have run out.
void expire_locks(DeliveryStep& step, const TopicPartition& id);

// The group's configs have changed.
void end_long_delays(DeliveryStep& step);
// Records that were on their way to the dead-letter queue are done with. Ascending.
void archive(DeliveryStep& step, const TopicPartition& id, std::span<const DeadLetters> letters);

// The log begins at this offset now.
void move_log_start(DeliveryStep& step, const TopicPartition& id, std::int64_t offset);

}  // namespace muster::share
