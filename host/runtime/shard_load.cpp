// Loading a shard: replay on the pool into a new life, then the fix-ups in the shard's turn.
#include "runtime/shard.hpp"

#include <algorithm>

namespace muster::host {
namespace {

class LoadJob : public Job {
 public:
  using Done = std::function<void(std::shared_ptr<Life>, LoadResult)>;

  LoadJob(std::shared_ptr<Life> life, Done done) : life_(std::move(life)), done_(std::move(done)) {}

  void run() override {
    LoadResult result = life_->load();
    done_(std::move(life_), std::move(result));
  }

 private:
  std::shared_ptr<Life> life_;
  Done done_;
};

}  // namespace

void Shard::start_load() {
  if (life_) close_life(Error::coordinator_load_in_progress, "the group's shard is loading");
  state_ = State::loading;
  reload_at_ = no_deadline;
  load_started_us_ = space_.clock->monotonic_us();
  ++life_number_;
  if (!is_load_running_) run_load();
}

// One load at a time. The store requires that, and an incarnation that closes withdraws the group
// configs that it has published, which would also remove those of a newer one.
void Shard::run_load() {
  is_load_running_ = true;
  auto life = std::make_shared<Life>(space_, index_, life_number_, epoch_);
  space_.executor->run(std::make_shared<LoadJob>(
      std::move(life), [this](std::shared_ptr<Life> done, LoadResult result) {
        enqueue(
            Lane::urgent,
            [this, kept = std::move(done), how = std::move(result)]() mutable {
              loaded(std::move(kept), how);
              handle_awaiting_load();
            },
            Pace::slow);
      }));
}

namespace {

// Names the types, so that who knows their plugin sees what is missing.
std::string about_unknown(const Life& life) {
  std::string types;
  for (const std::int16_t type : life.unknown_types) {
    types += (types.empty() ? " (" : ", ") + std::to_string(type);
  }
  return "keeps " + std::to_string(life.unknown_records) + " records of types" +
         (types.empty() ? "" : types + ")") + " that no loaded plugin claims";
}

}  // namespace

void Shard::loaded(std::shared_ptr<Life> life, const LoadResult& result) {
  is_load_running_ = false;
  if (state_ != State::loading) return;
  if (life->number != life_number_) {
    life.reset();
    return run_load();
  }
  life_ = std::move(life);
  update_large_state();
  if (result.code != MUSTER_OK) {
    fail(result.code, result.why);
    return;
  }
  if (life_->unknown_records != 0) log(MUSTER_LOG_WARN, about_unknown(*life_));
  life_->snapshot = space_.metadata->current();
  life_->timer_remaining_ms = [this](std::uint32_t plugin, std::string_view key) -> std::int64_t {
    const std::int64_t at_ms = timers_.deadline_of(TimerRef{plugin, key});
    if (at_ms == no_deadline) return -1;
    return std::max<std::int64_t>(at_ms - space_.clock->monotonic_ms(), 0);
  };
  for (std::size_t i = 0; i < life_->protocols.size(); ++i) {
    ProtocolShard& by = *life_->protocols[i];
    if (!offers(by.protocol.table, &muster_group_protocol_v1::on_loaded)) continue;
    const bool good = run_slot(
        by, "on_loaded", [&](const muster_decision* decision, const muster_error_sink* error) {
          return by.protocol.table->on_loaded(by.object, decision, error);
        });
    if (good) continue;
    fail(MUSTER_INTERNAL, "a protocol could not finish loading");
    return;
  }
  if (!life_) return;
  reload_after_ms_ = 0;
  State expected = State::loading;
  if (!state_.compare_exchange_strong(expected, State::active)) return;
  space_.observer->shard_loaded(space_.name, index_,
                                space_.clock->monotonic_us() - load_started_us_);
  if (space_.on_settled) space_.on_settled(index_);
}

// Once it is decided whether the shard serves. A load that another has replaced decides nothing.
void Shard::handle_awaiting_load() {
  if (state_ == State::loading) return;
  for (auto& [pending, api] : std::exchange(awaiting_load_, {})) handle(std::move(pending), *api);
}

Buffer Shard::digest(std::int32_t part) {
  BytesCollector out;
  if (!life_) return {};
  for (const auto& by : life_->protocols) {
    if (!offers(by->protocol.table, &muster_group_protocol_v1::digest)) continue;
    by->protocol.table->digest(by->object, part, out.sink());
  }
  return std::move(out.buffer());
}

}  // namespace muster::host
