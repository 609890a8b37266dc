// The admin listener, spoken to over a real socket.
#include "admin/http/admin_server.hpp"

#include <gmock/gmock.h>

#include <arpa/inet.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <deque>
#include <thread>

namespace muster::host {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::StartsWith;

// A connection to 127.0.0.1 that reads until the other side closes.
class HttpClient {
 public:
  explicit HttpClient(std::uint16_t port) : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    connected_ =
        ::connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
  }
  ~HttpClient() { ::close(socket_); }
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;

  [[nodiscard]] bool connected() const { return connected_; }
  [[nodiscard]] bool has_input() const {
    pollfd wanted{socket_, POLLIN, 0};
    return ::poll(&wanted, 1, 1) == 1;
  }
  void send(std::string_view text) const {
    EXPECT_EQ(::send(socket_, text.data(), text.size(), MSG_NOSIGNAL),
              static_cast<ssize_t>(text.size()));
  }
  [[nodiscard]] std::string read_to_end() const {
    std::string all;
    char buffer[4096];
    for (ssize_t size = 0; (size = ::recv(socket_, buffer, sizeof buffer, 0)) > 0;) {
      all.append(buffer, static_cast<std::size_t>(size));
    }
    return all;
  }

 private:
  int socket_;
  bool connected_ = false;
};

class AdminServerTest : public ::testing::Test {
 protected:
  AdminServerTest() {
    AdminHandlers handlers{[this] {
                             return ready_ ? AdminHandlers::Probe()
                                           : std::unexpected("3 of 50 shards are loading");
                           },
                           [this] { return scrape(); }};
    AdminRoutes& routes = handlers.routes;
    routes.add({.path = "/api/v1/groups/{key}", .handler = [](const AdminRequest& request) {
                  if (request.id == "throws") throw std::runtime_error("caf\xe9");
                  if (request.id == "a/b %" || request.id.size() == 32767)
                    return AdminResponse{.type = json_content_type, .body = "{}\n"};
                  return error_response(HttpStatus::not_found, "no such group");
                }});
    routes.add({.path = "/slow", .handler = [this](const AdminRequest&) {
                  ++slow_calls_;
                  released_.wait(false);
                  return AdminResponse{.body = "late\n"};
                }});
    routes.add({.path = "/priority", .handler = [](const AdminRequest&) {
                  return AdminResponse{.body = std::to_string(::getpriority(PRIO_PROCESS, 0))};
                }});
    routes.add({.path = "/file", .is_static = true, .handler = [](const AdminRequest&) {
                  return AdminResponse{.body = "contents", .etag = "\"v1\""};
                }});
    auto server = AdminServer::start("127.0.0.1", 0, std::move(handlers));
    EXPECT_TRUE(server);
    if (server) server_ = std::move(*server);
  }
  void TearDown() override { release(); }

  void release() {
    released_ = true;
    released_.notify_all();
  }
  std::string scrape() {
    EXPECT_EQ(++scrapers_, 1);
    ++updates_;
    std::this_thread::yield();
    --scrapers_;
    return "metric 1\n";
  }
  std::deque<HttpClient> send_many(const std::string& path, std::size_t count) const {
    std::deque<HttpClient> clients;
    while (clients.size() < count) clients.emplace_back(server_->port()).send(request(path));
    return clients;
  }
  static std::string request(const std::string& path, const std::string& fields = "") {
    return "GET " + path + " HTTP/1.1\r\nHost: x\r\n" + fields + "Connection: close\r\n\r\n";
  }
  std::string exchange(std::string_view text) const {
    const HttpClient client(server_->port());
    client.send(text);
    return client.read_to_end();
  }
  std::string get(const std::string& path, const std::string& fields = "") const {
    return exchange(request(path, fields));
  }

  std::atomic<bool> ready_{true};
  std::atomic<bool> released_{false};
  std::atomic<int> slow_calls_{0};
  std::atomic<int> scrapers_{0};
  std::atomic<int> updates_{0};
  std::unique_ptr<AdminServer> server_;
};

TEST_F(AdminServerTest, HealthIsOkWhileTheThreadAnswers) {
  EXPECT_THAT(get("/healthz"), StartsWith("HTTP/1.1 200 OK\r\n"));
}

