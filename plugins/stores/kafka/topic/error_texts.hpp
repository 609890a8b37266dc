// The texts for the errors of calls to the upstream.
#pragma once

#include <client/cluster.hpp>
#include <muster/protocol/error_name.hpp>
#include <muster/sdk/text.hpp>

namespace muster::kafka_store {

// "NOT_ENOUGH_REPLICAS", followed by the broker's message if there is one.
inline std::string error_text(std::int16_t code, std::optional<std::string_view> message = {}) {
  const std::string text = protocol::error_name(code);
  return message.value_or("").empty() ? text : sdk::text(text, " (", *message, ')');
}

inline std::string lack_of(std::string_view rights, std::string_view topic) {
  return sdk::text("the service principal lacks ", rights, " on the topic ", topic);
}

inline std::unexpected<client::Failure> topic_left_out(std::int16_t api_key) {
  return std::unexpected(client::unreadable_response(api_key, "a broker"));
}

}  // namespace muster::kafka_store
