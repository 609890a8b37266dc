#include "admin/http/admin_route.hpp"

#include "config/nearest_name.hpp"
#include "observe/valid_text.hpp"

#include <base/ascii.hpp>

#include <boost/url/encode.hpp>
#include <boost/url/pct_string_view.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <optional>

namespace muster::host {
namespace {

constexpr std::string_view key_placeholder = "{key}";

// Returns nothing if the text has an invalid escape. Unlike Boost's parsers of whole targets, this
// accepts the brackets and non-ASCII bytes that browsers and curl leave unencoded.
std::optional<std::string> percent_decoded(std::string_view text, bool plus_is_space) {
  const auto encoded = boost::urls::make_pct_string_view(text);
  if (!encoded) return std::nullopt;
  boost::urls::encoding_opts options;
  options.space_as_plus = plus_is_space;
  return encoded->decode(options);
}

// Browsers remove "." and ".." from a path, however they are escaped, and proxies remove "".
bool is_dot_segment(std::string_view text) { return text.empty() || text == "." || text == ".."; }

std::optional<std::int64_t> whole_integer(const std::string& text) {
  std::int64_t value = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value);
  return error == std::errc() && stop == end ? std::optional(value) : std::nullopt;
}

// Quotes a caller's text for a message of one line.
std::string quoted_input(std::string_view text) {
  constexpr std::size_t most_bytes = 100;
  return "'" + printable(text.substr(0, most_bytes)) + (text.size() > most_bytes ? "...'" : "'");
}

template <class Items, class Text>
std::string comma_separated(const Items& items, Text text) {
  std::string all;
  for (const auto& item : items) all += (all.empty() ? "" : ", ") + std::invoke(text, item);
  return all;
}

// The error says what the value must be.
std::expected<void, std::string> check_query_value(const QueryParameter& parameter,
                                                   const std::string& value) {
  if (parameter.kind == QueryParameter::Kind::text ||
      parameter.kind == QueryParameter::Kind::any_text)
    return {};
  if (parameter.kind == QueryParameter::Kind::choice) {
    if (std::ranges::find(parameter.choices, value) != parameter.choices.end()) return {};
    return std::unexpected("one of " + comma_separated(parameter.choices, std::identity()));
  }
  const auto number = whole_integer(value);
  if (number && *number >= parameter.min && *number <= parameter.max) return {};
  return std::unexpected("an integer from " + std::to_string(parameter.min) + " to " +
                         std::to_string(parameter.max));
}

std::string accepted_instead(const std::string& name, std::span<const QueryParameter> accepted) {
  if (accepted.empty()) return "; this route accepts none";
  std::vector<std::string> names;
  names.reserve(accepted.size());
  for (const QueryParameter& parameter : accepted) names.push_back(parameter.name);
  return suggestion_and_choices(name, names,
                                "this route accepts " + comma_separated(names, std::identity()));
}

// Refuses a parameter that would have no effect.
std::expected<void, std::string> check_combination(const QueryParameter& parameter,
                                                   const Query& query) {
  if (!query.has(parameter.name)) return {};
  for (const std::string& other : parameter.needed) {
    if (!query.has(other)) return std::unexpected(" requires '" + other + "'");
  }
  for (const std::string& other : parameter.excluded) {
    if (query.has(other)) return std::unexpected(" cannot be combined with '" + other + "'");
  }
  return {};
}

// If `path` fits `pattern`, returns the part that stands for {key}.
std::optional<std::string_view> match_path(std::string_view pattern, std::string_view path) {
  const std::size_t at = pattern.find(key_placeholder);
  if (at == std::string_view::npos) {
    return path == pattern ? std::optional(std::string_view()) : std::nullopt;
  }
  if (!path.starts_with(pattern.substr(0, at))) return std::nullopt;
  path.remove_prefix(at);
  const std::string_view suffix = pattern.substr(at + key_placeholder.size());
  if (!path.ends_with(suffix)) return std::nullopt;
  return path.substr(0, path.size() - suffix.size());
}

void append_advice(std::string& line, const std::string& advice) {
  if (advice.empty()) return;
  line.erase(line.find_last_not_of(".\n") + 1);
  line += printable(advice) + "\n";
}

AdminResponse run_route(const AdminRoute& route, HttpMethod method, std::string_view key,
                        std::string_view query_text, bool has_body) {
  if (method != route.method) {
    const bool reads = route.method == HttpMethod::get;
    AdminResponse response =
        error_response(HttpStatus::method_not_allowed,
                       reads ? "only GET and HEAD are supported" : "only POST is supported");
    response.allow = reads ? "GET, HEAD" : "POST";
    return response;
  }
  if (has_body && !route.ignores_query) {
    return error_response(HttpStatus::bad_request,
                          "a request cannot have a body; put its parameters in the URL's query");
  }
  auto query = Query::parse(route.ignores_query ? "" : query_text, route.parameters);
  if (!query) return error_response(HttpStatus::bad_request, query.error());
  try {
    return route.handler({decode_key(key), *std::move(query)});
  } catch (const std::exception& error) {
    return error_response(HttpStatus::internal_error, error.what());
  }
}

}  // namespace

