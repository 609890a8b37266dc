// InitProducerId: producer ids, for idempotent producers and for the transaction coordinator. A
// request with a transactional id only gets here if the config has no such coordinator.
#include "apis/handlers.hpp"

#include <optional>
#include <utility>

#include <muster/protocol/messages/init_producer_id_request.hpp>
#include <muster/protocol/messages/init_producer_id_response.hpp>

#include "security/access_control.hpp"

namespace muster::embedded {
namespace {

using protocol::InitProducerIdRequest;
using protocol::InitProducerIdResponse;

// Who may write anything may write it idempotently.
bool authorised(const Core& core, const sdk::Request& request) {
  if (core.allowed(request, sdk::Operation::idempotent_write, sdk::Resource::cluster,
                   Core::cluster_name)) {
    return true;
  }
  // The ACLs decide, and not the existing topics: a producer may start before its topic exists.
  return core.access->allows_any({request.principal(), request.client_host()},
                                 sdk::Operation::write, sdk::Resource::topic);
}

InitProducerIdResponse refused(Error error) {
  InitProducerIdResponse response;
  response.error_code = protocol::code(error);
  response.producer_epoch = -1;
  return response;
}

// Clients retry most errors until they time out. This one is fatal to the Java client and to
// librdkafka alike, and Kafka also uses it for a kind of transaction that is switched off.
InitProducerIdResponse refused_without_coordinator(Core& core, const sdk::Request& request) {
  if (core.no_coordinator_log.allows(core.host.monotonic_us() / 1000)) {
    core.host.warn("refused a transactional producer from ", request.client_host(),
                   " with TRANSACTIONAL_ID_AUTHORIZATION_FAILED because no plugin coordinates "
                   "transactions; add a [[plugin]] with id = \"org.muster.transactions\" to the "
                   "config, and add its name to bind.groups");
  }
  return refused(Error::transactional_id_authorization_failed);
}

std::optional<InitProducerIdResponse> refusal_of(Core& core, const sdk::Request& request,
                                                 const InitProducerIdRequest& body) {
  if (body.transactional_id) {
    if (!core.allowed(request, sdk::Operation::write, sdk::Resource::transactional_id,
                      *body.transactional_id)) {
      return refused(Error::transactional_id_authorization_failed);
    }
  } else if (!authorised(core, request)) {
    return refused(Error::cluster_authorization_failed);
  }
  if ((body.producer_id == -1) != (body.producer_epoch == -1)) {
    return refused(Error::invalid_request);
  }
  if (body.transactional_id) {
    return body.transactional_id->empty() ? refused(Error::invalid_request)
                                          : refused_without_coordinator(core, request);
  }
  return std::nullopt;
}

InitProducerIdResponse granted(const Core& core, const Stored<std::int64_t>& id) {
  if (!id) {
    core.report("cannot reserve a producer ID: ", id.error());
    return refused(Error::coordinator_load_in_progress);  // producers retry this error
  }
  InitProducerIdResponse response;
  response.producer_id = *id;
  response.producer_epoch = 0;
  return response;
}

}  // namespace

void handle_init_producer_id(Core& core, const sdk::Request& request, sdk::Answer& answer) {
  const auto body = protocol::decode<InitProducerIdRequest>(request.body(), request.version());
  if (!body) return answer.close();
  if (const auto refusal = refusal_of(core, request, *body))
    return reply(request, answer, *refusal);
  core.producer_ids.next([&core, version = request.version(),
                          later = std::move(answer)](const Stored<std::int64_t>& id) mutable {
    later.owned(encode_message(granted(core, id), version));
  });
}

}  // namespace muster::embedded
