#include "admin/operations/topic_lookup.hpp"

#include "config/nearest_name.hpp"

#include <muster/protocol/messages/metadata_request.hpp>

namespace muster::host {
namespace {

Failure unknown_topic(Client& client, const std::string& name) {
  return {"there is no topic '" + name + "'" + did_you_mean(name, topic_names(client))};
}

}  // namespace

Outcome<Reply<protocol::MetadataResponse>> topic_metadata(Client& client, const std::string* name) {
  protocol::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  if (name == nullptr) {
    request.topics = std::nullopt;
  } else {
    request.topics->emplace_back().name = *name;
  }
  return client.ask<protocol::MetadataResponse>(request);
}

std::vector<std::string> topic_names(Client& client) {
  std::vector<std::string> names;
  if (const auto all = topic_metadata(client, nullptr)) {
    for (const auto& topic : all->message.topics) names.emplace_back(topic.name.value_or(""));
  }
  std::ranges::sort(names);
  return names;
}

Failure topic_failure(Client& client, const std::string& name, const Failure& otherwise,
                      std::int16_t error) {
  return error == code_of(Error::unknown_topic_or_partition) ? unknown_topic(client, name)
                                                             : otherwise;
}

Outcome<Reply<protocol::MetadataResponse>> existing_topic(Client& client, const std::string& name) {
  auto reply = topic_metadata(client, &name);
  if (!reply) return std::unexpected(reply.error());
  if (reply->message.topics.empty()) return std::unexpected(unknown_topic(client, name));
  const auto& topic = reply->message.topics.front();
  if (topic.error_code != 0) {
    const Failure otherwise =
        kafka_failure("cannot describe topic '" + name + "'", topic.error_code);
    return std::unexpected(topic_failure(client, name, otherwise, topic.error_code));
  }
  return reply;
}

Outcome<std::int32_t> count_partitions(Client& client, const std::string& name) {
  const auto reply = existing_topic(client, name);
  if (!reply) return std::unexpected(reply.error());
  return static_cast<std::int32_t>(reply->message.topics.front().partitions.size());
}

}  // namespace muster::host
