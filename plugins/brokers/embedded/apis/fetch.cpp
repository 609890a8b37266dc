// Fetch. Answers at once with what is there, or waits until enough arrived or time is up.
#include "apis/fetch_answer.hpp"
#include "apis/fetch_plan.hpp"
#include "apis/fetch_sessions.hpp"
#include "apis/handlers.hpp"

#include <atomic>
#include <chrono>
#include <expected>
#include <mutex>
#include <utility>

#include <muster/protocol/messages/fetch_response.hpp>

namespace muster::embedded {
namespace {

// What its session makes of the reads, and the answer.
void answer_reads(Core& core, const FetchPlan& plan, FetchReads reads, sdk::Answer& answer) {
  if (!reads.fault.empty()) core.host.error("cannot read the log: ", reads.fault);
  AnsweredSession session;
  if (plan.session != nullptr) {
    session = {plan.session->tell(plan, reads), plan.session->id()};
  } else if (plan.opens_session) {
    session.id = core.fetch_sessions->open(plan, reads, std::chrono::steady_clock::now());
  }
  send(make_fetch_body(plan, std::move(reads), session), answer);
}

// One fetch that waits. Answers once, on the thread of whatever ended the wait.
class FetchWait final : public Waiting,
                        public ParkedFetch,
                        public std::enable_shared_from_this<FetchWait> {
 public:
  FetchWait(Core& core, std::uint64_t connection, FetchPlan plan, sdk::Answer answer)
      : ParkedFetch(connection,
                    std::chrono::steady_clock::now() + std::chrono::milliseconds(plan.max_wait_ms)),
        core_(core),
        plan_(std::move(plan)),
        answer_(std::move(answer)) {}

  // `first` is what was read before it was decided to wait.
  void start(const FetchReads& first) {
    collect_slots(first);
    missing_ = plan_.min_bytes - first.bytes - first.withheld_bytes;
    core_.waits.park(shared_from_this());
    bool moved = false;
    for (std::size_t i = 0; i < slots_.size(); ++i) {
      Partition& partition = *slots_[i].partition;
      partition.arrivals().add(shared_from_this(), i);
      // What was appended between the first look and now was announced to nobody.
      moved |= partition.closed() ||
               partition.offsets().readable_end(plan_.read_committed) != slots_[i].seen_end;
    }
    if (moved) attempt();
    // Whoever ended the wait meanwhile may have been faster than the loop above.
    const std::lock_guard lock(mutex_);
    if (done_) unregister();
  }

  bool arrived(std::size_t slot, const Arrival& arrival) override {
    if (plan_.read_committed && arrival.stable != Arrival::Stable::these) {
      return arrival.stable == Arrival::Stable::earlier;
    }
    Slot& at = slots_[slot];
    // More than a partition may give does not count.
    const std::int64_t counted = std::min(arrival.bytes, std::max<std::int64_t>(0, at.room));
    at.room -= counted;
    return missing_.fetch_sub(counted) <= counted;
  }

  // The caller may be a producer's I/O thread, which must not read thousands of partitions.
  void attempt() override {
    constexpr std::size_t most_slots_in_place = 2000;
    if (slots_.size() <= most_slots_in_place) return look();
    if (!looks_later_.exchange(true)) core_.waits.look_later(shared_from_this());
  }

  void look() override {
    std::unique_lock lock(mutex_);
    if (done_) return;
    looks_later_ = false;
    // The count was an estimate: if it was wrong, every later arrival looks again.
    missing_ = 0;
    FetchReads reads = read_all(plan_);
    if (satisfied(plan_, reads)) finish(lock, std::move(reads));
  }

  bool expire_empty() override {
    std::unique_lock lock(mutex_);
    if (done_) return true;
    if (needs_reading(plan_)) return false;
    finish(lock, read_all(plan_));
    return true;
  }

  void expire() override {
    std::unique_lock lock(mutex_);
    if (!done_) finish(lock, read_all(plan_));
  }

  void abandon() override {
    std::unique_lock lock(mutex_);
    if (std::exchange(done_, true)) return;
    unregister();
    lock.unlock();
    answer_.close();
  }

 private:
  struct Slot {
    std::shared_ptr<Partition> partition;
    std::int64_t seen_end = 0;
    std::int64_t room = 0;  // guarded by the lock of the partition's arrivals
  };

  void collect_slots(const FetchReads& first) {
    std::size_t next = 0;
    for (const PlannedTopic& topic : plan_.topics) {
      for (const PlannedPartition& asked : topic.partitions) {
        const PartitionRead& read = first.partitions[next++];
        if (asked.partition == nullptr) continue;
        slots_.push_back({asked.partition, read.offsets.readable_end(plan_.read_committed),
                          asked.max_bytes - read.size});
      }
    }
  }

  void finish(std::unique_lock<std::mutex>& lock, FetchReads reads) {
    done_ = true;
    unregister();
    lock.unlock();
    answer_reads(core_, plan_, std::move(reads), answer_);
  }

  void unregister() {
    core_.waits.remove(*this);
    for (const Slot& slot : slots_) slot.partition->arrivals().remove(*this);
  }

  Core& core_;
  const FetchPlan plan_;
  std::vector<Slot> slots_;
  std::atomic<std::int64_t> missing_{0};
  std::atomic<bool> looks_later_{false};

  std::mutex mutex_;
  bool done_ = false;
  sdk::Answer answer_;  // of whoever set done_
};

constexpr std::int32_t opens_session = 0;
constexpr std::int32_t without_session = -1;

// The plan of a request; a refusal is of the session it names.
std::expected<FetchPlan, Error> plan_with_session(Core& core, const sdk::Request& request,
                                                  const protocol::FetchRequest& body) {
  FetchSessions& sessions = *core.fetch_sessions;
  if (body.session_epoch == opens_session || body.session_epoch == without_session) {
    if (body.session_id != 0 && sessions.find(body.session_id, request.principal()) != nullptr) {
      sessions.drop(body.session_id);
    }
    FetchPlan plan = plan_fetch(core, request, body);
    plan.opens_session = body.session_epoch == opens_session;
    if (plan.opens_session) plan.principal = request.principal();
    return plan;
  }
  const auto session = sessions.find(body.session_id, request.principal());
  if (session == nullptr) return std::unexpected(Error::fetch_session_id_not_found);
  FetchSession::Next next = session->next(core, request, body);
  if (next.refusal != Error::none) return std::unexpected(next.refusal);
  if (next.partitions == 0) {
    sessions.drop(body.session_id);
  } else {
    sessions.used(body.session_id, next.partitions, std::chrono::steady_clock::now());
    next.plan.session = session;
  }
  return std::move(next.plan);
}

}  // namespace

void handle_fetch(Core& core, const sdk::Request& request, sdk::Answer& answer) {
  const auto body = protocol::decode<protocol::FetchRequest>(request.body(), request.version());
  if (!body) return answer.close();
  auto planned = plan_with_session(core, request, *body);
  if (!planned) {
    protocol::FetchResponse refused;
    refused.error_code = protocol::code(planned.error());
    return reply(request, answer, refused);
  }
  FetchPlan& plan = *planned;
  FetchReads reads = read_all(plan);
  if (plan.max_wait_ms <= 0 || plan.tried == 0 || satisfied(plan, reads)) {
    return answer_reads(core, plan, std::move(reads), answer);
  }
  // kafka-go starts over at offset 1 if a lone empty batch arrives before its own deadline, which
  // it has rounded down to get max_wait_ms.
  if (reads.has_lone_empty_batch && plan.max_wait_ms < INT32_MAX) ++plan.max_wait_ms;
  std::make_shared<FetchWait>(core, request.connection(), std::move(plan), std::move(answer))
      ->start(reads);
}

}  // namespace muster::embedded
