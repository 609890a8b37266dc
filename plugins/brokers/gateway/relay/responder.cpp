#include "relay/responder.hpp"

#include "upstream.hpp"

#include <algorithm>
#include <array>

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/metadata_response.hpp>

namespace muster::gateway {
namespace {

// A response to CreateTopics waits for at most a second.
constexpr std::chrono::milliseconds creation_poll_interval{25};
constexpr int creation_polls_max = 40;
// A topic that the service principal may not see never appears, so such reports are limited.
constexpr std::int64_t topic_report_interval_us = 250'000;
// A larger Metadata response is a listing, and not a client's question about its own topics.
constexpr std::size_t inspected_metadata_bytes_max = std::size_t{16} << 10;

}  // namespace

CreatedTopics created_topics(std::int16_t version, sdk::Bytes body) {
  using Response = protocol::CreateTopicsResponse;
  CreatedTopics created;
  if (const auto response = protocol::decode<Response>(body, version)) {
    for (const auto& topic : response->topics) {
      if (topic.error_code == 0) created.emplace_back(topic.name, sdk::Uuid{topic.topic_id.bytes});
    }
  }
  if (version >= Response::min_version) return created;
  // The codec has no schema for versions 0 and 1.
  constexpr bool compact = false;
  protocol::Reader in(body);
  for (std::int32_t left = in.read_count(compact, 1); left > 0 && in.ok(); --left) {
    const std::string_view name = in.read_string(compact);
    const std::int16_t error = in.read_int16();
    if (version == 1) in.read_nullable_string(compact);  // ErrorMessage
    if (error == 0 && in.ok()) created.emplace_back(name, sdk::Uuid{});
  }
  return created;
}

void LentResponse::send(std::unique_ptr<LentResponse> lent, sdk::Bytes body, Splice splice,
                        sdk::Answer answer) {
  lent->replacement_ = std::move(splice.with);
  const std::array parts{sdk::to_bytes(body.first(splice.begin)), sdk::to_bytes(lent->replacement_),
                         sdk::to_bytes(body.subspan(splice.end))};
  answer.shared(sdk::SharedBytes{parts, &sdk::Owning<LentResponse>::release, lent.release()});
}

bool Responder::respond(const Relay::Response& response, sdk::Answer answer,
                        std::unique_ptr<LentResponse> lent) {
  const auto for_clients = [this, &response](std::int32_t node, std::string_view host,
                                             std::int32_t port) {
    upstream_.saw_broker(node, host, port);
    return host_.node_address(response.listener, node);
  };
  auto splice = upstream_.is_fronted() ? std::optional(Splice{})
                                       : rewrite_addresses(response.api_key, response.version,
                                                           response.body, for_clients);
  if (!splice) {
    answer.close();
    return false;
  }
  switch (response.api_key) {
    case protocol::api::create_topics:
      if (response.validate_only) break;
      respond_to_creation(response, std::move(answer));
      return true;
    case protocol::api::delete_topics:
    case protocol::api::create_partitions: upstream_.topics_changed(); break;
    case protocol::api::metadata: look_for_new_topics(response); break;
    case protocol::api::create_acls:
    case protocol::api::delete_acls:
      if (acls_changed_) acls_changed_();
      break;
    default: break;
  }
  if (lent) {
    LentResponse::send(std::move(lent), response.body, std::move(*splice), std::move(answer));
  } else if (splice->changes_nothing()) {
    answer.body(response.body);
  } else {
    answer.body(splice->applied_to(response.body));
  }
  return true;
}

// The response waits until the host knows the topics, so a client can join a group at once.
void Responder::respond_to_creation(const Relay::Response& response, sdk::Answer answer) {
  await_topics({created_topics(response.version, response.body),
                {response.body.begin(), response.body.end()},
                std::move(answer)});
}

// Brokers learn of a topic some time after the controller has responded, hence the repetition.
void Responder::await_topics(Creation creation) {
  std::erase_if(creation.topics,
                [this](const auto& topic) { return host_has_topic(topic.first, topic.second); });
  if (creation.topics.empty() || creation.polls++ == creation_polls_max) {
    creation.answer.body(creation.body);
    return;
  }
  upstream_.topics_changed();
  upstream_.after(creation_poll_interval, [this, waiting = std::move(creation)]() mutable {
    await_topics(std::move(waiting));
  });
}

// This finds topics that were created automatically, or directly on the upstream.
void Responder::look_for_new_topics(const Relay::Response& metadata) {
  const std::int64_t now_us = host_.monotonic_us();
  if (metadata.body.size() > inspected_metadata_bytes_max || now_us < next_topic_report_us_) return;
  const auto listed = protocol::decode<protocol::MetadataResponse>(metadata.body, metadata.version);
  const auto is_new = [this](const auto& topic) {
    return topic.error_code == 0 && topic.name &&
           !host_has_topic(*topic.name, sdk::Uuid{topic.topic_id.bytes});
  };
  if (!listed || std::ranges::none_of(listed->topics, is_new)) return;
  next_topic_report_us_ = now_us + topic_report_interval_us;
  upstream_.topics_changed();
}

bool Responder::host_has_topic(std::string_view name, const sdk::Uuid& id) const {
  try {
    const sdk::AcquiredMetadata snapshot = host_.metadata();
    return (id.is_zero() ? (*snapshot).by_name(name) : (*snapshot).by_id(id)).has_value();
  } catch (const sdk::Failure&) {
    return false;  // the host has no snapshot before the first poll
  }
}

}  // namespace muster::gateway
