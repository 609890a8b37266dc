// Descriptions of topologies. [shard]
#include "topology/description.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/streams_group_topology_description_update_response.hpp>

#include <algorithm>
#include <array>

namespace muster::streams {
namespace {

using protocol::Error;
using UpdateResponse = protocol::StreamsGroupTopologyDescriptionUpdateResponse;

constexpr std::int64_t first_pause_ms = 30'000;
constexpr std::int64_t longest_pause_ms = 3'600'000;

// 20 % more or less, so that groups that started together do not ask together.
std::int64_t with_jitter(const sdk::Host& host, std::int64_t pause_ms) {
  std::array<std::uint8_t, 2> random{};
  host.fill_random(random);
  const std::int64_t thousandths = 800 + (random[0] * 256 + random[1]) % 401;
  return pause_ms * thousandths / 1000;
}

bool is_known(const Settings& settings, const GroupMetadata& metadata,
              std::int32_t topology_epoch) {
  return !settings.keeps_descriptions() ||
         metadata.stored_description_topology_epoch == topology_epoch ||
         metadata.failed_description_topology_epoch == topology_epoch;
}

Refusal invalid_update(std::string why) { return {Error::invalid_request, std::move(why)}; }

std::optional<Refusal> check_group(const Group* group, const DescriptionUpdate& message) {
  if (group == nullptr) {
    return Refusal{Error::group_id_not_found,
                   sdk::text("Streams group ", message.group_id, " not found.")};
  }
  if (group->find_member(message.member_id) == nullptr) {
    return Refusal{Error::unknown_member_id,
                   sdk::text("Member ", message.member_id, " is not a member of group ",
                             message.group_id, ".")};
  }
  if (!group->topology || group->topology->epoch != message.topology_epoch) {
    return invalid_update(sdk::text("Topology epoch ", message.topology_epoch,
                                    " is not the current topology epoch of group ",
                                    message.group_id, "."));
  }
  return std::nullopt;
}

}  // namespace

bool lacks_description(const Context& context, const Group& group, std::int16_t version) {
  return version >= 1 && !is_known(context.settings, group.metadata, group.topology->epoch);
}

bool wants_description(const Context& context, const Group& group, std::int16_t version) {
  const std::int32_t epoch = group.topology->epoch;
  if (!lacks_description(context, group, version)) return false;
  const DescriptionAsked& asked = group.notes.description_asked;
  return asked.topology_epoch != epoch || context.monotonic_ms() >= asked.not_before_ms;
}

bool ask_for_description(Draft& draft, const DescriptionQuestion& question) {
  const std::int32_t epoch = question.topology_epoch;
  if (question.version < 1 || epoch < 0 || question.member_topology_epoch < epoch ||
      is_known(draft.context.settings, draft.metadata, epoch)) {
    return false;
  }
  const std::int64_t now_ms = draft.context.monotonic_ms();
  DescriptionAsked& asked = draft.notes.description_asked;
  const bool is_again = asked.topology_epoch == epoch;
  if (is_again && now_ms < asked.not_before_ms) return false;
  asked.topology_epoch = epoch;
  asked.pause_ms = is_again ? std::min(asked.pause_ms * 2, longest_pause_ms) : first_pause_ms;
  asked.not_before_ms = now_ms + with_jitter(draft.context.host, asked.pause_ms);
  return true;
}

std::optional<Refusal> check_description_update(const DescriptionUpdate& message,
                                                const sdk::Request& request, const sdk::Host& host,
                                                const Settings& settings) {
  if (!settings.enabled()) return Refusal{Error::unsupported_version, std::nullopt};
  if (!host.allowed({request.principal(), request.client_host()}, sdk::Operation::read,
                    sdk::Resource::group, message.group_id)) {
    return Refusal{Error::group_authorization_failed, std::nullopt};
  }
  if (!settings.keeps_descriptions()) return Refusal{Error::unsupported_version, std::nullopt};
  if (message.group_id.empty()) return invalid_update("GroupId can't be empty.");
  if (message.member_id.empty()) return invalid_update("MemberId can't be empty.");
  return std::nullopt;
}

protocol::Buffer refuse_description_update(const Refusal& refusal) {
  UpdateResponse response;
  response.error_code = static_cast<std::int16_t>(refusal.error);
  response.error_message = refusal.message;
  return encode_message(response, UpdateResponse::max_version);
}

void update_description(const Context& context, const sdk::Request& request,
                        const DescriptionUpdate& message, sdk::Decision& decision) {
  auto refusal = check_description_update(message, request, context.host, context.settings);
  const Group* group = context.state.find(message.group_id);
  if (!refusal) refusal = check_group(group, message);
  if (refusal) return decision.respond_owned(refuse_description_update(*refusal));
  Draft draft(context, message.group_id, *group);
  draft.metadata.stored_description_topology_epoch = message.topology_epoch;
  draft.metadata.failed_description_topology_epoch = -1;
  draft.records.description(message);
  if (draft.metadata != group->metadata) draft.records.group_metadata(draft.metadata);
  draft.notes.description_asked = {};
  draft.emit(decision);
  decision.respond_owned(encode_message(UpdateResponse{}, UpdateResponse::max_version));
}

}  // namespace muster::streams
