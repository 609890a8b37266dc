// Decides whether the admin listener serves a request: the token, and the rules that keep a page of
// another origin out (docs/security.md). Pure.
#pragma once

#include "admin/http/admin_route.hpp"

#include <optional>

namespace muster::host {

struct AdminAccess {
  // Whether a bearer token is the right one. Empty: none is configured.
  std::function<bool(std::string_view token)> accepts_token = {};
  // The DNS names, besides localhost, under which a browser is served without the token. "*" allows
  // every name, and "*.example.com" those below that domain.
  std::vector<std::string> allowed_hosts = {};
};

// Who a route is for, if a token is configured.
enum class Audience : std::uint8_t {
  token_holders,
  probes,   // needs no token
  browsers  // the console's files, which need no token and say nothing about this host
};

// Returns the value of the request's header field with that name.
using HeaderLookup = std::function<std::optional<std::string_view>(std::string_view name)>;

// Returns nothing if the request may be routed. Without a token only GET and HEAD are, so a route
// that changes state must use another method.
[[nodiscard]] std::optional<AdminResponse> admin_refusal(const AdminAccess& access,
                                                         HttpMethod method, Audience audience,
                                                         const HeaderLookup& header);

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
