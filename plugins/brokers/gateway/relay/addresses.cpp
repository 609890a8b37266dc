#include "relay/addresses.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/describe_cluster_response.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/describe_quorum_response.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/messages/share_acknowledge_response.hpp>
#include <muster/protocol/messages/share_fetch_response.hpp>

namespace muster::gateway {
namespace {

// Rewrites one response. The messages that it encodes hold views of the host names that it keeps.
class AddressRewriter {
 public:
  AddressRewriter(std::int16_t version, protocol::Bytes body, const AddressMap& map)
      : version_(version), body_(body), map_(map), in_(body) {}

  std::optional<Splice> metadata();
  std::optional<Splice> produce();
  std::optional<Splice> fetch();
  std::optional<Splice> share_fetch();
  std::optional<Splice> share_acknowledge();
  std::optional<Splice> find_coordinator();
  std::optional<Splice> describe_cluster();
  std::optional<Splice> describe_quorum();
  std::optional<Splice> describe_configs();
  std::optional<Splice> describe_configs_v0();

 private:
  static constexpr std::size_t uuid_bytes = 16;
  static constexpr std::int8_t broker_endpoints = 1;  // an EndpointType
  static constexpr std::int8_t broker_resource = 4;   // a config ResourceType

  // Returns false if the node has no port.
  template <class Entry>
  bool readdress(std::int32_t node, Entry& entry) {
    if (node < 0) return false;
    const auto [known, is_new] = addresses_.try_emplace(node);
    auto& address = known->second;
    if (is_new) address = map_(node, entry.host, entry.port);
    if (!address) return false;
    entry.host = address->host;
    entry.port = address->port;
    return true;
  }

  template <class Node>
  void readdress_all(std::vector<Node>& listed, std::int32_t Node::* id) {
    std::vector<Node> reachable;
    for (Node& node : listed) {
      if (readdress(node.*id, node)) reachable.push_back(node);
    }
    listed = std::move(reachable);
  }

  // Reads an array of nodes, and returns its encoding with the addresses for clients.
  template <class Node>
  protocol::Buffer nodes(bool compact) {
    const protocol::ArrayLayout layout{compact, version_};
    std::vector<Node> listed;
    protocol::read_array(in_, listed, layout);
    protocol::Buffer out;
    if (!in_.ok()) return out;
    readdress_all(listed, &Node::node_id);
    {
      protocol::Writer writer(out);
      protocol::write_array(writer, listed, layout);
    }
    return out;
  }

  // Replaces the array of nodes that comes next.
  template <class Node>
  std::optional<Splice> next_nodes(bool compact) {
    Splice splice{in_.offset()};
    splice.with = nodes<Node>(compact);
    splice.end = in_.offset();
    if (!in_.ok()) return std::nullopt;
    return splice;
  }

  // Reads the tagged fields at the end of a Produce or Fetch response, where tag 0 is
  // NodeEndpoints.
  template <class Node>
  std::optional<Splice> node_endpoints() {
    const std::size_t begin = in_.offset();
    std::optional<protocol::Buffer> endpoints;
    in_.read_tagged_fields([&](std::uint32_t tag) {
      if (tag == 0) endpoints = nodes<Node>(true);
      return tag == 0;
    });
    if (!in_.ok()) return std::nullopt;
    if (!endpoints) return Splice{};
    Splice splice{begin, body_.size()};
    {
      protocol::Writer writer(splice.with);
      writer.write_uvarint(1);
      writer.write_tag(0, endpoints->size());
      writer.write_raw(*endpoints);
    }
    return splice;
  }

  // Skips a compact array of structs. `fields` skips what precedes an element's tagged fields.
  template <class Fields>
  void skip_structs(Fields fields) {
    for (std::int32_t left = in_.read_nullable_count(true, 1); left > 0 && in_.ok(); --left) {
      fields();
      in_.skip_tagged_fields();
    }
  }

  // Decodes the whole response and encodes it again if `edit` returns true.
  template <class Message, class Edit>
  std::optional<Splice> whole(Edit edit) {
    auto message = protocol::decode<Message>(body_, version_);
    if (!message) return std::nullopt;
    if (!edit(*message)) return Splice{};
    Splice splice{0, body_.size()};
    protocol::encode(*message, version_, splice.with);
    return splice;
  }

