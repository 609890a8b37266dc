// Keeps a host from serving with an upstream.groups that excludes a group which still has this
// deployment's placeholder. Its members would be relayed to an upstream that refuses them.
//
// Such a group refuses the start. If the upstream cannot be searched then, the host starts but
// holds its clients off, until a search finds no such group. Coordinators that stay unavailable
// hold them off only for a while, and a group that turns up after that is logged.
#pragma once

#include <atomic>
#include <mutex>
#include <string>
#include <thread>

#include <muster/sdk/selection.hpp>
#include <muster/sdk/storage.hpp>

#include "service/service_client.hpp"

namespace muster::gateway {

class ExcludedGroups {
 public:
  // `configured_name` is the deployment's, or empty if that is a generated one.
  ExcludedGroups(const sdk::Host& host, const std::string& configured_name,
                 ServiceClient& upstream);

  // These two block, and are for the start and for `muster check`. The first throws sdk::Failure.
  void require_none();
  void check(const sdk::Findings& findings) const;
  // Goes on searching in the background, unless `require_none` has searched everywhere.
  void start();
  // Call it before the upstream stops.
  void stop() { searches_ = {}; }

  // Any thread may call these two.
  [[nodiscard]] bool holds_clients_off() const { return holds_off_; }
  [[nodiscard]] std::string not_ready() const;

 private:
  struct Finding {
    std::string refusal;  // names the groups and the remedy
    std::string gap;
    bool was_reached = true;
  };

  [[nodiscard]] Finding search(const std::stop_token& stop) const;
  void search_until_clear(const std::stop_token& stop);

  const sdk::Host host_;
  const sdk::Selection selection_;
  const std::string deployment_;  // empty if there is nothing to search for
  ServiceClient& upstream_;
  std::atomic<bool> holds_off_;
  mutable std::mutex mutex_;  // guards `why_`
  std::string why_ = "the upstream has not been searched for placeholders outside upstream.groups";
  std::jthread searches_;
};

}  // namespace muster::gateway
