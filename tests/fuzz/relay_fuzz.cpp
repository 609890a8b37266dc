// Fuzzes what the relay parses. The first byte chooses the address rewriting, the splitting of
// responses into frames, the observer of SASL exchanges, or the readers of probes' responses.
#include "choices.hpp"
#include "probes/plan.hpp"
#include "relay/addresses.hpp"
#include "relay/apis.hpp"
#include "relay/login.hpp"
#include "relay/responder.hpp"
#include "relay/response_frames.hpp"

#include <cstdlib>

#include <muster/protocol/messages/describe_cluster_response.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/messages/sasl_authenticate_request.hpp>
#include <muster/protocol/messages/sasl_authenticate_response.hpp>
#include <muster/protocol/messages/sasl_handshake_request.hpp>
#include <muster/protocol/messages/sasl_handshake_response.hpp>
#include <muster/protocol/messages/share_acknowledge_response.hpp>
#include <muster/protocol/messages/share_fetch_response.hpp>

namespace muster::gateway::relay_fuzz {

using protocol::Buffer;
using protocol::Bytes;

void require(bool condition) {
  if (!condition) std::abort();
}

// What a client can decode must be rewritten, stay decodable, and name only the gateway.
template <class Response, class Node>
void check_hosts(Bytes given, std::int16_t version, const std::optional<Buffer>& rewritten,
                 std::vector<Node> Response::* nodes) {
  if (protocol::decode<Response>(given, version)) {
    require(rewritten && protocol::decode<Response>(*rewritten, version));
  }
  if (!rewritten) return;
  const auto response = protocol::decode<Response>(*rewritten, version);
  if (!response) return;
  for (const Node& node : (*response).*nodes) require(node.host == "gateway" || node.host.empty());
}

void rewrite(std::int16_t key, std::int16_t version, Bytes body) {
  const protocol::ApiInfo* const api = protocol::find_api(key);
  if (api == nullptr || !can_relay(key) || version < 0 || version > api->max_version) return;
  if (relayed_api(key) == nullptr && version < api->min_version) return;
  if (key == protocol::api::create_topics) {
    for (const auto& topic : created_topics(version, body)) {
      require(protocol::as_text(body).contains(topic.first));
    }
  }
  const auto map = [](std::int32_t node, std::string_view, std::int32_t) {
    return node % 2 == 0 ? std::optional(sdk::Endpoint{"gateway", 1}) : std::nullopt;
  };
  std::optional<Buffer> out;
  if (const auto splice = rewrite_addresses(key, version, body, map)) {
    require(splice->begin <= splice->end && splice->end <= body.size());
    out = splice->applied_to(body);
  }
  const auto check = [&]<class Response, class Node>(std::vector<Node> Response::* nodes) {
    if (key == Response::api_key) check_hosts(body, version, out, nodes);
  };
  check(&protocol::ProduceResponse::node_endpoints);
  check(&protocol::FetchResponse::node_endpoints);
  check(&protocol::ShareFetchResponse::node_endpoints);
  check(&protocol::ShareAcknowledgeResponse::node_endpoints);
  check(&protocol::MetadataResponse::brokers);
  check(&protocol::DescribeClusterResponse::brokers);
  check(&protocol::FindCoordinatorResponse::coordinators);
}

// The frames of `input` when it arrives in reads of at most `cut` bytes.
std::vector<Buffer> frames_of(Bytes input, std::size_t cut) {
  std::vector<Buffer> all;
  ResponseFrames frames;
  while (!input.empty()) {
    ResponseFrames::Scratch scratch;
    const auto space = frames.space(scratch);
    const std::size_t count = std::min({cut, space.size(), input.size()});
    require(count != 0);
    std::ranges::copy(input.first(count), space.begin());
    input = input.subspan(count);
    frames.arrived(count);
    for (;;) {
      const auto frame = frames.next("broker");
      if (!frame) return all;
      if (!*frame) break;
      all.emplace_back((*frame)->bytes.begin(), (*frame)->bytes.end());
    }
  }
  return all;
}

template <class Message>
Buffer body_of(const Message& message) {
  Buffer body;
  protocol::encode(message, 1, body);
  return body;
}

// A session needs an accepted handshake and as many accepted steps as its mechanism has, and its
// user is the one in the first step. After a failure nothing more is relayed.
void observe(testing::Choices choices) {
  Login login;
  std::string first;
  std::string principal;
  int steps_left = 0;
  bool plain = false;
  bool failed = false;
  while (!choices.empty()) {
    const bool is_handshake = choices.below(2) == 0;
    const Buffer text = choices.buffer();
    const std::int16_t error = choices.byte();
    const Buffer reply = choices.buffer();
    const Buffer request = is_handshake
                               ? body_of(protocol::SaslHandshakeRequest{protocol::as_text(text)})
                               : body_of(protocol::SaslAuthenticateRequest{text});
    if (!login.request({is_handshake ? std::int16_t{17} : std::int16_t{36}, 1, request})) {
      failed = true;
      continue;
    }
    require(!failed);
    const auto result = login.response(
        is_handshake ? body_of(protocol::SaslHandshakeResponse{error})
                     : body_of(protocol::SaslAuthenticateResponse{error, {}, reply}));
    failed = !result || result->closes;
    if (is_handshake) {
      plain = protocol::as_text(text) == "PLAIN";
      steps_left = error != 0 ? 0 : plain ? 1 : 2;
      first.clear();
    } else {
      require(steps_left-- > 0);
      if (first.empty()) first = protocol::as_text(text);
    }
    if (!result || !result->session) continue;
    require(!failed && !is_handshake && error == 0 && steps_left == 0);
    require(principal.empty() || principal == result->session->principal);
    principal = result->session->principal;
    std::string name;
    for (const char c : principal.substr(5)) {
      name += plain ? std::string(1, c) : c == ',' ? "=2C" : c == '=' ? "=3D" : std::string(1, c);
    }
    require(plain ? first.substr(first.find('\0') + 1).starts_with(name + '\0')
                  : first.substr(first.find(',', 2)).starts_with(",n=" + name + ",r="));
  }
}

// A response can grant a right on a named resource only if it has the name, and no verdict depends
// on what was read before.
void read_probe(std::uint8_t operation, std::uint8_t type, Bytes response) {
  const probes::Question question{sdk::Operation{operation}, sdk::Resource{type}, "name"};
  probes::Plan plan({question});
  if (plan.probes().empty()) return require(plan.verdicts().at(0) == probes::Verdict::denied);
  plan.read(0, response);
  const bool is_named =
      question.type == sdk::Resource::topic ||
      (question.type == sdk::Resource::group && question.operation >= sdk::Operation::describe);
  require(plan.verdicts().at(0) == probes::Verdict::unknown || !is_named ||
          protocol::as_text(response).contains("name"));
  plan.read(0, {});
  require(plan.verdicts().at(0) == probes::Verdict::unknown);
  probes::Plan hidden({{sdk::Operation::read, sdk::Resource::topic, "name"}});
  const protocol::MetadataResponse refusal{.brokers = {{}}, .topics = {{29, "name"}}};
  hidden.read(0, protocol::encode_message(refusal, 12));
  require(hidden.extend());
  hidden.read(1, response);
  require(hidden.verdicts().at(0) == probes::Verdict::unknown ||
          protocol::as_text(response).contains("name"));
  require(!probes::has_group_configs(response) || protocol::as_text(response).contains("muster"));
  require(!probes::confirms_login(response) ||
          protocol::decode<protocol::MetadataResponse>(response, 12));
}

}  // namespace muster::gateway::relay_fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace fuzz = muster::gateway::relay_fuzz;
  if (size < 3) return 0;
  const fuzz::Bytes rest(data + 3, size - 3);
  switch (data[0] % 4) {
    case 0: fuzz::rewrite(data[1], data[2], rest); break;
    case 1:
      fuzz::require(fuzz::frames_of(rest, data[1] + 1U) == fuzz::frames_of(rest, size));
      break;
    case 3: fuzz::read_probe(data[1], data[2], rest); break;
    default: fuzz::observe(muster::testing::Choices(rest));
  }
  return 0;
}
