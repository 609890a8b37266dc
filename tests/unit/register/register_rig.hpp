// A ProtocolRig for the register protocol that also plays the host's part in offloads and parked
// requests. Tests only; one thread.
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/sdk/shard.hpp>
#include <muster/testing/protocol_rig.hpp>

#include <set>

#include "wire.hpp"

namespace muster::registration {

using protocol::Error;
using Owned = std::vector<TopicPartition>;

inline constexpr Timing one_second{1000, 3, 3};

// What a client knows.
struct Client {
  std::uint64_t connection = 0;
  std::vector<std::string> topics{"t"};
  Timing timing = one_second;
  std::string id{};
  std::int32_t generation = -1;
  Owned owned{};
  std::uint64_t parked = 0;   // the token of its registration, while that has no response
  Error error = Error::none;  // of the last registration
};

// An assignor's input, copied as the host does when the run starts.
struct AssignorRun {
  testing::Offload task;
  bool withdrawn = false;
  std::vector<std::string> topics{}, racks{};
  std::vector<muster_uuid> topic_ids{};
  std::vector<std::uint32_t> topic_first{0}, current_owner{}, partition_racks{};
  std::vector<std::vector<std::uint32_t>> subscribers{};  // by topic
  std::uint32_t members = 0, subscriptions = 0;
};

class Rig : public testing::ProtocolRig {
 public:
  explicit Rig(const muster_plugin& plugin) : ProtocolRig(plugin, "register") {
    metadata.put("__consumer_offsets");
    metadata.put("t", {.partitions = 4});
    metadata.take_changes();
  }

  ApiKeys keys;
  std::optional<AssignorRun> running;
  std::vector<std::uint64_t> closed;

  testing::RequestSpec spec(std::int16_t key, Buffer body, std::uint64_t connection = 99,
                            std::int16_t version = 0) {
    testing::RequestSpec out;
    out.api_key = key;
    out.version = version;
    out.body = std::move(body);
    out.id = ++last_request_;
    out.connection = connection;
    return out;
  }

  // Routes and decides a request. Returns nothing if it was parked.
  std::optional<Buffer> send(testing::RequestSpec request) {
    const testing::Routed routed = route(request);
    if (routed.code != MUSTER_OK) throw std::logic_error("route failed");
    if (routed.parts.empty()) return join(request, {});
    request.key = routed.parts.at(0).key;
    if (const std::string owner = owner_of(request.key); owner != "register") request.owner = owner;
    const testing::Outcome outcome = settle(decide(request));
    if (outcome.response.has_value() == !outcome.parks.empty()) {
      throw std::logic_error("a request must be either answered or parked");
    }
    return outcome.response;
  }

  LookupResponse look_up(std::string_view group = "g") {
    return unpack<LookupResponse>(*send(spec(keys.lookup, pack(0, LookupRequest{"c", group}))))
        .value();
  }

  // The client gives up its partitions, and gets its response now or in a later step.
  void enter(Client& client, std::int16_t version = 1) {
    const RegisterRequest message{"g", "host", client.timing, client.topics};
    const auto request =
        spec(keys.register_consumer, pack(version, message), client.connection, version);
    client.owned.clear();
    client.parked = request.id;
    waiting_[request.id] = &client;
    if (const auto response = send(request)) deliver(request.id, *response);
  }

  Error heartbeat(const Client& client, std::string_view group = "g") {
    const Buffer body = pack(0, HeartbeatRequest{group, client.generation, client.id});
    const Buffer response = send(spec(keys.heartbeat, body, client.connection)).value();
    return static_cast<Error>(unpack<HeartbeatResponse>(response).value().error);
  }

  Error commit(const Client& client, const TopicPartition& at, muster_uuid topic_id = {}) {
    using testing::to_str;
    const muster_topic_partition partition{topic_id, to_str(at.topic), at.partition};
    const muster_commit commit{sizeof commit,     8,          9, to_str("g"), to_str(client.id), {},
                               client.generation, &partition, 1};
    std::int16_t error = -1;
    settle(run("check_commit", [&](const muster_decision* out, const muster_error_sink*) {
      return table()->facet->check_commit(shard_object(), &commit, &error, out);
    }));
    return static_cast<Error>(error);
  }

  Error remove_group() {
    std::int16_t error = -1;
    settle(run("remove", [&](const muster_decision* out, const muster_error_sink*) {
      error = table()->facet->remove(shard_object(), testing::to_str("g"), out);
      return MUSTER_OK;
    }));
    return static_cast<Error>(error);
  }

