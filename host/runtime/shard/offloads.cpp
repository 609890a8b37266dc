#include "runtime/shard/offloads.hpp"

#include "runtime/assignors/assignor_job.hpp"

namespace muster::host {

void Offloads::start(const Life& life, const PendingRequest* caller) {
  const Decision& decision = life.decision;
  for (const Decision::Offload& offload : decision.offloads) {
    OffloadRequest request{offload.plugin, std::string(decision.text(offload.key)), offload.epoch,
                           std::string(decision.text(offload.kind))};
    if (caller != nullptr) request.reload_run = caller->to.reload_run;
    const auto found = running_.find({request.plugin, request.key});
    if (found == running_.end()) {
      start_job(life, std::move(request));
    } else if (!std::exchange(found->second.again, std::move(request))) {
      ++waiting_;
    }
  }
}

void Offloads::start_job(const Life& life, OffloadRequest request, Inquiry inquiry) {
  const std::uint64_t id = ++last_id_;
  running_[{request.plugin, request.key}].id = id;
  const auto make_job = request.kind.starts_with("work/") ? work_job : assignor_job;
  OffloadJob& job = *(jobs_[id] = make_job(shard_.space, std::move(request)));
  job.inquiry = std::move(inquiry);
  job.done = [this, id](OffloadOutcome outcome) {
    Task event = [this, id, kept = std::move(outcome)] { finish(id, kept); };
    shard_.queue.push(ShardCore::Lane::ordinary, std::move(event), ShardCore::Pace::slow);
  };
  ProtocolShard& by = *life.protocols[job.request.plugin];
  auto prepared = job.prepare(by.object);
  if (!prepared) return job.done(std::move(prepared.error()));
  job.start(by.life);
  shard_.deadlines.arm(token_of(id), job.due_ms());
  shard_.deadlines.ask_for_wake();
}

void Offloads::settle(std::uint64_t id) {
  const auto job = jobs_.find(id);
  if (job == jobs_.end()) return;  // abandoned
  shard_.deadlines.cancel(token_of(id));
  Inquiry::settle(std::move(job->second->inquiry), [this, id](Inquiry settled) {
    Task event = [this, id, inquiry = std::move(settled)]() mutable {
      repeat(id, std::move(inquiry));
    };
    shard_.queue.push(ShardCore::Lane::ordinary, std::move(event), ShardCore::Pace::slow);
  });
}

void Offloads::repeat(std::uint64_t id, Inquiry inquiry) {
  const auto job = jobs_.find(id);
  if (job == jobs_.end()) return;
  OffloadRequest request = job->second->request;
  const auto found = running_.find({request.plugin, request.key});
  if (!inquiry.failed().empty() || shard_.serving() == nullptr || found == running_.end() ||
      found->second.id != id) {
    return finish(id, {OffloadStatus::withdrawn, MUSTER_UNAVAILABLE});
  }
  jobs_.erase(job);
  start_job(*shard_.serving(), std::move(request), std::move(inquiry));
}

void Offloads::finish(std::uint64_t id, const OffloadOutcome& outcome) {
  if (outcome.status == OffloadStatus::unsettled) return settle(id);
  const auto entry = jobs_.extract(id);
  if (!entry) return;  // abandoned
  shard_.deadlines.cancel(token_of(id));
  OffloadJob& job = *entry.mapped();
  const OffloadRequest& request = job.request;
  const auto found = running_.find({request.plugin, request.key});
  if (shard_.serving() == nullptr || found == running_.end() || found->second.id != id) return;
  std::optional<OffloadRequest> again = std::move(found->second.again);
  running_.erase(found);
  if (again) --waiting_;

  job.report(outcome);
  ProtocolShard& by = *shard_.serving()->protocols[request.plugin];
  if (offers(by.protocol.table, &muster_group_protocol_v1::on_task)) {
    const muster_bytes result = outcome.code == MUSTER_OK ? job.result() : muster_bytes{};
    by.assignor_outcome = job.describe(outcome);
    const bool decided =
        by.life.ask(by, &muster_group_protocol_v1::on_task, "on_task", to_abi(request.key),
                    request.epoch, to_abi(request.kind), outcome.code, result);
    by.assignor_outcome.reset();
    if (decided && outcome.status == OffloadStatus::done) job.conclude(by.life);
    if (decided) shard_.carry_out(by, "on_task");
  }
  // on_task may have failed the shard, or asked for this key itself.
  if (again && shard_.serving() != nullptr && !running_.contains({request.plugin, request.key})) {
    start_job(*shard_.serving(), std::move(*again));
  }
}

void Offloads::on_due(std::uint64_t id) {
  OffloadJob& job = *jobs_.at(id);
  if (const auto late = job.on_due()) return finish(id, *late);
  shard_.deadlines.arm(token_of(id), job.due_ms());
}

void Offloads::abort() {
  waiting_ = 0;
  running_.clear();
  for (const auto& [id, job] : jobs_) shard_.deadlines.arm(token_of(id), job->due_ms());
}

}  // namespace muster::host
