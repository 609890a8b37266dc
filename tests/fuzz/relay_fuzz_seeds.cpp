// Writes the seeds of relay_fuzz: responses with addresses in every version, frames, logins, and
// responses to probes.
#include <filesystem>
#include <fstream>

#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/describe_cluster_response.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/describe_quorum_response.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/incremental_alter_configs_response.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/messages/read_share_group_state_summary_response.hpp>
#include <muster/protocol/messages/share_acknowledge_response.hpp>
#include <muster/protocol/messages/share_fetch_response.hpp>

namespace muster::protocol::relay_fuzz_seeds {

using namespace std::string_literals;

template <class Response>
void write_versions(const std::filesystem::path& folder, const Response& response) {
  for (std::int16_t version = Response::min_version; version <= Response::max_version; ++version) {
    Buffer seed{0, Response::api_key, static_cast<std::uint8_t>(version)};
    encode(response, version, seed);
    std::ofstream(folder / (std::to_string(Response::api_key) + "-" + std::to_string(version)))
        << as_text(seed);
  }
}

// One SASL request that the broker accepts.
std::string step(bool handshake, const std::string& text, const std::string& reply = "") {
  return std::string{handshake ? '\0' : '\1', static_cast<char>(text.size())} + text + '\0' +
         static_cast<char>(reply.size()) + reply;
}

// Each seed starts with the operation and the resource type of its question.
void write_probes(const std::filesystem::path& folder) {
  const auto write = [&](std::uint8_t operation, std::uint8_t type, const Buffer& body) {
    std::ofstream(folder / ("probe-" + std::to_string(operation) + "-" + std::to_string(type)))
        << '\3' << operation << type << as_text(body);
  };
  write(3, 3, Buffer(7));
  write(6, 3, Buffer(10));
  write(9, 4, encode_message(ReadShareGroupStateSummaryResponse{{{Uuid{}, {{0, 3}}}}}, 0));
  write(
      8, 2,
      encode_message(FetchResponse{.responses = {{.topic = "name", .partitions = {{0, 3}}}}}, 12));
  write(4, 5, Buffer(7));
  write(8, 3, encode_message(OffsetFetchResponse{.groups = {{"name"}}}, 8));
  write(10, 3, encode_message(DescribeConfigsResponse{0, {{0, {}, 32, "name"}}}, 4));
  write(10, 4, encode_message(DescribeConfigsResponse{0, {{0, {}, 4, ""}}}, 4));
  write(11, 3, encode_message(IncrementalAlterConfigsResponse{0, {{0, {}, 32, "name"}}}, 1));
  write(3, 2,
        encode_message(
            MetadataResponse{.brokers = {{1, "a", 1}},
                             .topics = {{.name = "name", .topic_authorized_operations = 8}}},
            12));
  write(5, 2, encode_message(CreateTopicsResponse{0, {{"name", {}, 37}}}, 7));
  write(8, 4, encode_message(DescribeClusterResponse{.cluster_authorized_operations = 256}, 0));
}

void write_all(const std::filesystem::path& folder) {
  std::filesystem::create_directories(folder);
  write_probes(folder);
  ProduceResponse produce{.node_endpoints = {{1, "a", 1, "r"}, {2, "b", 1, {}}}};
  produce.responses.emplace_back().partition_responses.push_back(
      {.record_errors = {{1, "bad"}}, .current_leader = {2, 4}});
  write_versions(folder, produce);
  FetchResponse fetch{.node_endpoints = {{1, "a", 1, "r"}, {2, "b", 1, {}}}};
  fetch.responses.emplace_back().partitions.push_back({.current_leader = {2, 4},
                                                       .aborted_transactions = {{{1, 2}}},
                                                       .records = as_bytes("records")});
  write_versions(folder, fetch);
  ShareFetchResponse shared{.node_endpoints = {{1, "a", 1, "r"}, {2, "b", 1, {}}}};
  shared.responses.emplace_back().partitions.push_back(
      {.records = as_bytes("records"), .acquired_records = {{1, 2, 3}}});
  write_versions(folder, shared);
  write_versions(folder, ShareAcknowledgeResponse{.node_endpoints = {{2, "b", 1, {}}}});
  write_versions(folder, MetadataResponse{.brokers = {{1, "a", 1, "r"}, {2, "b", 1, {}}},
                                          .topics = {{.name = "t"}}});
  write_versions(folder, DescribeClusterResponse{.brokers = {{1, "a", 1, "r"}, {2, "b", 1, {}}}});
  write_versions(folder, FindCoordinatorResponse{0, 0, {}, 2, "b", 1, {{"g", 2, "b", 1}}});
  write_versions(folder, DescribeQuorumResponse{.nodes = {{1, {{"CONTROLLER", "a", 1}}}}});
  write_versions(folder, DescribeConfigsResponse{0, {{0, {}, 4, "1", {{"listeners", "a:1"}}}}});
  std::ofstream(folder / "19-1") << "\0\23\1\0\0\0\1\0\1t\0\0\377\377"s;
  std::ofstream(folder / "32-0") << "\0\40\0\0\0\0\0\0\0\0\1\0\0\377\377\4\0\0\0\0\0\1"s
                                 << "\0\11listeners\0\3a:1\0\0\0"s;
  std::ofstream(folder / "frames") << "\1\2\0\0\0\0\5abcde\0\0\0\4abcd\0\0\0\6abc"s;
  const std::string plain = step(true, "PLAIN") + step(false, "alice\0alice\0secret"s);
  std::ofstream(folder / "plain") << "\2.." << plain << plain;
  std::ofstream(folder / "scram") << "\2.." << step(true, "SCRAM-SHA-256")
                                  << step(false, "n,a=a=2Cb,n=a=2Cb,r=abc,tokenauth=false")
                                  << step(false, "c=biws,r=abc,p=cHJvb2Y=", "v=c2lnbmVk");
}

}  // namespace muster::protocol::relay_fuzz_seeds

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  muster::protocol::relay_fuzz_seeds::write_all(argv[1]);
  return 0;
}
