#include "state_machine.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace muster::transactions {
namespace {

Transaction transition(const Transaction& from, State to, const Context& context) {
  Transaction next = from;
  next.state = to;
  next.previous_producer_id = from.producer.id;
  next.updated_ms = context.now_ms;
  return next;
}

Verdict without_producer_id() { return {.needs_producer_id = true}; }

Verdict accepted(Transaction next) {
  const Producer producer = next.is_prepared() ? successor(next) : next.producer;
  return {.next = std::move(next), .producer = producer};
}

// Gives `next` a new producer id, because the epochs of the old one are used up.
Verdict rotated(Transaction next, const Context& context) {
  if (context.new_producer_id == no_producer_id) return without_producer_id();
  next.producer = {context.new_producer_id, 0};
  return accepted(std::move(next));
}

State prepare_state(bool commit) { return commit ? State::prepare_commit : State::prepare_abort; }

bool includes(const Partitions& all, const Partitions& some) {
  return std::ranges::all_of(some, [&](const auto& topic) {
    const auto found = all.find(topic.first);
    return found != all.end() && std::ranges::includes(found->second, topic.second);
  });
}

std::size_t size_in_record(const Partitions& partitions) {
  std::size_t bytes = 0;
  for (const auto& [topic, numbers] : partitions) bytes += 6 + topic.size() + 4 * numbers.size();
  return bytes;
}

Verdict end_keeping_epoch(const Transaction& current, Producer producer, bool commit,
                          const Context& context) {
  if (producer.id != current.producer.id) return {Error::invalid_producer_id_mapping};
  if (producer.epoch != current.producer.epoch) return {Error::producer_fenced};
  if (current.state == State::ongoing) {
    Transaction next = transition(current, prepare_state(commit), context);
    next.version = 0;
    return accepted(std::move(next));
  }
  if (current.state == State::empty || current.is_commit() != commit) {
    return {Error::invalid_txn_state};
  }
  return {current.is_prepared() ? Error::concurrent_transactions : Error::none};
}

// Handles a request with the epoch from before the last bump.
Verdict repeat_end(const Transaction& current, bool commit, const Context& context) {
  // The coordinator has aborted the transaction. Kafka Streams recovers only from this error.
  if (commit && !current.is_commit()) return {Error::producer_fenced};
  if (current.is_commit() != commit) return {Error::invalid_txn_state};
  if (current.is_prepared()) return {Error::concurrent_transactions};
  if (current.producer.epoch <= exhausted_epoch) return {.producer = current.producer};
  // The coordinator's own abort took the last epoch, which no client may get.
  return rotated(transition(current, current.state, context), context);
}

Verdict end_bumping_epoch(const Transaction& current, Producer producer, bool commit,
                          const Context& context) {
  const Producer own = current.producer;
  // EndTxn may have responded before the markers were written.
  if (current.is_prepared() && producer == successor(current)) {
    return {Error::concurrent_transactions};
  }
  const bool was_bumped = producer.id == own.id && producer.epoch + 1 == own.epoch;
  const bool was_rotated = producer.id == current.previous_producer_id &&
                           producer.epoch == exhausted_epoch && own.epoch == 0;
  if (producer.id != own.id && !was_rotated) return {Error::invalid_producer_id_mapping};
  if ((was_bumped || was_rotated) && (current.is_prepared() || current.is_complete())) {
    return repeat_end(current, commit, context);
  }
  if (producer != own || own.epoch > exhausted_epoch || current.is_prepared()) {
    return {Error::producer_fenced};
  }
  const bool is_ongoing = current.state == State::ongoing;
  if (commit && !is_ongoing) return {Error::invalid_txn_state};

  Transaction next = transition(current, prepare_state(commit), context);
  if (own.epoch == exhausted_epoch) {
    if (context.new_producer_id == no_producer_id) return without_producer_id();
    next.next_producer_id = context.new_producer_id;
  }
  ++next.producer.epoch;
  next.last_epoch = own.epoch;
  next.version = epoch_bump_version;
  if (!is_ongoing) next.started_ms = context.now_ms;
  return accepted(std::move(next));
}

}  // namespace

