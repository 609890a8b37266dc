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

TokenResult<std::optional<Token>> parse(const std::string& token, const std::string& more = {}) {
  return parse_token_response(response(200, R"({"access_token":")" + token + '"' + more + "}"),
                              false, now);
}

TEST(OAuth, AnEndpointHasADefaultPortAndHidesItsQuery) {
  const TokenEndpoint plain = parse_token_endpoint("http://[::1]?key=hush#x").value();
  EXPECT_EQ(plain.address.text(), "[::1]:80");
  EXPECT_EQ(plain.target, "/?key=hush");
  EXPECT_EQ(plain.text(), "http://[::1]/");
  EXPECT_EQ(parse_token_endpoint("https://a/b:c").value().address.text(), "a:443");
  EXPECT_EQ(parse_token_endpoint("https://10.0.0.1.example/?a[]=b").value().target, "/?a[]=b");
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

TokenFailure failure(const std::string& bytes) {
  return parse_token_response(bytes, true, now).error();
}

TEST(OAuth, InterimResponsesArePassedOver) {
  const std::string bytes =
      "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Hints\r\nLink: </a>\r\n\r\n" +
      response(200, R"({"access_token":"t"})");
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(parse_token_response(bytes.substr(0, size), false, now).value()) << size;
    EXPECT_THAT(failure(bytes.substr(0, size)).what, HasSubstr("closed the connection"));
  }
  EXPECT_EQ(parse_token_response(bytes, false, now).value().value().value, "t");
}

TEST(OAuth, OnlyARefusalOfTheCredentialsIsFinal) {
  const std::string huge(70'000, 'x');
  for (const std::string& bytes :
       {response(503, "<html>"), response(429, ""), response(302, ""), response(404, ""),
        response(403, "<html>"), response(400, R"({"error":"temporarily_unavailable"})"),
        response(200, "[1]"), response(200, R"({"access_token":"t\u0001a=b"})"),
        response(200, std::string(300'000, ' ')), response(200, std::string(200'000, '[')),
        std::string("SSH-2.0\r\n\r\n"), "HTTP/1.1 200 OK\r\nA: " + huge + "\r\n\r\n",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n" + huge + ": a\r\n\r\n"}) {
    EXPECT_EQ(failure(bytes).cause, Cause::unreachable) << bytes.substr(0, 80);
  }
  EXPECT_EQ(failure(response(401, "")).cause, Cause::login);
  EXPECT_EQ(failure(response(401, "")).retry_after, seconds(30));
  EXPECT_EQ(failure(response(400, R"({"error":"invalid\nscope"})")).what,
            "refused the client id, secret or scope (HTTP status 400, invalid scope)");
}

TEST(OAuth, RetryAfterIsSecondsOrADateWithinALimit) {
  const auto pause = [](const std::string& value) {
    return failure("HTTP/1.1 429 X\r\nretry-after: " + value + "\r\n\r\n").retry_after.count();
  };
  EXPECT_EQ(pause("7"), 7);
  EXPECT_EQ(pause("Thu, 01 Jan 1970 00:17:00 GMT"), 20);
  EXPECT_EQ(pause("Thursday, 01-Jan-70 00:17:00 GMT"), 20);
  EXPECT_EQ(pause("Thu Jan  1 00:17:00 1970"), 20);
  EXPECT_EQ(pause("Mon, 01 Jan 2024 00:00:09 GMT\r\nDate: Mon, 01 Jan 2024 00:00:00 GMT"), 9);
  EXPECT_EQ(pause("86400"), 900);
  EXPECT_EQ(pause(std::string(30, '9')), 900);
  for (const char* value : {"", "-5", "soon", "Thu, 01 Jan 1970 00:00:00 GMT"})
    EXPECT_EQ(pause(value), 0) << value;
}

}  // namespace muster::client::oauth_test
