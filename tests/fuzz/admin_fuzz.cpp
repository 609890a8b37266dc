// Reads any bytes as a query, a request target, a group id and header fields of the admin listener.
#include "admin/http/admin_guard.hpp"
#include "admin/http/admin_route.hpp"

#include <cstdint>
#include <cstdlib>

namespace muster::host {
namespace {

void require(bool holds) {
  if (!holds) std::abort();
}

AdminResponse check_request(const AdminRequest& request) {
  const Query& query = request.query;
  require(query.integer("n") >= -5 && query.integer("n") <= 1000);
  require(query.text("c") == "a" || query.text("c") == "b");
  return {.body = request.id + "/" + query.text("t")};
}

void check_targets(const std::string& text) {
  AdminRoutes routes;
  for (const char* const path : {"/g/{key}", "/g/{key}/m"}) {
    routes.add({.path = path,
                .parameters = {text_parameter("t"), choice_parameter("c", {"a", "b"}),
                               integer_parameter("n", 1, -5, 1000)},
                .handler = check_request});
  }
  for (const char* const start : {"", "http://", "/g/", "/g/x?", "/g/x?n=", "/g/x?t="}) {
    const AdminResponse response = routes.respond(HttpMethod::get, start + text);
    require(response.status != HttpStatus::internal_error);
    if (response.status == HttpStatus::ok) continue;
    require(response.body.find('\n') + 1 == response.body.size());
    require(response.status == HttpStatus::not_found || response.body.contains("parameter '"));
  }
  const std::string target = "/g/" + encode_key(text) + "/m?t=" + encode_key("x" + text);
  require(routes.respond(HttpMethod::get, target).body == text + "/x" + text);
}

// No header field lets a change in without the token, or a browser in under an unknown name.
void check_guard(std::string_view text) {
  AdminAccess access{.allowed_hosts = {"*.example", "muster"}};
  const auto host_only = [&](std::string_view name) -> std::optional<std::string_view> {
    if (name != "Host" && name != "Accept-Language") return std::nullopt;
    return text;
  };
  if (!admin_refusal(access, HttpMethod::get, Audience::token_holders, host_only)) {
    require(!text.substr(0, text.find(':')).ends_with("z") || text.starts_with('['));
  }
  access.accepts_token = [](std::string_view) { return false; };
  const auto every_field = [&](std::string_view) { return std::optional(text); };
  require(admin_refusal(access, HttpMethod::post, Audience::browsers, every_field).has_value());
}

}  // namespace
}  // namespace muster::host

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(data, data + size);
  muster::host::check_targets(text);
  muster::host::check_guard(text);
  return 0;
}
