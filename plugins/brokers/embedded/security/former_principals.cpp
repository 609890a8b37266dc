// See former_principals.hpp.
#include "security/former_principals.hpp"

#include <client/subject.hpp>

namespace muster::embedded {
namespace {

constexpr std::string_view subject_prefix = "User:";

}  // namespace

bool FormerPrincipals::is_former(std::string_view principal) {
  return principal.starts_with(subject_prefix) &&
         client::has_openssl_keyword(principal.substr(subject_prefix.size()));
}

void FormerPrincipals::set_rules(const acls::Policy& policy,
                                 const std::vector<acls::Binding>& bindings) {
  std::set<std::string> named(policy.super_users.begin(), policy.super_users.end());
  for (const acls::Binding& binding : bindings) {
    if (binding.principal.contains('=')) named.insert(binding.principal);
  }
  const std::lock_guard lock(mutex_);
  unwarned_.swap(named);
}

std::string FormerPrincipals::of(std::string_view principal) const {
  if (!principal.starts_with(subject_prefix)) return {};
  std::string former = client::openssl_subject(principal.substr(subject_prefix.size()));
  if (former.empty()) return former;
  former.insert(0, subject_prefix);
  const std::lock_guard lock(mutex_);
  if (unwarned_.erase(former) != 0) {
    host_.warn("super.users or an ACL names '", former,
               "', which still applies but which Kafka would not match; write '", principal, "'");
  }
  return former;
}

}  // namespace muster::embedded
