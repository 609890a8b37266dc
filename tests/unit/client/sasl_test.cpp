// SASL messages, SCRAM's arithmetic, and the small parsers of settings.
#include "support/scratch_folder.hpp"

#include <client/settings.hpp>
#include <client/socket.hpp>

#include <gmock/gmock.h>

namespace muster::client::sasl_test {

using std::string_literals::operator""s;
using ::testing::HasSubstr;

// The exchange in section 3 of RFC 7677.
const std::string client_nonce = "rOprNGfwEbeRWgbNEkqO";
const std::string nonce = client_nonce + "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
const std::string client_first = "n,,n=user,r=" + client_nonce;
const std::string server_first = "r=" + nonce + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";
const std::string client_final =
    "c=biws,r=" + nonce + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";
const std::string server_final = "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=";
constexpr Mechanism sha_256 = Mechanism::scram_sha_256;

TEST(Scram, TheClientProducesTheMessagesOfRfc7677) {
  SaslLogin login(sha_256, "user", "pencil", client_nonce);
  EXPECT_EQ(login.message(), client_first);
  ASSERT_TRUE(login.receive(server_first));
  EXPECT_EQ(login.message(), client_final);
  EXPECT_FALSE(login.done());
  ASSERT_TRUE(login.receive(server_final));
  EXPECT_TRUE(login.done());
}

TEST(Scram, AServerAcceptsOnlyTheProofOfRfc7677) {
  const auto challenge = parse_server_first(server_first).value();
  const auto last = parse_client_final(client_final).value();
  EXPECT_EQ(challenge.text(), server_first);
  EXPECT_EQ(last.channel_binding, "n,,");
  const auto keys = scram_keys(sha_256, salted_password(sha_256, "pencil", challenge.salt, 4096));
  const std::string text =
      auth_message(parse_client_first(client_first)->bare, server_first, last.without_proof);
  EXPECT_TRUE(proof_is_valid(sha_256, keys.stored_key, text, last.proof));
  EXPECT_FALSE(proof_is_valid(sha_256, keys.stored_key, text + "x", last.proof));
  EXPECT_FALSE(proof_is_valid(sha_256, keys.stored_key, text, last.proof.substr(1)));
  EXPECT_EQ((ScramServerFinal{"", server_signature(sha_256, keys.server_key, text)}.text()),
            server_final);
}

TEST(Scram, TheClientRefusesAServerThatDoesNotKnowThePassword) {
  SaslLogin login(sha_256, "user", "crayon", client_nonce);
  ASSERT_TRUE(login.receive(server_first));
  EXPECT_THAT(login.receive(server_final).error().what, HasSubstr("did not prove"));
  EXPECT_FALSE(login.receive(""));
  EXPECT_FALSE(login.done());
}

TEST(Scram, TheClientRefusesAForeignNonceAndIterationsOutOfRange) {
  for (const std::string& challenge :
       {"r=other,s=AAAA,i=4096"s, "r=" + client_nonce + ",s=AAAA,i=4096",
        "r=" + nonce + ",s=AAAA,i=4095", "r=" + nonce + ",s=AAAA,i=100001",
        "r=" + nonce + ",s=AAAA,i=99999999999"}) {
    EXPECT_FALSE(SaslLogin(sha_256, "user", "pencil", client_nonce).receive(challenge))
        << challenge;
  }
}

TEST(Scram, NamesAreEscapedAndExtensionsAreKept) {
  EXPECT_EQ(SaslLogin(sha_256, "a,b=2C", "p", "x").message(), "n,,n=a=2Cb=3D2C,r=x");
  const auto first = parse_client_first("n,a=z=3D,n=a=2Cb=3D2C,r=x,tokenauth=TRUE").value();
  EXPECT_EQ(first.authzid, "z=");
  EXPECT_EQ(first.user, "a,b=2C");
  EXPECT_EQ(first.gs2_header, "n,a=z=3D,");
  EXPECT_TRUE(first.uses_token());
  EXPECT_FALSE(parse_client_first("n,,n=a,r=x,tokenauth=false")->uses_token());
}

TEST(Scram, MalformedClientMessagesAreRefused) {
  for (const std::string& message :
       {""s, "n,,n=a"s, "p=tls-unique,,n=a,r=x"s, "n,,n=,r=x"s, "n,,n=a=2,r=x"s, "n,,n=a\0,r=x"s,
        "n,,m=1,n=a,r=x"s, "n,,n=a,r=x y"s, "n,,n=a,r=x,"s,
        "n,,n=a,r=x,tokenauth=false,tokenauth=true"s}) {
    EXPECT_FALSE(parse_client_first(message)) << message;
  }
  for (const char* message :
       {"c=biws,r=x", "c=biws,r=x,p=AAA", "c=biws,r=x,p=A=AA", "r=x,c=biws,p=AAAA"}) {
    EXPECT_FALSE(parse_client_final(message)) << message;
  }
}

TEST(Plain, AMessageHasExactlyThreeFields) {
  const auto message = parse_plain(SaslLogin(Mechanism::plain, "alice", "pw").message()).value();
  EXPECT_EQ(message.authzid + "/" + message.user + "/" + message.password, "/alice/pw");
  for (const std::string& bad : {""s, "a\0b"s, "\0\0p"s, "\0u\0"s, "\0u\0p\0x"s}) {
    EXPECT_FALSE(parse_plain(bad));
  }
}

TEST(Secret, IsTheOnlyLineOfItsFile) {
  const muster::testing::ScratchFolder folder;
  const auto read = [&](const std::string& text) {
    const auto secret = read_secret(folder.write("secret", text));
    return secret ? *secret : secret.error().what;
  };
  for (const char* text : {" p w ", " p w \n", " p w \r\n", "\xEF\xBB\xBF p w \n\n"}) {
    EXPECT_EQ(read(text), " p w ");
  }
  EXPECT_THAT(read("p\xE4ss"), HasSubstr("secret': line 1 is not UTF-8 text"));
  EXPECT_THAT(read("\n"), HasSubstr("secret' is empty"));
  EXPECT_THAT(read("a\nb\n"), HasSubstr("has more than one line"));
  EXPECT_THAT(read_secret(folder.path() / "none").error().what, HasSubstr("none': No such file"));
}

TEST(Addresses, AreParsedAsKafkaWritesThem) {
  EXPECT_EQ(parse_address("a:1").value(), (Address{"a", 1}));
  EXPECT_EQ(parse_address(" SSL://b.c:65535").value(), (Address{"b.c", 65535}));
  EXPECT_EQ(parse_address("[::1]:3").value(), (Address{"::1", 3}));
  for (const char* bad :
       {"", ",", "a", "a:", ":1", "a:0", "a:65536", "a:1x", "::1:3", "[::1]", "a:1 b:2"}) {
    EXPECT_FALSE(parse_address(bad)) << bad;
  }
}

}  // namespace muster::client::sasl_test
