// Calls to the upstream whose responses arrive decoded.
#pragma once

#include <client/cluster.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/sdk/text.hpp>

namespace muster::kafka_store {

// `done` gets a client::Result<Response>, whose strings and bytes are borrowed.
template <class Response, class Done>
void ask(client::Cluster& cluster, std::int32_t node, client::ClusterCall call, Done done) {
  const std::int16_t api_key = call.api_key;
  cluster.call(
      node, std::move(call),
      [api_key, done = std::move(done)](const client::CallResult& result) mutable {
        using Decoded = client::Result<Response>;
        if (!result) return done(Decoded(std::unexpect, result.error()));
        auto response = protocol::decode<Response>(result->body(), result->version);
        done(response ? Decoded(std::move(*response))
                      : Decoded(std::unexpect, client::unreadable_response(api_key, "a broker")));
      });
}

// "NOT_ENOUGH_REPLICAS", followed by the broker's message if there is one.
inline std::string error_text(std::int16_t code, std::optional<std::string_view> message = {}) {
  const std::string_view known = protocol::name(protocol::Error{code});
  const std::string text = known.empty() ? sdk::text("error ", code) : std::string(known);
  return message.value_or("").empty() ? text : sdk::text(text, " (", *message, ')');
}

inline std::string lack_of(std::string_view rights, std::string_view topic) {
  return sdk::text("the service principal lacks ", rights, " on the topic ", topic);
}

}  // namespace muster::kafka_store
