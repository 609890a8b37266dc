// Asks the upstream for its ACLs, and for the configs that determine how its brokers apply them.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <acls/authorizer.hpp>
#include <client/cluster_call.hpp>

#include "probes/plan.hpp"

namespace muster::gateway {

class Upstream;

struct Survey {
  enum class Outcome : std::uint8_t { failed, unsecured, copied };

  Outcome outcome = Outcome::failed;
  std::vector<acls::Binding> bindings{};
  // Why the ACLs or the configs could not be read, if trying again may help.
  std::string failure{};
  // What an operator has to change: a missing right, or a config that Muster cannot reproduce.
  std::vector<std::string> problems{};
  // The right for want of which the ACLs or the configs could not be read.
  std::optional<probes::Question> missing_right{};
  // What may differ between Muster and the upstream, which hides it. Empty if nothing does.
  std::string doubt{};
  // A right that Muster grants to everyone, and that the upstream may grant only to super users.
  std::optional<probes::Question> doubted_right{};
  // Whether at least one broker showed its configs.
  bool saw_configs = false;
  // Whether a call failed because no broker could be reached, or none responded.
  bool is_unreachable = false;
  // The error with which the upstream responded to DescribeAcls, unless it has no authorizer.
  std::int16_t acls_error = 0;
};

struct SurveyScope {
  bool configs = false;          // Reads every broker's configs, if the upstream has an authorizer.
  bool allow_if_no_acl = false;  // Muster's own setting, which must not exceed the upstream's.
  std::int32_t node = client::any_node;  // The broker that is asked for the ACLs.
};

// Whether no ACL applies to the resource, so that allow.everyone.if.no.acl.found decides.
[[nodiscard]] bool has_no_acl(const acls::AclSet& acls, const probes::Question& right);

inline constexpr std::string_view allow_everyone_problem =
    "allow.everyone.if.no.acl.found is true here but not on the upstream, so Muster would allow "
    "what the upstream denies; set it to false";

using SurveyDone = std::move_only_function<void(Survey)>;

// `done` runs once, on the service thread.
void survey_upstream(Upstream& upstream, SurveyScope scope, SurveyDone done);

}  // namespace muster::gateway
