#include "topic/stored_ends.hpp"

#include <list>
#include <sstream>

#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>

#include "hosts/group_responses.hpp"
#include "topic/stored_id.hpp"

namespace muster::kafka_store {

StoredEnds::StoredEnds(const sdk::Host& host, StateTopic& topic, client::Routes& routes)
    : host_(host),
      topic_(topic),
      routes_(routes),
      group_(id_group_of(topic)),
      lost_ends_(
          host.counter("muster_kafka_store_lost_ends_total",
                       "Shards that were taken without writes that Kafka had acknowledged")) {}

// StoredId reports a missing right on the group.
template <class Response>
void StoredEnds::call(client::ClusterCall request, const auto& visit) {
  next_call_ = Clock::time_point::max();
  const auto passes = [this](std::int16_t code) {
    const protocol::Error error{code};
    if (coordinator_is_elsewhere(error)) routes_.coordinator_moved(group_);
    if (code != 0 && !protocol::retriable(error)) next_call_ = Clock::now() + id_commit_interval;
    return code == 0;
  };
  const auto read = [this, passes, visit](const client::CallResult& result) {
    next_call_ = {};
    const auto response = client::decode_response<Response>(result, coordinator_peer);
    if (!response) return;
    if constexpr (Response::api_key == protocol::OffsetFetchRequest::api_key) {
      if (!passes(response->error_code)) return;
    }
    if (response->topics.empty()) return;
    for (const auto& partition : response->topics.front().partitions) {
      if (passes(partition.error_code)) visit(partition);
    }
  };
  routes_.call_coordinator(group_, std::move(request), read);
}

void StoredEnds::keep(const Tenures& owned) {
  if (Clock::now() < next_call_) return;
  Tenures fresh;
  Tenures changed;
  for (const auto& [shard, tenure] : owned) {
    const Stored& stored = stored_[shard];
    if (stored.began_ms != tenure.began_ms) fresh.emplace(shard, tenure);
    if (stored.last_write != tenure.last_write || Clock::now() >= stored.due) {
      changed.emplace(shard, tenure);
    }
  }
  if (!fresh.empty()) return fetch(fresh);
  if (!changed.empty()) commit(changed);
}

void StoredEnds::fetch(const Tenures& tenures) {
  protocol::OffsetFetchRequest request{.group_id = group_};
  auto& topic = request.topics->emplace_back();
  topic.name = topic_.name();
  for (const auto& [shard, tenure] : tenures) topic.partition_indexes.push_back(shard);
  call<protocol::OffsetFetchResponse>(id_call(request, 7), [this, tenures](const auto& partition) {
    const auto found = tenures.find(partition.partition_index);
    if (found == tenures.end()) return;
    compare(found->first, found->second, partition.metadata.value_or(""));
    stored_[found->first] = {found->second.began_ms};
  });
}

void StoredEnds::compare(std::int32_t shard, const Tenure& tenure, std::string_view stored) const {
  std::istringstream fields{std::string(stored)};
  std::string id;
  Tenure other;
  fields >> id >> other.began_ms >> other.last_write;
  // A successor's writes lie after the claim too.
  const bool is_earlier =
      fields && id == topic_.id().to_string() && other.began_ms < tenure.began_ms;
  if (!is_earlier || other.last_write < tenure.claim || tenure.used_copy) return;
  lost_ends_.add(1);
  host_.error("shard ", shard, " serves an older state: Kafka has lost the offsets ", tenure.claim,
              " to ", other.last_write, " of its partition in the topic ", topic_.name(),
              "; check its groups, or restore a backup with `muster state import FILE --replace`");
}

void StoredEnds::commit(const Tenures& tenures) {
  const auto texts = std::make_shared<std::list<std::string>>();
  protocol::OffsetCommitRequest request{.group_id = group_};
  auto& topic = request.topics.emplace_back();
  topic.name = topic_.name();
  for (const auto& [shard, tenure] : tenures) {
    texts->push_back(
        sdk::text(topic_.id().to_string(), ' ', tenure.began_ms, ' ', tenure.last_write));
    topic.partitions.push_back({.partition_index = shard,
                                .committed_offset = id_group_offset,
                                .committed_metadata = texts->back()});
  }
  call<protocol::OffsetCommitResponse>(
      id_call(request, 8), [this, tenures, texts](const auto& partition) {
        const auto found = tenures.find(partition.partition_index);
        if (found == tenures.end()) return;
        stored_[found->first] = {found->second.began_ms, found->second.last_write,
                                 Clock::now() + id_commit_interval};
      });
}

}  // namespace muster::kafka_store
