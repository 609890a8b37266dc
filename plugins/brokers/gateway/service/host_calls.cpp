#include "service/host_calls.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/txn_offset_commit_request.hpp>
#include <muster/protocol/messages/txn_offset_commit_response.hpp>

#include "service/api_codecs.hpp"
#include "service/leader_calls.hpp"

namespace muster::gateway {
namespace {

// Below the 30 s that the host waits for a call, so that no request is sent after it has given up.
constexpr std::chrono::milliseconds host_call_timeout{15'000};
constexpr std::chrono::milliseconds host_join_timeout{28'000};
// The command line starts with ApiVersions, and many of its commands need no upstream.
constexpr std::chrono::milliseconds host_versions_timeout{1'000};

bool changes_topics(std::int16_t api_key) {
  return api_key == protocol::api::create_topics || api_key == protocol::api::delete_topics ||
         api_key == protocol::api::create_partitions;
}

// The right that an API needs on its group. READ implies DESCRIBE.
sdk::Operation group_operation(std::int16_t api_key) {
  const bool deletes = api_key == protocol::api::delete_groups ||
                       api_key == protocol::api::offset_delete ||
                       api_key == protocol::api::delete_share_group_offsets;
  return deletes ? sdk::Operation::remove : sdk::Operation::read;
}

sdk::Operation topic_operation(std::int16_t api_key) {
  if (api_key == protocol::api::describe_configs) return sdk::Operation::describe_configs;
  return api_key == protocol::api::create_topics ? sdk::Operation::create : sdk::Operation::read;
}

// A streams group shows these messages to its members, whose own right has been checked.
void name_service_principal(client::CallResponse& created) {
  auto response = protocol::decode<protocol::CreateTopicsResponse>(created.body(), created.version);
  if (!response) return;
  for (auto& topic : response->topics) {
    if (topic.error_code != code(protocol::Error::topic_authorization_failed)) continue;
    topic.error_message = "Muster's service principal lacks CREATE on the topic.";
  }
  created.frame = encode_message(*response, created.version);
  created.body_offset = 0;
}

// One request on its way to the upstream and back.
class HostCall : public std::enable_shared_from_this<HostCall> {
 public:
  HostCall(ServiceClient& upstream, Relay& relay, const sdk::Request& request, sdk::Answer answer)
      : upstream_(upstream),
        relay_(relay),
        api_key_(request.api_key()),
        version_(request.version()),
        codec_(find_codec(api_key_)),
        body_(request.body().begin(), request.body().end()),
        client_id_(upstream_client_id(request)),
        answer_(std::move(answer)) {
    if (request.connection() != 0) listener_.emplace(request.listener());
  }

  void start(std::int32_t node) {
    if (node != MUSTER_NO_NODE) return to_node(node);
    if (codec_ != nullptr && codec_->group != nullptr) return to_coordinator();
    if (api_key_ == protocol::api::list_groups) return to_every_broker();
    to_node(client::any_node);
  }

 private:
  client::ClusterCall upstream_call() {
    const bool lowers =
        codec_ != nullptr && codec_->oldest <= version_ && version_ <= codec_->newest;
    client::ClusterCall call{
        .api_key = api_key_,
        .min_version = lowers ? codec_->oldest : version_,
        .max_version = version_,
        .write =
            [self = shared_from_this()](std::int16_t version, protocol::Buffer& out) {
              // The broker rejects a malformed request, so that is passed on as it is.
              const protocol::Buffer& body = self->body_;
              if (version == self->version_ ||
                  !self->codec_->request(body, self->version_, version, out)) {
                out.insert(out.end(), body.begin(), body.end());
              }
            },
        .timeout = host_call_timeout,
        .client_id = client_id_};
    // A broker holds back the SyncGroup of a follower only, and Muster's member leads its group.
    if (api_key_ == protocol::api::join_group) {
      call.pool = client::Pool::joins;
      call.timeout = host_join_timeout;
    }
    if (api_key_ == protocol::api::fetch) call.pool = client::Pool::polls;
    if (api_key_ == protocol::api::api_versions) call.timeout = host_versions_timeout;
    // With ZooKeeper only the controller changes topics. With KRaft any broker will do.
    if (changes_topics(api_key_)) call.preferred_node = upstream_.routes().topology()->controller;
    return call;
  }

  void to_node(std::int32_t node) {
    upstream_.call(node, upstream_call(), [self = shared_from_this()](client::CallResult&& result) {
      self->finish(std::move(result));
    });
  }

  void to_coordinator() {
    const auto group = codec_->group(body_, version_);
    if (!group) {
      throw sdk::Failure(
          MUSTER_INVALID_ARGUMENT,
          client::api_name(api_key_) + " to the upstream must name exactly one group");
    }
    upstream_.routes().call_coordinator(
        *group, upstream_call(), [self = shared_from_this(), group](client::CallResult&& result) {
          if (!result && result.error().cause == client::Cause::too_old &&
              self->codec_->unsupported != nullptr) {
            return self->answer_.body(self->codec_->unsupported(*group, self->version_));
          }
          self->upstream_.count(result);
          self->group_ = group;
          self->finish(std::move(result));
        });
  }

  void to_every_broker() {
    const auto topology = upstream_.routes().topology();
    const auto results = std::make_shared<std::map<std::int32_t, client::CallResult>>();
    for (const auto& broker : topology->brokers) {
      upstream_.call(broker.first, upstream_call(),
                     [self = shared_from_this(), results, node = broker.first,
                      expected = topology->brokers.size()](client::CallResult&& result) {
                       results->emplace(node, std::move(result));
                       if (results->size() == expected) self->merge_groups(*results);
                     });
    }
  }

  // The list has the groups of the brokers that responded, and an error unless all of them did.
  void merge_groups(const std::map<std::int32_t, client::CallResult>& results) {
    using protocol::ListGroupsResponse;
    const ListGroupsResponse missing{
        .error_code = protocol::code(protocol::Error::coordinator_not_available)};
    ListGroupsResponse merged;
    for (const auto& [node, result] : results) {
      const ListGroupsResponse part =
          client::decode_response<ListGroupsResponse>(result, "a broker").value_or(missing);
      if (merged.error_code == 0) merged.error_code = part.error_code;
      merged.throttle_time_ms = std::max(merged.throttle_time_ms, part.throttle_time_ms);
      merged.groups.insert(merged.groups.end(), part.groups.begin(), part.groups.end());
    }
    client::CallResponse response{.version = version_};
    protocol::encode(merged, version_, response.frame);
    finish(std::move(response));
  }

  // A commit without a response has an unknown outcome, which costs its group a new placeholder.
  template <class Request, class Response>
  void refuse_commit(std::chrono::milliseconds throttle) {
    const auto request = protocol::decode<Request>(body_, version_);
    if (!request) return answer_.close();
    Response response{.throttle_time_ms = static_cast<std::int32_t>(throttle.count())};
    for (const auto& topic : request->topics) {
      response.topics.push_back({topic.name, topic.topic_id, {}});
      for (const auto& partition : topic.partitions) {
        response.topics.back().partitions.push_back(
            {partition.partition_index, code(protocol::Error::throttling_quota_exceeded)});
      }
    }
    answer_.owned(encode_message(response, version_));
  }

  void take_error(const ReportedError& reported) {
    using enum protocol::Error;
    const protocol::Error error = reported.error;
    if (group_ && (error == not_coordinator || error == coordinator_not_available)) {
      upstream_.routes().coordinator_moved(*group_);
    }
    // The user of a command sees the denial, and no client is harmed by it.
    if (listener_) return;
    RightsWatch& rights = upstream_.rights();
    if (error == group_authorization_failed && group_) {
      rights.denied({group_operation(api_key_), sdk::Resource::group, *group_});
    } else if (error == group_authorization_failed && api_key_ == protocol::api::describe_configs) {
      rights.denied(
          {sdk::Operation::describe_configs, sdk::Resource::group, std::string(reported.topic)});
    } else if (error == topic_authorization_failed) {
      const std::string topic = reported.topic.empty() ? upstream_.topic_name(reported.topic_id)
                                                       : std::string(reported.topic);
      if (!topic.empty()) rights.denied({topic_operation(api_key_), sdk::Resource::topic, topic});
    } else if (error == transactional_id_authorization_failed) {
      const auto commit = protocol::decode<protocol::TxnOffsetCommitRequest>(body_, version_);
      if (!commit) return;
      rights.denied({sdk::Operation::write, sdk::Resource::transactional_id,
                     std::string(commit->transactional_id)});
    }
  }

  void finish(client::CallResult&& result) {
    if (!result && result.error().is_throttled()) {
      if (api_key_ == protocol::api::offset_commit) {
        return refuse_commit<protocol::OffsetCommitRequest, protocol::OffsetCommitResponse>(
            result.error().throttle);
      }
      if (api_key_ == protocol::api::txn_offset_commit) {
        return refuse_commit<protocol::TxnOffsetCommitRequest, protocol::TxnOffsetCommitResponse>(
            result.error().throttle);
      }
    }
    if (!result && api_key_ == protocol::api::api_versions) {
      return answer_.body(own_api_versions(version_));
    }
    if (changes_topics(api_key_)) upstream_.topics_changed();
    if (!result) return answer_.close();
    if (codec_ != nullptr && codec_->errors != nullptr) {
      for (const auto& error : codec_->errors(result->body(), result->version)) take_error(error);
    }
    if (api_key_ == protocol::api::create_topics) name_service_principal(*result);
    if (codec_ != nullptr && result->version != version_) {
      client::CallResponse recoded{.version = version_};
      if (!codec_->response(result->body(), result->version, version_, recoded.frame)) {
        return answer_.close();
      }
      *result = std::move(recoded);
    }
    if (!listener_) return pass_on(std::move(*result), answer_);
    relay_.respond({*listener_, api_key_, version_, result->body()}, std::move(answer_));
  }

  ServiceClient& upstream_;
  Relay& relay_;
  const std::int16_t api_key_;
  const std::int16_t version_;
  const ApiCodec* const codec_;
  const protocol::Buffer body_;
  const std::string client_id_;
  std::optional<std::string> group_;     // set once its coordinator has been called
  std::optional<std::string> listener_;  // set for the local socket, whose users get our addresses
  sdk::Answer answer_;
};

}  // namespace

void serve_host(ServiceClient& upstream, Relay& relay, const sdk::Request& request,
                sdk::Answer answer) {
  const std::int16_t api_key = request.api_key();
  // A login would change the principal of a pooled connection.
  if (is_sasl_api(api_key)) return answer.close();
  if (goes_to_leaders(api_key) && request.node() == MUSTER_NO_NODE) {
    return call_leaders(upstream, request, std::move(answer));
  }
  std::make_shared<HostCall>(upstream, relay, request, std::move(answer))->start(request.node());
}

}  // namespace muster::gateway
