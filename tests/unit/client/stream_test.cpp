// TLS contexts and streams, with both ends of a socket pair on one thread.
#include "support/paths.hpp"
#include "support/scratch_folder.hpp"

#include <base/text_file.hpp>
#include <client/issuer.hpp>
#include <client/settings.hpp>
#include <client/stream.hpp>

#include <gmock/gmock.h>

#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>

#include <random>

namespace muster::client::stream_test {

using ::testing::HasSubstr;
using Bytes = std::vector<std::uint8_t>;

TlsSource file(const std::string& name, const std::string& password = {}) {
  TlsSource source(muster::testing::build_path("tests/unit/client/certificates/" + name));
  source.password = password;
  return source;
}

TlsFiles server_files(const std::string& name = "server", ClientAuth auth = ClientAuth::none) {
  return {file("ca.pem"), file(name + ".pem"), file(name + ".key"), auth};
}

struct Pair {
  Pair() {
    std::array<int, 2> ends{};
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data()), 0);
    const int small = 4096;
    ::setsockopt(ends[0], SOL_SOCKET, SO_SNDBUF, &small, sizeof small);
    client = Stream(Descriptor(ends[0]));
    server = Stream(Descriptor(ends[1]));
  }

  // Runs the handshake. `connected` tells whether both sides finished it.
  Pair(const TlsContext& of_server, const TlsFiles& of_client, const std::string& host) : Pair() {
    EXPECT_TRUE(client.start_tls(TlsContext::load(TlsRole::client, of_client).value(), host));
    EXPECT_TRUE(server.start_tls(of_server));
    for (int round = 0; round < 10; ++round) {
      const bool first = client.handshake().status == IoStatus::ok;
      connected = server.handshake().status == IoStatus::ok && first;
    }
  }

  Pair(const TlsFiles& of_server, const TlsFiles& of_client, const std::string& host = "localhost")
      : Pair(TlsContext::load(TlsRole::server, of_server).value(), of_client, host) {}

  Stream client;
  Stream server;
  bool connected = false;
};

Pair plain_or_tls(bool tls) { return tls ? Pair(server_files(), {file("ca.pem")}) : Pair(); }

TEST(Tls, AnIssuedCertificateHasTheOriginalsNamesAndLastsFiveMinutes) {
  const auto issuer = CertificateIssuer::load(file("other-ca.pem"), file("other-ca.key")).value();
  const TlsContext context = TlsContext::load(TlsRole::client, server_files()).value();
  const TlsContext issued = issuer.issue(context, own_certificate(context)).value();
  const std::shared_ptr<SSL> session(SSL_new(issued.native_handle()), SSL_free);
  ASSERT_TRUE(issued.identity()(session.get()));
  X509* const copy = SSL_get_certificate(session.get());
  const X509* const original = SSL_CTX_get0_certificate(context.native_handle());
  EXPECT_EQ(X509_subject_name_cmp(copy, original), 0);
  EXPECT_NE(X509_issuer_name_cmp(copy, original), 0);
  EXPECT_EQ(X509_check_ip_asc(copy, "127.0.0.1", 0), 1);
  EXPECT_EQ(X509_check_ca(copy), 0);
  EXPECT_EQ(X509_check_purpose(copy, X509_PURPOSE_SSL_SERVER, 0), 0);
  std::time_t later = std::time(nullptr) + 301;
  EXPECT_EQ(X509_cmp_time(X509_get0_notAfter(copy), &later), -1);
  EXPECT_FALSE(issuer.issue(context, "no certificate"));
}

TEST(Tls, TheServersNameOrAddressIsVerified) {
  for (const char* host : {"localhost", "localhost.", "127.0.0.1"}) {
    EXPECT_TRUE(Pair(server_files(), {file("ca.pem")}, host).connected) << host;
    const Pair wrong(server_files("wrong-name"), {file("ca.pem")}, host);
    EXPECT_FALSE(wrong.connected);
    EXPECT_EQ(wrong.client.failure().cause, Cause::certificate);
    EXPECT_THAT(wrong.client.failure().what, HasSubstr("issued for another host"));
  }
  Pair nameless;
  EXPECT_FALSE(nameless.client.start_tls(TlsContext::load(TlsRole::client, {}).value(), ""));
}

TEST(Tls, TheChainIsVerifiedEvenIfTheNameIsNot) {
  const TlsFiles lax{.ca = file("ca.pem"), .verify_host_name = false};
  EXPECT_TRUE(Pair(server_files("wrong-name"), lax).connected);
  const Pair stranger(server_files("stranger"), lax);
  EXPECT_THAT(stranger.client.failure().what, HasSubstr("server's certificate is not trusted"));
  EXPECT_FALSE(Pair(server_files(), TlsFiles{}).connected);
}

TEST(Tls, AClientCertificateGivesTheSubjectInEveryFormat) {
  const TlsFiles server = server_files("server", ClientAuth::required);
  const auto subject = [&](const TlsFiles& files) {
    return Pair(server, files).server.peer_subject();
  };
  EXPECT_EQ(subject({file("ca.pem"), file("alice.pem"), file("alice-locked.key", "locked")}),
            "CN=alice");
  EXPECT_EQ(subject({file("ca.p12", "locked"), file("alice.p12", "locked")}), "CN=alice");
  EXPECT_EQ(subject({file("ca.pem"), file("long-name.pem"), file("alice.key")}),
            "CN=Jürgen,O=Acme\\, Inc.,C=DE");
}

