// Decides whether the admin listener serves a request: the token, and the rules that keep a page of
// another origin out (docs/security.md). Pure.
#pragma once

#include "admin/http/admin_route.hpp"

#include <optional>

namespace muster::host {

struct AdminAccess {
  // Whether a bearer token is the right one. Empty: anyone may read, and nobody may change.
  std::function<bool(std::string_view token)> accepts_token = {};
  // Whether the token is the one that the host has made, which permits no change.
  bool is_read_only = false;
  // The DNS names, besides localhost, under which a browser is served without the token. "*" allows
  // every name, and "*.example.com" those below that domain.
  std::vector<std::string> allowed_hosts = {};
};

// Who a route is for, if the listener has a token.
enum class Audience : std::uint8_t {
  token_holders,
  probes,   // needs no token, except to learn why it fails
  browsers  // the console's files, which need no token and say nothing about this host
};

// Returns the value of the request's header field with that name.
using HeaderLookup = std::function<std::optional<std::string_view>(std::string_view name)>;

// Returns nothing if the request may be routed. Without a token only GET and HEAD are, so a route
// that changes state must use another method.
[[nodiscard]] std::optional<AdminResponse> admin_refusal(const AdminAccess& access,
                                                         HttpMethod method, Audience audience,
                                                         const HeaderLookup& header);

// Whether the response may name groups, topics and the like.
[[nodiscard]] bool may_read(const AdminAccess& access, const HeaderLookup& header);

// The header lines that every response has, each with its line end.
inline constexpr std::string_view security_header_lines =
    "Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self'; "
    "img-src 'self'; connect-src 'self'; frame-ancestors 'none'; base-uri 'none'; "
    "form-action 'none'\r\n"
    "Cross-Origin-Resource-Policy: same-origin\r\n"
    "Referrer-Policy: same-origin\r\n"
    "X-Content-Type-Options: nosniff\r\n"
    "X-Frame-Options: DENY\r\n";

}  // namespace muster::host
