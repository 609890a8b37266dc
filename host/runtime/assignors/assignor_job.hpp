// Runs the one assignor that an offload names, and reports how it went. The group protocol decides
// which assignor that is, and what follows a failure. A job takes these steps:
//
//   prepare   [shard]   Copies the view and fixes the assignor and its options, so the outcome
//                       describes what ran, whatever is reloaded or altered meanwhile.
//   start     [shard]   Recalls the memo. If the run needs loads, a LoadSampler fetches them before
//                       the job queues for a worker.
//   execute   [worker]  Calls run_assignor for the group, and then for each case of an outlook.
//   report    [shard]   Logs and counts the outcome, or hands it to the reload that has asked.
//   describe  [shard]   Shows it to the group protocol, which may accept the result.
//   conclude  [shard]   Keeps the memo and the reasons.
#pragma once

#include <memory>

#include "runtime/offload.hpp"

namespace muster::host {

std::shared_ptr<OffloadJob> assignor_job(const SpaceContext& space, OffloadRequest request);

}  // namespace muster::host
