#include <acls/authorizer.hpp>

#include <muster/abi/request.h>

#include <algorithm>
#include <array>
#include <mutex>
#include <unordered_map>
#include <utility>

#include <acls/hosts.hpp>

namespace muster::acls {
namespace {

using Operations = std::uint32_t;  // One bit per operation.
constexpr Operations every_operation = ~Operations{0};

constexpr bool is_single(Operation operation) {
  return operation >= Operation::read && operation <= Operation::two_phase_commit;
}

constexpr Operations bit_of(Operation operation) {
  return is_single(operation) ? Operations{1} << std::to_underlying(operation) : 0;
}

// An ALLOW also grants the operations that its own implies. A DENY does not extend to them.
constexpr Operations granted_by(Operation operation) {
  switch (operation) {
    case Operation::all: return every_operation;
    case Operation::read:
    case Operation::write:
    case Operation::remove:
    case Operation::alter: return bit_of(operation) | bit_of(Operation::describe);
    case Operation::alter_configs: return bit_of(operation) | bit_of(Operation::describe_configs);
    default: return bit_of(operation);
  }
}

struct Rule {
  HostPattern host;
  Operations allowed = 0;
  Operations denied = 0;
};

Rule rule_of(const Binding& binding) {
  Rule rule{HostPattern(binding.host)};
  if (binding.permission != Permission::allow) {
    rule.denied = is_single(binding.operation) ? bit_of(binding.operation) : every_operation;
    if (!rule.host.is_valid()) rule.host = HostPattern(wildcard);
  } else if (binding.is_concrete()) {
    rule.allowed = granted_by(binding.operation);
  }
  return rule;
}

// The rules of one resource pattern, by principal.
using Rules = std::unordered_map<std::string_view, std::vector<Rule>>;

// Collects what the patterns that apply to a resource say about one request.
struct Verdict {
  const sdk::Principal& who;
  std::string_view alias;
  Operations wanted;
  bool has_acls = false;
  bool allowed = false;
  bool denied = false;

  void add(const Rules& rules) {
    if (rules.empty()) return;
    has_acls = true;
    for (const std::string_view principal : {who.name, any_user, alias}) {
      if (principal.empty()) continue;
      const auto found = rules.find(principal);
      if (found == rules.end()) continue;
      for (const Rule& rule : found->second) {
        if (((rule.allowed | rule.denied) & wanted) == 0) continue;
        if (rule.host.matches(who.client_host)) (rule.denied != 0 ? denied : allowed) = true;
      }
    }
  }
};

// The patterns of one resource type.
struct Patterns {
  Rules everything;  // Of the wildcard.
  Rules unknown;     // Of unknown pattern types, which may apply to any name.
  std::unordered_map<std::string_view, Rules> literal;
  std::unordered_map<std::string_view, Rules> prefixed;
  std::vector<std::size_t> prefix_lengths;  // Ascending and distinct.

  Rules& rules_for(const Binding& binding) {
    const std::string_view name = binding.resource_name;
    if (binding.pattern_type == PatternType::prefixed) {
      const auto place = std::ranges::lower_bound(prefix_lengths, name.size());
      if (place == prefix_lengths.end() || *place != name.size()) {
        prefix_lengths.insert(place, name.size());
      }
      return prefixed[name];
    }
    if (binding.pattern_type != PatternType::literal) return unknown;
    return name == wildcard ? everything : literal[name];
  }

  // Adds the patterns, other than the wildcard, that cover every name that starts with `name`.
  void add_covering(std::string_view name, Verdict& verdict) const {
    verdict.add(unknown);
    for (const std::size_t length : prefix_lengths) {
      if (length > name.size()) break;
      const auto found = prefixed.find(name.substr(0, length));
      if (found != prefixed.end()) verdict.add(found->second);
    }
  }

