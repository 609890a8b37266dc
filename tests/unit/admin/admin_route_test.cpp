// The admin listener's queries, keys, route table and guard, without a socket.
#include "admin/http/admin_route.hpp"
#include "admin/http/admin_guard.hpp"

#include <gmock/gmock.h>

#include <set>

namespace muster::host::admin_route_test {
namespace {

std::expected<Query, std::string> parse(std::string_view text) {
  const std::vector accepted{text_parameter("search"), choice_parameter("sort", {"id", "lag"}),
                             integer_parameter("limit", 100, 1, 1000)};
  return Query::parse(text, accepted);
}

TEST(AdminQuery, AbsentParametersHaveTheirDefaults) {
  const Query query = parse("&").value();
  EXPECT_EQ(query.text("search"), "");
  EXPECT_EQ(query.text("sort"), "id");
  EXPECT_EQ(query.integer("limit"), 100);
}

TEST(AdminQuery, NamesAndValuesAreDecoded) {
  const Query query = parse("s%65arch=a+b%2B%26=%ff%00&limit=1000&sort=lag").value();
  EXPECT_EQ(query.text("search"), std::string("a b+&=\xff\0", 8));
  EXPECT_EQ(query.text("sort"), "lag");
  EXPECT_EQ(query.size("limit"), 1000U);
  EXPECT_EQ(parse("search=[\u00E4]|{x}").value().text("search"), "[\u00E4]|{x}");
}

TEST(AdminQuery, AnErrorNamesTheParameter) {
  const std::map<std::string, std::string> errors{
      {"limt=1",
       "unknown query parameter 'limt'; did you mean 'limit'? This route accepts search, sort, "
       "limit"},
      {"a%0Ab=1", "unknown query parameter 'a\\x0ab'; this route accepts search, sort, limit"},
      {"sort=id&sort=id", "query parameter 'sort' is given more than once"},
      {"sort=ID",
       "query parameter 'sort' cannot be 'ID'; did you mean 'id'? It must be one of id, lag"},
      {"search", "query parameter 'search' has no value"},
      {"search=5%", "query parameter 'search' has an invalid escape; write a % as %25"},
      {"search=%-1", "query parameter 'search' has an invalid escape; write a % as %25"}};
  for (const auto& [text, error] : errors) {
    const auto query = parse(text);
    ASSERT_FALSE(query) << text;
    EXPECT_EQ(query.error(), error);
  }
  for (const std::string value : {"", "0", "-1", "1001", "1.0", "1x", "99999999999999999999"}) {
    const auto query = parse("limit=" + value);
    ASSERT_FALSE(query) << value;
    EXPECT_EQ(query.error(),
              "query parameter 'limit' must be an integer from 1 to 1000, not '" + value + "'");
  }
}

class AdminRoutesTest : public ::testing::Test {
 protected:
  AdminRoutesTest() {
    routes_.add({.path = "/g/{key}", .ignores_query = true, .handler = handler("group")});
    routes_.add({.path = "/g/{key}/members", .handler = handler("members of")});
    routes_.add({.method = HttpMethod::post, .path = "/g/{key}/go", .handler = handler("started")});
  }

  std::function<AdminResponse(const AdminRequest&)> handler(const std::string& what) {
    return [this, what](const AdminRequest& request) {
      if (groups_.contains(request.id)) return AdminResponse{.body = what + " " + request.id};
      return error_response(HttpStatus::not_found, "no group " + request.id);
    };
  }
  std::string get(const std::string& target) const {
    return routes_.respond(HttpMethod::get, target).body;
  }

