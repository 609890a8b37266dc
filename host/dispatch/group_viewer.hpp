// What the sender of an InspectGroups request may learn about one group. Each fact needs the rights
// that Kafka asks for it. It lives within one event of the group's shard.
#pragma once

#include "runtime/life.hpp"
#include "runtime/permissions.hpp"

#include <map>
#include <optional>
#include <span>
#include <string>

namespace muster::host {

class GroupViewer {
 public:
  GroupViewer(const muster_authorize_v1* authorize, const muster_request& request, Life& life,
              std::string_view group)
      : authorize_(is_from_host(request) ? nullptr : authorize),
        request_(request),
        life_(life),
        group_(group) {}

  [[nodiscard]] bool sees_group() const { return may({describe_operation, group_acl, group_}); }
  [[nodiscard]] bool sees_cluster() const {
    return may({describe_operation, cluster_acl, cluster_name});
  }
  [[nodiscard]] bool sees_configs() const {
    return may({describe_configs_operation, group_acl, group_});
  }
  [[nodiscard]] bool sees_topic(std::string_view topic);
  // Kafka describes the members of a classic group to anyone who sees the group, and those of
  // another only with all its topics.
  [[nodiscard]] bool sees_members(std::string_view group_type);
  [[nodiscard]] bool sees_report(std::string_view group_type);
  // Whether it sees the subject and the values.
  [[nodiscard]] bool sees_action(const OperatorAction& action, std::string_view group_type);

 private:
  [[nodiscard]] bool may(const Permission& wanted) const {
    return is_allowed(authorize_, request_, wanted);
  }
  bool sees_topics(std::span<const std::string_view> topics);
  bool sees_topics_of_group();

  const muster_authorize_v1* authorize_;  // null if everything is allowed
  const muster_request& request_;
  Life& life_;
  std::string_view group_;
  std::map<std::string, bool, std::less<>> topics_;
  std::optional<bool> sees_topics_of_group_;
};

}  // namespace muster::host
