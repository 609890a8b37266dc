// See logins.hpp.
#include "security/logins.hpp"

#include <algorithm>
#include <array>
#include <filesystem>

#include <muster/sdk/text.hpp>

#include "security/users_file.hpp"

namespace muster::embedded {
namespace {

using client::Mechanism;

bool has_sasl_listener(const sdk::Host& host) {
  return std::ranges::any_of(host.listeners(), &sdk::Listener::sasl);
}

// Without a SASL listener the option has no effect, so a Kafka configuration may name others.
std::vector<Mechanism> enabled_mechanisms(const sdk::Host& host, const Settings& settings) {
  std::vector<Mechanism> enabled;
  bool valid = !settings.sasl_mechanisms.empty();
  for (const std::string& name : settings.sasl_mechanisms) {
    const auto mechanism = client::parse_mechanism(name);
    valid = valid && mechanism;
    if (mechanism && std::ranges::count(enabled, *mechanism) == 0) enabled.push_back(*mechanism);
  }
  if (valid || !has_sasl_listener(host)) return enabled;
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                     "sasl.enabled.mechanisms must list one or more of PLAIN, SCRAM-SHA-256 and "
                     "SCRAM-SHA-512, and no other mechanism");
}

Logins::Step login_refused(std::string_view why) {
  return {.error = Error::sasl_authentication_failed,
          .message = sdk::text("Authentication failed: ", why),
          .cause = std::string(why)};
}

// The name of an unknown user stays out of the log, since it may be a mistyped password.
Logins::Step wrong_credentials(Mechanism mechanism, const std::string& user, bool known) {
  Logins::Step step = login_refused("Invalid username or password");
  if (mechanism != Mechanism::plain) {
    step.message = sdk::text(
        "Authentication failed during authentication due to invalid credentials with SASL "
        "mechanism ",
        client::name(mechanism));
  }
  step.cause = sdk::text(known ? "wrong password for user '" + user + "'" : "unknown user",
                         " with ", client::name(mechanism));
  return step;
}

constexpr std::string_view other_authzid = "The authorization id differs from the username";

}  // namespace

Logins::Logins(const sdk::Host& host, const Settings& settings, const AccessControl& access)
    : host_(host),
      access_(access),
      users_path_(settings.users_file),
      mechanisms_(enabled_mechanisms(host, settings)) {
  users_.set(std::make_shared<const FileUsers>());
  read_users_file();
  if (users_path_.empty()) return;
  const auto users = users_.get();
  host_.info("read users file=", users_path_, " users=", users->size());
}

void Logins::check(const sdk::Host& host, const Settings& settings, const sdk::Findings& out) {
  enabled_mechanisms(host, settings);
  std::vector<std::string> warnings;
  const bool has_users = !read_users(settings.users_file, warnings).empty();
  for (const std::string& warning : warnings) out.note(warning);
  if (has_sasl_listener(host) && !has_users) {
    out.note("sasl.users.file names no users, so only stored SCRAM credentials can log in");
  }
  if (!has_users) return;
  if (!has_sasl_listener(host)) out.note("sasl.users.file has no effect without a SASL listener");
  using std::filesystem::perms;
  if ((std::filesystem::status(settings.users_file).permissions() & perms::others_read) !=
      perms::none) {
    out.note(sdk::text("every user of this machine can read the passwords in '",
                       settings.users_file, "'; restrict it with chmod 600"));
  }
}

void Logins::reload() {
  const auto before = users_.get();
  read_users_file();
  const auto after = users_.get();
  for (const auto& [name, user] : *after) {
    const auto old = before->find(name);
    if (old == before->end()) {
      host_.info("added user '", name, "'");
    } else if (old->second.password_digest != user.password_digest) {
      host_.info("changed the password of user '", name, "'");
    }
  }
  for (const auto& [name, user] : *before) {
    if (!after->contains(name)) host_.info("removed user '", name, "'");
  }
}

void Logins::read_users_file() {
  const auto before = users_.get();
  std::vector<std::string> warnings;
  auto users = std::make_shared<FileUsers>();
  for (const auto& [name, password] : read_users(users_path_, warnings)) {
    FileUser& user = (*users)[name];
    user.password_digest = digest("password", password);
    const auto old = before->find(name);
    if (old != before->end() && old->second.password_digest == user.password_digest) {
      user.keys = old->second.keys;
      continue;
    }
    for (const Mechanism mechanism : mechanisms_) {
      if (mechanism == Mechanism::plain) continue;
      user.keys[mechanism] = client::scram_keys(
          mechanism, client::salted_password(mechanism, password, salt_for(name, mechanism),
                                             client::scram_iterations_min));
    }
  }
  for (const std::string& warning : warnings) host_.warn(warning);
  users_.set(std::move(users));
}

bool Logins::begin(std::uint64_t connection, std::string_view mechanism) {
  const auto wanted = client::parse_mechanism(mechanism);
  const std::lock_guard lock(mutex_);
  exchanges_.erase(connection);
  if (!wanted || std::ranges::count(mechanisms_, *wanted) == 0) return false;
  exchanges_[connection].mechanism = *wanted;
  return true;
}

