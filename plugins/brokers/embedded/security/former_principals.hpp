// Earlier releases wrote a certificate's subject as OpenSSL does, and super.users and stored ACLs
// may still name a client that way. Such a rule keeps applying. Any thread.
#pragma once

#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <acls/authorizer.hpp>

namespace muster::embedded {

class FormerPrincipals {
 public:
  explicit FormerPrincipals(const sdk::Host& host) : host_(host) {}

  // Whether a rule's principal is certainly in the former spelling. Not every such one is.
  [[nodiscard]] static bool is_former(std::string_view principal);

  void set_rules(const acls::Policy& policy, const std::vector<acls::Binding>& bindings);
  // Returns the former spelling, or an empty string if there is no other. Warns once for each set
  // of rules that uses it.
  [[nodiscard]] std::string of(std::string_view principal) const;

 private:
  const sdk::Host host_;
  mutable std::mutex mutex_;                // guards unwarned_
  mutable std::set<std::string> unwarned_;  // principals of the rules
};

}  // namespace muster::embedded
