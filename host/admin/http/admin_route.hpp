// The routes of the admin listener: what a handler gets, what it returns, and the table that finds
// it. Nothing here touches a socket, so a test can call AdminRoutes::respond directly.
//
// Threads: fill the table before the listener starts. Handlers run on a few low-priority worker
// threads, several at a time, and may block.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

enum class HttpMethod : std::uint8_t { get, post, other };  // HEAD is served as GET

enum class HttpStatus : std::uint16_t {
  ok = 200,
  found = 302,
  not_modified = 304,
  bad_request = 400,
  unauthorized = 401,
  forbidden = 403,
  not_found = 404,
  method_not_allowed = 405,
  conflict = 409,
  uri_too_long = 414,
  header_too_large = 431,
  internal_error = 500,
  unavailable = 503,
};

inline constexpr std::string_view text_content_type = "text/plain; charset=utf-8";
inline constexpr std::string_view json_content_type = "application/json";

struct AdminResponse {
  HttpStatus status = HttpStatus::ok;
  std::string_view type = text_content_type;  // of static storage
  std::string body = {};
  // With its quotes. A browser may keep a response that has one, and no other.
  std::string etag = {};
  std::string location = {};    // of a redirect
  std::string_view allow = {};  // the methods, with 405
};

// An error as one line of plain text. `why` has no line feed at its end.
[[nodiscard]] AdminResponse error_response(HttpStatus status, std::string_view why);

// A query parameter that a route accepts. Make one with the functions below.
struct QueryParameter {
  enum class Kind : std::uint8_t { text, any_text, choice, integer };
  std::string name;
  Kind kind = Kind::text;
  std::string fallback = {};  // the value if it is absent
  std::vector<std::string> choices = {};
  std::int64_t min = 0;
  std::int64_t max = 0;
  // Other parameters without which, or with which, this one would have no effect.
  std::vector<std::string> needed = {};
  std::vector<std::string> excluded = {};

  [[nodiscard]] QueryParameter needs(std::string other) &&;
  [[nodiscard]] QueryParameter excludes(std::string other) &&;
};

// The default is "". A value that is empty or blank is refused, since it may be an unset variable.
[[nodiscard]] QueryParameter text_parameter(std::string name);
// Any bytes, or none.
[[nodiscard]] QueryParameter any_text_parameter(std::string name);
// The default is the first choice.
[[nodiscard]] QueryParameter choice_parameter(std::string name, std::vector<std::string> choices);
[[nodiscard]] QueryParameter integer_parameter(
    std::string name, std::int64_t fallback, std::int64_t min,
    std::int64_t max = std::numeric_limits<std::int32_t>::max());

// The checked and decoded values of a route's parameters.
class Query {
 public:
  // `text` follows the '?'. The error names an unknown, repeated, malformed or invalid parameter.
  [[nodiscard]] static std::expected<Query, std::string> parse(
      std::string_view text, std::span<const QueryParameter> accepted);

  // Whether the request has the parameter. A choice of "false" counts as absent.
  [[nodiscard]] bool has(const std::string& name) const { return given_.contains(name); }
  // These throw std::out_of_range if the route does not declare the parameter.
  [[nodiscard]] const std::string& text(const std::string& name) const { return values_.at(name); }
  [[nodiscard]] std::int64_t integer(const std::string& name) const;
  [[nodiscard]] std::size_t size(const std::string& name) const {
    return static_cast<std::size_t>(integer(name));
  }

 private:
  std::map<std::string, std::string> values_;
  std::set<std::string> given_;
};

// Encodes any bytes as one path segment that no browser changes. Percent-encoding is not enough for
// "", "." and "..", which become "=", "=." and "=..".
[[nodiscard]] std::string encode_key(std::string_view id);
// The inverse. What is not a valid escape stays as it is, because a browser leaves a typed % alone.
[[nodiscard]] std::string decode_key(std::string_view key);

struct AdminRequest {
  std::string id;  // the decoded {key} of the path: a group's id
  Query query;
};

struct AdminRoute {
  HttpMethod method = HttpMethod::get;  // only `get` is served without the token
  // It may contain "{key}" once, as in "/api/v1/groups/{key}/members".
  std::string path;
  std::vector<QueryParameter> parameters = {};
  // For routes that only read, and ignored the query and the body in a release: they accept any.
  bool ignores_query = false;
  // For the console's files: they need no token, and their handlers run on the listener's thread
  // and must not block.
  bool is_static = false;
  // For handlers that wait for an assignor, and limit that wait themselves.
  bool is_slow = false;
  // An exception becomes a 500 response.
  std::function<AdminResponse(const AdminRequest&)> handler;
};

class AdminRoutes {
 public:
  // A path has one route, and so one method.
  void add(AdminRoute route);
  // `advice` gets the id for which a handler has returned 404, and returns text to append.
  void advise_on_unknown_ids(std::function<std::string(const std::string&)> advice) {
    advice_ = std::move(advice);
  }

  // Finds the route for a request target, checks the query and runs the handler. An unencoded slash
  // can make several routes fit: "a/members" names that group if there is no group "a".
  [[nodiscard]] AdminResponse respond(HttpMethod method, std::string_view target,
                                      bool has_body = false) const;
  // Whether the target's route is static.
  [[nodiscard]] bool is_static(std::string_view target) const;
  [[nodiscard]] bool is_slow(std::string_view target) const;
  [[nodiscard]] std::span<const AdminRoute> all() const { return routes_; }

 private:
  std::vector<AdminRoute> routes_;  // the longest path first
  std::function<std::string(const std::string&)> advice_;
};

// Removes the query, and the scheme and authority of a target in absolute form.
[[nodiscard]] std::string_view path_of_target(std::string_view target);

// Makes the calling thread yield to those that serve clients, for the rest of its life.
void lower_thread_priority();

}  // namespace muster::host