void Logins::gone(std::uint64_t connection) {
  const std::lock_guard lock(mutex_);
  exchanges_.erase(connection);
}

Logins::Step Logins::step(std::uint64_t connection, std::string_view message) {
  const std::lock_guard lock(mutex_);
  auto entry = exchanges_.extract(connection);
  if (!entry) {
    const std::string why = "SaslAuthenticate requires a successful SaslHandshake before it";
    return {.error = Error::illegal_sasl_state, .message = why, .cause = why};
  }
  if (message.size() > message_bytes_max) {
    return login_refused(sdk::text("The message is longer than ", message_bytes_max, " bytes"));
  }
  Exchange& exchange = entry.mapped();
  if (exchange.mechanism == Mechanism::plain) return plain(message);
  if (!exchange.challenge.nonce.empty()) return scram_final(exchange, message);
  Step step = scram_first(exchange, message);
  if (step.error == Error::none) exchanges_.insert(std::move(entry));
  return step;
}

Logins::Step Logins::plain(std::string_view message) const {
  const auto login = client::parse_plain(message);
  if (!login) return login_refused(login.error().what);
  if (!login->authzid.empty() && login->authzid != login->user) return login_refused(other_authzid);
  const auto users = users_.get();
  const auto user = users->find(login->user);
  const bool known = user != users->end();
  // Digests have one length, so the comparison does not reveal the password's.
  const std::string given = digest("password", login->password);
  const bool equal = client::secrets_equal(given, known ? user->second.password_digest : given);
  if (!equal || !known) return wrong_credentials(Mechanism::plain, login->user, known);
  return {.user = login->user};
}

Logins::Step Logins::scram_first(Exchange& exchange, std::string_view message) const {
  auto first = client::parse_client_first(message);
  if (!first) return login_refused(first.error().what);
  if (first->uses_token()) return login_refused("This broker has no delegation tokens");
  if (!first->authzid.empty() && first->authzid != first->user) return login_refused(other_authzid);
  std::array<std::uint8_t, 24> nonce{};
  host_.fill_random(nonce);
  const Credential credential = find(first->user, exchange.mechanism).credential;
  exchange.challenge = {first->nonce + client::to_base64(protocol::as_text(nonce)), credential.salt,
                        credential.iterations};
  exchange.first = *std::move(first);
  return {.message = exchange.challenge.text()};
}

Logins::Step Logins::scram_final(const Exchange& exchange, std::string_view message) const {
  const auto last = client::parse_client_final(message);
  if (!last) return login_refused(last.error().what);
  const auto& [mechanism, first, challenge] = exchange;
  // Before 2.6.1, librdkafka puts its own nonce in front again.
  const bool same_nonce =
      last->nonce == challenge.nonce || last->nonce == first.nonce + challenge.nonce;
  if (!same_nonce || last->channel_binding != first.gs2_header) {
    return login_refused("The final SCRAM message does not belong to this login");
  }
  // The credential is looked up again, because it may have been revoked since the first step.
  const auto [credential, known] = find(first.user, mechanism);
  const std::string text = client::auth_message(first.bare, challenge.text(), last->without_proof);
  if (!client::proof_is_valid(mechanism, credential.keys.stored_key, text, last->proof) || !known) {
    return wrong_credentials(mechanism, first.user, known);
  }
  const client::ScramServerFinal proof{
      {}, client::server_signature(mechanism, credential.keys.server_key, text)};
  return {.message = proof.text(), .user = first.user};
}

Logins::Found Logins::find(const std::string& user, Mechanism mechanism) const {
  const std::string salt = salt_for(user, mechanism);
  Found found{{salt, client::scram_iterations_min, client::scram_keys(mechanism, salt)}, false};
  const auto stored = access_.credentials();
  const auto listed = users_.get();
  if (const auto at = stored->find({user, mechanism}); at != stored->end()) {
    found = {at->second, true};
  } else if (const auto entry = listed->find(user); entry != listed->end()) {
    found.credential.keys = entry->second.keys.at(mechanism);
    found.known = true;
  }
  return found;
}

// An HMAC with the broker's own key.
std::string Logins::digest(std::string_view purpose, std::string_view text) const {
  return client::server_signature(Mechanism::scram_sha_256, access_.salt_key(),
                                  sdk::text(purpose, ":", text));
}

// It looks like a salt from Kafka's admin client: 25 digits in base 36.
std::string Logins::salt_for(const std::string& user, Mechanism mechanism) const {
  constexpr std::string_view digits = "0123456789abcdefghijklmnopqrstuvwxyz";
  std::string salt = digest(client::name(mechanism), user).substr(0, 25);
  for (char& digit : salt) digit = digits[static_cast<std::uint8_t>(digit) % digits.size()];
  return salt;
}

}  // namespace muster::embedded