TEST(Tls, AMissingClientCertificateIsRefusedOnlyIfRequired) {
  const Pair optional(server_files("server", ClientAuth::optional), {file("ca.pem")});
  EXPECT_TRUE(optional.connected);
  EXPECT_EQ(optional.server.peer_subject(), std::nullopt);
  EXPECT_FALSE(
      Pair(server_files("server", ClientAuth::optional), server_files("stranger")).connected);

  Pair required(server_files("server", ClientAuth::required), {file("ca.pem")});
  EXPECT_EQ(required.server.failure().what, "the client sent no certificate");
  required.server = {};
  EXPECT_EQ(required.client.write(Bytes(1)).status, IoStatus::error);
  EXPECT_EQ(required.client.failure().what, "the server requires a client certificate");
}

TEST(Tls, AnUnusableFileIsNamedWithTheCause) {
  const muster::testing::ScratchFolder folder;
  const auto why = [](const TlsSource& certificate, const TlsSource& key = {}) {
    const auto context = TlsContext::load(TlsRole::server, {{}, certificate, key});
    return context ? "loaded" : context.error().what;
  };
  EXPECT_EQ(why(file("server-store.pem")), "loaded");
  EXPECT_THAT(why(file("none.pem")), HasSubstr("none.pem': No such file"));
  EXPECT_THAT(why(file("server.key")), HasSubstr("server.key' contains no certificate"));
  EXPECT_THAT(why(file("server.pem")), HasSubstr("server.pem' contains no private key"));
  EXPECT_THAT(why(file("server.pem"), file("bob.key")),
              HasSubstr("bob.key' holds a key that does not match"));
  EXPECT_THAT(why(file("alice.pem"), file("alice-locked.key")),
              HasSubstr("protected by a password"));
  EXPECT_THAT(why(file("alice.p12", "other")),
              HasSubstr("cannot be opened with the given password"));
  EXPECT_THAT(why(folder.write("j", "\xFE\xED\xFE\xED").string()),
              HasSubstr("keytool -importkeystore"));
  const std::string cut = base::read_text_file(file("server.pem").path)->substr(0, 200);
  EXPECT_THAT(why(folder.write("cut", cut).string()), HasSubstr("damaged certificate"));
}

TEST(Tls, AFailedReloadKeepsThePreviousContext) {
  const muster::testing::ScratchFolder folder;
  const auto text = [](const std::string& name) {
    return base::read_binary_file(file(name).path).value();
  };
  const std::string path = folder.write("store", text("wrong-name.pem") + text("wrong-name.key"));
  const auto tls = ReloadableTls::load(TlsRole::server, {.certificate = path}).value();
  const auto connects = [&] {
    return Pair(tls->current(), {file("ca.pem")}, "localhost").connected;
  };
  EXPECT_FALSE(connects());
  folder.write("store", text("server-store.pem"));
  EXPECT_TRUE(tls->reload());
  EXPECT_TRUE(connects());
  folder.write("store", "");
  EXPECT_FALSE(tls->reload());
  EXPECT_TRUE(connects());
}

// Each write offers a fresh copy of the unsent bytes, cut at other places than before.
TEST(Stream, GatheredWritesArriveIntactThroughASmallSocketBuffer) {
  for (const bool tls : {false, true}) {
    Pair pair = plain_or_tls(tls);
    std::mt19937 random(7);
    Bytes sent(400'000);
    for (std::uint8_t& byte : sent) byte = static_cast<std::uint8_t>(random());
    Bytes received;
    std::size_t taken = 0;
    std::size_t offered = 0;
    int blocked = 0;
    while (received.size() < sent.size()) {
      offered = std::min(offered + random() % 30'000, sent.size());
      const Bytes copy(sent.data() + taken, sent.data() + offered);
      std::vector<Stream::Piece> pieces;
      for (Stream::Piece rest = copy; !rest.empty(); rest = rest.subspan(pieces.back().size())) {
        const std::size_t size = random() % (random() % 2 == 0 ? 5 : 25'000);
        pieces.push_back(rest.first(std::min(rest.size(), size)));
      }
      const Io wrote = pair.client.write(pieces);
      ASSERT_THAT(wrote.status, ::testing::AnyOf(IoStatus::ok, IoStatus::want_write));
      blocked += wrote.status == IoStatus::want_write ? 1 : 0;
      taken += wrote.bytes;

      Bytes part(random() % 6000);
      const Io read = pair.server.read(part);
      ASSERT_THAT(read.status, ::testing::AnyOf(IoStatus::ok, IoStatus::want_read));
      received.insert(received.end(), part.data(), part.data() + read.bytes);
    }
    EXPECT_TRUE(received == sent);
    EXPECT_GT(blocked, 0);
  }
}

TEST(Stream, DecryptedBytesThatWereNotReadArePending) {
  Pair pair = plain_or_tls(true);
  ASSERT_EQ(pair.client.write(Bytes(10)).bytes, 10U);
  ASSERT_EQ(pair.client.write(Bytes(10)).bytes, 10U);
  Bytes part(10);
  EXPECT_EQ(pair.server.read(part).bytes, 10U);
  EXPECT_TRUE(pair.server.pending());
  EXPECT_EQ(pair.server.read(part).bytes, 10U);
  EXPECT_FALSE(pair.server.pending());
}

TEST(Stream, WhatAPeerSentBeforeClosingCanBeReadAfterAFailedWrite) {
  for (const bool tls : {false, true}) {
    Pair pair = plain_or_tls(tls);
    ASSERT_EQ(pair.server.write(Bytes(3)).bytes, 3U);
    pair.server = {};
    EXPECT_EQ(pair.client.write(Bytes(1)).status, IoStatus::closed);
    Bytes part(10);
    EXPECT_EQ(pair.client.read(part).bytes, 3U);
    EXPECT_EQ(pair.client.read(part).status, IoStatus::closed);
  }
}

}  // namespace muster::client::stream_test