Verdict init_producer(const Transaction* current, Producer given, std::int32_t timeout_ms,
                      const Context& context) {
  if (current == nullptr) {
    Transaction first;
    first.timeout_ms = timeout_ms;
    first.updated_ms = context.now_ms;
    return rotated(std::move(first), context);
  }
  if (current->is_prepared()) return {Error::concurrent_transactions};
  const Producer own = current->producer;
  const bool is_new_instance = given.epoch == no_epoch || own.epoch == no_epoch;
  const bool was_rotated =
      given.id == current->previous_producer_id && given.epoch >= exhausted_epoch;
  if (!is_new_instance && given.id != own.id && !was_rotated) return {Error::producer_fenced};
  if (current->state == State::ongoing) {
    return {Error::concurrent_transactions, fenced(*current, context)};
  }

  Transaction next = transition(*current, State::empty, context);
  next.timeout_ms = timeout_ms;
  next.started_ms = -1;
  if (is_new_instance || given.epoch == own.epoch) {
    next.last_epoch = is_new_instance ? no_epoch : own.epoch;
    if (own.epoch >= exhausted_epoch) return rotated(std::move(next), context);
    ++next.producer.epoch;
    return accepted(std::move(next));
  }
  if (given.epoch != current->last_epoch) return {Error::producer_fenced};
  // This is a retry of the last bump. If that was a rotation, further retries must pass too.
  if (own.epoch > exhausted_epoch) return rotated(std::move(next), context);
  next.previous_producer_id = given.id;
  return accepted(std::move(next));
}

Error check_producer(const Transaction* current, Producer producer) {
  if (current == nullptr || producer.id != current->producer.id) {
    return Error::invalid_producer_id_mapping;
  }
  if (producer.epoch != current->producer.epoch || producer.epoch > exhausted_epoch) {
    return Error::producer_fenced;
  }
  return current->is_prepared() ? Error::concurrent_transactions : Error::none;
}

Verdict add_partitions(const Transaction* current, Producer producer, const Partitions& partitions,
                       std::int16_t version, const Context& context) {
  // This comes first, because the producer may already use the id that the completion brings.
  if (current != nullptr && current->is_prepared()) return {Error::concurrent_transactions};
  if (const Error error = check_producer(current, producer); error != Error::none) return {error};
  const bool is_ongoing = current->state == State::ongoing;
  if (is_ongoing && includes(current->partitions, partitions)) return {};
  Transaction next = transition(*current, State::ongoing, context);
  for (const auto& [topic, numbers] : partitions) insert(next.partitions, topic, numbers);
  // Kafka gives this error too when the record outgrows its log's limit.
  if (size_in_record(next.partitions) > max_partition_bytes) return {Error::unknown_server_error};
  next.version = version;
  if (!is_ongoing) next.started_ms = context.now_ms;
  return accepted(std::move(next));
}

Verdict end_transaction(const Transaction* current, Producer producer, bool commit,
                        std::int16_t version, const Context& context) {
  if (current == nullptr) return {Error::invalid_producer_id_mapping};
  return version >= epoch_bump_version ? end_bumping_epoch(*current, producer, commit, context)
                                       : end_keeping_epoch(*current, producer, commit, context);
}

Transaction fenced(const Transaction& ongoing, const Context& context) {
  assert(ongoing.state == State::ongoing);
  Transaction next = transition(ongoing, State::prepare_abort, context);
  // Only an imported record can be ongoing with the last epoch.
  if (next.producer.epoch < INT16_MAX) ++next.producer.epoch;
  next.version = context.feature_level;
  next.last_epoch = next.version >= epoch_bump_version ? ongoing.producer.epoch : no_epoch;
  return next;
}

Transaction completed(const Transaction& prepared, std::int64_t now_ms) {
  assert(prepared.is_prepared());
  const State state = prepared.is_commit() ? State::complete_commit : State::complete_abort;
  Transaction next = transition(prepared, state, {now_ms});
  next.producer = successor(prepared);
  next.next_producer_id = no_producer_id;
  next.partitions.clear();
  return next;
}

Producer successor(const Transaction& prepared) {
  if (prepared.next_producer_id == no_producer_id) return prepared.producer;
  return {prepared.next_producer_id, 0};
}

}  // namespace muster::transactions
