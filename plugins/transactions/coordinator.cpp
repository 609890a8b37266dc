#include "coordinator.hpp"

#include <algorithm>
#include <charconv>

#include <muster/protocol/coordinator_partition.hpp>
#include <muster/protocol/messages/init_producer_id_response.hpp>
#include <muster/sdk/coordinators.hpp>
#include <muster/sdk/keys.hpp>
#include <muster/sdk/reply_body.hpp>

#include "apis.hpp"
#include "turn.hpp"

namespace muster::transactions {
namespace {

using protocol::EndTxnRequest;
using protocol::InitProducerIdRequest;

constexpr std::string_view offsets_topic = sdk::group_coordinator.topic;
constexpr std::string_view timeouts_timer = "timeouts";
constexpr std::string_view expiration_timer = "expiration";
constexpr std::int16_t allocation_version = 4;  // of the InitProducerId that fetches a producer id
// How long EndTxn waits for the markers before it responds anyway.
constexpr std::uint32_t markers_wait_ms = 500;
// A timer stops at this many bytes of records, and continues after `next_step_ms`.
constexpr std::size_t step_bytes = 256 << 10;
constexpr std::uint32_t next_step_ms = 1;

// An InitProducerId or EndTxn request, on its first pass or with the producer id that it needed.
struct Ask {
  Job::Kind kind;
  std::int16_t version;
  protocol::Bytes body;
  std::uint64_t token;
  bool is_parked = false;