  std::int16_t version_;
  protocol::Bytes body_;
  const AddressMap& map_;
  protocol::Reader in_;
  // FindCoordinator can name a node half a million times.
  std::map<std::int32_t, AddressMap::result_type> addresses_;
};

std::optional<Splice> AddressRewriter::metadata() {
  using Message = protocol::MetadataResponse;
  if (version_ >= 3) in_.read_int32();  // ThrottleTimeMs
  return next_nodes<Message::MetadataResponseBroker>(version_ >= Message::first_flexible_version);
}

std::optional<Splice> AddressRewriter::produce() {
  if (version_ < 10) return Splice{};
  skip_structs([this] {
    if (version_ >= 13) {
      in_.read_raw(uuid_bytes);
    } else {
      in_.read_string(true);
    }
    skip_structs([this] {
      in_.read_raw(4 + 2 + 8 + 8 + 8);  // from Index to LogStartOffset
      skip_structs([this] {             // RecordErrors
        in_.read_int32();
        in_.read_nullable_string(true);
      });
      in_.read_nullable_string(true);  // ErrorMessage
    });
  });
  in_.read_int32();  // ThrottleTimeMs
  return node_endpoints<protocol::ProduceResponse::NodeEndpoint>();
}

std::optional<Splice> AddressRewriter::fetch() {
  if (version_ < 16) return Splice{};
  in_.read_raw(4 + 2 + 4);  // from ThrottleTimeMs to SessionId
  skip_structs([this] {
    in_.read_raw(uuid_bytes);
    skip_structs([this] {
      in_.read_raw(4 + 2 + 8 + 8 + 8);                // from PartitionIndex to LogStartOffset
      skip_structs([this] { in_.read_raw(8 + 8); });  // AbortedTransactions
      in_.read_int32();                               // PreferredReadReplica
      in_.read_nullable_bytes(true);                  // Records
    });
  });
  return node_endpoints<protocol::FetchResponse::NodeEndpoint>();
}

std::optional<Splice> AddressRewriter::share_fetch() {
  const auto skip_error = [this] {
    in_.read_int16();
    in_.read_nullable_string(true);
  };
  in_.read_int32();  // ThrottleTimeMs
  skip_error();
  in_.read_int32();  // AcquisitionLockTimeoutMs
  skip_structs([&] {
    in_.read_raw(uuid_bytes);
    skip_structs([&] {
      in_.read_int32();  // PartitionIndex
      skip_error();
      skip_error();         // of the acknowledgements
      in_.read_raw(4 + 4);  // CurrentLeader
      in_.skip_tagged_fields();
      in_.read_nullable_bytes(true);                      // Records
      skip_structs([this] { in_.read_raw(8 + 8 + 2); });  // AcquiredRecords
    });
  });
  return next_nodes<protocol::ShareFetchResponse::NodeEndpoint>(true);
}

std::optional<Splice> AddressRewriter::share_acknowledge() {
  using Message = protocol::ShareAcknowledgeResponse;
  return whole<Message>([this](auto& response) {
    if (response.node_endpoints.empty()) return false;
    readdress_all(response.node_endpoints, &Message::NodeEndpoint::node_id);
    return true;
  });
}

std::optional<Splice> AddressRewriter::find_coordinator() {
  const auto rewrite = [this](auto& found) {
    if (found.error_code == 0 && readdress(found.node_id, found)) return;
    if (found.error_code == 0) {
      found.error_code = std::to_underlying(protocol::Error::coordinator_not_available);
      found.error_message = "The gateway has no port for the coordinator's node.";
    }
    found.node_id = found.port = -1;
    found.host = {};
  };
  return whole<protocol::FindCoordinatorResponse>([&](auto& response) {
    if (version_ < 4) rewrite(response);
    std::ranges::for_each(response.coordinators, rewrite);
    return true;
  });
}

std::optional<Splice> AddressRewriter::describe_cluster() {
  using Message = protocol::DescribeClusterResponse;
  return whole<Message>([this](auto& response) {
    if (response.endpoint_type != broker_endpoints) response.brokers.clear();
    readdress_all(response.brokers, &Message::DescribeClusterBroker::broker_id);
    return true;
  });
}

// The gateway has no port for a controller, so its listeners are left out.
std::optional<Splice> AddressRewriter::describe_quorum() {
  return whole<protocol::DescribeQuorumResponse>([](auto& response) {
    for (auto& node : response.nodes) node.listeners.clear();
    return !response.nodes.empty();
  });
}

bool config_holds_addresses(std::string_view name) {
  return name == "listeners" || name == "advertised.listeners" ||
         name == "controller.quorum.voters" || name == "zookeeper.connect" ||
         name.ends_with("bootstrap.servers");
}

// Marked as sensitive, a hidden value is not taken for an unset one by tools that write it back.
std::optional<Splice> AddressRewriter::describe_configs() {
  if (version_ == 0) return describe_configs_v0();
  return whole<protocol::DescribeConfigsResponse>([](auto& response) {
    bool hidden = false;
    for (auto& resource : response.results) {
      if (resource.resource_type != broker_resource) continue;
      for (auto& config : resource.configs) {
        if (!config_holds_addresses(config.name) || !config.value) continue;
        config.value.reset();
        for (auto& synonym : config.synonyms) synonym.value.reset();
        config.is_sensitive = hidden = true;
      }
    }
    return hidden;
  });
}

// The codec has no schema for this version.
std::optional<Splice> AddressRewriter::describe_configs_v0() {
  constexpr bool compact = false;
  Splice splice;
  {
    protocol::Writer out(splice.with);
    std::size_t copied = 0;
    in_.read_int32();  // ThrottleTimeMs
    for (std::int32_t results = in_.read_count(compact, 1); results > 0 && in_.ok(); --results) {
      in_.read_int16();                   // ErrorCode
      in_.read_nullable_string(compact);  // ErrorMessage
      const bool of_broker = in_.read_int8() == broker_resource;
      in_.read_string(compact);  // ResourceName
      for (std::int32_t configs = in_.read_count(compact, 1); configs > 0 && in_.ok(); --configs) {
        const std::string_view name = in_.read_string(compact);
        const std::size_t value_at = in_.offset();
        const bool has_value = in_.read_nullable_string(compact).has_value();
        const protocol::Bytes flags = in_.read_raw(2);  // ReadOnly and IsDefault
        in_.read_bool();                                // IsSensitive
        if (!in_.ok() || !of_broker || !has_value || !config_holds_addresses(name)) continue;
        out.write_raw(body_.subspan(copied, value_at - copied));
        out.write_nullable_string(std::nullopt, compact);
        out.write_raw(flags);
        out.write_bool(true);
        copied = in_.offset();
      }
    }
    if (!in_.ok()) return std::nullopt;
    if (copied == 0) return Splice{};
    splice.end = copied;
  }
  return splice;
}

}  // namespace

protocol::Buffer Splice::applied_to(protocol::Bytes body) const {
  protocol::Buffer out;
  {
    protocol::Writer writer(out);
    writer.reserve(body.size() - (end - begin) + with.size());
    writer.write_raw(body.first(begin));
    writer.write_raw(with);
    writer.write_raw(body.subspan(end));
  }
  return out;
}

std::optional<Splice> rewrite_addresses(std::int16_t api_key, std::int16_t version,
                                        protocol::Bytes body, const AddressMap& map) {
  AddressRewriter rewriter(version, body, map);
  switch (api_key) {
    case protocol::api::produce: return rewriter.produce();
    case protocol::api::fetch: return rewriter.fetch();
    case protocol::api::share_fetch: return rewriter.share_fetch();
    case protocol::api::share_acknowledge: return rewriter.share_acknowledge();
    case protocol::api::metadata: return rewriter.metadata();
    case protocol::api::find_coordinator: return rewriter.find_coordinator();
    case protocol::api::describe_cluster: return rewriter.describe_cluster();
    case protocol::api::describe_quorum: return rewriter.describe_quorum();
    case protocol::api::describe_configs: return rewriter.describe_configs();
    default: return Splice{};
  }
}

}  // namespace muster::gateway
