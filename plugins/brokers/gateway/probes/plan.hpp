// Finds out what a principal may do on the upstream. A probe is a request that cannot have an
// effect, and whose response shows whether it passed the authorizer. Any broker responds to it, for
// the principal of the connection. Nothing here does I/O.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <client/cluster_call.hpp>
#include <client/framing.hpp>
#include <muster/sdk/broker.hpp>
#include <muster/sdk/host.hpp>

namespace muster::gateway::probes {

struct Question {
  sdk::Operation operation{};
  sdk::Resource type{};
  std::string name{};

  friend auto operator<=>(const Question&, const Question&) = default;
};

// Only the error codes that Kafka gives after its authorizer allow, and only its refusals deny.
using sdk::Verdict;

struct Probe {
  client::Call call{};  // without a correlation id
  protocol::Buffer body{};

  // For sending it as the service principal.
  [[nodiscard]] client::ClusterCall cluster_call() const;
};

// What is known of the upstream.
struct Facts {
  // Without group configs, DESCRIBE on a group stands for DESCRIBE_CONFIGS, and DELETE for
  // ALTER_CONFIGS. Such an upstream has no share coordinator to ask about CLUSTER_ACTION either.
  bool has_group_configs = true;
  // Optional. A large set of topics that exist is probed by listing all topics.
  std::function<bool(std::string_view topic)> has_topic{};
};

// The probes for a batch of questions. Send them in any order, and pass each response to `read`.
class Plan {
 public:
  static constexpr std::size_t names_per_probe_max = 1000;
  static constexpr std::size_t listed_topics_min = 500;

  // A right that no probe can show is denied. CREATE on a topic includes CREATE on the cluster.
  explicit Plan(std::vector<Question> questions, const Facts& facts = {});

  [[nodiscard]] const std::vector<Probe>& probes() const { return probes_; }
  // Takes the body of the response to probes()[probe]. A malformed one decides nothing.
  void read(std::size_t probe, protocol::Bytes response);
  // Call it when all responses have been read. Appends probes for the denials that may be wrong
  // and for the names that a batch has left unknown, and returns whether there are any. Those
  // verdicts become unknown again.
  bool extend();
  // One for each question. It is unknown until the response to its probe has been read.
  [[nodiscard]] const std::vector<Verdict>& verdicts() const { return verdicts_; }

  enum class Kind : std::uint8_t;

 private:
  struct Subject {
    Kind kind;
    std::vector<std::size_t> questions;
    std::size_t names = 0;
  };

  void add_probes(Kind kind, std::vector<std::size_t> asked, std::size_t names_max);

  std::vector<Question> questions_;
  std::vector<Verdict> verdicts_;
  // READ on topics that the principal may not describe. It has that right if only DESCRIBE is
  // denied.
  std::vector<std::size_t> hidden_reads_;
  // What a probe for several names has left unknown. One of the names may have failed them all.
  std::vector<Subject> undecided_;
  std::vector<Probe> probes_;
  std::vector<Subject> subjects_;  // one for each probe
};

// Shows whether the upstream has group configs, as Kafka does from 4.0. It needs no right.
[[nodiscard]] Probe group_configs_probe();
// Returns nothing if the response does not tell.
[[nodiscard]] std::optional<bool> has_group_configs(protocol::Bytes response);

// Shows whether a connection's SASL exchange has ended in a login. It ends one that has not.
[[nodiscard]] Probe login_probe();
[[nodiscard]] bool confirms_login(protocol::Bytes response);

}  // namespace muster::gateway::probes
