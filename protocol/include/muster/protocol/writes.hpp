// What a relay must know of the requests that write, without decoding them. [pure]
#pragma once

#include <muster/protocol/apis.hpp>
#include <muster/protocol/reader.hpp>

namespace muster::protocol {

// Only a Produce request with acks=0 gets none. `body` is what follows the request header.
[[nodiscard]] inline bool gets_response(std::int16_t api_key, std::int16_t version,
                                        std::int16_t first_flexible, Bytes body) {
  if (api_key != api::produce) return true;
  Reader in(body);
  if (version >= 3) in.read_nullable_string(version >= first_flexible);
  return in.read_int16() != 0 || !in.ok();
}

// The requests that a client repeats on a new connection, and whose first copy does harm if it
// arrives after later ones. An EndTxn, for example, would end the client's next transaction.
[[nodiscard]] constexpr bool harms_if_late(std::int16_t api_key) {
  return api_key == api::produce || api_key == api::offset_commit ||
         api_key == api::init_producer_id || api_key == api::add_partitions_to_txn ||
         api_key == api::add_offsets_to_txn || api_key == api::txn_offset_commit ||
         api_key == api::end_txn;
}

}  // namespace muster::protocol
