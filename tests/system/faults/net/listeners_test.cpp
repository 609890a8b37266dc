// Responses name the listener that the request came in on.
#include "traffic.hpp"

#include "support/contents.hpp"
#include "support/paths.hpp"

#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>

#include <fstream>

namespace muster::sockets {
namespace {

std::string broker_config(const Served& host, std::string_view name) {
  Client client(host.port());
  find_loaded_coordinator(client, "g");
  protocol::DescribeConfigsRequest asked;
  auto& resource = asked.resources.emplace_back();
  constexpr std::int8_t broker_resource = 4;
  resource.resource_type = broker_resource;
  resource.resource_name = "7";
  resource.configuration_keys.emplace().push_back(name);
  const auto response = client.ask<protocol::DescribeConfigsResponse>(asked, 4);
  const auto& configs = response.message.results.at(0).configs;
  EXPECT_EQ(configs.size(), 1U);
  return std::string(configs.at(0).value.value());
}

void expect_advertised(std::uint16_t listener, std::string_view host, std::int32_t port) {
  Client client(listener);
  const auto check = [&](const auto& node) {
    EXPECT_EQ(node.host, host);
    EXPECT_EQ(node.port, port);
  };
  protocol::FindCoordinatorRequest single;
  single.key = "g";
  check(client.ask<protocol::FindCoordinatorResponse>(single, 3).message);
  protocol::FindCoordinatorRequest batched;
  batched.coordinator_keys.emplace_back("g");
  check(client.ask<protocol::FindCoordinatorResponse>(batched, 6).message.coordinators.at(0));
  check(client.ask<protocol::MetadataResponse>(protocol::MetadataRequest{}, 12)
            .message.brokers.at(0));
}

TEST(Listeners, EachAdvertisesItsOwnAddress) {
  const ScratchFolder folder;
  std::string text = testing::contents(testing::source_path("config/embedded.toml"));
  const std::string table = "[listener]";
  text.replace(text.find(table), table.size(), "[[listener]]");
  std::ofstream(folder.path() / "two.toml")
      << text << "[[listener]]\nname = 'IN'\nbind = '127.0.0.1:0'\nadvertised = '[::1]:2'\n";
  const Served host({"node.id=7", "listener.advertised=outside.test:1"},
                    folder.path() / "two.toml");
  EXPECT_EQ(broker_config(host, "advertised.listeners"), "PLAINTEXT://outside.test:1,IN://[::1]:2");
  const std::string bound = broker_config(host, "listeners");
  const auto inside = static_cast<std::uint16_t>(std::stoi(bound.substr(bound.rfind(':') + 1)));
  expect_advertised(host.port(), "outside.test", 1);
  expect_advertised(inside, "::1", 2);
}

TEST(Listeners, ANamedHostIsBoundAndDescribed) {
  const Served host({"node.id=7", "listener.bind=LocalHost:0", "admin.bind=LocalHost:0",
                     "listener.name=SASL_SSL"});
  EXPECT_EQ(broker_config(host, "listeners"),
            "SASL_SSL://LocalHost:" + std::to_string(host.port()));
  EXPECT_EQ(broker_config(host, "listener.security.protocol.map"), "SASL_SSL:PLAINTEXT");
  EXPECT_EQ(broker_config(host, "broker.id"), "7");
  EXPECT_EQ(broker_config(host, "log.dirs"), (host.data_dir() / "embedded/log").string());
  EXPECT_THAT(host.get("/healthz"), ::testing::HasSubstr("200 OK"));
  EXPECT_THAT(host.log(), ::testing::HasSubstr("'SASL_SSL' serves plaintext"));
}

}  // namespace
}  // namespace muster::sockets
