#include "runtime/offload.hpp"

#include "runtime/guarded.hpp"

namespace muster::host {

TaskInput::TaskInput() {
  sink_.struct_size = sizeof sink_;
  sink_.self = this;
  sink_.bytes = [](void* self, muster_bytes input) {
    auto& bytes = static_cast<TaskInput*>(self)->bytes_;
    bytes.insert(bytes.end(), input.data, input.data + input.size);
  };
  sink_.partitions = [](void* self, const muster_partition_assignor_view* view) {
    static_cast<TaskInput*>(self)->assignor_run_ = partition_assignor_run(*view);
  };
  sink_.tasks = [](void* self, const muster_task_assignor_view* view) {
    static_cast<TaskInput*>(self)->assignor_run_ = task_assignor_run(*view);
  };
  sink_.shares = [](void* self, const muster_share_assignor_view* view) {
    static_cast<TaskInput*>(self)->assignor_run_ = share_assignor_run(*view);
  };
}

void OffloadJob::run() {
  take();
  assignor != nullptr ? run_assignor() : run_work();
  done(shared_from_this());
}

std::shared_ptr<OffloadJob> OffloadJob::stand_in() const {
  auto failed = std::make_shared<OffloadJob>();
  failed->life = life;
  failed->id = id;
  failed->plugin = plugin;
  failed->key = key;
  failed->epoch = epoch;
  failed->kind = kind;
  failed->protocol = protocol;
  failed->assignor = assignor;
  if (started()) failed->take();
  failed->outcome = MUSTER_UNAVAILABLE;
  failed->why = failed->started() ? "the task timed out" : "timed out waiting for a free worker";
  return failed;
}

void OffloadJob::run_work() {
  BytesCollector collector;
  ErrorText error;
  outcome = guarded(blocking_site(protocol->name, "work"), error.sink(), [&] {
    return protocol->table->work(protocol->self, to_abi(std::string_view(kind)),
                                 to_abi(Bytes(input.bytes())), collector.sink(), error.sink());
  });
  bytes_ = std::move(collector.buffer());
  why = error.text();
}

void OffloadJob::run_assignor() {
  AssignorRun& run = *input.assignor_run();
  ErrorText error;
  const std::int64_t start = clock->monotonic_ms();
  outcome = guarded(blocking_site(assignor->name, "assign"), error.sink(),
                    [&] { return run.assign(*assignor, error.sink()); });
  const std::int64_t elapsed_ms = clock->monotonic_ms() - start;
  why = error.text();
  if (outcome != MUSTER_OK) return;
  if (auto wrong = run.check()) {
    why = *wrong;
    outcome = MUSTER_INTERNAL;
  } else {
    run.finish(elapsed_ms);
  }
}

muster_bytes OffloadJob::result() const {
  if (outcome != MUSTER_OK) return {nullptr, 0};
  return assignor == nullptr ? to_abi(Bytes(bytes_)) : input.assignor_run()->result();
}

}  // namespace muster::host
