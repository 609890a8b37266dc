// Gives each input to the parsers of the client library and of --command-config. What a parser
// accepts must survive being written and parsed again.
#include "cli/client/command_config.hpp"

#include <client/fronting.hpp>
#include <client/oauth.hpp>
#include <client/setup.hpp>
#include <client/socket.hpp>
#include <client/throttle_time.hpp>

#include <algorithm>
#include <cstdlib>

namespace muster::client {
namespace {

void require(bool holds) {
  if (!holds) std::abort();
}

void parse_sasl(std::string_view text) {
  if (const auto plain = parse_plain(text)) {
    require(plain->authzid +
                SaslLogin(Mechanism::plain, plain->user, plain->password, "").message() ==
            text);
  }
  if (const auto first = parse_client_first(text)) {
    require(first->gs2_header + first->bare == text);
    const SaslLogin again(Mechanism::scram_sha_256, first->user, "p", first->nonce);
    require(parse_client_first(again.message()).value().user == first->user);
  }
  if (const auto first = parse_server_first(text)) {
    require(parse_server_first(first->text()).value().salt == first->salt);
  }
  if (const auto last = parse_client_final(text)) {
    require(last->without_proof + ",p=" + to_base64(last->proof) == text);
  }
  if (const auto last = parse_server_final(text)) require(text.starts_with(last->text()));
}

// Neither a URL nor a token can add a line to a request or a field to a SASL message.
void parse_oauth(std::string_view text) {
  if (const auto endpoint = parse_token_endpoint(text)) {
    require((endpoint->authority + endpoint->target).find_first_of(" \r\n") == std::string::npos);
    require(parse_token_endpoint(endpoint->text()).value().address == endpoint->address);
  }
  const auto whole = parse_token_response(text, true, {});
  require(!whole || whole->has_value());
  const auto early = parse_token_response(text, false, {});
  if (early && *early) require(whole && (*whole)->value == (*early)->value);
  if (!whole) {
    const std::chrono::seconds pause = whole.error().retry_after;
    return require(pause.count() >= 0 && pause <= TokenFailure::longest_pause);
  }
  require(std::ranges::count(oauth_message(**whole, {}), '\x01') == 3);
  require((*whole)->lifetime.value_or(std::chrono::seconds(1)).count() > 0);
}

// The input is a sequence of responses, each after one byte with its size.
void set_up(protocol::Bytes input) {
  ConnectionSetup setup({.protocol = SecurityProtocol::sasl_ssl, .user = "u", .password = "p"}, "");
  while (!setup.done() && !input.empty() && input[0] < input.size()) {
    if (!setup.receive(input.subspan(1, input[0]))) return;
    input = input.subspan(input[0] + 1U);
  }
}

}  // namespace
}  // namespace muster::client

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace client = muster::client;
  const muster::protocol::Bytes input(data, size);
  const std::string_view text = muster::protocol::as_text(input);
  client::parse_sasl(text);
  client::parse_oauth(text);
  client::set_up(input);
  if (size >= 2) {
    client::require(client::throttle_time(input[0] % 96, input[1] % 16, input.subspan(2)).count() >=
                    0);
  }
  if (const auto address = client::parse_address(text)) {
    client::require(client::parse_address(address->text()).value() == *address);
  }
  if (client::RealAddresses real; client::add_real_address(real, text)) {
    client::require(real.begin()->first >= 0 && !client::add_real_address(real, text));
  }
  if (const auto config = muster::host::parse_command_config(text, "file")) {
    client::require(!uses_sasl(config->settings.protocol) || !config->settings.password.empty() ||
                    config->settings.oauth_message);
  }
  return 0;
}
