#include "commit.hpp"

#include <algorithm>

#include <muster/protocol/added_partitions.hpp>
#include <muster/protocol/coordinator_errors.hpp>
#include <muster/protocol/messages/add_partitions_to_txn_request.hpp>
#include <muster/sdk/reply_body.hpp>

#include "commit_check.hpp"
#include "records.hpp"
#include "state_records.hpp"

namespace muster::offsets {

namespace {

using protocol::AddedPartitions;
using protocol::Error;
using protocol::TxnOffsetCommitRequest;

// Of TxnOffsetCommit.
constexpr std::int16_t first_version_with_abortable = 4;
constexpr std::int16_t first_version_that_adds = 5;
// Longer than the host's limit for a call, so it only ends a commit whose records the host refused.
constexpr std::uint32_t parked_commit_ms = 35'000;
// The marker must be able to rewrite these records, so they stay well below a store's batch limit.
constexpr std::size_t max_pending_bytes = std::size_t{4} << 20;
constexpr std::size_t pending_overhead_bytes = 80;

Error coordinator_error(const ShardView& view, const sdk::Reply& reply) {
  if (reply.kafka_error() != 0) return static_cast<Error>(reply.kafka_error());
  const protocol::Buffer body = sdk::body_of(reply);
  return AddedPartitions(body).error(offsets_topic, static_cast<std::int32_t>(view.shard.shard()));
}

Error for_producer(Error error, std::int16_t version) {
  if (error == Error::producer_fenced) return Error::invalid_producer_epoch;
  if (error == Error::transaction_abortable && version < first_version_with_abortable) {
    return Error::invalid_txn_state;
  }
  return protocol::to_coordinator_error(error);
}

class TransactionalCommit {
 public:
  TransactionalCommit(const ShardView& view, const Caller& caller,
                      const TxnOffsetCommitRequest& message)
      : view_(view),
        caller_(caller),
        message_(message),
        plain_(plain_commit(message)),
        producer_(view.offsets.transactions.producer(message.producer_id)) {}

  [[nodiscard]] bool is_verified() const {
    return producer_.in_transaction && producer_.epoch == message_.producer_epoch;
  }
  [[nodiscard]] bool is_fenced() const { return message_.producer_epoch < producer_.epoch; }

  protocol::Buffer refuse_all(Error error) const {
    return encode(commit_error(plain_, code(error)));
  }

  // Reports `error` for the partitions that exist and that the caller may commit.
  protocol::Buffer refuse(Error error) {
    return encode(CommitCheck{caller_, {.ask_group = false}, plain_}.response(code(error)));
  }

  // Returns the response if the request fails without the coordinator being asked.
  std::optional<protocol::Buffer> screen() {
    CommitCheck check{caller_, {.ask_group = false}, plain_};
    Error error = Error::none;
    if (message_.group_id.empty()) {
      error = Error::invalid_group_id;
    } else if (is_fenced()) {
      error = Error::invalid_producer_epoch;
    } else if (!check.wanted().empty()) {
      return std::nullopt;
    }
    return encode(std::move(check).response(code(error)));
  }

  // Asks the group, and writes what it accepts.
  protocol::Buffer write(sdk::Decision& out) {
    const CommitRules rules{static_cast<std::size_t>(view_.protocol.metadata_max_bytes()),
                            view_.offsets.knows(message_.group_id)};
    CommitCheck check{caller_, rules, plain_};
    std::vector<const CommitCheck::Wanted*> accepted;
    std::size_t bytes = 0;
    for (const CommitCheck::Wanted& wanted : check.wanted()) {
      if (wanted.error != 0) continue;
      accepted.push_back(&wanted);
      bytes += pending_overhead_bytes + message_.group_id.size() + wanted.topic->name.size() +
               wanted.partition->committed_metadata.value_or("").size();
    }
    if (bytes > max_pending_bytes) {
      return encode(std::move(check).response(code(Error::invalid_commit_offset_size)));
    }
    if (!accepted.empty() && !is_verified()) {
      const Producer opened{message_.producer_epoch, producer_.coordinator_epoch, true,
                            view_.shard.now_ms()};
      emit_producer(message_.producer_id, &opened, out);
    }
    for (const CommitCheck::Wanted* wanted : accepted) write_pending(*wanted, out);
    if (!accepted.empty()) view_.protocol.commits.add(static_cast<double>(accepted.size()));
    if (check.accepts_without_member()) {
      view_.notices.committed_without_member(message_.group_id, caller_, out);
    }
    return encode(std::move(check).response());
  }

