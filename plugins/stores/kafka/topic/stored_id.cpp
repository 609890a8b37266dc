#include "topic/stored_id.hpp"

#include <fstream>

#include <base/durable_file.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>

#include "hosts/group_responses.hpp"
#include "log/shard_log.hpp"
#include "topic/error_texts.hpp"
#include "topic/topic_partition.hpp"

namespace muster::kafka_store {
namespace {

// Kafka deletes an offset with its topic, and this one lasts as long as the cluster.
constexpr std::string_view anchor_topic = "__consumer_offsets";

bool is_of_groups(std::string_view topic) { return topic.starts_with("__muster_"); }

}  // namespace

StoredId::StoredId(const sdk::Host& host, StateTopic& topic, client::Routes& routes)
    : host_(host), topic_(topic), routes_(routes), group_(id_group_of(topic)) {}

bool StoredId::read_file() {
  try {
    file_ = std::filesystem::path(host_.data_folder()) / (topic_.name() + ".id");
  } catch (const sdk::Failure&) {
    return false;  // The host says why it has no data directory.
  }
  std::string text;
  std::ifstream(file_) >> text;
  const auto id = protocol::Uuid::from_string(text);
  if (id) {
    topic_.remember(*id);
    return true;
  }
  std::error_code unreadable;
  for (const auto& entry : std::filesystem::directory_iterator(file_.parent_path(), unreadable)) {
    const std::string name = entry.path().stem();
    if (entry.path() == file_) {
      host_.warn("ignoring ", file_.string(), ", which holds no topic id");
    } else if (entry.path().extension() == ".id" && is_of_groups(name) &&
               is_of_groups(topic_.name())) {
      host_.warn("the data directory was used with the topic ", name, ", whose groups are not in ",
                 topic_.name(), "; check cluster.name");
    }
  }
  return false;
}

// Looking for a coordinator would create the anchor topic, which a check must not do.
void StoredId::recall(TopicDone done) {
  if (file_.empty() && read_file()) return done({});
  protocol::MetadataRequest request;
  request.topics->push_back({.name = anchor_topic});
  request.allow_auto_topic_creation = false;
  using Response = protocol::MetadataResponse;
  client::ask<Response>(
      topic_.cluster(), client::any_node, id_call(request, 12),
      [this, done = std::move(done)](const client::Result<Response>& response) mutable {
        if (!response) return done(std::unexpected(response.error()));
        if (response->topics.empty())
          return done(topic_left_out(protocol::MetadataRequest::api_key));
        const std::int16_t code = response->topics.front().error_code;
        if (code == protocol::code(protocol::Error::unknown_topic_or_partition)) return done({});
        code == 0 ? fetch(std::move(done)) : done(verdict(code));
      });
}

void StoredId::fetch(TopicDone done) {
  protocol::OffsetFetchRequest request{.group_id = group_};
  request.topics->push_back({anchor_topic, {0}});
  routes_.call_coordinator(
      group_, id_call(request, 7),
      [this, done = std::move(done)](const client::CallResult& result) mutable {
        const auto response =
            client::decode_response<protocol::OffsetFetchResponse>(result, coordinator_peer);
        if (!response) return done(std::unexpected(response.error()));
        if (response->error_code != 0 || response->topics.empty() ||
            response->topics.front().partitions.empty()) {
          return done(verdict(response->error_code));
        }
        const auto& stored = response->topics.front().partitions.front();
        if (const auto id = protocol::Uuid::from_string(stored.metadata.value_or("")))
          topic_.remember(*id);
        done(verdict(stored.error_code));
      });
}

client::Result<void> StoredId::verdict(std::int16_t error_code) {
  using enum protocol::Error;
  const protocol::Error error{error_code};
  if (error == none) return {};
  if (coordinator_is_elsewhere(error)) routes_.coordinator_moved(group_);
  if (protocol::retriable(error) && error != unknown_topic_or_partition) {
    return client::fail(client::Cause::unreachable,
                        sdk::text("cannot read the topic's id from the group ", group_, ": ",
                                  error_text(error_code)));
  }
  return client::fail(client::Cause::settings,
                      sdk::text("the upstream does not keep the id of the topic ", topic_.name(),
                                " (", error_text(error_code),
                                "), so a host with a new data directory would not notice its "
                                "deletion; that needs READ on the group ",
                                group_, " and on the topic ", anchor_topic));
}

void StoredId::keep(std::uint32_t shards) {
  if (is_busy_ || !topic_.exists()) return;
  if (adopted_ != topic_.id()) {
    return topic_.lost_id().is_zero() ? adopt(topic_.id()) : mark_shards(shards);
  }
  if (std::chrono::steady_clock::now() >= commit_due_) commit();
}

void StoredId::mark_shards(std::uint32_t shards) {
  struct Progress {
    std::uint32_t finished = 0;
    std::uint32_t damaged = 0;
    std::string failure;
  };
  const auto marked = [this, shards, id = topic_.id(), progress = std::make_shared<Progress>()](
                          const std::expected<bool, Loss>& is_damaged) {
    if (!is_damaged) progress->failure = is_damaged.error().message;
    if (is_damaged.value_or(false)) ++progress->damaged;
    if (++progress->finished < shards) return;
    is_busy_ = false;
    if (id != topic_.id()) return;
    if (!progress->failure.empty()) {
      if (std::exchange(complaint_, progress->failure) == progress->failure) return;
      return host_.warn("cannot mark the lost shards in the topic ", topic_.name(), ": ",
                        complaint_);
    }
    host_.log(
        progress->damaged == 0 ? MUSTER_LOG_WARN : MUSTER_LOG_ERROR,
        sdk::text("the topic ", topic_.name(), " has the id ", id.to_string(), " in place of ",
                  topic_.lost_id().to_string(), "; hosts or an import have written ",
                  shards - progress->damaged, " of its ", shards, " shards since"));
    adopt(id);
  };
  is_busy_ = true;
  for (std::uint32_t shard = 0; shard < shards; ++shard) {
    mark_if_unwritten(open_partition(topic_, shard), {}, marked);
  }
}

void StoredId::adopt(const protocol::Uuid& id) {
  adopted_ = id;
  commit_due_ = {};
  commit();
  if (file_.empty()) return;
  if (const auto written = base::replace_file(file_, id.to_string() + "\n"); !written) {
    host_.warn("the data directory does not keep the id of the topic ", topic_.name(), ": ",
               written.error());
  }
}

void StoredId::commit() {
  const auto text = std::make_shared<const std::string>(adopted_.to_string());
  protocol::OffsetCommitRequest request{.group_id = group_};
  request.topics.push_back(
      {.name = anchor_topic,
       .partitions = {{.committed_offset = id_group_offset, .committed_metadata = *text}}});
  is_busy_ = true;
  routes_.call_coordinator(
      group_, id_call(request, 8), [this, text](const client::CallResult& result) {
        is_busy_ = false;
        const auto response =
            client::decode_response<protocol::OffsetCommitResponse>(result, coordinator_peer);
        if (!response || response->topics.empty() || response->topics.front().partitions.empty())
          return;
        const auto stored = verdict(response->topics.front().partitions.front().error_code);
        if (!stored && stored.error().cause != client::Cause::settings) return;
        commit_due_ = std::chrono::steady_clock::now() + id_commit_interval;
        const std::string complaint = stored ? "" : stored.error().what;
        if (std::exchange(complaint_, complaint) != complaint && !stored) host_.warn(complaint);
      });
}

}  // namespace muster::kafka_store
