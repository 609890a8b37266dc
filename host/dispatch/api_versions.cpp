#include "dispatch/api_versions.hpp"

#include "config/muster_apis.hpp"

#include <muster/protocol/group_apis.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>
#include <muster/protocol/messages/list_config_resources_request.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/txn_offset_commit_request.hpp>

#include <algorithm>
#include <cctype>

namespace muster::host {
namespace {

using protocol::ApiVersionsRequest;
using protocol::ApiVersionsResponse;

// Tells the commands that groups have sides. It is only finalized, so Kafka's tools do not show it.
constexpr std::string_view selection_feature = "muster.selection";

// Kafka's pattern for client software names and versions:
// [a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?
bool is_software_word(std::string_view text) {
  const auto word = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  if (text.empty() || !word(text.front()) || !word(text.back())) return false;
  return std::ranges::all_of(text, [&](char c) { return word(c) || c == '-' || c == '.'; });
}

ApiVersionsResponse::ApiVersion range(const muster_api_claim& claim) {
  return {claim.key, claim.min, claim.max};
}

// The response keeps a view of the feature's name.
void add_feature(ApiVersionsResponse& response, const FeatureLevel& feature, std::int16_t version) {
  // Clients before v4 took a minimum of 0 for a broken range.
  if (version >= 4 || feature.min > 0) {
    response.supported_features.push_back({feature.name, feature.min, feature.max});
  }
  if (feature.level > 0) {
    response.finalized_features.push_back({feature.name, feature.level, feature.level});
  }
}

// Whether a client's request can reach the upstream in the client's version.
bool reaches_upstream(const ApiEntry& api) {
  // The broker must serve every version of this one, or older clusters could not list group
  // configs.
  if (api.claim.key == protocol::ListConfigResourcesRequest::api_key) return false;
  return api.broker != nullptr || api.claim.key == protocol::ListGroupsRequest::api_key ||
         api.claim.key == protocol::TxnOffsetCommitRequest::api_key;
}

// Kafka 3 lists version 0 of the consumer protocol although that is off, and librdkafka needs 1.
bool serves_groups_with(const ApiVersionsResponse::ApiVersion& theirs, const ApiEntry& api) {
  const bool is_preview =
      theirs.max_version == 0 && (theirs.api_key == protocol::api::consumer_group_heartbeat ||
                                  theirs.api_key == protocol::api::consumer_group_describe);
  return protocol::names_groups(theirs.api_key) && !is_preview &&
         theirs.max_version >= api.claim.min;
}

std::vector<ApiVersionsResponse::ApiVersion> common_ranges(const ApiVersionsResponse& upstream,
                                                           const ApiTable& apis,
                                                           bool relays_groups) {
  std::vector<ApiVersionsResponse::ApiVersion> ranges;
  for (const auto& [key, api] : apis.entries()) {
    if (is_muster_api(key)) continue;
    ApiVersionsResponse::ApiVersion common = range(api.claim);
    const auto theirs =
        std::ranges::find(upstream.api_keys, key, &ApiVersionsResponse::ApiVersion::api_key);
    if (theirs != upstream.api_keys.end()) {
      common.min_version = std::clamp(theirs->min_version, api.oldest(), api.claim.min);
    }
    if (reaches_upstream(api) ||
        (relays_groups && theirs != upstream.api_keys.end() && serves_groups_with(*theirs, api))) {
      if (theirs == upstream.api_keys.end()) continue;
      common.min_version = std::max(common.min_version, theirs->min_version);
      common.max_version = std::min(common.max_version, theirs->max_version);
    }
    if (common.min_version <= common.max_version) ranges.push_back(common);
  }
  return ranges;
}

}  // namespace

void ApiVersions::merge(Bytes upstream, std::int16_t version, const ApiTable& apis,
                        const ReplyTo& to, bool relays_groups) const {
  // An error may be in version 0, whatever the request's version was.
  if (protocol::Reader(upstream).read_int16() != 0) return to.body(upstream);
  auto response = protocol::decode<ApiVersionsResponse>(upstream, version);
  if (!response) return to.deliver({AnswerKind::close, {}, {}});
  response->api_keys = common_ranges(*response, apis, relays_groups);
  const std::vector<FeatureLevel> features = features_.all();
  for (const FeatureLevel& feature : features) {
    // These describe the upstream's brokers. Raising the second makes transactions abort.
    if (feature.name == metadata_version || feature.name == "transaction.version") continue;
    const auto same_name = [&](const auto& other) { return other.name == feature.name; };
    std::erase_if(response->supported_features, same_name);
    std::erase_if(response->finalized_features, same_name);
    add_feature(*response, feature, version);
  }
  if (is_selective_) response->finalized_features.push_back({selection_feature, 1, 1});
  Buffer body;
  protocol::encode(*response, version, body);
  to.body(body);
}

Error ApiVersions::check(const muster_request& request, bool& readable) const {
  const auto decoded =
      protocol::decode<ApiVersionsRequest>(from_abi(request.body), request.version);
  readable = decoded.has_value();
  if (!readable) return Error::none;
  if (request.version >= 3 && (!is_software_word(decoded->client_software_name) ||
                               !is_software_word(decoded->client_software_version))) {
    return Error::invalid_request;
  }
  if (request.version < 5) return Error::none;
  const bool names_cluster = decoded->cluster_id.has_value();
  const bool names_node = decoded->node_id >= 0;
  if (names_cluster != names_node) return Error::invalid_request;
  if (!names_cluster) return Error::none;
  const bool same = *decoded->cluster_id == cluster_id_ && decoded->node_id == node_id_;
  return same ? Error::none : Error::rebootstrap_required;
}

void ApiVersions::answer(const muster_request& request, const ApiTable& apis,
                         const ReplyTo& to) const {
  ApiVersionsResponse response;
  Buffer body;
  if (request.version < claim.min || request.version > claim.max) {
    response.error_code = code_of(Error::unsupported_version);
    response.api_keys.push_back(range(claim));
    protocol::encode(response, 0, body);
    to.body(body);
    return;
  }
  bool readable = false;
  const Error error = check(request, readable);
  if (!readable) {
    to.deliver({AnswerKind::close, {}, {}});
    return;
  }
  response.error_code = code_of(error);
  // The names in the answer point into it.
  const std::vector<FeatureLevel> features = features_.all();
  if (error == Error::none) {
    for (const auto& [key, entry] : apis.entries()) {
      if (!is_muster_api(key)) response.api_keys.push_back(range(entry.claim));
    }
    response.finalized_features_epoch = features_.epoch();
    for (const FeatureLevel& feature : features) add_feature(response, feature, request.version);
    if (is_selective_) response.finalized_features.push_back({selection_feature, 1, 1});
  }
  protocol::encode(response, request.version, body);
  to.body(body);
}

}  // namespace muster::host