  std::set<std::string> groups_;
  AdminRoutes routes_;
};

TEST_F(AdminRoutesTest, EveryIdHasAKeyThatNoBrowserChanges) {
  groups_ = {"", ".", "..", "...", "=", "=.", "=..", "%2e", "a", "a/members", "members", "../a"};
  for (int byte = 0; byte < 256; ++byte) groups_.emplace(1, static_cast<char>(byte));
  for (const std::string& id : groups_) {
    const std::string key = encode_key(id);
    EXPECT_THAT(key, ::testing::MatchesRegex("=\\.{0,2}|([A-Za-z0-9._~-]|%[0-9A-F]{2})+"));
    EXPECT_THAT(key, ::testing::Not(::testing::AnyOf(".", "..", "%2E")));
    EXPECT_EQ(get("/g/" + key), "group " + id);
    EXPECT_EQ(get("/g/" + key + "/members"), "members of " + id);
  }
}

TEST_F(AdminRoutesTest, AnIdThatCannotBeMisreadNeedsNoEncoding) {
  groups_ = {"a+b", "a b", "%", "100%", "%zz", "[\u00E4]"};
  for (const std::string& id : groups_) EXPECT_EQ(get("/g/" + id), "group " + id);
}

TEST_F(AdminRoutesTest, AnUnencodedSlashIsPartOfTheIdUnlessThatIsAmbiguous) {
  groups_ = {"a/b", "a/members", "a/go"};
  EXPECT_EQ(get("/g/a/b"), "group a/b");
  EXPECT_EQ(get("/g/a/b/members"), "members of a/b");
  EXPECT_EQ(get("/g/a/members"), "group a/members");
  EXPECT_EQ(get("/g/a/go"), "group a/go");
  EXPECT_EQ(get("/g/b/members"), "no group b\n");
  groups_.insert("a");
  EXPECT_EQ(get("/g/a/members"), "members of a");
}

TEST_F(AdminRoutesTest, OnlyAReleasedRouteIgnoresItsQuery) {
  groups_ = {"a"};
  EXPECT_EQ(get("/g/a?x=%&x"), "group a");
  const AdminResponse response = routes_.respond(HttpMethod::get, "/g/a/members?x=1");
  EXPECT_EQ(response.status, HttpStatus::bad_request);
  EXPECT_EQ(response.body, "unknown query parameter 'x'; this route accepts none\n");
}

TEST_F(AdminRoutesTest, AWrongMethodIsToldTheRightOne) {
  groups_ = {"a"};
  EXPECT_EQ(routes_.respond(HttpMethod::post, "/g/a/go").body, "started a");
  EXPECT_EQ(routes_.respond(HttpMethod::get, "/g/a/go").allow, "POST");
  EXPECT_EQ(routes_.respond(HttpMethod::other, "/g/a/go").allow, "POST");
  EXPECT_EQ(routes_.respond(HttpMethod::post, "/g/a").allow, "GET, HEAD");
}

using Fields = std::map<std::string, std::string, std::less<>>;

class AdminGuard : public ::testing::Test {
 protected:
  // Returns the status of the refusal, or 200. The default Host is an address.
  int status(Fields fields, HttpMethod method = HttpMethod::get,
             Audience audience = Audience::token_holders) const {
    fields.emplace("Host", "127.0.0.1:9644");
    const auto refusal = admin_refusal(
        access_, method, audience, [&](std::string_view name) -> std::optional<std::string_view> {
          const auto field = fields.find(name);
          if (field == fields.end()) return std::nullopt;
          return field->second;
        });
    return refusal ? static_cast<int>(refusal->status) : 200;
  }
  int browse(const std::string& host, Audience audience = Audience::token_holders) const {
    return status({{"Host", host}, {"Accept-Language", "en"}}, HttpMethod::get, audience);
  }
  int change(Fields fields) const {
    fields.emplace("Authorization", "Bearer secret");
    return status(std::move(fields), HttpMethod::post);
  }
  void require_token() {
    access_.accepts_token = [](std::string_view token) { return token == "secret"; };
  }

