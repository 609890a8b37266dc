// The register-consumer protocol as the host loads it. See rebalance.hpp for a group's life cycle.
#pragma once

#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/sdk/group_protocol.hpp>

#include "rebalance.hpp"

namespace muster::registration {

class RegisterGroups {
 public:
  class Shard;
  using Describe = protocol::DescribeGroupsRequest;

  static constexpr const char* shard_space = "groups";
  static constexpr muster_api_claim apis[] = {
      {ApiKeys{}.lookup, 0, 0, INT16_MAX, MUSTER_SCOPE_RESOURCE, 1},
      {ApiKeys{}.register_consumer, 0, 1, INT16_MAX, MUSTER_SCOPE_GROUP, 1},
      {ApiKeys{}.heartbeat, 0, 0, INT16_MAX, MUSTER_SCOPE_GROUP, 1},
      {Describe::api_key, Describe::min_version, Describe::max_version,
       Describe::first_flexible_version, MUSTER_SCOPE_GROUP, 0},
  };
  static constexpr muster_type_claim types[] = {
      {static_cast<std::int16_t>(KeyType::header), static_cast<std::int16_t>(KeyType::consumer)}};
  static constexpr auto& options = declared_options;

  RegisterGroups(const sdk::Host& host, const sdk::Options& values);

  void route(const sdk::Request& request, sdk::RouteSink& out) const;
  void join(const sdk::Request& request, sdk::Parts, sdk::BytesSink& out) const;
  void refuse(const sdk::Request& request, std::int16_t kafka_error, std::string_view,
              sdk::BytesSink& out) const;
  // Kafka's tools do not know these records, so they stay out of the mirror topic.
  void mirror(sdk::Bytes, std::optional<sdk::Bytes>, sdk::MirrorSink&) const {}

 private:
  sdk::Host host_;
  Settings settings_;
};

class RegisterGroups::Shard {
 public:
  Shard(const RegisterGroups& plugin, sdk::ShardHost shard)
      : context_{plugin.host_, plugin.settings_, shard, state_} {}
  Shard(const Shard&) = delete;
  Shard& operator=(const Shard&) = delete;

  void replay(const sdk::Replayed& replayed, sdk::Directory& directory) {
    state_.replay(replayed, directory);
  }
  void digest(sdk::Digest part, sdk::BytesSink& out) const { out.write(state_.digest(part)); }

  void on_loaded(sdk::Decision& out) const;
  void decide(const sdk::Request& request, sdk::Decision& out) const;
  void on_timer(std::string_view key, sdk::Decision& out) const;
  void on_expired(std::uint64_t token, sdk::Decision& out) const;
  muster_code task_input(const sdk::Task& task, sdk::InputSink& out) const;
  void on_task(const sdk::Task& task, const sdk::TaskResult& result, sdk::Decision& out) const;
  void on_metadata(const sdk::Metadata&, sdk::TopicChanges changes, sdk::Decision& out) const;
  void on_disconnect(std::uint64_t connection, sdk::Decision& out) const;
  void on_reconfigured(std::string_view group, sdk::Decision& out) const;

  // The facet, in facet.cpp.
  void describe_listed(std::string_view group, sdk::ListedSink& out) const;
  void check_commit(const sdk::Commit& commit, std::span<std::int16_t> errors,
                    sdk::Decision&) const;
  // Anybody may read a group's offsets.
  [[nodiscard]] std::int16_t check_fetch(const sdk::Fetcher&) const { return 0; }
  [[nodiscard]] bool subscribes(std::string_view group, std::string_view topic) const;
  std::int16_t remove(std::string_view group, sdk::Decision& out) const;
  [[nodiscard]] sdk::Expiry expires(std::string_view group) const;
  void export_group(std::string_view group, sdk::Decision&, sdk::RecordSink&) const;
  void report(std::string_view group, sdk::BytesSink& out) const;

 private:
  // The host asks only about groups that this plugin owns.
  [[nodiscard]] const Group& owned(std::string_view group) const;
  void describe(const sdk::Request& request, sdk::Decision& out) const;
  void follow_selection(const Group& group, bool may_swap, sdk::Decision& out) const;

  State state_;
  Context context_;
};

}  // namespace muster::registration