  sdk::GroupOwner facet() {
    return sdk::GroupOwner({sizeof(muster_group_owner), {}, table()->facet, shard_object(), {}});
  }
  std::string state() { return facet().describe_listed("g").value().state; }

  // Ends the running assignor, which deals each topic's partitions out to its subscribers.
  void finish_run(bool succeeds = true, std::uint32_t shift = 0) {
    const AssignorRun done = std::exchange(running, std::nullopt).value();
    const auto again = std::exchange(again_, std::nullopt);
    std::vector<muster_str> names;
    std::vector<std::uint32_t> owner;
    for (std::size_t topic = 0; topic < done.topics.size(); ++topic) {
      names.push_back(testing::to_str(done.topics[topic]));
      const auto& subscribers = done.subscribers[topic];
      while (owner.size() < done.topic_first[topic + 1]) {
        owner.push_back(subscribers.at((owner.size() + shift) % subscribers.size()));
      }
    }
    muster_partition_assignor_view view{};
    view.struct_size = sizeof view;
    view.topic_count = static_cast<std::uint32_t>(names.size());
    view.topic_names = names.data();
    view.topic_ids = done.topic_ids.data();
    view.topic_first = done.topic_first.data();
    view.member_count = done.members;
    const muster_partition_assignment result{sizeof result, &view, owner.data()};
    const muster_bytes bytes{reinterpret_cast<const std::uint8_t*>(&result), sizeof result};
    settle(succeeds && !done.withdrawn ? on_task(done.task, MUSTER_OK, bytes)
                                       : on_task(done.task, MUSTER_UNAVAILABLE, {}));
    if (again && !running) start(*again);
  }

  void pass(std::int64_t ms) {
    for (const testing::Outcome& outcome : advance(ms)) settle(outcome);
  }

  // Connections, parked requests and offloads do not survive.
  void fail_over() {
    running.reset();
    again_.reset();
    waiting_.clear();
    ++host.shard_epoch;
    reload();
    settle(loaded);
  }

  // Applies what the base class leaves to the host.
  testing::Outcome settle(testing::Outcome outcome) {
    if (outcome.code != MUSTER_OK) throw std::logic_error("a callback failed: " + outcome.error);
    for (const auto& completion : outcome.completions) deliver(completion.token, completion.body);
    closed.insert(closed.end(), outcome.closed.begin(), outcome.closed.end());
    for (const testing::Offload& task : outcome.offloads) {
      if (task.key != "g") continue;
      if (running) {
        again_ = task;
      } else {
        start(task);
      }
    }
    return outcome;
  }

 private:
  void deliver(std::uint64_t token, const Buffer& body) {
    const auto entry = waiting_.extract(token);
    if (!entry || entry.mapped()->parked != token) return;  // its client has reconnected
    Client& client = *entry.mapped();
    const RegisterResponse response = unpack<RegisterResponse>(body).value();
    client.parked = 0;
    client.error = static_cast<Error>(response.error);
    if (client.error != Error::none) return;
    client.id = response.consumer;
    client.generation = response.generation;
    client.owned = response.partitions;
  }

  static void copy_view(void* self, const muster_partition_assignor_view* raw) {
    AssignorRun& out = *static_cast<AssignorRun*>(self);
    const sdk::PartitionView view(raw);
    for (const std::string_view name : view.topic_names()) out.topics.emplace_back(name);
    for (const std::string_view name : view.racks()) out.racks.emplace_back(name);
    out.topic_ids.assign(raw->topic_ids, raw->topic_ids + raw->topic_count);
    out.topic_first.assign(raw->topic_first, raw->topic_first + raw->topic_count + 1);
    out.current_owner.assign(view.current_owner().begin(), view.current_owner().end());
    out.partition_racks.assign(
        raw->partition_racks,
        raw->partition_racks + raw->partition_rack_first[view.partition_count()]);
    out.members = view.member_count();
    out.subscriptions = view.subscription_count();
    out.subscribers.resize(view.topic_count());
    for (std::uint32_t member = 0; member < out.members; ++member) {
      for (const auto topic : view.subscribed_topics(member)) {
        out.subscribers[topic].push_back(member);
      }
    }
  }

  void start(const testing::Offload& task) {
    AssignorRun& started = running.emplace(AssignorRun{task});
    const muster_input_sink sink{sizeof sink, &started, nullptr, &copy_view,
                                 nullptr,     nullptr,  nullptr};
    started.withdrawn = task_input(task, &sink) != MUSTER_OK;
  }

  std::uint64_t last_request_ = 0;
  std::map<std::uint64_t, Client*> waiting_;
  std::optional<testing::Offload> again_;
};

}  // namespace muster::registration