  AdminAccess access_{.allowed_hosts = {"Muster.example", "*.ops.example"}};
};

TEST_F(AdminGuard, ChangesNeedTheToken) {
  EXPECT_EQ(change({}), 405);
  require_token();
  EXPECT_EQ(change({}), 200);
  EXPECT_EQ(change({{"Authorization", "Bearer secre"}}), 401);
  EXPECT_EQ(status({}), 401);
  for (const Audience audience : {Audience::probes, Audience::browsers}) {
    EXPECT_EQ(status({}, HttpMethod::get, audience), 200);
    EXPECT_EQ(status({}, HttpMethod::post, audience), 401);
  }
}

TEST_F(AdminGuard, AnotherOriginIsRefusedEvenWithTheToken) {
  require_token();
  for (const char* origin : {"http://other.example", "http://127.0.0.1:9645", "null", ""}) {
    EXPECT_EQ(change({{"Origin", origin}}), 403) << origin;
    EXPECT_EQ(status({{"Origin", origin}}, HttpMethod::other), 403) << origin;
  }
  EXPECT_EQ(change({{"Sec-Fetch-Site", "same-site"}}), 403);
  EXPECT_EQ(change({{"Sec-Fetch-Site", "cross-site"}, {"X-Muster-Console", "1"}}), 403);
  EXPECT_EQ(change({{"Origin", "http://127.0.0.1:9644"}}), 200);
}

TEST_F(AdminGuard, AnotherSiteMayLinkButNotEmbedOrSubmit) {
  Fields link{{"Sec-Fetch-Site", "cross-site"},
              {"Sec-Fetch-Mode", "navigate"},
              {"Sec-Fetch-Dest", "document"}};
  EXPECT_EQ(status(link, HttpMethod::get, Audience::browsers), 200);
  EXPECT_EQ(status(link), 200);  // Prometheus links to /metrics.
  EXPECT_EQ(status(link, HttpMethod::post), 403);
  for (const char* destination : {"iframe", "object", "script", "empty"}) {
    link["Sec-Fetch-Dest"] = destination;
    EXPECT_EQ(status(link, HttpMethod::get, Audience::browsers), 403) << destination;
  }
}

TEST_F(AdminGuard, TheConsoleWorksBehindAProxyThatReplacesHost) {
  require_token();
  const Fields::value_type origin{"Origin", "http://proxy.example"};
  EXPECT_EQ(status({origin}, HttpMethod::get, Audience::browsers), 200);  // a module script
  EXPECT_EQ(change({origin, {"X-Muster-Console", "1"}}), 200);
  EXPECT_EQ(change({origin, {"Sec-Fetch-Site", "same-origin"}}), 200);
}

TEST_F(AdminGuard, ABrowserIsServedOnlyUnderKnownNames) {
  for (const char* host : {"localhost:1", "a.localhost", "10.1.2.3", "[::1]:9644",
                           "MUSTER.example.:80", "a.b.ops.example"}) {
    EXPECT_EQ(browse(host), 200) << host;
  }
  for (const char* host : {"other.example:9644", "127.0.0.1.other.example", "localhost.example",
                           "xmuster.example", "xops.example", "ops.example"}) {
    EXPECT_EQ(browse(host), 403) << host;
  }
  access_.allowed_hosts = {"*"};
  EXPECT_EQ(browse("other.example"), 200);
}

TEST_F(AdminGuard, ScriptsAreServedUnderAnyNameButAPageCannotPassForOne) {
  const Fields::value_type host{"Host", "other.example"};
  for (const char* agent : {"Prometheus/2.42.0", "curl/7.88.1", "Mozilla/5.0 (Linux) PowerShell/7",
                            "Mozilla/5.0 (compatible; Monitor/2.0)"}) {
    EXPECT_EQ(status({host, {"User-Agent", agent}}), 200) << agent;
    EXPECT_EQ(status({host, {"User-Agent", agent}, {"Accept-Language", ""}}), 403) << agent;
  }
  EXPECT_EQ(status({host, {"Accept-Language", "*"}, {"Sec-Fetch-Mode", "cors"}}), 200);  // Node
  EXPECT_EQ(status({host, {"User-Agent", "Mozilla/5.0 (X11) Gecko/20100101"}}), 403);
  EXPECT_EQ(status({host, {"Origin", "http://other.example"}}), 403);
}

TEST_F(AdminGuard, AnHttpsProxyNeedsNoSetting) {
  const Fields::value_type host{"Host", "proxy.example"};
  const Fields::value_type https{"X-Forwarded-Proto", "https"};
  EXPECT_EQ(status({host, https, {"Sec-Fetch-Site", "same-origin"}}), 200);
  EXPECT_EQ(status({host, https, {"Accept-Language", "en"}}), 403);
}

TEST_F(AdminGuard, WithATokenTheConsoleWorksUnderAnyName) {
  require_token();
  EXPECT_EQ(browse("other.example", Audience::browsers), 200);
  EXPECT_EQ(browse("other.example"), 401);
  EXPECT_EQ(browse("other.example", Audience::probes), 403);
  EXPECT_EQ(change({{"Host", "other.example"}, {"Origin", "http://other.example"}}), 200);
}

}  // namespace
}  // namespace muster::host::admin_route_test
