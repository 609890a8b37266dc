// One process sends the requests and saves the shard's state after each. A second process, which
// shares no memory with the first, rebuilds each state from its records.
#include "author/live_check/samples.hpp"
#include "author/live_check/scratch_host.hpp"
#include "author/live_check/shard_state.hpp"
#include "runtime/call_reply.hpp"
#include "runtime/shard.hpp"
#include "service/host_observer.hpp"
#include "service/instances.hpp"

#include <base/text_file.hpp>
#include <muster/protocol/messages/delete_groups_request.hpp>
#include <muster/protocol/messages/delete_groups_response.hpp>
#include <muster/protocol/messages/join_group_response.hpp>

#include <algorithm>
#include <set>
#include <thread>

namespace muster::host::live_check {
namespace {

// In this time after a request, its assignor runs and calls usually finish.
constexpr std::int64_t settle_ms = 50;
constexpr std::uint64_t first_connection = std::uint64_t{1} << 40;  // above those of real sockets

// What the first process has found out.
struct Findings {
  bool has_digest;
  bool has_facet;
  bool has_types;
  std::size_t requests;
  std::size_t states;
};

struct Place {
  Space& space;
  std::uint32_t index;
};

Place place_of(const Running& running) {
  for (Space* space : running.parts.dispatcher.spaces()) {
    const ProtocolSet& all = *space->context().protocols;
    for (std::uint32_t i = 0; i < all.size(); ++i) {
      if (all.at(i).name == running.plugin) return {*space, i};
    }
  }
  fail("the host has not bound the protocol");
}

class Exercise {
 public:
  Exercise(const Running& running, const ScratchHost& scratch, Findings& findings)
      : running_(running),
        scratch_(scratch),
        findings_(findings),
        place_(place_of(running)),
        checked_(place_.space.context().protocols->at(place_.index)),
        claims_(checked_.table->apis, checked_.table->api_count) {}

  void run(const std::vector<Sample>& given) {
    findings_.has_digest = offers(checked_.table, &muster_group_protocol_v1::digest);
    findings_.has_facet = offers(checked_.table, &muster_group_protocol_v1::facet);
    findings_.has_types = checked_.table->type_count != 0;
    running_.await_ready();
    running_.create_topic(sample_topic, sample_partitions);
    for (const CoordinatorKind& kind : running_.parts.instances.coordinators().kinds()) {
      running_.create_topic(kind.topic, 1);
    }
    settle("the start", 0);
    for (const Sample& sample : kafka_samples()) {
      if (suits(sample)) send(sample, "built-in request " + std::to_string(findings_.requests + 1));
    }
    for (std::size_t i = 0; i < given.size(); ++i)
      send(given[i], "request " + std::to_string(i + 1));
    for (const auto& [id, type] : std::map(latest_.groups)) {
      if (!type.empty()) delete_group(id);
    }

    std::vector<std::string> untried;
    for (const muster_api_claim& claim : claims_) {
      if (!tried_.contains(claim.key)) untried.push_back(api_name(claim.key));
    }
    scratch_.save("gaps", untried);
  }

 private:
  [[nodiscard]] const ApiEntry* served(const Sample& sample) const {
    const ApiEntry* const api = running_.parts.dispatcher.apis().find(sample.api_key);
    if (api == nullptr || api->protocols == nullptr) return nullptr;
    const std::int16_t version = sample.version.value_or(api->claim.max);
    return api->claim.min <= version && version <= api->claim.max ? api : nullptr;
  }

  [[nodiscard]] bool creates(const ApiEntry& api) const {
    return api.space == &place_.space && api.protocols->creator == place_.index;
  }

  // Whether the protocol would get this request for a new group.
  [[nodiscard]] bool suits(const Sample& sample) const {
    const ApiEntry* const api = served(sample);
    const auto claim = std::ranges::find(claims_, sample.api_key, &muster_api_claim::key);
    return api != nullptr && claim != claims_.end() && (claim->creates != 0 || creates(*api));
  }

