#include "runtime/offload.hpp"

#include <muster/abi/measured_run.h>

#include "runtime/assignors/view_arrays.hpp"
#include "runtime/guarded.hpp"
#include "runtime/time_slice.hpp"

namespace muster::host {
namespace {

class WorkJob final : public OffloadJob {
 public:
  using OffloadJob::OffloadJob;

  Prepared prepare(void* shard) override {
    if (offers(protocol.table, &muster_group_protocol_v1::work)) return read_input(shard);
    return refused(OffloadStatus::error, "the plugin has no work callback");
  }
  muster_bytes result() const override { return to_abi(Bytes(result_)); }

 private:
  OffloadOutcome execute() override {
    BytesCollector collector;
    ErrorText error;
    const muster_code code = guarded(blocking_site(protocol.name, "work"), error.sink(), [&] {
      const Inquiry::Scope scope(&inquiry);
      return protocol.table->work(protocol.self, to_abi(request.kind), to_abi(Bytes(input)),
                                  collector.sink(), error.sink());
    });
    if (inquiry.has_misses()) return {OffloadStatus::unsettled};
    result_ = std::move(collector.buffer());
    return {code == MUSTER_OK ? OffloadStatus::done : OffloadStatus::error, code, error.text()};
  }

  Buffer result_;
};

}  // namespace

std::shared_ptr<OffloadJob> work_job(const SpaceContext& space, OffloadRequest request) {
  return std::make_shared<WorkJob>(space, std::move(request));
}

// A group protocol may pass any number. The bits that it can add lie above the low byte.
void RunSettings::read(const muster_run_settings& given) {
  const auto has = [&](std::uint32_t bit) { return (given.purpose & bit) != 0; };
  const std::uint32_t low = given.purpose & 0xffU;
  purpose = has(MUSTER_RUN_SAMPLE_ONLY) ? Purpose::sample
            : low == MUSTER_RUN_DRY     ? Purpose::preview
            : low == MUSTER_RUN_SHADOW  ? Purpose::shadow
                                        : Purpose::real;
  placing = given.keeps_owners == 0                         ? Placing::all
            : given.keeps_owners == MUSTER_KEEP_ONLY_OWNERS ? Placing::nothing
                                                            : Placing::unowned;
  is_measured = has(MUSTER_RUN_MEASURED);
  outlook_budget = std::chrono::seconds(has(MUSTER_RUN_OUTLOOK) ? 2 : 0);
  if (given.former != nullptr) former = copy_of({given.former, given.former_count});
  for (std::uint32_t i = 0; i < given.option_count; ++i) {
    options[std::string(from_abi(given.option_names[i]))] = from_abi(given.option_values[i]);
  }
}

OffloadJob::OffloadJob(const SpaceContext& its_space, OffloadRequest its_request)
    : request(std::move(its_request)),
      space(its_space),
      protocol(space.protocols->at(request.plugin)),
      time_limit_ms(space.limits.assignor_deadline_ms),
      since_ms_(space.clock->monotonic_ms()) {}

OffloadJob::Prepared OffloadJob::refused(OffloadStatus status, std::string why) {
  return std::unexpected(OffloadOutcome{status, MUSTER_INTERNAL, std::move(why)});
}

OffloadJob::Prepared OffloadJob::read_input(void* shard) {
  muster_input_sink sink{};
  sink.struct_size = sizeof sink;
  sink.self = this;
  sink.bytes = [](void* self, muster_bytes given) {
    Buffer& bytes = static_cast<OffloadJob*>(self)->input;
    bytes.insert(bytes.end(), given.data, given.data + given.size);
  };
  sink.partitions = [](void* self, const muster_partition_assignor_view* given) {
    static_cast<OffloadJob*>(self)->view = partition_assignor_run(*given);
  };
  sink.tasks = [](void* self, const muster_task_assignor_view* given) {
    static_cast<OffloadJob*>(self)->view = task_assignor_run(*given);
  };
  sink.shares = [](void* self, const muster_share_assignor_view* given) {
    static_cast<OffloadJob*>(self)->view = share_assignor_run(*given);
  };
  sink.run_settings = [](void* self, const muster_run_settings* given) {
    static_cast<OffloadJob*>(self)->settings.read(known_part(*given));
  };
  if (!offers(protocol.table, &muster_group_protocol_v1::task_input)) {
    return refused(OffloadStatus::no_input, "the plugin has no task_input callback");
  }
  const muster_code code = guarded(site(protocol.name, "task_input"), nullptr, [&] {
    return protocol.table->task_input(shard, to_abi(request.key), request.epoch,
                                      to_abi(request.kind), &sink);
  });
  if (code == MUSTER_OK) return {};
  if (code == MUSTER_UNAVAILABLE)
    return std::unexpected(OffloadOutcome{OffloadStatus::withdrawn, code});
  return std::unexpected(
      OffloadOutcome{OffloadStatus::no_input, code, "task_input returned no input"});
}

void OffloadJob::queue_for_worker() {
  since_ms_ = space.clock->monotonic_ms();
  space.executor->run(shared_from_this());
}

void OffloadJob::take() {
  since_ms_ = space.clock->monotonic_ms();
  started_ = true;
}

void OffloadJob::run() {
  TimeSlice* const slice = TimeSlice::current;
  if (slice != nullptr) slice->can_repeat = true;
  const std::int64_t queued_ms = since_ms_;
  take();
  OffloadOutcome outcome = execute();
  if (slice == nullptr || !slice->has_ended) return done(std::move(outcome));
  started_ = false;
  since_ms_ = queued_ms;
}

std::optional<OffloadOutcome> OffloadJob::on_due() {
  const bool started = started_;
  const std::int64_t elapsed_ms = space.clock->monotonic_ms() - since_ms_;
  if (elapsed_ms < time_limit_ms) return std::nullopt;
  space.executor->abandon(shared_from_this());
  if (!started)
    return {{OffloadStatus::no_worker, MUSTER_UNAVAILABLE, "timed out waiting for a free worker"}};
  return {{OffloadStatus::timeout, MUSTER_UNAVAILABLE,
           "the task timed out after " + std::to_string(time_limit_ms) + " ms", elapsed_ms * 1000}};
}

void OffloadJob::report(const OffloadOutcome& outcome) const {
  if (outcome.status == OffloadStatus::done || outcome.status == OffloadStatus::withdrawn) return;
  space.observer->misbehaved(protocol.name, request.kind, outcome.why);
}

}  // namespace muster::host