AdminResponse error_response(HttpStatus status, std::string_view why) {
  // The reason can quote a path, a group id or a plugin's message.
  return {.status = status, .body = printable(why) + "\n"};
}

QueryParameter QueryParameter::needs(std::string other) && {
  needed.push_back(std::move(other));
  return std::move(*this);
}

QueryParameter QueryParameter::excludes(std::string other) && {
  excluded.push_back(std::move(other));
  return std::move(*this);
}

QueryParameter any_text_parameter(std::string name) {
  return {std::move(name), QueryParameter::Kind::any_text};
}

QueryParameter text_parameter(std::string name) { return {.name = std::move(name)}; }

QueryParameter choice_parameter(std::string name, std::vector<std::string> choices) {
  std::string first = choices.at(0);
  return {std::move(name), QueryParameter::Kind::choice, std::move(first), std::move(choices)};
}

QueryParameter integer_parameter(std::string name, std::int64_t fallback, std::int64_t min,
                                 std::int64_t max) {
  return {std::move(name), QueryParameter::Kind::integer, std::to_string(fallback), {}, min, max};
}

std::expected<Query, std::string> Query::parse(std::string_view text,
                                               std::span<const QueryParameter> accepted) {
  Query query;
  while (!text.empty()) {
    const std::string_view item = text.substr(0, text.find('&'));
    text.remove_prefix(std::min(item.size() + 1, text.size()));
    if (item.empty()) continue;
    const std::string_view raw_name = item.substr(0, item.find('='));
    const std::string name =
        percent_decoded(raw_name, /*plus_is_space=*/true).value_or(std::string(raw_name));
    const std::string subject = "query parameter " + quoted_input(name);
    const auto parameter = std::ranges::find(accepted, name, &QueryParameter::name);
    if (parameter == accepted.end()) {
      return std::unexpected("unknown " + subject + accepted_instead(name, accepted));
    }
    if (raw_name.size() == item.size()) return std::unexpected(subject + " has no value");
    const auto value = percent_decoded(item.substr(raw_name.size() + 1), /*plus_is_space=*/true);
    if (!value) return std::unexpected(subject + " has an invalid escape; write a % as %25");
    if (parameter->kind == QueryParameter::Kind::text && base::trim(*value).empty()) {
      return std::unexpected(subject + " is empty");
    }
    if (const auto valid = check_query_value(*parameter, *value); !valid) {
      const std::string& wanted = valid.error();
      const std::string meant = did_you_mean(*value, parameter->choices);
      return std::unexpected(std::string(subject).append(
          meant.empty() ? " must be " + wanted + ", not " + quoted_input(*value)
                        : " cannot be " + quoted_input(*value) + meant + " It must be " + wanted));
    }
    if (!query.values_.emplace(name, *value).second) {
      return std::unexpected(subject + " is given more than once");
    }
    if (parameter->choices.empty() || *value != "false") query.given_.insert(name);
  }
  for (const QueryParameter& parameter : accepted) {
    if (const auto valid = check_combination(parameter, query); !valid) {
      return std::unexpected("query parameter " + quoted_input(parameter.name) + valid.error());
    }
    query.values_.try_emplace(parameter.name, parameter.fallback);
  }
  return query;
}

