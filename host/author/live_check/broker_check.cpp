// Asks of a broker what a client's first requests to a group would.
#include "author/live_check/scratch_host.hpp"
#include "runtime/call_reply.hpp"
#include "runtime/kafka_error.hpp"
#include "service/broker_needs.hpp"
#include "service/instances.hpp"

#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>

#include <algorithm>
#include <thread>

namespace muster::host::live_check {
namespace {

void check_metadata(const Running& running) {
  using protocol::MetadataRequest;
  running.await_ready();
  const std::int16_t version =
      std::min(running.parts.dispatcher.apis().find(MetadataRequest::api_key)->claim.max,
               MetadataRequest::max_version);
  const std::string what = "Metadata version " + std::to_string(version);
  during(what, [&] {
    MetadataRequest request;
    request.topics.emplace();
    const Buffer body = running.call(internal_call(request, version));
    const auto response = protocol::decode<protocol::MetadataResponse>(body, version);
    if (!response) fail(what + " got no valid response");
    if (response->brokers.empty()) fail("the response to " + what + " lists no broker");
  });
}

// As a client does, it asks again while the coordinator's topic is being created.
void check_coordinator(const Running& running) {
  running.await_ready();
  const AdminPlane::Parts& parts = running.parts;
  const SpaceContext& groups = parts.dispatcher.spaces().front()->context();
  const auto deadline = std::chrono::steady_clock::now() + running.patience;
  protocol::FindCoordinatorRequest request;
  request.key = "check";
  std::int16_t error = 0;
  while (std::chrono::steady_clock::now() < deadline) {
    during("FindCoordinator, for which the host may send CreateTopics", [&] {
      const Buffer body = running.call(internal_call(request, 1));
      const auto response = protocol::decode<protocol::FindCoordinatorResponse>(body, 1);
      if (!response) fail("FindCoordinator got no valid response");
      error = response->error_code;
    });
    const SnapshotPtr snapshot = groups.metadata->current();
    const bool has_topic = snapshot->by_name(groups.internal_topic) != nullptr;
    if (error == 0 && (has_topic || parts.instances.broker().relays())) return;
    if (const auto ready = parts.check_ready(); !ready) fail(ready.error());
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
  fail(error != 0 ? "FindCoordinator got " + error_name(error)
                  : "it has not reported the topic " + groups.internal_topic + " through watch");
}

}  // namespace

Report check_broker(const Request& request) {
  const ScratchHost scratch(request, ScratchHost::Subject::broker);
  const Row start = scratch.run("start", [&](const Running& running) {
    const AdminPlane::Parts& parts = running.parts;
    scratch.save("gaps", missing_features(parts.instances.broker(), parts.dispatcher.apis()));
    running.await_ready();
  });
  const auto then = [&](const std::string& name, void (*check)(const Running&)) {
    return start.result == "passed" ? scratch.run(name, check) : Row{name, "not_finished"};
  };
  return {{start, then("metadata", check_metadata), then("coordinator", check_coordinator)},
          scratch.saved("gaps")};
}

}  // namespace muster::host::live_check
