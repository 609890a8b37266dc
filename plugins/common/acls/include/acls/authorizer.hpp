// Decides requests against a set of ACLs, with the verdicts of Kafka's StandardAuthorizer.
#pragma once

#include <cstdint>
#include <memory>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <vector>

#include <acls/binding.hpp>
#include <muster/sdk/host.hpp>
#include <muster/sdk/options.hpp>
#include <muster/sdk/snapshot.hpp>

namespace muster::acls {

// A broker that uses Policy::read declares both options.
inline constexpr sdk::DeclaredOption super_users_option =
    sdk::string_option("super.users")
        .by_default("")
        .doc("Principals that have every right, separated by semicolons: User:admin;User:ops.")
        .since("0.1.0");
inline constexpr sdk::DeclaredOption allow_everyone_option =
    sdk::bool_option("allow.everyone.if.no.acl.found")
        .by_default("false")
        .doc("Whether everyone may use a resource that no ACL applies to.")
        .since("0.1.0");

struct Policy {
  std::vector<std::string> super_users;
  bool allow_if_no_acl = false;

  // Both throw sdk::Failure if a super user is not of the form TYPE:NAME.
  [[nodiscard]] static Policy parse(std::string_view super_users, bool allow_if_no_acl);
  [[nodiscard]] static Policy read(const sdk::Options& options);

  // The host's own principal is always a super user.
  [[nodiscard]] bool is_super_user(std::string_view principal) const;
};

// An immutable set of ACLs, indexed by resource and principal. Any thread.
//
// A binding that is not concrete fails closed. It grants nothing, and unless its permission is
// ALLOW it denies: every operation if its operation is unknown, and on every resource of its type
// if its pattern type is unknown. A binding for an unknown resource type affects no request.
class AclSet {
 public:
  explicit AclSet(std::vector<Binding> bindings = {});
  ~AclSet();

  // Sorted and distinct.
  [[nodiscard]] const std::vector<Binding>& bindings() const { return bindings_; }

  // The rules for `alias`, unless it is empty, apply to `who` like its own.
  [[nodiscard]] bool allows(const Policy& policy, const sdk::Principal& who, Operation operation,
                            ResourceType type, std::string_view name,
                            std::string_view alias = {}) const;
  // Whether `who` may do `operation` on at least one resource of the type, as InitProducerId asks
  // about topics. Its time is linear in the size of the set.
  [[nodiscard]] bool allows_any(const Policy& policy, const sdk::Principal& who,
                                Operation operation, ResourceType type,
                                std::string_view alias = {}) const;

 private:
  struct Index;

  std::vector<Binding> bindings_;
  std::unique_ptr<const Index> index_;  // Points into bindings_.
};

// A policy and the current ACLs, which are empty at first. Any thread.
class Authorizer {
 public:
  explicit Authorizer(Policy policy);

  // Builds the index on the calling thread. Decisions that start after the call use the new ACLs.
  void replace(std::vector<Binding> bindings);
  [[nodiscard]] sdk::Snapshot<AclSet> acls() const;
  [[nodiscard]] const Policy& policy() const { return policy_; }

  [[nodiscard]] bool allows(const sdk::Principal& who, sdk::Operation operation, sdk::Resource type,
                            std::string_view name, std::string_view alias = {}) const;
  [[nodiscard]] bool allows_any(const sdk::Principal& who, sdk::Operation operation,
                                sdk::Resource type, std::string_view alias = {}) const;

 private:
  Policy policy_;
  mutable std::shared_mutex mutex_;  // Guards acls_.
  std::shared_ptr<const AclSet> acls_;
};

}  // namespace muster::acls
