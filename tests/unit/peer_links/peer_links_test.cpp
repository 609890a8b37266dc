#include "net/peer_links.hpp"

#include "net/server.hpp"
#include "support/paths.hpp"
#include "support/scratch_folder.hpp"

#include <gmock/gmock.h>

#include <condition_variable>
#include <random>

namespace muster::host {
namespace {

using ::testing::HasSubstr;
using namespace std::chrono_literals;

// Records what one end of a link is told.
class Inbox : public LinkHandler {
 public:
  void received(Bytes message) override {
    const std::lock_guard lock(mutex_);
    messages_.emplace_back(message.begin(), message.end());
    changed_.notify_all();
  }
  void ended(const LinkEnd& end) override {
    const std::lock_guard lock(mutex_);
    EXPECT_FALSE(end_.has_value());
    end_ = end;
    changed_.notify_all();
  }

  std::vector<Buffer> await(std::size_t count) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, 60s, [&] { return messages_.size() >= count || end_; });
    return messages_;
  }
  LinkEnd await_end() {
    std::unique_lock lock(mutex_);
    EXPECT_TRUE(changed_.wait_for(lock, 60s, [&] { return end_.has_value(); }));
    return end_.value_or(LinkEnd{});
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<Buffer> messages_;
  std::optional<LinkEnd> end_;
};

const std::filesystem::path& certificates() {
  static const testing::ScratchFolder folder;
  const std::string command =
      testing::source_path("tests/system/security/certificates.sh") + " " + folder.path().string();
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread runs yet
  static const int status = std::system(command.c_str());
  EXPECT_EQ(status, 0);
  return folder.path();
}

// A host's end of its links. It uses TLS if it has the name of a test certificate.
struct Endpoint {
  explicit Endpoint(const std::string& certificate, std::chrono::milliseconds setup_timeout = 30s)
      : folder(certificates()),
        links({pool,
               [this, certificate](client::TlsRole role) -> std::optional<client::TlsContext> {
                 if (certificate.empty()) return std::nullopt;
                 const std::string stem = folder / certificate;
                 const bool serves = role == client::TlsRole::server;
                 return client::TlsContext::load(
                            role, {(folder / "ca.pem").string(), stem + ".pem", stem + ".key",
                                   serves ? client::ClientAuth::required : client::ClientAuth::none,
                                   false})
                     .value();
               },
               [this](const std::shared_ptr<PeerLink>& link) {
                 link->send({42});
                 return accepted;
               },
               [this](std::string_view, std::string_view why) {
                 refusals.ended({false, std::string(why)});
               },
               setup_timeout}) {
    const auto bound =
        server.bind({"127.0.0.1", 0},
                    {.listener = "peer", .adopt = std::bind_front(&PeerLinks::adopt, &links)});
    address = "localhost:" + std::to_string(bound.value().port);
    pool.start();
  }
  ~Endpoint() { pool.stop(); }

  std::filesystem::path folder;
  SystemClock clock;
  IoPool pool{2, 1, clock};
  std::shared_ptr<Inbox> accepted = std::make_shared<Inbox>();
  std::shared_ptr<Inbox> dialled = std::make_shared<Inbox>();
  Inbox refusals;
  PeerLinks links;
  Server server{{.pool = &pool, .clock = &clock}};
  std::string address;
};

class PeerLinksWith : public ::testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(Certificate, PeerLinksWith, ::testing::Values("", "alice"));

TEST_P(PeerLinksWith, CarriesMessagesOfAnySizeInOrder) {
  Endpoint from(GetParam());
  Endpoint to(GetParam());
  to.server.accept();
  const auto link = from.links.dial(to.address, from.dialled);
  std::mt19937 random(1);
  std::vector<Buffer> sent;
  for (int i = 0; i < 2000; ++i) {
    const std::size_t size = 1 + random() % (i % 400 == 0 ? 8'000'000 : 6000);
    link->send(sent.emplace_back(size, static_cast<std::uint8_t>(i)));
  }
  EXPECT_TRUE(to.accepted->await(sent.size()) == sent);
  EXPECT_EQ(from.dialled->await(1), std::vector<Buffer>{{42}});

  link->send({7});
  link->close();
  EXPECT_FALSE(from.dialled->await_end().is_refused);
  EXPECT_EQ(link->unsent_bytes(), 0U);
  EXPECT_THAT(to.accepted->await_end().why, HasSubstr("closed"));
  EXPECT_EQ(to.accepted->await(0).back(), Buffer{7});
}

TEST(PeerLinksTest, TellsARefusedConnectionFromOtherFailures) {
  Endpoint from("");
  const std::string nobody = Endpoint("").address;
  from.links.dial(nobody, from.dialled);
  EXPECT_TRUE(from.dialled->await_end().is_refused);

  const auto inbox = std::make_shared<Inbox>();
  from.links.dial("no port", inbox);
  EXPECT_FALSE(inbox->await_end().is_refused);
}

TEST(PeerLinksTest, GivesUpOnASilentHandshake) {
  Endpoint from("alice", 300ms);
  const Endpoint never_accepts("alice");
  from.links.dial(never_accepts.address, from.dialled);
  const LinkEnd end = from.dialled->await_end();
  EXPECT_THAT(end.why, HasSubstr("timed out"));
  EXPECT_FALSE(end.is_refused);
}

TEST(PeerLinksTest, AcceptsNoMessageWithoutACertificateOfItsCa) {
  for (const char* certificate : {"stranger", ""}) {
    Endpoint from(certificate);
    Endpoint to("alice");
    to.server.accept();
    from.links.dial(to.address, from.dialled)->send(Buffer(100, 1));
    EXPECT_NE(to.refusals.await_end().why, "");
    EXPECT_FALSE(from.dialled->await_end().is_refused);
    EXPECT_TRUE(to.accepted->await(0).empty());
  }
}

TEST(PeerLinksTest, SendsNothingToACertificateOfAnotherCa) {
  Endpoint from("alice");
  Endpoint to("stranger");
  to.server.accept();
  from.links.dial(to.address, from.dialled)->send({1});
  EXPECT_THAT(from.dialled->await_end().why, HasSubstr("certificate"));
  EXPECT_TRUE(to.accepted->await(0).empty());
}

TEST(PeerLinksTest, NamesTlsAtAPlaintextListener) {
  Endpoint from("alice");
  Endpoint to("");
  to.server.accept();
  from.links.dial(to.address, from.dialled);
  EXPECT_THAT(to.accepted->await_end().why, HasSubstr("peer.certificate"));
}

}  // namespace
}  // namespace muster::host