 private:
  protocol::Buffer encode(const protocol::OffsetCommitResponse& response) const {
    return encode_commit_response(response, caller_.api_key, caller_.version);
  }

  void write_pending(const CommitCheck::Wanted& wanted, sdk::Decision& out) const {
    const PendingKey key{std::string{message_.group_id}, std::string{wanted.topic->name},
                         wanted.partition->partition_index, message_.producer_id};
    PendingOffset offset;
    for (const auto& [other, earlier] : view_.offsets.transactions.pending.at(key.place())) {
      offset.rank = std::max(offset.rank, earlier.rank + 1);
    }
    encode_offset({wanted.partition->committed_offset, wanted.partition->committed_leader_epoch,
                   wanted.partition->committed_metadata.value_or(""), view_.shard.now_ms(), -1,
                   wanted.topic->topic_id},
                  offset.value);
    emit_pending(key, &offset, out);
  }

  const ShardView& view_;
  Caller caller_;
  const TxnOffsetCommitRequest& message_;
  protocol::OffsetCommitRequest plain_;
  Producer producer_;
};

void ask_coordinator(const ShardView& view, const sdk::Request& request,
                     const TxnOffsetCommitRequest& message, sdk::Decision& out) {
  const WaitingCommit waiting{message.producer_id,
                              message.producer_epoch,
                              false,
                              request.version(),
                              std::string{request.principal()},
                              std::string{request.client_host()},
                              {request.body().begin(), request.body().end()}};
  note_waiting(request.id(), &waiting, out);
  protocol::AddPartitionsToTxnRequest call;
  call.transactions.push_back({message.transactional_id,
                               message.producer_id,
                               message.producer_epoch,
                               request.version() < first_version_that_adds,
                               {{offsets_topic, {static_cast<std::int32_t>(view.shard.shard())}}}});
  out.park(request.id(), parked_commit_ms);
  out.call({request.id(), true, protocol::AddPartitionsToTxnRequest::api_key,
            AddedPartitions::version, encode_message(call, AddedPartitions::version)});
}

}  // namespace

void commit_in_transaction(const ShardView& view, const sdk::Request& request,
                           TxnOffsetCommitRequest& message, sdk::Decision& out) {
  const Caller caller = view.caller(request);
  TransactionalCommit commit{view, caller, message};
  if (!caller.may(sdk::Operation::write, sdk::Resource::transactional_id,
                  message.transactional_id)) {
    return out.respond(commit.refuse_all(Error::transactional_id_authorization_failed));
  }
  if (commit.is_verified()) return out.respond(commit.write(out));
  if (const auto response = commit.screen()) return out.respond(*response);
  ask_coordinator(view, request, message, out);
}

void resume_commit(const ShardView& view, std::uint64_t token, const sdk::Reply& reply,
                   sdk::Decision& out) {
  const auto found = view.offsets.transactions.waiting.find(token);
  if (found == view.offsets.transactions.waiting.end()) return;
  const WaitingCommit& waiting = found->second;
  // `decide` has decoded the same bytes.
  const auto message =
      protocol::decode<TxnOffsetCommitRequest>(waiting.body, waiting.version).value();
  const Caller caller{view.protocol.host,
                      view.shard,
                      {waiting.principal, waiting.client_host},
                      TxnOffsetCommitRequest::api_key,
                      waiting.version};
  TransactionalCommit commit{view, caller, message};
  Error error = for_producer(coordinator_error(view, reply), waiting.version);
  if (error == Error::none && commit.is_fenced()) error = Error::invalid_producer_epoch;
  if (error == Error::none && waiting.overtaken) error = Error::invalid_txn_state;
  out.complete(token, error == Error::none ? commit.write(out) : commit.refuse(error));
  note_waiting(token, nullptr, out);
}

}  // namespace muster::offsets