TEST_F(AdminServerTest, NotReadyIs503AndSaysWhy) {
  EXPECT_THAT(get("/readyz"), EndsWith("\r\n\r\nready\n"));
  ready_ = false;
  EXPECT_THAT(get("/readyz"), StartsWith("HTTP/1.1 503 Service Unavailable\r\n"));
  EXPECT_THAT(get("/readyz"), EndsWith("3 of 50 shards are loading\n"));
}

TEST_F(AdminServerTest, MetricsHaveTheirTypeAndAcceptAnyQuery) {
  EXPECT_THAT(get("/metrics"), HasSubstr("Content-Type: text/plain; version=0.0.4"));
  EXPECT_THAT(get("/metrics?x=1"), EndsWith("metric 1\n"));
  EXPECT_THAT(get("/healthz?%&&="), EndsWith("ok\n"));
}

TEST_F(AdminServerTest, AGroupIsAskedForByItsIdWhateverThatIs) {
  EXPECT_THAT(get("/api/v1/groups/a%2Fb%20%"), HasSubstr("Content-Type: application/json"));
  EXPECT_THAT(get("/api/v1/groups/a/b%20%25"), EndsWith("\r\n\r\n{}\n"));
  EXPECT_THAT(get("/api/v1/groups/a"), StartsWith("HTTP/1.1 404 Not Found\r\n"));
}

TEST_F(AdminServerTest, UnknownPathAndMethodAreRefused) {
  EXPECT_THAT(get("/"), StartsWith("HTTP/1.1 404 Not Found\r\n"));
  EXPECT_THAT(exchange("DELETE /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"),
              StartsWith("HTTP/1.1 405 Method Not Allowed\r\n"));
}

