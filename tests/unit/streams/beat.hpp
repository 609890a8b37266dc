// A heartbeat as a test writes it, and its answer as a test reads it. Tasks are text, as in
// notation.hpp. Tests only.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <ostream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "topology/topology.hpp"

namespace muster::streams {

// What is written in every line of a test is out of line: inlined, it is most of what compiles.
struct Beat {
  Beat();
  Beat(const Beat&);
  Beat& operator=(const Beat&);
  ~Beat();

  std::string member = "m1";
  std::int32_t epoch = 0;
  std::string group = "g";
  std::optional<std::string> instance;
  std::optional<std::string> rack;
  std::int32_t rebalance_timeout_ms = -1;
  std::optional<Topology> topology;
  std::optional<std::string> owned;  // "A0:1 S0:2"
  std::optional<std::string> process;
  std::optional<std::pair<std::string, std::uint16_t>> endpoint;
  std::optional<std::map<std::string, std::string>> tags;
  std::optional<std::vector<std::pair<std::string, std::int64_t>>> offsets;  // "0:1" -> 100
  std::optional<std::vector<std::pair<std::string, std::int64_t>>> end_offsets;
  bool shutdown = false;
  std::int32_t endpoint_epoch = 0;
  std::int16_t version = 1;
  std::uint64_t connection = 1;
  std::string client_id = "client";
  std::string client_host = "/127.0.0.1";
  std::string owner;  // the foreign owner of the group id

  Beat owns(std::string_view tasks) const;
  Beat on(std::string_view process_id) const;
  Beat with_instance(std::string_view id) const;
  Beat with_timeout(std::int32_t ms) const;
  Beat with_endpoint(std::string_view host, std::uint16_t port) const;
  Beat with_tags(std::map<std::string, std::string> client_tags) const;
  Beat with_version(std::int16_t number) const;
  Beat with_topology(Topology other) const;
  Beat knowing_endpoints(std::int32_t at_epoch) const;
  Beat in(std::string_view id) const;
  Beat shutting_down() const;
};

// The first heartbeat of a member, on a process of its own; all that Kafka wants of it is there.
Beat joins(std::string_view member, const Topology& topology);
// The one that says nothing new.
Beat beats(std::string_view member, std::int32_t epoch);
Beat leaves(std::string_view member);

struct Answer {
  Answer();
  Answer(const Answer&);
  Answer& operator=(const Answer&);
  ~Answer();

  std::int16_t error = 0;
  std::optional<std::string> message;
  std::string member;
  std::int32_t epoch = 0;
  std::optional<std::string> tasks;   // nothing: unchanged
  std::vector<std::string> statuses;  // "5 Assignment delayed ..."
  bool wants_description = false;
  std::int32_t endpoint_epoch = 0;
  std::optional<std::string> endpoints;  // "host:80 a:0,1 / b:0; ..."
  std::int32_t interval_ms = 0;
  std::int32_t task_offset_interval_ms = 0;
  std::int32_t legacy_lag = 0;
  std::int64_t recovery_lag = -1;

  // "2 [A0:0 A0:1] 5": epoch, tasks if there are any, codes of the statuses; or "error 25".
  std::string text() const;
};
std::ostream& operator<<(std::ostream& out, const Answer& answer);

}  // namespace muster::streams
