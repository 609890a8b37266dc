// Calls that every shard serves, made shard by shard. The caller can then do without the shards
// that fail, whereas a single failure decides the response to a client.
#include "dispatch/dispatcher.hpp"

namespace muster::host {

void Dispatcher::call_shard(const InternalCall& call, std::uint32_t shard, ReplyTo to) {
  const ApiEntry* const api = apis_.find(call.api_key);
  if (api == nullptr || api->protocols == nullptr || shard >= api->space->size()) {
    to.deliver({AnswerKind::close, {}, {}});
    return;
  }
  const muster_request request = request_of(call);
  to_shard({*api, request, std::move(to), nullptr}, *api->space, shard);
}

bool Dispatcher::join_shards(const InternalCall& call, const std::vector<muster_bytes>& parts,
                             Buffer& out) const {
  const ApiEntry* const api = apis_.find(call.api_key);
  return api != nullptr && join(*api, request_of(call), parts, out);
}

}  // namespace muster::host