std::int64_t Query::integer(const std::string& name) const {
  return whole_integer(text(name)).value();
}

std::string encode_key(std::string_view id) {
  if (is_dot_segment(id)) return "=" + std::string(id);
  return boost::urls::encode(id, boost::urls::unreserved_chars);
}

std::string decode_key(std::string_view key) {
  if (key.starts_with('=') && is_dot_segment(key.substr(1))) return std::string(key.substr(1));
  std::string id;
  while (!key.empty()) {
    const std::string_view part = key.substr(0, key.find('%', 1));
    id += percent_decoded(part, /*plus_is_space=*/false).value_or(std::string(part));
    key.remove_prefix(part.size());
  }
  return id;
}

void AdminRoutes::add(AdminRoute route) {
  const auto is_shorter = [&](const AdminRoute& other) {
    return other.path.size() < route.path.size();
  };
  const auto place = std::ranges::find_if(routes_, is_shorter);
  routes_.insert(place, std::move(route));
}

AdminResponse AdminRoutes::respond(HttpMethod method, std::string_view target,
                                   bool has_body) const {
  const std::string_view path = path_of_target(target);
  const std::size_t mark = target.find('?');
  const std::string_view query = mark == std::string_view::npos ? "" : target.substr(mark + 1);
  std::optional<AdminResponse> first;
  for (const AdminRoute& route : routes_) {
    const auto key = match_path(route.path, path);
    if (!key) continue;
    AdminResponse response = run_route(route, method, *key, query, has_body);
    const bool missed = response.status == HttpStatus::not_found ||
                        response.status == HttpStatus::method_not_allowed;
    if (first ? response.status == HttpStatus::ok : !missed) return response;
    if (first) continue;
    if (response.status == HttpStatus::not_found && !route.is_static && advice_) {
      append_advice(response.body, advice_(decode_key(*key)));
    }
    first = std::move(response);
  }
  if (first) return *std::move(first);
  return error_response(HttpStatus::not_found,
                        "not found; the routes are " + comma_separated(routes_, &AdminRoute::path));
}

bool AdminRoutes::is_static(std::string_view target) const {
  const std::string_view path = path_of_target(target);
  return std::ranges::any_of(routes_, [&](const AdminRoute& route) {
    return route.is_static && match_path(route.path, path);
  });
}

bool AdminRoutes::is_slow(std::string_view target) const {
  const std::string_view path = path_of_target(target);
  return std::ranges::any_of(routes_, [&](const AdminRoute& route) {
    return route.is_slow && match_path(route.path, path);
  });
}

std::string_view path_of_target(std::string_view target) {
  target = target.substr(0, target.find('?'));
  if (!target.starts_with("http://") && !target.starts_with("https://")) return target;
  return target.substr(std::min(target.find('/', target.find("//") + 2), target.size()));
}

// Linux keeps a nice value for each thread. If the call fails, the thread only keeps its priority.
void lower_thread_priority() {
  constexpr int niceness = 10;
  constexpr int lowest = 19;
  const auto thread = static_cast<id_t>(::gettid());
  const int of_process = ::getpriority(PRIO_PROCESS, static_cast<id_t>(::getpid()));
  ::setpriority(PRIO_PROCESS, thread, std::min(of_process + niceness, lowest));
}

}  // namespace muster::host