  void send(const Sample& sample, std::string what) {
    what += " (" + api_name(sample.api_key) + ")";
    const ApiEntry* const api = served(sample);
    if (api == nullptr) fail("no protocol serves the API and version of " + what);
    muster_request frame{};
    frame.struct_size = sizeof frame;
    frame.api_key = sample.api_key;
    frame.version = sample.version.value_or(api->claim.max);
    const Buffer body = sample.body(frame.version, member_);
    frame.body = to_abi(Bytes(body));
    frame.id = running_.parts.dispatcher.next_request_id();
    frame.connection = first_connection + sample.connection;
    frame.principal = to_abi("User:ANONYMOUS");
    frame.client_id = to_abi("check");
    frame.client_host = to_abi("/127.0.0.1");
    frame.listener = to_abi(running_.parts.config.listeners.front().name);
    frame.node = MUSTER_NO_NODE;
    during(what, [&] {
      auto [to, answer] = future_reply();
      running_.parts.dispatcher.dispatch(frame, std::move(to));
      if (sample.awaits_response) read_response(frame, answer.get(), what);
      BytesCollector refusal;
      if (creates(*api) &&
          checked_.table->refuse(checked_.self, &frame, code_of(Error::not_coordinator),
                                 to_abi("a check"), refusal.sink()) != MUSTER_OK) {
        fail("refuse failed for " + what);
      }
    });
    if (std::ranges::count(claims_, sample.api_key, &muster_api_claim::key) != 0)
      ++findings_.requests;
    tried_.insert(sample.api_key);
    save_state(what);
    settle(what, sample.pause_ms);
  }

  void read_response(const muster_request& frame, const OwnedAnswer& answer,
                     const std::string& what) {
    if (answer.kind == AnswerKind::close) {
      fail(what + " closed the connection, as it does when route rejects the body");
    }
    if (frame.api_key != protocol::JoinGroupResponse::api_key) return;
    const auto joined = protocol::decode<protocol::JoinGroupResponse>(answer.body, frame.version);
    if (!joined) fail(what + " got no valid response");
    member_ = joined->member_id;
  }

  // A group may refuse, for example because it has members.
  void delete_group(const std::string& id) {
    const std::string what = "the deletion of the group '" + id + "'";
    Buffer body;
    during(what,
           [&] { body = running_.call(internal_call(protocol::DeleteGroupsRequest{{id}}, 2)); });
    save_state(what);
    const auto response = protocol::decode<protocol::DeleteGroupsResponse>(body, 2);
    if (!response || response->results.size() != 1) return;
    const std::int16_t error = response->results[0].error_code;
    if (error == code_of(Error::unknown_server_error)) fail("remove failed in " + what);
    if (error == 0 && latest_.groups.contains(id))
      fail(what + " succeeded, but it is still listed");
  }

  void settle(const std::string& what, std::int64_t pause_ms) {
    for (std::int64_t waited_ms = 0; waited_ms <= pause_ms; waited_ms += settle_ms) {
      during("the pause after " + what,
             [] { std::this_thread::sleep_for(std::chrono::milliseconds(settle_ms)); });
    }
    save_state(what);
  }

  void save_state(const std::string& what) {
    during("digest or describe_listed after " + what, [&] {
      auto [to, done] = future_reply();
      place_.space.shard(0).visit([&, signal = std::move(to)](Life* life) {
        if (life == nullptr || life->number != load_.value_or(life->number)) {
          fail("the shard was closed after " + what + "; the log has the cause");
        }
        load_ = life->number;
        latest_ = ShardState::of(*life, place_.index, what);
        signal.body({});
      });
      done.wait();
    });
    const PluginFaults faults = running_.parts.observer.faults_of(running_.plugin);
    if (faults.count != 0) fail("a callback failed at " + what + ": " + faults.last_why);
    scratch_.save(std::to_string(findings_.states), latest_.texts());
    ++findings_.states;
  }

