// What is asked of the broker for dead letters, and what comes back: the bodies of ordinary Kafka
// requests and answers. Pure, any thread.
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/protocol/types.hpp>
#include <muster/sdk/shard.hpp>

#include <cstdint>
#include <expected>
#include <optional>
#include <string_view>

namespace muster::share {

struct LetterRequest {
  std::int16_t api_key = 0;
  std::int16_t version = 0;
  protocol::Buffer body;
};

// What its configs say.
struct LetterTopic {
  std::optional<bool> takes_letters;  // nothing: the broker has no such config, as before 4.4
  std::int32_t max_batch_bytes = 0;
};
LetterRequest describe_letter_topic(std::string_view topic);
std::expected<LetterTopic, protocol::Error> read_letter_topic(const sdk::Reply& reply);

// enables: with the config that lets dead letters in.
LetterRequest create_letter_topic(std::string_view topic, bool enables);
protocol::Error read_creation(const sdk::Reply& reply);

LetterRequest produce_letters(std::string_view topic, std::int32_t partition,
                              protocol::Bytes batch);
protocol::Error read_production(const sdk::Reply& reply);

}  // namespace muster::share
