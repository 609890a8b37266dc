// What the fixtures of consumer, share and streams groups have in common. The test plays the host:
// it sends heartbeats, and decides when an assignor's run ends and when time passes.
#pragma once

#include <muster/testing/protocol_rig.hpp>

#include <deque>
#include <map>
#include <optional>

namespace muster::testing {

// `Beat` is a heartbeat and `Answer` its response. `Run` is an assignor's run, with its `task`.
template <class Beat, class Answer, class Run>
class GroupFixture : public ProtocolRig {
 public:
  using ProtocolRig::ProtocolRig;
  virtual ~GroupFixture() = default;

  std::deque<Run> runs;                          // in flight, oldest first
  std::map<std::uint64_t, std::int16_t> parked;  // each heartbeat's version, by token
  Outcome last;                                  // of the newest callback

  void set(const std::string& option, const std::string& value, const std::string& group = {}) {
    options.set(option, value, group);
  }
  void deny(std::int32_t operation, std::int32_t resource_type, std::string_view resource) {
    host.denied.push_back({operation, resource_type, std::string(resource)});
  }
  void remove_topic(std::string_view name) {
    metadata.remove(std::string(name));
    take(on_metadata());
  }

  void take(Outcome outcome) {
    last = std::move(outcome);
    if (last.code != MUSTER_OK) throw std::logic_error("a callback failed: " + last.error);
    collect();
  }
  void ask(const RequestSpec& spec) { take(decide(spec)); }
  virtual RequestSpec spec_of(const Beat& beat) = 0;
  // Sends one heartbeat. Returns its response, or nothing if it is parked.
  std::optional<Answer> send(const Beat& beat) {
    const RequestSpec spec = spec_of(beat);
    ask(spec);
    for (const Park& park : last.parks) parked[park.token] = spec.version;
    if (last.response.has_value() == !last.parks.empty()) {
      throw std::logic_error("a heartbeat must be answered or parked");
    }
    if (!last.response) return std::nullopt;
    return parse(*last.response, spec.version);
  }
  // Fails the oldest run.
  std::vector<Answer> fail() { return end_run(MUSTER_INTERNAL, {nullptr, 0}); }
  // Ends the wait of the oldest parked heartbeat.
  Answer expire() {
    take(on_expired(parked.begin()->first));
    return completions().at(0);
  }
  // Fires every timer that is due within this time.
  void pass(std::int64_t ms) {
    last = {};
    for (Outcome& outcome : advance(ms)) take(std::move(outcome));
  }

  // Returns "TYPE/PROTOCOL/STATE" as ListGroups has them, or "none".
  [[nodiscard]] std::string listed(std::string_view group = "g") {
    std::string out;
    const muster_listed_sink sink{
        sizeof sink, &out, [](void* text, muster_str type, muster_str protocol, muster_str is) {
          *static_cast<std::string*>(text) =
              copy_of(type) + "/" + copy_of(protocol) + "/" + copy_of(is);
        }};
    const auto describe = table()->facet->describe_listed;
    return describe(shard_object(), to_str(group), &sink) == MUSTER_OK ? out : "none";
  }
  [[nodiscard]] std::string state(std::string_view group = "g") {
    const std::string all = listed(group);
    return all.substr(all.rfind('/') + 1);
  }

 protected:
  // Queues the work that `last` asks for. As in the host, its records are already replayed.
  virtual void collect() = 0;
  [[nodiscard]] virtual Answer parse(const Buffer& body, std::int16_t version) const = 0;
  // Receives the response to a parked request that `send` did not send.
  virtual void complete_other(const Buffer& /*body*/) { throw std::logic_error("nobody waited"); }

  [[nodiscard]] const Run& oldest_run() const {
    if (runs.empty()) throw std::logic_error("no assignment was asked for");
    return runs.front();
  }
  // Ends and destroys the oldest run. Returns the responses to the heartbeats that waited for it.
  std::vector<Answer> end_run(muster_code code, muster_bytes result) {
    Outcome outcome = on_task(oldest_run().task, code, result);
    runs.pop_front();
    take(std::move(outcome));
    return completions();
  }
  // Calls what DeleteGroups calls on the owner of a group.
  Outcome on_remove(std::string_view group, std::int16_t& error) {
    return run("remove", [&](const muster_decision* out, auto*) {
      error = table()->facet->remove(shard_object(), to_str(group), out);
      return MUSTER_OK;
    });
  }

 private:
  std::vector<Answer> completions() {
    std::vector<Answer> answers;
    for (const Completion& done : last.completions) {
      if (const auto waited = parked.extract(done.token)) {
        answers.push_back(parse(done.body, waited.mapped()));
      } else {
        complete_other(done.body);
      }
    }
    return answers;
  }
};

}  // namespace muster::testing