  void add_matching(std::string_view name, Verdict& verdict) const {
    add_covering(name, verdict);
    if (const auto found = literal.find(name); found != literal.end()) verdict.add(found->second);
  }
};

constexpr bool is_indexed(ResourceType type) {
  return type >= ResourceType::topic && type <= ResourceType::user;
}

}  // namespace

Policy Policy::parse(std::string_view super_users, bool allow_if_no_acl) {
  Policy policy{{}, allow_if_no_acl};
  while (!super_users.empty()) {
    std::string_view user = super_users.substr(0, super_users.find(';'));
    super_users.remove_prefix(std::min(user.size() + 1, super_users.size()));
    const auto is_blank = [](unsigned char c) { return c <= ' '; };
    while (!user.empty() && is_blank(static_cast<unsigned char>(user.front()))) {
      user.remove_prefix(1);
    }
    while (!user.empty() && is_blank(static_cast<unsigned char>(user.back()))) {
      user.remove_suffix(1);
    }
    if (user.empty()) continue;
    if (!user.contains(':')) {
      throw sdk::Failure(
          MUSTER_INVALID_ARGUMENT,
          sdk::text("super.users: '", user, "' has no principal type; write User:", user));
    }
    policy.super_users.emplace_back(user);
  }
  return policy;
}

Policy Policy::read(const sdk::Options& options) {
  const auto name = [](const muster_option& option) { return option.name; };
  return parse(sdk::StringOption(options, name(super_users_option))(),
               sdk::BoolOption(options, name(allow_everyone_option))());
}

bool Policy::is_super_user(std::string_view principal) const {
  return principal == MUSTER_HOST_PRINCIPAL ||
         std::ranges::find(super_users, principal) != super_users.end();
}

struct AclSet::Index {
  std::array<Patterns, static_cast<std::size_t>(ResourceType::user) + 1> by_type;
};

AclSet::AclSet(std::vector<Binding> bindings) : bindings_(std::move(bindings)) {
  std::ranges::sort(bindings_);
  bindings_.erase(std::unique(bindings_.begin(), bindings_.end()), bindings_.end());
  auto index = std::make_unique<Index>();
  for (const Binding& binding : bindings_) {
    if (!is_indexed(binding.resource_type)) continue;
    Patterns& patterns = index->by_type[static_cast<std::size_t>(binding.resource_type)];
    patterns.rules_for(binding)[binding.principal].push_back(rule_of(binding));
  }
  index_ = std::move(index);
}

AclSet::~AclSet() = default;

bool AclSet::allows(const Policy& policy, const sdk::Principal& who, Operation operation,
                    ResourceType type, std::string_view name, std::string_view alias) const {
  if (policy.is_super_user(who.name) || policy.is_super_user(alias)) return true;
  if (!is_indexed(type) || !is_single(operation)) return false;
  Verdict verdict{who, alias, bit_of(operation)};
  const Patterns& patterns = index_->by_type[static_cast<std::size_t>(type)];
  // Kafka's search passes over the wildcard for a longer name that starts with an asterisk.
  if (name == wildcard || !name.starts_with(wildcard)) verdict.add(patterns.everything);
  patterns.add_matching(name, verdict);
  return verdict.has_acls ? verdict.allowed && !verdict.denied : policy.allow_if_no_acl;
}

bool AclSet::allows_any(const Policy& policy, const sdk::Principal& who, Operation operation,
                        ResourceType type, std::string_view alias) const {
  // Kafka covers super users and allow.everyone.if.no.acl.found by asking about this name.
  if (allows(policy, who, operation, type, "hardcode", alias)) return true;
  if (!is_indexed(type) || !is_single(operation)) return false;
  const Patterns& patterns = index_->by_type[static_cast<std::size_t>(type)];
  return std::ranges::any_of(bindings_, [&](const Binding& binding) {
    // As in Kafka, implied operations do not count here.
    if (binding.resource_type != type || binding.permission != Permission::allow ||
        (binding.operation != operation && binding.operation != Operation::all) ||
        (binding.principal != who.name && binding.principal != any_user &&
         (alias.empty() || binding.principal != alias)) ||
        !binding.is_concrete() || !HostPattern(binding.host).matches(who.client_host)) {
      return false;
    }
    Verdict verdict{who, alias, bit_of(operation)};
    verdict.add(patterns.everything);
    if (binding.pattern_type == PatternType::prefixed) {
      patterns.add_covering(binding.resource_name, verdict);
    } else if (binding.resource_name == wildcard) {
      verdict.add(patterns.unknown);
    } else {
      patterns.add_matching(binding.resource_name, verdict);
    }
    return !verdict.denied;
  });
}

Authorizer::Authorizer(Policy policy)
    : policy_(std::move(policy)), acls_(std::make_shared<const AclSet>()) {}

void Authorizer::replace(std::vector<Binding> bindings) {
  auto acls = std::make_shared<const AclSet>(std::move(bindings));
  const std::unique_lock lock(mutex_);
  acls_.swap(acls);  // The previous set is freed after the lock is released.
}

sdk::Snapshot<AclSet> Authorizer::acls() const {
  const std::shared_lock lock(mutex_);
  return acls_;
}

bool Authorizer::allows(const sdk::Principal& who, sdk::Operation operation, sdk::Resource type,
                        std::string_view name, std::string_view alias) const {
  // A plugin can pass any number, which must not wrap around to a known one.
  if (!std::in_range<std::int8_t>(std::to_underlying(operation)) ||
      !std::in_range<std::int8_t>(std::to_underlying(type))) {
    return false;
  }
  const std::shared_lock lock(mutex_);
  return acls_->allows(policy_, who, static_cast<Operation>(operation),
                       static_cast<ResourceType>(type), name, alias);
}

bool Authorizer::allows_any(const sdk::Principal& who, sdk::Operation operation, sdk::Resource type,
                            std::string_view alias) const {
  const sdk::Snapshot<AclSet> current = acls();
  return current->allows_any(policy_, who, static_cast<Operation>(operation),
                             static_cast<ResourceType>(type), alias);
}

}  // namespace muster::acls
