// Turns the upstream's topic lists into the host's metadata events.
//
// A topic that is missing from a list may be hidden by an ACL or unknown to that one broker, and a
// deletion destroys share state. So a topic counts as deleted only when its name has a new id, or
// after the upstream has denied its id for the whole deletion delay. Only the service thread uses
// this class.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <client/cluster_routes.hpp>
#include <muster/sdk/broker.hpp>

#include "settings.hpp"
#include "upstream.hpp"

namespace muster::gateway {

class TopicWatch {
 public:
  TopicWatch(const sdk::Host& host, const Settings& settings, Upstream& upstream,
             const sdk::MetadataEvents& events);

  void update(const client::Topology& topology);
  // Reports that the upstream did not respond. The deletion delay then starts again.
  void interrupt();

 private:
  struct Topic {
    protocol::Uuid id;
    bool internal = false;
    std::vector<std::uint32_t> rack_offsets;  // as in muster_topic
    std::vector<std::string_view> racks;      // views of rack_names_
    std::vector<std::uint32_t> leader_racks;  // as in muster_topic
    std::vector<std::int32_t> leaders;
    std::optional<std::int64_t> denied_since_ms;
  };
  struct Change {
    std::string name;
    protocol::Uuid id;
    std::int32_t what = 0;
  };

  [[nodiscard]] std::int64_t now_ms() const { return host_.monotonic_us() / 1000; }
  [[nodiscard]] Topic describe(const client::Topology::Topic& listed) const;
  void ask_about(const std::vector<protocol::Uuid>& missing);
  void take_denials(const std::set<protocol::Uuid>& denied);
  void publish(const std::vector<Change>& changes) const;

  const sdk::Host host_;
  const std::int64_t deletion_delay_ms_;
  Upstream& upstream_;
  const sdk::MetadataEvents events_;
  std::set<std::string, std::less<>> rack_names_;
  std::map<std::int32_t, std::string_view> racks_;  // a broker that is down keeps its entry
  std::map<std::string, Topic, std::less<>> topics_;
  // When each id was replaced or deleted. A broker whose view lags must not bring it back.
  std::map<protocol::Uuid, std::int64_t> retired_ms_;
  bool published_ = false;
  bool asking_ = false;
};

}  // namespace muster::gateway
