#include "admin/http/admin_guard.hpp"

#include <base/ascii.hpp>

#include <algorithm>

namespace muster::host {
namespace {

bool has_token(const AdminAccess& access, const HeaderLookup& header) {
  constexpr std::string_view scheme = "bearer ";
  const std::string_view field = header("Authorization").value_or("");
  if (!access.accepts_token || base::lower_case(field.substr(0, scheme.size())) != scheme)
    return false;
  const std::size_t token = field.find_first_not_of(' ', scheme.size());
  return access.accepts_token(field.substr(std::min(token, field.size())));
}

bool is_from_other_origin(HttpMethod method, Audience audience, const HeaderLookup& header) {
  // Browsers send this field only over HTTPS and to localhost. No proxy affects it.
  if (const auto site = header("Sec-Fetch-Site")) {
    // The page with a link cannot read what the link opens.
    const bool follows_link = method == HttpMethod::get && header("Sec-Fetch-Mode") == "navigate" &&
                              header("Sec-Fetch-Dest") == "document";
    return site != "same-origin" && site != "none" && !follows_link;
  }
  const auto origin = header("Origin");
  // A proxy may have replaced Host. The console's files are public, and its own field cannot come
  // from another origin, which would need a CORS preflight to succeed.
  if (!origin || audience == Audience::browsers || header("X-Muster-Console")) return false;
  const std::string own = base::lower_case(header("Host").value_or(""));
  const std::string theirs = base::lower_case(*origin);
  return theirs != "http://" + own && theirs != "https://" + own;
}

// A page can change User-Agent in some browsers, but it cannot remove Accept-Language or add a
// Sec-Fetch field. Of the clients that imitate a browser, Node sends Accept-Language and only one
// Sec-Fetch field, and PowerShell and monitors begin their User-Agent with "Mozilla".
bool is_from_browser(const HeaderLookup& header) {
  if (header("Sec-Fetch-Site") || header("Origin")) return true;
  if (header("Accept-Language") && !header("Sec-Fetch-Mode")) return true;
  const std::string_view agent = header("User-Agent").value_or("");
  return agent.starts_with("Mozilla/") && !agent.contains("PowerShell") &&
         !agent.contains("compatible;");
}

// The browser has checked the proxy's certificate for the name, so the name was not rebound. A page
// that is served over plain HTTP can forge the second field, but not the first.
bool came_through_https_proxy(const HeaderLookup& header) {
  return header("Sec-Fetch-Site") && header("X-Forwarded-Proto") == "https";
}

// Removes the port and the dot of an absolute name.
std::string host_name_in(std::string_view authority) {
  if (authority.starts_with('[')) return std::string(authority.substr(0, authority.find(']') + 1));
  authority = authority.substr(0, authority.find(':'));
  if (authority.ends_with('.')) authority.remove_suffix(1);
  return base::lower_case(authority);
}

bool is_allowed_host(const AdminAccess& access, const std::string& name) {
  // A browser looks up none of these in the DNS.
  const bool is_address =
      name.starts_with('[') || name.find_first_not_of("0123456789.") == std::string::npos;
  if (is_address || name == "localhost" || name.ends_with(".localhost")) return true;
  return std::ranges::any_of(access.allowed_hosts, [&](const std::string& entry) {
    const std::string allowed = host_name_in(entry);
    return allowed.starts_with('*') ? name.ends_with(allowed.substr(1)) : name == allowed;
  });
}

// With DNS rebinding, a page's own name resolves to this listener, which so becomes its origin.
std::optional<AdminResponse> rebinding_refusal(const AdminAccess& access,
                                               const HeaderLookup& header) {
  if (!is_from_browser(header) || came_through_https_proxy(header)) return std::nullopt;
  const std::string name = host_name_in(header("Host").value_or(""));
  if (is_allowed_host(access, name)) return std::nullopt;
  return error_response(HttpStatus::forbidden,
                        "browsers are not served under the host name '" + name +
                            "'; if it is yours, add it to admin.allowed_hosts");
}

}  // namespace

bool may_read(const AdminAccess& access, const HeaderLookup& header) {
  return !access.accepts_token || has_token(access, header);
}

std::optional<AdminResponse> admin_refusal(const AdminAccess& access, HttpMethod method,
                                           Audience audience, const HeaderLookup& header) {
  if (is_from_other_origin(method, audience, header)) {
    return error_response(HttpStatus::forbidden, "a page of another origin sent this request");
  }
  const bool reads = method == HttpMethod::get;
  if (has_token(access, header)) {
    if (reads || !access.is_read_only) return std::nullopt;
    return error_response(
        HttpStatus::forbidden,
        "this token permits only reading; to allow changes, set admin.token_file");
  }
  if (access.accepts_token) {
    if (!reads || audience == Audience::token_holders) {
      const std::string file =
          access.is_read_only ? "admin-read.token in the data directory" : "admin.token_file";
      return error_response(HttpStatus::unauthorized,
                            "send the token of " + file + " as 'Authorization: Bearer TOKEN'");
    }
    if (audience == Audience::browsers) return std::nullopt;
  } else if (!reads) {
    AdminResponse response =
        error_response(HttpStatus::method_not_allowed,
                       "only GET and HEAD are supported; to allow changes, set admin.token_file");
    response.allow = "GET, HEAD";
    return response;
  }
  return rebinding_refusal(access, header);
}

}  // namespace muster::host
