// Whether the client of a waiting fetch may still have records: it can lose a right while it waits.
// End the fetch without an error if it may not, because in a timer a verdict that is merely missing
// looks like a denial. The client's next fetch gets the error. Good for one callback. [shard]
#pragma once

#include "fetching/delivery_step.hpp"
#include "fetching/waiting_fetch.hpp"
#include "sessions/topic_checks.hpp"

namespace muster::share {

class FetchRights {
 public:
  FetchRights(const DeliveryStep& step, const WaitingFetch& fetch)
      : step_(step),
        who_{fetch.principal, fetch.client_host},
        topics_(who_, step.context.host, step.context.metadata()) {}

  // The topic comes first, so that one round of probes asks for both rights.
  [[nodiscard]] bool may_read(const TopicPartition& id) {
    if (topics_.check(id) == protocol::Error::topic_authorization_failed) return false;
    may_use_group_ =
        may_use_group_ || step_.context.host.allowed(who_, sdk::Operation::read,
                                                     sdk::Resource::group, step_.group_id);
    return may_use_group_;
  }

 private:
  const DeliveryStep& step_;
  const sdk::Principal who_;
  TopicChecks topics_;
  bool may_use_group_ = false;
};

}  // namespace muster::share
