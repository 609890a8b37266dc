// Produce: one batch a partition, checked outside the partition's lock, appended inside it. A
// request that needs the transaction coordinator, or follows one that does, is checked at once and
// appended later. The response waits until the batches are confirmed.
#include "apis/handlers.hpp"

#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include <codecs/codec.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/response_budget.hpp>
#include <muster/sdk/text.hpp>

#include "apis/produce_appends.hpp"
#include "apis/produce_waits.hpp"
#include "records/batch_check.hpp"

namespace muster::embedded {
namespace {

using protocol::ProduceRequest;
using protocol::ProduceResponse;
using PartitionResponse = ProduceResponse::PartitionProduceResponse;

constexpr std::int16_t first_produce_with_ids = 13;
constexpr std::string_view admin_client = "__admin_client";

// Of the batches that are transactional: what decides about the whole request.
struct TransactionalBatches {
  bool any = false;
  std::set<std::pair<std::int64_t, std::int16_t>> producers;
};

TransactionalBatches find_transactional(const ProduceRequest& body) {
  TransactionalBatches found;
  for (const auto& topic : body.topic_data) {
    for (const auto& partition : topic.partition_data) {
      const auto batch =
          protocol::RecordBatchView::first(partition.records.value_or(protocol::Bytes{}));
      if (!batch || !batch->is_transactional()) continue;
      found.any = true;
      if (batch->has_producer_id()) {
        found.producers.emplace(batch->producer_id(), batch->producer_epoch());
      }
    }
  }
  return found;
}

class Production {
 public:
  Production(Core& core, const sdk::Request& request, const ProduceRequest& body,
             ProduceAppends& appends)
      : core_(core), request_(request), body_(body), appends_(appends), now_(core.host) {}

  // The whole request is refused, whatever its partitions are.
  Refusal request_fault(const TransactionalBatches& transactional) const {
    if (!transactional.any) return {Error::none};
    const bool allowed = body_.transactional_id &&
                         core_.allowed(request_, sdk::Operation::write,
                                       sdk::Resource::transactional_id, *body_.transactional_id);
    if (!allowed) {
      return {Error::transactional_id_authorization_failed,
              "Transactional Id authorization failed."};
    }
    if (transactional.producers.size() > 1) {
      return {Error::invalid_producer_id_mapping,
              "Transactional records contained more than one producer ID"};
    }
    return {Error::none};
  }

  // With `at_once`, each batch is appended as soon as it is checked.
  void run(const Refusal& request_fault, bool at_once) {
    ProduceResponse& response = appends_.response();
    const bool refused = request_fault.error != Error::none;
    const std::string_view why = appends_.keep_text(request_fault.message);
    for (const auto& topic_data : body_.topic_data) {
      auto& topic_response = response.responses.emplace_back();
      topic_response.name = appends_.keep_text(topic_data.name);
      topic_response.topic_id = topic_data.topic_id;
      const Topic* topic = find(topic_data);
      const Error refusal = refused ? request_fault.error : refusal_of(topic_data, topic);
      for (const auto& data : topic_data.partition_data) {
        auto& out = topic_response.partition_responses.emplace_back();
        out.index = data.index;
        out.base_offset = -1;
        if (refusal == Error::none) {
          produce(*topic, data, out, at_once);
        } else {
          out.error_code = protocol::code(refusal);
          if (refused) out.error_message = why;
        }
      }
    }
  }

 private:
  const Topic* find(const ProduceRequest::TopicProduceData& data) const {
    return request_.version() >= first_produce_with_ids ? appends_.topics().by_id(data.topic_id)
                                                        : appends_.topics().by_name(data.name);
  }

  Error refusal_of(const ProduceRequest::TopicProduceData& data, const Topic* topic) const {
    const bool by_id = request_.version() >= first_produce_with_ids;
    if (topic == nullptr && by_id) return Error::unknown_topic_id;
    const std::string_view name = topic == nullptr ? data.name : topic->name;
    if (!core_.may(request_, sdk::Operation::write, name)) {
      return Error::topic_authorization_failed;
    }
    return topic == nullptr ? Error::unknown_topic_or_partition : Error::none;
  }

  void produce(const Topic& topic, const ProduceRequest::PartitionProduceData& data,
               PartitionResponse& out, bool at_once) {
    const auto* partition = topic.partition(data.index);
    if (partition == nullptr || (*partition)->closed()) {
      return refuse(out, Error::unknown_topic_or_partition);
    }
    const auto batch = produced_batch(data.records.value_or(protocol::Bytes{}), request_.version());
    if (!batch) return refuse(out, batch.error());
    if (batch->is_transactional() && !batch->has_producer_id()) {
      return refuse(out, Error::invalid_producer_id_mapping);
    }
    if (body_.acks < -1 || body_.acks > 1) return refuse(out, Error::invalid_required_acks);
    if (topic.internal && request_.client_id() != admin_client && request_.connection() != 0) {
      return refuse(out, Error::invalid_topic_exception);
    }
    const std::size_t most = codecs::max_unpacked_size(request_.body().size());
    if (cost_.unpacked_bytes > most) {
      if (over_limit_.empty()) {
        over_limit_ = appends_.keep_text(
            sdk::text("The request exceeds the limit of ", most, " decompressed bytes."));
      }
      out.error_message = over_limit_;
      return refuse(out, Error::message_too_large);
    }
    auto checked =
        check_batch(*batch, {*topic.config, topic.name, data.index, now_.wall_ms(), &cost_});
    if (!checked) return refuse(out, std::move(checked.error()), **partition);
    appends_.add(topic, *partition, *std::move(checked));
    if (at_once) appends_.append_added(now_);
  }

  static void refuse(PartitionResponse& out, Error error) {
    out.error_code = protocol::code(error);
  }

  void refuse(PartitionResponse& out, Refusal refusal, const Partition& partition) {
    out.error_code = protocol::code(refusal.error);
    if (refusal.error != Error::message_too_large && refusal.error != Error::corrupt_message &&
        refusal.error != Error::record_list_too_large) {
      out.log_start_offset = partition.offsets().start;
    }
    if (budget_.exhausted()) return;
    const Refusal& kept = appends_.keep(std::move(refusal));
    if (!kept.message.empty()) out.error_message = kept.message;
    for (const RecordError& error : kept.record_errors) {
      out.record_errors.push_back({error.batch_index, error.message});
    }
    budget_.spend(out.size(request_.version()));
  }

  Core& core_;
  const sdk::Request& request_;
  const ProduceRequest& body_;
  ProduceAppends& appends_;
  const BrokerTime now_;
  CheckCost cost_;
  std::string_view over_limit_;
  protocol::ResponseBudget budget_;  // for error messages
};

}  // namespace

void handle_produce(Core& core, const sdk::Request& request, sdk::Answer& answer) {
  // Versions 0 to 2 are only listed, for the sake of old clients; decode refuses them.
  const auto body = protocol::decode<ProduceRequest>(request.body(), request.version());
  if (!body) return answer.close();
  const TransactionalBatches transactional = find_transactional(*body);
  const bool follows = core.produce_waits->has(request.connection());
  ProduceAppends appends(core, request.version(), body->acks != 0);
  Production production(core, request, *body, appends);
  production.run(production.request_fault(transactional), !transactional.any && !follows);
  if (follows || appends.start_verification()) {
    appends.set_transactional_id(body->transactional_id.value_or(""));
    return core.produce_waits->add(request, body->timeout_ms, std::move(appends),
                                   std::move(answer));
  }
  appends.append_added(BrokerTime(core.host));
  std::move(appends).finish(std::move(answer));
}

}  // namespace muster::embedded