  void reply(Turn& turn, Error error, Producer producer = {}) const {
    const protocol::Buffer response = kind == Job::Kind::init_producer
                                          ? init_response(error, producer, version)
                                          : end_response(error, producer, version);
    is_parked ? turn.out.complete(token, response) : turn.out.respond(response);
  }
};

// The broker hands out producer ids, so that those of idempotent producers are not used twice.
void fetch_producer_id(Turn& turn, const Ask& ask) {
  InitProducerIdRequest request;
  request.transactional_id.reset();
  note_job(ask.token, {ask.kind, ask.version, {}, {ask.body.begin(), ask.body.end()}}, turn.out);
  turn.out.park(ask.token);
  turn.out.call_broker({ask.token, true, InitProducerIdRequest::api_key, allocation_version,
                        encode_message(request, allocation_version)});
}

void serve(Turn& turn, const Ask& ask, const InitProducerIdRequest& message) {
  const std::string_view id = message.transactional_id.value_or("");
  const Verdict verdict =
      init_producer(turn.table.find(id), {message.producer_id, message.producer_epoch},
                    message.transaction_timeout_ms, turn.context);
  if (verdict.needs_producer_id) return fetch_producer_id(turn, ask);
  if (verdict.next) turn.store(id, *verdict.next);
  if (verdict.next && verdict.next->is_prepared()) {
    turn.plugin.fences.add(1);
    start_markers(turn, turn.next_token++, id, *verdict.next, Job::no_request);
  }
  ask.reply(turn, verdict.error, verdict.producer);
}

void serve(Turn& turn, const Ask& ask, const EndTxnRequest& message) {
  const std::string_view id = message.transactional_id;
  const Verdict verdict =
      end_transaction(turn.table.find(id), {message.producer_id, message.producer_epoch},
                      message.committed, ask.version >= 5 ? epoch_bump_version : 0, turn.context);
  if (verdict.needs_producer_id) return fetch_producer_id(turn, ask);
  if (verdict.next) turn.store(id, *verdict.next);
  if (verdict.next && verdict.next->is_prepared()) {
    (message.committed ? turn.plugin.commits : turn.plugin.aborts).add(1);
    start_markers(turn, ask.token, id, *verdict.next, ask.version);
    if (!verdict.next->partitions.empty()) return turn.out.park(ask.token, markers_wait_ms);
  }
  ask.reply(turn, verdict.error, verdict.producer);
}

// Decides the request again, because the state may have changed while it waited.
void on_producer_id(Turn& turn, std::uint64_t token, const Job& job, protocol::Bytes body) {
  erase_job(token, turn.out);
  const Ask ask{job.kind, job.version, job.body, token, true};
  const auto response =
      protocol::decode<protocol::InitProducerIdResponse>(body, allocation_version);
  if (!response || response->error_code != 0 || response->producer_id < 0) {
    return ask.reply(turn, Error::coordinator_load_in_progress);  // Producers retry this error.
  }
  turn.context.new_producer_id = response->producer_id;
  if (job.kind == Job::Kind::init_producer) {
    serve(turn, ask, parsed<InitProducerIdRequest>(job.body, job.version));
  } else {
    serve(turn, ask, parsed<EndTxnRequest>(job.body, job.version));
  }
}

Error add(Turn& turn, std::string_view id, Producer producer, const Partitions& partitions,
          std::int16_t version) {
  const Verdict verdict =
      add_partitions(turn.table.find(id), producer, partitions, version, turn.context);
  if (verdict.next) turn.store(id, *verdict.next);
  if (verdict.error == Error::unknown_server_error) {
    turn.plugin.host.warn("refused to add partitions, because a transaction's partition list is ",
                          "limited to ", max_partition_bytes, " bytes: id=", id);
  }
  return verdict.error;
}

// Returns whether the partitions exist and may be written. Otherwise it adds the errors.
bool check_partitions(const Turn& turn, const Checks& checks, bool from_broker,
                      const Addition& addition, AddResponse& response) {
  const sdk::Metadata metadata = turn.shard.metadata();
  const auto error_of = [&](std::string_view topic, std::int32_t partition) {
    if (!from_broker && !checks.may(sdk::Operation::write, sdk::Resource::topic, topic)) {
      return Error::topic_authorization_failed;
    }
    const auto found = metadata.by_name(topic);
    std::uint32_t count = found ? found->partition_count() : 0;
    // The partitions of the offsets are the shards, whatever the topic looks like.
    if (topic == offsets_topic) count = turn.shard.shard_count();
    return static_cast<std::uint32_t>(partition) < count ? Error::operation_not_attempted
                                                         : Error::unknown_topic_or_partition;
  };
  const bool passed = std::ranges::all_of(addition.topics, [&](const auto& topic) {
    return std::ranges::all_of(topic.partitions, [&](std::int32_t partition) {
      return error_of(topic.name, partition) == Error::operation_not_attempted;
    });
  });
  if (!passed) response.add(addition, error_of);
  return passed;
}

void add_or_verify(Turn& turn, const Addition& addition, bool from_broker, AddResponse& response) {
  const std::string_view id = addition.transactional_id;
  const Producer producer{addition.producer_id, addition.producer_epoch};
  if (addition.verify_only) {
    const Transaction* current = turn.table.find(id);
    const Error error = check_producer(current, producer);
    return response.add(addition, [&](std::string_view topic, std::int32_t partition) {
      if (error != Error::none || contains(current->partitions, topic, partition)) return error;
      return Error::transaction_abortable;
    });
  }
  // Merging each topic once keeps a request that repeats a topic from taking quadratic time.
  Partitions listed;
  for (const auto& topic : addition.topics) {
    auto& numbers = listed[std::string{topic.name}];
    numbers.insert(numbers.end(), topic.partitions.begin(), topic.partitions.end());
  }
  Partitions partitions;
  for (const auto& [topic, numbers] : listed) insert(partitions, topic, numbers);
  response.add_all(addition,
                   add(turn, id, producer, partitions, from_broker ? epoch_bump_version : 0));
}

void serve_additions(Turn& turn, const sdk::Request& request, const Checks& checks) {
  AddResponse response{request.version()};
  const bool from_broker = request.version() >= first_broker_version;
  const Addition addition = std::move(additions_of(request).at(0));  // `route` leaves one.
  if (checks.lacks_cluster_action()) {
    response.refuse_whole(Error::cluster_authorization_failed);
  } else if (const Error error = checks.of(addition); error != Error::none) {
    response.add_all(addition, error);
  } else if (check_partitions(turn, checks, from_broker, addition, response)) {
    add_or_verify(turn, addition, from_broker, response);
  }
  turn.out.respond(response.body());
}

void serve_offsets(Turn& turn, const sdk::Request& request, const Checks& checks) {
  const auto message = parsed<protocol::AddOffsetsToTxnRequest>(request);
  Error error = checks.of(message);
  if (error == Error::none) {
    // Both shard spaces have the same size.
    const auto partition = static_cast<std::int32_t>(
        protocol::coordinator_partition(message.group_id, turn.shard.shard_count()));
    error = add(turn, message.transactional_id, {message.producer_id, message.producer_epoch},
                {{std::string{offsets_topic}, {partition}}}, 0);
  }
  turn.out.respond(add_offsets_response(error, request.version()));
}

// Calls `step` for each id. It returns the bytes that it emitted, and must have nothing to do for
// that id on the next pass. Returns whether all ids were seen.
template <class Step>
bool sweep(const Table::ById& ids, Step&& step) {
  std::size_t bytes = 0;
  for (const auto& [id, transaction] : ids) {
    if (bytes >= step_bytes) return false;
    bytes += step(id, transaction);
  }
  return true;
}

bool abort_timed_out(Turn& turn) {
  return sweep(turn.table.all(), [&](std::string_view id, const Transaction& open) -> std::size_t {
    if (open.state != State::ongoing || turn.age_ms(open.started_ms) <= open.timeout_ms) return 0;
    const Transaction next = fenced(open, turn.context);
    const std::size_t bytes = turn.store(id, next);
    start_markers(turn, turn.next_token++, id, next, Job::no_request);
    turn.plugin.timeouts.add(1);
    turn.plugin.host.info("aborted a transaction that timed out: id=", id,
                          " transaction.timeout.ms=", open.timeout_ms);
    return bytes;
  });
}

bool remove_expired(Turn& turn) {
  const std::int64_t expiration_ms = turn.plugin.id_expiration_ms();
  return sweep(turn.table.all(), [&](std::string_view id, const Transaction& idle) -> std::size_t {
    if (idle.state == State::ongoing || idle.is_prepared()) return 0;
    if (turn.age_ms(idle.updated_ms) < expiration_ms) return 0;
    const protocol::Buffer key = record_key(id);
    turn.out.tombstone(key);
    return key.size();
  });
}

std::size_t emit_record(Turn& turn, std::string_view id, const Transaction& transaction) {
  const protocol::Buffer key = record_key(id);
  const protocol::Buffer value = record_value(transaction, turn.context.feature_level);
  turn.out.record(key, value);
  return key.size() + value.size();
}

bool store_completions(Turn& turn) {
  return sweep(turn.table.unstored(), [&](const std::string& id, const Transaction&) {
    return emit_record(turn, id, turn.table.all().at(id));
  });
}

// The checks run only while the shard has ids.
void schedule_checks(Turn& turn) {
  turn.out.timer(timeouts_timer, static_cast<std::uint32_t>(turn.plugin.timeout_check_ms()));
  turn.out.timer(expiration_timer, static_cast<std::uint32_t>(turn.plugin.expiration_check_ms()));
}

sdk::Metric ended_counter(const sdk::Host& host, std::string_view outcome) {
  return host.counter("muster_transactions_total", "Transactions that ended, by outcome",
                      sdk::label("outcome", outcome));
}

}  // namespace

Transactions::Transactions(const sdk::Host& services, const sdk::Options& values)
    : host(services),
      max_timeout_ms(values, "transaction.max.timeout.ms"),
      id_expiration_ms(values, "transactional.id.expiration.ms"),
      timeout_check_ms(values, "transaction.abort.timed.out.transaction.cleanup.interval.ms"),
      expiration_check_ms(values, "transaction.remove.expired.transaction.cleanup.interval.ms"),
      feature_level(values, "transaction.version"),
      commits(ended_counter(host, "committed")),
      aborts(ended_counter(host, "aborted")),
      timeouts(ended_counter(host, "timed_out")),
      fences(ended_counter(host, "fenced")),
      marker_retries(
          host.counter("muster_transaction_marker_retries_total",
                       "Attempts to write a transaction's markers that must be repeated")) {
  for (std::size_t state = 0; state < ids.size(); ++state) {
    ids[state] = host.gauge("muster_transactional_ids", "Transactional ids by state",
                            sdk::label("state", state_names[state]));
  }
  sdk::declare_coordinator(host, sdk::transaction_coordinator);
}

Turn::Turn(const Coordinator& coordinator, sdk::Decision& decision)
    : plugin(coordinator.plugin_),
      shard(coordinator.shard_),
      table(coordinator.table_),
      out(decision),
      context{shard.now_ms(), static_cast<std::int16_t>(plugin.feature_level())},
      next_token(table.next_token()),
      opened_us(coordinator.opened_us_) {}

std::size_t Turn::store(std::string_view id, const Transaction& next) {
  if (table.all().empty()) schedule_checks(*this);
  std::size_t bytes = 0;
  // Readers of the mirror topic see every transition, as they do in Kafka.
  if (table.unstored().contains(id)) bytes += emit_record(*this, id, *table.find(id));
  return bytes + emit_record(*this, id, next);
}

std::int64_t Turn::age_ms(std::int64_t timestamp_ms) const {
  if (const auto age = plugin.host.age_ms(timestamp_ms)) return *age;
  // The clock was set back before this process started.
  return (plugin.host.monotonic_us() - opened_us) / 1000;
}

Coordinator::Coordinator(const Transactions& plugin, sdk::ShardHost shard)
    : plugin_(plugin), shard_(shard), opened_us_(plugin.host.monotonic_us()), table_(plugin.ids) {}

void Coordinator::on_loaded(sdk::Decision& out) const {
  if (table_.all().empty()) return;
  Turn turn{*this, out};
  schedule_checks(turn);
  for (const auto& [id, transaction] : table_.all()) {
    if (!transaction.is_prepared()) continue;
    start_markers(turn, turn.next_token++, id, transaction, Job::no_request);
  }
}

void Coordinator::decide(const sdk::Request& request, sdk::Decision& out) const {
  Turn turn{*this, out};
  const Checks checks{plugin_, request};
  switch (request.api_key()) {
    case InitProducerIdRequest::api_key: {
      const auto message = parsed<InitProducerIdRequest>(request);
      const Ask ask{Job::Kind::init_producer, request.version(), request.body(), turn.next_token++};
      const Error error = checks.of(message);
      return error == Error::none ? serve(turn, ask, message) : ask.reply(turn, error);
    }
    case EndTxnRequest::api_key: {
      const auto message = parsed<EndTxnRequest>(request);
      const Ask ask{Job::Kind::end_transaction, request.version(), request.body(),
                    turn.next_token++};
      const Error error = checks.of_id(sdk::Operation::write, message.transactional_id);
      return error == Error::none ? serve(turn, ask, message) : ask.reply(turn, error);
    }
    case protocol::AddPartitionsToTxnRequest::api_key:
      return serve_additions(turn, request, checks);
    case protocol::AddOffsetsToTxnRequest::api_key: return serve_offsets(turn, request, checks);
    case protocol::DescribeTransactionsRequest::api_key:
      return describe_transactions(turn, request);
    case protocol::ListTransactionsRequest::api_key: return list_transactions(turn, request);
    default: throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "this is no API of transactions");
  }
}

