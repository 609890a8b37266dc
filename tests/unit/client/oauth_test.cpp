// Token endpoints and issuers' responses.
#include <client/oauth.hpp>
#include <client/sasl.hpp>

#include <gmock/gmock.h>

namespace muster::client::oauth_test {

using std::chrono::seconds;
using ::testing::HasSubstr;

constexpr std::chrono::system_clock::time_point now{seconds(1000)};

std::string response(int status, const std::string& body) {
  return "HTTP/1.1 " + std::to_string(status) +
         " X\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
}

std::string jwt(int expiry) {
  std::string claims = to_base64(R"({"exp":)" + std::to_string(expiry) + "}");
  std::erase(claims, '=');
  return "a." + claims + ".c";
}

Result<std::optional<Token>> parse(const std::string& token, const std::string& more = {}) {
  return parse_token_response(response(200, R"({"access_token":")" + token + '"' + more + "}"),
                              false, now);
}

TEST(OAuth, AnEndpointHasADefaultPortAndHidesItsQuery) {
  const TokenEndpoint plain = parse_token_endpoint("http://[::1]?key=hush#x").value();
  EXPECT_EQ(plain.address.text(), "[::1]:80");
  EXPECT_EQ(plain.target, "/?key=hush");
  EXPECT_EQ(plain.text(), "http://[::1]/");
  EXPECT_EQ(parse_token_endpoint("https://a/b:c").value().address.text(), "a:443");
  for (const char* url : {"a/b", "https://", "https://a:0/", "https://a/b c", "ftp://a/"}) {
    EXPECT_FALSE(parse_token_endpoint(url)) << url;
  }
}

TEST(OAuth, TheLifetimeIsTheShorterOfTheResponsesAndTheTokens) {
  const auto lifetime = [](const std::string& token, const std::string& more) {
    return parse(token, more).value().value().lifetime;
  };
  EXPECT_EQ(lifetime("opaque", ""), std::nullopt);
  EXPECT_EQ(lifetime("opaque", R"(,"expires_in":"60")"), seconds(60));
  EXPECT_EQ(lifetime("opaque", R"(,"expires_in":1e300)"), std::chrono::days(365));
  EXPECT_EQ(lifetime(jwt(1030), ""), seconds(30));
  EXPECT_EQ(lifetime(jwt(1030), R"(,"expires_in":60)"), seconds(30));
  EXPECT_EQ(lifetime(jwt(1090), R"(,"expires_in":60)"), seconds(60));
  EXPECT_EQ(lifetime(jwt(900), R"(,"expires_in":60)"), seconds(60));
  EXPECT_THAT(parse(jwt(900)).error().what, HasSubstr("has expired"));
}

TEST(OAuth, AResponseCountsOnlyWhenItIsWhole) {
  const std::string chunked =
      "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
      "9\r\n{\"access_\r\nb\r\ntoken\":\"t\"}\r\n0\r\n\r\n";
  for (std::size_t size = 0; size < chunked.size(); ++size) {
    EXPECT_FALSE(parse_token_response(chunked.substr(0, size), false, now).value()) << size;
    EXPECT_EQ(parse_token_response(chunked.substr(0, size), true, now).error().cause,
              Cause::unreachable);
  }
  EXPECT_EQ(parse_token_response(chunked, false, now).value().value().value, "t");
}

TEST(OAuth, OnlyAnOutageOfTheIssuerMayPassByItself) {
  const auto failure = [](const std::string& bytes) {
    return parse_token_response(bytes, true, now).error();
  };
  EXPECT_EQ(failure(response(503, "<html>")).cause, Cause::unreachable);
  EXPECT_EQ(failure(response(429, "")).cause, Cause::unreachable);
  EXPECT_EQ(failure(response(302, "")).cause, Cause::settings);
  EXPECT_EQ(failure(response(200, "[1]")).cause, Cause::settings);
  EXPECT_EQ(failure("SSH-2.0\r\n\r\n").cause, Cause::protocol);
  EXPECT_EQ(failure(response(200, std::string(300'000, ' '))).cause, Cause::protocol);
  EXPECT_EQ(failure(response(400, R"({"error":"invalid\nscope"})")).what,
            "refused the client id, secret or scope (HTTP status 400, invalid scope)");
  EXPECT_EQ(parse(R"(t\u0001a=b)").error().cause, Cause::settings);
}

}  // namespace muster::client::oauth_test
