// ACL bindings and filters as Kafka's ACL APIs define them. The enums hold Kafka's wire numbers,
// and a value that was read from the wire may be none of the named ones.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace muster::acls {

enum class ResourceType : std::int8_t {
  any = 1,
  topic = 2,
  group = 3,
  cluster = 4,
  transactional_id = 5,
  delegation_token = 6,
  user = 7,
};
enum class PatternType : std::int8_t { any = 1, match = 2, literal = 3, prefixed = 4 };
enum class Operation : std::int8_t {
  any = 1,
  all = 2,
  read = 3,
  write = 4,
  create = 5,
  remove = 6,
  alter = 7,
  describe = 8,
  cluster_action = 9,
  describe_configs = 10,
  alter_configs = 11,
  idempotent_write = 12,
  create_tokens = 13,
  describe_tokens = 14,
  two_phase_commit = 15,
};
enum class Permission : std::int8_t { any = 1, deny = 2, allow = 3 };

inline constexpr std::string_view wildcard = "*";  // Any host, or any literal resource name.
inline constexpr std::string_view any_user = "User:*";
inline constexpr std::string_view cluster_name = "kafka-cluster";

// Bindings sort by resource pattern first, which is how DescribeAcls groups them.
struct Binding {
  ResourceType resource_type{};
  std::string resource_name;
  PatternType pattern_type{};
  std::string principal;
  std::string host;
  Operation operation{};
  Permission permission{};

  auto operator<=>(const Binding&) const = default;

  // Whether every enum has a value that a stored ACL can have, which excludes ANY and MATCH.
  [[nodiscard]] bool is_concrete() const;
  // Why CreateAcls refuses the binding with INVALID_REQUEST, or nothing if it is valid.
  [[nodiscard]] std::optional<std::string> fault() const;
  // For messages: "ALLOW User:alice from * to READ on TOPIC LITERAL orders".
  [[nodiscard]] std::string to_string() const;
};

// The filter of DescribeAcls and DeleteAcls. By default it matches every binding.
struct Filter {
  ResourceType resource_type = ResourceType::any;
  std::optional<std::string_view> resource_name{};
  PatternType pattern_type = PatternType::any;
  std::optional<std::string_view> principal{};
  std::optional<std::string_view> host{};
  Operation operation = Operation::any;
  Permission permission = Permission::any;

  // Why the filter is invalid, or nothing if it is valid.
  [[nodiscard]] std::optional<std::string> fault() const;
  [[nodiscard]] bool matches(const Binding& binding) const;
};

}  // namespace muster::acls