void Coordinator::on_timer(std::string_view key, sdk::Decision& out) const {
  if (table_.all().empty()) return;
  Turn turn{*this, out};
  const auto repeat = [&](bool is_done, std::int64_t interval_ms) {
    out.timer(key, is_done ? static_cast<std::uint32_t>(interval_ms) : next_step_ms);
  };
  if (key == timeouts_timer) {
    repeat(abort_timed_out(turn), plugin_.timeout_check_ms());
  } else if (key == expiration_timer) {
    repeat(remove_expired(turn), plugin_.expiration_check_ms());
  } else if (key == completions_timer) {
    if (!store_completions(turn)) out.timer(key, next_step_ms);
  } else if (sdk::take_prefix(key, markers_timer_prefix)) {
    std::uint64_t token = 0;
    std::from_chars(key.data(), key.data() + key.size(), token);
    send_markers(turn, token, table_.job(token));
  }
}

void Coordinator::on_expired(std::uint64_t token, sdk::Decision& out) const {
  Turn turn{*this, out};
  Job job = table_.job(token);
  release_end(turn, token, job);
  job.version = Job::no_request;
  note_job(token, job, out);
}

void Coordinator::on_reply(std::uint64_t token, const sdk::Reply& reply, sdk::Decision& out) const {
  Turn turn{*this, out};
  const protocol::Buffer body = sdk::body_of(reply);
  const Job& job = table_.job(token);
  if (job.kind == Job::Kind::markers) return on_markers_reply(turn, token, job, body);
  on_producer_id(turn, token, job, body);
}

void Coordinator::task_input(const sdk::Task& task, sdk::InputSink& out) const {
  out.bytes(table_.job(task.epoch).body);
}

void Coordinator::on_task(const sdk::Task& task, const sdk::TaskResult& result,
                          sdk::Decision& out) const {
  Turn turn{*this, out};
  on_pattern_matched(turn, task.epoch, result);
}

}  // namespace muster::transactions