TEST_F(AdminServerTest, PipelinedRequestsOfOneConnectionAreAnsweredInOrder) {
  const std::string both = exchange(
      "GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n"
      "GET /metrics HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
  EXPECT_LT(both.find("ok\n"), both.find("metric 1\n"));
  EXPECT_NE(both.find("metric 1\n"), std::string::npos);
}

TEST_F(AdminServerTest, GarbageClosesAndSilenceHoldsUpNobody) {
  const HttpClient silent(server_->port());
  silent.send("GET /heal");
  EXPECT_THAT(exchange("\x01\x02\x03\r\n\r\n"), StartsWith("HTTP/1.1 400 "));
  EXPECT_THAT(exchange("GET / HTTP/1.1\r\nX: " + std::string(20000, 'x')),
              StartsWith("HTTP/1.1 431 "));
  EXPECT_THAT(get("/healthz"), StartsWith("HTTP/1.1 200 OK\r\n"));
}

TEST_F(AdminServerTest, HeadGetsTheHeaderOfGetAndNoBody) {
  for (const std::string path : {"/metrics", "/missing", "/bad target"}) {
    const std::string whole = get(path);
    EXPECT_EQ(exchange("HEAD " + path + " HTTP/1.1\r\nConnection: close\r\n\r\n"),
              whole.substr(0, whole.find("\r\n\r\n") + 4));
  }
}

TEST_F(AdminServerTest, ARequestWithABodyGetsOneResponse) {
  const std::string response = exchange(
      "POST /metrics HTTP/1.1\r\nContent-Length: 2000000\r\n\r\n" + std::string(2'000'000, 'x'));
  EXPECT_THAT(response, HasSubstr("\r\nAllow: GET, HEAD\r\n"));
  EXPECT_EQ(response.rfind("HTTP/1.1"), 0U);
  EXPECT_THAT(exchange("GET /metrics HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"),
              EndsWith("metric 1\n"));
}

TEST_F(AdminServerTest, AnAbsoluteTargetIsRoutedByItsPath) {
  EXPECT_THAT(get("http://localhost/metrics?a=/b"), EndsWith("metric 1\n"));
}

TEST_F(AdminServerTest, AHandlerThatThrowsGives500) {
  EXPECT_THAT(get("/api/v1/groups/throws"),
              ::testing::AllOf(StartsWith("HTTP/1.1 500 "), EndsWith("caf\\xe9\n")));
}

TEST_F(AdminServerTest, SlowRoutesFillTheirQueueAndDelayNoProbeScrapeOrFile) {
  const auto clients = send_many("/slow", AdminServer::most_route_requests + 1);
  while (std::ranges::none_of(clients, &HttpClient::has_input)) std::this_thread::yield();
  for (const char* path : {"/healthz", "/readyz", "/metrics", "/file"}) {
    EXPECT_THAT(get(path), StartsWith("HTTP/1.1 200 "));
  }
  EXPECT_THAT(get("/slow"), StartsWith("HTTP/1.1 503 "));
  // Idle connections replace each other, not those that wait for a handler.
  std::deque<HttpClient> idle;
  while (idle.size() < 40) idle.emplace_back(server_->port());
  EXPECT_THAT(get("/healthz"), StartsWith("HTTP/1.1 200 "));
  release();
  const auto served = [](const HttpClient& client) {
    return client.read_to_end().ends_with("late\n");
  };
  EXPECT_EQ(std::ranges::count_if(clients, served), std::ssize(clients) - 1);
}

TEST_F(AdminServerTest, ItClosesItsPortBeforeItWaitsForAHandler) {
  const auto clients = send_many("/slow", 1);
  while (slow_calls_ == 0) std::this_thread::yield();
  const std::uint16_t port = server_->port();
  const std::jthread stopping([this] { server_.reset(); });
  while (HttpClient(port).connected()) std::this_thread::yield();
  release();
  EXPECT_EQ(clients.front().read_to_end(), "");
}

TEST_F(AdminServerTest, ScrapesRunOneAtATimeAndEachUpdatesTheMetrics) {
  for (const HttpClient& client : send_many("/metrics", 6)) {
    EXPECT_THAT(client.read_to_end(), EndsWith("metric 1\n"));
  }
  EXPECT_EQ(updates_, 6);
}

TEST_F(AdminServerTest, RoutesRunAtLowPriority) {
  const int lower = std::min(::getpriority(PRIO_PROCESS, 0) + 10, 19);
  EXPECT_THAT(get("/priority"), EndsWith("\r\n" + std::to_string(lower)));
}

TEST_F(AdminServerTest, TheLongestGroupIdFitsInARequest) {
  const std::string path = "/api/v1/groups/" + encode_key(std::string(32767, '\xff'));
  EXPECT_THAT(get(path), StartsWith("HTTP/1.1 200 "));
  EXPECT_THAT(get(path + std::string(5000, 'x')), StartsWith("HTTP/1.1 414 "));
  EXPECT_THAT(get(path, "X: " + std::string(8192, 'x') + "\r\n"), StartsWith("HTTP/1.1 431 "));
}

TEST_F(AdminServerTest, OnlyAResponseWithAnEtagMayBeKept) {
  EXPECT_THAT(get("/metrics"), HasSubstr("\r\nCache-Control: no-store\r\n"));
  EXPECT_THAT(get("/file"), HasSubstr("\r\nCache-Control: no-cache\r\nETag: \"v1\"\r\n"));
  EXPECT_THAT(get("/file", "If-None-Match: \"v0\"\r\n"), EndsWith("contents"));
  EXPECT_THAT(get("/file", "if-none-match: \"v0\", W/\"v1\"\r\n"),
              ::testing::AllOf(StartsWith("HTTP/1.1 304 "), EndsWith("\r\n\r\n")));
}

TEST_F(AdminServerTest, EveryResponseKeepsOtherOriginsOut) {
  const std::string refused = get("/slow", "origin: http://other.example\r\n");
  EXPECT_THAT(refused, StartsWith("HTTP/1.1 403 "));
  for (const std::string& response : {refused, get("/file"), get("/metrics"), get("/bad target")}) {
    EXPECT_THAT(response, HasSubstr("frame-ancestors 'none'"));
    EXPECT_THAT(response, HasSubstr("\r\nX-Content-Type-Options: nosniff\r\n"));
    EXPECT_THAT(response, HasSubstr("\r\nCross-Origin-Resource-Policy: same-origin\r\n"));
    EXPECT_THAT(response, ::testing::Not(HasSubstr("Access-Control")));
  }
}

TEST_F(AdminServerTest, TakenPortIsOneSentence) {
  const auto second = AdminServer::start("127.0.0.1", server_->port(), {});
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error(), "the admin listener cannot bind 127.0.0.1:" +
                                std::to_string(server_->port()) + ": Address already in use");
}

TEST(AdminServer, ClosesItsPortWhenItGoes) {
  auto server = AdminServer::start("127.0.0.1", 0, {});
  ASSERT_TRUE(server);
  const std::uint16_t port = (*server)->port();
  server->reset();
  EXPECT_FALSE(HttpClient(port).connected());
}

}  // namespace
}  // namespace muster::host
