// What a listener advertises and which settings are warned of. Nothing here opens a socket.
#include "net/addresses.hpp"

#include <gmock/gmock.h>

namespace muster::host::addresses_test {

BoundListener listener(const ListenerConfig& config) {
  const Address bound{resolve_host(config.bind.host).value(), 9092};
  return {config, bound, advertised_address(config, bound, [] { return std::string("machine"); })};
}

std::vector<std::string> warnings(const ListenerConfig& config) {
  return listener_warnings(std::vector{listener(config)});
}

auto one_with(const char* text) { return ::testing::ElementsAre(::testing::HasSubstr(text)); }

TEST(Addresses, AWildcardIsNeverAdvertised) {
  for (const char* any : {"0.0.0.0", "0", "::", "0:0::0", "::ffff:0.0.0.0"}) {
    EXPECT_EQ(listener({"A", {any, 0}, {}}).advertised, (Address{"machine", 9092}));
    EXPECT_EQ(listener({"A", {any, 0}, {any, 7}}).advertised, (Address{"machine", 7}));
    EXPECT_EQ(listener({"A", {"::1", 0}, {any, 7}}).advertised, (Address{"::1", 7}));
    EXPECT_THAT(warnings({"A", {any, 0}, {}}), one_with("advertises machine:9092 because"));
  }
}

TEST(Addresses, UsualSettingsGetNoWarning) {
  EXPECT_THAT(warnings({}), ::testing::IsEmpty());
  EXPECT_THAT(warnings({"A", {"localhost", 0}, {}}), ::testing::IsEmpty());
  EXPECT_THAT(warnings({"A", {"0.0.0.0", 9092}, {"localhost", 29092}}), ::testing::IsEmpty());
}

TEST(Addresses, MisleadingSettingsGetAWarning) {
  for (const char* name : {"SSL", "SASL_PLAINTEXT", "external_tls"}) {
    EXPECT_THAT(warnings({name, {"::1", 0}, {}}), one_with("serves plaintext"));
  }
  EXPECT_THAT(warnings({"A", {"::1", 9092}, {"kafka.test", 9092}}), one_with("only on [::1]:9092"));
  EXPECT_THAT(warnings({"A", {"::1", 0}, {"::1", 7}}), one_with("random port"));
  EXPECT_THAT(listener_warnings(std::vector{listener({}), listener({})}), one_with("and so does"));
}

TEST(Addresses, ANodeGetsThePortOfItsRangeOrOneAboveTheListeners) {
  ListenerConfig config;
  config.node_ports = {{1001, 1010, 9101}};
  EXPECT_EQ(node_port(config, 0), 9093);
  EXPECT_EQ(node_port(config, 1001), 9101);
  EXPECT_EQ(node_port(config, 1010), 9110);
  EXPECT_EQ(node_port(config, 1011), 10104);
  EXPECT_THAT(node_port(config, 8).error(), ::testing::HasSubstr("gives to another node"));
  EXPECT_THAT(node_port(config, INT32_MAX).error(), ::testing::HasSubstr("not a valid port"));
  config.bind.port = 0;
  EXPECT_EQ(node_port(config, 8), 0);
}

TEST(Addresses, AnAdvertisedNodePortMustBeAPort) {
  const BoundListener bootstrap = listener({"A", {"::1", 9092}, {"h", 65534}});
  EXPECT_EQ(advertised_node_address(bootstrap, 9093), (Address{"h", 65535}));
  EXPECT_FALSE(advertised_node_address(bootstrap, 9094));
}

TEST(Addresses, TrustingEveryProxyDrawsAWarning) {
  const auto warnings_for = [](std::string_view range) {
    ListenerConfig config;
    config.bind.host = "192.0.2.1";
    config.proxy_protocol_from = {base::IpRange::parse(range).value()};
    return warnings(config);
  };
  EXPECT_THAT(warnings_for("10.0.0.0/8"), ::testing::IsEmpty());
  EXPECT_THAT(warnings_for("0.0.0.0/0"),
              ::testing::ElementsAre(::testing::HasSubstr("a PROXY header from every address")));
}

}  // namespace muster::host::addresses_test
