// Offloads of a shard: one at a time per key, started after replay, finished in the shard's turn.
#include "runtime/assignors/assignor_job.hpp"
#include "runtime/shard.hpp"

namespace muster::host {

void Shard::start_offloads() {
  const Decision& decision = life_->decision;
  // Copied first: building an input calls the plugin, and a failing start decides anew.
  std::vector<OffloadRequest> wanted;
  wanted.reserve(decision.offloads.size());
  for (const Decision::Offload& offload : decision.offloads) {
    wanted.push_back({offload.plugin, std::string(decision.text(offload.key)), offload.epoch,
                      std::string(decision.text(offload.kind))});
  }
  for (OffloadRequest& request : wanted) {
    const auto found = offloads_.find({request.plugin, request.key});
    if (found == offloads_.end()) {
      start_offload(std::move(request));
    } else if (!std::exchange(found->second.again, std::move(request))) {
      ++offloads_waiting_;
    }
  }
}

void Shard::start_offload(OffloadRequest request) {
  const std::uint64_t id = ++offload_id_;
  offloads_[{request.plugin, request.key}].id = id;
  const auto make_job = request.kind.starts_with("work/") ? work_job : assignor_job;
  OffloadJob& job = *(jobs_[id] = make_job(space_, std::move(request)));
  job.done = [this, id](OffloadOutcome outcome) {
    enqueue(
        Lane::ordinary, [this, id, kept = std::move(outcome)] { finish_offload(id, kept); },
        Pace::slow);
  };
  if (auto prepared = job.prepare(life_->protocols[job.request.plugin]->object); !prepared) {
    job.done(std::move(prepared.error()));
    return;
  }
  job.start();
  tokens_.arm(offload_token(id), job.due_ms());
  ask_for_wake();
}

void Shard::finish_offload(std::uint64_t id, const OffloadOutcome& outcome) {
  const auto entry = jobs_.extract(id);
  if (!entry) return;  // abandoned
  tokens_.cancel(offload_token(id));
  const OffloadJob& job = *entry.mapped();
  const OffloadRequest& request = job.request;
  const auto found = offloads_.find({request.plugin, request.key});
  if (state_ != State::active || found == offloads_.end() || found->second.id != id) return;
  std::optional<OffloadRequest> again = std::move(found->second.again);
  offloads_.erase(found);
  if (again) --offloads_waiting_;

  job.report(outcome);
  ProtocolShard& by = *life_->protocols[request.plugin];
  const std::uint64_t number = life_->number;
  if (offers(by.protocol.table, &muster_group_protocol_v1::on_task)) {
    const muster_bytes result = outcome.code == MUSTER_OK ? job.result() : muster_bytes{};
    run_slot(by, "on_task", [&](const muster_decision* decision, const muster_error_sink* error) {
      by.assignor_outcome = job.describe(outcome);
      // Also if the callback throws.
      const auto clear = [](ProtocolShard* of) { of->assignor_outcome.reset(); };
      const std::unique_ptr<ProtocolShard, decltype(clear)> clear_on_return(&by);
      return by.protocol.table->on_task(by.object, to_abi(request.key), request.epoch,
                                        to_abi(request.kind), outcome.code, result, decision,
                                        error);
    });
  }
  if (!life_ || life_->number != number || !again) return;
  if (offloads_.contains({request.plugin, request.key})) return;  // on_task asked for it itself
  start_offload(std::move(*again));
}

void Shard::offload_due(std::uint64_t id) {
  OffloadJob& job = *jobs_.at(id);
  if (const auto late = job.on_due()) {
    finish_offload(id, *late);
  } else {
    tokens_.arm(offload_token(id), job.due_ms());
  }
}

// A closed life forgets its offloads, but their workers are still owed: one that hangs must be
// replaced, or the pool would lose it for good.
void Shard::leave_offloads() {
  offloads_waiting_ = 0;
  offloads_.clear();
  for (const auto& [id, job] : jobs_) tokens_.arm(offload_token(id), job->due_ms());
}

}  // namespace muster::host
