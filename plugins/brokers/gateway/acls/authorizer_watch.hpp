// What a gateway that asks for verdicts must know besides: whether the upstream has an authorizer
// at all, whether it has group configs, and which principals have ACLs that name a host. The last
// needs DESCRIBE on the cluster, unless upstream.acls.allow.hosts accepts such ACLs. Without the
// list no client is admitted at first, and later the ACLs that were listed last stay in force.
#pragma once

#include <atomic>
#include <chrono>
#include <mutex>
#include <set>

#include "acls/upstream_acls.hpp"

namespace muster::gateway {

// Any thread may call any function.
class AuthorizerWatch {
 public:
  // That the upstream has no authorizer is a verdict too, and lasts for `lifetime`.
  AuthorizerWatch(const sdk::Host& host, AclSettings settings, std::chrono::milliseconds lifetime,
                  Upstream& upstream);

  // Blocks until the upstream has responded or the call has failed, and returns the reasons to
  // refuse the start. Call it at most once, before `start` and never on the service thread.
  [[nodiscard]] std::vector<std::string> check();
  void start();
  // Call it on the service thread with the brokers of each new topology.
  void update(std::vector<std::int32_t> brokers);
  // Reports the response to a relayed CreateAcls or DeleteAcls request.
  void changed();
  // Reports that Muster reads records for a client, whom a new ACL must stop within 2 s.
  void saw_read();

  // Whether the upstream has responded to DescribeAcls, without an error if the list is needed.
  [[nodiscard]] bool ready() const { return ready_; }
  // Why it is not ready, or an empty string.
  [[nodiscard]] std::string not_ready() const;
  // Whether every broker has lately said that it has no authorizer.
  [[nodiscard]] bool allows_all() const { return now_ms() < unsecured_until_ms_; }
  [[nodiscard]] bool has_group_configs() const { return has_group_configs_; }
  // Whether no known ACL that names a host can apply to the client. `principal` is empty if the
  // client's login cannot be read.
  [[nodiscard]] bool admits(std::string_view principal) const;

 private:
  using Principals = std::set<std::string, std::less<>>;

  [[nodiscard]] std::int64_t now_ms() const { return host_.monotonic_us() / 1000; }

  // These run on the service thread.
  void tick();
  void ask_every_broker(std::int64_t asked_ms);
  void take(const Survey& survey, std::int64_t asked_ms);
  void refuse_named_hosts(const std::vector<acls::Binding>& bindings);
  void ask_for_group_configs();

  const sdk::Host host_;
  const AclSettings settings_;
  const std::int64_t lifetime_ms_;
  Upstream& upstream_;

  std::atomic<bool> ready_ = false;
  std::atomic<std::int16_t> acls_error_ = 0;  // of the last DescribeAcls, if the list is needed
  std::atomic<bool> has_group_configs_ = true;
  std::atomic<bool> refuses_some_ = false;
  std::atomic<std::int64_t> unsecured_until_ms_ = INT64_MIN;
  std::atomic<std::int64_t> eager_until_ms_ = INT64_MIN;
  std::atomic<std::int64_t> reads_until_ms_ = INT64_MIN;
  mutable std::mutex mutex_;  // guards `refused_`, which only the service thread changes
  Principals refused_;

  // Only the service thread uses the rest.
  std::vector<std::int32_t> brokers_;
  int in_flight_ = 0;
  std::int64_t due_ms_ = INT64_MIN;
  std::int64_t due_for_reads_ms_ = INT64_MAX;  // which applies until `reads_until_ms_`
  std::int64_t group_configs_due_ms_ = INT64_MIN;
  bool was_unsecured_ = false;  // as last logged
  sdk::Metric ready_gauge_, refused_gauge_;
};

}  // namespace muster::gateway
