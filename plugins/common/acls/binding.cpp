#include <acls/binding.hpp>

#include <array>
#include <utility>

#include <acls/hosts.hpp>
#include <muster/sdk/text.hpp>

namespace muster::acls {
namespace {

template <class Enum>
bool is_between(Enum value, Enum first, Enum last) {
  return first <= value && value <= last;
}

// `names` starts at the value 1.
template <class Enum, std::size_t Count>
std::string enum_name(Enum value, const std::array<const char*, Count>& names) {
  const int number = std::to_underlying(value);
  if (number < 1 || std::cmp_greater(number, Count)) return sdk::text("UNKNOWN(", number, ')');
  return names[static_cast<std::size_t>(number - 1)];
}

std::string name_of(ResourceType type) {
  return enum_name(type, std::array{"ANY", "TOPIC", "GROUP", "CLUSTER", "TRANSACTIONAL_ID",
                                    "DELEGATION_TOKEN", "USER"});
}
std::string name_of(PatternType type) {
  return enum_name(type, std::array{"ANY", "MATCH", "LITERAL", "PREFIXED"});
}
std::string name_of(Operation operation) {
  return enum_name(operation, std::array{"ANY", "ALL", "READ", "WRITE", "CREATE", "DELETE", "ALTER",
                                         "DESCRIBE", "CLUSTER_ACTION", "DESCRIBE_CONFIGS",
                                         "ALTER_CONFIGS", "IDEMPOTENT_WRITE", "CREATE_TOKENS",
                                         "DESCRIBE_TOKENS", "TWO_PHASE_COMMIT"});
}
std::string name_of(Permission permission) {
  return enum_name(permission, std::array{"ANY", "DENY", "ALLOW"});
}

// Names the first enum of a binding or filter that is unknown, or lies below its value in `least`.
template <class Acl>
std::optional<std::string> enum_fault(const Acl& acl, const Filter& least) {
  if (!is_between(acl.resource_type, least.resource_type, ResourceType::user)) {
    return sdk::text("The resource type ", name_of(acl.resource_type), " is not valid here.");
  }
  if (!is_between(acl.pattern_type, least.pattern_type, PatternType::prefixed)) {
    return sdk::text("The pattern type ", name_of(acl.pattern_type), " is not valid here.");
  }
  if (!is_between(acl.operation, least.operation, Operation::two_phase_commit)) {
    return sdk::text("The operation ", name_of(acl.operation), " is not valid here.");
  }
  if (!is_between(acl.permission, least.permission, Permission::allow)) {
    return sdk::text("The permission type ", name_of(acl.permission), " is not valid here.");
  }
  return std::nullopt;
}

constexpr Filter least_concrete{.resource_type = ResourceType::topic,
                                .pattern_type = PatternType::literal,
                                .operation = Operation::all,
                                .permission = Permission::deny};

bool pattern_matches(const Filter& filter, const Binding& binding) {
  if (filter.pattern_type != PatternType::match) {
    return (filter.pattern_type == PatternType::any ||
            filter.pattern_type == binding.pattern_type) &&
           (!filter.resource_name || *filter.resource_name == binding.resource_name);
  }
  // MATCH selects the bindings that apply to the resource of that name.
  if (!filter.resource_name) return true;
  if (binding.pattern_type == PatternType::prefixed) {
    return filter.resource_name->starts_with(binding.resource_name);
  }
  return binding.resource_name == wildcard || binding.resource_name == *filter.resource_name;
}

}  // namespace

bool Binding::is_concrete() const { return !enum_fault(*this, least_concrete); }

std::optional<std::string> Binding::fault() const {
  if (auto fault = enum_fault(*this, least_concrete)) return fault;
  if (resource_name.empty()) return "The resource name of an ACL cannot be empty.";
  if (resource_type == ResourceType::cluster && resource_name != cluster_name) {
    return sdk::text("The CLUSTER resource must be named ", cluster_name, '.');
  }
  if (!principal.contains(':')) {
    return sdk::text("The principal '", principal, "' needs a type, as in User:alice.");
  }
  if (host.empty()) return "The host of an ACL cannot be empty; use * for every host.";
  if (!HostPattern(host).is_valid()) {
    return sdk::text("The host '", host, "' is not a CIDR range such as 10.0.0.0/8.");
  }
  return std::nullopt;
}

std::string Binding::to_string() const {
  return sdk::text(name_of(permission), ' ', principal, " from ", host, " to ", name_of(operation),
                   " on ", name_of(resource_type), ' ', name_of(pattern_type), ' ', resource_name);
}

std::optional<std::string> Filter::fault() const { return enum_fault(*this, Filter{}); }

bool Filter::matches(const Binding& binding) const {
  return (resource_type == ResourceType::any || resource_type == binding.resource_type) &&
         (!principal || *principal == binding.principal) && (!host || *host == binding.host) &&
         (operation == Operation::any || operation == binding.operation) &&
         (permission == Permission::any || permission == binding.permission) &&
         pattern_matches(*this, binding);
}

}  // namespace muster::acls
