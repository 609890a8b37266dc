#include "state/missing_topics.hpp"

#include <common/note_codec.hpp>
#include <common/parse.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/sdk/failure.hpp>

#include <utility>
#include <variant>

#include "call_tokens.hpp"

namespace muster::share {
namespace {

using MissingCodec = groups::NoteCodec<std::variant<MissingTopics::UnknownSince>, 65>;

constexpr std::int16_t first_metadata_by_id = 12;
constexpr std::uint32_t asking_interval_ms = 5'000;
constexpr std::int64_t deleted_after_ms = 30'000;

std::set<protocol::Uuid> unknown_topic_ids(const sdk::Reply& reply) {
  if (reply.kafka_error() != 0) return {};
  const protocol::Buffer body = groups::joined_body(reply);
  const auto response = protocol::decode<protocol::MetadataResponse>(body, first_metadata_by_id);
  if (!response) return {};
  std::set<protocol::Uuid> unknown;
  for (const auto& topic : response->topics) {
    if (topic.error_code == protocol::code(protocol::Error::unknown_topic_id)) {
      unknown.insert(topic.topic_id);
    }
  }
  return unknown;
}

}  // namespace

void MissingTopics::watch(const std::set<protocol::Uuid>& with_state, const sdk::Metadata& metadata,
                          sdk::Decision& decision) {
  UnknownSince missing;
  for (const protocol::Uuid& id : with_state) {
    if (!metadata.by_id(sdk::Uuid{id.bytes})) missing.emplace(id, std::nullopt);
  }
  if (missing.empty()) return;
  groups::emit(decision, MissingCodec::encode({}, missing));
  decision.timer(timer_key, 0);
}

void MissingTopics::on_timer(sdk::Decision& decision) const {
  protocol::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  request.topics.emplace();
  for (const auto& entry : topics_) request.topics->push_back({entry.first, std::nullopt});
  protocol::Buffer body;
  protocol::encode(request, first_metadata_by_id, body);
  decision.call({missing_topics_token, true, protocol::MetadataRequest::api_key,
                 first_metadata_by_id, protocol::Bytes(body)});
}

std::vector<groups::TopicId> MissingTopics::on_reply(const sdk::Reply& reply,
                                                     const sdk::Metadata& metadata,
                                                     std::int64_t monotonic_ms,
                                                     sdk::Decision& decision) const {
  const std::set<protocol::Uuid> unknown = unknown_topic_ids(reply);
  std::vector<groups::TopicId> deleted;
  UnknownSince missing;
  for (const auto& [id, since_ms] : topics_) {
    // Once a topic is in the snapshot, the broker reports its deletion.
    if (metadata.by_id(sdk::Uuid{id.bytes})) continue;
    if (!unknown.contains(id)) {
      missing.emplace(id, std::nullopt);
    } else if (since_ms && monotonic_ms - *since_ms >= deleted_after_ms) {
      deleted.push_back(groups::TopicId::of(id));
    } else {
      missing.emplace(id, since_ms.value_or(monotonic_ms));
    }
  }
  groups::emit(decision, MissingCodec::encode({}, missing));
  if (!missing.empty()) decision.timer(timer_key, asking_interval_ms);
  return deleted;
}

bool MissingTopics::claims(protocol::Bytes note_key) { return MissingCodec::claims(note_key); }

void MissingTopics::replay(protocol::Bytes key, protocol::Bytes value) {
  auto note = MissingCodec::decode(key, value);
  if (!note) throw sdk::Failure(MUSTER_CORRUPT, "invalid note for missing topics");
  topics_ = std::get<UnknownSince>(std::move(note->change));
}

void MissingTopics::add_to(groups::Digest& digest) const {
  digest.add(MissingCodec::encode({}, topics_));
}

}  // namespace muster::share