  const Running& running_;
  const ScratchHost& scratch_;
  Findings& findings_;
  Place place_;
  const Protocol& checked_;
  std::span<const muster_api_claim> claims_;
  std::set<std::int16_t> tried_;
  std::string member_;                 // from the latest JoinGroup response
  std::optional<std::uint64_t> load_;  // the shard's first
  ShardState latest_;
};

Row check_replay(const ScratchHost& scratch, const Findings& findings,
                 const std::vector<ShardState>& states) {
  Row row = scratch.run("replay", [&](const Running& running) {
    running.await_ready();
    const Place place = place_of(running);
    for (const ShardState& state : states) {
      during("a restart after " + state.after,
             [&] { state.verify_replay(place.space.context(), place.index); });
    }
  });
  if (row.result != "passed") return row;
  const auto has_records = [](const ShardState& state) {
    return std::ranges::any_of(state.records, &ShardState::Record::is_own);
  };
  if (!findings.has_types) return {row.name, "not_applicable", "it claims no record types"};
  if (std::ranges::none_of(states, has_records)) {
    return {row.name, "not_checked", "no request made it store a record"};
  }
  if (!findings.has_digest) {
    return {row.name, "not_checked", "it has no digest callback, by which states are compared"};
  }
  if (std::ranges::count(states, states.front().digest, &ShardState::digest) ==
      std::ssize(states)) {
    return {row.name, "not_checked", "its durable digest does not change with its records"};
  }
  return row;
}

Row check_listing(const Findings& findings, const std::vector<ShardState>& states) {
  bool has_groups = false;
  for (const ShardState& state : states) {
    for (const auto& [id, type] : state.groups) {
      has_groups = true;
      if (!type.empty()) continue;
      return {"listing", "failed",
              "after " + state.after + ", it owns the group '" + id + "', but " +
                  (findings.has_facet ? "describe_listed fails or gives no type or no state"
                                      : "has no facet to list it with")};
    }
  }
  if (has_groups) return {"listing", "passed"};
  if (!findings.has_facet)
    return {"listing", "not_applicable", "it has no facet and owns no group"};
  return {"listing", "not_checked", "no request made its replay call directory.own"};
}

std::expected<std::vector<Sample>, std::string> given_samples(const Request& request) {
  std::filesystem::path file = request.requests;
  if (file.empty()) {
    file = request.library.parent_path() / "requests.json";
    if (!std::filesystem::exists(file)) return {};
  }
  const auto text = base::read_text_file(file);
  if (!text) return std::unexpected(file.string() + ": cannot be read: " + text.error());
  auto samples = read_samples(*text);
  if (!samples) return std::unexpected(file.string() + ": " + samples.error());
  return samples;
}

}  // namespace

std::expected<Report, std::string> check_protocol(const Request& request) {
  const auto given = given_samples(request);
  if (!given) return std::unexpected(given.error());
  const ScratchHost scratch(request, ScratchHost::Subject::protocol);
  const store_check::Shared<Findings> findings;
  Row requests = scratch.run("requests", [&](const Running& running) {
    Exercise(running, scratch, *findings).run(*given);
  });
  if (requests.result == "passed" && findings->requests == 0) {
    requests = {requests.name, "not_checked",
                "there is no request for its APIs; name a file of them with --requests"};
  }
  if (requests.result != "passed") {
    return Report{{requests, {"replay", "not_finished"}, {"listing", "not_finished"}},
                  scratch.saved("gaps")};
  }
  std::vector<ShardState> states(findings->states);
  for (std::size_t i = 0; i < states.size(); ++i) {
    states[i] = ShardState::from_texts(scratch.saved(std::to_string(i)));
  }
  return Report{
      {requests, check_replay(scratch, *findings, states), check_listing(*findings, states)},
      scratch.saved("gaps")};
}

}  // namespace muster::host::live_check
