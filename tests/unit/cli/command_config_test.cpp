// How the file of --command-config is read.
#include "cli/client/command_config.hpp"

#include <gmock/gmock.h>

namespace muster::host::command_config_test {

using ::testing::HasSubstr;
using ::testing::Not;

client::ClientSettings settings_of(const std::string& text) {
  const auto config = parse_command_config(text, "f");
  EXPECT_TRUE(config) << config.error();
  return config.value_or(CommandConfig{}).settings;
}

std::string error_of(const std::string& text) {
  const auto config = parse_command_config(text, "f");
  return config ? "accepted" : config.error();
}

TEST(CommandConfig, ReadsJavaProperties) {
  const auto settings = settings_of(R"(
group.id=ignored
security.protocol = SASL_SSL
sasl.mechanism: SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \
  username=alice \
  password = "a; b=\\"c\\\\\\101'";
ssl.truststore.type=PKCS12
ssl.truststore.location=trust.p12
ssl.truststore.password=one
ssl.keystore.location=own.p12
ssl.keystore.password=two
ssl.endpoint.identification.algorithm=
)");
  EXPECT_EQ(settings.protocol, client::SecurityProtocol::sasl_ssl);
  EXPECT_EQ(settings.mechanism, client::Mechanism::scram_sha_512);
  EXPECT_EQ(settings.user, "alice");
  EXPECT_EQ(settings.password, "a; b=\"c\\A'");
  EXPECT_EQ(settings.tls.ca.path + " " + settings.tls.ca.password, "trust.p12 one");
  EXPECT_EQ(settings.tls.certificate.path + " " + settings.tls.certificate.password, "own.p12 two");
  EXPECT_FALSE(settings.tls.verify_host_name);
}

TEST(CommandConfig, ReadsTheNamesOfLibrdkafka) {
  const auto settings = settings_of(
      "security.protocol=sasl_ssl \r\nsasl.mechanisms=PLAIN\r\nsasl.username=bob\r\n"
      "sasl.password=p#=\r\nssl.ca.location=ca\r\nssl.certificate.location=c\r\nssl.key.location="
      "k");
  EXPECT_EQ(settings.user + " " + settings.password, "bob p#=");
  EXPECT_EQ(settings.tls, (client::TlsFiles{"ca", "c", "k"}));
}

TEST(CommandConfig, RestoresTheLineBreaksOfInlinePem) {
  const auto settings = settings_of(
      "security.protocol=SSL\nssl.truststore.certificates=-----BEGIN CERTIFICATE----- \\\n"
      "  AAAA \\\n  BBBB \\\n  -----END CERTIFICATE-----");
  EXPECT_EQ(settings.tls.ca.pem,
            "-----BEGIN CERTIFICATE-----\nAAAABBBB\n-----END CERTIFICATE-----\n");
}

TEST(CommandConfig, AMistakeIsNamedWithItsLineButWithoutTheSecret) {
  const std::string sasl = "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n";
  EXPECT_EQ(error_of("\nsecurity_protocol=SSL"),
            "f:2: unknown property 'security_protocol'; did you mean 'security.protocol'?");
  EXPECT_EQ(error_of("sasl.password=hush"),
            "f:1: sasl.password has no effect unless security.protocol is set");
  EXPECT_THAT(error_of("security.protocol=TLS"), HasSubstr("must be PLAINTEXT, SSL"));
  EXPECT_THAT(error_of(sasl + "sasl.mechanism=GSSAPI"), HasSubstr("f:3: sasl.mechanism must be"));
  EXPECT_THAT(error_of(sasl + "sasl.username=u"), HasSubstr("needs a username and a password"));
  EXPECT_THAT(error_of(sasl + "config.providers=file\nsasl.password=${file:a:b}"),
              HasSubstr("f:4: sasl.password uses a config provider"));
  const std::string unclosed = error_of(sasl + "sasl.jaas.config=M required password=\"hush;");
  EXPECT_THAT(unclosed, HasSubstr("f:3: sasl.jaas.config must have the form"));
  EXPECT_THAT(unclosed, Not(HasSubstr("hush")));
}

}  // namespace muster::host::command_config_test
