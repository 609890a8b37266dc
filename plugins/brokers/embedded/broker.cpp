// See broker.hpp.
#include "broker.hpp"

#include <algorithm>

#include "apis/produce_waits.hpp"
#include "log/disk_storage.hpp"
#include "security/logins.hpp"

namespace muster::embedded {
namespace {

constexpr std::size_t key_end = [] {
  std::int16_t most = 0;
  for (const Api& api : api_table) most = std::max(most, api.claim.key);
  return static_cast<std::size_t>(most) + 1;
}();

// By API key.
constexpr auto handlers = [] {
  std::array<decltype(Api::handle), key_end> all{};
  for (const Api& api : api_table) all[static_cast<std::size_t>(api.claim.key)] = api.handle;
  return all;
}();

}  // namespace

void Broker::handle(const sdk::Request& request, sdk::Answer answer) {
  const auto key = static_cast<std::size_t>(request.api_key());
  if (key >= handlers.size() || handlers[key] == nullptr) return answer.close();
  handlers[key](core_, request, answer);
}

void Broker::gone(std::uint64_t connection) {
  core_.waits.gone(connection);
  core_.produce_waits->gone(connection);
  core_.logins->gone(connection);
}

bool Broker::acls_allow(const sdk::Principal& who, sdk::Operation operation, sdk::Resource type,
                        std::string_view name) const {
  return core_.access->allows(who, operation, type, name);
}

std::string Broker::not_ready() const {
  const std::string reason = core_.logs->not_ready();
  return reason.empty() ? core_.group_commit.not_ready() : reason;
}

void Broker::reload_secrets() { core_.logins->reload(); }

void Broker::check_setup(const sdk::Host& host, const sdk::Options& values,
                         const sdk::Findings& out) {
  const Settings settings(values);
  Logins::check(host, settings, out);
  const acls::Policy* const policy = settings.acl_policy ? &*settings.acl_policy : nullptr;
  if (policy == nullptr && !sdk::StringOption(values, "super.users")().empty()) {
    out.note(
        "super.users has no effect: authorization is off, so every client may do everything; "
        "set authorizer.class.name=standard");
  }
  for (const std::string& user :
       policy != nullptr ? policy->super_users : std::vector<std::string>()) {
    if (!FormerPrincipals::is_former(user)) continue;
    out.note(sdk::text("super.users names '", user,
                       "', which still applies but which Kafka would not match; the log gives the "
                       "principal when that client connects"));
  }
  if (policy != nullptr && policy->super_users.empty() && !policy->allow_if_no_acl) {
    out.note(
        "super.users is empty, so a Kafka client can manage ACLs only if a stored ACL lets it");
  }
  if (settings.durable && sdk::Int64Option(values, "log.flush.interval.messages")() > 1) {
    out.note(
        "log.flush.interval.messages is above 1, so a power failure can lose acknowledged records");
  }
  if (policy != nullptr && !settings.durable) {
    out.note("with log.storage=memory, ACLs are lost when the process exits");
  }
}

void Broker::verify(const sdk::Host& host, const sdk::Options& values, const sdk::Findings& out) {
  const Settings settings(values);
  if (settings.durable) DiskStorage::verify(log_folder(host, settings), out);
}

void Broker::repair(const sdk::Host& host, const sdk::Options& values, const sdk::Findings& out) {
  const Settings settings(values);
  if (settings.durable) DiskStorage::repair(log_folder(host, settings), random_uuid(host), out);
}

}  // namespace muster::embedded
