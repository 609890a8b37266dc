// Gets one token: the request to the issuer, its response, and the token file.
#include <client/oauth.hpp>

#include <base/ascii.hpp>
#include <client/settings.hpp>
#include <client/stream.hpp>

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <ctime>

namespace muster::client {
namespace {

namespace http = boost::beast::http;
using HttpResponse = http::response<http::string_body>;
using WallTime = std::chrono::system_clock::time_point;

constexpr std::chrono::seconds issuer_timeout{5};
// Issuers lock a client out that keeps sending a wrong secret.
constexpr std::chrono::seconds token_refusal_pause{30};
constexpr std::string_view status_prefix = "(HTTP status ";
constexpr std::uint32_t token_response_bytes_max = 256 * 1024;

bool is_one_word(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

std::string form_encoded(std::string_view text) {
  return boost::urls::encode(text, boost::urls::unreserved_chars);
}

// Returns an empty string if the member is missing or is no string.
std::string text_member(const nlohmann::json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

// Some issuers send a number as a string.
std::optional<double> number_member(const nlohmann::json& object, const char* name) {
  const auto found = object.find(name);
  if (found != object.end() && found->is_number()) return found->get<double>();
  const std::string text = text_member(object, name);
  std::int64_t number = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc()) return {};
  return static_cast<double>(number);
}

// What is left of a JWT's life by its `exp` claim. The signature is the broker's to verify.
std::optional<double> seconds_left(std::string_view token, WallTime now) {
  if (std::ranges::count(token, '.') != 2) return {};
  std::string claims(token.begin() + token.find('.') + 1, token.begin() + token.rfind('.'));
  std::ranges::replace(claims, '-', '+');
  std::ranges::replace(claims, '_', '/');
  claims.append((4 - claims.size() % 4) % 4, '=');
  const auto json = nlohmann::json::parse(from_base64(claims).value_or(""), nullptr, false);
  const auto expiry = number_member(json, "exp");
  if (!expiry) return {};
  return *expiry - std::chrono::duration<double>(now.time_since_epoch()).count();
}

// An issuer that caches its tokens may repeat the first `expires_in`, so the claim can shorten it.
// A claim in the past does not, since that is more likely a clock that is ahead.
Result<Token> checked_token(std::string value, std::optional<double> expires_in, WallTime now) {
  if (!is_one_word(value)) {
    return fail(Cause::settings, "has a token with spaces or other than ASCII characters");
  }
  std::optional<double> left = seconds_left(value, now);
  if (expires_in && (!left || *left < 1 || *expires_in < *left)) left = expires_in;
  if (!left) return Token{std::move(value), std::nullopt};
  if (*left < 1) return fail(Cause::unreachable, "has a token that has expired");
  constexpr double year = 365.0 * 24 * 3600;
  const std::chrono::seconds lifetime(static_cast<std::int64_t>(std::min(*left, year)));
  return Token{std::move(value), lifetime};
}

// Seconds since 1970, of a date in one of the three formats of RFC 9110.
std::optional<std::int64_t> http_date(const std::string& text) {
  for (const char* format : {"%a, %d %b %Y %T GMT", "%a, %d-%b-%y %T GMT", "%a %b %e %T %Y"}) {
    std::tm parts{};
    const char* const end = ::strptime(text.c_str(), format, &parts);
    if (end != nullptr && *end == '\0') return ::timegm(&parts);
  }
  return std::nullopt;
}

// A date counts from the issuer's own clock, if the response shows that.
std::chrono::seconds retry_after_in(const HttpResponse& response, WallTime now) {
  const std::string text(response[http::field::retry_after]);
  const std::int64_t longest = TokenFailure::longest_pause.count();
  std::int64_t seconds = 0;
  if (const auto date = http_date(text)) {
    seconds = *date - http_date(std::string(response[http::field::date]))
                          .value_or(std::chrono::system_clock::to_time_t(now));
  } else if (text.find_first_not_of("0123456789") == std::string::npos) {
    const auto parsed = std::from_chars(text.data(), text.data() + text.size(), seconds);
    if (parsed.ec == std::errc::result_out_of_range) seconds = longest;
  }
  return std::chrono::seconds(std::clamp<std::int64_t>(seconds, 0, longest));
}

// Only the issuer's verdict on the credentials is final. A proxy in front of an issuer that is
// being deployed may respond with any other status.
TokenFailure issuer_refusal(unsigned status, const nlohmann::json& body,
                            std::chrono::seconds retry_after) {
  constexpr std::size_t quoted_max = 300;
  std::string said = std::string(status_prefix) + std::to_string(status);
  for (const char* const name : {"error", "error_description"}) {
    const std::string text = text_member(body, name);
    if (!text.empty()) said.append(", ").append(text, 0, quoted_max);
  }
  said += ')';
  std::ranges::replace_if(said, [](char c) { return c < ' ' || c > '~'; }, ' ');
  const std::string code = text_member(body, "error");
  TokenFailure failure(Failure{Cause::unreachable, "is not available " + said});
  failure.retry_after = retry_after;
  if (retry_after.count() > 0) {
    failure.what += " and asks for a pause of " + std::to_string(retry_after.count()) + " s";
    return failure;
  }
  if (status == 408 || status == 429 || status >= 500 || code == "temporarily_unavailable" ||
      code == "server_error") {
    return failure;
  }
  if (status == 401 || ((status == 400 || status == 403) && !code.empty())) {
    failure.cause = Cause::login;
    failure.what = "refused the client id, secret or scope " + said;
    failure.retry_after = token_refusal_pause;
  } else {
    failure.what = "gave no token " + said + "; check that this is its token endpoint";
  }
  return failure;
}

// Takes one response from the front of `bytes`. Returns nothing while more must come.
Result<std::optional<HttpResponse>> take_response(std::string_view& bytes, bool ended) {
  http::response_parser<http::string_body> parser;
  parser.header_limit(token_response_bytes_max);
  parser.body_limit(token_response_bytes_max);
  boost::system::error_code error;
  try {
    while (!error && !bytes.empty() && !parser.is_done()) {
      bytes.remove_prefix(parser.put(boost::asio::const_buffer(bytes.data(), bytes.size()), error));
    }
  } catch (const std::length_error&) {
    error = http::error::header_limit;  // Beast throws for a field of 64 KiB.
  }
  if (error && error != http::error::need_more) {
    return fail(Cause::unreachable, "sent no valid HTTP response: " + error.message());
  }
  if (!parser.is_done()) {
    if (!ended) return std::nullopt;
    if (!parser.is_header_done() || !parser.need_eof()) {
      return fail(Cause::unreachable, "closed the connection before the end of its response");
    }
  }
  return parser.release();
}

std::string basic_credentials(const OAuthSettings& settings, bool is_encoded) {
  return to_base64(is_encoded ? form_encoded(settings.client_id) + ":" +
                                    form_encoded(settings.client_secret)
                              : settings.client_id + ":" + settings.client_secret);
}

// An issuer's description may repeat what it was sent, also decoded or cut short.
void hide_secret(const OAuthSettings& settings, std::string& what) {
  constexpr std::size_t telling_bytes = 8;
  std::string decoded = settings.client_secret;
  std::ranges::replace(decoded, '+', ' ');
  for (const std::string& secret :
       {settings.client_secret, form_encoded(settings.client_secret), decoded,
        basic_credentials(settings, settings.urlencodes_header)}) {
    const std::size_t at =
        what.find(secret.substr(0, telling_bytes), what.find(',', what.find(status_prefix)));
    if (at != std::string::npos) what.replace(at, std::string::npos, "[hidden])");
  }
}

std::string token_request(const OAuthSettings& settings) {
  std::string form = "grant_type=client_credentials";
  if (!settings.scope.empty()) form += "&scope=" + form_encoded(settings.scope);
  return "POST " + settings.endpoint.target + " HTTP/1.1\r\nHost: " + settings.endpoint.authority +
         "\r\nAuthorization: Basic " + basic_credentials(settings, settings.urlencodes_header) +
         "\r\nUser-Agent: muster\r\nAccept: application/json\r\nConnection: close\r\n"
         "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: " +
         std::to_string(form.size()) + "\r\n\r\n" + form;
}

Result<Stream> connect_to_issuer(const OAuthSettings& settings, const std::stop_token& stop) {
  std::optional<TlsContext> tls;
  if (settings.endpoint.uses_tls) {
    auto loaded = TlsContext::load(TlsRole::client, {.ca = settings.ca});
    if (!loaded) return std::unexpected(loaded.error());
    tls = std::move(*loaded);
  }
  auto socket = connect_within(settings.endpoint.address, issuer_timeout, stop);
  if (!socket) return std::unexpected(socket.error());
  Stream stream(std::move(*socket));
  if (!tls) return stream;
  const auto started = stream.start_tls(*tls, settings.endpoint.address.host);
  if (!started) return std::unexpected(started.error());
  return stream;
}

TokenResult<Token> ask_issuer(const OAuthSettings& settings, const std::stop_token& stop) {
  const auto unusable = [](const Failure& failure) {
    return fail(failure.cause == Cause::protocol ? Cause::unreachable : failure.cause,
                "cannot be used: " + failure.what);
  };
  auto stream = connect_to_issuer(settings, stop);
  if (!stream) return unusable(stream.error());
  const auto until = std::chrono::steady_clock::now() + issuer_timeout;
  const std::string request = token_request(settings);
  Stream::Piece unsent(reinterpret_cast<const std::uint8_t*>(request.data()), request.size());
  std::string response;
  std::array<std::uint8_t, 16384> block{};
  for (;;) {
    // The first write also runs the TLS handshake.
    const Io io = unsent.empty() ? stream->read(block) : stream->write(unsent);
    if (io.status == IoStatus::want_read || io.status == IoStatus::want_write) {
      if (ready_before(stream->descriptor(), io.status == IoStatus::want_write, until, stop)) {
        continue;
      }
      return unusable(no_response(settings.endpoint.address.text(), issuer_timeout).error());
    }
    if (io.status == IoStatus::error || (io.status == IoStatus::closed && !unsent.empty())) {
      return unusable(stream->failure());
    }
    if (!unsent.empty()) {
      unsent = unsent.subspan(io.bytes);
      continue;
    }
    response.append(reinterpret_cast<const char*>(block.data()), io.bytes);
    auto token = parse_token_response(response, io.status == IoStatus::closed,
                                      std::chrono::system_clock::now());
    if (!token) return std::unexpected(token.error());
    if (*token) return std::move(**token);
  }
}

Result<Token> read_token_file(const std::string& path) {
  auto value = read_secret(path);
  if (!value) return std::unexpected(value.error());
  auto token = checked_token(std::move(*value), {}, std::chrono::system_clock::now());
  if (!token) token.error().what.insert(0, "the token file '" + path + "' ");
  return token;
}

}  // namespace

std::string TokenEndpoint::text() const {
  return (uses_tls ? "https://" : "http://") + authority + target.substr(0, target.find('?'));
}

// The parse_uri of Boost 1.81 refuses a name that starts with an address, such as 10.0.0.1.nip.io.
Result<TokenEndpoint> parse_token_endpoint(std::string_view url) {
  TokenEndpoint endpoint{.uses_tls = url.starts_with("https://")};
  if (!is_one_word(url) || !(endpoint.uses_tls || url.starts_with("http://"))) {
    return fail(Cause::settings, "the URL must have the form https://HOST/PATH");
  }
  url = url.substr(0, url.find('#')).substr(url.find("//") + 2);
  endpoint.authority = url.substr(0, url.find_first_of("/?"));
  if (endpoint.authority.contains('@')) {
    return fail(Cause::settings, "the URL must not contain a user or a password");
  }
  endpoint.target = url.substr(endpoint.authority.size());
  if (!endpoint.target.starts_with('/')) endpoint.target.insert(0, "/");
  const bool has_port = endpoint.authority.contains(':') && !endpoint.authority.ends_with(']');
  const char* const default_port = endpoint.uses_tls ? ":443" : ":80";
  auto address = parse_address(endpoint.authority + (has_port ? "" : default_port));
  if (!address) return std::unexpected(address.error());
  endpoint.address = std::move(*address);
  return endpoint;
}

Result<void> check_extensions(const std::vector<std::string>& extensions) {
  const auto is_letter = [](char c) { return base::to_lower(c) != base::to_upper(c); };
  const auto is_printable = [](char c) { return c >= ' ' && c <= '~'; };
  for (const std::string_view extension : extensions) {
    const std::string_view name = extension.substr(0, extension.find('='));
    if (name.empty() || name == "auth" || !std::ranges::all_of(name, is_letter) ||
        extension.size() <= name.size() + 1 || !std::ranges::all_of(extension, is_printable)) {
      return fail(Cause::settings,
                  "a SASL extension must be NAME=VALUE in ASCII, with a name of letters other than "
                  "'auth'");
    }
  }
  return {};
}

TokenResult<std::optional<Token>> parse_token_response(std::string_view bytes, bool ended,
                                                       WallTime now) {
  if (bytes.size() > token_response_bytes_max) {
    return fail(Cause::unreachable, "sent a response of more than 256 KiB");
  }
  for (;;) {
    const auto taken = take_response(bytes, ended);
    if (!taken) return std::unexpected(taken.error());
    if (!*taken) return std::nullopt;
    const HttpResponse& response = **taken;
    const unsigned status = response.result_int();
    if (status / 100 == 1) continue;  // an interim response
    const auto body = nlohmann::json::parse(response.body(), nullptr, false);
    std::string value = text_member(body, "access_token");
    if (status != 200 || value.empty()) {
      return std::unexpected(issuer_refusal(status, body, retry_after_in(response, now)));
    }
    auto token = checked_token(std::move(value), number_member(body, "expires_in"), now);
    if (!token) return fail(Cause::unreachable, token.error().what);
    return std::move(*token);
  }
}

TokenResult<Token> fetch_token(const OAuthSettings& settings, const std::stop_token& stop) {
  if (!settings.token_file.empty()) return read_token_file(settings.token_file);
  auto token = ask_issuer(settings, stop);
  if (token) return token;
  std::string& what = token.error().what;
  hide_secret(settings, what);
  if (token.error().cause == Cause::login &&
      basic_credentials(settings, true) != basic_credentials(settings, false)) {
    what += "; if they are right, try sasl.oauthbearer.header.urlencode=";
    what += settings.urlencodes_header ? "false" : "true";
  }
  what.insert(0, "the token issuer " + settings.endpoint.text() + " ");
  return token;
}

std::string oauth_message(const Token& token, const OAuthSettings& settings) {
  constexpr char separator = '\x01';
  std::string message = std::string("n,,") + separator + "auth=Bearer " + token.value + separator;
  for (const std::string& extension : settings.extensions) message.append(extension) += separator;
  return message + separator;
}

}  // namespace muster::client
