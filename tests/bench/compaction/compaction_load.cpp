// Fills one partition with keys that are each written twice, and checks it after compaction.
//
//   compaction_load fill|check PORT KEYS
//
// Keys have 16 bytes and values 32. The second round of writes has another order than the first.
#include "client/setting_up.hpp"

#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include <iostream>

namespace muster::bench {
namespace {

constexpr std::string_view changelog = "changelog";

std::string padded(std::int64_t number, std::size_t size) {
  const std::string digits = std::to_string(number);
  return std::string(size - digits.size(), '0') + digits;
}

// Each value is its record's offset.
void fill(KafkaConnection& connection, std::int64_t keys) {
  constexpr std::int64_t prime = 2'147'483'647;
  create_topic(connection, std::string(changelog), 1);
  for (std::int64_t offset = 0; offset < 2 * keys;) {
    protocol::BatchBuilder builder({});
    for (; offset < 2 * keys && builder.count() < 1000; ++offset) {
      const std::string key = padded(offset < keys ? offset : (offset - keys) * prime % keys, 16);
      const std::string value = padded(offset, 32);
      builder.add({.key = protocol::as_bytes(key), .value = protocol::as_bytes(value)});
    }
    protocol::Buffer batch;
    builder.finish(batch);
    produce_when_led(connection, std::string(changelog), 0, batch);
  }
}

// Exactly the second round must be left.
void check(KafkaConnection& connection, std::int64_t keys) {
  protocol::FetchRequest fetch;
  fetch.topics.emplace_back().topic = changelog;
  auto& position = fetch.topics[0].partitions.emplace_back();
  position.partition_max_bytes = 1 << 20;
  std::int64_t expected = keys;
  for (protocol::Buffer body; position.fetch_offset < 2 * keys;) {
    const auto fetched = connection.ask<protocol::FetchResponse>(fetch, 12, body);
    const auto& data = fetched.responses.at(0).partitions.at(0);
    if (data.error_code != 0) throw std::runtime_error("a fetch failed");
    for (const auto& batch : protocol::Batches(data.records.value())) {
      protocol::RecordReader reader(batch.records(), batch.record_count());
      for (protocol::Record record; reader.next(record); ++expected) {
        if (protocol::as_text(record.value.value()) != padded(expected, 32)) {
          throw std::runtime_error("wrong record at offset " +
                                   std::to_string(batch.offset_of(record)));
        }
      }
      position.fetch_offset = batch.next_offset();
    }
  }
  if (expected != 2 * keys) throw std::runtime_error("records are missing");
}

}  // namespace
}  // namespace muster::bench

int main(int argc, char** argv) try {
  const std::string_view command = argc == 4 ? argv[1] : "";
  if (command != "fill" && command != "check") {
    std::cerr << "usage: compaction_load fill|check PORT KEYS\n";
    return 2;
  }
  muster::bench::KafkaConnection connection("127.0.0.1",
                                            static_cast<std::uint16_t>(std::stoi(argv[2])));
  (command == "fill" ? muster::bench::fill : muster::bench::check)(connection, std::stoll(argv[3]));
  return 0;
} catch (const std::exception& error) {
  std::cerr << "compaction_load: " << error.what() << '\n';
  return 1;
}
